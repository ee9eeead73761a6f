// The report of a departed process to its trustee, and the answer, as JSON. Answers come in the order of
// the reports, so these need no numbers.

import { Address, type Millis } from '../../../../core/index.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../../base/fields.ts'
import { payloadBytes, payloadText } from '../../../base/payload.ts'
import { decodeEnvelope, encodeEnvelope, KIND } from '../../../messaging/messages/envelope.ts'
import type { Parcel } from '../../../network/links/parcel.ts'
import { readJobs } from '../../council/messages.ts'
import { readClaim, writeClaim } from '../protocol/claim-messages.ts'
import { CLAIMS_MAX, type Claim } from '../protocol/claims.ts'

export const TRUSTEE_REQUEST = 'hearsay:once-trustee'
/** The most members that a departed process knows. */
export const CANDIDATES_MAX = 16

export interface Report {
  /** Renewed leases, and finished runs. */
  readonly put: readonly Claim[]
  readonly free: readonly Claim[]
  /** The records of its scheduled runs, as `host/coordination/schedules` writes them. */
  readonly records: readonly unknown[]
}

export interface Answer {
  /** The members that can be trustees too. */
  readonly members: ReadonlyMap<string, Address>
  readonly isLeaving: boolean
}

export function writeReport(
  renewals: readonly Claim[],
  ends: readonly Claim[],
  records: readonly object[],
  now: Millis,
): Parcel {
  const write = (claims: readonly Claim[]) => claims.map((claim) => writeClaim(claim, now))
  const put = write([...renewals, ...ends.filter(({ stage }) => stage === 'done')])
  const free = write(ends.filter(({ stage }) => stage !== 'done'))
  const payload = payloadBytes(
    JSON.stringify({ put, free, ...(records.length > 0 && { records }) }),
  )
  return encodeEnvelope({ kind: KIND.request, name: TRUSTEE_REQUEST, payload })
}

/** Throws if the text is no report. */
export function readReport(text: string, now: Millis): Report {
  const { put, free, records } = fieldsOf(JSON.parse(text))
  const read = (claims: unknown) => listOf(claims, CLAIMS_MAX).map((one) => readClaim(one, now))
  return { put: read(put), free: read(free), records: readJobs(records) ?? [] }
}

export function writeAnswer({ members, isLeaving }: Answer): string {
  const written = [...members].map(([name, { ip, port }]) => ({ name, ip: [...ip], port }))
  return JSON.stringify({ members: written, isLeaving })
}

/** Undefined if the message is no answer. */
export function readAnswer(message: Uint8Array): Answer | undefined {
  const envelope = decodeEnvelope(message)
  if (envelope?.kind !== KIND.answer) return undefined
  try {
    const { members, isLeaving } = fieldsOf(JSON.parse(payloadText(envelope.payload)))
    const entries = listOf(members, CANDIDATES_MAX).map(readMember)
    return { members: new Map(entries), isLeaving: isLeaving === true }
  } catch {
    return undefined
  }
}

function readMember(value: unknown): [string, Address] {
  const { name, ip, port } = fieldsOf(value)
  const bytes = Uint8Array.from(listOf(ip, 16), (byte) => numberOf(byte, 0, 255))
  return [textOf(name), new Address(bytes, Math.floor(numberOf(port, 1, 65_535)))]
}
