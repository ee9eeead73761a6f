// The members that may have a seat and keep rows: all that take requests, except leaves, which are the outbound-only
// members. It reads the member table, and so needs no connection to any of them.
//
// A process that restarts quickly looks unchanged in that table, although it has lost its rows. So
// a process adds a random boot id to its entry once others depend on its memory. Its successor lacks that boot id.
// Among many members that all run hearsay, the run id of each row shows a restart, and costs no further rumor.

import {
  type Change,
  isLiving,
  type MemberView,
  type Millis,
  Random,
  type Reads,
} from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { Rendezvous } from '../../base/rendezvous.ts'

/** Up to so many members may all connect to each other. */
export const FEW = 16
const BOOT_ID_LENGTH = 6
/** A longer meta may have no room for a boot id. */
const META_WITH_ROOM_BYTES_MAX = 500

export interface RosterParts {
  readonly clock: Clock
  readonly machine: Reads
  readonly selfName: string
  readonly announce: (marks: string) => void
}

export class Roster {
  /** When this node met its first other member. */
  metMs: Millis = Number.NEGATIVE_INFINITY
  readonly #parts: RosterParts
  readonly #leaves = new Set<string>()
  /** The members that this node has seen fail, and that no new one has replaced. */
  readonly #failed = { leaves: new Set<string>(), others: new Set<string>() }
  /** The members whose meta has no room for a boot id. */
  readonly #lackingRoom = new Set<string>()
  readonly #bootIdByName = new Map<string, string>()
  readonly #names: Set<string>
  #rendezvous: Rendezvous | undefined
  #ownAddress: string | undefined
  #hasBootId = false

  constructor(parts: RosterParts) {
    this.#parts = parts
    const members = parts.machine.memberViews().filter(mayKeep)
    this.#names = new Set(members.map(({ name }) => name))
  }

  get names(): ReadonlySet<string> {
    return this.#names
  }

  /** The living members that only dial out. */
  get leaves(): ReadonlySet<string> {
    return this.#leaves
  }

  /** Whether the members that accept connections, those of other programs included, may all connect to each other. */
  get isFew(): boolean {
    return this.#parts.machine.size - this.#leaves.size <= FEW
  }

  /** Such a node has no seat. A leaf that is the whole cluster decides for itself. */
  get isLeafAmongOthers(): boolean {
    return this.#leaves.has(this.#parts.selfName) && this.#parts.machine.clusterSize > 1
  }

  /** The number of members that accept connections. Unlike `names`, it includes those that have failed. */
  get size(): number {
    const { leaves, others } = this.#failed
    const most = this.#parts.machine.clusterSize - this.#leaves.size
    // The cluster size may have ceased to count a failed leaf. Subtracting it again must not hide another member.
    return Math.min(most, Math.max(most - leaves.size, this.#names.size + others.size))
  }

  get ownAddress(): string {
    this.#ownAddress ??= this.addressOf(this.#parts.selfName)
    return this.#ownAddress
  }

  get hasOthers(): boolean {
    return this.#names.size > Number(this.#names.has(this.#parts.selfName))
  }

  isSelf(name: string): boolean {
    return name === this.#parts.selfName
  }

  /** Whether a member is in the roster. This node counts in any case. */
  lives(name: string): boolean {
    return this.#names.has(name) || name === this.#parts.selfName
  }

  nearest(key: string, count: number): readonly string[] {
    this.#rendezvous ??= new Rendezvous(this.names)
    return this.#rendezvous.nearest(key, count)
  }

  view(name: string): MemberView | undefined {
    return this.#parts.machine.memberView(name)
  }

  addressOf(name: string): string {
    return String(this.view(name)?.address)
  }

  /** False for a member that has connected before its join is known here. */
  isGone(name: string): boolean {
    const view = this.view(name)
    return view !== undefined && !isLiving(view)
  }

  /** Another program drops the run id of a row that it passes on. */
  get #trustsRunIds(): boolean {
    return !this.isFew && this.#names.size + this.#leaves.size === this.#parts.machine.size
  }

  /** Makes a restart of this process visible to all members. */
  announceBootId(): void {
    if (this.#hasBootId || this.#trustsRunIds) return
    this.#hasBootId = true
    const random = new Random(this.#parts.clock.seed())
    const letters = Array.from({ length: BOOT_ID_LENGTH }, () =>
      (10 + random.below(26)).toString(36),
    )
    this.#parts.announce(letters.join(''))
  }

  /** If not, only a request shows that the member has restarted. */
  showsRestarts(name: string): boolean {
    return this.names.has(name) && !this.#lackingRoom.has(name)
  }

  /** Follows a change of the member table. Returns whether a new process has replaced one with a boot id. */
  memberChanged(member: MemberView, change: Change): boolean {
    const { name } = member
    const { clock, selfName } = this.#parts
    if (name !== selfName && !Number.isFinite(this.metMs)) this.metMs = clock.now()
    if (name === selfName) this.#ownAddress = undefined
    this.#followFailures(member)
    this.#classify(member)
    if (include(this.#names, name, mayKeep(member))) this.#rendezvous = undefined
    return this.#readBootId(member, change)
  }

  /** Any new member may take the place of a failed leaf in the cluster size. So a doubt makes `size` too high, not too low. */
  #followFailures(member: MemberView): void {
    const { name, status } = member
    const { leaves, others } = this.#failed
    const wasLiving = this.#leaves.has(name) || this.#names.has(name)
    if (status === 'dead') {
      if (wasLiving) (this.#leaves.has(name) ? leaves : others).add(name)
      return
    }
    const hadFailed = leaves.delete(name) || others.delete(name)
    if (hadFailed || wasLiving || !member.hearsay || !isLiving(member)) return
    dropOldest(leaves)
    if (mayKeep(member)) dropOldest(others)
  }

  #classify(member: MemberView): void {
    const { name, isLeaf = false, meta } = member
    include(this.#leaves, name, isLeaf && isLiving(member))
    include(this.#lackingRoom, name, meta.length > META_WITH_ROOM_BYTES_MAX && mayKeep(member))
  }

  /** Returns whether the member had another boot id before. */
  #readBootId(member: MemberView, change: Change): boolean {
    const { name } = member
    // The marks of a member are a short text in its meta. Their small letters are the boot id.
    const bootId = member.marks?.match(/[a-z]+/)?.[0]
    const before = this.#bootIdByName.get(name)
    if (bootId === undefined || change === 'forget') this.#bootIdByName.delete(name)
    else this.#bootIdByName.set(name, bootId)
    return before !== undefined && before !== bootId
  }
}

/** Returns whether the set has changed. */
function include(names: Set<string>, name: string, isIncluded: boolean): boolean {
  return isIncluded ? names.size < names.add(name).size : names.delete(name)
}

function dropOldest(names: Set<string>): void {
  const [oldest] = names
  if (oldest !== undefined) names.delete(oldest)
}

export function mayKeep(view: MemberView): boolean {
  return view.hearsay && view.isLeaf !== true && isLiving(view)
}
