// Keeps `kv set` from writing a value that an application takes for missing, since maps read JSON
// by default. The agent has the value tried with the codec and schema of the map. The members that read
// the map may be down or of an earlier release, so the present value of the key counts too.

import { isUtf8 } from 'node:buffer'
import type { AgentClient } from '../client.ts'
import { CommandError, exits } from '../contract.ts'
import type { ListedSharedKey } from '../http/shared-shapes.ts'
import { pasted, visible } from '../terminal/text.ts'

/** Numbers are left out: a text such as a version is often a number by chance. */
const JSON_START = /^(["{[]|true$|false$)/

export interface Verdict {
  /** The agent can try the value, and must be asked to. */
  readonly isCheckedByAgent: boolean
  readonly note?: string
}

/** Throws exit 2 if the value is not JSON, and would replace JSON that another member wrote. */
export async function judgeValue(
  client: AgentClient,
  { map, key, value }: { readonly map: string; readonly key: string; readonly value: Uint8Array },
): Promise<Verdict> {
  const query = { prefix: key, limit: '1' }
  const { keys, opened, seenBy } = await client.ask('sharedKeys', { param: map, query })
  const isCheckedByAgent = opened !== undefined
  if (opened === true || isJson(value)) return { isCheckedByAgent }
  const present = keys.find((one) => one.key === key)
  if (present !== undefined && present.writer !== seenBy && holdsJson(present)) {
    const message = `${visible(present.writer)} wrote ${visible(key)} as JSON, and could not read this value, which is not JSON`
    throw new CommandError(exits.usage, message, adviceFor(value))
  }
  if (present !== undefined && isPlainText(present)) return { isCheckedByAgent }
  const note = `note: the value is not JSON, so a map with the default codec cannot read it; ${adviceFor(value)}`
  return { isCheckedByAgent, note }
}

function adviceFor(value: Uint8Array): string {
  if (!isUtf8(value)) return 'for codecs.bytes(), add --as bytes'
  const text = Buffer.from(value).toString('utf8')
  const example = /^[\w .:/-]{0,40}$/.test(text) ? text : 'text'
  return `write ${pasted(JSON.stringify(example))} for a JSON string, or add --as text for codecs.text()`
}

const holdsJson = ({ preview }: ListedSharedKey) => JSON_START.test(preview ?? '')

function isPlainText(present: ListedSharedKey): boolean {
  return !holdsJson(present) && !isJson(Buffer.from(present.preview ?? ''))
}

function isJson(value: Uint8Array): boolean {
  try {
    JSON.parse(Buffer.from(value).toString('utf8'))
    return isUtf8(value)
  } catch {
    return false
  }
}
