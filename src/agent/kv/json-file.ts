// Reads the file of `kv set --file` by the rules of the configuration file, where its bytes are no strict JSON.

import { reasonOf } from '../contract.ts'
import { decodeText } from '../settings/decode-text.ts'
import { strictJson } from '../settings/json-text.ts'
import { visible } from '../terminal/text.ts'
import { isJson } from './readable.ts'

export type JsonFile =
  | { readonly kind: 'exact' }
  | { readonly kind: 'converted'; readonly json: Uint8Array }
  | { readonly kind: 'invalid'; readonly problem: string }

export function readJsonFile(path: string, bytes: Uint8Array): JsonFile {
  if (isJson(bytes)) return { kind: 'exact' }
  const name = path === '-' ? 'the input' : visible(path, 200)
  try {
    const text = decodeText(bytes)
    if (text.trim() === '') return { kind: 'invalid', problem: `${name} is empty` }
    return { kind: 'converted', json: Buffer.from(strictJson(text)) }
  } catch (error) {
    return { kind: 'invalid', problem: `${name} is not valid JSON: ${visible(reasonOf(error))}` }
  }
}
