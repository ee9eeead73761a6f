// Sends a published message to a member over its link. While the member's list is unknown, the message
// is held. Its caller then waits only if that member is likely to subscribe.
//
// A member that joins after this node began to want lists sends its own before its `subscribe` resolves,
// so no caller waits for it. An earlier member is awaited if its meta names the topic. That news may still
// be on its way, although `subscribe` has resolved. So the others are awaited once, for a few round trips.
// Otherwise a script that publishes and exits would lose its message to a healthy subscriber, without a gap.

import type { MemberView } from '../../core/index.ts'
import { IGNORED, type Settle } from '../async/waiting.ts'
import type { Clock } from '../base/clock.ts'
import type { LargeMessages } from '../large-events/large-messages.ts'
import { reasonOf } from '../links/errors.ts'
import type { Parcel } from '../links/parcel.ts'
import type { SessionEnd } from '../links/session.ts'
import type { Outbound } from '../messages/backlogs.ts'
import type { Sender } from '../messages/sender.ts'
import type { MessageWarnings } from '../messages/warnings.ts'
import { Grace } from './grace.ts'
import type { Publication } from './held-messages.ts'
import type { Peer } from './peer.ts'
import type { Peers } from './peers.ts'
import type { Roles } from './roles.ts'
import { withoutStamp } from './stamp.ts'
import { hintsAt } from './topic-hints.ts'

/** After this time, a joining member learns from its seed that this node wants lists. */
const SPREAD_MS = 400

export interface DirectRouteParts {
  readonly clock: Clock
  readonly large: LargeMessages
  readonly memberView: (name: string) => MemberView | undefined
  readonly peers: Peers
  readonly roles: Roles
  readonly sender: Sender
  readonly warnings: MessageWarnings
}

export class DirectRoute {
  readonly #parts: DirectRouteParts
  readonly #grace: Grace
  readonly #graced = new WeakSet<Peer>()
  /** The lists from broken sessions with living members. */
  readonly #formerByName = new Map<string, ReadonlySet<string> | undefined>()

  constructor(parts: DirectRouteParts) {
    this.#parts = parts
    const { clock, memberView, peers } = parts
    this.#grace = new Grace({
      clock,
      roundTripsMs: () => peers.all.flatMap(({ name }) => memberView(name)?.rttMs ?? []),
      onEnd: () => {
        for (const peer of peers.all)
          peer.held.releaseCallers((topic) => !this.#isLikely(peer, topic))
      },
    })
  }

  /** Lets members relay the payload, if it is large and has many receivers. */
  spread(topic: string, message: Parcel): Outbound {
    const { large, peers } = this.#parts
    if (message.body.length === 0) return message
    return large.spread(message, (name) => peers.find(name)?.maySubscribe(topic) === true)
  }

  /** Sends a message if the member subscribes to its topic; otherwise settles with false. */
  send(peer: Peer, publication: Publication, settle: Settle<boolean>): void {
    if (!peer.isKnown) return this.#hold(peer, publication, settle)
    if (!peer.maySubscribe(publication.topic)) return settle.resolve(false)
    const message = peer.run === undefined ? this.#plain(publication) : publication.message
    if (message.shorten !== undefined) peer.announce(publication.topic)
    publication.copy?.retain()
    this.#parts.sender.pass(peer.name, message, new Receipt(this, peer, publication, settle))
  }

  /** A queue had no room for a message. */
  refused(peer: Peer, { topic, serial }: Publication, settle: Settle<boolean>): void {
    peer.lose(topic, serial)
    if (settle === IGNORED) this.#parts.warnings.warn('behind', { member: peer.name, topic })
  }

  listArrived(peer: Peer): void {
    this.#formerByName.delete(peer.name)
    if (this.#isEarly(peer)) this.#grace.extend()
    this.#release(peer)
  }

  sessionEnded({ name, reason, error }: SessionEnd, peer: Peer): void {
    if (peer.isKnown) this.#formerByName.set(name, peer.topics)
    this.#release(peer, reason === 'restarted' ? undefined : error)
  }

  memberGone(name: string): void {
    this.#formerByName.delete(name)
  }

  close(): void {
    this.#grace.close()
  }

  #hold(peer: Peer, publication: Publication, settle: Settle<boolean>): void {
    publication.copy?.retain()
    const isAwaited =
      settle !== IGNORED && (this.#grantGrace(peer) || this.#isLikely(peer, publication.topic))
    const held = isAwaited ? settle : IGNORED
    if (held !== settle) settle.resolve(false)
    const refusal = peer.held.add(publication, held)
    if (refusal === undefined)
      return void this.#parts.sender.holds.set(peer.name, peer.held.addOther)
    this.refused(peer, publication, held)
    held.reject(refusal)
  }

  /** Sends the held messages in the present session, or rejects them. */
  #release({ name, held }: Peer, error?: Error): void {
    const { peers, sender } = this.#parts
    sender.holds.delete(name)
    for (const one of held.takeAll()) {
      if (error !== undefined) one.settle.reject(error)
      else if ('other' in one) sender.pass(name, one.other, one.settle)
      else this.send(peers.of(name), one.publication, one.settle)
    }
  }

  #isLikely(peer: Peer, topic: string): boolean {
    const { memberView, roles } = this.#parts
    const { name } = peer
    if (roles.earlier.has(name)) return true
    if (this.#formerByName.has(name)) return this.#formerByName.get(name)?.has(topic) !== false
    return this.#isEarly(peer) && roles.has(name, 'subscribes') && hintsAt(memberView(name), topic)
  }

  #isEarly({ sinceMs }: Peer): boolean {
    return sinceMs < this.#parts.peers.wantedMs + SPREAD_MS
  }

  /** Starts the grace of a member that was just asked. False once it is over. */
  #grantGrace(peer: Peer): boolean {
    const { clock, peers } = this.#parts
    if (!this.#isEarly(peer)) return false
    if (!this.#graced.has(peer) && clock.now() < peers.wantedMs + SPREAD_MS) this.#grace.start()
    this.#graced.add(peer)
    return this.#grace.isRunning
  }

  #plain(publication: Publication): Outbound {
    const { topic, message } = publication
    publication.plain ??= this.spread(topic, withoutStamp(message))
    return publication.plain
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

  resolve(): void {
    this.#publication.copy?.release()
    this.#settle.resolve(true)
  }

  reject(error: unknown): void {
    const reason = reasonOf(error)
    if (reason === 'no-listener') return this.#settle.resolve(false)
    if (reason === 'HEARSAY_QUEUE_FULL')
      this.#route.refused(this.#peer, this.#publication, this.#settle)
    this.#settle.reject(error)
  }
}
