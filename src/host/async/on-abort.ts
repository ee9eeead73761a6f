// Calls functions when a signal aborts. An application often has one signal for everything that it
// starts, and Node.js warns of a memory leak from eleven listeners on. So each signal gets one
// listener, which makes all calls.

/**
 * The reason of aborts that no application sees. Without one, each abort makes a `DOMException`, which Node.js
 * enters in a table that never shrinks.
 */
export const ENDED = new Error('this work has ended')

const callsBySignal = new WeakMap<AbortSignal, Set<() => void>>()

/** Calls `call` once when the signal aborts. Returns a function that cancels this. */
export function onAbort(signal: AbortSignal, call: () => void): () => void {
  const calls = callsBySignal.get(signal) ?? listenTo(signal)
  // The same function may be given twice.
  const one = () => call()
  calls.add(one)
  return () => void calls.delete(one)
}

function listenTo(signal: AbortSignal): Set<() => void> {
  const calls = new Set<() => void>()
  callsBySignal.set(signal, calls)
  const callAll = () => {
    const due = [...calls]
    calls.clear()
    // A weak map does not shrink when the garbage collector removes its keys.
    callsBySignal.delete(signal)
    for (const call of due) call()
  }
  signal.addEventListener('abort', callAll, { once: true })
  return calls
}
