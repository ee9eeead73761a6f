// The server of the protocol: remembers which keys are taken, answers the requests of voter-client.ts, and hands
// its claims over when members change.
//
// claims.ts has the states of a key. Invariant: only claims that have won are handed over, never
// votes. A new voter may lack a taken key that is still on its way. It says so with its vote, and the
// caller asks the earlier voters too (rule.ts). Runs with a quorum do not
// follow that rule. For them a new voter waits for the hand-over, and among many members it first abstains.

import type { Budget } from '../../../base/budget.ts'
import type { Rendezvous } from '../../../base/rendezvous.ts'
import type { TableHandOver } from '../../hand-over/hand-over.ts'
import type { TableHost } from '../../hand-over/table.ts'
import type { Tables } from '../../hand-over/tables.ts'
import { ASK_MS, SETTLE_MS } from '../../hand-over/times.ts'
import { Deputy } from '../lines/deputy.ts'
import { Lines } from '../lines/lines.ts'
import { ClaimBatches } from '../protocol/claim-batches.ts'
import {
  type ClaimReply,
  type ClaimRequest,
  followsPanels,
  hashOfPanel,
  type KeyOfRun,
  NO_PANEL,
  readRow,
  writeRow,
} from '../protocol/claim-messages.ts'
import {
  CLAIMS_MAX,
  type Claim,
  Claims,
  type HolderFate,
  isFinished,
  NO_HOLDER,
} from '../protocol/claims.ts'
import { ALL, HORIZON, NEAREST, PANEL_SIZE } from '../protocol/rule.ts'
import { type News, RunNews } from '../protocol/run-news.ts'
import { BlockingRuns } from './blocking-runs.ts'
import { type NodeStart, Panels } from './panels.ts'
import { UnknownHolders } from './unknown-holders.ts'

/** A member gives no vote while taken keys are on their way to it, for this time at most. */
const ARRIVAL_MS = 10_000

export class Voter {
  /** Shared with this node's client, so that all requests to one member keep their order. */
  readonly batches: ClaimBatches
  readonly lines: Lines
  readonly panels: Panels
  readonly deputy: Deputy
  readonly runs: RunNews
  readonly #host: TableHost
  readonly #blocking: BlockingRuns
  readonly #claims: Claims
  readonly #handOver: TableHandOver
  readonly #unknown: UnknownHolders
  readonly #onFull: (rows: number) => void

  constructor(tables: Tables, budget: Budget, start: NodeStart) {
    const { clock } = tables.host
    this.#host = tables.host
    this.#claims = new Claims({ budget, fateOf: (member) => this.#fateOf(member) })
    const claimOf = (key: string) => this.#claims.get(key, clock.now())
    this.#blocking = new BlockingRuns({ clock, claimOf, verify: (claim) => this.#verify(claim) })
    this.lines = new Lines(tables.host, claimOf, (claim) => this.#blocking.add(claim))
    this.deputy = new Deputy({ clock, claimOf, giveTurn: this.lines.giveTurn })
    this.runs = new RunNews(tables.host, (run) => this.#claims.isReleased(run, clock.now()))
    this.#unknown = new UnknownHolders({
      host: tables.host,
      claims: this.#claims,
      tell: (to, orphan) =>
        this.batches.send(to, { orphan, put: [], hasWon: true }).catch(() => {}),
      withdraw: (claim) => this.#free(claim, false),
    })
    this.#onFull = tables.overflow(
      `this node remembers ${CLAIMS_MAX} keys of jobs, or as many as its heap allows, and refuses further ones; use a shorter ttlMs`,
    )
    this.#handOver = tables.addReplicated<Claim>({
      name: 'hearsay:once-rows',
      keys: () => this.#claims.keys(clock.now()),
      get: (key) => this.#won(key),
      replicas: replicasOf,
      extraReplicas: (_, claim, ranking) => this.onOtherHost(claim, ranking),
      panelSize: PANEL_SIZE,
      onLeave: () => this.panels.close(),
      onProcess: (name, id) => this.panels.noteProcess(name, id),
      write: (key, claim) => writeRow(claim, this.#claims.all(key, clock.now()), clock.now()),
      merge: (row) => readRow(row, clock.now()).filter((claim) => this.#receive(claim))[0]?.key,
      looksForRestarts: () => this.#claims.lastUntilMs > clock.now(),
    })
    this.batches = new ClaimBatches(tables.host, (request, from) => this.#answer(request, from))
    this.panels = new Panels(tables.host, this.#handOver, start)
  }

  /** Keeps a finished key of this process, which so never repeats that job. */
  keepOwn(claim: Claim): void {
    if (this.#claims.hasSpareRoom(this.#host.clock.now()))
      this.#put(claim, { put: [], hasWon: true, view: NO_PANEL })
  }

  /** One member of another host, if the nearest members of a finished key share theirs. */
  onOtherHost(
    claim: Claim,
    ranking: Pick<Rendezvous, 'nearest'> = this.#host.roster,
  ): readonly string[] {
    if (!isFinished(claim) || claim.hasQuorum) return []
    const { roster } = this.#host
    const ranked = ranking.nearest(claim.key, HORIZON)
    const first = roster.view(ranked[0] ?? '')?.address
    const at = ranked.findIndex(
      (name) => first && roster.view(name)?.address.hasHostOf(first) === false,
    )
    return at < NEAREST ? [] : ranked.slice(at, at + 1)
  }

  /** Keeps a claim here, and sends it to its owners when they can be reached. */
  spread(claim: Claim): void {
    this.#handOver.open()
    this.#receive(claim)
    this.#handOver.rebalancer.replicate(claim.key)
  }

  /** Checks the runs of a member that has left, or may be another process now. */
  memberChanged(name: string, hasRestarted: boolean): void {
    const { roster, selfName } = this.#host
    const status = name === selfName ? undefined : roster.view(name)?.status
    this.lines.memberChanged(name)
    if (roster.isGone(name)) this.deputy.memberGone(name)
    if (status === 'dead') this.#unknown.memberFailed(name)
    if (this.#unknown.meet(name) || hasRestarted || status === 'left')
      for (const claim of this.#openClaimsOf(name)) void this.#verify(claim)
  }

  /** Checks the runs of a member whose messages may be lost, as when it has declared this node failed. */
  sessionLost(name: string): void {
    for (const claim of this.#openClaimsOf(name))
      void this.runs.askProcess(claim).then((news) => this.#takeNews(claim, news))
  }

  #openClaimsOf(name: string): readonly Claim[] {
    const nowMs = this.#host.clock.now()
    return this.#claims
      .filter(({ holder }) => holder === name, nowMs)
      .filter((claim) => !isFinished(claim) && !this.#claims.hasEnded(claim, nowMs))
  }

  /** The run that has a key, as far as this member knows. */
  claimOf(key: string): Claim | undefined {
    return this.#claims.get(key, this.#host.clock.now())
  }

  /** Frees the keys of runs that their holder has released. */
  freeRuns(runs: ReadonlySet<string>): void {
    for (const claim of this.#claims.filter(({ run }) => runs.has(run), this.#host.clock.now()))
      this.#free(claim, true)
  }

  close(): void {
    this.lines.close()
    this.deputy.close()
    this.panels.close()
    this.#blocking.close()
  }

  #fateOf(member: string): HolderFate {
    const view = this.#host.roster.view(member)
    if (view?.status === 'left') return 'left'
    if (view?.status !== 'dead') return 'alive'
    return view.hasCrashed ? 'ended' : 'silent'
  }

  async #answer(request: ClaimRequest, from: string): Promise<ClaimReply> {
    const { awaits, free, orphan, put, hasWon, view } = request
    const { clock, roster } = this.#host
    const handOver = this.#handOver
    const key = put[0]?.key
    // A caller may not know yet that this node is a leaf. It goes on to the next member after an answer without a vote.
    if (!hasWon && key !== undefined && roster.isLeafAmongOthers)
      return { size: roster.size, claims: [] }
    if (key !== undefined) this.panels.open()
    const needsKeys = !hasWon && !followsPanels(request)
    const abstains = needsKeys && !roster.isFew && clock.now() < roster.metMs + SETTLE_MS
    const arriving = needsKeys && !abstains ? handOver.arrivals.wait(ARRIVAL_MS) : undefined
    if (arriving !== undefined) await arriving
    if (free !== undefined) this.#free(free, hasWon)
    if (orphan !== undefined) this.#unknown.takeReport(orphan)
    if (awaits !== undefined) this.deputy.add(from, awaits)
    if (abstains) return { size: roster.size, claims: [] }
    const claims = put.map((claim) => this.#put(claim, request))
    if (followsPanels(request) && key !== undefined) {
      const { isNew, panels, processes } = this.panels.viewOf(key)
      const isSame = panels.every((panel) => hashOfPanel(panel) === view)
      return {
        size: roster.size,
        isNew: isNew || undefined,
        claims,
        panels: isSame ? [] : panels,
        processes,
      }
    }
    // The vote of a member that leaves must outlast it. Under load, some other row is always under way.
    const keys = put.map((claim) => claim.key)
    if (handOver.isLeaving) await handOver.handedOver(keys, clock.now() + ASK_MS / 2)
    const isNew = !roster.isFew && clock.now() < roster.metMs + ARRIVAL_MS
    return { size: roster.size, isNew: isNew || undefined, claims }
  }

  #free({ key, run }: KeyOfRun, hasWon: boolean): void {
    const nowMs = this.#host.clock.now()
    const wasHeld = this.#claims.get(key, nowMs)?.run === run
    this.#claims[hasWon ? 'release' : 'withdraw'](key, run, nowMs)
    if (wasHeld) this.lines.keyChanged(key, hasWon ? 'ended' : 'withdrawn')
    this.deputy.keyChanged(key)
  }

  #put(claim: Claim, request: ClaimRequest): Claim | null {
    const { hasWon, yields } = request
    const { key, run } = claim
    const nowMs = this.#host.clock.now()
    if (yields && this.lines.isAwaited(key) && this.#claims.get(key, nowMs) === undefined)
      return { ...claim, run: 'waiting', holder: NO_HOLDER, stage: 'asked' }
    const held = this.#claims[hasWon ? 'merge' : 'acquire'](claim, nowMs)
    if (held === undefined) this.#onFull(1)
    else if (held.run === run) {
      if (this.#reachesOwners(held, request)) this.#handOver.rebalancer.markPlaced(key)
      else this.#handOver.rebalancer.replicate(key)
      this.#noteKept(held)
    } else if (held.stage === 'done') void this.#verify(held)
    else this.#blocking.add(held)
    return held ?? null
  }

  #noteKept(claim: Claim): void {
    if (claim.stage === 'asked') return
    this.#host.roster.announceBootId()
    this.lines.keyChanged(claim.key, isFinished(claim) ? 'ended' : 'taken')
    this.deputy.keyChanged(claim.key, claim.isTentative ? claim.holder : undefined)
  }

  /** Asks the holder about a run whose end this node may have missed, or would miss. False without an answer. */
  async #verify(claim: Claim): Promise<boolean> {
    if (isFinished(claim)) return true
    return this.#takeNews(claim, await this.runs.ask(claim))
  }

  #takeNews(claim: Claim, news: News | undefined): boolean {
    if (news === 'over') this.#free(claim, true)
    else if (typeof news === 'object') this.#put(news, { put: [], hasWon: true })
    return news !== undefined
  }

  // ---- handing over -----------------------------------------------------------------------

  /** Whether the caller takes a claim to its owners itself. It has missed some if this node is no owner, or knows one outside the roster. */
  #reachesOwners(claim: Claim, request: ClaimRequest): boolean {
    const { roster, selfName } = this.#host
    const { isLeaving, placement } = this.#handOver
    if (!followsPanels(request))
      return placement.owners(claim.key, replicasOf(claim)).includes(selfName)
    return (
      !isLeaving && placement.owners(claim.key, PANEL_SIZE).every((name) => roster.names.has(name))
    )
  }

  /** Votes are not handed over, since their run would not know where to withdraw them. */
  #won(key: string): Claim | undefined {
    const claim = this.#claims.get(key, this.#host.clock.now())
    return claim?.stage === 'asked' ? undefined : claim
  }

  /** Returns whether this node did not know the run in this stage. */
  #receive(claim: Claim): boolean {
    const nowMs = this.#host.clock.now()
    const find = () => this.#claims.all(claim.key, nowMs).find(({ run }) => run === claim.run)
    const before = find()
    const held = this.#claims.merge(claim, nowMs)
    const kept = find()
    if (held === undefined) this.#onFull(1)
    if (kept === undefined ? before === undefined : isSameStep(kept, before)) return false
    if (held?.run === claim.run) this.#noteKept(held)
    this.#unknown.note(claim)
    if (kept !== undefined) void this.#verify(kept)
    return true
  }
}

function isSameStep({ run, stage, isTentative }: Claim, other: Claim | undefined): boolean {
  return run === other?.run && stage === other.stage && isTentative === other.isTentative
}

/** All members keep a key with a quorum, so that any later quorum finds it. */
function replicasOf({ hasQuorum }: Claim): number {
  return hasQuorum ? ALL : NEAREST
}
