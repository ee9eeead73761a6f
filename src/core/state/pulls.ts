// The state that this node is fetching over TCP streams ("pulls"). A large delta arrives in several
// parts, and is kept here until it is complete, because a delta is applied in full or not at all.

import type { Resume } from '../wire/state-messages.ts'
import type { Delta, FeedRecord, StateEntry } from '../wire/state-parts.ts'
import { feedKeyOf } from './feed-id.ts'
import { placeOf } from './place.ts'
import type { Staged } from './staged.ts'

export interface Pull {
  /** Feeds of earlier parts that this node does not want. */
  readonly refused?: readonly FeedRecord[]
  /** The requested sixteenths of the space. */
  readonly mask: number
  /** Pass on what arrives to other members. */
  readonly spreads: boolean
  /** Called when everything has arrived; never if the pull fails. */
  readonly finished?: (() => void) | undefined
  /** Pieces that this node will still accept. */
  readonly piecesLeft: number
  /** Accept own keys of unknown members, too: a read waits for everything that there is. */
  readonly unknownOwners?: boolean
  /** What has arrived of a whole exchange; undefined for other pulls. */
  readonly staged?: Staged | undefined
}

/** Twice the pieces of a full store: no member can keep this node asking for ever. */
export const PIECES_MAX = 512

interface IncompleteDelta {
  /** Its first part. */
  readonly head: Delta
  readonly entryByKey: Map<string, StateEntry>
  bytes: number
  /** The version of the last entry that has arrived. */
  after: number
  atMs: number
}

const PULLS_MAX = 2
/** An incomplete delta can be continued for this long. */
const STAGED_MS = 300_000
/** More than the largest feed that a member may hold (room.ts). */
const STAGED_BYTES_MAX = 25 * 1_048_576

export class Pulls {
  readonly #pullByName = new Map<string, Pull>()
  readonly #stagedByName = new Map<string, IncompleteDelta>()

  /** Records a pull from a member. Returns false if one is running there, or too many in all. */
  begin(name: string, pull: Pull): boolean {
    if (this.#pullByName.has(name) || this.#pullByName.size >= PULLS_MAX) return false
    this.#pullByName.set(name, pull)
    return true
  }

  /** The running pull from a member. */
  of(name: string): Pull | undefined {
    return this.#pullByName.get(name)
  }

  /** Ends the pull from a member. An incomplete delta stays for the next one. */
  end(name: string): Pull | undefined {
    const pull = this.#pullByName.get(name)
    this.#pullByName.delete(name)
    return pull
  }

  /** Where to continue an incomplete delta of a member, if there is one. */
  resume(name: string, nowMs: number): Resume | undefined {
    const staged = this.#stagedByName.get(name)
    if (staged === undefined) return undefined
    if (nowMs - staged.atMs > STAGED_MS) {
      this.#stagedByName.delete(name)
      return undefined
    }
    const { generation, gcFloor, above } = staged.head
    const place = placeOf(feedKeyOf(staged.head))
    return { place, generation, gcFloor, above, after: staged.after }
  }

  /** Keeps a part of a delta. `goesOn`: it continues the part that was kept before. */
  stage(name: string, part: Delta, { goesOn, nowMs }: Staging): void {
    const before = goesOn ? this.#matching(name, part) : undefined
    const staged = before ?? { head: part, entryByKey: new Map(), bytes: 0, after: 0, atMs: nowMs }
    for (const entry of part.entries) addEntry(staged, entry)
    staged.atMs = nowMs
    this.#stagedByName.delete(name)
    if (staged.bytes > STAGED_BYTES_MAX) return
    for (const oldest of this.#stagedByName.keys()) {
      if (this.#stagedByName.size >= PULLS_MAX) this.#stagedByName.delete(oldest)
    }
    this.#stagedByName.set(name, staged)
  }

  /** Adds the last part, and returns the complete delta; undefined if earlier parts are missing. */
  complete(name: string, last: Delta): Delta | undefined {
    const staged = this.#matching(name, last)
    this.#stagedByName.delete(name)
    if (staged === undefined) return undefined
    for (const entry of last.entries) addEntry(staged, entry)
    const { upTo } = staged.head
    return { ...last, upTo, entries: [...staged.entryByKey.values()] }
  }

  /** Drops the incomplete delta of a member. */
  discard(name: string): void {
    this.#stagedByName.delete(name)
  }

  /** The incomplete delta that a part belongs to. */
  #matching(name: string, part: Delta): IncompleteDelta | undefined {
    const staged = this.#stagedByName.get(name)
    if (staged === undefined) return undefined
    const { head } = staged
    const isSame =
      feedKeyOf(head) === feedKeyOf(part) &&
      head.generation === part.generation &&
      head.gcFloor === part.gcFloor &&
      head.above === part.above &&
      // The sender must still hold everything up to the version that the first part names.
      part.upTo >= head.upTo
    return isSame ? staged : undefined
  }
}

interface Staging {
  readonly goesOn: boolean
  readonly nowMs: number
}

function addEntry(staged: IncompleteDelta, entry: StateEntry): void {
  // Moves an overwritten key to the end, so that entries stay sorted by version.
  staged.entryByKey.delete(entry.key)
  staged.entryByKey.set(entry.key, entry)
  staged.bytes += entry.key.length + entry.value.length
  staged.after = entry.version
}
