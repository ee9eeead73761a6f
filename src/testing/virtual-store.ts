// A database for `state.store` that lives in memory, and so outlasts the nodes of a virtual cluster.

import { concatAll } from '../core/index.ts'
import type { Post, RankedRow, StateStore, StoredLog } from '../host/api/store-api.ts'

const POSTS_MAX = 1000

/** A `StateStore` in memory. */
export interface VirtualStore extends StateStore {
  /** While this is true, each call to the database fails. */
  isDown: boolean
  /** The number of calls that it has answered. */
  readonly calls: number
  /** The size of all that it holds. */
  readonly bytes: number
  /** Returns a function that undoes all later writes, as a restore does, or a failover to a replica that lags. */
  backUp(): () => void
}

/** The snapshot of a log, and its later parts. */
type Logs = Map<string, StoredLog[]>

/**
 * Makes a store for tests. Nodes that get the same one find each other's state in it, also after all have stopped.
 * @example
 * import { simCluster, virtualStore } from 'hearsay/testing'
 *
 * const options = { state: { store: virtualStore() } }
 * await using cluster = await simCluster({ nodes: 3, options })
 */
export function virtualStore(): VirtualStore {
  let logsByLabel = new Map<string, Logs>()
  let postsByLabel = new Map<string, readonly Post[]>()
  let rankedRows = new Map<string, RankedRow>()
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
    const logs: Logs = logsByLabel.get(label) ?? new Map()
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
      return parts.reduce((sum, { bytes }) => sum + bytes.length, 0)
    },
    backUp() {
      const [logs, posts, rows] = [copyOf(logsByLabel), new Map(postsByLabel), new Map(rankedRows)]
      return () => {
        rankedRows = new Map(rows)
        logsByLabel = copyOf(logs)
        postsByLabel = new Map(posts)
      }
    },
    read: async (label, known) =>
      [...logsOf(label)]
        .filter(([id, parts]) => !known.some((end) => end.id === id && parts.length <= end.parts))
        .map(([id, parts]) => ({
          ...{ id, parts: parts.length, keys: parts[0]?.keys },
          bytes: concatAll(parts.map(({ bytes }) => bytes)),
        })),
    async begin(label, log, merged) {
      const logs = logsOf(label).set(log.id, [log])
      for (const end of merged) if (logs.get(end.id)?.length === end.parts) logs.delete(end.id)
    },
    async append(label, part) {
      const parts = logsOf(label).get(part.id)
      return parts?.length === part.parts - 1 && parts.push(part) > 0
    },
    has: async (label, { id, parts }) => logsOf(label).get(id)?.length === parts,
    async post(label, post) {
      const others = postsOf(label).filter(({ id }) => id !== post.id)
      postsByLabel.set(label, [...others, post].slice(-POSTS_MAX))
    },
    posts: async (label) => postsOf(label),
    async settle(label, row) {
      answer()
      const id = JSON.stringify([label, row.key])
      if (row.rank > (rankedRows.get(id)?.rank ?? -1)) rankedRows.set(id, row)
      return rankedRows.get(id) ?? row
    },
  }
  return store
}

function copyOf(logsByLabel: ReadonlyMap<string, Logs>): Map<string, Logs> {
  const copy = (logs: Logs) => new Map([...logs].map(([id, parts]) => [id, [...parts]]))
  return new Map([...logsByLabel].map(([label, logs]) => [label, copy(logs)]))
}
