// Applies the faults of a plan to the cluster, and records which members each outage touches.

import { Random } from 'hearsay/core'
import { Deployments } from './deployments.ts'
import { type Outage, retryMsAfter, touches } from './outages.ts'
import { type Deployment, type Fault, type FaultKind, pick, type StoreFault } from './plan.ts'
import { firstHostOf, optionsOf, roleOf, successorOf } from './processes.ts'
import { NEVER, type Run, type Struck, votes, type World } from './world.ts'

/** Timers of the core ring up to 20 ms late. */
const LEAVE_MS = 5020
/** After that, the writer of a store waits this long for its last write. */
const LAST_WRITE_MS = 5000
const SKEWS_MS = [-3_600_000, -30_000, 30_000, 3_600_000]
/** Only writes that are further ahead have to wait. */
const TOLERATED_SKEW_MS = 60_000
/** Members try to reach failed ones every 30 s. One try may have begun just before the outage ended. */
const MEET_AGAIN_MS = 60_000
/** A worker has replaced its silent connections after this time. */
const FAILOVER_MS = 3500
const LOOK_EVERY_MS = 500
const FLOOD_JOINS = 44
/** Below and above the time limits of a question to the writer, and of a call to the database. */
const SLOW_CALLS_MS = [400, 3000, 25_000]

interface Strike extends Struck {
  readonly random: Random
  readonly cutsStore: boolean
}

type Pairs = Outage['separates']

const namesOf = (runs: readonly Run[]) => runs.map(({ name }) => name)
const allPairs: Pairs = () => true
const around =
  (runs: readonly Run[]): Pairs =>
  (one, other) =>
    runs.some(({ name }) => name === one || name === other)
const across =
  (names: readonly string[]): Pairs =>
  (one, other) =>
    names.includes(one) !== names.includes(other)

export class Faults {
  readonly deployments: Deployments
  readonly #world: World
  /** Each entry applies one of the present network faults. */
  readonly #present = new Set<() => void>()
  #withoutUdp: readonly string[] = []
  readonly #strike: Readonly<
    Record<Exclude<FaultKind, Deployment | StoreFault>, (strike: Strike) => void>
  >
  readonly #ofStore: Readonly<Record<StoreFault, (forMs: number, random: Random) => void>>

  constructor(world: World) {
    const { cluster } = world
    this.#world = world
    this.deployments = new Deployments(world, {
      start: (name) => this.#start(name),
      leave: (run, lingerMs) => this.#leave(run, lingerMs),
      pause: (run, forMs) => this.#pause(run, forMs),
    })
    this.#ofStore = {
      'store-down': (forMs) => world.database?.stop(cluster, forMs),
      'store-slow': (forMs, random) =>
        world.database?.slowDown(cluster, forMs, pick(random, SLOW_CALLS_MS)),
      'store-loses': (forMs) => world.database?.loseCommits(cluster, forMs),
      'store-emptied': () => world.database?.empty(cluster),
      'kill-all': (forMs) => void this.#stopAll(false, forMs),
      'leave-all': (forMs) => void this.#stopAll(true, forMs),
    }
    this.#strike = {
      kill: ({ victim, forMs }) => this.#restart([victim], 'kill', forMs),
      'kill-many': ({ victims, forMs }) => this.#restart(victims, 'kill', forMs),
      crash: (strike) => this.#loseHosts(strike, [strike.victim]),
      'crash-many': (strike) => this.#loseHosts(strike, strike.victims),
      move: (strike) => this.#loseHosts(strike, [strike.victim]),
      redeploy: ({ victim, forMs }) => {
        const start = () => this.#start(victim.name, victim.host)
        void this.#leave(victim).then(() => cluster.after(forMs, start))
      },
      'scale-up': ({ victims }) => victims.slice(0, 3).map(() => this.#start()),
      'scale-down': ({ victims }) => victims.map((run) => this.#leave(run)),
      flood: () => Array.from({ length: FLOOD_JOINS }, () => this.#start()),
      script: () => this.#leave(this.#start()),
      clock: ({ victim, random }) => {
        const skewMs = pick(random, SKEWS_MS)
        if (Math.abs(skewMs) > TOLERATED_SKEW_MS) victim.skewedMs ??= world.nowMs
        if (skewMs > victim.clockOffsetMs) victim.jumpsMs.push(world.nowMs)
        victim.clockOffsetMs = skewMs
        cluster.skewClock(victim.name, skewMs)
      },
      pause: ({ victim, forMs }) => this.#pause(victim, forMs),
      tcp: (strike) => this.#blockTcp(strike, strike.victims),
      'no-tcp': (strike) => this.#blockTcp(strike, [strike.victim]),
      udp: (strike) =>
        this.#during(strike, around(strike.victims), () => {
          this.#withoutUdp = namesOf(strike.victims)
        }),
      'one-way': (strike) => this.#cut(strike),
      cut: (strike) => this.#cut(strike),
      partition: (strike) => this.#partition(strike),
      halves: (strike) => this.#partition(strike),
      firewall: (strike) => this.#rejectHost(strike),
      loss: (strike) => this.#during(strike, allPairs, () => cluster.lose(0.25)),
      resets: (strike) => this.#during(strike, allPairs, () => cluster.resetStreams(0.2)),
      disconnect: (strike) => this.#dropConnections(strike),
      reject: (strike) => this.#disconnect(strike, 'refused'),
      backlog: (strike) => this.#disconnect(strike, 'dropped'),
    }
  }

  /** Strikes members that have joined. With too few of them, it starts one instead. */
  apply({ cutsStore = false, kind, forMs, seed }: Fault): void {
    const world = this.#world
    const random = new Random(seed)
    if (this.deployments.has(kind)) return this.deployments.apply(kind, forMs, random)
    if (this.#isOfStore(kind)) {
      world.count(`fault: ${kind}`)
      return this.#ofStore[kind](forMs, random)
    }
    const runs = world.active.filter(({ readyMs }) => readyMs < NEVER)
    random.shuffle(runs)
    const other = runs.find(({ role }) => role === 'service')
    // The oldest members tend to be the seeds, and to hold the singletons.
    if (random.chance(0.4))
      runs.sort((one, next) => world.runs.indexOf(one) - world.runs.indexOf(next))
    const [victim, ...rest] = runs.filter((run) => run !== other)
    if (other === undefined || victim === undefined) return void this.#start()
    const victims =
      kind === 'halves'
        ? [victim, ...rest].filter(votes).slice(0, Math.max(1, runs.filter(votes).length / 2))
        : [victim, ...rest.slice(0, random.below(rest.length + 1))]
    // The fault meets calls that are under way.
    world.act(victim)
    // The victim may be a relay for the payloads of this member.
    if (world.plan.payloadCopies !== undefined && world.plan.workloads.includes('channels'))
      world.act(other)
    world.cluster.after(random.fraction() * 6 * world.plan.delayMs, () => {
      if (![other, victim, ...victims].every((run) => world.active.includes(run))) return
      world.count(`fault: ${kind}`)
      const strike = { cutsStore, kind, forMs, random, victim, victims, other }
      this.#strike[kind](strike)
      for (const workload of world.workloads) workload.afterFault?.(strike)
    })
  }

  /** Applies the lasting conditions of the network to all present processes. */
  shapeNetwork(): void {
    const { cluster, plan } = this.#world
    const workers = cluster.names.filter((name) => roleOf(plan, name) === 'worker')
    const withoutUdp =
      plan.network === undefined ? [...workers, ...this.#withoutUdp] : cluster.names
    if (withoutUdp.length > 0) cluster.block('udp', withoutUdp)
    if (workers.length > 0) cluster.blockInbound(workers)
  }

  #isOfStore(kind: FaultKind): kind is StoreFault {
    return kind in this.#ofStore
  }

  // ---- processes ----------------------------------------------------------------------

  /** Starts a process that makes calls at once, while it joins. */
  #start(
    name = `n${this.#world.runs.length + 1}`,
    host = firstHostOf(this.#world.plan, name),
  ): Run {
    const world = this.#world
    const options = optionsOf(world.plan, name, host, world.log.loggerOf, world.database)
    const run = world.add(world.cluster.start(name, options), host)
    this.shapeNetwork()
    world.act(run)
    return run
  }

  /** The processes on the hosts of these victims. The host of `other` is spared. */
  #onHostsOf(victims: readonly Run[], other: Run): readonly Run[] {
    const hosts = victims.map(({ host }) => host).filter((host) => host !== other.host)
    return this.#world.runs.filter(({ host, exitMs }) => hosts.includes(host) && exitMs === NEVER)
  }

  #loseHosts({ kind, forMs, other }: Strike, victims: readonly Run[]): void {
    this.#restart(this.#onHostsOf(victims, other), kind === 'move' ? 'move' : 'crash', forMs)
  }

  #restart(victims: readonly Run[], how: 'kill' | 'crash' | 'move', downMs: number): void {
    const { cluster, nowMs } = this.#world
    for (const victim of victims) {
      const host = how === 'move' ? `${victim.host} at ${nowMs}` : victim.host
      // The fault that made a process leave also decides whether it returns.
      if (victim.stopMs === NEVER) cluster.after(downMs, () => this.#start(victim.name, host))
      this.#end(victim, how === 'kill' ? 'kill' : 'crash')
    }
  }

  #end(victim: Run, how: 'kill' | 'crash'): void {
    const { cluster, nowMs } = this.#world
    victim.stopMs = Math.min(victim.stopMs, nowMs)
    victim.exitMs = nowMs
    victim.isKilled = true
    victim.isRefusing = how === 'kill'
    cluster[how](victim.name)
  }

  /** Ends all processes; a paused one cannot leave. After `downMs`, others with new names take their places, the workers last. */
  async #stopAll(isClean: boolean, downMs: number): Promise<void> {
    const world = this.#world
    const { cluster, nowMs: atMs, runs } = world
    const old = runs.filter(({ stopMs }) => stopMs === NEVER)
    if (isClean) {
      const leaving = runs.filter(({ stopMs }) => stopMs < NEVER).map(({ node }) => node.closed)
      await Promise.all([...leaving, ...world.active.map((run) => this.#leave(run))])
    }
    const latest = runs.filter(({ stopMs }) => stopMs === NEVER)
    for (const run of runs) if (run.exitMs === NEVER) this.#end(run, 'kill')
    world.stops.push({ atMs, endMs: world.nowMs, isClean })
    const gone = [...new Set([...old, ...latest])]
    // A later moment tells the new processes from the old ones.
    cluster.after(downMs + 1, () => {
      for (const { name } of [...gone.filter(votes), ...gone.filter((run) => !votes(run))])
        this.#start(successorOf(name, namesOf(runs)))
    })
  }

  /** Makes some last calls, and leaves without awaiting them. The process exits `lingerMs` after its leave. */
  async #leave(run: Run, lingerMs = 0): Promise<void> {
    const world = this.#world
    world.act(run)
    run.stopMs = world.nowMs
    const call = world.call(run, 'leave', () => run.node.leave())
    await run.node.closed
    const isDatabaseLate = world.database?.troubles.some(({ toMs }) => toMs > call.atMs)
    const limitMs = LEAVE_MS + (isDatabaseLate ? LAST_WRITE_MS : 0) + 3 * run.turnMs
    if (!run.isKilled) world.checkTime('leave ends in time', call, world.nowMs, limitMs)
    if (lingerMs > 0) await world.sleep(run, lingerMs)
    if (run.exitMs < NEVER) return
    run.exitMs = world.nowMs
    world.cluster.kill(run.name)
  }

  // ---- outages ------------------------------------------------------------------------

  #pause(victim: Run, forMs: number): void {
    victim.pausedUntilMs = this.#world.nowMs + forMs
    this.#world.cluster.freeze(victim.name, forMs)
    this.#record({ kind: 'pause', forMs }, around([victim]))
  }

  #cut(strike: Strike): void {
    const [from, to] = [strike.victim.name, strike.other.name]
    const pair: Pairs = (...names) => names.includes(from) && names.includes(to)
    this.#during(strike, pair, () => {
      this.#world.cluster.cut(from, to)
      if (strike.kind === 'cut') this.#world.cluster.cut(to, from)
    })
  }

  #partition(strike: Strike): void {
    const [{ cluster, database }, names] = [this.#world, namesOf(strike.victims)]
    if (strike.cutsStore) database?.cutOff(cluster, strike.forMs, names)
    this.#during(strike, across(names), () => cluster.partition(names))
  }

  #blockTcp(strike: Strike, victims: readonly Run[]): void {
    this.#during(strike, around(victims), () => this.#world.cluster.block('tcp', namesOf(victims)))
  }

  /** The gateway of a worker drops its connections in silence. Those of other members are reset. */
  #dropConnections(strike: Strike): void {
    const { cluster } = this.#world
    const hasWorker = strike.victims.some(({ role }) => role === 'worker')
    this.#record({ ...strike, forMs: hasWorker ? FAILOVER_MS : 0 }, around(strike.victims))
    for (const { name, role } of strike.victims)
      cluster[role === 'worker' ? 'forgetConnections' : 'disconnect'](name)
  }

  #disconnect(strike: Strike, newOnes: 'refused' | 'dropped'): void {
    const { victim } = strike
    this.#during(strike, around([victim]), () =>
      this.#world.cluster.disconnect(victim.name, newOnes),
    )
  }

  /** All hosts but one reject the host of the victim, so its accusations still reach the others. */
  #rejectHost(strike: Strike): void {
    const { cluster, active } = this.#world
    const rejected = this.#onHostsOf([strike.victim], strike.other)
    const rejecting = active.filter(
      (run) => !rejected.includes(run) && run.host !== strike.other.host,
    )
    this.#during(strike, around(rejected), () =>
      cluster.reject(namesOf(rejected), namesOf(rejecting)),
    )
  }

  #during(strike: Strike, pairs: Pairs, apply: () => void): void {
    const { cluster } = this.#world
    this.#record(strike, pairs)
    this.#present.add(apply)
    apply()
    this.shapeNetwork()
    cluster.after(strike.forMs, () => {
      this.#present.delete(apply)
      this.#withoutUdp = []
      cluster.heal()
      cluster.lose(0)
      cluster.resetStreams(0)
      for (const applyAgain of this.#present) applyAgain()
      this.shapeNetwork()
    })
  }

  #record({ kind, forMs }: Pick<Fault, 'kind' | 'forMs'>, separates: Pairs): void {
    const { cluster, outages, nowMs } = this.#world
    const outage = { kind, separates, fromMs: nowMs, toMs: nowMs + forMs, overMs: NEVER }
    outages.push(outage)
    cluster.after(forMs, () => this.#awaitEnd(outage))
  }

  /** Ends the excuse of an outage when the members that it touched hold each other alive. */
  #awaitEnd(outage: Outage): void {
    const world = this.#world
    const runs = world.runs.filter(({ stopMs }) => stopMs === NEVER)
    const haveMet = runs.every((run) => {
      const alive = run.node.members({ status: 'alive' }).map(({ name }) => name)
      return runs.every((other) => alive.includes(other.name) || !touches(outage, run, other))
    })
    if (!haveMet) return world.cluster.after(LOOK_EVERY_MS, () => this.#awaitEnd(outage))
    outage.overMs = Math.max(world.nowMs + 1500, outage.toMs + retryMsAfter(outage)) + world.slackMs
    const atMs = Math.max(
      ...world.outages.map(({ toMs }) => toMs),
      ...runs.map(({ startMs }) => startMs),
    )
    if (world.wasJoinedByHand || atMs > world.nowMs) return
    world.checkTime(
      'members meet again in time',
      { what: `the end of ${outage.kind}`, atMs },
      world.nowMs,
      MEET_AGAIN_MS,
    )
  }
}
