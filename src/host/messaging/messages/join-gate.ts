// Holds the calls that an application makes while its node joins, since they would find no other
// member. They go on in their order when the node is ready, or after a few seconds without a join.
//
// The gate is closed, and then open for good. Invariant: it releases all held calls synchronously
// when it opens, so a later call cannot overtake them.
//
// The time of a load counts here, unlike in stepped-wait.ts. A longer wait beside silent seeds would use up
// deadlines that a call does not show. A message sent after its call has resolved could overwrite a newer one.

import type { Logger } from '../../api/node-api.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import { deferred, type Settle, Wait } from '../../base/async/waiting.ts'
import { COST_BYTES } from '../../base/budget.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { type MessageLimits, QueueSize } from '../../network/links/limits.ts'

/** The first member of a cluster may never find a seed, and must work too. */
const JOIN_MS = 5000
/** The first seed to answer may have just started itself, and know nobody. The others get this much longer. */
const OTHER_SEEDS_MS = 250
const NOT_READY = `this node is not ready after ${JOIN_MS} ms, so its messages reach only the members that it knows; check the option join, and await node.ready() after loading slow code`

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
  readonly #alarm: Alarm
  readonly #held = new Set<Pick<HeldCall<unknown>, 'release' | 'reject'>>()
  readonly #heldParts: HeldParts
  readonly #opened = deferred()
  readonly #untilMs: number
  #isReady = false
  #hasTriedAllSeeds = false
  /** The gate has opened without a join, and the log does not say so yet. */
  #owesWarning = false

  constructor(parts: JoinGateParts) {
    this.#parts = parts
    this.waiting = new QueueSize(parts.limits, 'the join', COST_BYTES.call)
    this.#heldParts = { held: this.#held, size: this.waiting, ...parts }
    this.#alarm = parts.clock.alarm(() => this.#expire())
    this.#untilMs = parts.clock.now() + JOIN_MS
    this.#alarm.set(this.#untilMs)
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

  /** Whether a call needs neither a wait nor a warning. */
  get isIdle(): boolean {
    return this.isOpen && !this.#owesWarning
  }

  /** Warns of the first call without a join. It may seem to succeed, although it reaches no other member. */
  notePassed(): void {
    if (!this.#owesWarning) return
    this.#owesWarning = false
    if (this.#parts.isJoining()) this.#warn(1)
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
    })
  }

  nodeReady(): void {
    if (this.#isReady || this.isOpen) return
    this.#isReady = true
    if (this.#hasTriedAllSeeds) this.open()
    else this.#alarm.set(Math.min(this.#untilMs, this.#parts.clock.now() + OTHER_SEEDS_MS))
  }

  allSeedsTried(): void {
    this.#hasTriedAllSeeds = true
    if (this.#isReady) this.open()
  }

  open(): void {
    this.isOpen = true
    this.#alarm.clear()
    this.#opened.resolve()
    for (const held of this.#held) held.release()
  }

  /** Rejects the held calls. */
  close(error: Error): void {
    this.#owesWarning = false
    for (const held of this.#held) held.reject(error)
    this.open()
  }

  #expire(): void {
    const calls = this.#held.size
    if (!this.#isReady && calls > 0) this.#warn(calls)
    this.#owesWarning = !this.#isReady && calls === 0
    this.open()
  }

  #warn(calls: number): void {
    const { lateText, logger } = this.#parts
    logger.warn({ calls, why: lateText() }, NOT_READY)
  }
}

interface HeldParts extends JoinGateParts {
  readonly held: Set<unknown>
  readonly size: QueueSize
}

interface Call<T> {
  readonly sizeBytes: number
  readonly waiting: Waiting
  readonly call: (waiting: Waiting) => Promise<T>
}

class HeldCall<T> extends Wait<Promise<T>> {
  readonly #parts: HeldParts
  readonly #sinceMs: number
  #call: Call<T> | undefined

  constructor(parts: HeldParts, call: Call<T>, settle: Settle<Promise<T>>) {
    super(settle)
    this.#parts = parts
    this.#call = call
    this.#sinceMs = parts.clock.now()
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
