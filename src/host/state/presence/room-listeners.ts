// The listeners of all rooms, and the changes that wait for them.
//
// Invariant: the waiting changes take memory in proportion to their number alone. So a change names no listeners:
// each listener knows the first change that it gets. And an update holds no copy of the user's connections: it
// replaces a waiting update of that user, and each listener gets its own copy with the call.

import type { PresenceChange, PresentUser } from '../../api/presence-api.ts'
import type { Listeners } from '../../base/async/listeners.ts'

/** A listener that answers each change with another must not block a read for ever. */
const ROUNDS_MAX = 16

type Listener = (change: PresenceChange) => void

/** A change that the roster shows already. */
interface Pending {
  readonly number: number
  readonly room: string
  readonly change: PresenceChange
}

export class RoomListeners {
  readonly #calls: Listeners
  /** Each listener with the number of its first change. */
  readonly #byRoom = new Map<string, Map<Listener, number>>()
  /** An update of one user has that user's list of connections as its key. */
  readonly #pending = new Map<object, Pending>()
  /** The rest of the changes that the listeners are receiving, the next one last. */
  #round: Pending[] = []
  #isNotifying = false
  #nextNumber = 0

  constructor(calls: Listeners) {
    this.#calls = calls
  }

  has(room: string): boolean {
    return this.#byRoom.has(room)
  }

  /** Returns a function that removes the listener. */
  add(room: string, listener: Listener): () => void {
    this.notify()
    const bound = this.#calls.bind('presence', listener)
    const all = this.#byRoom.get(room) ?? new Map()
    this.#byRoom.set(room, all.set(bound, this.#nextNumber))
    return () => {
      if (all.delete(bound) && all.size === 0) this.#byRoom.delete(room)
    }
  }

  /** The listeners get the change in the next iteration, or at an earlier `notify`. */
  queue(room: string, change: PresenceChange): void {
    if (this.#pending.size === 0) this.#calls.later(() => this.notify(1))
    const { joins, leaves, updates } = change
    const isSingle = joins.length + leaves.length + updates.length === 1
    const key = (isSingle ? updates[0]?.connections : undefined) ?? change
    this.#pending.delete(key)
    this.#pending.set(key, { number: this.#nextNumber++, room, change })
  }

  /** Passes on the pending changes, and in further rounds those that the listeners make. No listener interrupts another. */
  notify(rounds = ROUNDS_MAX): void {
    if (this.#isNotifying) return
    this.#isNotifying = true
    for (let round = 0; round < rounds && this.#pending.size > 0; round++) {
      this.#round = [...this.#pending.values()].reverse()
      this.#pending.clear()
      for (let next = this.#round.pop(); next !== undefined; next = this.#round.pop()) {
        for (const [listener, first] of this.#byRoom.get(next.room) ?? []) {
          if (first > next.number) break
          listener(copyOf(next.change))
        }
      }
    }
    this.#isNotifying = false
  }

  /** Inside a listener, the users whose join comes next, until a listener makes a change. */
  joining(room: string): ReadonlySet<string> {
    const users = new Set<string>()
    if (this.#pending.size > 0) return users
    for (const { change } of this.#round.filter((one) => one.room === room)) {
      for (const { user } of change.joins) users.add(user)
      for (const { user } of [...change.updates, ...change.leaves]) users.delete(user)
    }
    return users
  }
}

function copyOf({ joins, leaves, updates }: PresenceChange): PresenceChange {
  return { joins: joins.map(userOf), leaves: leaves.map(userOf), updates: updates.map(userOf) }
}

const userOf = ({ user, connections }: PresentUser) => ({ user, connections: connections.slice() })
