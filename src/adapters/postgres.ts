// The entry point `hearsay/postgres`: keeps the state of clusters in one table of PostgreSQL.
// Each statement is unnamed and a transaction of its own, as PgBouncer needs in transaction mode.

import type { StateStore } from '../host/api/store-api.ts'
import { ofProcess } from '../host/base/copies.ts'
import { configError } from '../host/base/texts.ts'
import { Connection, type PoolParts, type Query } from './postgres/connection.ts'
import { append, begin, has, read } from './postgres/logs.ts'
import { post, posts } from './postgres/posts.ts'
import { settle } from './postgres/ranked-rows.ts'
import { explainLogin, withTable } from './postgres/table.ts'

export type { StateStore } from '../host/api/store-api.ts'

/** A `Pool` of the package `pg`. */
export interface PostgresPool {
  readonly totalCount: number
  on(event: 'error', listener: (error: Error) => void): unknown
}

/**
 * Keeps shared values, finished job keys and the history of jobs in the table `hearsay_store.state`, which it creates.
 * It opens one connection of its own, with the settings of the pool. Give all members the same database.
 * @example
 * import { createNode } from 'hearsay'
 * import { postgresStore } from 'hearsay/postgres'
 * import pg from 'pg'
 *
 * const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
 * const node = await createNode({ label: 'shop', state: { store: postgresStore(pool) } })
 */
export function postgresStore(pool: PostgresPool): StateStore {
  // The value may be a URL with a password, so the error does not show it.
  if (!isPool(pool))
    throw configError(
      'postgresStore: a Pool of the package pg expected, not a Client, a URL or a wrapper; pass new pg.Pool({ connectionString })',
    )
  // Without a listener, a restart of the database ends the process through an idle connection of the application.
  const guarded = ofProcess('pools of PostgreSQL', () => new WeakSet<object>())
  if (!guarded.has(pool)) pool.on('error', () => {})
  guarded.add(pool)

  const connection = new Connection(pool)
  const call = <T>(signal: AbortSignal | undefined, work: (query: Query) => Promise<T>) =>
    connection.use(signal, (query) => withTable(query, () => work(query))).catch(explainLogin)
  return {
    read: (label, known, signal) => call(signal, (query) => read(query, label, known)),
    begin: (label, log, merged, signal) =>
      call(signal, (query) => begin(query, label, log, merged)),
    append: (label, part, signal) => call(signal, (query) => append(query, label, part)),
    has: (label, end, signal) => call(signal, (query) => has(query, label, end)),
    post: (label, one, signal) => call(signal, (query) => post(query, label, one)),
    posts: (label, signal) => call(signal, (query) => posts(query, label)),
    settle: (label, row, signal) => call(signal, (query) => settle(query, label, row)),
    release: () => connection.release(),
  }
}

function isPool(value: unknown): value is PoolParts {
  const { Client, options, on } = Object(value)
  return typeof Client === 'function' && typeof options === 'object' && typeof on === 'function'
}
