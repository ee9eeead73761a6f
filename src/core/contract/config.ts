// The option table: every protocol option, with its default for each profile, its range and its
// trade-off. Types, checks, command-line flags and docs/configuration.md follow from the rows; no
// other code reads raw options. Defaults are memberlist's (its `config.go`) unless the row says
// otherwise.

import { type Address, isAddress } from '../base/address.ts'
import { PORT_MAX } from '../base/limits.ts'
import { excerpt } from '../base/passwords.ts'
import { utf8Length } from '../base/text.ts'
import { DATAGRAM_BYTES_MAX, LABEL_BYTES_MAX, META_BYTES_MAX } from '../wire/limits.ts'
import { Keyring } from '../wire/sealing.ts'
import { HearsayError } from './errors.ts'
import { metaOfTags, sizeOfTags } from './meta.ts'

/** Most addresses to join, and most allowed networks. */
export const LIST_ITEMS_MAX = 10_000

/** A set of protocol defaults, for a local network, for the internet, or for one machine. */
export type Profile = 'lan' | 'wan' | 'local'
/** The Go program whose protocol a node follows. */
export type Application = 'memberlist' | 'serf'

/** The versions of the protocol on top of memberlist (its "delegate"), by the option `application`. */
export const DELEGATE_VERSIONS = {
  memberlist: { min: 0, max: 0 },
  serf: { min: 2, max: 5 },
} as const

interface NumberRow {
  readonly kind: 'number'
  readonly lan: number
  readonly wan: number
  readonly local: number
  readonly min: number
  readonly max: number
  /** Whole numbers only. */
  readonly whole: boolean
  readonly unit: 'ms' | 'bytes' | 'count'
  readonly help: string
  readonly trade: string
}

interface FlagRow {
  readonly kind: 'flag'
  readonly initial: boolean
  readonly help: string
  readonly trade: string
}

type Row = NumberRow | FlagRow

const HOUR_MS = 3_600_000

const ms = (defaults: readonly [number, number, number], help: string, trade: string): NumberRow =>
  number('ms', defaults, [0, 24 * HOUR_MS], help, trade)

const count = (
  defaults: readonly [number, number, number],
  range: readonly [number, number],
  help: string,
  trade: string,
): NumberRow => number('count', defaults, range, help, trade)

function number(
  unit: NumberRow['unit'],
  [lan, wan, local]: readonly [number, number, number],
  [min, max]: readonly [number, number],
  help: string,
  trade: string,
): NumberRow {
  return { kind: 'number', lan, wan, local, min, max, whole: true, unit, help, trade }
}

const flag = (initial: boolean, help: string, trade: string): FlagRow => ({
  kind: 'flag',
  initial,
  help,
  trade,
})

/** Every tunable of the protocol. Order is the order of the documentation. */
export const optionTable = {
  probeIntervalMs: ms(
    [1000, 5000, 1000],
    'Time between two probes. Each probes one member. 0 switches failure detection off.',
    'Shorter finds failures sooner, since suspicions get shorter, too. Each probe costs two packets.',
  ),
  probeTimeoutMs: ms(
    [500, 3000, 200],
    'How long to wait for the answer to a ping before other members try.',
    'Keep it above the 99th percentile of the round trip, and well below the probe interval.',
  ),
  indirectChecks: count(
    [3, 3, 1],
    [0, 16],
    'How many other members try to reach a member that did not answer.',
    'More make false alarms rarer. Each costs four packets for a ping without an answer.',
  ),
  tcpPings: flag(
    true,
    'Also try TCP when a member did not answer a ping over UDP.',
    'Without it, an unanswered probe does not move packets to TCP, so a network that drops UDP makes healthy members fail.',
  ),
  fastCrashDetection: flag(
    true,
    'Keep a connection to two members, and declare one failed at once when its port refuses connections and it answers no ping. It has no effect with tcpOnly or strict.',
    'Switch it off on all members if a firewall or proxy may reject all traffic of a running member. A crash then takes as long to detect as a lost host.',
  ),
  tcpOnly: flag(
    false,
    'Send packets over TCP from the start, for networks without UDP.',
    'Without it, a node changes to TCP a few seconds after UDP has failed. memberlist and Serf still get UDP.',
  ),
  outboundOnly: flag(
    false,
    'For a member that accepts no connections: keep a TCP connection to each member that does, and receive everything over these.',
    'Without it, a node finds that out a few seconds after its join. Two such nodes cannot send messages directly to each other.',
  ),
  suspicionMult: count(
    [4, 6, 3],
    [1, 64],
    'Factor for the shortest suspicion: suspicionMult · max(1, log10 n) · probeInterval, for n members.',
    'Higher gives a suspect more time to answer, and delays the detection of every lost host.',
  ),
  suspicionMaxTimeoutMult: count(
    [6, 6, 6],
    [1, 64],
    'The longest suspicion, as a multiple of the shortest. Each independent accuser shortens it (Lifeguard §4.2).',
    'Higher protects better from one accuser with a bad connection. It delays detection where only one member can accuse.',
  ),
  awarenessMaxMultiplier: count(
    [8, 8, 8],
    [1, 64],
    'How much a node that is slow itself may stretch its probe interval (Lifeguard §4.1).',
    '1 switches this off. A slow node then accuses healthy members.',
  ),
  buddyPings: flag(
    true,
    'Tell a suspect of the suspicion with the next ping (Lifeguard §4.3).',
    'Without it, the suspect learns of it by gossip alone, and may answer too late.',
  ),
  retransmitMult: count(
    [4, 4, 2],
    [1, 64],
    'Each member sends a piece of news at most retransmitMult · ⌈log10(n+1)⌉ times by gossip.',
    'Lower saves packets. Where packets are lost, some members then wait for a push/pull.',
  ),
  gossipIntervalMs: ms(
    [200, 500, 100],
    'Time between two rounds of gossip, while there is news.',
    'Shorter spreads news sooner, in emptier packets. With 0 there are no rounds: news travels only in the copies that a member sends at once, and in pings and acks.',
  ),
  gossipNodes: count(
    [3, 4, 3],
    [1, 64],
    'How many members receive each round of gossip.',
    'More need fewer rounds, and use up the copies of a piece of news sooner.',
  ),
  gossipToTheDeadMs: ms(
    [30_000, 60_000, 15_000],
    'How long a failed member receives gossip, and counts for the formulas of the protocol. It stays in the list of members for a day.',
    'The gossip must last long enough for the member to learn that it was declared failed, and to answer.',
  ),
  pushPullIntervalMs: ms(
    [30_000, 60_000, 15_000],
    'Time between two exchanges of the whole member table with a random member. It grows with log2 n above 32 members.',
    'An exchange finds news that gossip has missed, and costs a TCP connection. 0 switches it off.',
  ),
  healIntervalMs: ms(
    [30_000, 30_000, 30_000],
    'Time between two searches for failed members and for seeds that are not members, so that the parts of a split cluster join again.',
    'Shorter heals a partition sooner. A search costs up to 24 pings and a few connections. 0 switches it off, as in memberlist.',
  ),
  stateSyncIntervalMs: ms(
    [1000, 3000, 500],
    'Time between two comparisons of replicated state with another member, while there is any state.',
    'Shorter finds missed writes sooner. A comparison costs about 150 bytes if nothing differs. 0 switches comparisons off: writes are still sent, but leave() does not wait for them.',
  ),
  stateEvictAfterMs: number(
    'ms',
    [24 * HOUR_MS, 24 * HOUR_MS, 24 * HOUR_MS],
    [0, 30 * 24 * HOUR_MS],
    'How long failed members count for majorities, and others keep tombstones for them. The time starts with the first failure. After it, no failed member counts where more than half of the members are alive. Members that a deployment has replaced stop counting sooner.',
    'Shorter restores majorities sooner, and frees the space of deleted keys. 0 means that failed members always count.',
  ),
  stateDeadVisibleMs: ms(
    [5000, 15_000, 1000],
    'How long the ephemeral keys of a failed member can still be read.',
    'Longer bridges false alarms. Shorter ends the keys of a lost host sooner. They end at once if a member leaves, or its port shows that it has crashed.',
  ),
  stateBeat: flag(
    false,
    'Send heartbeats of replicated state, and compute phi, the suspicion level of a silent member.',
    'This finds a member that answers pings while its state stands still. It costs one packet of up to 1.4 kB with each comparison. No heartbeats are sent above 300 members.',
  ),
  tcpTimeoutMs: ms(
    [10_000, 30_000, 1000],
    'Longest time for a TCP connection to open, and again for the exchange over it.',
    'If it is too short, exchanges of large tables over slow links fail. Messages to a member also fail when no connection has worked for this time.',
  ),
  deadReclaimMs: ms(
    [30_000, 30_000, 30_000],
    'After this time another address can take the name of a failed member without a check of the old address.',
    'Before that, the name moves only if the old address does not answer. 0: the name moves only after its member has left.',
  ),
  packetBytesMax: number(
    'bytes',
    [1400, 1400, 1400],
    [512, DATAGRAM_BYTES_MAX],
    'Largest UDP packet that a node sends, with label and encryption.',
    'Above the MTU of the path packets are fragmented, and one lost fragment loses the whole packet.',
  ),
  membersMax: count(
    [10_000, 10_000, 10_000],
    [2, 100_000],
    'Rows of the member table, including members that have just failed or left. Further members are refused, unless a table of 1000 rows or more has such a row to give them.',
    'A row takes about 1 KiB. The limit protects the memory from invented members.',
  ),
  protocolVersion: count(
    [2, 2, 2],
    [1, 5],
    'The version of the memberlist protocol that a node announces (PCur).',
    '1 writes the old, padded form of encryption, for memberlist before 0.1.',
  ),
  compression: flag(
    true,
    'Compress packets that get smaller by it, and single exchanges over TCP (LZW). Channels, requests and the fetch of a new value are not compressed.',
    'Without it, messages need less CPU time and more bytes. Nodes always read both forms.',
  ),
  verifyIncoming: flag(
    true,
    'With a keyring: ignore messages that are not encrypted.',
    'Switch it off only while a running cluster moves to encryption. While it is off, anybody can send messages.',
  ),
  verifyOutgoing: flag(
    true,
    'With a keyring: encrypt all messages.',
    'Switch it off only while a running cluster moves to encryption.',
  ),
  crcEverywhere: flag(
    false,
    'Send a checksum with every packet, whatever protocol version the receiver has.',
    'It costs 5 bytes a packet, and protects pings and acks on links that damage packets. All members must understand version 5 of the memberlist protocol.',
  ),
  strict: flag(
    false,
    'Behave as memberlist does, without the additions of hearsay.',
    'For comparisons, or to find out whether an addition causes a problem.',
  ),
} as const satisfies Readonly<Record<string, Row>>

/** The name of a protocol option. */
export type OptionName = keyof typeof optionTable

/** The value of each protocol option. */
export type Tunables = {
  readonly [Name in OptionName]: (typeof optionTable)[Name]['kind'] extends 'flag'
    ? boolean
    : number
}

/** The options of a core: its identity, and the protocol options that differ from the profile. */
export interface CoreOptions extends Partial<Tunables> {
  /** Unique in the cluster; `[A-Za-z0-9._-]{1,128}`. */
  readonly name: string
  /** The address at which others reach us. */
  readonly advertise: Address
  readonly profile?: Profile | undefined
  readonly application?: Application | undefined
  /** At most 255 bytes of UTF-8; packets with another label are dropped. Default: none. */
  readonly label?: string | undefined
  /** Raw keys of 16, 24 or 32 bytes; the first encrypts, all decrypt. Default: none. */
  readonly keyring?: readonly Uint8Array[] | undefined
  readonly tags?: ReadonlyMap<string, string> | undefined
  /** Raw meta bytes, instead of tags; such a node does not announce hearsay. */
  readonly meta?: Uint8Array | undefined
  /** Networks to accept; members and messages from elsewhere are ignored. All if left out. */
  readonly allow?: readonly Network[] | undefined
  /** Emit a `transition` notice for every change of a row. */
  readonly trace?: boolean | undefined
}

/** A CIDR block: the address bytes and how many of their bits count. */
export interface Network {
  readonly ip: Uint8Array
  readonly prefixBits: number
}

/** The complete, frozen configuration. */
export interface Config extends Tunables {
  readonly name: string
  readonly advertise: Address
  readonly profile: Profile
  readonly application: Application
  readonly label: string
  readonly keyring: readonly Uint8Array[]
  readonly tags: ReadonlyMap<string, string>
  readonly meta: Uint8Array | undefined
  readonly allow: readonly Network[]
  readonly trace: boolean
}

const NAME = /^[A-Za-z0-9._-]{1,128}$/
const PROFILES: readonly Profile[] = ['lan', 'wan', 'local']
const APPLICATIONS: readonly Application[] = ['memberlist', 'serf']
const KNOWN = new Set<string>([
  ...Object.keys(optionTable),
  ...[
    'name',
    'advertise',
    'profile',
    'application',
    'label',
    'keyring',
    'tags',
    'meta',
    'allow',
    'trace',
  ],
])

/** Checks `options` and fills in the profile. Throws `HEARSAY_CONFIG` naming every problem. */
export function makeConfig(options: CoreOptions): Config {
  const problems = checkOptions(options)
  if (problems.length > 0) {
    const list = problems.join('; ')
    throw new HearsayError('HEARSAY_CONFIG', `wrong options: ${list}`, {
      problems,
    })
  }
  return Object.freeze({
    ...fillTunables(options),
    name: options.name,
    advertise: options.advertise,
    profile: options.profile ?? 'lan',
    application: options.application ?? 'memberlist',
    label: options.label ?? '',
    keyring: options.keyring ?? [],
    tags: options.tags ?? new Map(),
    meta: options.meta,
    allow: options.allow ?? [],
    trace: options.trace ?? false,
  })
}

/** The default of one option under a profile. */
export function defaultOf(name: OptionName, profile: Profile): number | boolean {
  const row: Row = optionTable[name]
  return row.kind === 'flag' ? row.initial : row[profile]
}

/**
 * Returns every problem of the protocol options in `options`, as sentences. Hosts use it for their
 * own options.
 */
export function checkTunables(options: Readonly<Record<string, unknown>>): readonly string[] {
  const problems: string[] = []
  for (const [name, row] of Object.entries<Row>(optionTable)) {
    const value = options[name]
    if (value === undefined) continue
    const problem = row.kind === 'flag' ? checkFlag(value) : checkNumber(row, value)
    if (problem !== undefined) problems.push(`${name}: ${problem}, got ${show(value)}`)
  }
  return problems
}

function checkOptions(options: CoreOptions): readonly string[] {
  const problems = [...checkTunables({ ...options })]
  for (const key of Object.keys(options))
    if (!KNOWN.has(key)) problems.push(`${key}: no such option`)
  if (!NAME.test(options.name)) {
    problems.push(`name: 1 to 128 of A–Z a–z 0–9 . _ - expected, got ${show(options.name)}`)
  }
  if (options.profile !== undefined && !PROFILES.includes(options.profile)) {
    problems.push(`profile: one of ${PROFILES.join(', ')} expected, got ${show(options.profile)}`)
  }
  if (options.application !== undefined && !APPLICATIONS.includes(options.application)) {
    problems.push(
      `application: one of ${APPLICATIONS.join(', ')} expected, got ${show(options.application)}`,
    )
  }
  if (options.strict === true && (options.tcpOnly === true || options.outboundOnly === true)) {
    problems.push('strict: memberlist needs UDP; leave out strict, or tcpOnly and outboundOnly')
  }
  return [...problems, ...checkIdentity(options), ...checkMeta(options)]
}

function checkIdentity({ advertise, label, keyring }: CoreOptions): readonly string[] {
  const problems: string[] = []
  if (!isAddress(advertise) || advertise.port < 1 || advertise.port > PORT_MAX) {
    problems.push(
      `advertise: an address with a port from 1 to ${PORT_MAX} expected, got ${advertise}`,
    )
  }
  if (label !== undefined && utf8Length(label) > LABEL_BYTES_MAX) {
    problems.push(`label: at most ${LABEL_BYTES_MAX} bytes expected, got ${utf8Length(label)}`)
  }
  const ring = new Keyring()
  for (const [index, key] of (keyring ?? []).entries()) {
    const problem = ring.add(key)
    if (problem !== undefined) problems.push(`keyring[${index}]: ${problem}`)
  }
  return problems
}

function checkMeta({ tags, meta }: CoreOptions): readonly string[] {
  if (tags !== undefined && meta !== undefined) {
    return ['meta: raw meta excludes tags; give one of them']
  }
  if (meta !== undefined && meta.length > META_BYTES_MAX) {
    return [`meta: at most ${META_BYTES_MAX} bytes expected, got ${meta.length}`]
  }
  if (tags !== undefined && metaOfTags(tags) === undefined) {
    return [`tags: at most ${META_BYTES_MAX} bytes on the wire expected, got ${sizeOfTags(tags)}`]
  }
  return []
}

function checkFlag(value: unknown): string | undefined {
  return typeof value === 'boolean' ? undefined : 'true or false expected'
}

function checkNumber(row: NumberRow, value: unknown): string | undefined {
  const fits = typeof value === 'number' && value >= row.min && value <= row.max
  if (fits && (!row.whole || Number.isInteger(value))) return undefined
  return `a whole number of ${row.unit} from ${row.min} to ${row.max} expected`
}

function fillTunables(options: CoreOptions): Tunables {
  const profile = options.profile ?? 'lan'
  const chosen = {
    ...(options.strict === true ? STRICT_DEFAULTS : {}),
    ...withoutUndefined(options),
  }
  const entries = Object.keys(optionTable).map((name) => {
    const given = (chosen as Readonly<Record<string, unknown>>)[name]
    return [name, given === undefined ? defaultOf(name as OptionName, profile) : given]
  })
  return Object.fromEntries(entries) as Tunables
}

/** memberlist's own defaults, where ours differ. */
const STRICT_DEFAULTS = { deadReclaimMs: 0, healIntervalMs: 0 }

function withoutUndefined(options: CoreOptions): Partial<CoreOptions> {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined))
}

function show(value: unknown): string {
  const isPlain = value === null || typeof value !== 'object'
  const text =
    typeof value === 'string' ? JSON.stringify(value) : isPlain ? String(value) : 'an object'
  return excerpt(text)
}
