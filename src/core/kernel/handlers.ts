// The two tables that connect inputs to code: `receive` for messages and `due` for timers. Entries
// only pass values on; the work is done in the imported files.

import type { Address } from '../base/address.ts'
import { withoutAuthor } from '../wire/authors.ts'
import type { Message } from '../wire/messages.ts'
import { receiveIndirectPing, receivePing } from './members/answering-pings.ts'
import { endCrashRound } from './members/crash-checks.ts'
import { gossipList } from './members/crash-lists.ts'
import { endTimeToRefute, takeCrashReport } from './members/crash-reports.ts'
import { awaitRestart } from './members/healing.ts'
import { judgeAlive } from './members/join-packets.ts'
import { sendHeldJoins } from './members/join-sending.ts'
import { joinTick, retrySeeds } from './members/joining.ts'
import { leaveEnded, sendLeave } from './members/leaving.ts'
import { ownNameConflictDue } from './members/own-name.ts'
import { earlyPushPull, healTick, pushPullTick } from './members/periodic-repair.ts'
import { endRound, probeIndirectly, probeTick } from './members/probing.ts'
import { ackTimedOut, receiveAck, receiveNack, relayNackDue } from './members/receiving-acks.ts'
import { refute, repeatRefutation } from './members/refuting.ts'
import { continueSweep } from './members/sweeps.ts'
import { compareTimedOut } from './members/table-comparison.ts'
import { continueMerging } from './members/table-merge.ts'
import { applyVerdict, type Origin } from './members/verdicts.ts'
import { type Parts, type Timer, tellServices } from './port/parts.ts'
import { closeQuestion } from './port/questions.ts'
import { gossipRound, limitsNews, sendEagerly } from './port/rumors.ts'
import { continueReading, streamTimedOut } from './streams.ts'
import type { Member } from './swim/member.ts'
import { receiveUser } from './user-messages.ts'

/** Where a message came from: the datagram's source address, and the member that sent it, if any. */
export interface Source {
  readonly from: Address
  readonly member: Member | undefined
  /** Size of that datagram. */
  readonly sizeBytes: number
}

type Receive = {
  readonly [K in Message['kind']]: (
    parts: Parts,
    message: Extract<Message, { kind: K }>,
    source: Source,
  ) => void
}

export const receive: Receive = {
  ping: (parts, ping, source) => receivePing(parts, ping, source),
  indirectPing: (parts, ask, { from }) => receiveIndirectPing(parts, ask, from),
  ack: (parts, ack, { from }) => receiveAck(parts, ack, from),
  nack: (parts, nack) => receiveNack(parts, nack),
  alive: (parts, alive, source) =>
    applyVerdict(parts, judgeAlive(parts, alive, source.from), alive.node, originOf(source)),
  suspect: (parts, suspect, source) => {
    repeatRefutation(parts, suspect, source.member)
    applyVerdict(
      parts,
      parts.membership.suspect(suspect, parts.now),
      suspect.node,
      originOf(source),
    )
  },
  dead: (parts, dead, source) => {
    if (takeCrashReport(parts, dead)) return
    applyVerdict(parts, parts.membership.dead(dead, parts.now), dead.node, originOf(source))
  },
  user: (parts, { payload }, source) => receiveUser(parts, withoutAuthor(payload), source),
}

function originOf({ member, from }: Source): Origin {
  return { how: 'packet', via: member?.name, from }
}

type DueTable = {
  readonly [K in Timer['kind']]: (
    parts: Parts,
    timer: Extract<Timer, { kind: K }>,
    dueMs: number,
  ) => void
}

export const due: DueTable = {
  'probe-tick': (parts, _timer, dueMs) => probeTick(parts, dueMs),
  'probe-direct': (parts) => probeIndirectly(parts),
  'probe-end': (parts) => endRound(parts),
  sweep: (parts) => continueSweep(parts),
  ack: (parts, { seqNo }) => ackTimedOut(parts, seqNo),
  nack: (parts, { seqNo }) => relayNackDue(parts, seqNo),
  suspicion: (parts, { name }) => suspicionEnded(parts, name),
  crash: (parts, { seqNo }) => endCrashRound(parts, seqNo),
  'crash-list': (parts) => gossipList(parts),
  restart: (parts, { name, tries }) => awaitRestart(parts, name, tries),
  'own-name-conflict': (parts) => ownNameConflictDue(parts),
  refute: (parts) => {
    const { unanswered } = parts
    if (unanswered !== undefined) refute(parts, unanswered.incarnation, unanswered.by)
  },
  gossip: (parts) => gossipRound(parts),
  eager: (parts, { urgency }) => sendEagerly(parts, urgency),
  'push-pull': (parts) => pushPullTick(parts),
  compare: (parts, { name }) => compareTimedOut(parts, name),
  'early-push-pull': (parts) => earlyPushPull(parts),
  'join-batch': (parts) => sendHeldJoins(parts),
  heal: (parts) => healTick(parts),
  seeds: (parts) => retrySeeds(parts),
  join: (parts) => joinTick(parts),
  stream: (parts, { stream }) => streamTimedOut(parts, stream),
  'stream-hard': (parts, { stream }) => streamTimedOut(parts, stream),
  work: (parts) => {
    continueReading(parts)
    continueMerging(parts)
    tellServices(parts, { kind: 'work' })
  },
  leave: (parts) => {
    sendLeave(parts)
    leaveEnded(parts, { kind: 'timeout' })
  },
  question: (parts, { id }) => closeQuestion(parts, id),
  service: (_parts, { run }) => run(),
}

/** Declares a member dead that has not refuted its suspicion in time. */
function suspicionEnded(parts: Parts, name: string): void {
  const member = parts.members.find(name)
  if (member?.suspicion === undefined) return
  const heldMs = parts.now - member.suspicion.startMs
  // The refutation may wait in this node's own input. Small clusters keep their stated times of detection.
  if (heldMs < parts.awareness.graceMs(parts.now) && limitsNews(parts)) {
    const atMs = parts.now + parts.config.probeIntervalMs
    return parts.timers.set(`suspicion:${name}`, atMs, { kind: 'suspicion', name })
  }
  const { incarnation, suspicion } = member
  if (suspicion.report?.incarnation === incarnation)
    return endTimeToRefute(parts, member, suspicion.report)
  const from = parts.members.self.name
  parts.evidenceLog.add(name, { kind: 'dead', atMs: parts.now, by: from, incarnation, heldMs })
  const accusation = { node: name, incarnation, from }
  const verdict = parts.membership.dead(accusation, parts.now, { isOwn: true })
  applyVerdict(parts, verdict, name, { how: 'own' })
}
