// One run of this process, and all that it sends to the voters of its key. An attempt (attempt.ts) uses it to
// win the key. Its lease (lease.ts) then renews the key, and at last finishes or releases it.
//
// Invariant: each member that has received a claim of the run also receives its end. That includes silent
// members, since the claim may have arrived, and members that are no voters any more.

import { type Millis, majorityOf } from '../../core/index.ts'
import { FEW } from '../hand-over/roster.ts'
import type { TableHost } from '../hand-over/table.ts'
import { ALL, confirm, NEAREST, type Round } from './ballot.ts'
import type { Call } from './call.ts'
import { type Claim, endsWithSuccessor, type Stage } from './claims.ts'
import type { OpenRun } from './run-news.ts'
import { type AskOptions, copiesOf, type Voter } from './voter.ts'

/** A shorter time may be over when a claim arrives. */
const SHORT_TTL_MS = 1000
const WON: AskOptions = { hasWon: true }
const FINISHED: AskOptions = { hasWon: true, skipsDoubted: true }

export interface RunParts {
  readonly host: TableHost
  readonly voter: Voter
  /** Up to `count` members, the nearest to the key first. Leaves out those that have just joined. */
  readonly owners: (key: string, count: number) => readonly string[]
}

export class Run {
  readonly call: Call
  readonly #parts: RunParts
  readonly #open: OpenRun
  readonly #address: string
  readonly #sinceMs: Millis

  constructor(parts: RunParts, call: Call) {
    const { clock, roster, selfName } = parts.host
    this.call = call
    this.#parts = parts
    this.#open = parts.voter.runs.begin()
    this.#address = String(roster.view(selfName)?.address)
    this.#sinceMs = Math.round(clock.now() + clock.wallOffset())
  }

  /** A claim of this run that lasts for `ms` from now. */
  claim(stage: Stage, ms: Millis, isTentative?: true): Claim {
    const { clock, selfName } = this.#parts.host
    const { key, kind, leaseMs, quorum } = this.call
    return {
      key,
      run: this.#open.id,
      holder: selfName,
      address: this.#address,
      stage,
      hasQuorum: quorum !== undefined,
      isFirm: leaseMs !== undefined || kind === 'lock' || undefined,
      isTentative,
      hasFailed: undefined,
      sinceMs: this.#sinceMs,
      untilMs: clock.now() + ms,
      placed: undefined,
    }
  }

  /** Up to `count` members that may vote, the nearest to the key first. Those that have just joined come last. */
  candidates(count = this.call.quorum === undefined ? FEW : ALL): readonly string[] {
    const { host, owners } = this.#parts
    const { leaves, names, isSelfLeaf } = host.roster
    const nearest = owners(this.call.key, Math.min(count + leaves.size, ALL))
    const voters = nearest.filter((name) => !leaves.has(name))
    if (voters.length >= count) return voters.slice(0, count)
    const self = isSelfLeaf ? [] : [host.selfName]
    return [...new Set([...voters, ...names, ...self])].slice(0, count)
  }

  /** Prepares a round for `vote` or `confirm`. */
  round(claim: Claim, members: readonly string[], options: AskOptions): Round {
    const { host, voter } = this.#parts
    const { quorum } = this.call
    return {
      claim,
      members,
      size: host.roster.size,
      ask: (member) => {
        this.#open.recipients.add(member)
        return voter.ask(member, claim, options)
      },
      withdraw: (member) => this.withdraw([member]),
      needed: (count) => (quorum === 'majority' ? majorityOf(count) : quorum),
    }
  }

  // ---- before it has won ------------------------------------------------------------------

  /** Joins may replace all voters during a slow round. Another run could then win among the new ones. */
  areVotersReplaced(): boolean {
    if (this.call.quorum !== undefined) return false
    return !this.candidates(NEAREST).some((member) => this.#open.recipients.has(member))
  }

  /** Whether a claim is left over from an earlier process with the name of this node. */
  isLeftOver(claim: Claim): boolean {
    const { host, voter } = this.#parts
    if (claim.holder !== host.selfName || voter.runs.isOwn(claim.run)) return false
    return endsWithSuccessor(claim, this.#address)
  }

  releaseLeftOver({ run }: Claim): void {
    this.#release(run, this.candidates())
  }

  /** Withdraws votes and tentative claims. Unlike after a release, the run may ask again. */
  withdraw(members: Iterable<string> = this.#open.recipients): void {
    const { id: run, recipients } = this.#open
    for (const member of members) {
      recipients.delete(member)
      this.#parts.voter.withdraw(member, { key: this.call.key, run })
    }
  }

  giveUp(): void {
    this.withdraw()
    this.#parts.voter.runs.end(this.#open)
  }

  // ---- after it has won -------------------------------------------------------------------

  /** Resolves with whether enough members have confirmed. The first renewal also reports that the run has begun. */
  renew(leaseMs: Millis, onRival: (rival: Claim) => void): Promise<boolean> {
    const { roster } = this.#parts.host
    const { recipients } = this.#open
    const claim = this.claim('running', leaseMs)
    for (const member of recipients)
      if (roster.view(member) === undefined) recipients.delete(member)
    this.#open.claim = claim
    const round = this.round(claim, this.candidates(copiesOf(claim)), WON)
    // A lock expires also without a quorum, and one silent voter must not cause that.
    const needsOne = this.call.kind === 'lock' && !claim.hasQuorum
    return confirm(needsOne ? { ...round, needed: () => 1 } : round, onRival)
  }

  /** Reports that the job has ended: its key stays taken for this time. */
  async finish(ttlMs: Millis, hasFailed = false): Promise<void> {
    const { host, voter } = this.#parts
    const claim = { ...this.claim('done', ttlMs), hasFailed: hasFailed || undefined }
    const members = this.candidates(copiesOf(claim))
    voter.runs.end(this.#open, claim)
    const confirming = confirm(this.round(claim, members, FINISHED))
    for (const member of this.#recipientsOfEnd()) {
      if (!members.includes(member)) voter.ask(member, claim, WON).catch(() => {})
      if (ttlMs < SHORT_TTL_MS && ignoresExpiredEnds(host, member)) voter.release(member, claim)
    }
    if (!(await confirming) || claim.hasQuorum) voter.spread(claim)
  }

  /** Frees the key. */
  release(): void {
    this.#parts.voter.runs.end(this.#open)
    this.#release(this.#open.id, this.#recipientsOfEnd())
  }

  #release(run: string, members: Iterable<string>): void {
    for (const member of members) this.#parts.voter.release(member, { key: this.call.key, run })
  }

  /** Adds the present voters, which may have received the claim by a hand-over. */
  #recipientsOfEnd(): ReadonlySet<string> {
    const { recipients } = this.#open
    for (const member of this.#parts.host.roster.nearest(this.call.key, NEAREST))
      recipients.add(member)
    return recipients
  }
}

/** Release 0.3 keeps the lease of a finished run if its `ttlMs` is over on arrival. */
function ignoresExpiredEnds({ roster }: TableHost, member: string): boolean {
  const { handsOverTables, acceptsExpiredEnds } = roster.releaseOf(member)
  return handsOverTables && !acceptsExpiredEnds
}
