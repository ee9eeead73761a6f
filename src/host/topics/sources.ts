// The publishers that this node receives from, and what the end of each means for its subscriptions.
//
// A run of a publisher is open on a route from the first contact until it announces its last message.
// If contact with an open run breaks, the topics that it has used get a gap, and the run is in doubt.
// The doubt ends when the run is back and has stated its positions. Otherwise it may have published
// the first message of a further topic just before its end, so all topics get a gap.
//
// A run that cannot connect to this node says so along the tree, and names each loss there. That closes
// its direct route without a gap.

import type { Change, MemberView, Millis } from '../../core/index.ts'
import { Deadline, NEVER } from '../base/deadline.ts'
import { type MessageLimits, QueueSize } from '../links/limits.ts'
import type { Links } from '../links/links.ts'
import type { PathFault } from '../links/paths.ts'
import type { SessionEnd } from '../links/session.ts'
import type { Verdict } from '../links/verdict.ts'
import type { Channels } from '../messages/channels.ts'
import type { Batch } from './batch.ts'
import { type Arrival, Inbox, type InboxParts } from './inbox.ts'
import type { Roles } from './roles.ts'
import type { Update } from './update.ts'

/** How long a run may stay in doubt. */
const DOUBT_MS = 30_000
/** A publisher behind a broken path has sent an update along the tree by then, if it can. */
const DETOUR_MS = 20_000
/** Repairs can still bring events of earlier runs of a member. */
const RUNS_MAX = 3
/** Repairs can also bring events of members that the table has never had, and so never forgets. */
const MEMBERS_MAX = 16_384

export interface SourcesParts extends Pick<InboxParts, 'clock' | 'gaps' | 'deliver'> {
  readonly selfName: string
  readonly channels: Channels
  readonly limits: MessageLimits
  readonly links: Links
  readonly roles: Roles
}

interface Doubt {
  readonly untilMs: Millis
  /** Until when the run may have published without our knowledge. */
  unseenUntilMs: Millis
  /** The topics that have had their gap. */
  readonly reported: Set<string>
}

interface Source {
  readonly run: number
  readonly inbox: Inbox
  readonly open: Set<'direct' | 'tree'>
  hasPublished: boolean
  /** A session has ended, and no later one has stated the positions. */
  owesPositions: boolean
  /** The run reports its losses along the tree, until a session has stated the positions. */
  takesDetour: boolean
  /** Counts the direct messages since `hasNews`. */
  news: number
  doubt: Doubt | undefined
}

export class Sources {
  readonly #parts: SourcesParts & InboxParts
  readonly #sourcesByName = new Map<string, Source[]>()
  readonly #reportedFaults = new WeakSet<PathFault>()

  constructor(parts: SourcesParts) {
    const deadline = new Deadline(parts.clock, () => this.#look())
    const waitingSize = new QueueSize(parts.limits, 'earlier messages')
    this.#parts = { deadline, waitingSize, ...parts }
  }

  receive(arrival: Arrival): Verdict {
    if (!this.#parts.channels.hasListener(arrival.topic)) return false
    const source = this.#sourceOf(arrival.message.from, arrival.sequence.run)
    source.hasPublished = true
    if (!arrival.byTree && source.news++ === 0) source.open.add('direct')
    const { topic, sequence, message } = arrival
    // Between two workers, the direct predecessor will never come. Release 0.4 sends no update about it.
    if (sequence.isSwitch && arrival.byTree && !this.#parts.links.canReach(message.from))
      source.inbox.compare([topic, sequence.previous, 0, false])
    return source.inbox.receive(arrival)
  }

  /** Whether a member has sent direct messages since the last call. */
  hasNews(name: string): boolean {
    const source = this.#sourcesByName.get(name)?.[0]
    if (source === undefined || source.news === 0) return false
    source.news = 0
    return true
  }

  takeBatch(name: string, { run, isLast }: Batch<unknown>): void {
    const source = this.#sourceOf(name, run)
    source.hasPublished = true
    if (isLast) return void source.open.delete('tree')
    source.open.add('tree')
    if (!this.#parts.links.reaches(name)) this.#doubt(source)
  }

  takeUpdate(name: string, { run, wants, answers, positions, last }: Update): void {
    if (run === undefined || !(wants || this.#sourcesByName.has(name))) return
    const source = this.#sourceOf(name, run)
    if (answers && wants) source.open.add('direct')
    if (last && !source.owesPositions) source.open.delete('direct')
    for (const position of positions) {
      source.hasPublished = true
      if (this.#parts.channels.hasListener(position[0])) source.inbox.compare(position)
    }
  }

  /** Handles an update that came along the tree. It may be old, if it was repaired. */
  takeDetour(name: string, { run, positions, cutOff, lacking }: Update, ageMs: Millis): void {
    const { channels, links, selfName } = this.#parts
    if (run === undefined) return
    const source = this.#sourceOf(name, run)
    if (cutOff?.includes(selfName) && links.reaches(name) && links.silentMs(name) > ageMs) {
      source.takesDetour = true
      source.open.delete('direct')
      source.news = 0
      source.doubt = undefined
    }
    const isLacking = lacking?.includes(selfName) || !links.canReach(name)
    for (const [topic, serial, sentAgeMs, byTree] of positions) {
      if (!channels.hasListener(topic)) continue
      const position = [topic, serial, sentAgeMs + ageMs, byTree] as const
      if (isLacking && !byTree) source.inbox.compare(position)
      else source.inbox.expect(position)
    }
  }

  /** A run has our whole list, and has stated its positions. */
  listed(name: string, run: number, hasFinished: boolean): void {
    const source = this.#sourceOf(name, run)
    source.owesPositions = false
    source.takesDetour = false
    if (hasFinished) source.open.delete('direct')
    if (this.#parts.links.reaches(name)) source.doubt = undefined
  }

  sessionEnded({ name, reason }: SessionEnd): void {
    for (const source of this.#sourcesByName.get(name) ?? []) {
      if (!source.open.has('direct') || reason === 'closed') continue
      source.owesPositions = true
      this.#doubt(source)
      // After `restarted` there is a new connection already, which says more.
      if (reason !== 'restarted') this.#report(source, source.inbox.topics())
    }
    this.#reportBrokenPath(name)
  }

  memberChanged(name: string, change: Change, view: MemberView | undefined): void {
    const { channels, clock, roles } = this.#parts
    if (change === 'forget') return this.#forget(name)
    for (const source of this.#sourcesByName.get(name) ?? []) {
      source.hasPublished ||= roles.has(name, 'publishes')
      if (source.open.size === 0) continue
      if (change === 'join' && !source.owesPositions) source.doubt = undefined
      if (change === 'leave') this.#doubt(source).unseenUntilMs = clock.now()
      if (change !== 'failed') continue
      const hasCrashed = view?.hasCrashed === true
      this.#doubt(source).unseenUntilMs = hasCrashed ? clock.now() : NEVER
      this.#report(source, source.inbox.topics())
      if (hasCrashed && source.hasPublished) this.#report(source, channels.names())
    }
  }

  /** The marks of a member show a restart. They may come after messages of the new run, which must stay open. */
  restarted(name: string): void {
    // A new run that publishes, or an intact session, shows by itself which run is the present one.
    if (this.#parts.roles.has(name, 'publishes')) return
    for (const source of this.#sourcesByName.get(name) ?? [])
      if (source.owesPositions || !source.open.has('direct')) this.#end(source)
  }

  /** The subscription has ended. */
  drop(topic: string): void {
    for (const sources of this.#sourcesByName.values())
      for (const { inbox } of sources) inbox.drop(topic)
  }

  close(): void {
    this.#parts.deadline.stop()
  }

  #sourceOf(name: string, run: number): Source {
    const sources = this.#sourcesByName.get(name) ?? []
    for (const source of sources) if (source.run === run) return source
    for (const source of sources) this.#end(source)
    const source: Source = {
      run,
      inbox: new Inbox(this.#parts),
      open: new Set(),
      hasPublished: sources.length === 0 && this.#parts.roles.has(name, 'publishes'),
      owesPositions: false,
      takesDetour: false,
      news: 0,
      doubt: undefined,
    }
    if (sources.unshift(source) > RUNS_MAX) sources.pop()?.inbox.expire(NEVER)
    const [oldest = name] = this.#sourcesByName.set(name, sources).keys()
    if (this.#sourcesByName.size > MEMBERS_MAX) this.#forget(oldest)
    return source
  }

  #forget(name: string): void {
    for (const source of this.#sourcesByName.get(name) ?? []) {
      this.#end(source)
      source.inbox.expire(NEVER)
    }
    this.#sourcesByName.delete(name)
  }

  /** Release 0.4 takes no detour, and may never have reached this node. So a lasting fault is a gap in all topics. */
  #reportBrokenPath(name: string): void {
    const { clock, gaps, links, roles } = this.#parts
    const fault = links.paths.faultOf(name)
    if (fault === undefined || clock.now() < fault.sinceMs + DETOUR_MS) return
    const sendsDirectly = roles.has(name, 'publishes') && roles.wantingLists.has(name)
    if (!sendsDirectly || this.#sourcesByName.get(name)?.[0]?.takesDetour) return
    if (!this.#reportedFaults.has(fault)) gaps.reportAll()
    this.#reportedFaults.add(fault)
  }

  #doubt(source: Source): Doubt {
    const { clock, deadline } = this.#parts
    const nowMs = clock.now()
    source.doubt ??= { untilMs: nowMs + DOUBT_MS, unseenUntilMs: nowMs, reported: new Set() }
    deadline.by(source.doubt.untilMs)
    return source.doubt
  }

  /** Reports each topic once in a doubt. */
  #report(source: Source, topics: Iterable<string>, untilMs: Millis = NEVER): void {
    const { reported } = this.#doubt(source)
    const due = [...topics].filter((topic) => !reported.has(topic))
    for (const topic of due) reported.add(topic)
    this.#parts.gaps.report(due, untilMs)
  }

  #end(source: Source): void {
    if (source.open.size > 0 && source.hasPublished) {
      const { unseenUntilMs } = this.#doubt(source)
      this.#report(source, source.inbox.topics())
      this.#report(source, this.#parts.channels.names(), unseenUntilMs)
    }
    source.open.clear()
    source.doubt = undefined
  }

  #look(): void {
    const { clock, deadline, links } = this.#parts
    const nowMs = clock.now()
    for (const [name, sources] of this.#sourcesByName) {
      for (const source of sources) {
        const { doubt, inbox } = source
        inbox.expire(nowMs)
        if (doubt === undefined || doubt.untilMs > nowMs) {
          deadline.by(doubt?.untilMs ?? NEVER)
          continue
        }
        // The member is alive, but no connection works.
        if (links.reaches(name)) doubt.unseenUntilMs = NEVER
        this.#end(source)
      }
    }
  }
}
