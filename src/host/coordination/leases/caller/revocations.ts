// Takes back the end of a `claim` that has rejected.
//
// A member keeps no trace of that, and a single one with the end turns callers away. So a quorum is not enough: a member
// that has missed the news may answer again, or bring the end into a later term. Each join and each term repeats it.

import { BoundedMap } from '../../../../core/base/bounded-map.ts'
import type { Millis } from '../../../../core/index.ts'
import { Deadline } from '../../../base/deadline.ts'
import type { CoordinationHost } from '../../base/host.ts'
import type { Council } from '../../council/council.ts'
import type { Claim } from '../protocol/claims.ts'
import type { VoterClient } from '../protocol/voter-client.ts'
import type { Reports } from './reports.ts'

const KEPT_MAX = 10_000
const AGAIN_MS = 1000
/** A member that is silent for so long has failed, so its return is noticed. */
const REPEAT_MS = 30_000

export interface RevocationsParts {
  readonly host: CoordinationHost
  readonly client: VoterClient
  readonly council: Pick<Council, 'onChange' | 'seatsFor'>
  readonly reports: Reports
}

export class Revocations {
  readonly #parts: RevocationsParts
  /** Each with the time at which its end expires anyway. */
  readonly #untilMsByClaim = new BoundedMap<Claim, Millis>(KEPT_MAX)
  readonly #alarm: Deadline
  #repeatUntilMs: Millis = 0

  constructor(parts: RevocationsParts) {
    this.#parts = parts
    this.#alarm = new Deadline(parts.host.clock, () => this.#repeat())
    parts.council.onChange(() => this.#begin(0))
  }

  add(claim: Claim, untilMs: Millis): void {
    const { host, reports } = this.#parts
    void reports.send(claim, () => host.clock.now() < untilMs)
    this.#untilMsByClaim.setNewest(claim, untilMs)
    this.#begin(AGAIN_MS)
  }

  memberJoined(): void {
    this.#begin(0)
  }

  close(): void {
    this.#alarm.stop()
  }

  #begin(inMs: Millis): void {
    if (this.#untilMsByClaim.size === 0) return
    const nowMs = this.#parts.host.clock.now()
    this.#repeatUntilMs = nowMs + REPEAT_MS
    this.#alarm.by(nowMs + inMs)
  }

  #repeat(): void {
    const { client, council, host } = this.#parts
    const nowMs = host.clock.now()
    const membersFor = ({ key }: Claim) =>
      host.roster.isFew ? host.roster.names : council.seatsFor(key)
    for (const [claim, untilMs] of this.#untilMsByClaim)
      if (untilMs <= nowMs) this.#untilMsByClaim.delete(claim)
      else for (const name of membersFor(claim)) client.send(name, { put: claim })
    if (nowMs < this.#repeatUntilMs) this.#alarm.by(nowMs + AGAIN_MS)
  }
}
