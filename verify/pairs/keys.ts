// The application of a cell: asks for keys, and records each call and its run. Every run stops at its signal.

import type { LockOptions, Node, OnceRun } from 'hearsay'
import type { Random } from 'hearsay/core'
import { pick } from '../api-storm/plan.ts'
import { type Fleet, NEVER, type Process } from './fleet.ts'

export interface Key {
  readonly name: string
  readonly kind: 'lock' | 'job' | 'singleton'
  /**
   * Held and finished keys date from before the change. Rivals meet at a contended key; a free one has one caller.
   * The holder of an orphan is lost with its host. The first calls for a hasty key give up early.
   */
  readonly use: keyof typeof SHARES
  readonly calls: Call[]
}

export interface Call {
  readonly by: Process
  readonly atMs: number
  beganMs: number
  /** Undefined unless its run began with a lease that was still valid. */
  token?: number
  abortedMs: number
  endedMs: number
  settledMs: number
  error?: Error
  readonly haste?: Haste | undefined
  /** It uses `acquire` with `HANDLE_TTL_MS`, and no shorter lease. */
  readonly keepsTtl?: boolean
}

/** How a call gives up. A `timeoutMs` of 0 makes a try. */
export interface Haste {
  readonly by: 'timeoutMs' | 'signal'
  readonly ms: number
}

export const DEFAULT_LEASE_MS = 30_000
const WAVES = 6
/** The share of all keys. Each wave has its own contended, free and hasty ones. */
const SHARES = { held: 0.12, finished: 0.22, contended: 0.08, free: 0.03, hasty: 0.03, orphan: 0.1 }
/** Long enough to meet a rival that asks late. */
const SECTION_MS = 1500
/** Most of these fall into a step of the vote. */
const HASTES_MS = [0, 0, 0.5, 1, 2, 4, 15, 300]
/** A handle begins with this time, and is extended. */
const FIRST_TTL_MS = 2000
const TIMEOUT_MS = 300_000
const TTL_MS = 3_600_000
/** Outlasts each run, and four default leases. */
export const HANDLE_TTL_MS = 120_000

type Work = (by: Process) => Promise<void>
type Run = (run: OnceRun) => Promise<void>

export class Keys {
  readonly all: Key[] = []
  readonly #fleet: Fleet
  readonly #random: Random
  readonly #leaseMs: number | undefined
  readonly #count: number
  #waves = 0

  constructor(fleet: Fleet, random: Random, leaseMs: number, count: number) {
    this.#count = count
    this.#fleet = fleet
    this.#random = random
    this.#leaseMs = leaseMs === DEFAULT_LEASE_MS ? undefined : leaseMs
  }

  get areSettled(): boolean {
    return this.all.every(({ calls }) =>
      calls.every(({ by, settledMs }) => settledMs < NEVER || by.stopMs < NEVER),
    )
  }

  /** Finishes jobs, and begins runs that last until `end`. These begin within `spreadMs`, so they renew at different moments. */
  takeFirst(favoured: readonly Process[], end: Promise<void>, spreadMs: number): void {
    const fleet = this.#fleet
    for (const key of this.#make('finished')) void this.#ask(key, this.#choose(favoured))
    for (const key of this.#make('held')) {
      const holder = this.#choose(favoured)
      const ask = () => this.#ask(key, holder, (by) => end.then(() => fleet.sleep(by, 0)))
      fleet.cluster.after((this.#random.below(4) * spreadMs) / 4, ask)
    }
  }

  /** Lets a process take keys for ever, within two seconds. Two rivals wait for each, and hold it beyond a short block. */
  takeOrphans(holder: Process): void {
    const fleet = this.#fleet
    const work: Work = (by) => fleet.sleep(by, 3 * SECTION_MS)
    for (const key of this.#make('orphan')) {
      const afterMs = this.#random.below(2000)
      fleet.cluster.after(afterMs, () => this.#ask(key, holder, () => new Promise(() => {})))
      for (const laterMs of [500, 600])
        fleet.cluster.after(afterMs + laterMs, () => this.#ask(key, this.#choose([], holder), work))
    }
  }

  /** Asks for new keys, and for a share of the first ones. The processes that the fault has struck ask most. */
  wave(struck: readonly Process[]): void {
    const fleet = this.#fleet
    const favoured = [...struck, ...fleet.running.filter(({ isNew }) => isNew).slice(-1)]
    const wave = this.#waves++
    const work: Work = (by) => fleet.sleep(by, SECTION_MS)
    for (const key of this.all.filter((key, at) => waveOf(key, at) === wave))
      void this.#ask(key, this.#choose(favoured, key.calls[0]?.by))
    for (const key of this.#make('free')) void this.#ask(key, this.#choose([]))
    for (const key of this.#make('contended')) {
      const one = this.#choose(struck.slice(0, 1))
      for (const by of [one, this.#choose(favoured, one)]) void this.#ask(key, by, work)
    }
    for (const key of this.#make('hasty'))
      for (const by of ['timeoutMs', 'timeoutMs', 'signal'] as const)
        void this.#ask(key, this.#choose(favoured), work, { by, ms: pick(this.#random, HASTES_MS) })
  }

  /** Asks again for the jobs that run from before the change. */
  askForHeldJobs(struck: readonly Process[]): void {
    for (const key of this.all.filter(({ kind, use }) => kind === 'job' && use === 'held'))
      void this.#ask(key, this.#choose(struck, key.calls[0]?.by))
  }

  /** Asks again for the jobs that had only one call, and patiently for the hasty keys. */
  askAgain(): void {
    for (const key of this.all.filter(
      ({ kind, use, calls }) => use === 'hasty' || (kind === 'job' && calls.length === 1),
    ))
      void this.#ask(key, this.#choose([]))
  }

  #make(use: Key['use']): readonly Key[] {
    const length = Math.round(SHARES[use] * this.#count)
    const keys = Array.from({ length }, (_, at): Key => {
      const kind = this.#kindOf(use, at)
      return { name: `${use}-${kind}-${this.all.length + at}`, kind, use, calls: [] }
    })
    this.all.push(...keys)
    return keys
  }

  #kindOf(use: Key['use'], at: number): Key['kind'] {
    if (use === 'finished' || (use !== 'orphan' && (at + this.#waves) % 2 === 0)) return 'job'
    return use !== 'hasty' && this.#random.chance(0.2) ? 'singleton' : 'lock'
  }

  #choose(favoured: readonly Process[], except?: Process): Process | undefined {
    const all = this.#fleet.running.filter((one) => one !== except)
    const some = all.filter((one) => favoured.includes(one))
    if (all.length === 0) return undefined
    return pick(this.#random, some.length > 0 && this.#random.chance(0.6) ? some : all)
  }

  async #ask(
    { name, kind, use, calls }: Key,
    by: Process | undefined,
    work?: Work,
    haste?: Haste,
  ): Promise<void> {
    const fleet = this.#fleet
    if (by !== undefined && fleet.isBlocked(by)) await fleet.sleep(by, 0)
    if (by === undefined || by.stopMs < NEVER) return
    const times = { beganMs: NEVER, abortedMs: NEVER, endedMs: NEVER, settledMs: NEVER }
    const hasHandle = kind === 'lock' && this.#random.chance(0.3)
    const leaseMs = use === 'orphan' ? undefined : this.#leaseMs
    const keepsTtl = hasHandle && leaseMs === undefined
    const call: Call = { by, atMs: fleet.nowMs, haste, keepsTtl, ...times }
    calls.push(call)
    const run: Run = (grant) => this.#run(call, grant, work)
    const options = { leaseMs, ...this.#limitsOf(call) }
    const ttlMs = use === 'held' && calls.length === 1 ? FIRST_TTL_MS : HANDLE_TTL_MS
    try {
      if (kind === 'job') await by.node.once(name, run, { ...options, ttlMs: TTL_MS })
      else if (kind === 'singleton') await runSingleton(by.node, name, run, leaseMs)
      else if (hasHandle) await runWithHandle(by.node, name, run, { ttlMs, ...options })
      else await by.node.lock(name, run, options)
    } catch (error) {
      call.error = error as Error
    }
    call.settledMs = fleet.nowMs
  }

  #limitsOf({ by, haste }: Call): LockOptions {
    if (haste?.by !== 'signal') return { timeoutMs: haste?.ms ?? TIMEOUT_MS }
    const stop = new AbortController()
    void this.#fleet.sleep(by, haste.ms).then(() => stop.abort())
    return { timeoutMs: TIMEOUT_MS, signal: stop.signal }
  }

  async #run(call: Call, { signal, token }: OnceRun, work?: Work): Promise<void> {
    const fleet = this.#fleet
    call.beganMs = fleet.nowMs
    if (!signal.aborted) call.token = token
    if (work !== undefined && !signal.aborted) {
      await new Promise((resolve) => {
        signal.addEventListener('abort', resolve)
        void work(call.by).then(resolve)
      })
    }
    if (signal.aborted) call.abortedMs = fleet.nowMs
    call.endedMs = fleet.nowMs
  }
}

/** Offers the task until it has run here once. */
function runSingleton(node: Node, name: string, run: Run, leaseMs?: number): Promise<void> {
  return new Promise((resolve) => {
    const stop = node.singleton(name, (lease) => run(lease).then(() => resolve(stop())), {
      leaseMs,
    })
  })
}

async function runWithHandle(node: Node, name: string, run: Run, options: LockOptions) {
  await using lock = await node.acquire(name, options)
  if (options.ttlMs !== HANDLE_TTL_MS) await lock.extend(HANDLE_TTL_MS)
  await run(lock)
}

/** The wave in which a rival asks for one of the first keys. A third of the finished jobs wait until all is over. */
function waveOf({ use }: Key, at: number): number | undefined {
  if (use === 'held') return Math.floor(at / 2) % (WAVES - 1)
  return use === 'finished' && at % 3 > 0 ? Math.floor(at / 1.5) % WAVES : undefined
}
