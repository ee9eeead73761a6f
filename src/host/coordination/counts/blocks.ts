// Notices blocks of this process that are long enough for other members to pass it over. A hit of the application may be
// the first thing that runs after a block, before any message is read. So only the clock can show it in time.

import type { Millis } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import { NEVER } from '../../base/deadline.ts'
import type { CoordinationHost } from '../base/host.ts'
import { QUIET_MS } from './courier.ts'

const BEAT_MS = QUIET_MS / 2

export interface BlocksParts {
  readonly host: CoordinationHost
  /** `isRepeated`: the process has hardly run since the last block. */
  readonly onBlock: (isRepeated: boolean) => void
  readonly onBeat: () => void
}

export class Blocks {
  /** When the last block ended. */
  wokeMs: Millis = -NEVER
  readonly #parts: BlocksParts
  readonly #beat: Alarm
  /** NEVER while no other member could take over. */
  #awakeMs: Millis = NEVER
  #isClosed = false

  constructor(parts: BlocksParts) {
    this.#parts = parts
    this.#beat = parts.host.clock.alarm(() => {
      this.check(parts.host.clock.now())
      this.#awakeMs = NEVER
      this.watch()
      parts.onBeat()
    })
  }

  /** Begins to beat, if this node has other members. */
  watch(): void {
    const { clock, nextTurn, roster } = this.#parts.host
    if (this.#awakeMs !== NEVER || this.#isClosed || !roster.hasOthers) return
    this.#awakeMs = clock.now()
    this.#beat.set(nextTurn(BEAT_MS))
  }

  /** Call it before anything that relies on the absence of a block. */
  check(nowMs: Millis): void {
    const awakeMs = this.#awakeMs
    if (awakeMs === NEVER) return
    this.#awakeMs = nowMs
    if (nowMs < awakeMs + QUIET_MS) return
    const isRepeated = awakeMs < this.wokeMs + BEAT_MS / 2
    this.wokeMs = nowMs
    this.#parts.onBlock(isRepeated)
  }

  close(): void {
    this.#isClosed = true
    this.#awakeMs = NEVER
    this.#beat.clear()
  }
}
