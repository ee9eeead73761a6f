// The kept connections of a node, one for each member that it exchanges messages with or watches.
// They begin with their first use and end with the member.

import { isDepartedName } from '../../../core/base/departed-name.ts'
import { streamIds } from '../../../core/base/stream-ids.ts'
import { answerWaitMs } from '../../../core/base/waits.ts'
import {
  assert,
  type Change,
  type Config,
  HearsayError,
  isLiving,
  type MemberView,
  type Millis,
  type Notice,
  type Reads,
  type StreamId,
} from '../../../core/index.ts'
import type { WireSettings } from '../../../core/wire/index.ts'
import { differInFamily } from '../../base/address-families.ts'
import type { Commands } from '../../base/async/commands.ts'
import type { Settle } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { Emitter } from '../../base/emitter.ts'
import type { Transport, TransportInput } from '../../base/transport.ts'
import { notTaken } from './errors.ts'
import type { MessageLimits, QueueSize } from './limits.ts'
import { Link } from './link.ts'
import type { LinkParts, LinkUser } from './link-parts.ts'
import type { Receipt, Scope } from './outgoing.ts'
import { EMPTY_PARCEL, type Parcel } from './parcel.ts'
import { protocolsOf } from './path-log.ts'
import { Paths } from './paths.ts'
import type { Session } from './session.ts'
import { SharedFrames } from './shared-frames.ts'
import { Watch } from './watch.ts'

export interface LinksParts {
  readonly commands: Commands
  readonly clock: Clock
  readonly config: Config
  readonly machine: Reads
  readonly transport: Transport & { protocolTo?(name: string): 'udp' | 'tcp' }
  readonly limits: MessageLimits
}

/** Processes that have left the cluster get a link only while there are so few more links than members. */
const DEPARTED_MAX = 1024

/** A trial gets the time of a second dial, so that a distant member can pass it. */
const TRIAL_ATTEMPT = 2

/** A healthy member holds an awaited receipt back for less than this. */
const LONG_WAIT_MS = 50

export class Links {
  readonly paths: Paths
  readonly sharedFrames: SharedFrames
  /** The other side, or the network, has closed the connection to a member. */
  readonly lost = new Emitter<[name: string, isWatched: boolean]>()
  readonly #parts: LinksParts
  readonly #watch: Watch
  readonly wire: WireSettings
  /** What all links share. It includes their user, so it exists from `listen` on. */
  #linkParts: LinkParts | undefined
  readonly #linkByName = new Map<string, Link>()
  readonly #linkByStream = new Map<StreamId, Link>()
  readonly #nextStream = streamIds('link')
  /** Starts at random. Half the range leaves room to count. */
  #lastSession: number
  /** When this process started, or last forgot a session. */
  #forgotMs: Millis
  #closed: Error | undefined
  #isHurried = false
  #sent = 0
  #received = 0

  constructor(parts: LinksParts) {
    const { clock, commands, config, machine, transport } = parts
    this.#parts = parts
    this.#lastSession = Math.floor(clock.seed() / 2)
    this.#forgotMs = clock.now()
    this.sharedFrames = new SharedFrames(clock)
    this.paths = new Paths({
      clock,
      transport,
      ping: (name) =>
        commands.outcome({ kind: 'ping', name, timeoutMs: config.probeIntervalMs }).then(
          ({ kind }) => kind === 'rtt',
          () => false,
        ),
      nextStream: this.#nextStream,
      addressOf: (name) =>
        this.isLivingPeer(name) && this.canReach(name)
          ? machine.memberView(name)?.address
          : undefined,
      hasOtherFamily: (name) => {
        const [ours, theirs] = [config.name, name].map((one) => machine.memberView(one)?.address)
        return ours !== undefined && theirs !== undefined && differInFamily(ours, theirs)
      },
      connect: (name) => this.#connect(name, TRIAL_ATTEMPT),
      graceMs: () => machine.graceMs(clock.now()),
      patienceMs: () => machine.patienceMs(),
      onDoubt: (name, error) => this.#linkByName.get(name)?.recall(error),
    })
    this.wire = machine.wire
    const connect = (name: string) => this.#connect(name, 1)
    this.#watch = new Watch({ ...parts, connect, onLinkLost: this.lost.emit })
  }

  /** Names the part that receives the messages. Call this once, before the node starts. */
  listen(user: LinkUser): void {
    const { clock, config, limits, machine, transport } = this.#parts
    this.paths.onChange((name) => user.pathChanged(name))
    this.#linkParts = {
      paths: this.paths,
      selfName: config.name,
      clock,
      transport,
      limits,
      shared: this.sharedFrames,
      wire: this.wire,
      watch: this.#watch,
      timeoutMs: config.tcpTimeoutMs,
      addressOf: (name) => machine.memberView(name)?.address,
      claim: (name) => this.#claim(name),
      takeSessionId: () => ++this.#lastSession,
      remembersMs: () => Math.floor(clock.now() - this.#forgotMs),
      remove: (name) => void this.#linkByName.delete(name),
      user,
      sessionEnded: (end) => {
        this.#forgotMs = clock.now()
        user.sessionEnded(end)
      },
      noteWait: (name, waitedMs) => {
        const restMs = waitedMs - LONG_WAIT_MS
        const { paths } = this
        if (restMs > 0 && restMs > answerWaitMs(paths, paths.lateness.roundTrips.usualMs(name)))
          user.waitedFor(name)
      },
      countSent: () => void this.#sent++,
      release: (stream) => {
        this.#linkByStream.delete(stream)
        this.paths.endDial(stream)
      },
      deliver: (message, from) => {
        this.#received++
        return user.deliver(message, from)
      },
    }
  }

  /** Whether a member lives, and takes messages over a link. */
  isLivingPeer(name: string): boolean {
    const member = this.#parts.machine.memberView(name)
    return member?.hearsay === true && isLiving(member)
  }

  /**
   * Sends a message to a member. `settle` resolves when it has arrived there and has a listener, else
   * it rejects with `HEARSAY_NOT_TAKEN`.
   */
  send(to: string, message: Parcel, settle: Settle<void>, scope: Scope = 'member'): void {
    const refusal = this.refusalFor(to)
    if (refusal === undefined) this.#linkTo(to).send(message, settle, scope)
    else settle.reject(refusal)
  }

  /** Lets a connection that the next message opens close soon, since this node is about to ask all members. */
  readonly borrow = (name: string): void => {
    if (this.refusalFor(name) !== undefined) return
    const link = this.#linkTo(name)
    link.isBorrowed ||= !link.isConnected
  }

  /** Sends an empty message, to learn whether the member is late. */
  ping(to: string): void {
    const { lateness } = this.paths
    const settle: Receipt = {
      isUrgent: true,
      resolve: () => lateness.settled(to, settle, true),
      reject: () => lateness.settled(to, settle, false),
    }
    lateness.asked(to, settle)
    this.send(to, EMPTY_PARCEL, settle, 'control')
  }

  /** The error for messages to this member, if it can take none. */
  refusalFor(name: string): Error | undefined {
    // A link ends with its member, so a message over an existing one needs no look at the table.
    if (this.#linkByName.get(name)?.hasMemberLeft === false) return undefined
    return this.#closed ?? problemWith(name, this.#parts.machine.memberView(name))
  }

  /** Counts the messages that wait for a living member. */
  waitingFor(name: string): QueueSize {
    return this.#linkTo(name).sizes.waiting
  }

  /**
   * The members that a request passes over if it has a choice. A key moves only after the time for which
   * its link would wait, so that a short outage does not give it a second owner.
   */
  avoided(hasKey: boolean): readonly string[] {
    return this.paths.doubted(hasKey ? this.#parts.config.tcpTimeoutMs : 0)
  }

  /** Whether packets to a member go by TCP. */
  isTunnelled(name: string): boolean {
    return this.#parts.transport.protocolTo?.(name) === 'tcp'
  }

  /** False if this node sends all packets by TCP by design. */
  get expectsUdp(): boolean {
    const { name, tcpOnly } = this.#parts.config
    return !tcpOnly && !this.isLeaf(name)
  }

  /** For how long no bytes have arrived from a member. Infinity without a stream. */
  silentMs(name: string): Millis {
    const heardMs = this.#linkByName.get(name)?.heardMs ?? Number.NEGATIVE_INFINITY
    return this.#parts.clock.now() - heardMs
  }

  isLeaf(name: string): boolean {
    return this.#parts.machine.memberView(name)?.isLeaf === true
  }

  /** False while the path to the member is broken, and between two workers. */
  canConnect(name: string): boolean {
    return this.paths.faultOf(name) === undefined && this.canReach(name)
  }

  /** False if both this node and the member only dial out. */
  canReach(name: string): boolean {
    return !this.isLeaf(this.#parts.config.name) || !this.isLeaf(name)
  }

  /** The present session with a member that is alive, or whose message is being delivered. */
  sessionWith(name: string): Session {
    return this.#linkTo(name).session
  }

  /** Replaces the lost connection of an idle link, so that the member does not write into the old one. */
  reopen(name: string): void {
    this.#linkByName.get(name)?.open(0)
  }

  /** Handles an input of the transport if it belongs to a link; false if it does not. */
  take(input: TransportInput): boolean {
    if (input.kind === 'packet' || input.kind === 'sendFailed') return false
    const link = this.#linkByStream.get(input.stream)
    if (link === undefined) return this.paths.take(input)
    if (input.kind === 'received') link.received(input.stream, input.bytes)
    else if (input.kind === 'opened') link.opened(input.stream)
    else link.closed(input.stream, input.reason)
    return true
  }

  /** A member has opened a stream to keep it. */
  accept({ stream, hello }: Extract<Notice, { kind: 'link' }>): void {
    const isDeparted = isDepartedName(hello.from)
    const hasRoom = !isDeparted || this.#linkByName.size < this.#parts.machine.size + DEPARTED_MAX
    const link = this.#closed === undefined && hasRoom ? this.#linkTo(hello.from) : undefined
    if (link?.accept(stream, hello) !== true) return this.#parts.transport.close(stream)
    if (isDeparted) link.hasMemberLeft = true
    this.#linkByStream.set(stream, link)
    this.#parts.transport.keep?.(stream)
  }

  /** Follows the member table. A member that leaves may still answer on its open stream. */
  memberChanged(name: string, change: Change): void {
    if (change !== 'suspect' && change !== 'forget') this.#watch.membersChanged()
    this.paths.memberChanged(name)
    const link = this.#linkByName.get(name)
    if (link === undefined) return
    if (change === 'failed') link.end('gone', notTaken('gone', name, 'has failed'))
    else if (change === 'forget') link.end('gone', notTaken('gone', name, 'has been removed'))
    else if (change === 'leave') {
      link.hasMemberLeft = true
      if (!link.isConnected) link.giveUp()
    } else if (link.hasMemberLeft) link.giveUp()
    else link.checkAddress()
  }

  /** Lets no receipt be late any more, since a node that leaves waits for all of them. */
  hurry(): void {
    this.#isHurried = true
    for (const link of this.#linkByName.values()) link.hurry()
  }

  /** The number of messages that wait for their receipts. */
  get waiting(): number {
    return this.queues().reduce((sum, { messages }) => sum + messages, 0)
  }

  /** The links on which something waits. */
  queues() {
    return [...this.#linkByName.values()]
      .map(({ name, sizes: { waiting, urgent }, waitMs }) => ({
        to: name,
        messages: waiting.messages + urgent.messages,
        bytes: waiting.bytes + urgent.bytes,
        waitMs,
      }))
      .filter(({ messages, waitMs }) => messages > 0 || waitMs > 0)
  }

  brokenPaths() {
    return this.paths.broken().flatMap((to) => {
      const fault = this.paths.faultOf(to)
      return fault ? { to, protocol: protocolsOf(fault), reason: fault.reason } : []
    })
  }

  close(error: Error): void {
    this.#closed ??= error
    this.#watch.stop()
    this.paths.stop()
    for (const link of this.#linkByName.values()) link.end('closed', error)
  }

  counters(): Readonly<Record<string, number>> {
    const links = [...this.#linkByName.values()]
    return {
      links_open: links.filter(({ isConnected }) => isConnected).length,
      link_messages_sent_total: this.#sent,
      link_messages_received_total: this.#received,
      link_messages_waiting: this.waiting,
      link_bytes_waiting: this.queues().reduce((sum, { bytes }) => sum + bytes, 0),
    }
  }

  #linkTo(name: string): Link {
    const known = this.#linkByName.get(name)
    if (known !== undefined) return known
    assert(this.#linkParts !== undefined, 'links have their user before the first message')
    const link = new Link(name, this.#linkParts)
    if (this.#isHurried) link.hurry()
    this.#linkByName.set(name, link)
    return link
  }

  #connect(name: string, attempt: number): boolean {
    const link = this.#linkTo(name)
    link.open(attempt)
    return link.isConnected
  }

  #claim(name: string): StreamId {
    // A member refuses the link of a newcomer that it does not know yet.
    this.#parts.commands.tell({ kind: 'introduce', name })
    const stream = this.#nextStream()
    this.#linkByStream.set(stream, this.#linkTo(name))
    this.paths.dialled(stream, name)
    return stream
  }
}

function problemWith(to: string, member: MemberView | undefined): HearsayError | undefined {
  if (member === undefined) {
    const text = `send: no member is called ${to}; members() lists those there are`
    return new HearsayError('HEARSAY_NO_SUCH_MEMBER', text)
  }
  if (!isLiving(member)) {
    return notTaken('gone', to, member.status === 'left' ? 'has left' : 'has failed')
  }
  return member.hearsay ? undefined : notTaken('release', to)
}
