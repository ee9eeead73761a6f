// The statements for logs. Each row is one part of a log, and the first part also counts them and has the digests of the keys.
// Invariant: an append and a deletion both change that row, so no part that was confirmed is deleted unread.
//
// The logs in the former table move by the same rule: a writer merges them, and deletes those that have not grown since.
// So members of 0.11.0 may go on writing there. The table goes with its last log, and they create it again if they need it.

import type { LogEnd, StoredLog } from '../../host/api/store-api.ts'
import { codeOf } from '../../host/base/thrown.ts'
import type { Query, Row } from './connection.ts'
import { FORMER_TABLE, TABLE, UNDEFINED_TABLE } from './table.ts'

/** Marks the id of a log in the former table. */
const FORMER = `${FORMER_TABLE}:`

const readFrom = (table: string, keys: string) =>
  `SELECT log, ${keys} AS keys, encode(bytes, 'base64') AS bytes FROM ${table}
  WHERE label = $1 AND log <> '' AND log NOT IN (
    SELECT log FROM ${table} head JOIN unnest($2::text[], $3::integer[]) AS known (log, parts) USING (log)
    WHERE head.label = $1 AND head.part = 1 AND head.parts <= known.parts
  ) ORDER BY log, part`

const deleteFrom = (table: string) => `WITH gone AS (
  DELETE FROM ${table} head USING unnest($2::text[], $3::integer[]) AS merged (log, parts)
  WHERE head.label = $1 AND head.log = merged.log AND head.part = 1 AND head.parts = merged.parts RETURNING head.log
), rest AS (
  DELETE FROM ${table} WHERE label = $1 AND part > 1 AND log IN (SELECT log FROM gone)
)`

const BEGIN = `${deleteFrom(TABLE)} INSERT INTO ${TABLE} (label, log, part, parts, bytes, keys) VALUES ($1, $4, 1, 1, $5, $6)`

const APPEND = `WITH head AS (
  UPDATE ${TABLE} SET parts = $3 WHERE label = $1 AND log = $2 AND part = 1 AND parts = $3 - 1 RETURNING label, log, parts
) INSERT INTO ${TABLE} (label, log, part, bytes) SELECT label, log, parts, $4 FROM head`

const HAS = `SELECT FROM ${TABLE} WHERE label = $1 AND log = $2 HAVING count(*) = $3`

const HAS_FORMER = `SELECT WHERE to_regclass('${FORMER_TABLE}') IS NOT NULL`

/** The level of isolation makes it see each row that was written before the lock. */
const DROP_FORMER = `SET TRANSACTION ISOLATION LEVEL READ COMMITTED; DO $$ BEGIN
  SET LOCAL lock_timeout = 100;
  LOCK TABLE ${FORMER_TABLE};
  IF NOT EXISTS (SELECT FROM ${FORMER_TABLE} WHERE log <> '') THEN DROP TABLE ${FORMER_TABLE}; END IF;
END $$`

/** Reads the former table first, so that a log that moves meanwhile is not missed. */
export async function read(
  query: Query,
  label: string,
  known: readonly LogEnd[],
): Promise<StoredLog[]> {
  const former = await readFormer(query, label, known.filter(isFormer))
  const { rows } = await query(readFrom(TABLE, 'keys'), [label, ...columnsOf(known, '')])
  return [...logsOf(former, FORMER), ...logsOf(rows, '')]
}

/** Asks first, since a missing table would leave an error in the server's log. */
async function readFormer(
  query: Query,
  label: string,
  known: readonly LogEnd[],
): Promise<readonly Row[]> {
  if ((await query(HAS_FORMER)).rowCount === 0) return []
  try {
    return (await query(readFrom(FORMER_TABLE, 'NULL'), [label, ...columnsOf(known, FORMER)])).rows
  } catch (error) {
    if (codeOf(error) === UNDEFINED_TABLE) return []
    throw error
  }
}

export async function begin(
  query: Query,
  label: string,
  log: StoredLog,
  merged: readonly LogEnd[],
) {
  const former = merged.filter(isFormer)
  const own = [log.id, bufferOf(log.bytes), log.keys?.join(' ')]
  await query(BEGIN, [label, ...columnsOf(merged, ''), ...own])
  if (former.length === 0) return
  // The snapshot is stored in any case. A later one deletes what is left, and only the table's owner can drop it.
  await query(`${deleteFrom(FORMER_TABLE)} SELECT`, [label, ...columnsOf(former, FORMER)])
    .then(() => query(DROP_FORMER))
    .catch(() => {})
}

export async function append(query: Query, label: string, { id, parts, bytes }: StoredLog) {
  return (await query(APPEND, [label, id, parts, bufferOf(bytes)])).rowCount === 1
}

export async function has(query: Query, label: string, { id, parts }: LogEnd): Promise<boolean> {
  return (await query(HAS, [label, id, parts])).rowCount === 1
}

function logsOf(rows: readonly Row[], prefix: string): StoredLog[] {
  return [...Map.groupBy(rows, ({ log }) => log)].map(([id, parts]) => ({
    id: prefix + id,
    parts: parts.length,
    bytes: Buffer.concat(parts.map(({ bytes }) => Buffer.from(bytes ?? '', 'base64'))),
    keys: parts[0]?.keys?.split(' '),
  }))
}

const isFormer = ({ id }: LogEnd) => id.startsWith(FORMER)

const columnsOf = (ends: readonly LogEnd[], prefix: string) => [
  ends.map(({ id }) => id.slice(prefix.length)),
  ends.map(({ parts }) => parts),
]

const bufferOf = (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
