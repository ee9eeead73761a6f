// The entry point `hearsay/postgres`: keeps the state of clusters in one table of PostgreSQL.
//
// Each row is one part of a log, and the first part also counts them. Invariant: an append and a deletion both change that
// row, so no part that was confirmed is deleted unread. Each call is one unnamed statement, as PgBouncer needs in transaction mode.
// A row of the log '' is a post: `part` has its id, and `parts` its minute.

import type { StateStore, StoredLog } from '../host/api/store-api.ts'
import { ofProcess } from '../host/base/copies.ts'
import { configError, show } from '../host/base/texts.ts'
import { codeOf } from '../host/base/thrown.ts'

export type { StateStore } from '../host/api/store-api.ts'

/** What hearsay uses of a `Pool` of the package `pg`. */
export interface PostgresPool {
  query(text: string, values?: unknown[]): Promise<{ rows: unknown[]; rowCount: number | null }>
  on(event: 'error', listener: (error: Error) => void): unknown
}

const CREATE = `CREATE TABLE IF NOT EXISTS hearsay_state (
  label text, log text, part integer, parts integer, bytes bytea NOT NULL, PRIMARY KEY (label, log, part))`

const READ = `SELECT log, bytes FROM hearsay_state WHERE label = $1 AND log NOT IN ($2, '') ORDER BY log, part`

const BEGIN = `WITH gone AS (
  DELETE FROM hearsay_state head USING unnest($4::text[], $5::integer[]) AS merged (log, parts)
  WHERE head.label = $1 AND head.log = merged.log AND head.part = 1 AND head.parts = merged.parts RETURNING head.log
), rest AS (
  DELETE FROM hearsay_state WHERE label = $1 AND part > 1 AND log IN (SELECT log FROM gone)
) INSERT INTO hearsay_state (label, log, part, parts, bytes) VALUES ($1, $2, 1, 1, $3)`

const APPEND = `WITH head AS (
  UPDATE hearsay_state SET parts = $4 WHERE label = $1 AND log = $2 AND part = 1 RETURNING label, log, parts
) INSERT INTO hearsay_state (label, log, part, bytes) SELECT label, log, parts, $3 FROM head`

const MINUTE = 'floor(extract(epoch FROM now()) / 60)'

const POST = `WITH gone AS (
  DELETE FROM hearsay_state WHERE label = $1 AND log = '' AND parts < ${MINUTE} - 10
) INSERT INTO hearsay_state (label, log, part, parts, bytes) VALUES ($1, '', $2, ${MINUTE}, $3)`

const POSTS = `SELECT part, bytes FROM hearsay_state WHERE label = $1 AND log = '' AND parts >= ${MINUTE} - 10`

const UNDEFINED_TABLE = '42P01'
/** Another process has created the table at the same moment. */
const CREATED_MEANWHILE = ['23505', '42P07', '42710']

/**
 * Keeps shared values, finished job keys and the history of jobs in the table `hearsay_state`, which it creates.
 * Give all members the same database. End the pool only after `leave()`.
 * @example
 * import { createNode } from 'hearsay'
 * import { postgresStore } from 'hearsay/postgres'
 * import pg from 'pg'
 *
 * const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
 * const node = await createNode({ label: 'shop', state: { store: postgresStore(pool) } })
 */
export function postgresStore(pool: PostgresPool): StateStore {
  if (typeof pool?.query !== 'function' || typeof pool.on !== 'function')
    throw configError(`postgresStore: a Pool of the package pg expected, got ${show(pool)}`)
  // Without a listener, a restart of the database ends the process through an idle connection. The next query shows the failure.
  const guarded = ofProcess('pools of PostgreSQL', () => new WeakSet<object>())
  if (!guarded.has(pool)) pool.on('error', () => {})
  guarded.add(pool)

  // A role that may not create tables can use one that exists.
  const query = async (text: string, values: unknown[]) => {
    try {
      return await pool.query(text, values)
    } catch (error) {
      if (codeOf(error) !== UNDEFINED_TABLE) throw error
      await pool.query(CREATE).catch((failure) => {
        if (!CREATED_MEANWHILE.includes(codeOf(failure))) throw failure
      })
      return await pool.query(text, values)
    }
  }
  return {
    read: async (label, except) => logsOf((await query(READ, [label, except])).rows as Part[]),
    async begin(label, { id, bytes }, merged) {
      const ends = [merged.map((one) => one.id), merged.map((one) => one.parts)]
      await query(BEGIN, [label, id, bufferOf(bytes), ...ends])
    },
    append: async (label, { id, bytes, parts }) =>
      (await query(APPEND, [label, id, bufferOf(bytes), parts])).rowCount === 1,
    post: async (label, { id, text }) => void (await query(POST, [label, id, Buffer.from(text)])),
    async posts(label) {
      const rows = (await query(POSTS, [label])).rows as Part[]
      return rows.map(({ part, bytes }) => ({ id: part, text: bufferOf(bytes).toString() }))
    },
  }
}

interface Part {
  readonly log: string
  readonly part: number
  readonly bytes: Uint8Array
}

function logsOf(rows: readonly Part[]): readonly StoredLog[] {
  const partsById = new Map<string, Uint8Array[]>(rows.map(({ log }) => [log, []]))
  for (const { log, bytes } of rows) partsById.get(log)?.push(bytes)
  return [...partsById].map(([id, parts]) => ({
    id,
    parts: parts.length,
    bytes: Buffer.concat(parts),
  }))
}

const bufferOf = (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
