// Deltas that wait for their first send, and those that the neighbours have not confirmed yet. Their
// number is limited; anti-entropy repairs what is dropped. For changes that are too large for a
// datagram, the pool holds the feed instead: this node announces it, and other members fetch it.

import type { Reach } from '../wire/acknowledgement.ts'
import type { Delta, VersionRange } from '../wire/state-parts.ts'
import { feedKeyOf } from './feed-id.ts'

export interface StateRumorItem {
  readonly delta: Delta
  /** At least its encoded size. */
  readonly sizeBytes: number
  /** When it arrived. The times to live in it count from then on. */
  readonly atMs: number
  /** Set when it is sent for the first time. */
  encoded: Uint8Array | undefined
  /** Since when it waits for the receipts of the neighbours. */
  keptMs: number
  /** Until then it stays in any case: a member that sends no receipt may ask for it. */
  offeredUntilMs: number
  readonly reached: Receivers
  /** The copies that were sent after its first way. */
  sends: number
}

/** How far a member holds a feed, and which ranges above that. */
export interface Held extends Reach {
  readonly ranges: readonly VersionRange[]
}

/** Whether all versions of a range are held. */
export function holds({ base, ranges }: Held, { above, upTo }: VersionRange): boolean {
  return upTo <= base || ranges.some((range) => range.above <= above && upTo <= range.upTo)
}

interface Origin extends Pick<StateRumorItem, 'sizeBytes' | 'atMs'> {
  /** The member that sent the delta; undefined for this node's own. */
  readonly source: string | undefined
}

export function rumorItem(delta: Delta, { sizeBytes, atMs, source }: Origin): StateRumorItem {
  const reached = new Receivers(source)
  return {
    delta,
    sizeBytes,
    atMs,
    encoded: undefined,
    keptMs: atMs,
    offeredUntilMs: 0,
    reached,
    sends: 0,
  }
}

export function bytesOf(items: readonly StateRumorItem[]): number {
  return items.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}

export const ITEMS_MAX = 1024
const BYTES_MAX = 1_048_576
/** An older delta only waits for a stalled neighbour, so dropping it shows no overload. */
const YOUNG_MS = 1000

export class RumorPool {
  /** Writes of this node that wait for the window, the oldest first. */
  readonly unsent: StateRumorItem[] = []
  readonly #itemsByFeed = new Map<string, StateRumorItem[]>()
  /** How often each feed was announced that other members have to fetch, by `feedKeyOf`. */
  readonly #sendsByFeed = new Map<string, number>()
  #count = 0
  #bytes = 0

  /** Deltas and announced feeds. */
  get size(): number {
    return this.unsent.length + this.#count + this.#sendsByFeed.size
  }

  get bytes(): number {
    return this.#bytes + bytesOf(this.unsent)
  }

  /** The bytes that a writer may add and still leave half of the pool to the deltas of others. */
  get spareBytes(): number {
    return Math.max(0, BYTES_MAX / 2 - this.#bytes)
  }

  /** The age of the oldest delta; 0 if there is none. */
  ageMs(nowMs: number): number {
    return [...this.unsent, ...this.items].reduce(
      (ageMs, { atMs }) => Math.max(ageMs, nowMs - atMs),
      0,
    )
  }

  /** The feeds to announce. */
  get feeds(): readonly string[] {
    return [...this.#sendsByFeed.keys()]
  }

  /** Adds a delta, and removes those that it replaces. Returns how many young ones had to make room. */
  add(item: StateRumorItem): number {
    const { delta, sizeBytes } = item
    const key = feedKeyOf(delta)
    // A delta that replaces others nearly always replaces the last one. A burst must not search them all.
    const last = this.#itemsByFeed.get(key)?.at(-1)?.delta
    if (last && isReplaced(last, delta))
      this.#removeWhere(key, (held) => isReplaced(held.delta, delta))
    const items = this.#itemsByFeed.get(key) ?? []
    items.push(item)
    this.#itemsByFeed.set(key, items)
    this.#count++
    this.#bytes += sizeBytes
    let crowdedOut = 0
    while (this.#count > ITEMS_MAX || this.#bytes > BYTES_MAX) {
      if (item.keptMs - this.#dropOldest() < YOUNG_MS) crowdedOut++
    }
    return crowdedOut
  }

  /** Adds a feed to announce. */
  announce(key: string): void {
    if (this.#sendsByFeed.size < ITEMS_MAX) this.#sendsByFeed.set(key, 0)
  }

  /** Records that a member has sent a delta that is in the pool. */
  echo(received: Delta, name: string): void {
    const { generation, above, upTo } = received
    for (const item of this.#itemsByFeed.get(feedKeyOf(received)) ?? []) {
      const { delta } = item
      const isSame = delta.upTo === upTo && delta.above === above
      if (!isSame || delta.generation !== generation) continue
      item.reached.confirm(name)
    }
  }

  /** Records the receipt of a member. Returns the deltas that it has not confirmed before. */
  confirm(key: string, held: Held, name: string): readonly StateRumorItem[] {
    const confirmed: StateRumorItem[] = []
    for (const item of this.#itemsByFeed.get(key) ?? []) {
      const { delta, reached } = item
      const isNew = delta.generation === held.generation && !reached.isConfirmed(name)
      if (!isNew || !holds(held, delta)) continue
      reached.confirm(name)
      confirmed.push(item)
    }
    return confirmed
  }

  /** The last version in the newest kept delta of a feed. */
  newestOf(key: string): number | undefined {
    return this.#itemsByFeed.get(key)?.at(-1)?.delta.upTo
  }

  /** The deltas of a feed that have a version in one of these ranges. */
  overlapping(
    key: string,
    generation: number,
    ranges: readonly VersionRange[],
  ): readonly StateRumorItem[] {
    return (this.#itemsByFeed.get(key) ?? []).filter(
      ({ delta }) =>
        delta.generation === generation &&
        ranges.some(({ above, upTo }) => above < delta.upTo && delta.above < upTo),
    )
  }

  /** The deltas that wait for confirmations. */
  get items(): readonly StateRumorItem[] {
    return ([] as StateRumorItem[]).concat(...this.#itemsByFeed.values())
  }

  /** Removes the deltas for which `isOver` is true. */
  drop(isOver: (item: StateRumorItem) => boolean): void {
    for (const key of [...this.#itemsByFeed.keys()]) this.#removeWhere(key, isOver)
  }

  /** Counts announcements of some feeds. They go behind the others, or end at `sendsMax`. */
  countAnnouncements(keys: readonly string[], times: number, sendsMax: number): void {
    for (const key of keys) {
      const sends = (this.#sendsByFeed.get(key) ?? 0) + times
      this.#sendsByFeed.delete(key)
      if (sends < sendsMax) this.#sendsByFeed.set(key, sends)
    }
  }

  clear(): void {
    this.drop(() => true)
    this.unsent.length = 0
    this.#sendsByFeed.clear()
  }

  /** Returns since when the dropped delta was kept. */
  #dropOldest(): number {
    const [key = '', [oldest] = []] = this.#itemsByFeed.entries().next().value ?? []
    this.#removeWhere(key, (item) => item === oldest)
    return oldest?.keptMs ?? 0
  }

  #removeWhere(key: string, isOver: (item: StateRumorItem) => boolean): void {
    const items = this.#itemsByFeed.get(key)
    if (items === undefined) return
    let kept = 0
    for (const item of items) {
      if (isOver(item)) this.#bytes -= item.sizeBytes
      else items[kept++] = item
    }
    this.#count -= items.length - kept
    if (kept === 0) this.#itemsByFeed.delete(key)
    else items.length = kept
  }
}

/** Whether a member that receives `next` does not need `held`. */
function isReplaced(held: Delta, next: Delta): boolean {
  if (held.generation !== next.generation) return held.generation < next.generation
  return next.above <= held.above && held.upTo <= next.upTo
}

// ---- who has a delta --------------------------------------------------------------------

const CONFIRMED = Number.POSITIVE_INFINITY
const NEVER = Number.NEGATIVE_INFINITY

/** The members that confirmed a delta, or were sent it. Each delta has one, so the map is made on demand. */
export class Receivers {
  readonly #source: string | undefined
  /** When this node sent the delta to a member, or `CONFIRMED`. */
  #sentMsByName: Map<string, number> | undefined

  /** `source` is the member that sent the delta; undefined for this node's own. */
  constructor(source: string | undefined) {
    this.#source = source
  }

  /** Records that a member holds the delta. */
  confirm(name: string): void {
    if (name !== this.#source) this.#note(name, CONFIRMED)
  }

  /** Records that this node sent the delta to a member. */
  noteSent(name: string, nowMs: number): void {
    if (!this.isConfirmed(name)) this.#note(name, nowMs)
  }

  /** Whether a member is known to hold the delta. */
  isConfirmed(name: string): boolean {
    return name === this.#source || this.#sentMsByName?.get(name) === CONFIRMED
  }

  /** Whether a member holds the delta, or this node has sent it there. */
  has(name: string): boolean {
    return name === this.#source || this.#sentMsByName?.has(name) === true
  }

  /** When this node last sent the delta to a member: minus infinity if never, and infinity once it is confirmed. */
  sentMs(name: string): number {
    if (name === this.#source) return CONFIRMED
    return this.#sentMsByName?.get(name) ?? NEVER
  }

  #note(name: string, sentMs: number): void {
    this.#sentMsByName ??= new Map()
    this.#sentMsByName.set(name, sentMs)
  }
}
