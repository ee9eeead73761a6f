// The sequence header in front of a published message. It links the message to the previous one of its topic,
// so that a subscriber can keep the order across both routes, and can tell what it has missed.

import { putUint48, uint48At } from '../../../core/base/bytes.ts'
import type { Parcel } from '../../network/links/parcel.ts'
import { SEQUENCE_KIND } from '../messages/envelope.ts'

export interface Sequence {
  /** Distinguishes the process runs of the publisher. */
  readonly run: number
  /** Counts the messages of that run from 1, over all topics. */
  readonly serial: number
  /** The serial of the previous message of this topic; 0 if none is known. */
  readonly previous: number
  /** The previous message took the other route, and may still arrive. */
  readonly isSwitch: boolean
}

const AT = { isSwitch: 1, run: 2, serial: 8, previous: 14 } as const
export const SEQUENCE_BYTES = 20

/** Fills the room that was left in front of a message. */
export function writeSequence(sequence: Sequence, bytes: Uint8Array): void {
  bytes[0] = SEQUENCE_KIND
  bytes[AT.isSwitch] = sequence.isSwitch ? 1 : 0
  putUint48(bytes, AT.run, sequence.run)
  putUint48(bytes, AT.serial, sequence.serial)
  putUint48(bytes, AT.previous, sequence.previous)
}

/** A copy for the tree. Its predecessor may have taken only the direct route. */
export function asSwitch({ head, body }: Parcel): Parcel {
  const copy = new Uint8Array(head)
  copy[AT.isSwitch] = 1
  return { head: copy, body }
}

export function withoutSequence({ head, body }: Parcel): Parcel {
  return { head: head.subarray(SEQUENCE_BYTES), body }
}

/** Undefined if the message has no sequence header. */
export function decodeSequence(bytes: Uint8Array): Sequence | undefined {
  if (bytes[0] !== SEQUENCE_KIND || bytes.length < SEQUENCE_BYTES) return undefined
  return {
    run: uint48At(bytes, AT.run),
    serial: uint48At(bytes, AT.serial),
    previous: uint48At(bytes, AT.previous),
    isSwitch: bytes[AT.isSwitch] === 1,
  }
}
