// Spreads news. A write reaches each member once, from its writer or along a tree (write-tree.ts), and
// ring.ts repairs losses. A write that fits no packet is announced by gossip, and members fetch it.
// docs/internals/decisions/0010-writers-tell-all.md has the reasons.
//
// A received delta is news or an echo. Invariant: outside the tree, only news is passed on, so copies that
// cross do not multiply. An echo confirms that its sender has the delta.

import type { Member } from '../kernel/swim/member.ts'
import { compare, recordOf } from '../state/digest.ts'
import { sixteenthBit } from '../state/feed-hash.ts'
import { feedKeyOf, SHARED_CHANNEL } from '../state/feed-id.ts'
import { bytesOf, type StateRumorItem } from '../state/rumor-pool.ts'
import { encodeRumor, LAST_LEVEL, type StateRumor } from '../wire/state-messages.ts'
import type { Delta } from '../wire/state-parts.ts'
import { applyDelta } from './deltas.ts'
import { findPartner, isSharing, partnerTest, ringNeighbours } from './partners.ts'
import { startPull } from './pulls.ts'
import type { Group } from './replication-state.ts'
import { keepForNeighbours, offer, oweReceipts, receiveReceipts, sendReceipts } from './ring.ts'
import { itemOf, queueUnsent, sendState } from './rumor-packets.ts'
import type { LocalParts, PacketParts, PullParts, StateFacts } from './state-parts.ts'
import { expectSpread, expectTask, runIfDue } from './tasks.ts'
import { answerWants, isHeld, noteDelta } from './wants.ts'
import { relay, sendUnsent } from './write-tree.ts'

type Uses = Group

/** Random members that get gossip, besides the neighbours on the ring. */
const FANOUT = 2
/** Most versions of large feeds in one message. */
const HAVES_MAX = 8
/** The shortest time between two announcements of a feed. */
const AGAIN_MIN_MS = 20
/** Time until the next try if the window is full and no receipt comes. */
const RATIONED_MS = 50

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
  keepForNeighbours(parts, sendUnsent(parts, near))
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
  if (rumor.wants) return answerWants(parts, rumor, member)
  if (rumor.deltas.length > 0) receiveDeltas(parts, rumor, member)
  if (rumor.toAll) {
    receiveReceipts(parts, rumor, member)
    // A timer could wait long in a busy process.
    if (rumor.haves.length > 0 && parts.state.rumors.unsent.length > 0)
      keepForNeighbours(parts, sendUnsent(parts, ringNeighbours(parts)))
    return runIfDue(parts, 'want')
  }
  for (const have of rumor.haves) {
    const held = parts.state.store.at(have.hash)
    const weLack = held === undefined || compare(held, have).weLack
    if (weLack) startPull(parts, member, { mask: sixteenthBit(have.hash), spreads: true })
  }
}

function receiveDeltas(parts: PacketParts<Uses>, rumor: StateRumor, member: Member): void {
  const isFromTree = rumor.level !== undefined
  const news = rumor.deltas.flatMap((delta) => take(parts, delta, member, isFromTree) ?? [])
  const near = ringNeighbours(parts)
  const feeds = rumor.deltas.map(feedKeyOf)
  const served = answerWriter(parts, rumor, feeds)
  const owed = near.filter((one) => one !== served && (news.length > 0 || one === member))
  oweReceipts(parts, owed, feeds, bytesOf(news))
  if (!parts.members.self.isLeaf) {
    keepForNeighbours(parts, news)
    const isFromWriter = rumor.toAll && news.every(({ delta }) => delta.name === member.name)
    if (isFromTree) relay(parts, withOvertaken(parts, news, rumor), rumor)
    else if (news.length > 0 && !isFromWriter) gossip(parts, news, near)
  }
}

/** Acknowledges the deltas if their writer asks for that. Returns the writer if it got a receipt, and so needs no other. */
function answerWriter(
  parts: PacketParts<Uses>,
  { asks, asksReceiver, deltas }: StateRumor,
  feeds: readonly string[],
): Member | undefined {
  const writer = asks || asksReceiver ? findPartner(parts, deltas[0]?.name ?? '') : undefined
  if (writer === undefined || !parts.members.canReach(writer)) return undefined
  sendReceipts(parts, writer, new Set(feeds))
  return writer
}

/** Adds the deltas that this node already had by a copy. Its subtree still waits for them. */
function withOvertaken(
  parts: StateFacts<'held' | 'push'>,
  news: readonly StateRumorItem[],
  { deltas, level }: StateRumor,
): readonly StateRumorItem[] {
  if (news.length === deltas.length || level === LAST_LEVEL) return news
  return deltas.flatMap((delta) => (isHeld(parts, delta) ? (itemOf(parts, delta) ?? []) : []))
}

/** Applies a delta. Returns it if it is news that this node can pass on. */
function take(
  parts: LocalParts<Uses>,
  delta: Delta,
  from: Member,
  isFromTree: boolean,
): StateRumorItem | undefined {
  const isNews = applyDelta(parts, delta)
  parts.counters.add(isNews ? 'state_rumors_new_total' : 'state_rumors_repeated_total')
  const shared = isNews ? 'state_rumors_shared_new_total' : 'state_rumors_shared_repeated_total'
  if (delta.channel === SHARED_CHANNEL) parts.counters.add(shared)
  const holders = noteDelta(parts, delta, isFromTree)
  if (!isNews) return void parts.state.rumors.echo(delta, from.name)
  const item = itemOf(parts, delta, from.name)
  if (item === undefined) expectTask(parts, 'spread', parts.now)
  for (const name of holders) item?.reached.confirm(name)
  return item
}

/**
 * The tree has not brought this news, so other members may lack it as well.
 * Each packet causes four more, so beyond a budget the news waits for the ring, which offers many deltas at once.
 */
function gossip(
  parts: PacketParts<Uses>,
  news: readonly StateRumorItem[],
  near: readonly Member[],
): void {
  if (!parts.state.gossips.spend(parts.now))
    return parts.counters.add('state_rumors_rationed_total', news.length)
  for (const receiver of withRandomOnes(parts, near)) {
    const { name } = receiver
    const items = news.filter(({ reached, delta }) => !reached.has(name) && delta.name !== name)
    offer(parts, receiver, items, false)
  }
}
