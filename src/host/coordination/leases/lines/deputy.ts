// Gives a turn when a key stays free although calls wait for it. The root of their line (lines.ts), or the
// member with the turn, is late then. A waiting call therefore also names itself to the second voter, the deputy.
//
// A busy member needs long for its turn, and the key is idle meanwhile. The others accept that until their own
// calls time out. Once one has such a backlog, its shorter idle limit applies to the members before it too,
// but only to those whose next call is too late anyway. A member that can meet its limits keeps its whole turn.

import type { Millis } from '../../../../core/index.ts'
import type { Alarm, Clock } from '../../../base/clock.ts'
import type { KeyWait } from '../protocol/claim-messages.ts'
import { type Claim, isFinished } from '../protocol/claims.ts'
import { AWAITED_KEYS_MAX, TURN_MS } from './lines.ts'

export interface DeputyParts {
  readonly clock: Clock
  readonly claimOf: (key: string) => Claim | undefined
  readonly giveTurn: (member: string, key: string, isForAll: boolean) => void
}

interface Watch {
  /** In the order of arrival. */
  readonly waitByMember: Map<string, KeyWait>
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

  add(member: string, wait: KeyWait): void {
    const { key } = wait
    if (this.#isClosed || this.#watchByKey.size >= AWAITED_KEYS_MAX) return
    const watch = this.#watchByKey.get(key) ?? {
      waitByMember: new Map(),
      alarm: this.#parts.clock.alarm(() => this.keyChanged(key)),
      freeMs: undefined,
    }
    if (watch.waitByMember.size < WAITERS_MAX) watch.waitByMember.set(member, wait)
    this.#watchByKey.set(key, watch)
    this.keyChanged(key)
  }

  /** `taker` has asked for the key, and so waits no longer. */
  keyChanged(key: string, taker = ''): void {
    const { claimOf, clock, giveTurn } = this.#parts
    const watch = this.#watchByKey.get(key)
    if (watch === undefined) return
    const { alarm, waitByMember } = watch
    const [claim, nowMs] = [claimOf(key), clock.now()]
    const isHeld = claim !== undefined && !isFinished(claim)
    waitByMember.delete(taker)
    watch.freeMs = isHeld ? undefined : (watch.freeMs ?? nowMs)
    for (const [member, wait] of waitByMember) {
      const dueMs = isHeld ? claim.untilMs : (watch.freeMs ?? nowMs) + idleLimitOf(wait, watch)
      if (nowMs < dueMs) return alarm.set(dueMs)
      waitByMember.delete(member)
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

/** Each lost turn doubles a member's idle limit. Beyond `TURN_MS` no other member shortens it, so a busy one does not starve. */
function idleLimitOf({ isFailing, patienceMs: limitMs }: KeyWait, { waitByMember }: Watch): Millis {
  if (!isFailing || limitMs > TURN_MS) return limitMs
  const backlogged = [...waitByMember.values()].filter((one) => one.hasBacklog)
  return Math.min(limitMs, ...backlogged.map((wait) => wait.patienceMs))
}
