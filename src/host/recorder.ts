// Writes the inputs of a core as lines of JSON, for a recording. Types that JSON lacks are wrapped:
// `{"$bytes":"0aff"}`, `{"$big":"1"}`, `{"$map":[…]}`, `{"$address":["7f000001",7946]}`.

import { isAddress } from '../core/base/address.ts'
import { Address, type Input, type Millis } from '../core/index.ts'
import { KEY_ID_BYTES } from '../core/wire/index.ts'

export interface Recorded {
  readonly now: Millis
  readonly input: Input
}

/** One input as a line of JSON, without any encryption key. */
export function recordedLine({ now, input }: Recorded): string {
  return jsonOf({ now, input: withoutKey(input) })
}

/**
 * Removes encryption keys from an input; their ids may be shown. A replay has the keys from its
 * start, so installing one changes nothing.
 */
function withoutKey(input: Input): Input {
  if (input.kind !== 'command' || input.command.kind !== 'ask-keys') return input
  if (input.command.key.length <= KEY_ID_BYTES) return input
  return { ...input, command: { ...input.command, action: 'look', key: new Uint8Array(0) } }
}

/** A value of the core's contract as one line of JSON. */
export function jsonOf(value: unknown): string {
  return JSON.stringify(wrap(value))
}

/** Parses a line of `jsonOf`; throws if it is no JSON. */
export function parseJson(line: string): unknown {
  return JSON.parse(line, (_key, value) => unwrap(value))
}

function wrap(value: unknown): unknown {
  if (value instanceof Uint8Array) return { $bytes: value.toHex() }
  if (isAddress(value)) return { $address: [value.ip.toHex(), value.port] }
  if (value instanceof Map) return { $map: [...value].map(wrap) }
  if (typeof value === 'bigint') return { $big: value.toString() }
  if (Array.isArray(value)) return value.map(wrap)
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, wrap(one)]))
}

function unwrap(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if ('$bytes' in value) return Uint8Array.fromHex(String(value.$bytes))
  if ('$big' in value) return BigInt(String(value.$big))
  if ('$map' in value && Array.isArray(value.$map)) return new Map(value.$map)
  if ('$address' in value && Array.isArray(value.$address)) {
    return new Address(Uint8Array.fromHex(String(value.$address[0])), Number(value.$address[1]))
  }
  return value
}
