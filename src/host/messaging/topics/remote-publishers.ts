// The members that publish to this node, each with its last few process runs (publisher-run.ts).
//
// Each message and update names its run, so an unknown run shows a restart, and ends the earlier runs.
// A new process that does not publish may send nothing. Then only its marks show the restart (roles.ts).

import type { Change, MemberView, Millis } from '../../../core/index.ts'
import { Deadline, NEVER } from '../../base/deadline.ts'
import { type MessageLimits, QueueSize } from '../../network/links/limits.ts'
import type { PathFault } from '../../network/links/paths.ts'
import type { SessionEnd } from '../../network/links/session.ts'
import type { Batch } from './batch.ts'
import { PublisherRun, type PublisherRunParts } from './publisher-run.ts'
import type { MemberRoles } from './roles.ts'
import type { Update } from './update.ts'

/** Within this time after a path breaks, a publisher that takes the detour has said so along the tree. */
const DETOUR_MS = 20_000
/** The tree brings the messages from this long before the join. The table of the seed arrives within the same time. */
const JOIN_SLACK_MS = 1000
/** Repairs can still bring events of earlier runs of a member. */
const RUNS_MAX = 3
/** Repairs can bring events of members that were never in the table. Only this limit removes their entries. */
const MEMBERS_MAX = 16_384

export interface RemotePublishersParts
  extends Omit<PublisherRunParts, 'deadline' | 'waitingSize' | 'joinedMs'> {
  readonly limits: MessageLimits
  readonly roles: MemberRoles
}

export class RemotePublishers {
  readonly #parts: RemotePublishersParts & PublisherRunParts
  /** The run that appeared last comes first. */
  readonly #runsByName = new Map<string, PublisherRun[]>()
  /** When this node last noticed a restart of each member. */
  readonly #restartMsByName = new Map<string, Millis>()
  readonly #reportedFaults = new WeakSet<PathFault>()
  #joinedMs = NEVER

  constructor(parts: RemotePublishersParts) {
    const deadline = new Deadline(parts.clock, () => {
      const nowMs = parts.clock.now()
      for (const runs of this.#runsByName.values()) for (const run of runs) run.expire(nowMs)
    })
    const waitingSize = new QueueSize(parts.limits, 'earlier messages')
    this.#parts = { deadline, waitingSize, joinedMs: () => this.#joinedMs, ...parts }
  }

  /** Finds the run that a message names. An unknown one replaces the earlier runs of its member. */
  runOf(name: string, id: number): PublisherRun {
    for (const run of this.#runsOf(name)) if (run.id === id) return run
    return this.#addRun(name, id)
  }

  /** Mere subscribers send updates too, and need no entry here. */
  receiveUpdate(name: string, update: Update): void {
    const mayPublish = update.wants || this.#runsByName.has(name)
    if (mayPublish) this.runOf(name, update.run).receiveUpdate(update)
  }

  /** Whether a member has sent direct messages since the last call. */
  takeActivity(name: string): boolean {
    const [run] = this.#runsOf(name)
    if (!run?.isActive) return false
    run.isActive = false
    return true
  }

  sessionEnded({ name, reason }: SessionEnd): void {
    for (const run of this.#runsOf(name)) run.sessionEnded(reason)
    this.#reportBrokenPath(name)
  }

  memberChanged(name: string, change: Change, view: MemberView | undefined): void {
    if (change === 'forget') return this.#forget(name)
    if (change === 'join') this.#reportTimeBeforeJoin(name)
    if (change === 'failed') this.reportIfUnheard(name)
    for (const run of this.#runsOf(name)) {
      run.hasPublished ||= this.#parts.roles.has(name, 'publishes')
      run.memberChanged(change, view?.hasCrashed === true)
    }
  }

  /** A process has failed or restarted. If it has published and nothing has arrived, any topic may lack its first messages. */
  reportIfUnheard(name: string): void {
    const { gaps, roles } = this.#parts
    if (roles.has(name, 'publishes') && !this.#runsOf(name)[0]?.wasOpen) gaps.reportAll()
  }

  /**
   * A batch can come long after its run has ended. Nothing would end that run again until the next restart, with a
   * needless gap. So one from before a restart, or before the join and all subscriptions, opens no run.
   * If it is of the present run after all, `reportIfUnheard` covers that.
   */
  batchArrived(name: string, { run: id, isLast }: Batch<unknown>, sentMs: Millis): void {
    const beganMs = Math.min(this.#joinedMs, this.#parts.gaps.firstPromisedMs)
    const isOld = sentMs < (this.#restartMsByName.get(name) ?? beganMs)
    const run = this.runOf(name, id)
    if (isLast || !isOld) run.batchArrived(isLast)
  }

  /** A lost mark proves a restart, but names no run. The new run may have sent messages already, and must stay open. */
  markLost(name: string): void {
    this.#restartMsByName.set(name, this.#parts.clock.now())
    // A new run that publishes, or an intact session, shows by itself which run is the present one.
    if (this.#parts.roles.has(name, 'publishes')) return
    for (const run of this.#runsOf(name)) if (!run.hasIntactSession) run.end()
  }

  /** The subscription has ended. */
  drop(topic: string): void {
    for (const runs of this.#runsByName.values())
      for (const { sequencer } of runs) sequencer.drop(topic)
  }

  close(): void {
    this.#parts.deadline.stop()
  }

  #runsOf(name: string): PublisherRun[] {
    return this.#runsByName.get(name) ?? []
  }

  #addRun(name: string, id: number): PublisherRun {
    const runs = this.#runsOf(name)
    for (const earlier of runs) earlier.end()
    if (runs.length > 0) this.#restartMsByName.set(name, this.#parts.clock.now())
    const run = new PublisherRun(this.#parts, name, id)
    // After a restart, the mark may still be that of the earlier run.
    run.hasPublished = runs.length === 0 && this.#parts.roles.has(name, 'publishes')
    if (runs.unshift(run) > RUNS_MAX) runs.pop()?.sequencer.deliverAllWaiting()
    const [oldest = name] = this.#runsByName.set(name, runs).keys()
    if (this.#runsByName.size > MEMBERS_MAX) this.#forget(oldest)
    return run
  }

  #forget(name: string): void {
    for (const run of this.#runsOf(name)) {
      run.end()
      run.sequencer.deliverAllWaiting()
    }
    this.#runsByName.delete(name)
    this.#restartMsByName.delete(name)
  }

  /**
   * `subscribe` also resolves before a late join. A publisher that gets our list then states what this node
   * has missed. Any other one may have used any topic.
   */
  #reportTimeBeforeJoin(name: string): void {
    const { clock, gaps, links, roles } = this.#parts
    this.#joinedMs = Math.min(this.#joinedMs, clock.now())
    if (clock.now() > this.#joinedMs + JOIN_SLACK_MS || !roles.has(name, 'publishes')) return
    if (!roles.wantingLists.has(name) || !links.canReach(name))
      gaps.reportAll(this.#joinedMs - JOIN_SLACK_MS)
  }

  /** A publisher without a tree takes no detour, and may never have reached this node. So a lasting fault is a gap in all topics. */
  #reportBrokenPath(name: string): void {
    const { clock, gaps, links, roles } = this.#parts
    const fault = links.paths.faultOf(name)
    if (fault === undefined || clock.now() < fault.sinceMs + DETOUR_MS) return
    const sendsDirectly = roles.has(name, 'publishes') && roles.wantingLists.has(name)
    if (!sendsDirectly || this.#runsOf(name)[0]?.takesDetour) return
    if (!this.#reportedFaults.has(fault)) gaps.reportAll()
    this.#reportedFaults.add(fault)
  }
}
