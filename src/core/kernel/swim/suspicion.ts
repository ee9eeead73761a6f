// How long a member stays suspect before it is declared dead (Lifeguard §4.2, memberlist
// `suspicion.go`): long at first, shorter with each independent accuser.
//
// Invariant: each accuser counts once. Gossip brings many copies of one accusation, which would
// otherwise take away the member's time to refute.

/** A dead message after a crash check: the port of `node` has refused both `from` and `witness`. */
export interface CrashReport {
  readonly incarnation: number
  readonly node: string
  readonly from: string
  readonly witness: string
}

export interface SuspicionOptions {
  /** The first accuser. Repeating its accusation confirms nothing. */
  readonly from: string
  readonly startMs: number
  /** Further accusers that bring the timeout down to the minimum. */
  readonly needed: number
  readonly minMs: number
  readonly maxMs: number
  readonly isShortened?: boolean
}

export class Suspicion {
  readonly needed: number
  /** Another member has already declared this one dead. */
  readonly isShortened: boolean
  /** The accused is a leaf, and this node knew no living member that accepts connections. */
  beganCutOff = false
  /** Other members have proved a crash, so the accused counts as crashed unless it refutes. */
  report: CrashReport | undefined = undefined
  #startMs: number
  #minMs: number
  #maxMs: number
  readonly #accusers: Set<string>
  #confirmations = 0

  constructor(options: SuspicionOptions) {
    this.#startMs = options.startMs
    this.needed = options.needed
    this.isShortened = options.isShortened === true
    this.#minMs = options.minMs
    this.#maxMs = options.needed < 1 ? options.minMs : options.maxMs
    this.#accusers = new Set([options.from])
  }

  get startMs(): number {
    return this.#startMs
  }

  get confirmations(): number {
    return this.#confirmations
  }

  /** Total length in ms with the confirmations so far. */
  get timeoutMs(): number {
    return suspicionLengthMs(this.#confirmations, this.needed, this.#minMs, this.#maxMs)
  }

  /** When the member is declared dead. */
  get deadlineMs(): number {
    return this.#startMs + this.timeoutMs
  }

  /**
   * Extends the suspicion by time in which no refutation could arrive, e.g. a pause of this
   * process.
   */
  postpone(byMs: number): void {
    this.#startMs += byMs
  }

  /** Caps the total length, whatever the number of confirmations. */
  limit(lengthMs: number): void {
    this.#minMs = Math.min(this.#minMs, lengthMs)
    this.#maxMs = Math.min(this.#maxMs, lengthMs)
  }

  /** Sets the length to its minimum; true if it was longer. */
  waiveConfirmations(): boolean {
    const wasLonger = this.timeoutMs > this.#minMs
    this.limit(this.#minMs)
    return wasLonger
  }

  /** Whether an accusation by this member would shorten the suspicion. */
  needs(from: string): boolean {
    return this.#confirmations < this.needed && !this.#accusers.has(from)
  }

  /** Counts an accuser; true if it is a new one and was still needed. */
  confirm(from: string): boolean {
    if (!this.needs(from)) return false
    this.#accusers.add(from)
    this.#confirmations++
    return true
  }
}

/** The part of the configuration that sets the length of a suspicion. */
export interface SuspicionRules {
  readonly suspicionMult: number
  readonly suspicionMaxTimeoutMult: number
  readonly probeIntervalMs: number
}

/** A suspicion among `n` members. Without enough of them that have not left, it awaits no confirmation. */
export function suspicionAmong(
  { n, notLeft }: { readonly n: number; readonly notLeft: number },
  rules: SuspicionRules,
  from: string,
  startMs: number,
): Suspicion {
  const { suspicionMult, suspicionMaxTimeoutMult, probeIntervalMs } = rules
  const minMs = suspicionMinMs(suspicionMult, n, probeIntervalMs)
  const needed = confirmationsNeeded(suspicionMult, Math.min(n, notLeft))
  return new Suspicion({ from, startMs, needed, minMs, maxMs: suspicionMaxTimeoutMult * minMs })
}

/**
 * In this many probe intervals, an accusation reaches the accused, and its refutation all members.
 */
const REFUTE_INTERVALS = 2

interface Accused {
  readonly status: string
  readonly sinceMs: number
  readonly suspicion: Suspicion | undefined
}

/**
 * Returns the short suspicion that follows a dead message. Its author may be cut off itself, so the
 * accused first gets time to refute. Undefined if the message counts at once, because that time is
 * over. Further authors prove no more: after a partition, a whole side sends the same verdict.
 */
export function shortenedSuspicion(
  { status, sinceMs, suspicion }: Accused,
  from: string,
  nowMs: number,
  { probeIntervalMs }: SuspicionRules,
): Suspicion | undefined {
  if (suspicion?.isShortened === true) return suspicion
  const startMs = status === 'alive' ? nowMs : sinceMs
  const lastsMs = REFUTE_INTERVALS * probeIntervalMs
  if (nowMs >= startMs + lastsMs) return undefined
  return new Suspicion({
    from,
    startMs,
    needed: 0,
    minMs: lastsMs,
    maxMs: lastsMs,
    isShortened: true,
  })
}

/** The length after `confirmations`, floored to whole ms, never below `minMs`. */
export function suspicionLengthMs(
  confirmations: number,
  needed: number,
  minMs: number,
  maxMs: number,
): number {
  if (needed < 1) return minMs
  const share = Math.log(confirmations + 1) / Math.log(needed + 1)
  const seconds = maxMs / 1000 - share * (maxMs / 1000 - minMs / 1000)
  return Math.max(minMs, Math.floor(1000 * seconds))
}

/** The shortest suspicion among `n` members, in ms: mult · max(1, log10 n) · interval. */
export function suspicionMinMs(mult: number, n: number, probeIntervalMs: number): number {
  const scale = Math.trunc(Math.max(1, Math.log10(Math.max(1, n))) * 1000)
  const nanoseconds = Math.trunc((mult * scale * probeIntervalMs * 1_000_000) / 1000)
  return nanoseconds / 1_000_000
}

/** Confirmations needed among `n` members; 0 if there are too few members to give them. */
export function confirmationsNeeded(mult: number, n: number): number {
  const needed = mult - 2
  return n - 2 < needed ? 0 : needed
}
