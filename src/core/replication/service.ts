// Replicated state as a service of the kernel. handlers.ts connects its messages and timers to their
// code.

import { end, limitSilence, WHOLE_MS, write } from '../kernel/port/dialling.ts'
import type { MemberChange, News } from '../kernel/port/news.ts'
import { DONE, done, drop, type Service } from '../kernel/port/parts.ts'
import type { Exchange } from '../kernel/tables/open-streams.ts'
import { NEWER_MS, prolongStart } from '../majority/ages.ts'
import { majorityOf } from '../majority/majority.ts'
import { isStateMessage } from '../wire/state-messages.ts'
import { catchUp } from './catching-up.ts'
import { reactToMember, removeCounted, showAgeIfOlder } from './counted-members.ts'
import { restore, restoreFeeds, writeFeeds } from './disk-records.ts'
import { generationBegun } from './generations.ts'
import { handOver } from './handing-over.ts'
import { receiveState } from './handlers.ts'
import { awaitMark, flushWrites, ownMarks, settleMarks } from './marks.ts'
import { deleteOwn, setOwn } from './own-keys.ts'
import { answerPull } from './pull-answers.ts'
import { settleQuorums } from './quorum.ts'
import { defineCustom, putShared } from './shared-writes.ts'
import { continueApplying } from './slicing.ts'
import type { StateParts } from './state-parts.ts'
import { absorb } from './stored-copies.ts'
import { noteJoin, wakeFeeds } from './sync-schedule.ts'
import { expectSyncWith, hurryAwaited, noteOverload, runIfDue } from './tasks.ts'
import { dropOwnKeys } from './unknown-members.ts'
import { retryAllEarlyFeeds, setWall } from './wall-clock.ts'
export const stateService = {
  commands: {
    restore(parts, { kept }, id) {
      restore(parts, kept)
      done(parts, id, DONE)
    },
    'state-absorb': absorb,
    life(parts, { generation }, id) {
      generationBegun(parts, generation)
      done(parts, id, DONE)
    },
    'state-set': setOwn,
    'state-put': putShared,
    'state-define': defineCustom,
    'state-delete': deleteOwn,
    'state-hurry'(parts, { isInTurn, isAlone }, id) {
      hurryAwaited(parts, isInTurn)
      if (isAlone) runIfDue(parts, 'spread')
      done(parts, id, DONE)
    },
    'state-sync': catchUp,
    'state-await': awaitMark,
    'state-flush': flushWrites,
    'state-hand-over'(parts, { timeoutMs }, id) {
      if (parts.state.handover === undefined) handOver(parts, timeoutMs)
      done(parts, id, DONE)
    },
  },
  facts: {
    writeMarks: (parts) => ownMarks(parts, 'marked'),
    isMajority: ({ state: { counted } }) => counted.living.size >= majorityOf(counted.size),
  },
  observe,
  remove: removeCounted,

  receive(parts, payload, from) {
    if (!isStateMessage(payload)) return false
    receiveState(parts, payload, from)
    return true
  },

  serve(parts, exchange, payload) {
    if (!isStateMessage(payload)) return false
    give(parts, exchange, payload)
    return true
  },

  leave(parts, { phase, timeoutMs, next }) {
    const untilMs = parts.now + timeoutMs
    if (phase === 'drain') next(timeoutMs)
    else handOver(parts, timeoutMs, () => next(untilMs - parts.now))
  },
} satisfies Service<StateParts>

function observe(parts: StateParts, news: News): void {
  switch (news.kind) {
    case 'step-ended':
      settleMarks(parts)
      return writeFeeds(parts)
    case 'tick':
      return noteOverload(parts, news.lagMs)
    case 'work':
      return continueApplying(parts)
    case 'wall':
      setWall(parts, news.offsetMs)
      return retryAllEarlyFeeds(parts)
    case 'starting':
      parts.state.startedMs = parts.now
      return
    case 'started':
      return restoreFeeds(parts)
    case 'member-changed':
      return memberChanged(parts, news)
    case 'member-forgotten':
      return dropOwnKeys(parts, news.name)
    case 'join-served':
      return noteJoin(parts)
    case 'join-flood':
      return prolongStart(parts)
    case 'seed-slow':
      return prolongStart(parts, NEWER_MS)
    case 'table-merged':
      if (news.merge.quiet) parts.state.joinedMs ??= parts.now
      if (news.merge.hasJoins) showAgeIfOlder(parts)
  }
}

function memberChanged(parts: StateParts, news: MemberChange): void {
  const { change, member, goneSinceMs, isFromTable } = news
  if (change !== 'suspect') reactToMember(parts, change, member)
  if (member.isGone) settleQuorums(parts, parts.state.waits)
  if (change !== 'join') return
  // This may be a new process, which holds nothing of what its name has acknowledged.
  for (const own of [parts.state.owned, parts.state.shared]) own?.forget(member.name)
  // A table counts as a whole: its first rows alone would look like a small, slowly growing cluster.
  if (!isFromTable) showAgeIfOlder(parts)
  if (goneSinceMs !== undefined) wakeFeeds(parts, goneSinceMs)
  expectSyncWith(parts, member)
}

/**
 * Answers a pull of replicated state. The asker closes the stream; until then, the written bytes
 * may still be in our memory.
 */
function give(parts: StateParts, exchange: Exchange, payload: Uint8Array): void {
  const { stream } = exchange
  const given = answerPull(parts, payload)
  if (typeof given === 'string') {
    drop(parts, given)
    return end(parts, stream)
  }
  const before = parts.state.answeredPulls.begin(given.to, stream)
  if (before !== undefined) end(parts, before)
  exchange.onEnd = () => parts.state.answeredPulls.end(stream)
  write(parts, exchange, given.answer, given.isRaw)
  limitSilence(parts, stream, WHOLE_MS)
}
