// Records the slots of shared maps that each member has ever held, and the value it reads now. A
// merged value may never get lost, so a read must equal the merge of all slots ever held, even if
// some are gone by now. It starts over with the slots that are left when one is forgotten. The checkers of I4 and
// I5 use it.

import { equalBytes, type Millis, type Notice, slotKey } from '../../core/index.ts'
import type { Observation } from '../observation.ts'
import { isLease, isSlot, joinOf, textOf } from '../slot-text.ts'
import { PerObserver } from './per-observer.ts'

type SlotsNotice = Extract<Notice, { kind: 'slots' }>

/** What one observer has reported about shared maps. */
export interface SlotNotes {
  name: string
  /** By feed and slot: the value held now. */
  readonly heldByFeed: Map<string, Map<string, Uint8Array>>
  /** By slot: the merge of all values ever held. */
  readonly everBySlot: Map<string, Uint8Array>
  /** By slot: the merged value in the latest notice. */
  readonly joinedBySlot: Map<string, Uint8Array>
  /** By feed and slot: the latest version that this member has forgotten. */
  readonly forgotten: Map<string, number>
  /** A slot that was forgotten and taken again; undefined if there is none. */
  returned: string | undefined
  /** Leases that have ended. */
  readonly hidden: Set<string>
  /** Slots with notices since the last check, and the time of the latest one. */
  readonly touched: Set<string>
  touchedMs: Millis
}

/** A version of a slot. */
export interface SlotVersion {
  readonly version: number
  readonly value: Uint8Array | undefined
}

export class SlotMemory {
  readonly #notes = new PerObserver<SlotNotes>(() => ({
    name: '',
    heldByFeed: new Map(),
    everBySlot: new Map(),
    joinedBySlot: new Map(),
    forgotten: new Map(),
    returned: undefined,
    hidden: new Set(),
    touched: new Set(),
    touchedMs: 0,
  }))
  /** By feed and slot: the latest version that any member has forgotten. */
  readonly #forgotten = new Map<string, number>()
  /** By feed and slot: all versions that the writer reported. */
  readonly #versionsByFeed = new Map<string, Map<string, SlotVersion[]>>()

  /** The notes about this observer, without this observation until `observe` has run. */
  of(observation: Observation): SlotNotes {
    return this.#notes.of(observation)
  }

  /** Updates the notes of the observer. */
  observe(observation: Observation): void {
    const notes = this.#notes.of(observation)
    if (observation.kind === 'started') notes.name = observation.config.name
    if (observation.kind !== 'notice') return
    const { notice, atMs } = observation
    if (notice.kind === 'slots') this.#noteSlots(notes, notice)
    if (notice.kind === 'shared') noteShared(notes, notice, atMs)
    if (notice.kind === 'dropped') {
      notes.heldByFeed.delete(feedOf(notice.node, notice.generation))
    }
  }

  /** All versions in a feed, by slot, in rising order. */
  said(node: string, generation: number): ReadonlyMap<string, readonly SlotVersion[]> {
    return this.#versionsByFeed.get(feedOf(node, generation)) ?? new Map()
  }

  /** Whether any member has forgotten this version, because no member needs it. */
  isForgotten(
    node: string,
    generation: number,
    { slot, version }: { slot: string; version: number },
  ) {
    return (this.#forgotten.get(`${feedOf(node, generation)}/${slot}`) ?? 0) >= version
  }

  #noteSlots(notes: SlotNotes, notice: SlotsNotice): void {
    const { name, everBySlot, heldByFeed } = notes
    const feed = feedOf(notice.node, notice.generation)
    const held = heldByFeed.get(feed) ?? new Map<string, Uint8Array>()
    heldByFeed.set(feed, held)
    for (const { kind, key, version, value } of notice.changes) {
      if (!isSlot(key)) continue
      const entryId = `${feed}/${key}`
      if (kind !== 'set') {
        held.delete(key)
        notes.forgotten.set(entryId, version)
        this.#forgotten.set(entryId, Math.max(version, this.#forgotten.get(entryId) ?? 0))
        const left = joinOf(
          key,
          [...heldByFeed.values()].map((slots) => slots.get(key)),
        )
        if (left === undefined) everBySlot.delete(key)
        else everBySlot.set(key, left)
        continue
      }
      if (notice.node === name) this.#log(notice, key, { version, value })
      if ((notes.forgotten.get(entryId) ?? 0) >= version) notes.returned = textOf(key)
      const before = held.get(key)
      held.set(key, value)
      // A member whose clock was far ahead stamps its writes anew, deletions as well.
      const isAnew =
        before !== undefined && !equalBytes(joinOf(key, [before, value]) ?? value, value)
      const all =
        isAnew && key.startsWith('r')
          ? [...heldByFeed.values()].map((slots) => slots.get(key))
          : [everBySlot.get(key), value]
      const ever = joinOf(key, all)
      if (ever !== undefined) everBySlot.set(key, ever)
    }
  }

  #log({ node, generation }: SlotsNotice, key: string, said: SlotVersion): void {
    const feed = feedOf(node, generation)
    const bySlot = this.#versionsByFeed.get(feed) ?? new Map<string, SlotVersion[]>()
    this.#versionsByFeed.set(feed, bySlot)
    const all = bySlot.get(key) ?? []
    bySlot.set(key, all)
    // A restarted writer gets the slots of its earlier runs from others; they are listed already.
    if ((all.at(-1)?.version ?? 0) < said.version) all.push(said)
  }
}

function noteShared(
  notes: SlotNotes,
  { changes }: Extract<Notice, { kind: 'shared' }>,
  atMs: Millis,
): void {
  for (const change of changes) {
    const slot = slotKey(change)
    notes.touched.add(slot)
    if (change.kind === 'expire' && isLease(slot, change.joined)) notes.hidden.add(slot)
    else notes.hidden.delete(slot)
    if (change.joined === undefined) notes.joinedBySlot.delete(slot)
    else notes.joinedBySlot.set(slot, change.joined)
  }
  notes.touchedMs = atMs
}

/** The map key of a shared feed: its writer and generation. */
export function feedOf(node: string, generation: number): string {
  return `${node} ${generation}`
}
