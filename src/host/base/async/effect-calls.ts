// Follows the calls that a program may make without awaiting them: writes and broadcasts. Such a call
// waits for another member, so it can fail long after its caller has gone on, even at `close()`.
//
// Its promise notices the first handler. If the call fails without one, the failure is logged and
// counted, and is no unhandled rejection. If it has one, somebody waits, and the node sends sooner.

import { type Config, HearsayError, type Millis } from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Clock } from '../clock.ts'
import { Emitter } from '../emitter.ts'
import { warnEachMinute } from '../warning-limit.ts'

const WAIT_MS = 30_000
const WAIT_PROBES = 30
/** Independent callers rarely follow each other so often. */
const LOOP_CALLS = 8

/** The default limit of a wait for living members. It outlasts the detection of a failure, which ends the wait. */
export function livingWaitMs({ probeIntervalMs }: Config): Millis {
  return Math.max(WAIT_MS, WAIT_PROBES * probeIntervalMs)
}

/** The error of an effect that too few members have confirmed. */
export function unconfirmed(text: string): HearsayError {
  return new HearsayError('HEARSAY_TIMEOUT', text, { reason: 'unconfirmed' })
}

/** `await` and the combinators call `then` of a subclass, as `catch` and `finally` do. */
export class EffectPromise<T> extends Promise<T> {
  isAwaited = false
  onAwait: (() => void) | undefined

  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  // biome-ignore lint/suspicious/noThenProperty: this is a promise
  override then<A = T, B = never>(
    resolved?: ((value: T) => A | PromiseLike<A>) | null,
    rejected?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    if (!this.isAwaited) {
      this.isAwaited = true
      this.onAwait?.()
    }
    return super.then(resolved, rejected)
  }

  /** Adds a handler that does not count as a caller. */
  onRejection(listener: (error: unknown) => void): void {
    void super.then(undefined, listener)
  }
}

export interface EffectCallsParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly faults: { count(fault: 'unawaited', subject: string): void }
}

export class EffectCalls {
  /** A caller has begun to wait. */
  readonly awaited = new Emitter<[]>()
  readonly #parts: EffectCallsParts
  #waiting = 0
  #isInTurn = false
  /** The last calls that were each made in turn, while no other one waited. */
  #callsAlone = 0

  constructor(parts: EffectCallsParts) {
    this.#parts = parts
  }

  get isAwaited(): boolean {
    return this.#waiting > 0
  }

  /**
   * Whether an awaited call has resolved in this iteration of the event loop. A call that is made now
   * probably waited for that one, so holding it back for a fuller packet would only stall its caller.
   */
  get isInTurn(): boolean {
    return this.#isInTurn
  }

  /** Whether a single caller makes one call after the other, so that no other would share its packet. */
  get isAlone(): boolean {
    return this.#callsAlone >= LOOP_CALLS
  }

  /** Replaces these methods of a handle by followed ones. */
  followMethods<T extends object>(subject: string, handle: T, ...names: (keyof T)[]): T {
    for (const name of names) {
      const method = handle[name] as (...args: unknown[]) => Promise<unknown>
      handle[name] = ((...args: unknown[]) => this.follow(subject, method(...args))) as T[keyof T]
    }
    return handle
  }

  /** Returns the promise for the application. `subject` names the map or the event. */
  follow<T>(subject: string, call: Promise<T>): Promise<T> {
    const promise: EffectPromise<T> = new EffectPromise<T>((resolve, reject) => {
      call.then(
        (value) => {
          this.#end(promise)
          resolve(value)
        },
        (error) => {
          this.#end(promise)
          reject(error)
          // This runs one microtask later, when the `await` of a call that failed at once has its handler.
          promise.onRejection((err) => promise.isAwaited || this.#report(subject, err))
        },
      )
    })
    promise.onAwait = this.#begin
    return promise
  }

  readonly #begin = (): void => {
    this.#callsAlone = ++this.#waiting === 1 && this.#isInTurn ? this.#callsAlone + 1 : 0
    this.awaited.emit()
  }

  #end(promise: EffectPromise<unknown>): void {
    promise.onAwait = undefined
    if (!promise.isAwaited) return
    this.#waiting--
    if (this.#isInTurn) return
    this.#isInTurn = true
    this.#parts.clock.soon(this.#endTurn)
  }

  readonly #endTurn = (): void => {
    this.#isInTurn = false
  }

  #report(name: string, err: unknown): void {
    const text =
      'a write or broadcast that no caller awaits has failed; await it to handle the error'
    this.#parts.faults.count('unawaited', name)
    warnEachMinute(this.#parts, { name, err }, text, name)
  }
}
