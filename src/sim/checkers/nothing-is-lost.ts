// I4: a write that a surviving member held without a gap after the last fault reaches all members.
// At the end, all members hold the own keys of each member as far as any survivor did, and read
// shared values as the merge of all that survivors held, or as a later write.

import type { Observation } from '../observation.ts'
import { isLease, isSlot, joinOf, NOTHING, parseSlot, readOf, textOf } from '../slot-text.ts'
import type { Checker } from './checker.ts'
import { type Held, type Holding, Holdings, isAtLeast } from './held-versions.ts'
import { SlotMemory, type SlotNotes } from './slot-memory.ts'

/** A member that has run since the last fault. */
interface Survivor {
  readonly holding: Holding
  readonly notes: SlotNotes
  /** The feeds it held just after the last fault. */
  readonly atCalm: ReadonlyMap<string, Held>
}

export class NothingIsLost implements Checker {
  readonly id = 'I4'
  readonly statement = 'a write that a surviving member holds without a gap is not lost'
  readonly #holdings = new Holdings()
  readonly #memory = new SlotMemory()
  readonly #survivors = new Map<string, Survivor>()

  observe(observation: Observation): string | undefined {
    const { observer, kind } = observation
    const notes = this.#memory.of(observation)
    const holding = this.#holdings.observe(observation)
    this.#memory.observe(observation)
    if (kind === 'stopped') this.#survivors.delete(observer)
    if (kind === 'calm') {
      this.#survivors.set(observer, { holding, notes, atCalm: new Map(holding.byFeed) })
    }
    return kind === 'agreed'
      ? (this.#missing(holding, observer) ?? this.#misread(notes))
      : undefined
  }

  /** The first feed of own keys that this member holds less of than a survivor did. */
  #missing({ name, byFeed }: Holding, observer: string): string | undefined {
    for (const [feedKey, wanted] of this.#furthest(0)) {
      const held = byFeed.get(feedKey)
      // A member may have forgotten one that does not run any more, or never have known it.
      const mayLack = !this.#isHere(feedKey) && !this.#survivors.get(observer)?.atCalm.has(feedKey)
      if (isAtLeast(held, wanted) || (held === undefined && mayLack)) continue
      if (this.#isForgotten(feedKey)) continue
      return `${name} holds ${textOfHeld(held)} of ${feedKey}, but a survivor held ${textOfHeld(wanted)}`
    }
    return undefined
  }

  /** The first shared value that is not the merge of all that survivors held. */
  #misread({ name, joinedBySlot, hidden }: SlotNotes): string | undefined {
    for (const [slot, kept] of this.#kept()) {
      const ever = [...this.#survivors.values()].map(({ notes }) => notes.everBySlot.get(slot))
      const all = joinOf(slot, [kept, ...ever])
      // Members get no notices for leases of dead writers, so a hidden lease has no current value.
      const now = hidden.has(slot) ? undefined : joinedBySlot.get(slot)
      const [least, reads] = [readOf(slot, all), readOf(slot, now)]
      const isUntold = reads === NOTHING && isLease(slot, all)
      if (least === reads || isUntold) continue
      const wanted = least === NOTHING ? 'it was deleted' : `survivors held ${least}`
      return `${name} reads ${reads} for ${textOf(slot)}, but ${wanted}`
    }
    return undefined
  }

  /** By feed: the highest version that a survivor held just after the last fault. */
  #furthest(channel: number): ReadonlyMap<string, Held> {
    const furthest = new Map<string, Held>()
    for (const { atCalm } of this.#survivors.values()) {
      for (const [feedKey, held] of atCalm) {
        if (held.channel === channel && !isAtLeast(furthest.get(feedKey), held)) {
          furthest.set(feedKey, held)
        }
      }
    }
    return furthest
  }

  /** By slot: the merge of all values that survivors held without a gap. */
  #kept(): ReadonlyMap<string, Uint8Array> {
    const kept = new Map<string, Uint8Array>()
    for (const { node, generation, base } of this.#furthest(1).values()) {
      for (const [slot, said] of this.#memory.said(node, generation)) {
        if (!isSlot(slot)) continue
        const last = said.findLast(({ version }) => version <= base)
        // A member whose clock was ahead stamps its writes anew, with an earlier time.
        if (parseSlot(slot).lattice === 'register' && last !== said.at(-1)) continue
        if (this.#memory.isForgotten(node, generation, { slot, version: last?.version ?? 0 }))
          continue
        const joined = joinOf(slot, [kept.get(slot), last?.value])
        if (joined !== undefined) kept.set(slot, joined)
      }
    }
    return kept
  }

  #isHere(owner: string): boolean {
    return [...this.#survivors.values()].some(({ holding }) => holding.name === owner)
  }

  /** Whether an operator removed the owner at some member, so that its data may be dropped. */
  #isForgotten(owner: string): boolean {
    if (this.#isHere(owner)) return false
    return [...this.#survivors.values()].some(({ holding }) => holding.forgotten.has(owner))
  }
}

function textOfHeld(held: Held | undefined): string {
  return held === undefined ? 'nothing' : `version ${held.base} of generation ${held.generation}`
}
