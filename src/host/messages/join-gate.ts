// Holds the calls that an application makes while its node joins, since they would find no other
// member. They go on in their order when the node is ready, or after a few seconds without a join.
//
// The gate is closed, and then open for good. Invariant: it releases all held calls synchronously
// when it opens, so a later call cannot overtake them.
//
// A load can prolong the wait for a moment. No call may fail because of that, so its limits shorten it.

import type { Millis } from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { LimitedWait } from '../async/limited-wait.ts'
import { deferred, type Settle } from '../async/waiting.ts'
import { COST_BYTES } from '../base/budget.ts'
import type { Clock } from '../base/clock.ts'
import { type MessageLimits, QueueSize } from '../links/limits.ts'
import { JOIN_MS, JoinWait } from './join-wait.ts'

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
  readonly #wait: JoinWait
  readonly #held = new Set<Pick<HeldCall<unknown>, 'release' | 'reject'>>()
  readonly #heldParts: HeldParts
  readonly #opened = deferred()
  #isReady = false
  #hasTriedAllSeeds = false
  /** The gate has opened without a join, and no message has passed since. */
  #owesWarning = false

  constructor(parts: JoinGateParts) {
    this.#parts = parts
    this.waiting = new QueueSize(parts.limits, 'the join', COST_BYTES.call)
    this.#heldParts = { held: this.#held, size: this.waiting, ...parts }
    this.#wait = new JoinWait(parts.clock, () => this.#expire())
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

  /** Opens the gate within this time, but not before the 5 s have passed. */
  openWithin(ms: Millis): void {
    if (!this.isOpen) this.#wait.endWithin(ms)
  }

  /** Opens the gate in time for a call that waits for it. A signal may abort at any moment. */
  openFor({ signal, timeoutMs }: Waiting): void {
    const canReachOthers = this.#wait.isOverdue && !this.#parts.isJoining()
    if (signal !== undefined || canReachOthers) this.openWithin(0)
    else if (this.#outlastsWait(timeoutMs)) this.openWithin(timeoutMs)
  }

  /** The same for a call that runs a handler or listener of this node, which may need the whole limit. */
  openForOwnWork({ signal, timeoutMs }: Waiting): void {
    if (signal !== undefined || this.#outlastsWait(timeoutMs)) this.openWithin(0)
  }

  #outlastsWait(timeoutMs: Millis | undefined): timeoutMs is Millis {
    return timeoutMs !== undefined && this.#wait.isDueWithin(timeoutMs)
  }

  #hold<T>(
    sizeBytes: number,
    waiting: Waiting,
    call: (waiting: Waiting) => Promise<T>,
  ): Promise<T> {
    const refusal = this.waiting.add(sizeBytes)
    if (refusal !== undefined) {
      if (!this.#wait.isOverdue) return Promise.reject(refusal)
      this.#expire()
      return this.pass(sizeBytes, waiting, call)
    }
    return new Promise((resolve, reject) => {
      const held = new HeldCall(this.#heldParts, { sizeBytes, waiting, call }, { resolve, reject })
      this.#held.add(held)
      const { signal, timeoutMs } = waiting
      held.limit(this.#parts.clock, this.#outlastsWait(timeoutMs) ? { signal } : waiting)
      if (!held.hasEnded) this.openFor(waiting)
    })
  }

  nodeReady(): void {
    if (this.#isReady || this.isOpen) return
    this.#isReady = true
    if (this.#hasTriedAllSeeds) this.open()
    else this.#wait.noteAnswer()
  }

  allSeedsTried(): void {
    this.#hasTriedAllSeeds = true
    if (this.#isReady) this.open()
  }

  open(): void {
    this.isOpen = true
    this.#wait.stop()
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
    this.#owesWarning = !this.#isReady
    if (this.#held.size > 0) this.notePassed(this.#held.size)
    this.open()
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
