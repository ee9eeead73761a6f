// Gives each listener of an emitter the context of its registration, and reports its errors. The base class
// removes listeners by identity, so this table keeps the function that stands for each registration.

import type { Listener } from 'mqemitter'
import { bindContext } from '../../host/async/context.ts'
import { catchRejection } from '../../host/async/listeners.ts'

export class BoundListeners {
  /** A listener that throws during `emit` throws at the caller of `emit`. */
  isEmitting = false
  readonly #onError: (error: unknown, topic: string) => void
  readonly #byTopic = new Map<string, Map<Listener, Listener[]>>()

  constructor(onError: (error: unknown, topic: string) => void) {
    this.#onError = onError
  }

  add(topic: string, listener: Listener, emitter: object): Listener {
    const call = bindContext((args: unknown[]) => Reflect.apply(listener, emitter, args))
    const bound: Listener = (message, done) => {
      // A failed listener counts as done, or it would keep its share of `concurrency` for ever.
      let ends = 0
      const end = (...args: []) => ends++ === 0 && done(...args)
      const fail = (error: unknown) => {
        this.#onError(error, topic)
        end()
      }
      try {
        // The base class gives a listener with one parameter only `done`.
        catchRejection(call(listener.length === 1 ? [end] : [message, end]), fail)
      } catch (error) {
        if (this.isEmitting) throw error
        fail(error)
      }
    }
    const byListener = this.#byTopic.get(topic) ?? new Map<Listener, Listener[]>()
    this.#byTopic.set(topic, byListener.set(listener, [...(byListener.get(listener) ?? []), bound]))
    return bound
  }

  /** Forgets the earliest registration of a listener, and returns its function. */
  take(topic: string, listener: Listener): Listener | undefined {
    const byListener = this.#byTopic.get(topic)
    const all = byListener?.get(listener)
    const bound = all?.shift()
    if (all?.length === 0) byListener?.delete(listener)
    if (byListener?.size === 0) this.clear(topic)
    return bound
  }

  clear(topic: string): void {
    this.#byTopic.delete(topic)
  }
}
