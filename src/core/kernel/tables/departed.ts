// Remembers members that the table has forgotten: for a day for `members()` and `why`, and longer
// for the healer. Also remembers earlier addresses of names that moved, since the new holder may
// have been an impostor. Bounded in number and age.

import type { Address } from '../../base/address.ts'
import { BoundedMap } from '../../base/bounded-map.ts'
import type { MemberView, Millis } from '../../contract/io.ts'
import { LostMembers } from './lost-members.ts'

const DEPARTED_MAX = 10_000
export const DEPARTED_KEPT_MS = 24 * 3_600_000
/** The most names with earlier addresses, and the most addresses for each name. */
const MOVED_MAX = 1000
const FORMER_MAX = 4

interface Former {
  readonly address: Address
  readonly untilMs: Millis
}

export class Departed {
  readonly lost = new LostMembers()
  readonly #viewByName = new BoundedMap<string, MemberView>(DEPARTED_MAX)
  readonly #formerByName = new BoundedMap<string, readonly Former[]>(MOVED_MAX)

  get views(): IterableIterator<MemberView> {
    return this.#viewByName.values()
  }

  find(name: string): MemberView | undefined {
    return this.#viewByName.get(name)
  }

  /**
   * Remembers a member that was alive since `aliveSinceMs`. Returns the one that was dropped for
   * it, if any.
   */
  add(view: MemberView, aliveSinceMs: Millis = view.sinceMs): MemberView | undefined {
    const { name, address, sinceMs, seenMs, status } = view
    if (status === 'dead')
      this.lost.add({ name, address, sinceMs, aliveSinceMs, isUnseen: seenMs === undefined })
    else this.lost.remove(name)
    return this.#viewByName.setNewest(name, view)
  }

  /** Whether this incarnation of `name`, or a later one, died or left at `address`. */
  remembers(name: string, address: Address, incarnation: number): boolean {
    const view = this.#viewByName.get(name)
    return view !== undefined && incarnation <= view.incarnation && view.address.equals(address)
  }

  /** Forgets a member; true if it was remembered. */
  remove(name: string): boolean {
    this.lost.remove(name)
    return this.#viewByName.delete(name)
  }

  // ---- names that moved -------------------------------------------------------------------

  /** Records for a day the address that a name had before it moved. */
  noteMove(name: string, from: Address, now: Millis): void {
    const others = (this.#formerByName.get(name) ?? []).filter(({ address }) => {
      return !address.equals(from)
    })
    this.#formerByName.setNewest(
      name,
      [{ address: from, untilMs: now + DEPARTED_KEPT_MS }, ...others].slice(0, FORMER_MAX),
    )
  }

  /** Earlier addresses of a name, the latest first. */
  formerly(name: string): readonly Address[] {
    return (this.#formerByName.get(name) ?? []).map(({ address }) => address)
  }

  /** Deletes the earlier addresses of a name. */
  forgetMoves(name: string): void {
    this.#formerByName.delete(name)
  }

  // ---- age --------------------------------------------------------------------------------

  /** Deletes records that are a day old, and returns the members among them. */
  expire(now: Millis): readonly MemberView[] {
    this.lost.expire(now)
    for (const [name, former] of this.#formerByName) {
      const kept = former.filter(({ untilMs }) => untilMs > now)
      if (kept.length === 0) this.#formerByName.delete(name)
      else if (kept.length < former.length) this.#formerByName.set(name, kept)
    }
    const expired = [...this.#viewByName.values()].filter(
      (view) => now - view.sinceMs > DEPARTED_KEPT_MS,
    )
    for (const view of expired) this.#viewByName.delete(view.name)
    return expired
  }
}
