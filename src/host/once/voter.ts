// Remembers for other members which keys are taken, and asks other voters for the runs of this node.
//
// claims.ts has the states of a key. Invariant: only claims that have won are handed over, never
// votes. A new voter may lack a taken key that is still on its way, and would vote for a second run.
// So it waits for the hand-over before it votes, for `FILL_MS` at most. Among many members that takes
// seconds, so it first abstains: the run then asks the next member, which was a voter before the join.

import type { Millis } from '../../core/index.ts'
import type { Waiting } from '../api/waiting-api.ts'
import type { Budget } from '../base/budget.ts'
import { ANNOUNCE_MS, type HandOver } from '../hand-over/hand-over.ts'
import type { TableHost } from '../hand-over/table.ts'
import type { Tables } from '../hand-over/tables.ts'
import { ALL, NEAREST, type Vote } from './ballot.ts'
import { BlockingRuns } from './blocking-runs.ts'
import { ClaimBatches } from './claim-batches.ts'
import {
  type ClaimReply,
  type ClaimRequest,
  type KeyOfRun,
  REQUEST_CLAIMS_MAX,
  readClaim,
  writeClaim,
} from './claim-messages.ts'
import { CLAIMS_MAX, type Claim, Claims, type HolderFate, isFinished, NO_HOLDER } from './claims.ts'
import { Lines } from './lines.ts'
import { RunNews } from './run-news.ts'

/** A member that does not answer in this time is passed over. */
export const ASK_MS = 2000
/** A member gives no vote while taken keys are on their way to it, for this time at most. */
const FILL_MS = 10_000

export interface AskOptions extends Pick<ClaimRequest, 'hasWon' | 'yields'> {
  readonly timeoutMs?: Millis
  /** A member counts as silent as soon as the path to it is doubted (links/paths.ts). */
  readonly skipsDoubted?: boolean
}

export class Voter {
  readonly lines: Lines
  readonly runs: RunNews
  readonly #host: TableHost
  readonly #batches: ClaimBatches
  readonly #blocking: BlockingRuns
  readonly #claims: Claims
  readonly #handOver: HandOver<Claim>
  readonly #onFull: (rows: number) => void

  constructor(tables: Tables, budget: Budget) {
    const { clock } = tables.host
    this.#host = tables.host
    this.#claims = new Claims({ budget, fateOf: (member) => this.#fateOf(member) })
    const claimOf = (key: string) => this.#claims.get(key, clock.now())
    this.#blocking = new BlockingRuns({ clock, claimOf, verify: (claim) => this.#verify(claim) })
    this.lines = new Lines(tables.host, claimOf, (claim) => this.#blocking.add(claim))
    this.runs = new RunNews(tables.host, (run) => this.#claims.isReleased(run, clock.now()))
    this.#onFull = tables.overflow(
      `this node remembers ${CLAIMS_MAX} keys of jobs, or as many as its heap allows, and refuses further ones; use a shorter ttlMs`,
    )
    this.#handOver = tables.add<Claim>({
      name: 'hearsay:once-rows',
      keys: () => this.#claims.keys(clock.now()),
      get: (key) => this.#won(key),
      copies: copiesOf,
      awaitsPlacement: true,
      write: (_, claim) => writeClaim(claim, clock.now()),
      merge: (written) => this.#receive(readClaim(written, clock.now())),
      isPolling: () => this.#claims.lastUntilMs > clock.now(),
      sendLegacy: (to, keys, waiting) => this.#sendLegacy(to, keys, waiting),
    })
    this.#batches = new ClaimBatches(tables.host, (request) => this.#answer(request))
  }

  /** Asks a member, or this node itself, to note that a key is taken. */
  async ask(member: string, claim: Claim, asking: AskOptions): Promise<Vote> {
    const { paths } = this.#host
    const { hasWon, yields, timeoutMs, skipsDoubted } = asking
    // A vote that came late would only keep other runs from the key.
    if (skipsDoubted && !hasWon && paths.isDoubted(member))
      throw new Error(`${member} is not asked`)
    const sending = this.#send(member, { put: [claim], hasWon, yields }, timeoutMs)
    const { size, isNew, claims } = await (skipsDoubted
      ? paths.unlessDoubted(member, sending)
      : sending)
    const [held] = claims
    if (held === undefined) throw new Error(`${member} did not answer for the key`)
    return { size, isNew, claim: held }
  }

  /** Frees a key at a member, for a run that has not won. */
  withdraw(member: string, { key, run }: KeyOfRun): void {
    this.#send(member, { free: { key, run }, put: [], hasWon: false }).catch(() => {})
  }

  /** The same for a run that has won. If either fails, the member asks about the run later (blocking-runs.ts). */
  release(member: string, { key, run }: KeyOfRun): void {
    this.#send(member, { free: { key, run }, put: [], hasWon: true }).catch(() => {})
  }

  /** Keeps a claim here, and sends it to its owners when they can be reached. */
  spread(claim: Claim): void {
    this.#handOver.open()
    this.#receive(claim)
    this.#handOver.spread(claim.key)
  }

  /** Checks the runs of a member that has left, or is another process now. */
  checkRunsOf(name: string): void {
    const nowMs = this.#host.clock.now()
    for (const key of this.#claims.keys(nowMs)) {
      const claim = this.#claims.get(key, nowMs)
      if (claim?.holder === name) void this.#verify(claim)
    }
  }

  /** The run that has a key, as far as this member knows. */
  claimOf(key: string): Claim | undefined {
    return this.#claims.get(key, this.#host.clock.now())
  }

  /** Frees the keys of runs that their holder has released. */
  freeRuns(runs: ReadonlySet<string>): void {
    for (const key of this.#claims.keys(this.#host.clock.now())) {
      const claim = this.claimOf(key)
      if (claim !== undefined && runs.has(claim.run)) this.#free(claim, true)
    }
  }

  close(): void {
    this.lines.close()
    this.#blocking.close()
  }

  #fateOf(member: string): HolderFate {
    const view = this.#host.roster.view(member)
    if (view?.status === 'left') return 'left'
    if (view?.status !== 'dead') return 'alive'
    return view.hasCrashed ? 'ended' : 'silent'
  }

  #send(member: string, request: ClaimRequest, timeoutMs = ASK_MS): Promise<ClaimReply> {
    if (member === this.#host.selfName) return this.#answer(request)
    return this.#batches.send(member, request, timeoutMs)
  }

  async #answer(request: ClaimRequest): Promise<ClaimReply> {
    const { free, put, hasWon } = request
    const { clock, roster } = this.#host
    const handOver = this.#handOver
    // Earlier releases ask leaves too. They go on to the next member after an answer without a vote.
    if (!hasWon && put.length > 0 && roster.isSelfLeaf) return { size: roster.size, claims: [] }
    if (put.length > 0) handOver.open()
    const abstains = !hasWon && !roster.isFew && clock.now() < roster.metMs + ANNOUNCE_MS
    const filling = hasWon || abstains ? undefined : handOver.filled(FILL_MS)
    if (filling !== undefined) await filling
    if (free !== undefined && hasWon) this.#passRelease(free)
    if (free !== undefined) this.#free(free, hasWon)
    if (abstains) return { size: roster.size, claims: [] }
    const claims = put.map((claim) => this.#put(claim, request))
    // The vote of a member that leaves must outlast it. Under load, some other row is always under way.
    if (handOver.isLeaving) {
      const keys = put.map(({ key }) => key)
      await handOver.placed(clock.now() + ASK_MS / 2, keys)
    }
    const isNew = !roster.isFew && clock.now() < roster.metMs + FILL_MS
    return { size: roster.size, isNew: isNew || undefined, claims }
  }

  #free({ key, run }: KeyOfRun, hasWon: boolean): void {
    const nowMs = this.#host.clock.now()
    const wasHeld = this.#claims.get(key, nowMs)?.run === run
    this.#claims[hasWon ? 'release' : 'withdraw'](key, run, nowMs)
    if (wasHeld) this.lines.keyChanged(key, hasWon ? 'ended' : 'withdrawn')
  }

  /** A member that stood in for a voter has handed the key over to it. The holder may not reach that voter. */
  #passRelease({ key, run }: KeyOfRun): void {
    const { clock, roster, selfName } = this.#host
    const held = this.#claims.get(key, clock.now())
    if (held?.run !== run || held.hasQuorum || held.holder === selfName) return
    const voters = roster.nearest(key, NEAREST)
    if (!voters.includes(selfName)) for (const voter of voters) this.release(voter, held)
  }

  #put(claim: Claim, { hasWon, yields }: ClaimRequest): Claim | null {
    const { key, run } = claim
    const nowMs = this.#host.clock.now()
    if (yields && this.lines.isAwaited(key) && this.#claims.get(key, nowMs) === undefined)
      return { ...claim, run: 'waiting', holder: NO_HOLDER, stage: 'asked' }
    const held = this.#claims[hasWon ? 'merge' : 'acquire'](claim, nowMs)
    if (held === undefined) this.#onFull(1)
    else if (held.run === run) {
      this.#handOver.changed(key, copiesOf(held))
      this.#noteKept(held)
    } else if (held.stage === 'done') void this.#verify(held)
    else this.#blocking.add(held)
    return held ?? null
  }

  #noteKept(claim: Claim): void {
    if (claim.stage === 'asked') return
    this.#host.roster.announceBootId()
    this.lines.keyChanged(claim.key, isFinished(claim) ? 'ended' : 'taken')
  }

  /** Asks the holder about a run whose end this node may have missed, or would miss. False without an answer. */
  async #verify(claim: Claim): Promise<boolean> {
    if (isFinished(claim)) return true
    const news = await this.runs.ask(claim)
    if (news === 'over') this.#free(claim, true)
    else if (typeof news === 'object') this.#put(news, { put: [], hasWon: true })
    return news !== undefined
  }

  // ---- handing over -----------------------------------------------------------------------

  /** Votes are not handed over, since their run would not know where to withdraw them. */
  #won(key: string): Claim | undefined {
    const claim = this.#claims.get(key, this.#host.clock.now())
    return claim?.stage === 'asked' ? undefined : claim
  }

  /** Returns the key if this node did not know the run in this stage. */
  #receive(claim: Claim): string | undefined {
    const before = this.#won(claim.key)
    const held = this.#claims.merge(claim, this.#host.clock.now())
    if (held === undefined) this.#onFull(1)
    if (held === undefined || isSameStep(held, before)) return undefined
    this.#noteKept(held)
    void this.#verify(held)
    return claim.key
  }

  async #sendLegacy(to: string, keys: readonly string[], waiting: Waiting): Promise<void> {
    const claims = keys.flatMap((key) => this.#won(key) ?? [])
    do
      await this.#send(
        to,
        { put: claims.splice(0, REQUEST_CLAIMS_MAX), hasWon: true },
        waiting.timeoutMs,
      )
    while (claims.length > 0)
  }
}

function isSameStep({ run, stage, isTentative }: Claim, other: Claim | undefined): boolean {
  return run === other?.run && stage === other.stage && isTentative === other.isTentative
}

/** All members keep a key with a quorum, so that any later quorum finds it. */
export function copiesOf({ hasQuorum }: Claim): number {
  return hasQuorum ? ALL : NEAREST
}
