// Implements `node.presence` on one shared map. Each member writes its connections there as leases, which
// replicated state hides when the member fails and shows again when it returns.
//
// The roster changes only together with the calls of the listeners. Otherwise a list could contain a user
// whose join is still to come. A change of this node waits for the next turn, or for the next read.

import type { Logger } from '../api/node-api.ts'
import type { NodePresence, Presence, PresenceChange, Tracked } from '../api/presence-api.ts'
import type { MapEntry, SharedMap } from '../api/shared-kinds-api.ts'
import { type BindContext, Listeners } from '../async/listeners.ts'
import { checkFunction, checkName, checkText } from '../base/arguments.ts'
import type { Clock } from '../base/clock.ts'
import { codecs } from '../base/codecs.ts'
import type { Hub } from '../events/hub.ts'
import type { StateOfNode } from '../state/node-state.ts'
import { encodeLine } from './line.ts'
import { OwnPages, type Page, textOf } from './own-pages.ts'
import { PageWriter } from './page-writer.ts'
import { Roster } from './roster.ts'

/** The core gives this map a room of its own (core/state/room.ts). */
const MAP = 'hearsay.presence'

interface PresenceParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly hub: Hub
  readonly state: StateOfNode
  readonly selfName: string
  readonly bindContext?: BindContext | undefined
}

type Listener = (change: PresenceChange) => void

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
  readonly #waiting: Parameters<Roster['replace']>[] = []
  #isApplying = false
  #nextId = 0
  #hasWarned = false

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
    const roster = () => this.#applyWaiting()
    return {
      track: (user, meta) => this.#track(room, user, meta),
      list: () => roster().list(room),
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

  #track(room: string, user: string, first: unknown): Tracked {
    checkName('user', user)
    const id = this.#nextId++
    const page = this.#pages.withRoom()
    const set = (meta: unknown) => {
      const { whyEnded } = this.#parts.state
      if (whyEnded !== undefined) throw whyEnded
      this.#writer.checkWritable()
      this.#put(page, id, encodeLine({ id, room, user, meta }))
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
    this.#show(page.key, textOf(page), this.#parts.selfName)
  }

  #listen(room: string, listener: Listener): () => void {
    checkFunction('listener', listener)
    this.#applyWaiting()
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
      this.#applyWaiting()
    }
    this.#writer.close()
  }

  #readAll(): void {
    const entries = new Map(this.#map.entries().map((entry) => [entry.key, entry]))
    const keys = new Set([...entries.keys(), ...this.#applyWaiting().pageKeys()])
    for (const key of keys) this.#read(key, entries.get(key))
  }

  /** The map decides about the pages of other members. A page of this node is repaired if it differs there. */
  #read(key: string, entry: MapEntry<string> | undefined): void {
    const own = this.#pages.byKey.get(key)
    const { value = '', writer = '' } = entry ?? {}
    if (own === undefined) this.#show(key, value, writer)
    else if (value !== textOf(own)) this.#writer.schedule(own)
  }

  #show(key: string, text: string, member: string): void {
    if (this.#waiting.push([key, text, member]) === 1)
      this.#listeners.later(() => this.#applyWaiting())
  }

  /** Brings the roster up to date. Inside a listener, it stays as of that listener's change. */
  #applyWaiting(): Roster {
    if (this.#isApplying || this.#waiting.length === 0) return this.#roster
    this.#isApplying = true
    for (const page of this.#waiting.splice(0)) {
      for (const [room, change] of this.#roster.replace(...page)) {
        const all = this.#listenersByRoom.get(room) ?? new Set()
        for (const listener of [...all]) if (all.has(listener)) listener(change)
      }
    }
    this.#isApplying = false
    return this.#roster
  }

  #warnOfInvalid(member: string): void {
    if (this.#hasWarned) return
    this.#hasWarned = true
    const text = `presence ignores invalid values in the map ${MAP}; use another map for your own keys`
    this.#parts.logger.warn({ member }, text)
  }
}
