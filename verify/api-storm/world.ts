// What workloads and faults share during a storm: the cluster, each run of a process, the open calls
// and the violations.

import type { Node, Refusal } from 'hearsay'
import type { Random } from 'hearsay/core'
import type { SimCluster } from 'hearsay/testing'
import { Splits } from '../support/splits.ts'
import type { Check } from './coverage.ts'
import type { Database } from './database.ts'
import type { Log } from './log.ts'
import { isShort, KNOWN_MS, meetsJoin, type Outage, touches } from './outages.ts'
import type { Fault, Plan, Role } from './plan.ts'
import { roleOf, turnMsOf } from './processes.ts'

/** The columns of `docs/guarantees.md`, and the rules that hold for every call. */
export type Rule =
  | 'delivery'
  | 'order'
  | 'duplicates'
  | 'restart'
  | 'partition'
  | 'overload'
  | 'copies'
  | 'network'
  | 'types'
  | 'time'
  | 'settles'
  | 'recovers'
  | 'leave'
  | 'history'
  | 'errors'

export interface Violation {
  readonly rule: Rule
  readonly what: string
}

/** One run of a process. The times of things that have not happened are Infinity. */
export interface Run {
  /** `n1#7`: the name, and a number that no other run has. */
  readonly id: string
  readonly name: string
  readonly node: Node
  readonly role: Role
  readonly host: string
  /** How long each turn of its event loop takes. */
  readonly turnMs: number
  readonly startMs: number
  /** When `ready()` resolved. */
  readyMs: number
  /** When it was killed, or began to leave. */
  stopMs: number
  /** When its node closed. */
  endMs: number
  /** When the process ended, which may be long after its leave. */
  exitMs: number
  isKilled: boolean
  /** Its machine stayed up after the kill. */
  isRefusing?: boolean
  pausedUntilMs: number
  /** How far its wall clock is ahead. */
  clockOffsetMs: number
  /** When its clock has jumped ahead. That looks like a suspended machine, and ends its leases. */
  readonly jumpsMs: number[]
  /** When its clock was set so wrong that writes may wait. */
  skewedMs?: number
  /** When it last wrote a value that fits no packet. */
  largeWriteMs?: number
}

/** A fault, and the members that it has met. */
export interface Struck extends Pick<Fault, 'kind' | 'forMs'> {
  readonly victim: Run
  /** The victims of a fault that strikes several: any share of the members, but never all. */
  readonly victims: readonly Run[]
  /** A service that is no victim. */
  readonly other: Run
}

/** A stop of all members. */
interface FullStop {
  readonly atMs: number
  /** When the last of them had ended. */
  readonly endMs: number
  /** They have left. */
  readonly isClean: boolean
}

/** A recorded call of the API. */
export interface Call<T> {
  readonly id: number
  readonly what: string
  readonly run: Run
  readonly atMs: number
  settledMs: number
  /** The size of a published message. */
  sizeBytes?: number
  value?: T
  error?: Error
}

/** Something other than a call, from which a time counts. */
interface Moment {
  readonly what: string
  readonly atMs: number
}

type Cause = Call<unknown> | Moment

/** Makes calls of one kind, and checks their history. */
export interface Workload {
  /** It runs on agents too. */
  readonly includesAgents?: boolean
  /** Registers the listeners of a new process. */
  start(run: Run): void
  /** Makes some calls. */
  act(run: Run): void
  /** Begins work that is in progress when a deployment stops this process, after `inMs`. */
  beforeLeave?(run: Run, inMs: number): void
  /** Makes the calls that this fault puts to the test, right after it has begun. */
  afterFault?(fault: Struck): void
  /** Reports violations, after the last call had time to settle. */
  check(): void
}

export type MakeWorkload = (world: World, random: Random) => Workload

export const NEVER = Number.POSITIVE_INFINITY
/** The Unix time at which a virtual cluster begins. */
export const ORIGIN_MS = 1_700_000_000_000
/** A larger value travels only by TCP. */
const PACKET_VALUE_BYTES = 900
/** A bound on time grows by this many turns of the busiest process: some exchanges, with two turns at each end. */
const SLACK_TURNS = 20
/** The causes with which a call fails at a full queue or table. An answer that finds no room has `failed`. */
const OVERLOADS = ['HEARSAY_QUEUE_FULL', 'HEARSAY_NO_ROOM', 'failed']

export class World {
  readonly cluster: SimCluster
  readonly plan: Plan
  readonly log: Log
  /** Present in plans with `stores`, or with the workload `stored` or `quotas`. */
  readonly database: Database | undefined
  readonly stops: FullStop[] = []
  readonly runs: Run[] = []
  readonly calls: Call<unknown>[] = []
  readonly workloads: Workload[] = []
  readonly violations: Violation[] = []
  /** How often each situation occurred, to show that the storms reach it. */
  readonly counts: Record<string, number> = {}
  readonly outages: Outage[] = []
  readonly splits: Splits
  /** The time that busy processes may add to a bound. */
  readonly slackMs: number
  /** When the name in `join`, or an operator, had settled the hosts that are lost for good. */
  settledMs = NEVER
  /** When the cluster had rested after the last fault. */
  recoveredMs = NEVER
  /** The storm had to stand in for service discovery. */
  wasJoinedByHand = false

  constructor(cluster: SimCluster, plan: Plan, log: Log, database?: Database) {
    this.cluster = cluster
    this.plan = plan
    this.log = log
    this.database = database
    this.splits = new Splits(cluster)
    this.slackMs = SLACK_TURNS * Math.max(0, ...(plan.turnsMs ?? []))
  }

  get nowMs(): number {
    return this.cluster.nowMs
  }

  /** The processes that are neither stopped nor paused. */
  get active(): readonly Run[] {
    return this.runs.filter((run) => run.stopMs === NEVER && run.pausedUntilMs < this.nowMs)
  }

  /** The active processes that are ready, and so may read. */
  get readers(): readonly Run[] {
    return this.active.filter(isReady)
  }

  /** The active processes that run an application. */
  get callers(): readonly Run[] {
    return this.active.filter(({ role }) => role !== 'agent')
  }

  /** Records a new process, and starts the workloads on it. */
  add(node: Node, host: string, startMs = this.nowMs): Run {
    const { name } = node
    const times = { startMs, readyMs: NEVER, stopMs: NEVER, endMs: NEVER, pausedUntilMs: -1 }
    const run: Run = {
      id: `${name}#${this.runs.length + 1}`,
      name,
      node,
      host,
      role: roleOf(this.plan, name),
      turnMs: turnMsOf(this.plan, name),
      isKilled: false,
      clockOffsetMs: 0,
      jumpsMs: [],
      exitMs: NEVER,
      ...times,
    }
    this.runs.push(run)
    this.splits.watch(node, () => run.exitMs === NEVER)
    if (run.turnMs > 0) this.cluster.busy(name, run.turnMs)
    const noteReady = () => {
      run.readyMs = this.nowMs
    }
    node.ready().then(noteReady, () => {})
    void node.closed.then(() => {
      run.endMs = this.nowMs
    })
    for (const workload of this.#workloadsOf(run)) workload.start(run)
    return run
  }

  /** Records that a process writes this text into the shared state. */
  noteValue(run: Run, text: string): void {
    if (text.length > PACKET_VALUE_BYTES) run.largeWriteMs = this.nowMs
  }

  /** Makes one round of calls of every workload. */
  act(run: Run): void {
    for (const workload of this.#workloadsOf(run)) workload.act(run)
  }

  #workloadsOf({ role }: Run): readonly Workload[] {
    return this.workloads.filter(({ includesAgents }) => role !== 'agent' || includesAgents)
  }

  /** Records a call. `make` receives its id; ids rise in the order of the calls. */
  call<T>(run: Run, what: string, make: (id: number) => PromiseLike<T>): Call<T> {
    const call: Call<T> = { id: this.calls.length, what, run, atMs: this.nowMs, settledMs: NEVER }
    this.calls.push(call)
    this.count(what)
    make(call.id).then(
      (value) => Object.assign(call, { value, settledMs: this.nowMs }),
      (error: Error) => {
        Object.assign(call, { error, settledMs: this.nowMs })
        this.count(`rejected: ${causeOf(error)}`)
        if (!('code' in error))
          this.report('errors', call, `rejects without a code: ${error.stack}`)
      },
    )
    return call
  }

  /** A timer of the application. It waits while the process is paused, and ends with the process. */
  sleep(run: Run, ms: number): Promise<void> {
    return new Promise((resolve) => {
      const ring = () => {
        if (run.pausedUntilMs >= this.nowMs)
          this.cluster.after(run.pausedUntilMs - this.nowMs + 1, ring)
        else if (run.exitMs === NEVER) resolve()
      }
      this.cluster.after(ms, ring)
    })
  }

  /** The outages of a period: all, or those that touch a pair of processes. */
  outagesIn(fromMs: number, toMs: number, ...pair: [] | [Run, Run]): readonly Outage[] {
    const outages = this.outages.filter((one) => one.fromMs <= toMs && one.overMs >= fromMs)
    // All that two workers know of each other comes through third members.
    if (pair.length === 0 || areWorkers(...pair)) return outages
    return outages.filter((outage) => touches(outage, ...pair))
  }

  /** Whether no outage could delay anything in this period: anywhere, or between two processes. */
  isHealthy(fromMs: number, toMs: number, ...pair: [] | [Run, Run]): boolean {
    return this.outagesIn(fromMs, toMs, ...pair).length === 0
  }

  /** Whether a wrong clock may have delayed writes in this period: anywhere, or between two processes. */
  hasWrongClock(fromMs: number, toMs: number, ...pair: [] | [Run, Run]): boolean {
    const skewed = this.runs.filter(
      ({ skewedMs = NEVER, endMs }) => skewedMs <= toMs && endMs >= fromMs,
    )
    // Several wrong clocks can outvote the right ones.
    if (pair.length === 0 || skewed.length > 1) return skewed.length > 0
    return pair.some((run) => skewed.includes(run))
  }

  /**
   * Whether nothing excuses a failure of the call at `to`. The caller may be joining or about to leave. With `check`
   * it counts the case, so ask before you look at the outcome.
   */
  mustReach(call: Call<unknown>, to: Run, check?: Check): boolean {
    const { run, atMs } = call
    const untilMs = Math.max(call.settledMs, atMs + KNOWN_MS)
    const isSteady = to.startMs + KNOWN_MS <= atMs && to.stopMs > untilMs
    if (!isSteady || (run.isKilled && run.stopMs <= untilMs)) return false
    const excuse = this.#excuseOf(call, to, untilMs)
    if (check !== undefined) {
      this.count(`deliveries ${excuse === undefined ? 'due' : `excused by ${excuse}`}`)
      if (excuse === undefined) this.judge(check)
    }
    return excuse === undefined
  }

  #excuseOf(call: Call<unknown>, to: Run, untilMs: number): string | undefined {
    const { run, atMs } = call
    const isFull = OVERLOADS.includes(causeOf(errorAt(call, to)) ?? '')
    // A busy process reads its receipts late, so the votes of one round can fill a tiny queue at any time.
    const mayFill = atMs < this.recoveredMs || run.turnMs + to.turnMs > 0
    if (isFull && this.plan.hasTinyLimits && mayFill) return 'a full queue'
    if (atMs <= run.readyMs && this.#hasOnlyNewSeeds(run)) return 'seeds that have just started'
    // A leave and a join have their own time limits, which a short outage can use up.
    const mayFail = (outage: Outage) =>
      !isShort(outage) || run.stopMs <= untilMs || meetsJoin(outage, run)
    return this.outagesIn(atMs, untilMs, run, to).some(mayFail) ? 'an outage' : undefined
  }

  /** The seeds of a virtual node are the first three names that run. New processes know no other member yet. */
  #hasOnlyNewSeeds(run: Run): boolean {
    const firstOf = ({ name }: Run) => this.runs.findIndex((one) => one.name === name)
    const seeds = this.runs
      .slice(0, this.runs.indexOf(run))
      .filter(({ endMs, role }) => endMs > run.startMs && role !== 'worker')
      .sort((one, other) => firstOf(one) - firstOf(other))
      .slice(0, 3)
    return run.startMs > 0 && seeds.every(({ startMs }) => startMs === run.startMs)
  }

  /** Counts a case to which a rule applied. `coverage.ts` has the least numbers. */
  judge(check: Check): void {
    this.count(`judged: ${check}`)
  }

  /** Judges that something had happened at `doneMs`, at most `limitMs` after its cause. */
  checkTime(check: Check, cause: Cause, doneMs: number, limitMs: number): void {
    this.judge(check)
    const tookMs = Math.floor(doneMs - cause.atMs)
    if (tookMs > limitMs)
      this.report('time', cause, `takes ${tookMs} ms; "${check}" allows ${Math.round(limitMs)}`)
  }

  /** Judges a case, and reports it with `text` unless it holds. */
  checkThat(check: Check, rule: Rule, cause: Cause, holds: boolean, text: string): void {
    this.judge(check)
    if (!holds) this.report(rule, cause, `${text}, against "${check}"`)
  }

  count(situation: string): void {
    this.counts[situation] = (this.counts[situation] ?? 0) + 1
  }

  report(rule: Rule, cause: Cause, text: string): void {
    const subject = 'run' in cause ? `${cause.what} ${cause.id} of ${cause.run.id}` : cause.what
    this.violations.push({ rule, what: `${subject} at ${Math.round(cause.atMs)} ms ${text}` })
  }
}

export const isReady = ({ readyMs }: Run): boolean => readyMs < NEVER

/** Two workers get each other's events and values, but no messages. */
export function areWorkers(one: Run, other: Run): boolean {
  return one !== other && one.role === 'worker' && other.role === 'worker'
}

/** Whether a process has handlers and subscriptions. */
export function serves({ role }: Run): boolean {
  return role === 'service' || role === 'worker'
}

/** Whether a process votes, relays, and counts for a quorum. */
export function votes({ role }: Run): boolean {
  return role !== 'worker'
}

/** The error of a call, or of its part for one member. */
export function errorAt({ error, value }: Call<unknown>, to: Run): Error | undefined {
  const { failed } = (value ?? {}) as { failed?: readonly Refusal[] }
  return error ?? failed?.find(({ name }) => name === to.name)?.error
}

/** The `reason` of an error, or else its `code`. */
export function causeOf(error: Error | undefined): string | undefined {
  const { reason, code } = (error ?? {}) as { reason?: string; code?: string }
  return reason ?? code
}
