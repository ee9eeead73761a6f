// Holds the calls that an application makes before its node has joined and has the shared values, and refuses
// its reads. A held call goes on in its order when the gate opens, or rejects at its time limit.
//
// The gate is closed, and then open for good. Invariant: it releases all held calls synchronously
// when it opens, so a later call cannot overtake them.

import { HearsayError } from '../../../core/index.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import { type Settle, Wait } from '../../base/async/waiting.ts'
import { COST_BYTES } from '../../base/budget.ts'
import type { Clock } from '../../base/clock.ts'
import { type MessageLimits, QueueSize } from '../../network/links/limits.ts'

/** How long a call without a `timeoutMs` waits for the join. */
export const JOIN_MS = 10_000

export interface JoinGateParts {
  readonly clock: Clock
  readonly limits: MessageLimits
  /** Why the node is not ready yet. */
  readonly lateText: () => string
}

export class JoinGate {
  isOpen = false
  readonly waiting: QueueSize
  readonly #parts: JoinGateParts
  readonly #held = new Set<Pick<HeldCall<unknown>, 'release' | 'reject'>>()
  readonly #heldParts: HeldParts
  readonly #opened = Promise.withResolvers<void>()
  #hasEndedEarly = false

  constructor(parts: JoinGateParts) {
    this.#parts = parts
    this.waiting = new QueueSize(parts.limits, 'the join', COST_BYTES.call)
    this.#heldParts = { held: this.#held, size: this.waiting, ...parts }
  }

  /** Resolves when calls are no longer held. */
  get opened(): Promise<void> {
    return this.#opened.promise
  }

  /** Makes a call now, or after the join with the rest of its time. A timeout before that has this `reason`. */
  pass<T>(sizeBytes: number, waiting: Waiting, call: Call<T>['call'], reason?: string): Promise<T> {
    return this.isOpen ? call(waiting) : this.#hold({ sizeBytes, waiting, call, reason })
  }

  /** Whether a read from memory has the answer of the cluster. */
  get mayRead(): boolean {
    return this.isOpen && !this.#hasEndedEarly
  }

  /** Throws unless it has. `call` names the read in the error. */
  readonly checkRead = (call: string): void => {
    if (this.mayRead) return
    const text = this.#hasEndedEarly
      ? 'this node has ended before it was ready; start a new one'
      : 'this node has not joined or lacks the shared values; await node.ready() first'
    throw new HearsayError('HEARSAY_NOT_READY', `${call}: ${text}`)
  }

  #hold<T>(call: Call<T>): Promise<T> {
    const { sizeBytes, waiting } = call
    const refusal = this.waiting.add(sizeBytes)
    if (refusal !== undefined) return Promise.reject(refusal)
    return new Promise((resolve, reject) => {
      const held = new HeldCall(this.#heldParts, call, { resolve, reject })
      this.#held.add(held)
      held.limit(this.#parts.clock, { ...waiting, timeoutMs: waiting.timeoutMs ?? JOIN_MS })
    })
  }

  open(): void {
    this.isOpen = true
    this.#opened.resolve()
    for (const held of this.#held) held.release()
  }

  /** Rejects the held calls. */
  close(error: Error): void {
    this.#hasEndedEarly ||= !this.isOpen
    for (const held of this.#held) held.reject(error)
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
  readonly reason: string | undefined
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
    return ['joining the cluster', this.#parts.lateText(), this.#call?.reason] as const
  }

  protected undo(): void {
    this.#parts.held.delete(this)
    this.#parts.size.remove(this.#call?.sizeBytes ?? 0)
    this.#call = undefined
  }
}
