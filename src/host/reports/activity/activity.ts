// Counts what the application does with its node: requests, topics, jobs and locks. Metrics read
// the counts here, and other members ask for them as a report.

import type { Change, Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { partOf } from '../../base/copies.ts'
import { isInternal } from '../../base/reserved-names.ts'
import type { Faults } from '../faults/faults.ts'
import { Jobs } from './jobs.ts'
import { byAge, type LockReads, seriesNames, totalsOf } from './locks.ts'
import { Calls, NAMES_MAX, Rows } from './rows.ts'
import type { CouncilReport, DiskReport, LinkReads, SlowMember } from './sources.ts'

/** The property of a node that holds its activity. All copies of the package share the symbol. */
export const ACTIVITY: unique symbol = Symbol.for('hearsay.activity')
/** Its payload is a prefix of the names of topics, jobs and locks. */
export const REPORT_REQUEST = 'hearsay:activity'

/** A link that has given up stays in reports for this time, unless a new one works. */
const FAILURE_KEPT_MS = 60_000

interface ActivityParts {
  readonly clock: Clock
  readonly faults: Faults
  readonly links: LinkReads
}

const NO_MESSAGES = { published: 0, received: 0, errors: 0, invalid: 0, listenerErrors: 0 }

export class Activity {
  readonly faults: Faults
  readonly requests: Calls
  readonly handlers: Calls
  readonly jobs: Jobs
  readonly topics: Rows<{ name: string } & typeof NO_MESSAGES>
  /** The node sets this when it has its locks. */
  locks: LockReads = { timeouts: 0, expired: 0, lostLeases: 0, states: () => [] }
  readonly seriesOfLock: (name: string) => string
  /** For locks that only have timeouts, which must not take the series of held ones. */
  readonly seriesOfTimeout: (name: string) => string
  slowMembers: () => readonly SlowMember[] = () => []
  council: () => CouncilReport = () => ({ seats: [], allowsSplit: false })
  disk: () => DiskReport | undefined = () => undefined
  readonly #clock: Clock
  readonly #startMs: Millis
  readonly #links: LinkReads
  readonly #subscribed: () => Iterable<string>
  readonly #failedMsByMember = new Map<string, Millis>()
  #linkFailures = 0
  #handlerRefusals = 0

  constructor({ clock, faults, links }: ActivityParts, subscribed: () => Iterable<string>) {
    this.faults = faults
    this.#clock = clock
    this.#startMs = clock.now()
    this.#links = links
    this.#subscribed = subscribed
    this.requests = new Calls(clock, (name) => faults.count('request', name))
    this.handlers = new Calls(clock, (name) => faults.count('handler', name))
    this.topics = new Rows(clock, (name) => ({ name, ...NO_MESSAGES }))
    this.seriesOfLock = seriesNames(clock)
    this.seriesOfTimeout = seriesNames(clock)
    this.jobs = new Jobs(clock, faults)
  }

  /** A handler did not run. The library copes with refusals of its own requests. */
  countRefusal(name: string): void {
    this.#handlerRefusals++
    if (!isInternal(name)) this.faults.count('shedding', name)
  }

  sessionEnded({ name, reason }: { readonly name: string; readonly reason: string }): void {
    if (reason !== 'unreachable') return
    this.#linkFailures++
    if (this.#links.isLivingPeer(name)) this.#failedMsByMember.set(name, this.#clock.now())
  }

  memberChanged(name: string, change: Change): void {
    if (change !== 'suspect' && change !== 'update') this.#failedMsByMember.delete(name)
  }

  counters(): Readonly<Record<string, number>> {
    const { requests, handlers, jobs, topics } = this
    const locks = totalsOf(this.locks.states())
    return {
      requests_total: requests.sum((row) => row.count),
      request_errors_total: requests.sum((row) => row.errors),
      request_seconds_total: requests.sum((row) => row.totalMs) / 1000,
      handler_calls_total: handlers.sum((row) => row.count),
      handler_errors_total: handlers.sum((row) => row.errors),
      handler_refusals_total: this.#handlerRefusals,
      topic_published_total: topics.sum((row) => row.published),
      topic_received_total: topics.sum((row) => row.received),
      topic_errors_total: topics.sum((row) => row.errors),
      jobs_total: jobs.sum((row) => row.count),
      job_errors_total: jobs.sum((row) => row.errors),
      jobs_running: jobs.running.size,
      jobs_lost_total: jobs.lostCount,
      jobs_without_quorum: jobs.stalls().length,
      locks_held: locks.held,
      lock_held_seconds: locks.heldMs / 1000,
      lock_calls_waiting: locks.waiting,
      lock_wait_seconds: locks.waitMs / 1000,
      lock_timeouts_total: this.locks.timeouts,
      locks_expired_total: this.locks.expired,
      leases_lost_total: this.locks.lostLeases,
      link_failures_total: this.#linkFailures,
      link_wait_seconds: Math.max(0, ...this.#links.queues().map(({ waitMs }) => waitMs)) / 1000,
    }
  }

  report(prefix: string) {
    const nowMs = this.#clock.now()
    const matches = ({ name }: { readonly name: string }) => name.startsWith(prefix)
    const totals = (calls: Calls) => calls.list().map(({ buckets: _, ...row }) => row)
    const subscriptions = firstOf(this.#subscribed(), (name) => name.startsWith(prefix))
    const runs = firstOf(this.jobs.running, (run) => matches(run) || run.key.startsWith(prefix))
    const locks = this.locks.states().filter(matches)
    const disk = this.disk()
    const history = this.jobs.histories?.report(prefix)
    return {
      uptimeMs: nowMs - this.#startMs,
      requests: totals(this.requests),
      topics: this.topics
        .list()
        .filter(matches)
        .map((row) => ({ ...row })),
      subscriptions: subscriptions.items,
      moreSubscriptions: subscriptions.hasMore,
      jobs: totals(this.jobs).filter(
        (job) => matches(job) || runs.items.some(({ name }) => name === job.name),
      ),
      stalls: [...this.jobs.stalls()],
      council: this.council(),
      running: runs.items.map(({ startMs, ...run }) => ({ ...run, forMs: nowMs - startMs })),
      moreRunning: runs.hasMore,
      locks: locks.sort(byAge).slice(0, NAMES_MAX),
      moreLocks: locks.length > NAMES_MAX,
      queues: this.#links
        .queues()
        .sort((a, b) => b.waitMs - a.waitMs)
        .slice(0, NAMES_MAX),
      unreachable: [...this.#failedMsByMember]
        .filter(([name, ms]) => nowMs - ms < Math.min(FAILURE_KEPT_MS, this.#links.silentMs(name)))
        .map(([name]) => name)
        .slice(0, NAMES_MAX),
      slowMembers: [...this.slowMembers()],
      brokenPaths: this.#links.brokenPaths().slice(0, NAMES_MAX),
      faults: this.faults.recent(),
      unreadable: this.faults.recentUnreadable(),
      ...(disk && { disk }),
      ...(history && { history }),
      ownJobs: this.jobs.histories?.ownJobs(prefix),
    }
  }
}

function firstOf<T>(all: Iterable<T>, isWanted: (item: T) => boolean) {
  const items: T[] = []
  for (const item of all) {
    if (!isWanted(item)) continue
    if (items.length === NAMES_MAX) return { items, hasMore: true }
    items.push(item)
  }
  return { items, hasMore: false }
}

/** Undefined for an object that only imitates a node. */
export function activityOf(node: object): Activity | undefined {
  return partOf(node, ACTIVITY)
}
