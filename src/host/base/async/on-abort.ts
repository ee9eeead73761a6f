// Calls functions when a signal aborts. An application often has one signal for everything that it
// starts, and Node.js warns of a memory leak from eleven listeners on. So each signal gets one
// listener, which makes all calls. It is removed with the last call, since Node.js never frees a
// combined signal that has a listener.

import { ofProcess } from '../copies.ts'

/**
 * The reason of aborts that no application sees. Without one, each abort makes a `DOMException`, which Node.js
 * enters in a table that never shrinks.
 */
export const ENDED = new Error('this work has ended')

const callsBySignal = ofProcess('calls of signals', () => new WeakMap<AbortSignal, Calls>())

/** Calls `call` once when the signal aborts. Returns a function that cancels this. */
export function onAbort(signal: AbortSignal, call: () => void): () => void {
  const calls = callsBySignal.get(signal) ?? new Calls(signal)
  // The same function may be given twice.
  const one = () => call()
  calls.add(one)
  return () => {
    if (calls.delete(one) && calls.size === 0) calls.stop()
  }
}

class Calls extends Set<() => void> {
  readonly #signal: AbortSignal

  constructor(signal: AbortSignal) {
    super()
    this.#signal = signal
    callsBySignal.set(signal, this)
    signal.addEventListener('abort', this.#callAll)
  }

  stop(): void {
    this.clear()
    // A weak map does not shrink when the garbage collector removes its keys.
    callsBySignal.delete(this.#signal)
    this.#signal.removeEventListener('abort', this.#callAll)
  }

  readonly #callAll = (): void => {
    const due = [...this]
    this.stop()
    for (const call of due) call()
  }
}
