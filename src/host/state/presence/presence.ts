// Implements `node.presence` on one shared map. Each member writes its connections there as leases, which
// replicated state hides when the member fails and shows again when it returns.
//
// A list must not contain a user whose join is still to come. So a change of another member reaches the
// roster together with the listeners. A change of this node shows at once, or a listener that untracks
// until a count fits would never end. The listeners receive it in the next event loop iteration, or before
// the next read.
//
// The application can listen only once `createNode` has resolved, when the pages of other members are here already.
// So the roster loads them late: a listener from the start gets their users as joins, unless a read has shown them.

import type { Logger } from '../../api/node-api.ts'
import type { NodePresence, Presence, PresentUser, Tracked } from '../../api/presence-api.ts'
import type { MapEntry, SharedMap } from '../../api/shared-kinds-api.ts'
import { checkFunction, checkName, checkText } from '../../base/arguments.ts'
import { type BindContext, Listeners } from '../../base/async/listeners.ts'
import { nextIteration } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { codecs } from '../../base/codecs.ts'
import { payloadText } from '../../base/payload.ts'
import { warnOnce } from '../../base/warning-limit.ts'
import type { Readiness } from '../../members/readiness.ts'
import type { Hub } from '../../messaging/events/hub.ts'
import type { JoinGate } from '../../messaging/messages/join-gate.ts'
import type { Faults } from '../../reports/faults/faults.ts'
import type { StateOfNode } from '../node-state.ts'
import { PRESENCE_MAP } from '../shared-space.ts'
import { encodeLine } from './line.ts'
import { OwnPages, type Page, textOf } from './own-pages.ts'
import { PageWriter } from './page-writer.ts'
import { RoomListeners } from './room-listeners.ts'
import { Roster } from './roster.ts'

/** A page that is no text counts as empty. It must not end the watch. */
const PAGE_CODEC = { encode: codecs.text().encode, decode: payloadText }

interface PresenceParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly faults: Faults
  readonly gate: JoinGate
  readonly hub: Hub
  readonly readiness: Readiness
  readonly state: StateOfNode
  readonly selfName: string
  readonly bindContext?: BindContext | undefined
}

/** Returns `node.presence`. A node that never calls it does not index the users of other members. */
export function presenceOf(parts: PresenceParts): NodePresence['presence'] {
  let rooms: Rooms | undefined
  let isStarting = true
  // Only the end of the node rejects this.
  endOfStart(parts).then(
    () => (isStarting = false),
    () => {},
  )
  return <Meta>(room: string) => {
    checkName('room', room)
    rooms ??= new Rooms(parts, () => isStarting)
    return rooms.open(room) as Presence<Meta>
  }
}

/** The second iteration is for an application that also awaits `node.ready()`. */
async function endOfStart({ clock, gate, readiness }: PresenceParts): Promise<void> {
  await gate.opened
  await readiness.wait({}, 'ready')
  await nextIteration(clock)
  await nextIteration(clock)
}

class Rooms {
  readonly #parts: PresenceParts
  readonly #map: SharedMap<string>
  readonly #pages: OwnPages
  readonly #writer: PageWriter
  readonly #listeners: RoomListeners
  readonly #roster = new Roster({
    isWatched: (room) => this.#listeners.has(room),
    onInvalid: (member) => this.#warnOfInvalid(member),
  })
  readonly #isStarting: () => boolean
  #isLoaded = false
  #nextId = 0

  constructor(parts: PresenceParts, isStarting: () => boolean) {
    const { clock, logger, hub, bindContext } = parts
    const onError = (error: unknown) => hub.countError(error, 'presence')
    this.#parts = parts
    this.#isStarting = isStarting
    this.#map = parts.state.state.map(PRESENCE_MAP, { codec: PAGE_CODEC })
    this.#pages = new OwnPages(clock.seed().toString(36))
    this.#writer = new PageWriter({ clock, logger, map: this.#map })
    this.#listeners = new RoomListeners(new Listeners({ clock, onError, bindContext }))
    hub.on('resync', () => this.#readAll())
    if (!parts.gate.isOpen) void parts.gate.opened.then(() => this.#load())
    this.#follow().catch(onError)
  }

  open(room: string): Presence {
    const roster = () => this.#notified()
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
      onChange: (listener) => {
        checkFunction('listener', listener)
        if (this.#isStarting()) this.#parts.clock.soon(() => this.#load())
        else this.#load()
        return this.#listeners.add(room, listener)
      },
    }
  }

  #list(room: string): readonly PresentUser[] {
    const users = this.#notified().list(room)
    const joining = this.#listeners.joining(room)
    return users.filter(({ user }) => !joining.has(user))
  }

  /** The roster, after the listeners have received what it shows. */
  #notified(): Roster {
    this.#parts.gate.checkRead('presence')
    this.#load()
    this.#listeners.notify()
    return this.#roster
  }

  #track(room: string, user: string, first: unknown): Tracked {
    checkName('user', user)
    const id = this.#nextId++
    const page = this.#pages.withRoom()
    const set = (meta: unknown) => {
      const { whyEnded } = this.#parts.state
      if (whyEnded !== undefined) throw whyEnded
      this.#writer.checkWritable()
      const line = encodeLine({ id, room, user, meta })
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

  /** The watch ends with the node. */
  async #follow(): Promise<void> {
    for await (const change of this.#map.watch()) {
      if (change.kind === 'gap' || !this.#isLoaded) this.#readAll()
      else this.#read(change.key, change.kind === 'set' ? change : undefined)
    }
    this.#writer.close()
  }

  #load(): void {
    if (!this.#isLoaded) this.#readAll()
  }

  #readAll(): void {
    if (!this.#parts.gate.mayRead) return
    this.#isLoaded = true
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
      this.#listeners.queue(room, change)
  }

  #showOther(key: string, text: string, member: string): void {
    this.#listeners.notify()
    const lines = text === '' ? [] : text.split('\n')
    for (const [room, change] of this.#roster.replace(key, lines, member)) {
      this.#listeners.queue(room, change)
      this.#listeners.notify()
    }
  }

  #warnOfInvalid(member: string): void {
    const text = `presence ignores invalid values in the map ${PRESENCE_MAP}; use another map for your own keys`
    warnOnce(this.#parts.logger, { member }, text)
  }
}
