// A database for `state.store` that lives in memory, and so outlasts the nodes of a virtual cluster.

import { concatAll } from '../core/index.ts'
import type { Post, StateStore } from '../host/api/store-api.ts'

const POSTS_MAX = 1000

/** A `StateStore` in memory. */
export interface VirtualStore extends StateStore {
  /** While this is true, each call to the database fails. */
  isDown: boolean
  /** The number of calls that it has answered. */
  readonly calls: number
  /** The size of all that it holds. */
  readonly bytes: number
}

/**
 * Makes a store for tests. Nodes that get the same one find each other's state in it, also after all have stopped.
 * @example
 * import { simCluster, virtualStore } from 'hearsay/testing'
 *
 * const options = { state: { store: virtualStore() } }
 * await using cluster = await simCluster({ nodes: 3, options })
 */
export function virtualStore(): VirtualStore {
  const logsByLabel = new Map<string, Map<string, Uint8Array[]>>()
  const postsByLabel = new Map<string, readonly Post[]>()
  let calls = 0
  const answer = () => {
    if (store.isDown) throw new Error('the virtual store is down')
    calls++
  }
  const postsOf = (label: string) => {
    answer()
    return postsByLabel.get(label) ?? []
  }
  const logsOf = (label: string) => {
    answer()
    const logs = logsByLabel.get(label) ?? new Map<string, Uint8Array[]>()
    logsByLabel.set(label, logs)
    return logs
  }
  const store: VirtualStore = {
    isDown: false,
    get calls() {
      return calls
    },
    get bytes() {
      const parts = [...logsByLabel.values()].flatMap((logs) => [...logs.values()].flat())
      return parts.reduce((sum, { length }) => sum + length, 0)
    },
    read: async (label, except) =>
      [...logsOf(label)]
        .filter(([id]) => id !== except)
        .map(([id, parts]) => ({ id, parts: parts.length, bytes: concatAll(parts) })),
    async begin(label, { id, bytes }, merged) {
      const logs = logsOf(label).set(id, [bytes])
      for (const end of merged) if (logs.get(end.id)?.length === end.parts) logs.delete(end.id)
    },
    append: async (label, { id, bytes }) => logsOf(label).get(id)?.push(bytes) !== undefined,
    post: async (label, post) =>
      void postsByLabel.set(label, [...postsOf(label), post].slice(-POSTS_MAX)),
    posts: async (label) => postsOf(label),
  }
  return store
}
