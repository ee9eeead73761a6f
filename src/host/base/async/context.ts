// Binds callbacks to the async context of their registration.

/** Undefined in a browser. */
const AsyncResource = globalThis.process?.getBuiltinModule?.('node:async_hooks').AsyncResource

/** Returns a function whose every call begins in the present context. */
export function bindContext<T, R>(callback: (value: T) => R): (value: T) => R {
  if (AsyncResource === undefined) return callback
  const registration = new AsyncResource('HEARSAY_LISTENER')
  return (value) => registration.runInAsyncScope(callback, undefined, value)
}
