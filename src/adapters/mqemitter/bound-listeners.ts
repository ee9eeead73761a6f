// Gives each listener of an emitter the context of its registration, and reports its errors. The base class
// removes listeners by identity, so this table keeps the function that stands for each registration.

import type { Listener } from 'mqemitter'
import { bindContext } from '../../host/base/async/context.ts'
import { catchRejection } from '../../host/base/async/listeners.ts'

const DEPTH_MAX = 200

export class BoundListeners {
  /** A listener that throws during `emit` throws at the caller of `emit`. */
  isEmitting = false
  readonly #onError: (error: unknown, topic: string) => void
  readonly #byTopic = new Map<string, Map<Listener, Listener[]>>()
  #depth = 0

  constructor(onError: (error: unknown, topic: string) => void) {
    this.#onError = onError
  }

  add(topic: string, listener: Listener, emitter: object): Listener {
    // The base class gives a listener with one parameter only `done`.
    const call = bindContext((args: unknown[]) =>
      Reflect.apply(listener, emitter, listener.length === 1 ? args.slice(1) : args),
    )
    const bound: Listener = (message, done) => {
      if (this.#endsAtOnce(topic, (end) => call([message, end]), done)) this.#finish(done)
    }
    const byListener = this.#byTopic.get(topic) ?? new Map<Listener, Listener[]>()
    this.#byTopic.set(topic, byListener.set(listener, [...(byListener.get(listener) ?? []), bound]))
    return bound
  }

  /** The base class drains its queue by recursion through `done`, so a long queue continues on a new stack. */
  #finish(done: () => void): void {
    if (this.#depth >= DEPTH_MAX) return queueMicrotask(done)
    this.#depth++
    try {
      done()
    } finally {
      this.#depth--
    }
  }

  /** Runs a listener. If it ends only later, this calls `done`, outside the context of the listener. */
  #endsAtOnce(topic: string, run: (end: () => void) => unknown, done: () => void): boolean {
    let hasEnded = false
    let later: ((value: undefined) => void) | undefined
    const end = () => {
      if (hasEnded) return
      hasEnded = true
      later?.(undefined)
    }
    // A failed listener counts as done, or it would keep its share of `concurrency` for ever.
    const fail = (error: unknown) => {
      this.#onError(error, topic)
      end()
    }
    try {
      catchRejection(run(end), fail)
    } catch (error) {
      if (!this.isEmitting) fail(error)
      else {
        if (hasEnded) done()
        throw error
      }
    }
    if (!hasEnded) later = bindContext(done)
    return hasEnded
  }

  /** Forgets the latest registration of a listener, and returns its function. */
  take(topic: string, listener: Listener): Listener | undefined {
    const byListener = this.#byTopic.get(topic)
    const all = byListener?.get(listener)
    const bound = all?.pop()
    if (all?.length === 0) byListener?.delete(listener)
    if (byListener?.size === 0) this.clear(topic)
    return bound
  }

  clear(topic: string): void {
    this.#byTopic.delete(topic)
  }
}
