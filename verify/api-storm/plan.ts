// The plan of a storm of the public API: a cluster, its faults and its workloads, drawn from a seed.
// A plan is JSON, so a shortened one can be kept as a test.

import { Random } from 'hearsay/core'

/** Faults of processes. They leave the network healthy. */
const PROCESS_FAULTS = [
  'kill',
  'kill-many',
  'crash',
  'crash-many',
  'move',
  'redeploy',
  'scale-up',
  'scale-down',
  'script',
  'clock',
] as const
/** Faults that can make a living member unreachable. */
const OUTAGES = [
  'pause',
  'tcp',
  'udp',
  'one-way',
  'cut',
  'partition',
  'firewall',
  'loss',
  'resets',
] as const
/**
 * Outages that reset the connections of members while UDP works. New connections then succeed, are refused as by a
 * restarting sidecar or a firewall, or meet a full accept queue.
 */
const DISCONNECTS = ['disconnect', 'reject', 'backlog'] as const

/** A rolling deployment, many new processes at once, and a start during which members pause. */
export type Deployment = 'roll' | 'surge' | 'start-beside-paused'

/** Faults that only begin a plan: a partition into equal halves, one member without TCP, and a flood of joins. */
type Opening = 'halves' | 'no-tcp' | 'flood'

/** Faults for plans with a database: it is down or slow, it loses its last commits or all, or all members stop and return under new names. */
export type StoreFault =
  'store-down' | 'store-slow' | 'store-loses' | 'store-emptied' | 'kill-all' | 'leave-all'

export type FaultKind =
  | (typeof PROCESS_FAULTS | typeof OUTAGES | typeof DISCONNECTS)[number]
  | Opening
  | Deployment
  | StoreFault

export interface Fault {
  readonly kind: FaultKind
  readonly atMs: number
  /** How long it lasts, or how long the process stays down. */
  readonly forMs: number
  /** Chooses the members that it strikes. */
  readonly seed: number
  /** The victims of a partition lose their way to the database too. */
  readonly cutsStore?: boolean
}

/** The `state.store` of a member: the database that the faults strike, a second one, or none. */
export type StoreKind = 'shared' | 'other' | 'none'

/**
 * A `service` makes and answers all calls. A `worker` does too, but only dials out. A `client` has no handlers or
 * subscriptions. An `agent` runs no application.
 */
export type Role = 'service' | 'worker' | 'client' | 'agent'

export interface Plan {
  readonly seed: number
  readonly nodes: number
  readonly delayMs: number
  readonly isEncrypted: boolean
  readonly hasTinyLimits: boolean
  /** What the council learns from `join`. Default: a name. */
  readonly seeds?: 'name' | 'fixed' | undefined
  readonly splitBrain?: 'allow' | undefined
  /** A limit so low that these few members relay large payloads. */
  readonly payloadCopies?: number | undefined
  /** UDP is blocked for the whole storm, which excuses no failure. With `tcp-only` the nodes know that. */
  readonly network?: 'no-udp' | 'tcp-only' | undefined
  /** Larger datagrams are dropped for the whole storm, which excuses no failure. */
  readonly packetBytesMax?: number | undefined
  readonly membersPerHost?: number | undefined
  /** The roles of the members, repeated as often as needed. Default: services only. */
  readonly roles?: readonly Role[] | undefined
  /** How long each turn of their event loops takes, repeated in the same way. */
  readonly turnsMs?: readonly number[] | undefined
  /** Their stores, repeated in the same way. Default: a shared one if a workload needs it. */
  readonly stores?: readonly StoreKind[] | undefined
  /** The shared values that a new process must fetch. Default: one. */
  readonly storeKeys?: number | undefined
  /** The first members keep writing values of this size while a process starts. */
  readonly writes?: { readonly everyMs: number; readonly bytes: number } | undefined
  /** Rounds of calls between the faults, on average. Default: 25. */
  readonly rounds?: number | undefined
  /** The rest before the last calls, and the time that they have. Default: 40 s, in which every `gap` comes. */
  readonly restMs?: number | undefined
  readonly workloads: readonly string[]
  readonly faults: readonly Fault[]
}

/** Below and above each time-out: subscribe 0.5 s, stall 5 s, request 10 s, link 15 s, fetch 30 s, idle 60 s. */
const DURATIONS_MS = [0, 200, 1000, 3000, 7000, 12_000, 20_000, 40_000, 70_000]
const DOWNTIMES_MS = [0, 0, 200, 1000, 3000, 3000, 20_000, 50_000]
const ROLES: readonly Role[] = ['service', 'service', 'worker', 'worker', 'client', 'agent']
/** The payload of a datagram on a path with an MTU of 1,280 bytes. */
const VPN_PACKET_BYTES = 1252
/** The faults that test failure detection, which large clusters get more often. */
const LOSSES = [
  'kill',
  'kill',
  'kill-many',
  'kill-many',
  'crash',
  'crash-many',
  'firewall',
] as const

/** The faults that move seats or tokens, with their durations. The longest outlasts the delisting of a lost host. */
const OF_COUNCIL: readonly (readonly [FaultKind, readonly number[]])[] = [
  ['partition', [3000, 15_000, 40_000, 130_000]],
  ['halves', [15_000, 40_000, 130_000]],
  ['pause', [1500, 12_000, 40_000]],
  ['cut', [3000, 40_000]],
  ['one-way', [3000, 40_000]],
  ['tcp', [3000, 40_000]],
  ['clock', [0]],
  ['clock', [0]],
  ['kill', [0, 3000]],
  ['kill-many', [0, 3000, 20_000]],
  ['crash-many', [0, 20_000, 130_000]],
  ['move', [0, 20_000]],
  ['redeploy', [0, 1000]],
  ['scale-up', [0]],
  ['scale-down', [0]],
  ['roll', [0, 4000]],
]

/** The workloads that leave no call to wait for. */
export const WITHOUT_CALLS = ['members', 'owners']
/** Long enough for both sides to fail each other, and to ask for keys afterwards. */
const PARTITION_MS = 35_000
/** Long enough for every time limit of a connection. */
export const LASTING_MS = 40_000
/** The first members have settled by then. */
const OPENING_AT_MS = 6000
/** The time limit of a start. */
const START_REST_MS = 10_000

function isOutage({ kind }: Pick<Fault, 'kind'>): boolean {
  return [...OUTAGES, ...DISCONNECTS].some((outage) => outage === kind)
}

/** A third of the plans have only faults of processes. Calls between the other members must succeed there. */
export function drawPlan(seed: number, workloads: readonly string[]): Plan {
  const random = new Random(seed)
  const kinds = random.chance(1 / 3) ? PROCESS_FAULTS : [...PROCESS_FAULTS, ...OUTAGES, ...OUTAGES]
  let atMs = 2000
  const faults = Array.from({ length: 1 + random.below(7) }, (): Fault => {
    const kind = pick(random, kinds)
    atMs += random.below(pick(random, [500, 5000, 20_000]))
    const forMs = pick(random, isOutage({ kind }) ? DURATIONS_MS : DOWNTIMES_MS)
    return { kind, atMs, forMs, seed: random.bits() }
  })
  return {
    seed,
    nodes: 3 + random.below(4),
    delayMs: pick(random, [0.5, 0.5, 5, 20]),
    isEncrypted: random.chance(0.2),
    hasTinyLimits: random.chance(0.25),
    payloadCopies: pick(random, [undefined, undefined, 2, 2, 3]),
    ...([3, 9].includes(seed % 10) && { network: seed % 3 === 0 ? 'tcp-only' : 'no-udp' }),
    ...drawConditions(random),
    seeds: drawSeeds(seed),
    workloads,
    faults: kinds === PROCESS_FAULTS ? faults : withDisconnects(random, faults),
  }
}

/**
 * A plan for three to six members. Random faults overlap and excuse each other, so two seeds of three begin with
 * one that lasts and comes alone: a partition if the plan has jobs, or a broken path.
 */
export function drawSmallPlan(seed: number, workloads: readonly string[]): Plan {
  const plan = drawPlan(seed, workloads)
  const inTurn = (kinds: readonly FaultKind[]) =>
    kinds[Math.floor(seed / 3) % kinds.length] as FaultKind
  if (seed % 3 === 1 && workloads.includes('quorums')) {
    const kind = inTurn(['halves', 'partition'])
    const nodes = kind === 'halves' ? plan.nodes + (plan.nodes % 2) : plan.nodes
    return beginWith({ ...plan, nodes }, kind, PARTITION_MS)
  }
  if (seed % 3 !== 2) return plan
  return beginWith(plan, inTurn(['cut', 'no-tcp', 'cut', 'reject', 'one-way']), LASTING_MS)
}

/**
 * A plan for two to seven members whose faults change the council, and meet each other while they do. Every third
 * begins with a partition that comes alone, and every fifth allows a split brain.
 */
export function drawCouncilPlan(seed: number, workloads: readonly string[]): Plan {
  const random = new Random(seed + 0.9e9)
  let atMs = 1000
  const faults = Array.from({ length: 2 + random.below(5) }, (): Fault => {
    const [kind, durationsMs] = pick(random, OF_COUNCIL)
    atMs += random.below(pick(random, [20, 2000, 15_000, 15_000]))
    return { kind, atMs, forMs: pick(random, durationsMs), seed: random.bits() }
  })
  const plan: Plan = {
    ...drawPlan(seed + 0.9e9, workloads),
    seed,
    nodes: 2 + random.below(6),
    hasTinyLimits: false,
    payloadCopies: undefined,
    splitBrain: seed % 5 === 0 ? 'allow' : undefined,
    faults,
  }
  if (seed % 3 !== 0) return plan
  if (seed % 2 === 1) return beginWith(plan, 'partition', PARTITION_MS)
  return beginWith({ ...plan, nodes: pick(random, [2, 4]) }, 'halves', PARTITION_MS)
}

export function beginWith(plan: Plan, kind: FaultKind, forMs: number): Plan {
  const later = plan.faults.map((one) => ({ ...one, atMs: OPENING_AT_MS + forMs + one.atMs }))
  return { ...plan, faults: [{ kind, atMs: OPENING_AT_MS, forMs, seed: plan.seed }, ...later] }
}

/** A plan for 20 to 24 members, which relay for each other. It begins with the loss of one host. */
export function drawWidePlan(seed: number, workloads: readonly string[]): Plan {
  const plan = drawPlan(seed, workloads)
  const faults = plan.faults
    .slice(0, 1)
    .map((one) => ({ ...one, forMs: Math.min(one.forMs, 12_000) }))
  const roles = plan.roles && [...Array<Role>(9).fill('service'), 'worker' as const]
  // So many members relay at the default limit. That of small plans would put them all into one chain.
  const payloadCopies = plan.payloadCopies && 16
  const wide = { nodes: 20 + (seed % 5), rounds: 4, payloadCopies, roles, faults }
  const plain = { membersPerHost: undefined, turnsMs: undefined, hasTinyLimits: false }
  return beginWith({ ...plan, ...wide, ...plain }, 'crash', 12_000)
}

/** A plan in which a flood of joins takes the cluster beyond 128 members. */
export function drawFlood(seed: number, workloads: readonly string[]): Plan {
  return beginWith({ ...calmPlan(seed, workloads), nodes: 96, restMs: 0 }, 'flood', 0)
}

/** A plan without faults, whose members are so distant or busy that their answers come late. */
export function drawSlowPlan(seed: number, workloads: readonly string[]): Plan {
  const slow = [{ delayMs: 300 }, { turnsMs: [0, 0, 700] }, { delayMs: 150, turnsMs: [300] }]
  return { ...calmPlan(seed, workloads), ...pick(new Random(seed), slow) }
}

/** Whether members relay for each other. */
export function isWide({ nodes }: Plan): boolean {
  return nodes >= 20
}

export function calmPlan(seed: number, workloads: readonly string[]): Plan {
  return {
    seed,
    nodes: 4,
    delayMs: 0.5,
    isEncrypted: false,
    hasTinyLimits: false,
    seeds: drawSeeds(seed),
    workloads,
    faults: [],
  }
}

/** A plan for 8 to 20 members. It begins with two losses, whose victims stay down until all must know. */
export function drawLargePlan(seed: number, workloads: readonly string[]): Plan {
  const plan = drawPlan(seed, workloads)
  const random = new Random(-seed)
  let endMs = 0
  const losses = [pick(random, LOSSES), pick(random, LOSSES)].map((kind): Fault => {
    const atMs = endMs + 6000
    const forMs = kind.startsWith('crash') ? 50_000 : 5000
    endMs = atMs + forMs
    return { kind, atMs, forMs, seed: random.bits() }
  })
  const later = plan.faults.slice(0, 2).map((fault) => ({ ...fault, atMs: endMs + fault.atMs }))
  // A rejected host is dangerous when its members can be each other's witnesses.
  const membersPerHost = losses.some(({ kind }) => kind === 'firewall') ? 4 : plan.membersPerHost
  const restMs = workloads.every((name) => WITHOUT_CALLS.includes(name)) ? 5000 : undefined
  return {
    ...plan,
    membersPerHost,
    restMs,
    nodes: 8 + random.below(13),
    faults: [...losses, ...later],
  }
}

/** A plan that replaces all of one to four members. Every third one meets another fault meanwhile. */
export function drawDeployment(seed: number, workloads: readonly string[]): Plan {
  const plan = drawPlan(seed, workloads)
  const random = new Random(seed + 0.5e9)
  const draw = (kind: FaultKind, atMs: number, durationsMs: readonly number[]): Fault => ({
    kind,
    atMs,
    forMs: pick(random, durationsMs),
    seed: random.bits(),
  })
  const first = pick(random, [
    draw('surge', 4000, [3000]),
    draw('surge', 4000, [3000]),
    draw('start-beside-paused', 4000, [15_000]),
    draw('roll', 4000, [0]),
  ])
  const roll = draw(
    'roll',
    first.kind === 'start-beside-paused' ? 40_000 : 12_000,
    [0, 4000, 10_000],
  )
  const others = plan.faults.slice(0, random.chance(1 / 3) ? 1 : 0)
  return {
    ...plan,
    nodes: 1 + random.below(4),
    hasTinyLimits: false,
    payloadCopies: undefined,
    network: random.chance(0.2) ? pick(random, ['no-udp', 'tcp-only'] as const) : undefined,
    roles: plan.roles && ['service', 'service', 'worker'],
    storeKeys: pick(random, [1, 300, 2000]),
    faults: [first, roll, ...others.map((one) => ({ ...one, atMs: roll.atMs + one.atMs }))],
  }
}

/** A plan in which up to three processes with slow event loops start, while the others write. */
export function drawSlowStart(seed: number, workloads: readonly string[]): Plan {
  const random = new Random(seed)
  const nodes = 2 + random.below(4)
  const turnMs = pick(random, [150, 300, 500])
  return {
    ...calmPlan(seed, workloads),
    nodes,
    turnsMs: [...Array<number>(nodes).fill(0), turnMs, turnMs, turnMs],
    storeKeys: pick(random, [1, 300]),
    writes: { everyMs: turnMs / pick(random, [1, 2]), bytes: pick(random, [10, 2000]) },
    restMs: START_REST_MS,
    faults: [{ kind: 'scale-up', atMs: OPENING_AT_MS, forMs: 0, seed }],
  }
}

/** A plan in which a process starts while members pause beyond its time limit. Mostly these are all members. */
export function drawFailedStart(seed: number, workloads: readonly string[]): Plan {
  return {
    ...calmPlan(seed, workloads),
    nodes: pick(new Random(seed), [1, 1, 2, 3]),
    restMs: START_REST_MS,
    faults: [{ kind: 'start-beside-paused', atMs: OPENING_AT_MS, forMs: 15_000, seed }],
  }
}

function drawSeeds(seed: number): Plan['seeds'] {
  return pick(new Random(seed + 0.3e9), ['name', 'fixed'])
}

/** The conditions of production. They last for the whole storm. */
function drawConditions(random: Random): Partial<Plan> {
  const roles: Role[] = ['service', ...Array.from({ length: 5 }, () => pick(random, ROLES))]
  return {
    ...(random.chance(0.4) && { roles }),
    ...(random.chance(0.4) && { membersPerHost: 2 + random.below(3) }),
    ...(random.chance(0.3) && { turnsMs: pick(random, [[100], [100], [100, 0], [0, 30, 100]]) }),
    ...(random.chance(0.25) && { packetBytesMax: VPN_PACKET_BYTES }),
  }
}

/** Adds up to two faults, each before another one. The first often meets a healthy cluster. */
function withDisconnects(random: Random, faults: readonly Fault[]): readonly Fault[] {
  const added = [faults[0], faults.at(-1)].slice(0, random.below(3)).map((next) => ({
    kind: pick(random, DISCONNECTS),
    atMs: random.below(next?.atMs ?? 1),
    forMs: pick(random, DURATIONS_MS),
    seed: random.bits(),
  }))
  return [...faults, ...added].sort((one, other) => one.atMs - other.atMs)
}

/** One of the items, which must not be empty. */
export function pick<T>(random: Random, items: readonly T[]): T {
  return items[random.below(items.length)] as T
}
