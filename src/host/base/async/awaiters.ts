// Tells whether some work awaits the present call, so that this call must not wait for that work.
//
// An async context cannot tell: it also covers calls that the work does not await, and slows all promises of the process.
// V8's async stack trace lists exactly the functions that await a call, and costs nothing until it is read. It ends at a
// promise that a callback resolves, or that has two listeners. The answer is false then, as in an engine without such traces.

interface Frame {
  getFunctionName(): string | null
}

/** Awaits the work in a function with this name, which must be unique in the process. */
export function awaitAs(name: string, work: () => unknown): Promise<void> {
  const awaiter = async () => void (await work())
  return Object.defineProperty(awaiter, 'name', { value: name })()
}

/** Whether the work of `awaitAs` with this name awaits the result. */
export async function isAwaitedBy(name: string): Promise<boolean> {
  // An async caller that returns the promise follows it only one microtask later.
  await Promise.resolve().then()
  const frames = readStack()
  return Array.isArray(frames) && frames.some((frame: Frame) => frame.getFunctionName() === name)
}

/** Reads all frames. The application's own formatter may rename them, as for source maps. */
function readStack(): unknown {
  const limit: unknown = Reflect.get(Error, 'stackTraceLimit')
  const format: unknown = Reflect.get(Error, 'prepareStackTrace')
  Reflect.set(Error, 'stackTraceLimit', Number.POSITIVE_INFINITY)
  Reflect.set(Error, 'prepareStackTrace', (_: Error, frames: readonly Frame[]) => frames)
  const { stack } = new Error()
  Reflect.set(Error, 'prepareStackTrace', format)
  Reflect.set(Error, 'stackTraceLimit', limit)
  return stack
}
