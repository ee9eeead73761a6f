// Takes published messages around the members to which this node cannot connect: those behind a broken
// path, and other workers. While there is one, all messages without receipts take the tree.
//
// A path is judged broken some seconds after the cut. So direct messages without receipts are kept until
// every subscriber has confirmed them, and the verdict sends them again along the tree. Their sequence headers let
// subscribers restore the order and drop the copies. Messages with receipts wait for the link until it
// gives up, and later ones fail at once. Updates in the tree then bring that member its gap.
//
// Invariant: an update that names losses follows all messages that this node has sent again. Otherwise
// the subscriber would report them as lost.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline, NEVER } from '../../base/deadline.ts'
import { type MessageLimits, QueueSize } from '../../network/links/limits.ts'
import type { Links } from '../../network/links/links.ts'
import { sizeOf } from '../../network/links/parcel.ts'
import { singlesOf } from './burst.ts'
import { Chain } from './chain.ts'
import type { Peer } from './peer.ts'
import type { Peers } from './peers.ts'
import type { Publication, PublishLog } from './publish-log.ts'
import type { MemberRoles } from './roles.ts'
import { asSwitch } from './sequence.ts'
import type { TreeSender } from './tree-sender.ts'
import { encodeUpdate, type Position } from './update.ts'

/** Losses are reported at most so often. After a pause of 2 s, a subscriber would take each report for a first loss. */
const REPORT_EVERY_MS = 1000
/** A subscription may have been stuck for so long when this node notices the fault. */
const UNNOTICED_MS = 15_000
/** A leaving node waits for no verdict on a message that has been unconfirmed for so long. */
const OVERDUE_MS = 1000
/** So many usually fit a packet, which also reaches a member without TCP. */
const POSITIONS_MAX = 16
const TWO_WORKERS = 'neither member accepts connections; publish with receipts: false'

export interface DetourParts {
  readonly selfName: string
  readonly clock: Clock
  readonly limits: MessageLimits
  readonly links: Links
  readonly log: PublishLog
  readonly peers: Peers
  readonly roles: MemberRoles
  readonly tree: TreeSender
}

export class Detour {
  readonly #parts: DetourParts
  /**
   * The members whose broken path `pathChanged` has handled. `Paths.broken()` has them one event loop
   * iteration earlier. A message in between would take the tree, and name losses, ahead of the kept ones.
   */
  readonly #cutOff = new Set<string>()
  /** In the order of their serials. */
  readonly #kept = new Chain<Publication>()
  readonly #keptSize: QueueSize
  /** For each running check of a path, the messages since its start. */
  readonly #checks = new Set<Publication[]>()
  readonly #deadline: Deadline
  #unreportedSinceMs = NEVER
  #reportedMs = -NEVER

  constructor(parts: DetourParts) {
    this.#parts = parts
    // The queues of the links count the same memory in the budget.
    this.#keptSize = new QueueSize({ ...parts.limits, faults: undefined }, 'receipts', 0)
    this.#deadline = new Deadline(parts.clock, () => this.#reportLosses())
  }

  /** Whether only the tree reaches some member. */
  get isNeeded(): boolean {
    return this.#cutOff.size > 0 || this.#hasOtherWorkers
  }

  /** The members for which messages with receipts do not wait. */
  unreachable(): readonly string[] {
    const { links, peers, roles, tree } = this.#parts
    const workers = this.#hasOtherWorkers ? [...roles.leaves] : []
    if (this.#cutOff.size === 0 || !tree.exists) return workers
    const isGivenUp = (name: string) => peers.lapsed.has(name) && !links.canConnect(name)
    return [...new Set([...workers, ...[...this.#cutOff].filter(isGivenUp)])]
  }

  errorFor(name: string): Error {
    const { paths } = this.#parts.links
    return paths.errorFor(name, paths.faultOf(name)?.reason ?? TWO_WORKERS)
  }

  // ---- messages without receipts ----------------------------------------------------------

  /** Keeps a direct message while it has holders. Its caller is the first. */
  keep(publication: Publication): void {
    if (this.#keptSize.add(sizeOf(publication.message)) !== undefined) return
    this.#kept.append(publication)
    publication.copy?.retain()
    for (const messages of this.#checks) {
      messages.push(publication)
      publication.holders++
    }
  }

  release(publication: Publication): void {
    if (--publication.holders > 0 || !this.#kept.remove(publication)) return
    this.#keptSize.remove(sizeOf(publication.message))
    publication.copy?.release()
  }

  /** Tests the path to a member whose new subscriptions may be stuck. Keeps all messages until it has answered. */
  async check(peer: Peer): Promise<void> {
    const messages: Publication[] = []
    this.#checks.add(messages)
    peer.planUpdate()
    await peer.updated
    this.#checks.delete(messages)
    for (const publication of messages) this.release(publication)
  }

  /** Sends the kept messages again. Their ages go first, so that a newer subscription can skip them. */
  resend(): void {
    const { clock, log, tree } = this.#parts
    if (this.#kept.first === undefined || !tree.isOpen) return
    const kept = this.#kept.takeAll()
    const nowMs = clock.now()
    const ages: Position[] = []
    const topics = new Set<string>()
    for (const { topic, serial, atMs, before, message } of kept) {
      this.#keptSize.remove(sizeOf(message))
      if (!topics.has(topic)) ages.push(...log.positions(topic, before))
      topics.add(topic)
      ages.push([topic, serial, Math.floor(nowMs - atMs), true])
    }
    if (!this.#tell(ages)) return
    const sent = kept.filter(({ message }) =>
      singlesOf(message).every((one) => tree.offer(asSwitch(one))),
    )
    for (const publication of sent.reverse()) log.moveToTree(publication)
  }

  // ---- messages with receipts -------------------------------------------------------------

  /** Precedes a message on the tree, which would otherwise wait for a direct predecessor that cannot come. */
  beforeSwitch(topic: string): void {
    if (this.isNeeded) this.#tell([this.#parts.log.directPosition(topic)], this.unreachable())
  }

  /** The unreachable members lack the direct messages from this time on. */
  noteLosses(sinceMs: Millis): void {
    this.#unreportedSinceMs = Math.min(this.#unreportedSinceMs, sinceMs)
    this.#deadline.by(Math.max(this.#parts.clock.now(), this.#reportedMs + REPORT_EVERY_MS))
  }

  // ---- for the node -----------------------------------------------------------------------

  pathChanged(name: string): void {
    const { links, peers } = this.#parts
    if (links.paths.faultOf(name) === undefined) return void this.#cutOff.delete(name)
    this.#cutOff.add(name)
    this.resend()
    this.#tell([])
    if (peers.lapsed.has(name)) this.noteLosses(this.#cutMs(name))
  }

  /** A link has given up. A firewall that rejects connections does that before any verdict. */
  gaveUp({ name, sinceMs }: Peer): void {
    this.resend()
    if (this.#cutOff.has(name)) this.noteLosses(Math.max(sinceMs, this.#cutMs(name)))
  }

  /** The tree is about to close, so all that it can still bring or report must go now. */
  prepareLeave(): void {
    const oldest = this.#kept.first
    if (oldest !== undefined && this.#parts.clock.now() >= oldest.atMs + OVERDUE_MS) this.resend()
    const waiting = [...this.#cutOff].filter((name) => !this.#parts.peers.lapsed.has(name))
    for (const name of waiting) this.noteLosses(this.#cutMs(name))
    this.#reportLosses(waiting)
  }

  close(): void {
    this.#deadline.stop()
  }

  get #hasOtherWorkers(): boolean {
    const { links, roles, selfName } = this.#parts
    return roles.leaves.size > 0 && links.isLeaf(selfName)
  }

  #cutMs(name: string): Millis {
    return (this.#parts.links.paths.faultOf(name)?.sinceMs ?? NEVER) - UNNOTICED_MS
  }

  #reportLosses(alsoOf: readonly string[] = []): void {
    const { clock, log } = this.#parts
    const sinceMs = this.#unreportedSinceMs
    const names = [...this.unreachable(), ...alsoOf]
    this.#unreportedSinceMs = NEVER
    this.#reportedMs = clock.now()
    if (sinceMs < NEVER && names.length > 0) this.#tell(log.directPositionsSince(sinceMs), names)
  }

  /** Sends positions along the tree; false if it has no room. Workers know by themselves that they are meant. */
  #tell(positions: readonly Position[], lacking: readonly string[] = []): boolean {
    const { links, log, tree } = this.#parts
    if (!log.hasPublished || !tree.isOpen) return false
    const names = {
      cutOff: [...this.#cutOff],
      lacking: lacking.filter((name) => links.canReach(name)),
    }
    for (let at = 0; at === 0 || at < positions.length; at += POSITIONS_MAX) {
      const some = positions.slice(at, at + POSITIONS_MAX)
      if (!tree.offer(encodeUpdate({ run: log.run, positions: some, ...names }))) return false
    }
    return true
  }
}
