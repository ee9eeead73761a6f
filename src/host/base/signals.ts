// Reads the signals of applications. Like Node's own calls, hearsay accepts those of polyfills and of other
// realms. They are no instances of `AbortSignal`, and older ones lack `reason` and `throwIfAborted`.

/** Whether a value has all that hearsay needs of a signal. */
export function isSignal(value: unknown): value is AbortSignal {
  const { aborted, addEventListener, removeEventListener } = Object(value)
  const methods = [addEventListener, removeEventListener]
  return typeof aborted === 'boolean' && methods.every((one) => typeof one === 'function')
}

/** The reason of an aborted signal; the usual `AbortError` if it has none. */
export function abortReason({ reason }: AbortSignal): unknown {
  return reason === undefined ? AbortSignal.abort().reason : reason
}

export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw abortReason(signal)
}
