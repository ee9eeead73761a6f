// The state that this node is fetching over TCP streams ("pulls"). A large delta arrives in several
// chunks, and is kept here until it is complete, because a delta is applied in full or not at all.
//
// Pulls share two places. One whose member gives no answer frees its place, since lost hosts and blocked processes
// would otherwise keep this node from fetching anything from the others.

import type { Address } from '../base/address.ts'
import type { Resume, StateChunk } from '../wire/state-messages.ts'
import type { Delta, FeedRecord, StateEntry } from '../wire/state-parts.ts'
import { hashOfKey } from './feed-hash.ts'
import { feedKeyOf } from './feed-id.ts'
import type { Inventory } from './inventory.ts'
import { RecentMaximum } from './recent-maximum.ts'

export interface Pull {
  /** Feeds of earlier chunks that this node does not want. */
  readonly refused?: readonly FeedRecord[]
  /** The requested sixteenths of the space. */
  readonly mask: number
  /** Pass on what arrives to other members. */
  readonly spreads?: boolean
  /** No caller waits for this member, so the pull pauses while another one fetches the same. */
  readonly isOptional?: boolean
  /** Called when everything has arrived; never if the pull fails. */
  readonly finished?: (() => void) | undefined
  /** Chunks that this node will still accept. */
  readonly chunksLeft: number
  /** When its last chunk was applied; undefined before the first one. */
  readonly chunkMs?: number
  /** Accept own keys of unknown members, too: a read waits for everything that there is. */
  readonly unknownOwners?: boolean
  /** The keys that the sender holds, if this pull is a full sync. */
  readonly inventory?: Inventory | undefined
}

/** More than the chunks of the largest store: no member can keep this node asking for ever. */
export const CHUNKS_MAX = 2048

type Chunk = Pick<StateChunk, 'deltas' | 'goesOn' | 'isCut'>

interface IncompleteDelta {
  /** Its first chunk, with the GC version raised by later ones. */
  head: Delta
  readonly entryByKey: Map<string, StateEntry>
  bytes: number
  /** The version of the last entry that has arrived. */
  after: number
  atMs: number
}

interface Question {
  readonly address: Address
  readonly atMs: number
}

const PULLS_MAX = 2
/** Callers try again, so further pulls join the queue later. */
const QUEUED_MAX = 64
/** After a chunk, an interrupted pull asks for the next one for so long. */
const RETRY_FOR_MS = 30_000
/** A pull without a chunk for so long no longer keeps other pulls from fetching the same. */
const STALLED_MS = 500
/** An incomplete delta can be continued for this long. */
const INCOMPLETE_MS = 300_000
/** More than the largest feed that a member may hold (room.ts). */
const INCOMPLETE_BYTES_MAX = 25 * 1_048_576

export class Pulls {
  /** How long recent questions took, with or without an answer. */
  readonly slowestMs = new RecentMaximum()
  readonly #pullByName = new Map<string, Pull>()
  readonly #incompleteByName = new Map<string, IncompleteDelta>()
  /** The questions that have no answer yet. */
  readonly #questionByName = new Map<string, Question>()
  /** How long the last two answers took. */
  #answersMs: readonly [number, number] = [0, 0]
  readonly #paused: string[] = []
  readonly #queuedByName = new Map<string, () => void>()

  /** The members from which pulls are running. */
  get sources(): readonly string[] {
    return [...this.#pullByName.keys()]
  }

  /** Records a pull from a member. Returns false if one is running there, or too many in all. */
  begin(name: string, pull: Pull, nowMs: number): boolean {
    const placed = this.sources.filter((source) => this.#hasPlace(source, nowMs))
    if (this.#pullByName.has(name) || placed.length >= PULLS_MAX) return false
    this.#pullByName.set(name, pull)
    // A full sync takes missing keys as deleted, so it needs each feed from its beginning.
    if (pull.inventory !== undefined && pull.chunkMs === undefined) this.discard(name)
    return true
  }

  /** While all answers are slow, further pulls would only add to the load. A single slow answer does not show that. */
  #hasPlace(name: string, nowMs: number): boolean {
    const waitedMs = nowMs - (this.#questionByName.get(name)?.atMs ?? nowMs)
    const patienceMs = Math.max(STALLED_MS, 2 * Math.min(...this.#answersMs))
    return this.#pullByName.has(name) && waitedMs < patienceMs
  }

  /** Notes a question for the next chunk. Call the result at its end: false means that its pull has ended meanwhile. */
  ask(name: string, question: Question): (nowMs: number, isAnswered: boolean) => boolean {
    this.#questionByName.set(name, question)
    return (nowMs, isAnswered) => {
      const tookMs = nowMs - question.atMs
      this.slowestMs.note(tookMs, nowMs)
      if (isAnswered) this.#answersMs = [this.#answersMs[1], tookMs]
      return this.#questionByName.get(name) === question && this.#questionByName.delete(name)
    }
  }

  /** Ends a pull that awaits an answer from a former address of its member. */
  endIfMoved(name: string, address: Address): void {
    if (this.#questionByName.get(name)?.address.equals(address) === false) this.end(name)
  }

  /** Keeps the start of a pull that found no place, for `takeQueued`. */
  enqueue(name: string, start: () => void): void {
    if (this.#queuedByName.size < QUEUED_MAX) this.#queuedByName.set(name, start)
  }

  /** The starts that have waited for a place since the last call, the oldest first. */
  takeQueued(): readonly (() => void)[] {
    const starts = [...this.#queuedByName.values()]
    this.#queuedByName.clear()
    return starts
  }

  /** The running pull from a member. */
  of(name: string): Pull | undefined {
    return this.#pullByName.get(name)
  }

  /** Whether a pull should pause, because another one is fetching the same. */
  isDuplicate(pull: Pull, nowMs: number): boolean {
    const others = [...this.#pullByName.values()].filter((other) => other !== pull)
    return others.some((other) => follows(pull, other) && hasChunkAfter(other, nowMs - STALLED_MS))
  }

  /** Drops the incomplete deltas of the pulls that follow a finished one, which has brought them. */
  noteFinished(pull: Pull): void {
    for (const [name, other] of this.#pullByName) if (follows(other, pull)) this.discard(name)
  }

  /** Ends the pull from a member. An incomplete delta stays for the next one. */
  end(name: string): Pull | undefined {
    const pull = this.#pullByName.get(name)
    this.#pullByName.delete(name)
    this.#questionByName.delete(name)
    return pull
  }

  /** Keeps an interrupted pull for `takePaused`. Ends it and returns false if its time is over. */
  pause(name: string, nowMs: number): boolean {
    const goesOn = hasChunkAfter(this.of(name), nowMs - RETRY_FOR_MS)
    if (goesOn) this.#paused.push(name)
    else this.end(name)
    return goesOn
  }

  /** The members whose pulls have paused since the last call. */
  takePaused(): readonly string[] {
    return this.#paused.splice(0)
  }

  /** Where to continue an incomplete delta of a member, if there is one. */
  resume(name: string, nowMs: number): Resume | undefined {
    const incomplete = this.#incompleteByName.get(name)
    if (incomplete === undefined || nowMs - incomplete.atMs > INCOMPLETE_MS) {
      this.discard(name)
      return undefined
    }
    const { generation, gcVersion, above } = incomplete.head
    const hash = hashOfKey(feedKeyOf(incomplete.head))
    return { hash, generation, gcVersion, above, after: incomplete.after }
  }

  /**
   * Returns the deltas that are complete with this chunk, and keeps one that is cut. Undefined if the
   * chunk continues a delta whose beginning is not here.
   */
  assemble(name: string, chunk: Chunk, nowMs: number): readonly Delta[] | undefined {
    const deltas = [...chunk.deltas]
    const next = chunk.goesOn ? deltas.shift() : undefined
    const before = next && this.#matching(name, next)
    this.discard(name)
    const cut = chunk.isCut ? deltas.pop() : undefined
    if (next !== undefined) {
      if (before === undefined) return undefined
      // The delta that continues is also the last one, and is cut again.
      if (chunk.isCut && cut === undefined) {
        this.#keep(name, extended(before, next, nowMs))
        return []
      }
      const { head, entryByKey } = extended(before, next, nowMs)
      deltas.unshift({ ...head, entries: [...entryByKey.values()] })
    }
    if (cut !== undefined) {
      const begun = { head: cut, entryByKey: new Map(), bytes: 0, after: 0, atMs: nowMs }
      this.#keep(name, extended(begun, cut, nowMs))
    }
    return deltas
  }

  /** Keeps an incomplete delta. It replaces one of a pull without a place, if there are too many. */
  #keep(name: string, delta: IncompleteDelta): void {
    if (delta.bytes > INCOMPLETE_BYTES_MAX) return
    for (const other of this.#incompleteByName.keys()) {
      if (this.#incompleteByName.size >= PULLS_MAX && !this.#hasPlace(other, delta.atMs))
        this.discard(other)
    }
    this.#incompleteByName.set(name, delta)
  }

  /** Drops the incomplete delta of a member. */
  discard(name: string): void {
    this.#incompleteByName.delete(name)
  }

  /** The incomplete delta that a slice belongs to. */
  #matching(name: string, slice: Delta): IncompleteDelta | undefined {
    const incomplete = this.#incompleteByName.get(name)
    if (incomplete === undefined) return undefined
    const { head } = incomplete
    const isSame =
      feedKeyOf(head) === feedKeyOf(slice) &&
      head.generation === slice.generation &&
      head.above === slice.above &&
      // The sender must still hold everything up to the version that the first slice names.
      slice.upTo >= head.upTo
    return isSame ? incomplete : undefined
  }
}

/** Whether an optional pull asks for no more than another one, and has had chunks, but no more than that one. */
function follows(pull: Pull, other: Pull): boolean {
  if (pull.isOptional !== true || pull.chunkMs === undefined) return false
  if (pull.inventory !== undefined && other.inventory === undefined) return false
  return (pull.mask & ~other.mask) === 0 && pull.chunksLeft >= other.chunksLeft
}

function hasChunkAfter(pull: Pull | undefined, atMs: number): boolean {
  return (pull?.chunkMs ?? atMs) > atMs
}

/** Adds the entries of a slice to an incomplete delta. */
function extended(delta: IncompleteDelta, slice: Delta, nowMs: number): IncompleteDelta {
  const { head } = delta
  // The slice lacks the tombstones that its sender has forgotten since the first one.
  const gcVersion = Math.max(head.gcVersion, Math.min(slice.gcVersion, head.upTo))
  delta.head = { ...head, gcVersion }
  for (const entry of slice.entries) {
    // Moves an overwritten key to the end, so that entries stay sorted by version.
    delta.entryByKey.delete(entry.key)
    delta.entryByKey.set(entry.key, entry)
    delta.bytes += entry.key.length + entry.value.length
    delta.after = entry.version
  }
  delta.atMs = nowMs
  return delta
}
