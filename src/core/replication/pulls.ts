// Fetches state that does not fit into packets, over TCP streams: one question, one chunk
// (pull-answers.ts), and again while there is more.
//
// A pull waits for a chunk, applies it, or pauses after a refusal. Invariant: a feed that needs
// several chunks is applied only once it is complete. The sender may overwrite keys between two
// chunks, so a part alone would claim versions whose entries it lacks.

import { EMPTY } from '../base/bytes.ts'
import { dial } from '../kernel/port/dialling.ts'
import { isBy } from '../kernel/port/message-sender.ts'
import { drop } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import { noRecord, recordOf, recordsIn } from '../state/digest.ts'
import { hashOfKey, sixteenthBit, WHOLE_SPACE } from '../state/feed-hash.ts'
import { feedKeyOf, OWN_CHANNEL } from '../state/feed-id.ts'
import { CHUNKS_MAX, type Pull } from '../state/pulls.ts'
import { withoutAuthor } from '../wire/authors.ts'
import { encodeMessage, type StreamMessage } from '../wire/messages.ts'
import { FEEDS_HELD_MAX } from '../wire/state-limits.ts'
import { decodeStateMessage, encodePull, type StateChunk } from '../wire/state-messages.ts'
import type { Delta, FeedRecord } from '../wire/state-parts.ts'
import { acknowledge, isForUs, noteAcknowledgement } from './acknowledgements.ts'
import { NO_RANGE } from './deltas.ts'
import { findPartner, isSharing } from './partners.ts'
import type { Group } from './replication-state.ts'
import { applyChunk } from './slicing.ts'
import type { PullParts, StateFacts } from './state-parts.ts'
import { interruptPull } from './tasks.ts'

type Uses = Exclude<Group, 'ring'>

const USUAL_TIMES_MAX = 3

/** Fetches what this node lacks in some sixteenths of the space. False if it cannot begin now. */
export function startPull(
  parts: PullParts<Uses>,
  member: Member,
  pull: Omit<Pull, 'chunksLeft'>,
): boolean {
  const { pulls, overload } = parts.state
  if (overload.delaysPulls(parts.now)) return false
  pulls.endIfMoved(member.name, member.address)
  const hasBegun = pulls.begin(member.name, { ...pull, chunksLeft: CHUNKS_MAX }, parts.now)
  if (hasBegun) askForChunk(parts, member.name)
  return hasBegun
}

/** Continues the pulls that were interrupted. */
export function retryPulls(parts: PullParts<Uses>): void {
  for (const name of parts.state.pulls.takePaused()) askForChunk(parts, name)
}

function askForChunk(parts: PullParts<Uses>, name: string): void {
  const { pulls, overload } = parts.state
  const pull = pulls.of(name)
  const member = parts.members.find(name)
  if (!pull || isNeedless(parts, pull) || member?.isGone !== false || !isSharing(parts)) {
    pulls.end(name)
    return
  }
  // A duplicate only pauses, so that it takes over if the other pull stalls.
  const mustWait = overload.delaysPulls(parts.now) || pulls.isDuplicate(pull, parts.now)
  if (mustWait) return interruptPull(parts, name)
  const { inventory, refused = [] } = pull
  const held =
    inventory === undefined ? heldIn(parts, pull) : [...ownKeys(parts), ...inventory.records]
  // Of two records of one feed, the first counts.
  const records = [...refused, ...held].slice(0, FEEDS_HELD_MAX)
  const resume = pulls.resume(name, parts.now)
  const payload = encodePull({ name: parts.config.name, mask: pull.mask, records, resume })
  parts.counters.add('state_pulls_total')
  const withinMs = pullLimitMs(parts)
  const endQuestion = pulls.ask(name, { address: member.address, atMs: parts.now })
  const ended = (answer: StreamMessage | undefined) => {
    if (!endQuestion(parts.now, answer !== undefined)) return
    if (answer !== undefined) return receiveChunk(parts, name, answer)
    interruptPull(parts, name)
    parts.counters.add('state_pulls_failed_total')
  }
  const request = encodeMessage({ kind: 'userStream', payload })
  dial(parts, member.address, { kind: 'request', request, withinMs, ended }, withinMs)
}

/** Only one pull runs from each member. So one without an answer ends soon, unless recent ones were slow too. */
function pullLimitMs({ config, state, now }: StateFacts<'pull'>): number {
  const usualMs = Math.max(config.probeTimeoutMs, state.pulls.slowestMs.at(now))
  return Math.min(config.tcpTimeoutMs, USUAL_TIMES_MAX * usualMs)
}

/** Whether a full sync is going to fetch the rest anyway, or another one has finished first. */
function isNeedless({ state }: StateFacts<'pull'>, pull: Pull): boolean {
  if (state.isBehind) return pull.finished === undefined && pull.chunkMs !== undefined
  return pull.isOptional === true && pull.inventory !== undefined
}

function heldIn(
  { state, now }: StateFacts<'held'>,
  { mask, unknownOwners }: Pull,
): readonly FeedRecord[] {
  const refusedMax = unknownOwners === true ? 0 : FEEDS_HELD_MAX
  const records = recordsIn(state.store, WHOLE_SPACE, now, refusedMax)
  return records.filter(({ hash }) => (mask & sixteenthBit(hash)) !== 0)
}

/** A full sync asks for all shared keys, but only for the own keys that are missing. */
function ownKeys({ state, now }: StateFacts<'held'>): readonly FeedRecord[] {
  const feeds = state.store.feeds.filter(({ channel }) => channel === OWN_CHANNEL)
  return feeds.map((feed) => recordOf(feed, now))
}

/** Applies a chunk, then asks for the next one. */
function receiveChunk(parts: PullParts<Uses>, name: string, message: StreamMessage): void {
  const { pulls } = parts.state
  const payload = message.kind === 'userStream' ? message.payload : EMPTY
  const chunk = isBy(parts.members, name, payload)
    ? decodeStateMessage(withoutAuthor(payload, true))
    : 'stranger'
  if (typeof chunk === 'string' || chunk.kind !== 'chunk') {
    pulls.end(name)
    pulls.discard(name)
    return drop(parts, typeof chunk === 'string' ? chunk : 'type')
  }
  if (isForUs(parts, chunk.acknowledged)) noteAcknowledgement(parts, name, chunk.acknowledged)
  const pull = pulls.of(name)
  const complete = pulls.assemble(name, chunk, parts.now)
  if (pull === undefined || complete === undefined) return interruptPull(parts, name)
  const { inventory, spreads = false, unknownOwners = false } = pull
  const isListed = ({ channel }: Delta) => inventory !== undefined && channel !== OWN_CHANNEL
  for (const delta of complete) if (isListed(delta)) inventory?.add(delta)
  const others = complete.filter((delta) => !isListed(delta))
  const deltas = complete.map((delta) => (isListed(delta) ? { ...delta, ...NO_RANGE } : delta))
  const roomFor = inventory === undefined ? 'delta' : 'fullSync'
  const finished = () => goOn(parts, name, chunk, others)
  applyChunk(parts, { deltas, spreads, unknownOwners, roomFor }, finished)
}

/** Asks for the next chunk, if there is one. */
function goOn(
  parts: PullParts<Uses>,
  name: string,
  chunk: StateChunk,
  deltas: readonly Delta[],
): void {
  const { pulls } = parts.state
  const pull = pulls.end(name)
  if (pull === undefined) return
  // The writer of an announced value may wait for this.
  const hasWritten = pull.spreads === true && deltas.some((delta) => delta.name === name)
  const writer = hasWritten ? findPartner(parts, name) : undefined
  if (writer !== undefined) acknowledge(parts, writer)
  if (!chunk.more) {
    pulls.noteFinished(pull)
    pull.finished?.()
    for (const start of pulls.takeQueued()) start()
    return
  }
  const chunksLeft = pull.chunksLeft - 1
  if (chunk.deltas.length === 0 || chunksLeft === 0) return
  const refused = [...(pull.refused ?? []), ...refusedIn(parts, deltas)]
  pulls.begin(name, { ...pull, chunksLeft, refused, chunkMs: parts.now }, parts.now)
  askForChunk(parts, name)
}

/** Records that decline the feeds whose deltas were not accepted. Otherwise each chunk would repeat them. */
function refusedIn({ state }: StateFacts<'held'>, deltas: readonly Delta[]): readonly FeedRecord[] {
  return deltas.flatMap((delta) => {
    const key = feedKeyOf(delta)
    const feed = state.store.find(key)
    const isHeld = feed?.generation === delta.generation && feed.replica.base >= delta.upTo
    return isHeld ? [] : [noRecord(hashOfKey(key), true)]
  })
}
