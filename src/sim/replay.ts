// Replays a recording on a core and compares the status transitions with the recorded ones. They
// differ only if the code, the options or the seed differ.

import { type Effect, type Input, type Machine, type Millis, turnsOf } from '../core/index.ts'
import { type Entry, Journal } from './journal.ts'
import { type Transition, transitionText } from './observation.ts'

type Turn = Omit<Transition, 'row'>

interface Fed {
  readonly now: Millis
  readonly input: Input
}

/** An input, or a transition that followed from the input before. */
export type ReplayStep = Fed | { readonly now: Millis; readonly turn: Turn }

/** The result of a replay, compared with the recording. */
export interface Replay {
  readonly inputs: number
  readonly turns: number
  /** Time from the first input to the last. */
  readonly spanMs: Millis
  /** The transitions of the replay, as text. */
  readonly lines: readonly string[]
  /** Hash over all transitions of the replay, computed as for any run of the simulator. */
  readonly hash: string
  /** The first transition that differs; `nothing` where one side has no more. */
  readonly difference: { readonly recorded: string; readonly replayed: string } | undefined
}

/**
 * Replays `steps` on `machine`, which must be a new core with the configuration and seed of the
 * recorded node. `name` stands for the node in texts. If the core throws, the error contains the
 * number of the input.
 */
export function replay(machine: Machine, name: string, steps: Iterable<ReplayStep>): Replay {
  const journal = new Journal()
  const lines = { recorded: [] as string[], replayed: [] as string[] }
  const span = { fromMs: Number.NaN, toMs: Number.NaN }
  let inputs = 0
  for (const step of steps) {
    if ('turn' in step) {
      lines.recorded.push(textOf(step.turn, step.now, name))
      continue
    }
    if (inputs++ === 0) span.fromMs = step.now
    span.toMs = step.now
    for (const turn of turnsOf(stepped(machine, step, inputs))) {
      lines.replayed.push(textOf(turn, step.now, name))
      journal.add(seen(turn, step.now, name))
    }
  }
  const spanMs = inputs === 0 ? 0 : span.toMs - span.fromMs
  const difference = firstDifference(lines.recorded, lines.replayed)
  const { count: turns, hash } = journal
  return { inputs, turns, spanMs, lines: lines.replayed, hash, difference }
}

/** Runs one step; adds the number and kind of the input to an error. */
function stepped(machine: Machine, { now, input }: Fed, number: number): readonly Effect[] {
  try {
    return machine.step(now, input)
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause)
    throw new Error(`input ${number} (${input.kind}, at ${now} ms) fails: ${reason}`, { cause })
  }
}

function firstDifference(
  recorded: readonly string[],
  replayed: readonly string[],
): Replay['difference'] {
  const length = Math.max(recorded.length, replayed.length)
  for (let at = 0; at < length; at++) {
    const [was, is] = [recorded[at] ?? 'nothing', replayed[at] ?? 'nothing']
    if (was !== is) return { recorded: was, replayed: is }
  }
  return undefined
}

function textOf(turn: Turn, atMs: Millis, observer: string): string {
  return transitionText(seen(turn, atMs, observer))
}

/** A recording has only one clock, the node's own, so both times are equal. */
function seen(turn: Turn, atMs: Millis, observer: string): Entry {
  return { ...turn, atMs, ownMs: atMs, observer, row: undefined }
}
