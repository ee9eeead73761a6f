// Sorts memberlist's user messages: the kernel's own questions and answers, those of its services, and
// raw bytes of applications.

import type { Address } from '../base/address.ts'
import { isCaseMessage } from '../wire/case-messages.ts'
import { crc32 } from '../wire/crc32.ts'
import { isKeyMessage } from '../wire/key-messages.ts'
import { OWN_TAG } from '../wire/own-messages.ts'
import { unescapeRaw } from '../wire/raw-messages.ts'
import { decodeWitnessMessage, isWitnessMessage } from '../wire/witness-messages.ts'
import { takeCrashList } from './members/crash-reports.ts'
import { receiveWitness } from './members/witnesses.ts'
import { drop, notify, type Parts } from './port/parts.ts'
import { queueUserRumor } from './port/rumors.ts'
import { receiveCase } from './queries/evidence-queries.ts'
import { receiveKeys } from './queries/key-queries.ts'
import { receiveOwn } from './queries/view-queries.ts'
import type { Member } from './swim/member.ts'

/** Where a user message came from: a source address, and the member that sent it, if known. */
export interface UserSource {
  readonly from: Address
  readonly member: Member | undefined
}

/** Passes a received user message to the code for its kind. */
export function receiveUser(parts: Parts, payload: Uint8Array, { from, member }: UserSource): void {
  // An empty message only named the author of its packet.
  if (payload.length === 0) return
  const raw = unescapeRaw(payload)
  if (raw !== undefined) return takeRaw(parts, { message: payload, payload: raw }, { from, member })
  if (isWitnessMessage(payload)) return takeCrashMessage(parts, payload, member)
  if (isCaseMessage(payload)) return receiveCase(parts, payload, member)
  if (isKeyMessage(payload)) return receiveKeys(parts, payload, member)
  for (const service of parts.services) if (service.receive(parts, payload, member)) return
  if (payload[0] === OWN_TAG && receiveOwn(parts, payload, member)) return
  takeRaw(parts, { message: payload, payload }, { from, member })
}

function takeCrashMessage(parts: Parts, payload: Uint8Array, from: Member | undefined): void {
  const message = decodeWitnessMessage(payload)
  if (typeof message === 'string') drop(parts, message)
  else if (message.kind === 'list') takeCrashList(parts, message.crashes)
  else receiveWitness(parts, message, from)
}

// ---- raw messages -----------------------------------------------------------------------

interface Raw {
  /** As it was received, still escaped. */
  readonly message: Uint8Array
  readonly payload: Uint8Array
}

/** Passes raw bytes on to the application. */
function takeRaw(parts: Parts, { message, payload }: Raw, { from, member }: UserSource): void {
  parts.outbox.echo(parts.outbox.user, rawName(message))
  const address = member?.address ?? from
  notify(parts, { kind: 'message', payload, from: address, member: member?.name })
}

/** Sends raw bytes to all members; false if too many messages wait already. */
export function gossipRaw(parts: Parts, payload: Uint8Array): boolean {
  return queueUserRumor(parts, payload, { name: rawName(payload), exclusive: false, own: true })
}

function rawName(payload: Uint8Array): string {
  return `raw:${payload.length}:${crc32(payload)}`
}
