// Waits until a condition holds, and shows the elapsed time on a terminal. Gives up after twice the
// limit, so that a step which misses its limit still has a measured time. For a step that reports its
// progress, the limit is the longest time without any, so a slow machine does not fail it.

import { setTimeout as wait } from 'node:timers/promises'
import type { CommandContext } from '../command.ts'
import { measuredText } from '../terminal/time.ts'

export interface Wait {
  /** Describes the condition to the user. */
  readonly text: string | (() => string)
  readonly boundMs: number
  readonly context: CommandContext
  /** Resolves when the condition may have changed; it is checked every `pollMs` in any case. */
  readonly changed?: () => Promise<void>
  readonly pollMs?: number
  /** A count of the work done, as of the last check. Only a new highest value is progress. */
  readonly progress?: () => number
}

const POLL_MS = 50

/** Returns true once `isSo` does; false after twice the limit, or once `progress` has stopped for the limit. */
export async function until(options: Wait, isSo: () => Promise<boolean>): Promise<boolean> {
  const { text, boundMs, context, progress, pollMs = POLL_MS } = options
  const { io, print, signal } = context
  const startMs = io.nowMs()
  let best = { count: Number.NEGATIVE_INFINITY, atMs: 0 }
  for (;;) {
    signal.throwIfAborted()
    if (await isSo()) break
    const elapsedMs = io.nowMs() - startMs
    const count = progress?.() ?? best.count
    if (count > best.count) best = { count, atMs: elapsedMs }
    if (elapsedMs > (progress ? best.atMs + boundMs : 2 * boundMs)) return false
    const limit = progress ? '' : ` of at most ${measuredText(boundMs)}`
    const state = typeof text === 'string' ? text : text()
    print.progress(`${state}… ${measuredText(elapsedMs)}${limit}`)
    const pause = wait(pollMs, undefined, { signal })
    await (options.changed === undefined ? pause : Promise.race([options.changed(), pause]))
  }
  print.endProgress()
  return true
}
