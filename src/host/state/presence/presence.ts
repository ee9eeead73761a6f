// Implements `node.presence` on one shared map. Each member writes its connections there as leases, which
// replicated state hides when the member fails and shows again when it returns.
//
// A list must not contain a user whose join is still to come. So a change of another member reaches the
// roster together with the listeners. A change of this node shows at once, or a listener that untracks
// until a count fits would never end. The listeners receive it in the next event loop iteration, or before
// the next read.

import type { Logger } from '../../api/node-api.ts'
import type {
  NodePresence,
  Presence,
  PresenceChange,
  PresentUser,
  Tracked,
} from '../../api/presence-api.ts'
import type { MapEntry, SharedMap } from '../../api/shared-kinds-api.ts'
import { checkFunction, checkName, checkText } from '../../base/arguments.ts'
import { type BindContext, Listeners } from '../../base/async/listeners.ts'
import type { Clock } from '../../base/clock.ts'
import { codecs } from '../../base/codecs.ts'
import { warnOnce } from '../../base/warning-limit.ts'
import type { Hub } from '../../messaging/events/hub.ts'
import type { Faults } from '../../reports/faults/faults.ts'
import type { StateOfNode } from '../node-state.ts'
import { encodeLine } from './line.ts'
import { OwnPages, type Page, textOf } from './own-pages.ts'
import { PageWriter } from './page-writer.ts'
import { Roster } from './roster.ts'

/** The core gives this map a room of its own (core/state/room.ts). */
const MAP = 'hearsay.presence'
/** A listener that answers each change with another must not block a read for ever. */
const ROUNDS_MAX = 16

interface PresenceParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly faults: Faults
  readonly hub: Hub
  readonly state: StateOfNode
  readonly selfName: string
  readonly bindContext?: BindContext | undefined
}

type Listener = (change: PresenceChange) => void

/** A change that the roster shows already, with those that listened at the time. */
interface Pending {
  readonly room: string
  readonly change: PresenceChange
  readonly listeners: readonly Listener[]
}

/** Returns `node.presence`. A node that never calls it does not index the users of other members. */
export function presenceOf(parts: PresenceParts): NodePresence['presence'] {
  let rooms: Rooms | undefined
  return <Meta>(room: string) => {
    checkName('room', room)
    rooms ??= new Rooms(parts)
    return rooms.open(room) as Presence<Meta>
  }
}

class Rooms {
  readonly #parts: PresenceParts
  readonly #map: SharedMap<string>
  readonly #pages: OwnPages
  readonly #writer: PageWriter
  readonly #listeners: Listeners
  readonly #listenersByRoom = new Map<string, Set<Listener>>()
  readonly #roster = new Roster({
    isWatched: (room) => this.#listenersByRoom.has(room),
    onInvalid: (member) => this.#warnOfInvalid(member),
  })
  readonly #pending: Pending[] = []
  /** The rest of the changes that the listeners are receiving, the next one last. */
  #round: Pending[] = []
  #isNotifying = false
  #nextId = 0

  constructor(parts: PresenceParts) {
    const { clock, logger, hub, bindContext } = parts
    const onError = (error: unknown) => hub.countError(error, 'presence')
    this.#parts = parts
    this.#map = parts.state.state.map(MAP, { codec: codecs.text() })
    this.#pages = new OwnPages(clock.seed().toString(36))
    this.#writer = new PageWriter({ clock, logger, map: this.#map })
    this.#listeners = new Listeners({ clock, onError, bindContext })
    hub.on('resync', () => this.#readAll())
    this.#readAll()
    this.#follow().catch(onError)
  }

  open(room: string): Presence {
    const roster = () => this.#notify()
    return {
      track: (user, meta) => this.#track(room, user, meta),
      list: () => this.#list(room),
      get(user) {
        checkText('user', user)
        return roster().get(room, user)
      },
      get size() {
        return roster().size(room)
      },
      onChange: (listener) => this.#listen(room, listener),
    }
  }

  /** Inside a listener, it leaves out the users whose join comes next, until a listener makes a change. */
  #list(room: string): readonly PresentUser[] {
    const users = this.#notify().list(room)
    if (this.#round.length === 0 || this.#pending.length > 0) return users
    const joining = new Set<string>()
    for (const { change } of this.#round.filter((one) => one.room === room)) {
      for (const { user } of change.joins) joining.add(user)
      for (const { user } of [...change.updates, ...change.leaves]) joining.delete(user)
    }
    return users.filter(({ user }) => !joining.has(user))
  }

  #track(room: string, user: string, first: unknown): Tracked {
    checkName('user', user)
    const id = this.#nextId++
    const page = this.#pages.withRoom()
    const set = (meta: unknown) => {
      const { whyEnded } = this.#parts.state
      if (whyEnded !== undefined) throw whyEnded
      this.#writer.checkWritable()
      const line = encodeLine({ id, room, user, meta }, this.#parts.logger)
      try {
        this.#put(page, id, line)
      } catch (error) {
        this.#parts.faults.count('limit', 'presence')
        throw error
      }
    }
    set(first)
    return {
      update(meta) {
        if (page.lineById.has(id)) set(meta)
      },
      untrack: () => this.#put(page, id, undefined),
    }
  }

  #put(page: Page, id: number, line: string | undefined): void {
    if (page.lineById.get(id) === line) return
    this.#pages.put(page, id, line)
    this.#writer.schedule(page)
    this.#showOwn(page)
  }

  #listen(room: string, listener: Listener): () => void {
    checkFunction('listener', listener)
    this.#notify()
    const bound = this.#listeners.bind('presence', listener)
    const all = this.#listenersByRoom.get(room) ?? new Set()
    this.#listenersByRoom.set(room, all.add(bound))
    return () => {
      if (all.delete(bound) && all.size === 0) this.#listenersByRoom.delete(room)
    }
  }

  /** The watch ends with the node. */
  async #follow(): Promise<void> {
    for await (const change of this.#map.watch()) {
      if (change.kind === 'gap') this.#readAll()
      else this.#read(change.key, change.kind === 'set' ? change : undefined)
    }
    this.#writer.close()
  }

  #readAll(): void {
    const entries = new Map(this.#map.entries().map((entry) => [entry.key, entry]))
    const keys = new Set([...entries.keys(), ...this.#roster.pageKeys()])
    for (const key of keys) this.#read(key, entries.get(key))
  }

  /** The map decides about the pages of other members. A page of this node is repaired if it differs there. */
  #read(key: string, entry: MapEntry<string> | undefined): void {
    const own = this.#pages.byKey.get(key)
    const { value = '', writer = '' } = entry ?? {}
    if (own === undefined) this.#showOther(key, value, writer)
    else if (value !== textOf(own)) this.#writer.schedule(own)
  }

  /** Shows a page of this node at once, also to a listener that is running. */
  #showOwn({ key, lineById }: Page): void {
    for (const [room, change] of this.#roster.replace(key, lineById.values(), this.#parts.selfName))
      this.#queue(room, change)
  }

  #showOther(key: string, text: string, member: string): void {
    this.#notify()
    const lines = text === '' ? [] : text.split('\n')
    for (const [room, change] of this.#roster.replace(key, lines, member)) {
      this.#queue(room, change)
      this.#notify()
    }
  }

  #queue(room: string, change: PresenceChange): void {
    const listeners = [...(this.#listenersByRoom.get(room) ?? [])]
    if (this.#pending.push({ room, change, listeners }) === 1)
      this.#listeners.later(() => this.#notify(1))
  }

  /** Passes on the pending changes, and in further rounds those that the listeners make. No listener interrupts another. */
  #notify(rounds = ROUNDS_MAX): Roster {
    if (this.#isNotifying) return this.#roster
    this.#isNotifying = true
    for (let round = 0; round < rounds && this.#pending.length > 0; round++) {
      this.#round = this.#pending.splice(0).reverse()
      for (let next = this.#round.pop(); next !== undefined; next = this.#round.pop()) {
        const { room, listeners, change } = next
        for (const listener of listeners)
          if (this.#listenersByRoom.get(room)?.has(listener)) listener(change)
      }
    }
    this.#isNotifying = false
    return this.#roster
  }

  #warnOfInvalid(member: string): void {
    const text = `presence ignores invalid values in the map ${MAP}; use another map for your own keys`
    warnOnce(this.#parts.logger, { member }, text)
  }
}
