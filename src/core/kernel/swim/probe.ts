// The state of one probe round (SWIM §4.1, memberlist `probeNode`): a direct ping, then relays and
// a stream. The caller sends, sets timers and judges the member.

import type { Member } from './member.ts'

export type StreamOutcome =
  | 'pending'
  | 'refused'
  | 'timeout'
  | 'unreachable'
  | 'reset'
  | 'answered'
  /** Connected, but no answer came: the process hangs. */
  | 'silent'
  | 'garbage'

export class ProbeRound {
  readonly member: Member
  /** The incarnation when the round began. A suspicion names this one. */
  readonly incarnation: number
  readonly seqNo: number
  readonly startMs: number
  readonly endMs: number
  /** Members asked to ping for us; empty while only the direct ping is out. */
  relays: readonly string[] = []
  /** How many of them send a nack if they get no answer. */
  nacksExpected = 0
  nacks = 0
  /** The outcome of the ping over a stream; undefined if none was sent. */
  stream: StreamOutcome | undefined = undefined
  /** When relays were asked: after the direct timeout, or when the ping could not be sent. */
  indirectMs: number | undefined = undefined
  /** Another host that sent an ack. The stream decides whether it belongs to the member. */
  otherHost: string | undefined = undefined
  /** When the ping over a stream ended. */
  streamMs: number | undefined = undefined

  constructor(member: Member, seqNo: number, startMs: number, endMs: number) {
    this.member = member
    this.incarnation = member.incarnation
    this.seqNo = seqNo
    this.startMs = startMs
    this.endMs = endMs
  }

  /** The round ended before nacks could arrive, so missing ones say nothing about our health. */
  isCutShort = false
  /** All pings were sent again after a pause of this process. */
  isRepeated = false

  get isIndirect(): boolean {
    return this.indirectMs !== undefined
  }

  /** How much this failed round raises our health score (Lifeguard §4.1). */
  get missedNacks(): number {
    if (this.isCutShort) return 0
    return this.nacksExpected > 0 ? Math.max(0, this.nacksExpected - this.nacks) : 1
  }
}
