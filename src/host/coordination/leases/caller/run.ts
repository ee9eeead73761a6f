// One bid of this process for a key and, if it wins, the work that follows. An attempt (attempt.ts) makes a new run
// after each withdrawal. The lease of the winner (lease.ts) then renews the key, and at last finishes or releases it.
//
// Each member that has received a claim of the run also receives its end. That includes silent members, since
// the claim may have arrived, and members that have lost their seat. So a run that has ended begins no round.

import type { Millis } from '../../../../core/index.ts'
import { invariant } from '../../../base/invariant.ts'
import type { EarlierWrites } from '../../../messaging/messages/earlier-writes.ts'
import type { CoordinationHost } from '../../base/host.ts'
import { ASK_MS } from '../../base/times.ts'
import type { Council } from '../../council/council.ts'
import type { Tokens } from '../../council/tokens.ts'
import { type Claim, isFinished, type Stage } from '../protocol/claims.ts'
import type { OpenRun, Runs } from '../protocol/runs.ts'
import type { Trace, Traces } from '../protocol/traces.ts'
import type { VoterClient } from '../protocol/voter-client.ts'
import type { Voter } from '../voter/voter.ts'
import { holdRound, type Round, type Verdict } from './ballot.ts'
import type { Call } from './call.ts'
import type { Reports } from './reports.ts'
import type { Revocations } from './revocations.ts'

export interface RunParts {
  readonly host: CoordinationHost
  readonly client: VoterClient
  readonly council: Council
  readonly reports: Reports
  readonly revocations: Revocations
  readonly runs: Runs
  readonly tokens: Tokens
  readonly traces: Traces
  readonly writes: EarlierWrites
  /** This node's own voter. */
  readonly voter: Voter
  /** The number of members that must agree for this value of the option `quorum`. */
  minimumOf(quorum: Call['quorum']): number
}

type RoundOptions = Pick<Round, 'askMs' | 'asksAll' | 'isOrdered'>

const RENEWAL: RoundOptions = { askMs: ASK_MS, asksAll: true, isOrdered: false }

export class Run {
  readonly call: Call
  readonly token: number
  /** The claim with which it has asked. */
  readonly bid: Claim
  /** The losses of earlier holders that it has found. */
  settled: readonly Trace[] = []
  /** The end of the longest claim that it has sent. */
  latestMs: Millis = 0
  readonly #parts: RunParts
  readonly #writesBefore: number
  readonly #open: OpenRun
  readonly #term: Council['term']
  #isReleased = false

  constructor(parts: RunParts, call: Call, leaseMs: Millis) {
    this.call = call
    this.token = parts.tokens.propose()
    this.#parts = parts
    this.#writesBefore = parts.writes.reads.marksCount('written')
    this.#open = parts.runs.begin()
    this.#term = parts.council.term
    this.bid = this.#claim('tentative', leaseMs)
  }

  get hasEnded(): boolean {
    return this.#isReleased || isFinished(this.#open.claim)
  }

  /** A claim of this run that lasts for `ms` from now. */
  #claim(stage: Stage, ms: Millis, hasFailed = false): Claim {
    const { clock, roster, selfName } = this.#parts.host
    this.#open.claim = {
      key: this.call.key,
      run: this.#open.id,
      holder: selfName,
      address: stage === 'done' ? '' : roster.ownAddress,
      stage,
      token: this.token,
      hasFailed,
      untilMs: clock.now() + ms,
      traces: stage === 'done' ? this.traces() : undefined,
    }
    this.latestMs = Math.max(this.latestMs, this.#open.claim.untilMs)
    return this.#open.claim
  }

  /** What the next holder must see. That includes all writes during this run, also those to a busy key. */
  traces(): readonly Trace[] | undefined {
    const { writes } = this.#parts
    const hasWritten = writes.reads.marksCount('written') !== this.#writesBefore
    const traces = [...writes.ownMarks(hasWritten ? 'written' : 'marked'), ...this.settled]
    return traces.length === 0 ? undefined : traces
  }

  take(yields: boolean, options: RoundOptions): Promise<Verdict> {
    const known = this.#parts.voter.claimOf(this.call.key)
    if (isFinished(known)) return Promise.resolve({ kind: 'lost', to: known, first: 'refused' })
    return this.#ask({ put: this.bid, yields: yields || undefined }, options)
  }

  /** The first renewal also reports that the run has begun. */
  renew(leaseMs: Millis): Promise<Verdict> {
    const { recipients } = this.#open
    for (const member of recipients)
      if (this.#parts.host.roster.view(member) === undefined) recipients.delete(member)
    return this.#ask({ put: this.#claim('running', leaseMs) }, RENEWAL)
  }

  #ask(request: Round['request'], { askMs, asksAll, isOrdered }: RoundOptions) {
    invariant(!this.hasEnded, 'a run that has ended begins no round')
    const minimum = this.#parts.minimumOf(this.call.quorum)
    return holdRound(this.#parts, {
      request,
      askMs,
      asksAll,
      isOrdered,
      minimum,
      recipients: this.#open.recipients,
      isReleased: () => this.#isReleased,
    })
  }

  /** Reports that the job has ended: its key stays taken for this time. Resolves when a quorum knows that. */
  finish(ttlMs: Millis, hasFailed: boolean): Promise<boolean> {
    const { client, council, host, reports, runs, voter } = this.#parts
    const claim = this.#claim('done', ttlMs, hasFailed)
    const seats = council.seatsFor(claim.key)
    runs.end(this.#open, host.clock.now(), claim)
    voter.keepOwn(claim)
    for (const member of this.#open.recipients)
      if (!seats.includes(member)) client.send(member, { put: claim })
    const isWanted = () => this.#open.claim === claim && host.clock.now() < claim.untilMs
    return reports.send(claim, isWanted, this.call.kind !== 'claim')
  }

  /** After `finish`: adds the wait for the storage to a wait for its report. */
  stored<T>(reported: Promise<T>): Promise<T> {
    return this.#parts.reports.store(this.#open.claim ?? this.bid, reported)
  }

  /** Takes the report of `finish` back. Of two ends of one run, the seats keep the earlier. */
  revoke(): void {
    const { host, revocations, runs, voter } = this.#parts
    const untilMs = this.#open.claim?.untilMs ?? 0
    const claim = this.#claim('done', 0)
    runs.end(this.#open, host.clock.now(), claim)
    voter.keepOwn(claim)
    revocations.add(claim, untilMs)
  }

  /** Frees the key. Without `hasWon`, the run withdraws its bid. */
  release(hasWon = true): void {
    const { client, council, host, runs } = this.#parts
    const { id: run, recipients } = this.#open
    invariant(!this.hasEnded, 'a run frees its key once, and not after it has finished')
    const traces = hasWon ? this.traces() : undefined
    const request = { free: { key: this.call.key, run, token: this.token, traces }, hasWon }
    this.#isReleased = true
    runs.end(this.#open, host.clock.now())
    // A change of the term has copied the claim to the present seats.
    if (council.term !== this.#term)
      for (const seat of council.seatsFor(this.call.key)) recipients.add(seat)
    for (const member of recipients) client.send(member, request)
    if (hasWon || recipients.size > Number(recipients.has(host.selfName)))
      runs.noteFreed(this.#open)
    recipients.clear()
  }
}
