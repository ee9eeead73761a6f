// The data that a node keeps for the Serf agents in its cluster. Unused with another application.

import { TokenBucket } from '../base/token-bucket.ts'
import type { EventParts } from '../events/event-parts.ts'
import { SerfMembers } from './members.ts'
import { QueryLog } from './query-log.ts'

/** Serf's push/pull carries events, so this service builds on theirs. */
export interface SerfParts extends EventParts {
  readonly serf: SerfSide
}

export interface SerfSide {
  readonly members: SerfMembers
  readonly queries: QueryLog
  /** Limits the queries that are handled: filters cost time, and answers cost packets. */
  readonly answers: TokenBucket
  /** Limits votes to an address that no member has, since a query may name any address. */
  readonly votesForStrangers: TokenBucket
  /** Events before this time are from before we joined; undefined until the first push/pull. */
  eventsFrom: bigint | undefined
}

const ANSWERS_BURST = 200
const ANSWERS_PER_SECOND = 100
const STRANGER_VOTES_BURST = 4
const STRANGER_VOTES_PER_SECOND = 0.1

export function makeSerfSide(name: string): SerfSide {
  return {
    members: new SerfMembers(name),
    queries: new QueryLog(),
    answers: new TokenBucket(ANSWERS_BURST, ANSWERS_PER_SECOND),
    votesForStrangers: new TokenBucket(STRANGER_VOTES_BURST, STRANGER_VOTES_PER_SECOND),
    eventsFrom: undefined,
  }
}
