// Keeps `kv set` from writing a value that an application takes for missing, since maps read JSON
// by default. The agent has the value tried with the codec and schema of the map. The members that read
// the map may be down, so a value that is not JSON also gets a note.

import { isUtf8 } from 'node:buffer'
import type { AgentClient } from '../client.ts'
import type { ListedSharedKey } from '../http/shared-shapes.ts'
import { pasted } from '../terminal/text.ts'

/** The preview of a long value is cut, and then no valid JSON. */
const JSON_START = /^["{[]/

/** Only a reader can refuse a value: text such as `[db]` or `false` looks like JSON by chance. */
export async function unreadableNote(
  client: AgentClient,
  { map, key, value }: { readonly map: string; readonly key: string; readonly value: Uint8Array },
  advice = adviceFor(value),
): Promise<string | undefined> {
  if (isJson(value)) return undefined
  const query = { prefix: key, limit: '1' }
  const { keys, opened } = await client.ask('sharedKeys', { param: map, query })
  const present = keys.find((one) => one.key === key)
  if (opened || (present !== undefined && isPlainText(present))) return undefined
  return `note: the value is not JSON, so a map with the default codec cannot read it; ${advice}`
}

function adviceFor(value: Uint8Array): string {
  if (!isUtf8(value)) return 'for codecs.bytes(), add --as bytes'
  const text = Buffer.from(value).toString('utf8')
  const example = /^[\w .:/-]{0,40}$/.test(text) ? text : 'text'
  return `write ${pasted(JSON.stringify(example))} for a JSON string, or add --as text for codecs.text()`
}

function isPlainText({ preview }: ListedSharedKey): boolean {
  return !JSON_START.test(preview ?? '') && !isJson(Buffer.from(preview ?? ''))
}

export function isJson(value: Uint8Array): boolean {
  try {
    JSON.parse(Buffer.from(value).toString('utf8'))
    return isUtf8(value)
  } catch {
    return false
  }
}
