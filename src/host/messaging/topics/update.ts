// The message with which a member reports its subscriptions: first all of them, then the changes.
// A publisher answers with one, which says how far it has come in those topics. It also sends
// positions along the tree, for the members to which it cannot connect (detour.ts).

import { MESSAGE_NAME_BYTES_MAX } from '../../../core/base/limits.ts'
import { payloadBytes, payloadText } from '../../base/payload.ts'
import type { Parcel } from '../../network/links/parcel.ts'
import { encodeEnvelope, KIND } from '../messages/envelope.ts'

/**
 * How far a publisher has come in a topic on one route: the last message that this session does not carry.
 * Its age tells the subscriber whether it precedes the subscription, without comparing two clocks.
 */
export type Position = readonly [topic: string, serial: number, ageMs: number, byTree: boolean]

export interface Update {
  readonly add: readonly string[]
  readonly remove: readonly string[]
  /** The sender's list is not complete yet. */
  readonly more: boolean
  /** The sender leaves, and publishes nothing more. */
  readonly last: boolean
  /** The process run of the sender. */
  readonly run: number
  /** The sender wants the receiver's list. */
  readonly wants: boolean
  /** Answers an update that has added topics. */
  readonly answers: boolean
  readonly positions: readonly Position[]
  /** Only along the tree: the members behind a broken path, and those that will never get the direct messages. */
  readonly cutOff?: readonly string[]
  readonly lacking?: readonly string[]
}

export function encodeUpdate(update: Partial<Update> & Pick<Update, 'run'>): Parcel {
  const payload = payloadBytes(JSON.stringify({ add: [], remove: [], ...update }))
  return encodeEnvelope({ kind: KIND.subscriptions, payload })
}

/** Undefined if the payload is no update. */
export function decodeUpdate(payload: Uint8Array): Update | undefined {
  try {
    const fields = JSON.parse(payloadText(payload))
    const { add, remove, run, positions = [], cutOff = [], lacking = [] } = fields
    const isValid =
      [add, remove, cutOff, lacking].every((names) => names.every(isName)) &&
      positions.every(isPosition)
    if (!isValid || !isCount(run)) return undefined
    const has = (flag: keyof Update) => fields[flag] === true
    return {
      add,
      remove,
      run,
      positions,
      cutOff,
      lacking,
      more: has('more'),
      last: has('last'),
      wants: has('wants'),
      answers: has('answers'),
    }
  } catch {
    return undefined
  }
}

const isName = (name: unknown) => typeof name === 'string' && name.length <= MESSAGE_NAME_BYTES_MAX
const isCount = (count: unknown) => Number.isSafeInteger(count) && (count as number) >= 0
const isPosition = ([topic, serial, ageMs, byTree]: readonly unknown[]) =>
  isName(topic) && isCount(serial) && isCount(ageMs) && typeof byTree === 'boolean'
