// The server of the protocol: votes on keys, and frees those whose runs have ended.
//
// claims.ts has the states of a key. Any member keeps the claims that it is sent. Its reply says whether they count as
// votes, and in which term; only a seat's do (council/council.ts).

import { invariant } from '../../../base/invariant.ts'
import { warnEachMinute } from '../../../base/warning-limit.ts'
import { isFenced } from '../../council/state.ts'
import type { Tokens } from '../../council/tokens.ts'
import { Deputy } from '../lines/deputy.ts'
import { Lines } from '../lines/lines.ts'
import {
  type ClaimRequest,
  type JobRows,
  type KeyWait,
  keysOfBids,
  type Put,
  type Reply,
  type Result,
  readRequests,
  VOTE_REQUEST,
  writeReply,
} from '../protocol/claim-messages.ts'
import { CLAIMS_MAX, type Claim, hasBegun, isFinished, type KeyOfRun } from '../protocol/claims.ts'
import type { Ends } from '../protocol/last-ends.ts'
import { BlockingRuns } from './blocking-runs.ts'
import { RunNews, type RunNewsParts } from './run-news.ts'

/** A member keeps copies of its own finished keys while its table is emptier than this. */
const OWN_SHARE = 0.2
const FULL = `the members remember ${CLAIMS_MAX} keys of jobs, or as many as this node's heap allows, and refuse further ones; use a shorter ttlMs`

export interface VoterParts extends RunNewsParts {
  readonly jobs: JobRows
  readonly tokens: Tokens
}

export class Voter {
  readonly jobs: JobRows
  readonly lines: Lines
  readonly #parts: VoterParts
  readonly #deputy: Deputy
  readonly #news: RunNews
  readonly #blocking: BlockingRuns
  #refusedKeys = 0

  constructor(parts: VoterParts) {
    const { council, host } = parts
    const { clock, roster } = host
    const claimOf = (key: string) => this.claimOf(key)
    const isUnknown = (name: string) => (roster.view(name)?.status ?? 'left') === 'left'
    this.#parts = parts
    this.jobs = parts.jobs
    this.#news = new RunNews(parts)
    this.#blocking = new BlockingRuns({
      clock,
      claimOf,
      isUnknown,
      verify: (claim) => this.#verify(claim),
    })
    this.lines = new Lines({
      host,
      council,
      claimOf,
      onBlocked: (claim) => this.#blocking.add(claim),
    })
    this.#deputy = new Deputy({ clock, claimOf, giveTurn: this.lines.giveTurn })
    host.onRequest(VOTE_REQUEST, ({ from, text }) => {
      const { termId, requests, cursors, jobs } = readRequests(text, clock.now())
      if (jobs !== undefined) this.jobs.merge(jobs)
      const reply = this.answer(requests, from, termId)
      if (requests.every((one) => 'free' in one || 'awaits' in one)) return undefined
      const news = parts.traces.newsFor(() => keysOfBids(requests), cursors)
      return writeReply({ news, jobs: this.jobs.answerTo(requests), ...reply }, clock.now())
    })
    council.onChange(() => clock.soon(() => this.#followTerm()))
  }

  /** The run that has a key, as far as this member knows. */
  claimOf(key: string): Claim | undefined {
    return this.#parts.claims.get(key, this.#parts.host.clock.now())
  }

  answer(requests: readonly ClaimRequest[], from: string, callersTermId?: string): Reply {
    const { council, tokens, unreported } = this.#parts
    const { isVoting, term } = council
    const isBarred = !isVoting && isFenced(council.state)
    const termId = term?.id ?? ''
    const results = requests.map((request): Result => {
      if ('put' in request) return this.#put(request, termId)
      if ('job' in request || 'openRuns' in request) return 'kept'
      if ('free' in request) unreported.report(request.free)
      if ('awaits' in request) this.#addWaiter(from, request.awaits, request.rival)
      else if (request.hasWon) this.#free(request.free, true)
      else this.#withdraw(request.free, termId)
      return 'kept'
    })
    const newer = termId > (callersTermId ?? termId) ? term : undefined
    return { termId, term: newer, votes: isVoting, isBarred, token: tokens.highest, results }
  }

  /** Keeps a finished key of this process, which so never repeats that job. A roll call collects it too. */
  keepOwn(claim: Claim): void {
    const { claims, host } = this.#parts
    if (!claims.isFull(host.clock.now(), OWN_SHARE)) this.#keep(claim, '')
    // The caller waits until the storage has it.
    else claims.onFinished?.(claim)
  }

  /** Checks the runs of a member that has left, or may be another process now. */
  memberChanged(name: string, hasRestarted: boolean): void {
    const { roster, selfName } = this.#parts.host
    const status = roster.view(name)?.status
    if (status === 'dead') this.#shortenRunsOf(name)
    this.lines.memberChanged(name)
    if (status === 'dead' || status === 'left' || hasRestarted) this.#deputy.memberGone(name)
    if (name !== selfName && (hasRestarted || status === 'left')) this.checkRunsOf(name)
  }

  /** Checks the runs of a member whose messages may be lost, as when it has declared this node failed. */
  checkRunsOf(name: string): void {
    const { claims, host } = this.#parts
    for (const claim of claims.open(host.clock.now()))
      if (claim.holder === name) void this.#verify(claim)
  }

  /** Takes the ends that a leaving member reports. A run that has not reported its begin may have lost its vote. */
  takeEnds({ freed, finished, sentMs }: Ends): void {
    const { claims, host } = this.#parts
    for (const claim of finished) {
      // A known end is exact, and a clock that is behind would shorten it.
      const known = claims.get(claim.key, host.clock.now())
      const isKnown = isFinished(known) && known?.run === claim.run && claim.untilMs !== sentMs
      if (isFinished(claim) && !isKnown) this.#keep(claim, '')
    }
    for (const claim of freed.length === 0 ? [] : claims.open(host.clock.now()))
      if (freed.includes(claim.run)) this.#free(claim, hasBegun(claim))
  }

  close(): void {
    this.lines.close()
    this.#deputy.close()
    this.#blocking.close()
  }

  /** Keeping a claim again applies the latest end that the failure of its holder has set. */
  #shortenRunsOf(name: string): void {
    const { claims, host } = this.#parts
    for (const claim of claims.open(host.clock.now()))
      if (claim.holder === name) claims.keep(claim, host.clock.now())
  }

  #followTerm(): void {
    const { claims, council, host } = this.#parts
    this.lines.termChanged()
    if (council.isSeat)
      for (const claim of claims.copies(host.clock.now())) void this.#verify(claim)
  }

  /** As the deputy, this node must know a run that has won without its vote, or it would take the key for free. */
  #addWaiter(member: string, wait: KeyWait, rival: Claim | undefined): void {
    const { claims, host } = this.#parts
    this.#deputy.add(member, wait)
    if (rival && !this.claimOf(rival.key) && !claims.hasEnded(rival, host.clock.now()))
      void this.#verify(rival, true)
  }

  #put({ put: claim, yields }: Put, termId: string): Result {
    const { claims, council, host, tokens } = this.#parts
    const nowMs = host.clock.now()
    if (isFinished(claim)) return this.#keep(claim, termId)
    const rival = hasBegun(claim) ? claims.rivalOf(claim, nowMs) : claims.rivalOfBid(claim, nowMs)
    if (rival !== undefined) {
      // The caller may be the successor of the holder.
      if (rival.holder === claim.holder && !isSameProcess(rival, claim)) void this.#verify(rival)
      this.#blocking.add(rival)
      return rival
    }
    if (hasBegun(claim)) return this.#keep(claim, termId)
    if (council.isMixed) return 'over'
    if (claims.hasVotedFor(claim, termId, nowMs)) return 'kept'
    if (yields && this.lines.isAwaited(claim.key)) return 'awaited'
    if (claims.isFull(nowMs)) {
      warnEachMinute(host, { total: ++this.#refusedKeys }, FULL)
      return 'full'
    }
    this.#parts.unreported.check(claim.key)
    return tokens.admit(claim.key, claim.token) ? this.#keep(claim, termId) : 'low'
  }

  #keep(claim: Claim, termId: string): Result {
    const { claims, host, unreported } = this.#parts
    const isVote = termId !== '' && !hasBegun(claim)
    const rival = isVote ? claims.rivalOfBid(claim, host.clock.now()) : undefined
    invariant(rival === undefined, 'a seat votes only for a free key')
    unreported.follow(claim)
    if (!claims.keep(claim, host.clock.now(), termId)) return 'over'
    if (isFinished(claim)) this.jobs.finish(claim.key)
    this.lines.keyChanged(claim.key, isFinished(claim) ? 'ended' : 'taken')
    this.#deputy.keyChanged(claim.key, claim.holder)
    return 'kept'
  }

  /** Two runs may propose the same token, so only the one with the vote takes it back. */
  #withdraw(bid: KeyOfRun, termId: string): void {
    const { claims, host, tokens } = this.#parts
    if (claims.hasVotedFor(bid, termId, host.clock.now())) tokens.withdraw(bid.key, bid.token)
    this.#free(bid, false)
  }

  #free(ended: KeyOfRun, hasWon: boolean): void {
    const { claims, host } = this.#parts
    const { key } = ended
    const before = this.claimOf(key)
    claims.release(ended, host.clock.now(), hasWon)
    if (before !== this.claimOf(key)) this.lines.keyChanged(key, hasWon ? 'ended' : 'withdrawn')
    this.#deputy.keyChanged(key)
  }

  /** Asks about a run whose end this node may have missed, or would miss. False without an answer. */
  async #verify(claim: Claim, isLacking = false): Promise<boolean> {
    if (isFinished(claim)) return true
    const news = await this.#news.ask(claim)
    if (news === 'over') this.#free(claim, hasBegun(claim))
    else if (news && (isLacking || news.stage !== claim.stage || news.address !== claim.address))
      this.#keep(news, '')
    return news !== undefined
  }
}

const processOf = ({ run }: Claim) => run.slice(0, run.lastIndexOf('-'))
const isSameProcess = (one: Claim, other: Claim) => processOf(one) === processOf(other)
