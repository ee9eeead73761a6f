// The states of a link, and the steps between them.
//
//   from         a message waits   greetings complete   progress    stream lost
//   idle         connecting        working
//   connecting                     unproven             idle
//   unproven                       unproven             working     connecting
//   working                        working                          idle
//
// Progress is a receipt, a large frame, or an empty queue. A handshake alone is none: some networks pass
// greetings, and drop full-sized segments. So one wait lasts through `connecting` and `unproven`, and the link
// gives up when that wait is too long. A handshake may run in each of these states, since the member dials too.

import type { Millis } from '../../../core/index.ts'
import type { Connection } from './connection.ts'

/** The time in which messages wait without a working connection. */
export interface Outage {
  readonly sinceMs: Millis
  /** The streams that were opened for them. */
  dials: number
}

type State<Name, Stream, Wait> = {
  readonly name: Name
  readonly connection: Stream
  readonly outage: Wait
}

export type LinkState =
  /** There is no stream, and no message needs one. The session goes on. */
  | State<'idle', undefined, undefined>
  /** Messages wait for a stream: for its handshake, or for the pause before the next dial. */
  | State<'connecting', undefined, Outage>
  /** The waiting messages have a new stream, which has made no progress yet. */
  | State<'unproven', Connection, Outage>
  /** The stream has made progress, or no message has waited for it. */
  | State<'working', Connection, undefined>
  /** The link and its session are over for good. The next message creates another link. */
  | State<'ended', undefined, undefined>

export const IDLE: LinkState = { name: 'idle', connection: undefined, outage: undefined }
export const ENDED: LinkState = { name: 'ended', connection: undefined, outage: undefined }

/** A message needs a stream. */
export function afterDemand(state: LinkState, nowMs: Millis): LinkState {
  if (state.name !== 'idle') return state
  return { name: 'connecting', connection: undefined, outage: { sinceMs: nowMs, dials: 0 } }
}

/** A new connection replaces any earlier one. An ended link has no handshake, and so gets none. */
export function afterGreetings({ outage }: LinkState, connection: Connection): LinkState {
  return outage ? { name: 'unproven', connection, outage } : { name: 'working', connection, outage }
}

export function afterProgress(state: LinkState): LinkState {
  if (state.name === 'unproven') return { ...state, name: 'working', outage: undefined }
  return state.name === 'connecting' ? IDLE : state
}

/** Either side has closed the stream. */
export function afterLoss(state: LinkState): LinkState {
  if (state.name === 'unproven') return { ...state, name: 'connecting', connection: undefined }
  return state.name === 'working' ? IDLE : state
}
