// One run of this process, and all that it sends to the voters of its key. An attempt (attempt.ts) uses it to
// win the key. Its lease (lease.ts) then renews the key, and at last finishes or releases it.
//
// Invariant: each member that has received a claim of the run also receives its end. That includes silent
// members, since the claim may have arrived, and members that are no voters any more.

import type { Millis } from '../../../../core/index.ts'
import { FEW } from '../../hand-over/roster.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { TIE_MS } from '../../hand-over/times.ts'
import {
  type Claim,
  endsWithSuccessor,
  hasBegun,
  isFinished,
  type Stage,
} from '../protocol/claims.ts'
import { ALL, HORIZON, NEAREST, PANEL_SIZE } from '../protocol/rule.ts'
import type { OpenRun } from '../protocol/run-news.ts'
import type { AskOptions, VoterClient } from '../protocol/voter-client.ts'
import type { Voter } from '../voter/voter.ts'
import { holdRound, type Round, type Verdict } from './ballot.ts'
import type { Call } from './call.ts'

/** A shorter time may be over when a claim arrives. */
const SHORT_TTL_MS = 1000

export interface RunParts {
  readonly host: TableHost
  /** This node's own voter. */
  readonly voter: Voter
  readonly client: VoterClient
}

type RoundOptions = Pick<AskOptions, 'timeoutMs' | 'yields'> &
  Partial<Pick<Round, 'awaitsAll' | 'isOrdered' | 'onRival'>>

export class Run {
  readonly call: Call
  readonly #parts: RunParts
  readonly #open: OpenRun
  readonly #address: string
  readonly #sinceMs: Millis
  /** The last other member that has answered, and when it was asked. Only a pair of members needs that. */
  #contact = { member: '', askedMs: 0 }
  #hasEnded = false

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

  /** Asks the voters to accept a claim. */
  ask(
    claim: Claim,
    { awaitsAll = false, isOrdered = false, onRival, timeoutMs, yields }: RoundOptions,
  ): Promise<Verdict> {
    const { host, voter } = this.#parts
    const { clock, paths, roster } = host
    const { key, quorum } = this.call
    const hasWon = hasBegun(claim)
    const known = hasWon ? undefined : voter.claimOf(key)
    if (known && isFinished(known))
      return Promise.resolve({ kind: 'lost', to: known, wasAhead: false })
    const panel = roster.voters(key, PANEL_SIZE)
    const options = { hasWon, timeoutMs, yields, panel: claim.hasQuorum ? undefined : panel }
    // All members keep a key with a quorum. An outdated rival at one of them must not stop it.
    const goesToAll = claim.hasQuorum && claim.stage !== 'asked'
    return holdRound({
      host,
      claim,
      quorum,
      isOrdered,
      awaitsAll,
      members: goesToAll ? roster.voters(key, ALL) : panel.slice(0, NEAREST),
      isRenewal: hasWon || goesToAll,
      onRival,
      ask: (member) => this.#askMember(member, claim, options),
      ownView: () => voter.panels.viewOf(key),
      horizon: () => roster.voters(key, HORIZON),
      isCutOff: (name) => clock.now() >= (paths.faultOf(name)?.sinceMs ?? Infinity) + TIE_MS,
      isInContact: (name) =>
        name === this.#contact.member && claim.untilMs <= this.#contact.askedMs + TIE_MS,
    })
  }

  async #askMember(member: string, claim: Claim, options: AskOptions) {
    const { client, host, voter } = this.#parts
    const askedMs = host.clock.now()
    // A round may still be looking for voters, which would get no news of the end.
    if (this.#hasEnded && !isFinished(claim)) return undefined
    // A vote that came late would only keep other runs from the key.
    if (!options.hasWon && host.paths.isDoubted(member)) return undefined
    this.#open.recipients.add(member)
    try {
      const vote = await host.paths.unlessDoubted(member, client.ask(member, claim, options))
      if (member !== host.selfName) this.#contact = { member, askedMs }
      return vote
    } catch {
      if (isFinished(claim)) voter.spread(claim)
      return undefined
    }
  }

  // ---- before it has won ------------------------------------------------------------------

  /** Whether a claim is left over from an earlier process with the name of this node. */
  isLeftOver(claim: Claim): boolean {
    const { host, voter } = this.#parts
    if (claim.holder !== host.selfName || voter.runs.isOwn(claim.run)) return false
    return endsWithSuccessor(claim, this.#address)
  }

  releaseLeftOver({ run }: Claim): void {
    const { key, quorum } = this.call
    this.#release(run, this.#parts.host.roster.voters(key, quorum === undefined ? FEW : ALL))
  }

  /** Withdraws votes and tentative claims. Unlike after a release, the run may ask again. */
  withdraw(): void {
    const { id: run, recipients } = this.#open
    const { key, quorum } = this.call
    for (const member of recipients)
      this.#parts.client.withdraw(member, { key, run }, quorum !== undefined)
    recipients.clear()
  }

  giveUp(): void {
    this.#hasEnded = true
    this.withdraw()
    this.#parts.voter.runs.end(this.#open)
  }

  // ---- after it has won -------------------------------------------------------------------

  /** Resolves with whether enough members have confirmed. The first renewal also reports that the run has begun. */
  async renew(leaseMs: Millis, onRival: (rival: Claim) => void): Promise<boolean> {
    const { roster } = this.#parts.host
    const { recipients } = this.#open
    const claim = this.claim('running', leaseMs)
    for (const member of recipients)
      if (roster.view(member) === undefined) recipients.delete(member)
    this.#open.claim = claim
    return (await this.ask(claim, { onRival })).kind === 'won'
  }

  /** Reports that the job has ended: its key stays taken for this time. */
  async finish(ttlMs: Millis, hasFailed = false): Promise<void> {
    const { host, voter } = this.#parts
    const claim = { ...this.claim('done', ttlMs), hasFailed: hasFailed || undefined }
    const asked = new Set(host.roster.voters(claim.key, claim.hasQuorum ? ALL : NEAREST))
    this.#hasEnded = true
    voter.runs.end(this.#open, claim)
    voter.keepOwn(claim)
    // The caller may ask for a short-lived key again at once, and a late voter would still name this run.
    const confirming = this.ask(claim, {
      awaitsAll: ttlMs < SHORT_TTL_MS && !claim.hasQuorum,
    })
    for (const member of new Set([...this.#recipientsOfEnd(), ...voter.onOtherHost(claim)])) {
      if (!asked.has(member)) void this.#askMember(member, claim, { hasWon: true, panel: [] })
    }
    if ((await confirming).kind !== 'won' || claim.hasQuorum) voter.spread(claim)
  }

  /** Frees the key. */
  release(): void {
    this.#hasEnded = true
    this.#parts.voter.runs.end(this.#open)
    this.#release(this.#open.id, this.#recipientsOfEnd())
  }

  #release(run: string, members: Iterable<string>): void {
    for (const member of members) this.#parts.client.release(member, { key: this.call.key, run })
  }

  /** Adds the present voters, which may have received the claim by a hand-over. */
  #recipientsOfEnd(): ReadonlySet<string> {
    const { recipients } = this.#open
    for (const member of this.#parts.host.roster.nearest(this.call.key, NEAREST))
      recipients.add(member)
    return recipients
  }
}
