// The rules in which hearsay differs from memberlist. The option `strict` turns all of them off.
// Code asks for a rule by its name, so a search for the name finds each branch that belongs to it.
// docs/internals/memberlist.md gives the reasons.

const HEARSAY = {
  // ---- judging statements ----
  /** A dead message first starts a short suspicion. memberlist fails the member at once. */
  delaysDeadReports: true,
  /** Only other alive members confirm a suspicion, and those that left are not awaited. memberlist counts any name. */
  checksAccusers: true,
  /** A suspicion from a push/pull is not passed on, and confirms no other. */
  discountsTableSuspicions: true,
  /** Incarnations lie between 1 and a ceiling, and a row keeps the highest that an accusation named. */
  guardsIncarnations: true,
  /** A name moves only after a check of its holder, and a node resolves conflicts over its own name. */
  checksNames: true,
  /** A stranger may introduce only itself, and a forgotten member must answer a ping to return. */
  checksNewcomers: true,
  /** A large table admits new names at a limited rate, and drops gone members to make room. */
  limitsAdmissions: true,
  /** The 4-byte and 16-byte forms of an IPv4 address are equal. */
  unifiesAddresses: true,
  /** A row with incompatible versions is skipped. memberlist rejects the whole table. */
  skipsIncompatibleRows: true,

  // ---- detecting failures ----
  /** Nodes of one host probe at the same moment. */
  alignsProbes: true,
  /** After a late timer, probes and suspicions get more time. */
  allowsForPauses: true,
  /** A relay sends its nack before the asker stops waiting. */
  nacksEarly: true,
  /** Indirect pings and urgent rumors go first to members that were reached recently. */
  prefersRecentContacts: true,
  /** An accused member receives the accusation directly, and an accuser the refutation that it has missed. */
  tellsAccused: true,
  /** Some members probe a new suspect next. */
  probesSuspects: true,
  /** After a failed probe, a node pings many members at once. */
  sweeps: true,
  /** A refused connection ends a probe, and signs of a crash start a check. */
  checksCrashes: true,
  /** The host tests UDP itself, and sends packets over TCP where it fails. */
  usesTunnels: true,

  // ---- spreading news ----
  /** Most copies of a new rumor go out at once. memberlist waits for the next tick. */
  gossipsEagerly: true,
  /** A large cluster has a budget for eager news about members, and sends slow suspects less. */
  limitsMemberNews: true,
  /** Gossip ticks pause while there is no rumor or no receiver. */
  ticksOnDemand: true,
  /** A node sends no rumors that the others evidently have: frequent echoes, and its seed's table. */
  skipsKnownRumors: true,
  /** Dead members, and suspects that may be invented, get fewer copies. The others get them instead. */
  favoursLivingReceivers: true,
  /** A share of each packet is reserved for user rumors. */
  reservesUserRoom: true,
  /** Packets are filled only to the smallest usual MTU. */
  fitsSmallMtu: true,

  // ---- joining, repairing and leaving ----
  /** A join moves on from silent addresses, skips known members, and spreads retries at a busy seed. */
  joinsQuickly: true,
  /** Ring neighbours compare their tables soon after a change, and large tables travel as digests. */
  comparesTables: true,
  /** A node keeps pinging failed members, so that a partition heals. */
  heals: true,
  /** A leave goes out at once, and ends when the remaining members have enough copies. */
  leavesQuickly: true,

  // ---- forged and old packets ----
  /** Pings have random numbers, and only the pinged host may ack. */
  checksAcks: true,
  /** Acks, relayed pings and refutations are limited in their targets, size and rate. */
  limitsAnswers: true,
  /** The option `allow` applies to the sources of packets, not only to addresses inside messages. */
  checksSources: true,
}

export type Rules = Readonly<typeof HEARSAY>

const MEMBERLIST = Object.fromEntries(Object.keys(HEARSAY).map((name) => [name, false])) as Rules

export function rulesOf({ strict }: { readonly strict: boolean }): Rules {
  return strict ? MEMBERLIST : HEARSAY
}

/** The part of the configuration that crash checks depend on. */
export interface CrashSettings {
  readonly fastCrashDetection: boolean
  readonly probeIntervalMs: number
  readonly strict: boolean
  /** Without UDP, no ping could tell a restarting proxy from a crash. */
  readonly tcpOnly: boolean
}

/** Whether a node with these options takes refused connections as evidence of a crash. */
export function detectsCrashes(settings: CrashSettings): boolean {
  const { fastCrashDetection, probeIntervalMs, tcpOnly } = settings
  return fastCrashDetection && rulesOf(settings).checksCrashes && !tcpOnly && probeIntervalMs > 0
}
