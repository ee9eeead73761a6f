// Sends a published message to a member over its link. While the member's list is unknown, the message
// is held. Its caller then waits only if that member is likely to subscribe.
//
// A member whose meta names the topic is awaited. One that joins after this node began to want lists sends
// its own before its `subscribe` resolves, so it costs nothing else. The meta of any other member may still
// be on its way, although `subscribe` has resolved. So these get a few round trips to answer, and then their
// witnesses decide. Otherwise a script that publishes and exits would lose its message, without a gap.

import type { MemberView, Millis } from '../../../core/index.ts'
import { SteppedWait } from '../../base/async/stepped-wait.ts'
import { IGNORED, type Settle } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { reasonOf } from '../../network/links/errors.ts'
import type { Parcel } from '../../network/links/parcel.ts'
import type { SessionEnd } from '../../network/links/session.ts'
import type { LargeMessages } from '../large-events/large-messages.ts'
import type { Outbound } from '../messages/backlogs.ts'
import type { Sender } from '../messages/sender.ts'
import type { MessageWarnings } from '../messages/warnings.ts'
import type { Detour } from './detour.ts'
import type { Peer } from './peer.ts'
import type { Peers } from './peers.ts'
import type { Publication } from './publish-log.ts'
import { filterOfTopics, hintsAt } from './topic-hints.ts'
import type { Witnesses } from './witnesses.ts'

/** After this time, a joining member learns from its seed that this node wants lists. */
const SPREAD_MS = 400

/** Healthy members send their lists within so many round trips. A connection, its greeting and the lists take about half as many. */
const LIST_STEPS = 8
const STEP_MS_MIN = 5
const STEP_MS_MAX = 50

export interface DirectRouteParts {
  readonly clock: Clock
  readonly detour: Detour
  readonly isClusterSmall: () => boolean
  readonly large: LargeMessages
  readonly memberView: (name: string) => MemberView | undefined
  readonly peers: Peers
  readonly sender: Sender
  readonly warnings: MessageWarnings
  readonly witnesses: Witnesses
}

export class DirectRoute {
  readonly #parts: DirectRouteParts
  /** Each step is one round trip, and takes an event loop iteration. So a slow network or a busy publisher does not cut it short. */
  readonly #listWait: SteppedWait
  #askedMs: Millis = 0
  #roundTripMs: Millis | undefined
  /** Each member starts `#listWait` at most once. */
  readonly #awaited = new WeakSet<Peer>()
  #isReviewPlanned = false
  /** The part of `unconfirmed` that the links have. */
  #passedUnconfirmed = 0

  constructor(parts: DirectRouteParts) {
    this.#parts = parts
    this.#listWait = new SteppedWait(parts.clock, {
      stepMs: STEP_MS_MAX,
      blocksMax: Number.POSITIVE_INFINITY,
      onStep: () => {
        if (!this.#listWait.isRunning) this.#releaseCallers()
      },
    })
  }

  /** Counts the messages under way to a subscriber that no member has confirmed, and whose callers have gone on. */
  get unconfirmed(): number {
    const onlyHeld = new Set<Publication>()
    for (const { held, name } of this.#parts.peers.all)
      for (const { publication: one, settle } of held.all)
        if (one?.unawaited === 0 && settle === IGNORED && this.isHinted(name, one.topic))
          onlyHeld.add(one)
    const counts = [...onlyHeld].map(({ message }) => message.count ?? 1)
    return counts.reduce((sum, count) => sum + count, this.#passedUnconfirmed)
  }

  /** Lets members relay the payload, if it is large and has many receivers. */
  spread(topic: string, message: Parcel): Outbound {
    const { large, peers } = this.#parts
    if (message.body.length === 0) return message
    return large.spread(message, (name) => peers.find(name)?.maySubscribe(topic) === true)
  }

  /** Sends a message if the member subscribes to its topic; otherwise settles with false. */
  send(peer: Peer, publication: Publication, settle: Settle<boolean>): void {
    if (!peer.isListKnown) return this.#hold(peer, publication, settle)
    if (!peer.maySubscribe(publication.topic)) return settle.resolve(false)
    const { message } = publication
    if (message.shorten !== undefined) peer.announce(publication.topic)
    publication.copy?.retain()
    publication.holders++
    if (settle === IGNORED) this.countUnawaited(publication, 1)
    this.#parts.sender.pass(peer.name, message, new Receipt(this, peer, publication, settle))
  }

  /** A receipt that no caller waits for has opened or failed, or any receipt has arrived. */
  countUnawaited(publication: Publication, change: 1 | -1 | 'confirmed'): void {
    const { message, unawaited } = publication
    if (unawaited === undefined) return
    publication.unawaited = change === 'confirmed' ? undefined : unawaited + change
    if (unawaited > 0) this.#passedUnconfirmed -= message.count ?? 1
    if (publication.unawaited) this.#passedUnconfirmed += message.count ?? 1
  }

  /** A member has confirmed a message, or will never do so. */
  ended(publication: Publication, reason?: string): void {
    if (reason === 'unreachable') this.#parts.detour.resend()
    this.#parts.detour.release(publication)
  }

  /** A queue had no room for a message. */
  refused(peer: Peer, { topic, serial }: Publication, settle: Settle<boolean>): void {
    peer.lose(topic, serial)
    if (settle === IGNORED) this.#parts.warnings.warn('behind', { member: peer.name, topic })
  }

  /** Judges the silent members again, at most once in an event loop iteration. */
  review(): void {
    if (this.#isReviewPlanned || this.#listWait.isRunning) return
    this.#isReviewPlanned = true
    this.#parts.clock.soon(() => {
      this.#isReviewPlanned = false
      if (!this.#listWait.isRunning) this.#releaseCallers()
    })
  }

  listArrived(peer: Peer): void {
    if (this.#isEarly(peer) && this.#listWait.isRunning) {
      // Other lists may follow. A node that has just started learns the round trip from this one.
      this.#roundTripMs ??= (this.#parts.clock.now() - this.#askedMs) / (LIST_STEPS / 2)
      this.#awaitLists()
    }
    this.#release(peer)
    // The member may be a witness of one that is still silent.
    if (this.#isEarly(peer)) this.review()
  }

  sessionEnded({ reason, error }: SessionEnd, peer: Peer): void {
    if (reason === 'unreachable') this.#parts.detour.gaveUp(peer)
    this.#release(peer, reason === 'restarted' ? undefined : error)
  }

  /** Messages are no longer held for an unreachable member. Held ones would hide the later losses from it. */
  pathChanged(name: string): void {
    const { detour, peers } = this.#parts
    detour.pathChanged(name)
    const peer = peers.find(name)
    if (peer && detour.unreachable().includes(name)) this.#release(peer, detour.errorFor(name))
  }

  /** A member with another filter may have subscribed behind a broken path. */
  memberChanged(name: string): void {
    const { detour, memberView, peers } = this.#parts
    const peer = peers.find(name)
    if (peer === undefined) return
    const filter = filterOfTopics(memberView(name))
    if (peer.filter === filter) return
    peer.filter = filter
    if (peers.wantsLists && peer.isListKnown && filter !== '') void detour.check(peer)
  }

  /** Whether a member without a list counts as a subscriber by its meta. */
  isHinted(name: string, topic: string): boolean {
    const { isClusterSmall, memberView, peers } = this.#parts
    // In a large cluster, a subscription without receipts has no hint.
    if (peers.lapsed.has(name) && !isClusterSmall()) return true
    // Without a filter, the tags of the member leave no room for one.
    const filter = filterOfTopics(memberView(name))
    return filter === undefined || hintsAt(filter, topic)
  }

  close(): void {
    this.#listWait.stop()
  }

  #hold(peer: Peer, publication: Publication, settle: Settle<boolean>): void {
    publication.copy?.retain()
    const isAwaited =
      settle !== IGNORED &&
      (this.#waitsForList(peer) || this.#isLikelySubscriber(peer, publication.topic))
    const held = isAwaited ? settle : IGNORED
    if (held !== settle) settle.resolve(false)
    const refusal = peer.held.addPublished(publication, held)
    if (refusal === undefined) {
      publication.holders++
      return void this.#parts.sender.holds.set(peer.name, peer.held.addOther)
    }
    this.refused(peer, publication, held)
    held.reject(refusal)
  }

  /** Sends the held messages in the present session, or rejects them. */
  #release({ name, held }: Peer, error?: Error): void {
    const { detour, peers, sender } = this.#parts
    sender.holds.delete(name)
    for (const one of held.takeAll()) {
      if (error !== undefined) one.settle.reject(error)
      else if (one.publication === undefined) sender.pass(name, one.message, one.settle)
      else this.send(peers.of(name), one.publication, one.settle)
      if (one.publication !== undefined) detour.release(one.publication)
    }
  }

  /** Lets callers go on without the silent members that do not subscribe. */
  #releaseCallers(): void {
    for (const peer of this.#parts.peers.all)
      peer.held.releaseCallers((topic) => !this.#isLikelySubscriber(peer, topic))
  }

  #isLikelySubscriber(peer: Peer, topic: string): boolean {
    if (this.isHinted(peer.name, topic)) return true
    return this.#isEarly(peer) && this.#parts.witnesses.maySubscribe(peer, topic)
  }

  /** Whether the member may have subscribed before it could know that this node wants lists. */
  #isEarly({ sinceMs }: Peer): boolean {
    return sinceMs < this.#parts.peers.wantedMs + SPREAD_MS
  }

  /** Starts the wait for the list of a member that was just asked. False once that wait is over. */
  #waitsForList(peer: Peer): boolean {
    const { clock, peers } = this.#parts
    if (!this.#isEarly(peer)) return false
    if (!this.#awaited.has(peer) && clock.now() < peers.wantedMs + SPREAD_MS) this.#awaitLists()
    this.#awaited.add(peer)
    return this.#listWait.isRunning
  }

  #awaitLists(): void {
    const { clock, memberView, peers } = this.#parts
    if (!this.#listWait.isRunning) {
      const roundTripsMs = peers.all.flatMap(({ name }) => memberView(name)?.rttMs ?? [])
      this.#roundTripMs = roundTripsMs.sort((a, b) => a - b)[(roundTripsMs.length - 1) >> 1]
      this.#askedMs = clock.now()
    }
    const roundTripMs = Math.ceil(this.#roundTripMs ?? STEP_MS_MAX)
    const stepMs = Math.min(Math.max(roundTripMs, STEP_MS_MIN), STEP_MS_MAX)
    this.#listWait.begin(LIST_STEPS * stepMs, stepMs)
  }
}

/** The outcome of a message at one member. It is one object, since a message to many costs little else. */
class Receipt implements Settle<void> {
  readonly #route: DirectRoute
  readonly #peer: Peer
  readonly #publication: Publication
  readonly #settle: Settle<boolean>

  constructor(route: DirectRoute, peer: Peer, publication: Publication, settle: Settle<boolean>) {
    this.#route = route
    this.#peer = peer
    this.#publication = publication
    this.#settle = settle
  }

  get isUnawaited(): boolean {
    return this.#settle === IGNORED
  }

  resolve(): void {
    this.#publication.copy?.release()
    this.#route.countUnawaited(this.#publication, 'confirmed')
    this.#route.ended(this.#publication)
    this.#settle.resolve(true)
  }

  reject(error: unknown): void {
    const reason = reasonOf(error)
    if (this.isUnawaited) this.#route.countUnawaited(this.#publication, -1)
    this.#route.ended(this.#publication, reason)
    if (reason === 'no-listener') return this.#settle.resolve(false)
    if (reason === 'HEARSAY_QUEUE_FULL')
      this.#route.refused(this.#peer, this.#publication, this.#settle)
    this.#settle.reject(error)
  }
}
