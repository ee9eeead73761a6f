// Gives a turn when a key stays free although calls wait for it. The root of their line (lines.ts), or the
// member with the turn, is late then. A waiting call therefore also names itself to the second voter, the deputy.

import type { Millis } from '../../../core/index.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { CLAIMS_MAX, type Claim, isFinished } from '../vote/claims.ts'

export interface DeputyParts {
  readonly clock: Clock
  readonly claimOf: (key: string) => Claim | undefined
  readonly giveTurn: (member: string, key: string, isForAll: boolean) => void
}

interface Watch {
  /** How long each member lets the key stay free, in the order of their arrival. */
  readonly patienceMsByMember: Map<string, Millis>
  readonly alarm: Alarm
  freeMs: Millis | undefined
}

/** Further members rely on their line alone. */
const WAITERS_MAX = 64

export class Deputy {
  readonly #parts: DeputyParts
  readonly #watchByKey = new Map<string, Watch>()
  #isClosed = false

  constructor(parts: DeputyParts) {
    this.#parts = parts
  }

  add(key: string, member: string, patienceMs: Millis): void {
    if (this.#isClosed || this.#watchByKey.size >= CLAIMS_MAX) return
    const watch = this.#watchByKey.get(key) ?? {
      patienceMsByMember: new Map(),
      alarm: this.#parts.clock.alarm(() => this.keyChanged(key)),
      freeMs: undefined,
    }
    if (watch.patienceMsByMember.size < WAITERS_MAX)
      watch.patienceMsByMember.set(member, patienceMs)
    this.#watchByKey.set(key, watch)
    this.keyChanged(key)
  }

  /** `taker` has asked for the key, and so waits no longer. */
  keyChanged(key: string, taker = ''): void {
    const { claimOf, clock, giveTurn } = this.#parts
    const watch = this.#watchByKey.get(key)
    if (watch === undefined) return
    const { alarm, patienceMsByMember } = watch
    const [claim, nowMs] = [claimOf(key), clock.now()]
    const isHeld = claim !== undefined && !isFinished(claim)
    patienceMsByMember.delete(taker)
    watch.freeMs = isHeld ? undefined : (watch.freeMs ?? nowMs)
    for (const [member, patienceMs] of patienceMsByMember) {
      const dueMs = isHeld ? claim.untilMs : (watch.freeMs ?? nowMs) + patienceMs
      if (nowMs < dueMs) return alarm.set(dueMs)
      patienceMsByMember.delete(member)
      if (claim === undefined) watch.freeMs = nowMs
      giveTurn(member, key, claim !== undefined)
    }
    alarm.clear()
    this.#watchByKey.delete(key)
  }

  /** A key becomes free without a message if its holder fails. */
  memberGone(name: string): void {
    for (const key of this.#watchByKey.keys()) this.keyChanged(key, name)
  }

  close(): void {
    this.#isClosed = true
    for (const { alarm } of this.#watchByKey.values()) alarm.clear()
    this.#watchByKey.clear()
  }
}
