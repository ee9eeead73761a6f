// Exchanges subscriptions with other members, once in each session. A node that sends messages directly
// asks every member for its list, and announces that. A subscriber connects only to such members.
//
// Invariant: when `subscribe` resolves, each prompt member that is known to want lists has the topic.
// A member that begins to want them meanwhile holds its messages until our list has arrived. Sessions
// outlive idle connections: whichever side loses one begins the next, and a restart shows in the marks.

import { pauseMs } from '../../../core/base/waits.ts'
import type { Change, MemberView, Millis } from '../../../core/index.ts'
import { Deadline, NEVER } from '../../base/deadline.ts'
import type { Links } from '../../network/links/links.ts'
import type { SessionEnd } from '../../network/links/session.ts'
import type { Sender } from '../messages/sender.ts'
import { PING_AWAITED_MS } from '../requests/requests.ts'
import { Peer, type PeerParts } from './peer.ts'
import type { RemotePublishers } from './remote-publishers.ts'
import type { MemberRoles } from './roles.ts'
import { filterOfTopics } from './topic-hints.ts'
import { decodeUpdate } from './update.ts'

const RECONNECT_MS = 1000
/** A subscriber checks a session after this silence. It is below the time after which idle streams close. */
const PING_SUBSCRIBED_MS = 30_000
/** The checks end this long after the last message, so that the connection can close. */
const ACTIVE_MS = 1.5 * PING_SUBSCRIBED_MS

export interface PeersParts extends Pick<PeerParts, 'clock' | 'limits' | 'channels' | 'log'> {
  readonly links: Links
  readonly sender: Sender
  readonly roles: MemberRoles
  readonly publishers: RemotePublishers
  readonly memberView: (name: string) => MemberView | undefined
  readonly onListKnown: (peer: Peer) => void
}

export class Peers {
  /** Since when this node wants the lists of all members. */
  wantedMs = NEVER
  /** The living members whose session has ended, until their next list arrives. */
  readonly lapsed = new Set<string>()
  readonly #parts: PeersParts
  readonly #peerByName = new Map<string, Peer>()
  readonly #deadline: Deadline
  /** Kept from one message to the next. */
  #living: readonly Peer[] | undefined
  #isClosed = false

  constructor(parts: PeersParts) {
    this.#parts = parts
    parts.sender.beforeSend = (to) => this.#peerByName.get(to)?.sendAhead()
    this.#deadline = new Deadline(parts.clock, () => {
      if (this.wantsLists) this.living()
      if (parts.channels.size > 0) this.listReceivers()
    })
  }

  get wantsLists(): boolean {
    return this.wantedMs < NEVER
  }

  /** All present peers, also those that have left but still finish their work. */
  get all(): readonly Peer[] {
    return [...this.#peerByName.values()]
  }

  /** The peers of all living members. The first call asks them for their lists. */
  living(): readonly Peer[] {
    if (this.#living !== undefined) return this.#living
    const { clock, links, roles, sender } = this.#parts
    if (this.#isClosed) return []
    if (!this.wantsLists) {
      this.wantedMs = clock.now()
      roles.announce('wantsLists')
      for (const peer of this.all) peer.planUpdate()
    }
    // A member may have connected before the table lists it as alive.
    const names = [...new Set([...sender.others(), ...this.#peerByName.keys()])]
    this.#living = names
      .filter((name) => links.canReach(name) && links.refusalFor(name) === undefined)
      .map((name) => this.of(name))
    return this.#living
  }

  /** The peers that get our list. */
  listReceivers(): readonly Peer[] {
    if (this.#isClosed) return []
    const { links, roles } = this.#parts
    for (const name of roles.wantingLists) if (links.canReach(name)) this.of(name).sendOurList()
    return this.all.filter(({ getsOurList }) => getsOurList)
  }

  find(name: string): Peer | undefined {
    return this.#peerByName.get(name)
  }

  /** The peer of a living member. Begins the exchange if needed. */
  of(name: string): Peer {
    return this.#peerByName.get(name) ?? this.#begin(name)
  }

  /** This node has subscribed to a topic, or has ended its subscription. */
  toggle(topic: string, isOn: boolean): void {
    for (const peer of this.#peerByName.values()) peer.toggle(topic, isOn)
  }

  /** Handles an update of a member; false if it is invalid. */
  receive(payload: Uint8Array, from: string): boolean {
    const { publishers } = this.#parts
    const update = decodeUpdate(payload)
    if (update === undefined) return false
    // Its list may release held messages, and a burst must not come between those.
    this.#parts.sender.endBurst()
    publishers.receiveUpdate(from, update)
    this.of(from).receive(update)
    return true
  }

  pingAfterMs(name: string): Millis {
    const { channels, clock, links, publishers } = this.#parts
    const peer = this.#peerByName.get(name)
    if (peer === undefined) return NEVER
    if (peer.updated !== undefined || (this.wantsLists && !peer.isListKnown)) return PING_AWAITED_MS
    if (publishers.takeActivity(name))
      peer.lastMessageMs = clock.now() - Math.min(links.silentMs(name), PING_SUBSCRIBED_MS)
    const isActive = clock.now() < peer.lastMessageMs + ACTIVE_MS
    return isActive && channels.size > 0 ? PING_SUBSCRIBED_MS : NEVER
  }

  memberChanged(name: string, change: Change, view: MemberView | undefined): void {
    const { roles, publishers } = this.#parts
    const hasRestarted = roles.showsRestart(name, view)
    // The marks are still those of the earlier run. After its failure or leave, nothing more is missing.
    if (hasRestarted && change !== 'join' && change !== 'forget') publishers.reportIfUnheard(name)
    roles.memberChanged(name, view)
    if (hasRestarted) {
      publishers.markLost(name)
      // An idle session has no connection that could break. An update finds out whether it still exists.
      this.#peerByName.get(name)?.planUpdate()
    }
    publishers.memberChanged(name, change, view)
    if (change === 'failed' || change === 'leave' || change === 'forget') this.lapsed.delete(name)
    this.#connectAfter(0)
  }

  /** Returns the peer of the session, if it had one. */
  sessionEnded(end: SessionEnd): Peer | undefined {
    const { name, reason } = end
    const peer = this.#peerByName.get(name)
    if (peer === undefined) return undefined
    this.#peerByName.delete(name)
    peer.end()
    if (this.wantsLists && this.#parts.links.isLivingPeer(name)) this.lapsed.add(name)
    this.#parts.publishers.sessionEnded(end)
    // The greeting of the next session shows whether the publisher is still the same run.
    if (reason === 'restarted' && peer.getsOurList && !this.#isClosed) this.of(name)
    this.#connectAfter(reason === 'restarted' ? 0 : pauseMs(this.#parts.links.paths, RECONNECT_MS))
    return peer
  }

  /** Connects to the subscribers again, since none takes a new connection from a member that has left. */
  prepareLeave(): readonly Promise<void>[] {
    const { links, log } = this.#parts
    if (!log.hasPublished) return []
    const idle = this.all.filter(
      ({ hasSubscribed, name }) => hasSubscribed && links.silentMs(name) > PING_SUBSCRIBED_MS,
    )
    for (const peer of idle) peer.planUpdate()
    return idle.flatMap(({ updated }) => updated ?? [])
  }

  /** Resolves when the subscribers know that they have missed nothing. */
  finish(): Promise<unknown> {
    const { backlogs } = this.#parts.sender
    this.close()
    const peers = this.all.filter(({ held, name }) => held.all.size === 0 && !backlogs.has(name))
    for (const peer of peers) peer.finish()
    return Promise.all(peers.map((peer) => (peer.hasSubscribed ? peer.updated : undefined)))
  }

  close(): void {
    this.#isClosed = true
    this.#living = undefined
    this.#deadline.stop()
  }

  #begin(name: string): Peer {
    const { channels, clock, limits, links, log, memberView } = this.#parts
    const { onListKnown, roles, publishers } = this.#parts
    const peer: Peer = new Peer({
      name,
      channels,
      clock,
      limits,
      log,
      session: links.sessionWith(name),
      waiting: links.waitingFor(name),
      wantsLists: () => this.wantsLists,
      onListKnown: () => {
        this.lapsed.delete(name)
        onListKnown(peer)
      },
      onOurListConfirmed: (run) => publishers.runOf(name, run).positionsStated(peer.hasFinished),
    })
    peer.filter = filterOfTopics(memberView(name))
    if (roles.wantingLists.has(name)) peer.sendOurList()
    if (this.#isClosed) peer.finish()
    this.#peerByName.set(name, peer)
    this.#living = undefined
    return peer
  }

  /** This node may have begun or ceased to accept connections. */
  selfChanged(): void {
    this.#connectAfter(0)
  }

  #connectAfter(delayMs: Millis): void {
    const { channels, clock, roles } = this.#parts
    this.#living = undefined
    const isNeeded = this.wantsLists || (channels.size > 0 && roles.wantingLists.size > 0)
    if (isNeeded) this.#deadline.by(clock.now() + delayMs)
  }
}
