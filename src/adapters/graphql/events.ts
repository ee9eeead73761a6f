// Encodes and decodes the events of GraphQL, with the functions of the application if it has any.

import { unreadableText } from '../../host/base/failure.ts'
import { packValue, unpackValue } from '../values.ts'
import { warn } from '../warn.ts'
import type { GraphqlOptions } from './api.ts'

/** Precedes the result of a serializer. A packed value begins with its length, which is far smaller. */
const SERIALIZED = 0xff

export function encodeEvent(payload: unknown, { serializer }: GraphqlOptions): Uint8Array {
  // GraphQL would take an error that keeps its type for the failure of its field.
  if (!serializer) return packValue(payload, [], true)
  return Buffer.concat([Buffer.of(SERIALIZED), Buffer.from(serializer(payload))])
}

/** Like `RedisPubSub`, it returns the text of an event that cannot be decoded. */
export function decodeEvent(
  message: Uint8Array,
  context: { channel: string; pattern: string | undefined },
  { deserializer, reviver }: GraphqlOptions,
  report: (error: unknown) => void,
): unknown {
  if (message[0] !== SERIALIZED && !deserializer && !reviver) return unpackValue(message)
  const bytes = serializedOf(message)
  try {
    return deserializer ? deserializer(bytes, context) : JSON.parse(bytes.toString(), reviver)
  } catch (error) {
    const problem = new Error(unreadableText(error))
    report(problem)
    warn('graphqlPubSub cannot decode an event, and passes on its text', problem)
    return bytes.toString()
  }
}

/** The bytes that Redis would have carried. */
function serializedOf(message: Uint8Array): Buffer {
  if (message[0] === SERIALIZED) return Buffer.from(message.subarray(1))
  const value = unpackValue(message)
  return Buffer.isBuffer(value) ? value : Buffer.from(JSON.stringify(value))
}

/** Puts the name of its trigger before an event, for subscribers to patterns. */
export function withName(name: string, event: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from(`${JSON.stringify(name)}\n`), event])
}

export function splitName(message: Uint8Array): { name: string; event: Uint8Array } {
  const bytes = Buffer.from(message.buffer, message.byteOffset, message.length)
  const end = bytes.indexOf('\n')
  return { name: JSON.parse(bytes.toString('utf8', 0, end)), event: bytes.subarray(end + 1) }
}
