// Spreads news. A write reaches each member once, from its writer or along a tree (write-tree.ts), and
// ring.ts repairs losses. A write that fits no packet is announced by gossip, and members fetch it.
// docs/internals/decisions/0010-writers-tell-all.md has the reasons.
//
// A received delta is news or an echo. Invariant: only news is passed on, so copies that cross on the
// tree and the ring do not multiply. An echo confirms that its sender has the delta.

import type { Member } from '../kernel/swim/member.ts'
import { compare, recordOf } from '../state/digest.ts'
import { SHARED_CHANNEL } from '../state/feed-id.ts'
import { sixteenthBit } from '../state/place.ts'
import type { StateRumorItem } from '../state/rumor-pool.ts'
import { encodeRumor, type StateRumor } from '../wire/state-messages.ts'
import type { Delta } from '../wire/state-parts.ts'
import { acknowledge } from './anti-entropy.ts'
import { applyDelta } from './deltas.ts'
import { findPartner, isSharing, partnerTest } from './partners.ts'
import { startPull } from './pulls.ts'
import type { Group } from './replication-state.ts'
import {
  keepForNeighbours,
  oweReceipts,
  receiveReceipts,
  ringNeighbours,
  sendCopies,
} from './ring.ts'
import { itemOf, queueUnsent, sendState } from './rumor-packets.ts'
import type { LocalParts, PacketParts, PullParts, StateFacts } from './state-parts.ts'
import { expectSpread, expectTask } from './tasks.ts'
import { relay, sendUnsent } from './write-tree.ts'

type Uses = Group

/** Random members that get gossip, besides the neighbours on the ring. */
const FANOUT = 2
/** Most versions of large feeds in one message. */
const HAVES_MAX = 8
/** The shortest time between two announcements of a feed. */
const AGAIN_MIN_MS = 20
/** Time until the next try if the budget is used up. */
const RATIONED_MS = 5
/** After a repair, further losses are expected for this time. */
const LOSSY_MS = 500

// ---- sending ------------------------------------------------------------------------------

/** Sends our writes, and announces large ones. */
export function spreadNews(parts: PacketParts<Uses>): void {
  const { state, now } = parts
  const { rumors } = state
  state.spreadMs = now
  for (const owned of [state.owned, state.shared]) {
    if (owned?.pace.take(now)) queueUnsent(parts, owned)
    else if (owned !== undefined) expectSpread(parts, owned)
  }
  const near = isSharing(parts) ? ringNeighbours(parts) : []
  // Members that join later get the news by anti-entropy.
  if (near.length === 0) return rumors.clear()
  keepForNeighbours(parts, sendUnsent(parts, near), near)
  announce(parts, near)
  if (rumors.unsent.length === 0) return
  parts.counters.add('state_rumors_rationed_total')
  expectTask(parts, 'spread', now + RATIONED_MS)
}

/** Announces the feeds again that were not announced often enough. */
export function announceAgain(parts: PacketParts<'held' | 'push'>): void {
  if (isSharing(parts)) announce(parts, [])
}

function announce(parts: PacketParts<'held' | 'push'>, near: readonly Member[]): void {
  const { state, members, config, now } = parts
  const feeds = state.rumors.feeds.slice(0, HAVES_MAX)
  if (feeds.length === 0) return
  const haves = state.store.findAll(feeds).map((feed) => recordOf(feed, now))
  const receivers = withRandomOnes(parts, near)
  for (const receiver of receivers) sendState(parts, receiver, encodeRumor([], haves))
  state.rumors.countAnnouncements(
    feeds,
    Math.max(1, receivers.length),
    Math.ceil(Math.log(members.size)) + 2,
  )
  expectTask(parts, 'announce', now + Math.max(AGAIN_MIN_MS, config.gossipIntervalMs))
}

function withRandomOnes(parts: StateFacts, near: readonly Member[]): readonly Member[] {
  const isPartner = partnerTest(parts)
  return [...near, ...parts.members.pick(FANOUT, (one) => isPartner(one) && !near.includes(one))]
}

// ---- receiving ----------------------------------------------------------------------------

/** Applies news, passes it on, and fetches what is too large for a packet. */
export function receiveRumor(parts: PullParts<Uses>, rumor: StateRumor, member: Member): void {
  const news = rumor.deltas.flatMap((delta) => take(parts, delta, member) ?? [])
  // A copy has only overtaken the tree, so that was no loss.
  if (rumor.level !== undefined && news.length < rumor.deltas.length)
    parts.state.lossyUntilMs = parts.now
  const near = ringNeighbours(parts)
  if (news.length > 0 && !parts.members.self.isLeaf) {
    keepForNeighbours(parts, news, near)
    const isFromWriter = rumor.toAll && news.every(({ delta }) => delta.name === member.name)
    if (rumor.level !== undefined || isFromWriter) relay(parts, news, rumor)
    else gossip(parts, news, near)
  } else if (news.length > 0) for (const one of near) oweReceipts(parts, one, rumor.deltas)
  if (near.includes(member)) oweReceipts(parts, member, rumor.deltas)
  const writer = rumor.asks ? findPartner(parts, rumor.deltas[0]?.name ?? '') : undefined
  if (writer !== undefined && parts.members.canReach(writer)) acknowledge(parts, writer)
  if (rumor.toAll) return receiveReceipts(parts, rumor, member)
  for (const have of rumor.haves) {
    const held = parts.state.store.at(have.place)
    const weLack = held === undefined || compare(held, have).weLack
    if (weLack) startPull(parts, member, { mask: sixteenthBit(have.place), spreads: true })
  }
}

/** Applies a delta. Returns it if it is news that this node can pass on. */
function take(parts: LocalParts<Uses>, delta: Delta, from: Member): StateRumorItem | undefined {
  const isNews = applyDelta(parts, delta)
  parts.counters.add(isNews ? 'state_rumors_new_total' : 'state_rumors_repeated_total')
  const shared = isNews ? 'state_rumors_shared_new_total' : 'state_rumors_shared_repeated_total'
  if (delta.channel === SHARED_CHANNEL) parts.counters.add(shared)
  if (!isNews) return void parts.state.rumors.echo(delta, from.name)
  const item = itemOf(parts, delta, from.name)
  if (item === undefined) expectTask(parts, 'spread', parts.now)
  return item
}

/** The tree has not brought this news, so other members may lack it as well. Earlier releases have no tree. */
function gossip(
  parts: PacketParts<'ring'>,
  news: readonly StateRumorItem[],
  near: readonly Member[],
): void {
  parts.state.lossyUntilMs = parts.now + LOSSY_MS
  for (const receiver of withRandomOnes(parts, near)) {
    const { name } = receiver
    const items = news.filter(({ reached, delta }) => !reached.has(name) && delta.name !== name)
    sendCopies(parts, receiver, items, [], false)
  }
}
