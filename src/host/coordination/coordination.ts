// Connects the parts that divide work among the members: owners of keys, the tables that live at those
// owners, and jobs that run on one member.

import { departedName } from '../../core/base/departed-name.ts'
import type { Config, MemberView, Notice, Reads } from '../../core/index.ts'
import type { Unfinished } from '../api/waiting-api.ts'
import type { Commands } from '../base/async/commands.ts'
import type { Sections } from '../base/async/sections.ts'
import type { MemberChange, Part } from '../base/part.ts'
import type { Reader } from '../members/member-reads.ts'
import type { Hub } from '../messaging/events/hub.ts'
import type { Messenger } from '../messaging/messenger.ts'
import { type NodeLimits, tableBudget } from '../network/links/limits.ts'
import type { Links } from '../network/links/links.ts'
import type { Faults } from '../reports/faults/faults.ts'
import type { StoredRows } from '../state/storage/stored-rows.ts'
import type { CoordinationHost } from './base/host.ts'
import { Roster } from './base/roster.ts'
import { LEASE_MS } from './base/times.ts'
import { Attendance, processIdOf } from './council/attendance.ts'
import { Council, type CouncilParts } from './council/council.ts'
import { reportOf } from './council/council-report.ts'
import { announceMerge, isMerge } from './council/merge-event.ts'
import { problemOf } from './council/state.ts'
import { Tokens } from './council/tokens.ts'
import { Counts } from './counts/counts.ts'
import { Holders } from './holder.ts'
import type { LeaveLimits } from './leases/caller/held-leases.ts'
import { Leases } from './leases/caller/leases.ts'
import { Claims } from './leases/protocol/claims.ts'
import { announceEnds, readEnds } from './leases/protocol/last-ends.ts'
import { Runs } from './leases/protocol/runs.ts'
import { Traces } from './leases/protocol/traces.ts'
import { Lifeline, type Remains } from './leases/trustees/lifeline.ts'
import { candidatesOf, Trustee } from './leases/trustees/trustee.ts'
import { ClaimRecords } from './leases/voter/claim-records.ts'
import { inheritClaims } from './leases/voter/inherited-claims.ts'
import { storeClaims } from './leases/voter/stored-claims.ts'
import { UnreportedRuns } from './leases/voter/unreported-runs.ts'
import { Voter } from './leases/voter/voter.ts'
import { Locks } from './lock.ts'
import { Once } from './once.ts'
import { HandlerSets } from './ownership/handler-sets.ts'
import { Ownership } from './ownership/ownership.ts'
import { Shards } from './ownership/shards.ts'
import { JobRecords } from './schedules/job-records.ts'
import { Schedules } from './schedules/schedules.ts'
import { Singletons } from './singleton.ts'

export interface CoordinationParts
  extends Pick<CoordinationHost, 'clock' | 'logger' | 'nextTurn' | 'ready'>,
    Pick<
      CouncilParts,
      'aloneAfterMs' | 'allowsSplit' | 'isUnusedPort' | 'resolve' | 'seeds' | 'store'
    > {
  readonly runId?: number | undefined
  readonly commands: Commands
  readonly config: Config
  readonly faults: Faults
  readonly hub: Hub
  readonly isRestored: () => boolean
  /** Resolves before `ready`: rows move while the shared values arrive. */
  readonly joined: CoordinationHost['ready']
  readonly isReady: () => boolean
  readonly limits: NodeLimits
  readonly links: Links
  readonly machine: Reads
  readonly mayBeSought: () => boolean
  readonly messenger: Messenger
  readonly reader: Reader
  readonly rows: StoredRows
  readonly sections: Sections
  readonly remains?: (() => Remains) | undefined
}

export class Coordination implements Part {
  readonly ownership: Ownership
  readonly host: CoordinationHost
  readonly counts: Counts
  readonly once: Once
  readonly locks: Locks
  readonly holders: Holders
  readonly singletons: Singletons
  readonly leases: Leases
  readonly council: Council
  readonly schedules: Schedules
  /** A step before this node is ready. It never rejects. */
  readonly inheritClaims: () => Promise<void>
  readonly #parts: CoordinationParts
  readonly #shards: Shards
  readonly #trustee: Trustee
  #lifeline: Lifeline | undefined

  constructor(parts: CoordinationParts) {
    const { clock, config, hub, machine, messenger, reader } = parts
    const selfName = config.name
    const { activity } = messenger
    const { paths } = parts.links
    const memberViews = () => machine.memberViews()
    const memberView = (name: string) => machine.memberView(name)
    this.ownership = new Ownership({
      clock,
      hub,
      selfName,
      memberViews,
      memberView,
      providers: messenger.requests.providers,
      onChange: (members) => hub.emit({ kind: 'owners-change', atMs: reader.unixMs(), members }),
    })
    this.host = makeHost(parts)
    const { inherit, jobs, leases } = makeLeases(this.host, parts)
    const quietMs = (name: string) => parts.links.silentMs(name)
    this.counts = new Counts({ ...parts, host: this.host, council: leases.council, quietMs })
    this.inheritClaims = inherit
    paths.onChange((name) => leases.voter.memberChanged(name, false))
    activity.council = () => reportOf(leases.council, parts.allowsSplit)
    activity.jobs.stalls = () => leases.stalls.list()
    this.#shards = makeShards(leases, this.ownership, parts)
    const locks = new Locks(leases, parts.sections)
    activity.locks = locks
    this.locks = locks
    this.holders = new Holders(
      leases,
      (name) => locks.holds(name) || this.singletons.runs(name),
      (name) => locks.lastBusyMs(name),
    )
    this.leases = leases
    this.council = leases.council
    this.#parts = parts
    const { budget, client, council } = leases
    this.schedules = new Schedules({
      budget,
      client,
      council,
      host: this.host,
      records: jobs,
      rows: parts.rows,
    })
    activity.jobs.histories = this.schedules.reports
    this.#trustee = new Trustee({
      config,
      showsExits: leases.showsExits,
      host: this.host,
      client: leases.client,
      council: leases.council,
      report: (claim, isWanted) => void leases.reports.send(claim, isWanted),
      isConnected: (name) => Number.isFinite(parts.links.silentMs(name)),
      isLeaving: () => leases.pauses.ended !== undefined,
      onRecords: (records) => this.schedules.receiveDeparted(records),
    })
    this.once = new Once(leases, activity)
    this.singletons = new Singletons({
      activity,
      leases,
      tag: (key) => memberView(selfName)?.tags.get(key),
    })
  }

  start(): void {
    this.council.start()
  }

  /** Notes a change of a member. */
  memberChanged({ change, member }: MemberChange): void {
    const { clock, roster, selfName } = this.host
    this.ownership.memberChanged(member)
    this.#shards.memberChanged(member.name, change)
    const hasNewBootId = roster.memberChanged(member, change)
    const hasNewRunId = this.council.memberChanged(member, change)
    this.counts.memberChanged(member, hasNewBootId || hasNewRunId)
    this.leases.voter.memberChanged(member.name, hasNewRunId)
    if (change === 'join') this.leases.revocations.memberJoined()
    if (member.name === selfName) clock.soon(() => this.singletons.tagsChanged())
  }

  /** Other marks may mean that the member has restarted. */
  marksChanged(member: MemberView): void {
    const hasNewBootId = this.host.roster.memberChanged(member, 'update')
    this.counts.memberChanged(member, hasNewBootId)
  }

  /** A parent in a line may have restarted. Among few members, the member table shows that soon. */
  connectionLost(name: string): void {
    this.#trustee.connectionLost(name)
    this.council.connectionLost(name)
    if (!this.host.roster.isFew) this.leases.voter.memberChanged(name, false)
  }

  sessionLost(name: string): void {
    this.#parts.clock.soon(() => this.leases.voter.checkRunsOf(name))
  }

  hear({ event, payload }: Extract<Notice, { kind: 'event' }>): void {
    if (isMerge(event.name, payload)) this.#shards.sidesMet()
    const { clock } = this.#parts
    const ends = readEnds(event.name, payload, clock)
    if (ends !== undefined) clock.soon(() => this.leases.voter.takeEnds(ends))
  }

  /** Asks jobs to stop, and begins to hand the rows of this node over. */
  enterFinishing(limits: LeaveLimits): void {
    this.schedules.leave()
    this.leases.enterFinishing(limits)
    this.council.leave()
    this.counts.leave()
  }

  /** Connects to trustees, if a run may outlast the leave. */
  openLifeline(): void {
    const { links, remains } = this.#parts
    if (this.#lifeline !== undefined || remains === undefined || this.leases.size === 0) return
    const members = this.#trusteeCandidates()
    if (members.size === 0) return
    const { processId } = this.host
    const records = this.schedules.writeDeparted.bind(this.schedules)
    this.#lifeline = new Lifeline({ ...remains(), members, processId, records, wire: links.wire })
  }

  #trusteeCandidates() {
    const { host } = this
    const members = candidatesOf(host, departedName(host.processId))
    members.delete(host.selfName)
    return members
  }

  /** Lets other members free the keys of the runs that have ended, and keep those of the others. */
  enterAnnouncing(): void {
    const { clock, commands, links, messenger } = this.#parts
    const { runs } = this.leases
    this.#shards.depart()
    announceEnds(commands, clock, {
      freed: messenger.drain().messages > 0 || links.paths.hasFaults ? runs.lastFreed : [],
      finished: this.#hasUnplacedKeys ? runs.lastFinished(clock.now()) : [],
    })
    this.openLifeline()
    if (this.#lifeline === undefined) return
    const members = this.#trusteeCandidates()
    if (this.leases.size === 0 || members.size === 0) return this.#lifeline.cancel()
    this.leases.enterAnnouncing(this.#lifeline)
    this.#lifeline.begin(members)
  }

  /** Whether the rows, the hits, the seat and the ends of jobs have reached members that stay. */
  get isHandedOver(): boolean {
    return this.counts.isHandedOver && !this.#hasUnplacedKeys
  }

  /** The council's questions to late members. A leave need not wait for those, since the council goes on without them. */
  needless(): Pick<Unfinished, 'messages' | 'requests'> {
    const { links } = this.#parts
    const needless = { messages: 0, requests: 0 }
    for (const { to, messages } of links.queues()) {
      const questions = this.council.unanswered.get(to)
      if (questions === undefined || !links.paths.isLate(to)) continue
      needless.messages += messages - links.waitingFor(to).messages
      needless.requests += questions
    }
    return needless
  }

  get #hasUnplacedKeys(): boolean {
    const { council, host, reports } = this.leases
    return !council.isIdle || (reports.open > 0 && host.roster.hasOthers)
  }

  get isIdle(): boolean {
    return this.leases.size + this.leases.endingClaims === 0 && this.#trustee.isIdle
  }

  /** The work that is not finished. A field is absent if there is none of its kind. */
  unfinished(): Pick<Unfinished, 'jobs' | 'hasJobKeys' | 'rateLimitCounts'> {
    const [jobs, rateLimitCounts] = [this.leases.size, this.counts.unconfirmed]
    return {
      ...(jobs > 0 && { jobs }),
      ...(this.#hasUnplacedKeys && { hasJobKeys: true }),
      ...(rateLimitCounts > 0 && { rateLimitCounts }),
    }
  }

  close(error: Error): void {
    if (this.leases.size > 0 && this.#lifeline?.lacksTrustee === true)
      this.#parts.logger.warn(
        { jobs: this.leases.size },
        'no member follows the jobs and locks that outlast leave(), so their keys may be freed only when their leases end, also if they still run; check the network',
      )
    this.#lifeline?.cancel()
    this.#trustee.close()
    this.ownership.close()
    this.counts.close(error)
    this.#shards.close(error)
    this.council.close()
    this.leases.voter.close()
    this.leases.close(error)
  }
}

/** Puts the keyed requests under leases. */
function makeShards(
  leases: Leases,
  { reportAbsence }: Ownership,
  parts: CoordinationParts,
): Shards {
  const { keyed, providers } = parts.messenger.requests
  const { handlers, selfName } = keyed.parts
  const memberViews = () => parts.machine.memberViews()
  const sets = new HandlerSets({ selfName, handlers, memberViews })
  const shards = new Shards({ leases, providers, sets, reportAbsence }, parts.allowsSplit)
  keyed.keeper = shards
  providers.leases = {
    problem: () => problemOf(leases.council.state),
    leaseMs: () => handlers.leaseMs ?? LEASE_MS,
  }
  return shards
}

function makeHost(parts: CoordinationParts): CoordinationHost {
  const { clock, commands, config, logger, machine, messenger } = parts
  const selfName = config.name
  const { request, onRequest } = messenger
  const { paths } = parts.links
  const announce = (marks: string) => commands.tell({ kind: 'add-marks', marks })
  return {
    clock,
    nextTurn: parts.nextTurn,
    limits: parts.limits,
    logger,
    paths,
    borrowLink: parts.links.borrow,
    writeLinks: parts.links.sharedFrames.flush,
    selfName,
    ready: parts.joined,
    request,
    onRequest,
    beginRequest: messenger.requests.begin,
    tell: messenger.requests.tell,
    processId: processIdOf(parts.runId, clock.seed()),
    roster: new Roster({ clock, machine, selfName, announce }),
  }
}

/** Builds the council, this node's voter, and the leases that stand on both. */
function makeLeases(host: CoordinationHost, parts: CoordinationParts) {
  const showsExits = parts.config.fastCrashDetection && !parts.config.tcpOnly
  const attendance = new Attendance(host, showsExits)
  const { hasExited, latestMs } = attendance
  const claims = new Claims({ budget: tableBudget(parts.limits), hasExited, latestMs })
  const [runs, tokens] = [new Runs(host.processId), new Tokens(host.clock)]
  const { writes } = parts.messenger
  const traces = new Traces(host.clock, host.processId, () => ++claims.version)
  const unreported = new UnreportedRuns({ host, claims, traces })
  const jobs = new JobRecords(host, () => ++claims.version)
  const records = new ClaimRecords({ host, claims, jobs, runs, traces, unreported })
  const onColdStart = () => parts.rows.resumeAfterFullStop()
  const onMerge = () => announceMerge(parts.commands)
  const council = new Council({ ...parts, onColdStart, onMerge, host, attendance, records, tokens })
  const onRestored = () => council.shareRestored()
  storeClaims({ clock: host.clock, rows: parts.rows, claims, tokens, onRestored })
  const voter = new Voter({ host, claims, council, jobs, runs, tokens, traces, unreported, writes })
  const leases = new Leases({
    ...parts,
    host: { ...host, ready: parts.ready },
    council,
    runs,
    tokens,
    traces,
    voter,
    writes,
    showsExits,
  })
  return { jobs, leases, inherit: () => inheritClaims({ claims, council, host, jobs }) }
}
