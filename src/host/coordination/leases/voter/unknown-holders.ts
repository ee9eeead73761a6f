// Ends claims at voters that do not know their holder. A newcomer receives claims by hand-over, but never learns of a
// member that was suspect at its join, nor of that member's failure.
//
// Invariant: an unknown holder counts as alive, since gossip may only be late. Its claim ends on the word of a voter
// at which it has ended with the holder's failure. A voter that knows the holder ignores that word, and judges itself.

import { ExpiringRows } from '../../hand-over/expiring-rows.ts'
import type { TableHost } from '../../hand-over/table.ts'
import type { KeyOfRun } from '../protocol/claim-messages.ts'
import type { Claim, Claims } from '../protocol/claims.ts'
import { AROUND } from '../protocol/run-news.ts'

const HOLDERS_MAX = 1000

export interface UnknownHoldersParts {
  readonly host: TableHost
  readonly claims: Claims
  readonly tell: (member: string, orphan: KeyOfRun) => void
  readonly withdraw: (claim: Claim) => void
}

export class UnknownHolders {
  readonly #parts: UnknownHoldersParts
  readonly #names = new ExpiringRows(HOLDERS_MAX)
  readonly #failed = new Set<string>()

  constructor(parts: UnknownHoldersParts) {
    this.#parts = parts
  }

  /** Notes a lease that has come by hand-over. */
  note({ holder, stage, untilMs }: Claim): void {
    const { clock, roster } = this.#parts.host
    if (stage !== 'running' || roster.view(holder) !== undefined) return
    if (untilMs > (this.#names.get(holder, clock.now())?.untilMs ?? 0))
      this.#names.setEvicting(holder, { untilMs }, clock.now())
  }

  /** Returns whether this is the first news of a holder. It may be a successor under the same name. */
  meet(name: string): boolean {
    const { clock, roster } = this.#parts.host
    if (!this.#names.get(name, clock.now()) || !roster.view(name)) return false
    this.#names.delete(name)
    return true
  }

  /** Reports the claims that have ended with a member to the other voters. Failures of one moment share a search. */
  memberFailed(name: string): void {
    const { claims, host } = this.#parts
    if (claims.lastUntilMs <= host.clock.now()) return
    if (this.#failed.size === 0) host.clock.soon(() => this.#reportFailures())
    this.#failed.add(name)
  }

  /** Passes the report on, since this node may have handed the claim to a further newcomer. */
  takeReport({ key, run }: KeyOfRun): void {
    const { claims, host, withdraw } = this.#parts
    const claim = claims.all(key, host.clock.now()).find((one) => one.run === run)
    if (!claim || claim.stage === 'done' || host.roster.view(claim.holder) !== undefined) return
    withdraw(claim)
    this.#report(claim)
  }

  #reportFailures(): void {
    const { claims, host } = this.#parts
    for (const claim of claims.filter(({ holder }) => this.#failed.has(holder), host.clock.now()))
      if (claims.hasEndedWithHolder(claim)) this.#report(claim)
    this.#failed.clear()
  }

  #report({ key, run }: Claim): void {
    const { roster, selfName } = this.#parts.host
    for (const member of roster.nearest(key, AROUND))
      if (member !== selfName) this.#parts.tell(member, { key, run })
  }
}
