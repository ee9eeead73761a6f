// Judges one sweep: after a failed probe, this node pings many members at once, since hosts are often
// lost together. One probe at a time would need minutes for them.
//
// A sweep pings until a witness sends anything: a member on another host, which proves that this node
// is not cut off. The witnesses then ping the silent members, and the sweep ends.
// Invariant: a sweep accuses a member only after a witness has sent a nack for it, so a node with a bad
// connection accuses no more members than its probes do.
//
// The last survivor of a small cluster has no witness, and cannot be told from a node that is cut off.
// It goes on pinging for the longest suspicion, and accuses all members for the last part of that time.
// If it returns earlier, they answer, and it has raised no suspicion that could outlast the outage.

import type { Member } from './member.ts'
import type { ProbeRound } from './probe.ts'
import type { SuspicionRules } from './suspicion.ts'

/** The most members that a sweep pings. */
export const SWEEP_PINGS_MAX = 32
/** Larger clusters do not sweep: they have more probes anyway, and each suspicion costs them more. */
export const SWEEP_MEMBERS_MAX = 64
/** The first wait, as a share of the probe timeout. A slower member can still answer during the next. */
const FIRST_WAIT_SHARE = 0.5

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
  readonly #objectionMs: number
  #accuseAtMs: number
  #state: 'pinging' | 'asking' | 'accusing' = 'pinging'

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
    this.#objectionMs = suspicionMult * probeIntervalMs
    this.#accuseAtMs =
      failed.startMs + probeIntervalMs + (suspicionMaxTimeoutMult - 1) * this.#objectionMs
  }

  /** Members of our own host are cut off with us, so they can vouch only for each other. */
  witnessTest(self: Member): (row: Member) => boolean {
    const isLocal = ({ address }: Member) => address.hasHostOf(self.address)
    const areAllLocal = [...this.rounds.values()].every(({ member }) => isLocal(member))
    return (row) =>
      !row.isLeaf && (row.seenMs ?? 0) > this.startMs && (areAllLocal || !isLocal(row))
  }

  /** While this node is alone, the waits double until it accuses. Then a suspect gets every chance. */
  waitMs(nowMs: number): number {
    const { probeIntervalMs, probeTimeoutMs } = this.#rules
    if (this.#state === 'accusing') return probeTimeoutMs
    if (this.#state === 'asking') {
      return Math.max(probeTimeoutMs, (this.health + 1) * probeIntervalMs - probeTimeoutMs)
    }
    const doubledMs = Math.min(nowMs - this.startMs, this.#accuseAtMs - nowMs)
    return Math.max(probeTimeoutMs * FIRST_WAIT_SHARE, doubledMs)
  }

  /** Ends a wait for answers. */
  next(nowMs: number, hasWitness: boolean): SweepStep {
    if (this.rounds.size === 0) return 'end'
    if (this.#state === 'asking') return 'accuse-nacked'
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
}
