// Runs one trial for `hearsay plan` with members that run the production core: first idle, then
// with rumors, then with a lost host and a killed process.
// It measures traffic and times, and counts false
// suspicions.

import { Core, type CoreOptions, crashCheckMs, type Millis, Random } from '../../../core/index.ts'
import { Cluster } from '../../cluster.ts'
import type { Observation } from '../../observation.ts'
import { kill } from '../../watchers.ts'

/** Size and faults of a trial cluster. */
export interface PlanTrialOptions {
  /** Number of members, 2 to 1000. */
  readonly members: number
  readonly seed: number
  /** Share of datagrams and of segments lost, 0 to 1. */
  readonly loss: number
  /** One-way delay of a packet. */
  readonly latencyMs: Millis
  /** Size of a member's tags in bytes, 0 to 400. */
  readonly tagBytes: number
  /** Rumors per second in the whole cluster, and the bytes of each. */
  readonly rumorsPerSecond: number
  readonly rumorBytes: number
  /** Options that differ from the defaults. */
  readonly options: Partial<CoreOptions>
}

/** The measured figures; bytes are payload of datagrams and streams. */
export interface PlanTrial {
  readonly members: number
  /** Total time for which members were watched for false alarms. */
  readonly memberSeconds: number
  /** Bytes that a member sends per second: idle, and added by the rumors. */
  readonly idleDatagramBytes: number
  readonly idleStreamBytes: number
  readonly idlePackets: number
  readonly rumorsBytes: number
  /** Time until the first, and until all other members, declared a lost host failed. */
  readonly firstMs: Millis | undefined
  readonly allMs: Millis | undefined
  /** Time until all knew of a killed process; undefined if only probes detect it. */
  readonly killedMs?: Millis | undefined
  /** Suspicions of healthy members, and those of them that ended in a failure. */
  readonly wrongSuspicions: number
  readonly falseAlarms: number
}

const REST_MS = 10_000
const IDLE_MS = 60_000
const RUMORS_MS = 10_000
/** Limits the duration of a trial; more rumors would not change the cost of one. */
const RUMORS_MAX = 200
const DETECT_MS = 180_000
const FORM_MS = 300_000
const LOOK_MS = 50

/** Runs a trial; equal options give equal results. */
export function planTrial(options: PlanTrialOptions): PlanTrial {
  const accusations = new Accusations()
  const cluster = formed(options, accusations)
  const { tally } = cluster.network
  const startMs = cluster.nowMs
  const atRest = { ...tally }
  cluster.run(IDLE_MS)
  const idle = { ...tally }
  const perMember = 1000 / (options.members * IDLE_MS)
  const idleDatagramBytes = (idle.sentBytes - atRest.sentBytes) * perMember
  const idleStreamBytes = (idle.streamBytes - atRest.streamBytes) * perMember
  const rumorsBytes = spendOnRumors(cluster, options, idleDatagramBytes + idleStreamBytes)
  const wellMs = cluster.nowMs - startMs
  const found = detect(cluster, accusations, options.members - 1, (id) =>
    cluster.crash(id, 'silent'),
  )
  const { suspicions: wrongSuspicions, alarms: falseAlarms } = accusations
  return {
    members: options.members,
    memberSeconds: (options.members * wellMs) / 1000,
    idleDatagramBytes,
    idleStreamBytes,
    idlePackets: (idle.sent - atRest.sent) * perMember,
    rumorsBytes,
    ...found,
    killedMs: killOne(cluster, accusations, options.members - 2),
    wrongSuspicions,
    falseAlarms,
  }
}

/** Members that have joined and are idle, on a network with loss. */
function formed(options: PlanTrialOptions, accusations: Accusations): Cluster {
  const { members, seed, loss, latencyMs, tagBytes } = options
  const cluster = new Cluster({
    seed,
    make: (config, random) => new Core(config, { random }),
    options: options.options,
    toldMax: 1,
    onObservation: (observation) => accusations.hear(observation),
  })
  cluster.form(namesOf(members))
  if (tagBytes > 0) for (const id of namesOf(members)) cluster.setTags(id, tagsOf(tagBytes))
  cluster.settle(FORM_MS)
  cluster.disturb({ loss, streamLoss: loss, delayMinMs: latencyMs, delayMeanMs: latencyMs / 4 })
  cluster.run(REST_MS)
  accusations.start()
  return cluster
}

/** One tag that takes this many bytes, including its name and separators. */
function tagsOf(bytes: number): Readonly<Record<string, string>> {
  return { t: 'x'.repeat(Math.max(1, bytes - 4)) }
}

/** Bytes per member and second that rumors at this rate add to the idle traffic. */
function spendOnRumors(cluster: Cluster, options: PlanTrialOptions, idleBytes: number): number {
  const { members, rumorsPerSecond, rumorBytes, seed } = options
  if (rumorsPerSecond === 0) return 0
  const rumors = Math.min(RUMORS_MAX, Math.max(1, Math.round((rumorsPerSecond * RUMORS_MS) / 1000)))
  const random = new Random(seed)
  const { tally } = cluster.network
  const before = tally.sentBytes + tally.streamBytes
  for (let rumor = 0; rumor < rumors; rumor++) {
    const payload = Uint8Array.from({ length: rumorBytes }, () => random.below(256))
    cluster.broadcast(`m${random.below(members)}`, 'plan', payload)
    cluster.run(RUMORS_MS / rumors)
  }
  // By then gossip about the last rumors has ended.
  cluster.run(RUMORS_MS)
  const bytes = tally.sentBytes + tally.streamBytes - before
  const cost = (bytes - (idleBytes * members * 2 * RUMORS_MS) / 1000) / rumors
  return (Math.max(0, cost) * rumorsPerSecond) / members
}

function killOne(
  cluster: Cluster,
  accusations: Accusations,
  survivors: number,
): Millis | undefined {
  const { config } = cluster.population.member('m0')
  if (survivors < 1 || crashCheckMs(config) === undefined) return undefined
  return detect(cluster, accusations, survivors, (id) => kill(cluster, id)).allMs
}

/** Ends the last running member, and measures when the survivors detect that. */
function detect(
  cluster: Cluster,
  accusations: Accusations,
  survivors: number,
  end: (id: string) => void,
) {
  const victim = `m${survivors}`
  accusations.expect(victim)
  const crashMs = cluster.nowMs
  end(victim)
  const until = crashMs + DETECT_MS
  while (accusations.holders.size < survivors && cluster.nowMs < until) cluster.run(LOOK_MS)
  const times = [...accusations.holders.values()].map((atMs) => atMs - crashMs)
  return {
    firstMs: times.length === 0 ? undefined : Math.min(...times),
    allMs: times.length === survivors ? Math.max(...times) : undefined,
  }
}

function namesOf(members: number): readonly string[] {
  return Array.from({ length: members }, (_, member) => `m${member}`)
}

/** Collects the member events of all members. */
class Accusations {
  /** By observer: when it declared the crashed member failed. */
  readonly holders = new Map<string, Millis>()
  #isOn = false
  #crashed = ''
  readonly #suspected = new Set<string>()
  readonly #failed = new Set<string>()

  /** Ignores all earlier events. */
  start(): void {
    this.#isOn = true
  }

  /** Marks this member as crashed from now on. */
  expect(name: string): void {
    this.#crashed = name
    this.holders.clear()
  }

  get suspicions(): number {
    return this.#suspected.size
  }

  get alarms(): number {
    return this.#failed.size
  }

  hear(observation: Observation): void {
    if (!this.#isOn || observation.kind !== 'notice') return
    const { notice, observer, atMs } = observation
    if (notice.kind !== 'member') return
    const { change, member } = notice
    const isDown = member.name === this.#crashed
    if (isDown && change === 'failed' && !this.holders.has(observer)) {
      this.holders.set(observer, atMs)
    }
    if (isDown) return
    // All members report the same suspicion; its incarnation distinguishes it from the next one.
    const accused = `${member.name} ${member.incarnation}`
    if (change === 'suspect') this.#suspected.add(accused)
    if (change === 'failed') this.#failed.add(accused)
  }
}
