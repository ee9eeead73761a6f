// Write marks: names the writes of this node for the receivers of its messages and the next holders of its locks,
// and waits until the writes of such a mark are here.
//
// Those writes are usually on their way, so a wait fetches nothing at first. It then asks the member that brought the
// mark, a random one, and the writer, in turn. Invariant: a wait ends once: with the writes, at its limit, or when
// this node has refused them. The limit also takes a number of rounds, so a block of this process does not use it up.

import type { Command, CommandId, Millis, Outcome } from '../contract/io.ts'
import type { MarkScope } from '../contract/state-io.ts'
import { DONE, done } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import { hashOfKey, sixteenthBit } from '../state/feed-hash.ts'
import { feedKeyOf } from '../state/feed-id.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import { isPage } from '../state/room.ts'
import type { MarkWait } from '../state/waits.ts'
import type { WriteMark } from '../wire/write-marks.ts'
import { compareWith } from './anti-entropy.ts'
import { findPartner, partnerTest } from './partners.ts'
import { startPull } from './pulls.ts'
import type { Group } from './replication-state.ts'
import { spreadNews } from './rumors.ts'
import type { LocalParts, PacketParts, PullParts, StateFacts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

/** A wait fetches after this time and a round trip. Each further pause is twice as long, up to a limit. */
const FIRST_PAUSE_MS = 10
const PAUSE_MS_MAX = 250
const ROUNDS_MIN = 8
/** A member that restarts under its name may have begun a feed since the one that is wanted. */
const RUNS_MAX = 2

type Given<Kind> = Extract<Command, { kind: Kind }>

// ---- naming writes --------------------------------------------------------------------------

export function ownMarks({ state }: StateFacts<'own'>, scope: MarkScope): readonly WriteMark[] {
  return [state.owned, state.shared].flatMap((own) => {
    if (own === undefined || own.versions[scope] === 0) return []
    const { name, channel, generation } = own.feed
    return { name, channel, generation, version: own.versions[scope] }
  })
}

/** A number that changes with `ownMarks`, and is 0 without any. Each message reads it, so it allocates nothing. */
export function marksCount({ state }: StateFacts<'own'>, scope: MarkScope): number {
  return countOf(state.owned, scope) + countOf(state.shared, scope)
}

function countOf(own: OwnFeed | undefined, scope: MarkScope): number {
  return own === undefined || own.versions[scope] === 0
    ? 0
    : own.feed.generation + own.versions[scope]
}

/** The shared writes that this node holds of the last runs of a member. The first version of a feed is no write. */
export function heldMarks({ state }: StateFacts<'held'>, name: string): readonly WriteMark[] {
  const feeds = state.store.feedsOf(name).filter(({ replica }) => replica.base > 1)
  return feeds.slice(-RUNS_MAX).map(({ channel, generation, replica }) => {
    return { name, channel, generation, version: replica.base }
  })
}

export function isHeldBy({ state }: StateFacts<'own'>, name: string, mark: WriteMark): boolean {
  const own = state.ownFeed(mark.channel)
  return own?.feed.generation === mark.generation && own.heldBy(name) >= mark.version
}

/** Sends marked writes in this step, since the process may block before its next tick. */
export function flushWrites(
  parts: PacketParts<Group>,
  { scope }: Given<'state-flush'>,
  id: CommandId,
): void {
  const unsent = [parts.state.owned, parts.state.shared].filter((own) => own?.hasUnsent)
  if (scope === 'written') for (const own of unsent) own?.pace.hurry(parts.now)
  if (unsent.some((own) => own !== undefined && own.pace.dueMs <= parts.now)) spreadNews(parts)
  done(parts, id, DONE)
}

// ---- dating writes --------------------------------------------------------------------------

export function arrivalOf({ state }: StateFacts<'held'>, key: string, mark: WriteMark) {
  const entry = state.store.find(feedKeyOf(mark))?.replica.find(key)
  return entry?.version === mark.version ? entry.arrivedMs : undefined
}

/** Packets overtake each other, so the lowest version need not be the first. No mark counts presence. */
export function arrivalBehind({ state }: StateFacts<'held'>, mark: WriteMark): Millis {
  const entries = state.store.find(feedKeyOf(mark))?.replica.above(mark.version) ?? []
  let firstMs = Number.POSITIVE_INFINITY
  for (const { arrivedMs, key } of entries) if (!isPage(key)) firstMs = Math.min(firstMs, arrivedMs)
  return firstMs
}

// ---- waiting for writes ---------------------------------------------------------------------

/** A later generation of own keys replaces all earlier ones. */
export function holdsMark({ state }: StateFacts<'held'>, mark: WriteMark): boolean {
  const feed = state.store.find(feedKeyOf(mark))
  if (feed?.generation === mark.generation) return feed.replica.base >= mark.version
  return feed !== undefined && feed.generation > mark.generation
}

export function awaitMark(
  parts: LocalParts<'held' | 'waits'>,
  { mark, from, timeoutMs }: Given<'state-await'>,
  id: CommandId,
): void {
  const fetchMs = parts.now + pauseMs(parts, from, 0)
  const untilMs = parts.now + timeoutMs
  parts.state.markWaits.add({ id, mark, from, untilMs, fetchMs, rounds: 0 })
  expectTask(parts, 'marks', fetchMs)
}

/** Ends the waits that this step has decided. */
export function settleMarks(parts: LocalParts<'held' | 'waits' | 'skew'>): void {
  const { markWaits } = parts.state
  if (markWaits.size === 0) return
  for (const wait of markWaits) {
    const outcome = outcomeOf(parts, wait)
    if (outcome !== undefined && markWaits.delete(wait)) done(parts, wait.id, outcome)
  }
}

function outcomeOf(parts: StateFacts<'held' | 'skew'>, wait: MarkWait): Outcome | undefined {
  if (holdsMark(parts, wait.mark)) return DONE
  if (isRefused(parts, feedKeyOf(wait.mark))) return { kind: 'full' }
  return parts.now >= wait.untilMs && wait.rounds >= ROUNDS_MIN ? { kind: 'timeout' } : undefined
}

/** Whether a feed has no room here, or stamps in the future. Both have warnings of their own. */
function isRefused({ state, now }: StateFacts<'held' | 'skew'>, key: string): boolean {
  if (state.earlyFeeds.has(key)) return true
  if (!state.store.isShort(now)) return false
  const feed = state.store.find(key)
  return feed === undefined ? state.store.isUnwanted(hashOfKey(key), now) : feed.fullUntilMs > now
}

/** Fetches the feeds of the waits that are due, each once. */
export function fetchMarked(parts: PullParts<Exclude<Group, 'ring'>>): void {
  const fetched = new Set<string>()
  for (const wait of parts.state.markWaits) {
    if (wait.fetchMs <= parts.now) {
      const key = feedKeyOf(wait.mark)
      const source = fetched.has(key) ? undefined : sourceOf(parts, wait)
      fetched.add(key)
      if (source !== undefined) fetchFeed(parts, source, key, wait.rounds)
      wait.fetchMs = parts.now + pauseMs(parts, wait.from, ++wait.rounds)
    }
    expectTask(parts, 'marks', wait.fetchMs)
  }
}

/** A comparison needs no stream, and starts a full sync if this node has missed forgotten deletions. */
function fetchFeed(
  parts: PullParts<Exclude<Group, 'ring'>>,
  source: Member,
  key: string,
  rounds: number,
): void {
  const pull = { mask: sixteenthBit(hashOfKey(key)), unknownOwners: true }
  if (!startPull(parts, source, pull) || rounds > 0) compareWith(parts, source, 'all')
}

function sourceOf(parts: StateFacts, { from, mark, rounds }: MarkWait): Member | undefined {
  const isPartner = partnerTest(parts)
  const isSource = (member: Member) => isPartner(member) && parts.members.canReach(member)
  const named = findPartner(parts, [from, '', mark.name][rounds % 3] ?? '')
  return named !== undefined && isSource(named) ? named : parts.members.pick(1, isSource)[0]
}

function pauseMs(parts: StateFacts, from: string, rounds: number): number {
  const rttMs = findPartner(parts, from)?.rttMs ?? 0
  const pauseMs = Math.min(PAUSE_MS_MAX, FIRST_PAUSE_MS * 2 ** rounds + rttMs)
  // A node that is behind may not have read the writes yet. Fetches would keep it behind.
  return pauseMs + parts.awareness.graceMs(parts.now)
}
