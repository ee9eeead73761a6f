// Holds the calls that an application makes while its node joins, since they would find no other
// member. They go on in their order when the node is ready, or after a few seconds without a join.
//
// The gate is closed, and then open for good. Invariant: it releases all held calls synchronously
// when it opens, so a later call cannot overtake them.
//
// A load prolongs the wait, but must not make a call miss its time limit. The gate then opens before that limit.
// A signal does not show its limit, so it leaves only a short wait after the load.

import type { Logger } from '../api/node-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { LimitedWait } from '../async/limited-wait.ts'
import { SteppedWait } from '../async/stepped-wait.ts'
import { deferred, type Settle } from '../async/waiting.ts'
import { COST_BYTES } from '../base/budget.ts'
import type { Clock } from '../base/clock.ts'
import { Deadline, NEVER } from '../base/deadline.ts'
import { type MessageLimits, QueueSize } from '../links/limits.ts'

/** The first member of a cluster may never find a seed, and must work too. */
const JOIN_MS = 5000
const STEP_MS = 250
/** A prolonged wait leaves a call this much of its time limit, or half of a short one. */
const CALL_MS = 1000
/** Seeds that are well answer within this time. */
const SHORT_MS = 250
const NOT_READY = `this node is not ready after ${JOIN_MS} ms, so its messages reach only the members that it knows; check the option join`

export interface JoinGateParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly limits: MessageLimits
  readonly isJoining: () => boolean
  /** Why the node has not joined yet. */
  readonly lateText: () => string
}

export class JoinGate {
  isOpen = false
  readonly waiting: QueueSize
  readonly #parts: JoinGateParts
  readonly #wait: SteppedWait
  readonly #held = new Set<Pick<HeldCall<unknown>, 'release' | 'reject' | 'lastChance'>>()
  readonly #heldParts: HeldParts
  readonly #lastChance: Deadline
  readonly #shortWait: Deadline
  readonly #opened = deferred()
  #isShort = false
  #isReady = false
  #hasTriedAllSeeds = false
  /** The gate has opened without a join, and no message has passed since. */
  #owesWarning = false

  constructor(parts: JoinGateParts) {
    this.#parts = parts
    this.waiting = new QueueSize(parts.limits, 'the join', COST_BYTES.call)
    this.#heldParts = {
      ...{ held: this.#held, size: this.waiting, ...parts },
      prolongedFromMs: parts.clock.now() + JOIN_MS,
    }
    this.#lastChance = new Deadline(parts.clock, () => this.#takeLastChance())
    this.#shortWait = new Deadline(parts.clock, () => this.#shorten())
    this.#wait = new SteppedWait(parts.clock, {
      stepMs: STEP_MS,
      onStep: () => {
        if (!this.#wait.isRunning) this.#expire()
      },
    })
    this.#wait.begin(JOIN_MS)
  }

  /** Resolves when calls are no longer held. */
  get opened(): Promise<void> {
    return this.#opened.promise
  }

  /** Makes a call now, or after the join with the rest of its time. */
  pass<T>(sizeBytes: number, waiting: Waiting, call: (waiting: Waiting) => Promise<T>): Promise<T> {
    if (!this.isOpen) return this.#hold(sizeBytes, waiting, call)
    this.notePassed()
    return call(waiting)
  }

  /** Warns of the first calls that go out without a join. They seem to succeed, although they reach nobody. */
  notePassed(calls = 1): void {
    if (!this.#owesWarning) return
    const { isJoining, lateText, logger } = this.#parts
    this.#owesWarning = false
    if (isJoining()) logger.warn({ calls, why: lateText() }, NOT_READY)
  }

  /** Tells the gate that a call waits for it, which this signal can end at any time. */
  noteSignal(signal: Waiting['signal']): void {
    if (signal !== undefined) this.#shortWait.by(this.#heldParts.prolongedFromMs - SHORT_MS)
  }

  #hold<T>(
    sizeBytes: number,
    waiting: Waiting,
    call: (waiting: Waiting) => Promise<T>,
  ): Promise<T> {
    const refusal = this.waiting.add(sizeBytes)
    if (refusal !== undefined) return Promise.reject(refusal)
    return new Promise((resolve, reject) => {
      const held = new HeldCall(this.#heldParts, { sizeBytes, waiting, call }, { resolve, reject })
      this.#held.add(held)
      held.limit(this.#parts.clock, waiting)
      this.noteSignal(waiting.signal)
      const fromMs = held.lastChance()?.fromMs ?? NEVER
      if (fromMs <= this.#parts.clock.now()) this.#expire()
      else this.#lastChance.by(fromMs)
    })
  }

  nodeReady(): void {
    if (this.#isReady || this.isOpen) return
    this.#isReady = true
    // The first seed to answer may have just started itself, and know nobody.
    if (this.#hasTriedAllSeeds) this.open()
    else this.#shorten()
  }

  allSeedsTried(): void {
    this.#hasTriedAllSeeds = true
    if (this.#isReady) this.open()
  }

  open(): void {
    this.isOpen = true
    this.#wait.stop()
    this.#lastChance.stop()
    this.#shortWait.stop()
    this.#opened.resolve()
    for (const held of this.#held) held.release()
  }

  /** Rejects the held calls. */
  close(error: Error): void {
    this.#owesWarning = false
    for (const held of this.#held) held.reject(error)
    this.open()
  }

  #shorten(): void {
    if (this.#isShort) return
    this.#isShort = true
    this.#wait.begin(Math.min(SHORT_MS, JOIN_MS - this.#wait.usedMs))
  }

  /** If a load has outlasted the limit of an early call, that call is lost, and the others still wait for the join. */
  #takeLastChance(): void {
    const nowMs = this.#parts.clock.now()
    let nextMs = NEVER
    for (const held of this.#held) {
      const chance = held.lastChance()
      if (chance === undefined || nowMs >= chance.untilMs) continue
      if (nowMs >= chance.fromMs) return this.#expire()
      nextMs = Math.min(nextMs, chance.fromMs)
    }
    this.#lastChance.by(nextMs)
  }

  #expire(): void {
    this.#owesWarning = !this.#isReady
    if (this.#held.size > 0) this.notePassed(this.#held.size)
    this.open()
  }
}

interface HeldParts extends JoinGateParts {
  readonly held: Set<unknown>
  readonly size: QueueSize
  /** Without a load, the gate is open by this time. */
  readonly prolongedFromMs: number
}

interface Call<T> {
  readonly sizeBytes: number
  readonly waiting: Waiting
  readonly call: (waiting: Waiting) => Promise<T>
}

class HeldCall<T> extends LimitedWait<Promise<T>> {
  readonly #parts: HeldParts
  readonly #sinceMs: number
  #call: Call<T> | undefined

  constructor(parts: HeldParts, call: Call<T>, settle: Settle<Promise<T>>) {
    super(settle)
    this.#parts = parts
    this.#call = call
    this.#sinceMs = parts.clock.now()
  }

  /** When the gate must open for this call; undefined unless its limit ends in the prolonged part of the wait. */
  lastChance() {
    const timeoutMs = this.#call?.waiting.timeoutMs
    const { prolongedFromMs } = this.#parts
    if (timeoutMs === undefined || this.#sinceMs + timeoutMs <= prolongedFromMs) return undefined
    const endMs = this.#sinceMs + timeoutMs
    const fromMs = Math.max(prolongedFromMs, endMs - Math.min(CALL_MS, timeoutMs / 2))
    // Only the prolonged wait holds a call from after that time, so the gate must never fail it.
    return { fromMs, untilMs: this.#sinceMs >= prolongedFromMs ? NEVER : endMs }
  }

  release(): void {
    if (this.#call === undefined) return
    const { signal, timeoutMs } = this.#call.waiting
    const heldMs = this.#parts.clock.now() - this.#sinceMs
    const restMs = timeoutMs && Math.max(0, Math.round(timeoutMs - heldMs))
    this.resolve(this.#call.call({ signal, timeoutMs: restMs }))
  }

  protected describe() {
    return ['send: joining the cluster', this.#parts.lateText()] as const
  }

  protected undo(): void {
    this.#parts.held.delete(this)
    this.#parts.size.remove(this.#call?.sizeBytes ?? 0)
    this.#call = undefined
  }
}
