// Watches of replicated state that all readers share. From the first reader on, one watch of the
// node fills a log with ids: for the own keys of all living members, for those of one member, or for a
// shared map. A reader is a position in that log, as with events.

import { BoundedMap } from '../../core/base/bounded-map.ts'
import type { NodeState } from '../../host/api/state-api.ts'
import { codecs } from '../../host/base/codecs.ts'
import { timestamp } from '../terminal/time.ts'
import { EventLog } from './event-log.ts'
import type { StreamItem } from './shapes.ts'
import { sharedChangeJson } from './shared-views.ts'
import { stateChangeJson } from './state-views.ts'

/** Largest number of shared maps, and of members, watched at a time; then the least recently requested ends. */
const MAPS_MAX = 32

export interface StateLogParts {
  readonly state: NodeState
  readonly name: string
  /** Unix time in milliseconds. */
  readonly nowMs: () => number
}

/** The common fields of all changes; a `gap` has only `kind`. */
interface Change {
  readonly kind: string
  readonly key?: string
}

type Seen = { readonly at: string; readonly seenBy: string }

export class StateLogs {
  readonly #parts: StateLogParts
  readonly #mapByName = new BoundedMap<string, Following>(MAPS_MAX)
  readonly #ownByNode = new BoundedMap<string, Following>(MAPS_MAX)
  #own: Following | undefined
  #isClosed = false

  constructor(parts: StateLogParts) {
    this.#parts = parts
  }

  /** Returns the log of the own keys of one member, or of all living ones. It receives all changes from now on. */
  own(node: string | undefined): EventLog {
    const { state } = this.#parts
    const follow = () => this.#follow((signal) => state.watch({ node, signal }), stateChangeJson)
    if (node === undefined) {
      this.#own ??= follow()
      return this.#own.log
    }
    const following = this.#ownByNode.get(node) ?? follow()
    this.#ownByNode.setNewest(node, following)?.end()
    return following.log
  }

  /** Returns the log of a shared map, which receives all changes from now on. */
  map(name: string): EventLog {
    const map = this.#parts.state.map(name, { codec: codecs.bytes() })
    const following =
      this.#mapByName.get(name) ??
      this.#follow(
        (signal) => map.watch({ signal }),
        (change, seen) => sharedChangeJson(name, change, seen),
      )
    this.#mapByName.setNewest(name, following)?.end()
    return following.log
  }

  /** Ends the streams of all readers. */
  close(): void {
    this.#isClosed = true
    for (const { end } of [...this.#mapByName.values(), ...this.#ownByNode.values()]) end()
    this.#own?.end()
  }

  #follow<C extends Change>(
    watch: (signal: AbortSignal) => AsyncIterable<C>,
    toJson: (change: C, seen: Seen) => StreamItem,
  ): Following {
    const { name: seenBy, nowMs } = this.#parts
    const log = new EventLog(seenBy, nowMs)
    const ending = new AbortController()
    const end = () => {
      ending.abort()
      log.close()
    }
    if (this.#isClosed) end()
    const follow = async () => {
      for await (const change of watch(ending.signal)) {
        const { key } = change
        const subject = key === undefined ? undefined : { key }
        log.add(toJson(change, { at: timestamp(nowMs()), seenBy }), subject)
      }
    }
    // The loop ends with the watch, and never rejects.
    void follow()
    return { log, end }
  }
}

interface Following {
  readonly log: EventLog
  readonly end: () => void
}
