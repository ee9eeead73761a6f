// Reads the file of `kv set --file` by the rules of the configuration file.

import { reasonOf } from '../contract.ts'
import { decodeText } from '../settings/decode-text.ts'
import { parseJson } from '../settings/json-text.ts'
import { visible } from '../terminal/text.ts'

export type JsonFile =
  | { readonly kind: 'exact' }
  | { readonly kind: 'converted'; readonly json: Uint8Array }
  | { readonly kind: 'invalid'; readonly problem: string }

export function readJsonFile(path: string, bytes: Uint8Array): JsonFile {
  const name = path === '-' ? 'the input' : visible(path, 200)
  try {
    const text = decodeText(bytes)
    if (text.trim() === '') return { kind: 'invalid', problem: `${name} is empty` }
    const json = Buffer.from(parseJson(text).strict)
    return json.equals(bytes) ? { kind: 'exact' } : { kind: 'converted', json }
  } catch (error) {
    return { kind: 'invalid', problem: `${name} is not valid JSON: ${visible(reasonOf(error))}` }
  }
}
