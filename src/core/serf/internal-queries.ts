// Answers the queries that Serf's agents ask each other. The most important one is a vote about a
// name that two agents claim.

import { decodeUtf8Lossy } from '../base/text.ts'
import { viewOf } from '../kernel/port/views.ts'
import type { SerfQuery } from '../wire/serf-messages.ts'
import { encodeConflictResponse } from '../wire/serf-queries.ts'
import { answerAboutKeys } from './keys.ts'
import type { SerfStatus } from './members.ts'
import type { SerfParts } from './serf-data.ts'

const CONFLICT = '_serf_conflict'

/** The payload of our answer; undefined if we have none. */
export function answerOf(parts: SerfParts, query: SerfQuery): Uint8Array | undefined {
  if (query.name === CONFLICT) return vote(parts, decodeUtf8Lossy(query.payload))
  return answerAboutKeys(parts.wire.keyring, query)
}

/** True if an agent asks about its own name, which another agent claims too. */
export function isOwnConflict({ name, payload, sourceNode }: SerfQuery): boolean {
  return name === CONFLICT && decodeUtf8Lossy(payload) === sourceNode
}

const STATUS_NUMBER: Readonly<Record<SerfStatus, number>> = {
  alive: 1,
  leaving: 2,
  left: 3,
  failed: 4,
}

/**
 * Our vote about a name: the member that we know by it. The agent whose address gets most votes
 * stays. The other one shuts itself down, and so does one without votes. Only the address counts,
 * so tags are left out, and every vote fits.
 */
function vote(
  { config, members, departed, serf }: SerfParts,
  name: string,
): Uint8Array | undefined {
  if (name === config.name) return undefined
  const row = members.find(name)
  const known = row === undefined ? departed.find(name) : viewOf(row)
  const status = serf.members.statusOf(name)
  if (known === undefined || status === undefined) return encodeConflictResponse(undefined)
  const [protocolMin = 0, protocolMax = 0, protocolCur = 0, ...delegate] = known.versions
  const [delegateMin = 0, delegateMax = 0, delegateCur = 0] = delegate
  return encodeConflictResponse({
    name,
    addr: known.address.ip,
    port: known.address.port,
    tags: new Map(),
    status: STATUS_NUMBER[status],
    protocolMin,
    protocolMax,
    protocolCur,
    delegateMin,
    delegateMax,
    delegateCur,
  })
}
