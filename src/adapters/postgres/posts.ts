// The statements for posts. A post is a row of the log '': `part` has its id, and `parts` its minute.

import type { Post } from '../../host/api/store-api.ts'
import type { Query } from './connection.ts'
import { TABLE } from './table.ts'

const MINUTE = 'floor(extract(epoch FROM now()) / 60)'

/** It needs all four rights on the table, so a probe shows any that is missing. */
const POST = `WITH gone AS (
  DELETE FROM ${TABLE} WHERE label = $1 AND log = '' AND part <> $2 AND parts < ${MINUTE} - 10
) INSERT INTO ${TABLE} (label, log, part, parts, bytes) VALUES ($1, '', $2, ${MINUTE}, $3)
ON CONFLICT (label, log, part) DO UPDATE SET parts = excluded.parts, bytes = excluded.bytes`

const POSTS = `SELECT part, encode(bytes, 'base64') AS bytes FROM ${TABLE}
  WHERE label = $1 AND log = '' AND parts >= ${MINUTE} - 10`

export async function post(query: Query, label: string, { id, text }: Post): Promise<void> {
  await query(POST, [label, id, Buffer.from(text)])
}

export async function posts(query: Query, label: string): Promise<Post[]> {
  return (await query(POSTS, [label])).rows.map(({ part, bytes }) => ({
    id: Number(part),
    text: Buffer.from(bytes ?? '', 'base64').toString(),
  }))
}
