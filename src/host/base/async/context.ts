// Binds callbacks to the async context of their registration. Up to Node.js 22, `enterWith` changes the
// resource in which it runs. So each call gets its own resource, and the next call cannot see that change.

const TYPE = 'HEARSAY_LISTENER'
/** Undefined in a browser. */
const AsyncResource = globalThis.process?.getBuiltinModule?.('node:async_hooks').AsyncResource

/** Returns a function whose every call begins in the present context. */
export function bindContext<T, R>(callback: (value: T) => R): (value: T) => R {
  if (AsyncResource === undefined) return callback
  const registration = new AsyncResource(TYPE)
  return (value) => registration.runInAsyncScope(callApart<T, R>, undefined, callback, value)
}

function callApart<T, R>(callback: (value: T) => R, value: T): R {
  return new AsyncResource(TYPE).runInAsyncScope(callback, undefined, value)
}
