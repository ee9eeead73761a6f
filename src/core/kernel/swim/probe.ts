// The state of one probe round (SWIM §4.1, memberlist `probeNode`): a direct ping, then relays and
// a stream. The caller sends, sets timers and judges the member.
//
// A failed round is followed by a sweep: this node pings many members at once, since hosts are often
// lost together. One probe at a time would need minutes for them.
//
// A sweep pings until a witness sends anything: a member on another host, which proves that this node
// is not cut off. The witnesses then ping the silent members, and the sweep ends.
// Invariant: a sweep accuses a member only after a witness has sent a nack for it, so a node with a bad
// connection accuses no more members than its probes do. Nor does it accuse one or two silent members:
// packet loss causes that too, and the early confirmations would shorten their time to object.
//
// The last survivor of a small cluster has no witness, and cannot be told from a node that is cut off.
// It goes on pinging for the longest suspicion, and accuses all members for the last part of that time.
// If it returns earlier, they answer, and it has raised no suspicion that could outlast the outage.

import { pauseMs } from '../../base/waits.ts'
import type { Member } from './member.ts'
import type { SuspicionRules } from './suspicion.ts'

export type StreamOutcome =
  | 'pending'
  | 'refused'
  | 'timeout'
  | 'unreachable'
  | 'reset'
  | 'answered'
  /** Connected, but no answer came: the process hangs. */
  | 'silent'
  | 'garbage'

export class ProbeRound {
  readonly member: Member
  /** The incarnation when the round began. A suspicion names this one. */
  readonly incarnation: number
  readonly seqNo: number
  readonly startMs: number
  readonly endMs: number
  /** Members asked to ping for us; empty while only the direct ping is out. */
  relays: readonly string[] = []
  /** How many of them send a nack if they get no answer. */
  nacksExpected = 0
  nacks = 0
  /** The outcome of the ping over a stream; undefined if none was sent. */
  stream: StreamOutcome | undefined = undefined
  /** When relays were asked: after the direct timeout, or when the ping could not be sent. */
  indirectMs: number | undefined = undefined
  /** Another host that sent an ack. The stream decides whether it belongs to the member. */
  otherHost: string | undefined = undefined
  /** When the ping over a stream ended. */
  streamMs: number | undefined = undefined

  constructor(member: Member, seqNo: number, startMs: number, endMs: number) {
    this.member = member
    this.incarnation = member.incarnation
    this.seqNo = seqNo
    this.startMs = startMs
    this.endMs = endMs
  }

  /** The round ended before nacks could arrive, so missing ones say nothing about our health. */
  isCutShort = false
  /** All pings were sent again after a pause of this process. */
  isRepeated = false

  get isIndirect(): boolean {
    return this.indirectMs !== undefined
  }

  /** How much this failed round raises our health score (Lifeguard §4.1). */
  get missedNacks(): number {
    if (this.isCutShort) return 0
    return this.nacksExpected > 0 ? Math.max(0, this.nacksExpected - this.nacks) : 1
  }
}

/** The most members that a sweep pings. */
export const SWEEP_PINGS_MAX = 32
/** Larger clusters do not sweep: they have more probes anyway, and each suspicion costs them more. */
export const SWEEP_MEMBERS_MAX = 64
/** The first wait, as a share of the probe timeout. A slower member can still answer during the next. */
const FIRST_WAIT_SHARE = 0.5
/** A sweep accuses only if so many members stay silent, or half of a smaller cluster. */
const SILENT_MIN = 3

interface SweepRules extends SuspicionRules {
  readonly probeTimeoutMs: number
}

/** What to do about the members that are still silent. The last three end the sweep. */
export type SweepStep = 'ping' | 'ask' | 'accuse-all' | 'accuse-nacked' | 'fail-all' | 'end'

export class Sweep {
  readonly kind = 'sweep'
  /** The rounds without an ack, by sequence number. */
  readonly rounds = new Map<number, ProbeRound>()
  readonly startMs: number
  /** Our health score before the failed probe. Dead relays may have raised it since. */
  readonly health: number
  readonly #rules: SweepRules
  readonly #isWhole: boolean
  readonly #silentMin: number
  readonly #objectionMs: number
  #accuseAtMs: number
  #state: 'pinging' | 'asking' | 'overdue' | 'accusing' = 'pinging'

  constructor(
    failed: ProbeRound,
    { nowMs, health, livingCount }: { nowMs: number; health: number; livingCount: number },
    rules: SweepRules,
  ) {
    const { probeIntervalMs, suspicionMaxTimeoutMult, suspicionMult } = rules
    this.#rules = rules
    this.startMs = nowMs
    this.health = health
    this.#isWhole = livingCount <= SWEEP_PINGS_MAX
    this.#silentMin = Math.min(SILENT_MIN, livingCount / 2)
    this.#objectionMs = suspicionMult * probeIntervalMs
    this.#accuseAtMs =
      failed.startMs + probeIntervalMs + (suspicionMaxTimeoutMult - 1) * this.#objectionMs
  }

  /**
   * A witness is a member whose recent packet proves that this node has a working network. A packet from
   * the same host proves nothing about other hosts, so it counts only if all silent members are local too.
   */
  witnessTest(self: Member): (row: Member) => boolean {
    const isLocal = ({ address }: Member) => address.hasHostOf(self.address)
    const areAllLocal = [...this.rounds.values()].every(({ member }) => isLocal(member))
    return (row) =>
      !row.isLeaf && (row.seenMs ?? 0) > this.startMs && (areAllLocal || !isLocal(row))
  }

  /** While this node is alone, the waits double until it accuses. Then a suspect gets every chance. */
  waitMs(nowMs: number, graceMs = 0): number {
    const { probeIntervalMs, probeTimeoutMs } = this.#rules
    if (this.#state === 'accusing' || this.#state === 'overdue') return probeTimeoutMs
    if (this.#state === 'asking') {
      return Math.max(probeTimeoutMs, (this.health + 1) * probeIntervalMs - probeTimeoutMs)
    }
    const doubledMs = Math.min(nowMs - this.startMs, this.#accuseAtMs - nowMs)
    const restOfGrace = { graceMs: this.startMs + graceMs - nowMs }
    return pauseMs(restOfGrace, Math.max(probeTimeoutMs * FIRST_WAIT_SHARE, doubledMs))
  }

  /** Ends a wait for answers. */
  next(nowMs: number, hasWitness: boolean): SweepStep {
    if (this.rounds.size === 0) return 'end'
    if (this.#state === 'asking' || this.#state === 'overdue') return this.#judgeNacks()
    if (hasWitness) {
      this.#state = 'asking'
      return 'ask'
    }
    if (!this.#isWhole) return 'end'
    if (this.#state === 'accusing') {
      return nowMs >= this.#accuseAtMs + this.#objectionMs ? 'fail-all' : 'ping'
    }
    if (nowMs < this.#accuseAtMs) return 'ping'
    this.#state = 'accusing'
    this.#accuseAtMs = nowMs
    return 'accuse-all'
  }

  /** The first wait leaves a nack only a fifth of the probe timeout to travel. Busy or distant witnesses get another wait. */
  #judgeNacks(): SweepStep {
    if (this.rounds.size < this.#silentMin) return 'end'
    const asked = [...this.rounds.values()].filter(({ relays }) => relays.length > 0)
    const areAllLate = asked.length > 0 && asked.every(({ nacks }) => nacks === 0)
    if (this.#state === 'overdue' || !areAllLate) return 'accuse-nacked'
    this.#state = 'overdue'
    return 'ping'
  }
}
