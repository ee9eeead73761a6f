// Checks an invariant of locks, jobs and counts, in production too. The core's `assert` only throws, which is
// enough inside the driver. In the host, a `catch` could take that error for a failed request, and go on.
//
// So a broken invariant first stops the nodes of this process: they send no further vote, and the signals of
// their locks and jobs abort. All of them stop, because the tables that check invariants do not know their node.

import { AssertionError } from '../../core/base/assert.ts'

export interface Stoppable {
  fail(error: Error): void
}

/** The references are weak, because tests drop virtual nodes without closing them. */
const watchers = new Set<WeakRef<Stoppable>>()

/** `mustHold` is the expected condition, as a statement. Input from a member or a store must never be able to break it. */
export function invariant(condition: boolean, mustHold: string): asserts condition {
  if (condition) return
  const error = new AssertionError(mustHold)
  for (const watcher of [...watchers]) watcher.deref()?.fail(error)
  throw error
}

/** Returns the function that ends the watch. */
export function watchInvariants(node: Stoppable): () => void {
  const watcher = new WeakRef(node)
  watchers.add(watcher)
  return () => void watchers.delete(watcher)
}
