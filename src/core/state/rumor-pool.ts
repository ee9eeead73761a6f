// Deltas that this node is gossiping, until each was sent, or received back, often enough. Their
// number is limited; anti-entropy repairs what is dropped. For changes that are too large for a
// datagram, the pool holds the feed instead: this node announces it, and other members fetch it.

import type { Reach } from '../wire/acknowledgement.ts'
import type { Delta } from '../wire/state-parts.ts'
import { feedKeyOf } from './feed-id.ts'
import { Receivers } from './receivers.ts'

export interface StateRumorItem {
  readonly delta: Delta
  /** At least its encoded size. */
  readonly sizeBytes: number
  /** When it arrived. The times to live in it count from then on. */
  readonly atMs: number
  /** Set when it is sent for the first time. */
  encoded: Uint8Array | undefined
  /** Its author sends it to all members, so passing it on can wait. */
  toAll: boolean
  readonly reached: Receivers
  sends: number
  /** How often other members have sent it back. */
  echoes: number
}

interface Origin extends Pick<StateRumorItem, 'sizeBytes' | 'atMs' | 'toAll'> {
  /** The member that sent the delta; undefined for this node's own. */
  readonly source: string | undefined
}

const ITEMS_MAX = 1024
const BYTES_MAX = 1_048_576

export class RumorPool {
  readonly #itemsByFeed = new Map<string, StateRumorItem[]>()
  /** How often each feed was announced that other members have to fetch, by `feedKeyOf`. */
  readonly #sendsByFeed = new Map<string, number>()
  #count = 0
  #bytes = 0

  /** Deltas and announced feeds. */
  get size(): number {
    return this.#count + this.#sendsByFeed.size
  }

  get bytes(): number {
    return this.#bytes
  }

  /** The age of the oldest delta; 0 if there is none. */
  ageMs(nowMs: number): number {
    return this.items.reduce((ageMs, { atMs }) => Math.max(ageMs, nowMs - atMs), 0)
  }

  /** The feeds to announce. */
  get feeds(): readonly string[] {
    return [...this.#sendsByFeed.keys()]
  }

  /** Adds a delta, and removes those that it replaces. Returns how many others had to make room. */
  add(delta: Delta, { sizeBytes, atMs, toAll, source }: Origin): number {
    const key = feedKeyOf(delta)
    this.#removeWhere(key, ({ delta: held }) => isReplaced(held, delta))
    const items = this.#itemsByFeed.get(key) ?? []
    const reached = new Receivers(source)
    items.push({ delta, sizeBytes, atMs, encoded: undefined, toAll, reached, sends: 0, echoes: 0 })
    this.#itemsByFeed.set(key, items)
    this.#count++
    this.#bytes += sizeBytes
    let crowdedOut = 0
    for (; this.#count > ITEMS_MAX || this.#bytes > BYTES_MAX; crowdedOut++) this.#dropOldest()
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
      item.echoes++
      item.reached.confirm(name)
    }
  }

  /** Records how far a member holds a feed. */
  confirm(key: string, held: Reach, name: string): void {
    for (const { delta, reached } of this.#itemsByFeed.get(key) ?? []) {
      const isHeld = delta.generation === held.generation && delta.upTo <= held.base
      if (isHeld) reached.confirm(name)
    }
  }

  /** All deltas, those with the fewest sends first. */
  get items(): readonly StateRumorItem[] {
    const items = [...this.#itemsByFeed.values()].flat()
    return items.sort((one, other) => one.sends - other.sends)
  }

  /** Removes the deltas for which `isOver` is true. */
  drop(isOver: (item: StateRumorItem) => boolean): void {
    for (const key of [...this.#itemsByFeed.keys()]) this.#removeWhere(key, isOver)
  }

  /** Counts announcements of all feeds, and removes those with `sendsMax`. */
  countAnnouncements(times: number, sendsMax: number): void {
    for (const [key, sends] of this.#sendsByFeed) {
      if (sends + times >= sendsMax) this.#sendsByFeed.delete(key)
      else this.#sendsByFeed.set(key, sends + times)
    }
  }

  clear(): void {
    this.drop(() => true)
    this.#sendsByFeed.clear()
  }

  #dropOldest(): void {
    for (const [key, [oldest]] of this.#itemsByFeed) {
      return this.#removeWhere(key, (item) => item === oldest)
    }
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
