// The connections of all members, by room and user. Takes the new lines of a page, and returns the joins
// and leaves that follow from it.

import type { PresenceChange, PresentUser } from '../../api/presence-api.ts'
import { type Connection, decodeLine } from './line.ts'

interface Entry extends Connection {
  readonly member: string
}

interface RosterParts {
  /** Changes are computed only for these rooms. */
  readonly isWatched: (room: string) => boolean
  readonly onInvalid: (member: string) => void
}

/** The connections of a user, sorted. A list for the application is one copy of `shown`, however long it is. */
interface Connections {
  readonly entries: Entry[]
  readonly shown: PresentUser['connections'][number][]
}

/** What a new page changes for one user. */
type Edit = Record<'added' | 'removed', Entry[]>

const NO_PAGE: ReadonlyMap<string, Entry> = new Map()
const NO_CONNECTIONS: Connections = { entries: [], shown: [] }

export class Roster {
  readonly #parts: RosterParts
  /** The entries of each page by their lines, so that only new lines are parsed. */
  readonly #pages = new Map<string, ReadonlyMap<string, Entry>>()
  readonly #rooms = new Map<string, Map<string, Connections>>()

  constructor(parts: RosterParts) {
    this.#parts = parts
  }

  pageKeys(): Iterable<string> {
    return this.#pages.keys()
  }

  size(room: string): number {
    return this.#rooms.get(room)?.size ?? 0
  }

  list(room: string): readonly PresentUser[] {
    const users = [...(this.#rooms.get(room)?.keys() ?? [])].sort()
    return users.flatMap((user) => this.get(room, user) ?? [])
  }

  get(room: string, user: string): PresentUser | undefined {
    const connections = this.#rooms.get(room)?.get(user)?.shown.slice()
    return connections && { user, connections }
  }

  /**
   * Replaces a page; one without lines is removed. Yields the change of each room before it touches the next.
   * An update has the roster's own list of connections, which follows later changes. Copy it for the application.
   */
  *replace(
    key: string,
    lines: Iterable<string>,
    member: string,
  ): Generator<[string, PresenceChange]> {
    const old = this.#pages.get(key) ?? NO_PAGE
    const page = new Map<string, Entry>()
    for (const line of lines) {
      const entry = old.get(line) ?? entryOf(line, member)
      if (entry === undefined) this.#parts.onInvalid(member)
      else page.set(line, entry)
    }
    if (page.size === 0) this.#pages.delete(key)
    else this.#pages.set(key, page)
    const edits = editsByRoom({ added: without(page, old), removed: without(old, page) })
    for (const [room, editByUser] of edits) {
      const change = this.#edit(room, editByUser)
      if (this.#parts.isWatched(room)) yield [room, change]
    }
  }

  #edit(room: string, editByUser: ReadonlyMap<string, Edit>): PresenceChange {
    const change: Record<keyof PresenceChange, PresentUser[]> = {
      joins: [],
      leaves: [],
      updates: [],
    }
    const users = this.#rooms.get(room) ?? new Map<string, Connections>()
    const isWatched = this.#parts.isWatched(room)
    for (const [user, edit] of editByUser) {
      const held = users.get(user) ?? NO_CONNECTIONS
      const stays = held.entries.length + edit.added.length > edit.removed.length
      const kind = stays ? (users.has(user) ? 'updates' : 'joins') : 'leaves'
      const last = stays ? applyEdit(held, edit) : held
      if (stays) users.set(user, last)
      else users.delete(user)
      if (isWatched)
        change[kind].push({ user, connections: kind === 'joins' ? last.shown.slice() : last.shown })
    }
    if (users.size === 0) this.#rooms.delete(room)
    else this.#rooms.set(room, users)
    return change
  }
}

function editsByRoom(all: Edit): ReadonlyMap<string, ReadonlyMap<string, Edit>> {
  const edits = new Map<string, Map<string, Edit>>()
  for (const kind of ['added', 'removed'] as const) {
    for (const entry of all[kind]) {
      const editByUser = edits.get(entry.room) ?? new Map<string, Edit>()
      const edit = editByUser.get(entry.user) ?? { added: [], removed: [] }
      edit[kind].push(entry)
      edits.set(entry.room, editByUser.set(entry.user, edit))
    }
  }
  return edits
}

function applyEdit(held: Connections, { added, removed }: Edit): Connections {
  if (held === NO_CONNECTIONS) {
    // Most users have one connection, and a list that grows would take room for 17.
    const sorted = added.toSorted(compare)
    return { entries: sorted, shown: sorted.map(shownOf) }
  }
  const { entries, shown } = held
  for (const entry of removed) {
    // Two runs of one member use the same ids.
    const at = entries.indexOf(entry, indexFor(entries, entry))
    entries.splice(at, 1)
    shown.splice(at, 1)
  }
  for (const entry of added) {
    const at = indexFor(entries, entry)
    entries.splice(at, 0, entry)
    shown.splice(at, 0, shownOf(entry))
  }
  return held
}

/** Frozen, because all readers get the same object. */
function shownOf({ member, meta }: Entry) {
  return Object.freeze({ member, meta })
}

/** The first index whose entry does not come before this one. */
function indexFor(entries: readonly Entry[], entry: Entry): number {
  let [low, high] = [0, entries.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (compare(entries[middle] ?? entry, entry) < 0) low = middle + 1
    else high = middle
  }
  return low
}

function entryOf(line: string, member: string): Entry | undefined {
  const connection = decodeLine(line)
  if (connection === undefined) return undefined
  const { id, room, user, meta } = connection
  return { member, id, room, user, meta }
}

function without(page: ReadonlyMap<string, Entry>, other: ReadonlyMap<string, Entry>): Entry[] {
  const entries: Entry[] = []
  for (const [line, entry] of page) if (!other.has(line)) entries.push(entry)
  return entries
}

function compare(one: Entry, other: Entry): number {
  if (one.member === other.member) return one.id - other.id
  return one.member < other.member ? -1 : 1
}
