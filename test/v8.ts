// Asks V8 how it stores objects, for tests of memory and speed that must not depend on time.

import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Whether two objects have the same hidden class. */
export function haveSameClass(one: unknown, other: unknown): boolean {
  setFlagsFromString('--allow-natives-syntax')
  return runInNewContext('%HaveSameMap(one, other)', { one, other })
}

/** Whether an object is freed by a full garbage collection. */
export async function isFreed(reference: WeakRef<object>): Promise<boolean> {
  await collectGarbage()
  return reference.deref() === undefined
}

/** The bytes of all array buffers that are in use. */
export async function bufferBytes(): Promise<number> {
  // Buffers are freed in the background; the second collection waits for that.
  await collectGarbage()
  await collectGarbage()
  return process.memoryUsage().arrayBuffers
}

export async function collectGarbage(): Promise<void> {
  // A WeakRef keeps its target until the end of the turn that used it.
  await new Promise(setImmediate)
  setFlagsFromString('--expose-gc')
  runInNewContext('gc()')
}
