// A few members with the production core in virtual time, for interactive pages. It reports how the
// other members see each one, and the evidence against a suspected member.

import {
  Core,
  type Evidence,
  type MemberView,
  type Millis,
  type Status,
} from '../../../core/index.ts'
import { Cluster } from '../../cluster.ts'
import { kill } from '../../watchers.ts'

export interface Standing {
  readonly name: string
  /** The fault that it really has. */
  readonly state: 'runs' | 'frozen' | 'crashed' | 'switched off'
  /** How many of the other running members hold it in each status. */
  readonly seenAs: Readonly<Record<Status, number>>
}

/** The evidence against a member, from the member that has most of it. Its times are on that member's clock. */
export interface LivingCase {
  readonly seenBy: string
  readonly member: MemberView
  readonly evidence: readonly Evidence[]
  /** The time of the cluster minus that of `seenBy`. Each member's clock begins elsewhere. */
  readonly offsetMs: Millis
}

const SETTLE_MS = 60_000
const JOIN_EVERY_MS = 20

/** Lets time pass; yields after each virtual millisecond. */
function* pass(cluster: Cluster, ms: Millis): Generator<void> {
  for (let passed = 0; passed < ms; passed++) {
    cluster.run(1)
    yield
  }
}

export class LivingCluster {
  readonly names: readonly string[]
  readonly #cluster: Cluster
  readonly #stateByName = new Map<string, Standing['state']>()
  /** When the last fault of a member began. */
  readonly #faultMsByName = new Map<string, Millis>()

  private constructor(cluster: Cluster, names: readonly string[]) {
    this.names = names
    this.#cluster = cluster
    for (const name of names) this.#stateByName.set(name, 'runs')
  }

  /**
   * Starts the members and joins them. Yields after each bit of work, so that a page stays
   * responsive.
   */
  static *start(names: readonly string[], seed: number): Generator<void, LivingCluster> {
    const make = (config: ConstructorParameters<typeof Core>[0], random: CoreRandom) =>
      new Core(config, { random })
    const cluster = new Cluster({ seed, make })
    const [first = '', ...others] = names
    cluster.start(first)
    for (const name of others) {
      cluster.start(name)
      cluster.join(name, first)
      yield* pass(cluster, JOIN_EVERY_MS)
    }
    while (cluster.nowMs < SETTLE_MS && !cluster.believe({ alive: names, suspect: [] })) {
      yield* pass(cluster, JOIN_EVERY_MS)
    }
    return new LivingCluster(cluster, names)
  }

  get nowMs(): Millis {
    return this.#cluster.nowMs
  }

  run(ms: Millis): void {
    this.#cluster.run(ms)
  }

  /** Kills a process; its machine stays up. */
  crash(name: string): void {
    kill(this.#cluster, name)
    this.#noteFault(name, 'crashed')
  }

  /** Switches off the machine of a member, which then answers nothing. */
  switchOff(name: string): void {
    this.#cluster.crash(name, 'silent')
    this.#noteFault(name, 'switched off')
  }

  /** Pauses a process; its machine still accepts connections. */
  freeze(name: string, ms: Millis): void {
    this.#cluster.pause(name)
    this.#noteFault(name, 'frozen')
    this.#cluster.agenda.at(this.nowMs + ms, () => {
      this.#cluster.resume(name)
      this.#stateByName.set(name, 'runs')
    })
  }

  /** Cuts the network between these members and all others. */
  cutOff(names: readonly string[]): void {
    this.#cluster.partition(
      names,
      this.names.filter((name) => !names.includes(name)),
    )
  }

  heal(): void {
    this.#cluster.heal()
  }

  standings(): readonly Standing[] {
    const running = this.names.filter((name) => this.#stateByName.get(name) === 'runs')
    const views = running.map((name) => [name, this.#cluster.view(name)] as const)
    return this.names.map((name) => {
      const seenAs = { alive: 0, suspect: 0, dead: 0, left: 0 }
      for (const [by, view] of views) if (by !== name) seenAs[view[name] ?? 'dead']++
      return { name, state: this.#stateByName.get(name) ?? 'runs', seenAs }
    })
  }

  /** The case about the last fault of a member. Undefined if no member has evidence from that time. */
  caseAgainst(name: string): LivingCase | undefined {
    const faultMs = this.#faultMsByName.get(name) ?? 0
    const others = this.names.filter((one) => one !== name && this.#stateByName.get(one) === 'runs')
    const cases = others.flatMap((seenBy) => {
      const { machine, trueOffsetMs: offsetMs } = this.#cluster.population.member(seenBy).process
      const member = machine.memberView(name)
      const evidence = machine.evidence(name).filter(({ atMs }) => atMs + offsetMs >= faultMs)
      return member && evidence.length > 0 ? [{ seenBy, member, evidence, offsetMs }] : []
    })
    // The first accuser has most of the evidence; the others only received its message.
    const accusedMs = ({ evidence, offsetMs }: LivingCase) =>
      (evidence.find(({ kind }) => kind === 'suspect')?.atMs ?? Number.POSITIVE_INFINITY) + offsetMs
    return cases.sort((one, other) => accusedMs(one) - accusedMs(other))[0]
  }

  #noteFault(name: string, state: Standing['state']): void {
    this.#stateByName.set(name, state)
    this.#faultMsByName.set(name, this.nowMs)
  }
}

type CoreRandom = ConstructorParameters<typeof Core>[1]['random']
