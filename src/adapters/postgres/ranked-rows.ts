// The statement for the rows that break ties. They have a label of their own, so no read of logs finds them.
// `log` has the key, `parts` the rank, and `keys` the day of the last call.

import type { RankedRow } from '../../host/api/store-api.ts'
import type { Query } from './connection.ts'
import { TABLE } from './table.ts'

const dayOf = (time: string) => `to_char(${time}, 'YYYY-MM-DD')`

/**
 * It always writes, so a standby cannot answer with an old row. The last column makes this one commit durable where
 * commits are asynchronous.
 */
const SETTLE = `WITH gone AS (
  DELETE FROM ${TABLE} WHERE label = chr(1) || $1 AND log <> $2 AND keys < ${dayOf("now() - interval '36 days'")}
) INSERT INTO ${TABLE} AS kept (label, log, part, parts, bytes, keys) VALUES (chr(1) || $1, $2, 0, $3, $4, ${dayOf('now()')})
ON CONFLICT (label, log, part) DO UPDATE SET keys = excluded.keys, parts = greatest(kept.parts, excluded.parts),
  bytes = CASE WHEN excluded.parts > kept.parts THEN excluded.bytes ELSE kept.bytes END
RETURNING parts, encode(bytes, 'base64') AS bytes,
  CASE current_setting('synchronous_commit') WHEN 'off' THEN set_config('synchronous_commit', 'on', true) END`

export async function settle(query: Query, label: string, row: RankedRow): Promise<RankedRow> {
  const { key, rank, text } = row
  const { parts, bytes } =
    (await query(SETTLE, [label, key, rank, Buffer.from(text)])).rows[0] ?? {}
  return { key, rank: Number(parts), text: Buffer.from(bytes ?? '', 'base64').toString() }
}
