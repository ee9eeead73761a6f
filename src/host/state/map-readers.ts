// Remembers how the application reads its shared maps. An agent can then refuse a value
// that the application could not read.

import { codecs } from '../base/codecs.ts'
import { nameText } from '../base/payload.ts'
import { messageOf } from '../base/thrown.ts'

/** The key of the readers in `node.state`. All copies of the package share the symbol. */
export const MAP_READERS: unique symbol = Symbol.for('hearsay.mapReaders')

/** Its payload is the name of a map, a zero byte and a value. Its answer is a `Readability` as JSON. */
export const READABLE_REQUEST = 'hearsay:readable'

export interface Readability {
  readonly isOpened: boolean
  /** Why no reader of the map accepts the value. */
  readonly problem?: string | undefined
}

const MAPS_MAX = 1000
const READERS_MAX = 4

type Decode = (bytes: Uint8Array) => unknown

export class MapReaders {
  readonly #readersByMap = new Map<string, Map<unknown, Decode>>()

  /** `type` identifies the reader: its schema, or the function of its codec. */
  add(map: string, type: unknown, decode: Decode): void {
    // The agent itself reads every map as bytes.
    if (type === codecs.bytes().decode) return
    const readers = this.#readersByMap.get(map) ?? new Map()
    if (readers.size < READERS_MAX) readers.set(type, decode)
    if (this.#readersByMap.size < MAPS_MAX) this.#readersByMap.set(map, readers)
  }

  has(map: string): boolean {
    return this.#readersByMap.has(map)
  }

  judge(map: string, bytes: Uint8Array): Readability {
    return { isOpened: this.has(map), problem: this.#problemOf(map, bytes) }
  }

  /** Answers `READABLE_REQUEST`. */
  answer(payload: Uint8Array): Readability {
    const end = payload.indexOf(0)
    return this.judge(nameText(payload.subarray(0, end)), payload.slice(end + 1))
  }

  #problemOf(map: string, bytes: Uint8Array): string | undefined {
    let problem: string | undefined
    for (const decode of this.#readersByMap.get(map)?.values() ?? []) {
      try {
        decode(bytes)
        return undefined
      } catch (error) {
        problem = messageOf(error)
      }
    }
    return problem
  }
}

/** The readers behind `node.state`. */
export function mapReadersOf(state: object): MapReaders {
  return (state as { readonly [MAP_READERS]: MapReaders })[MAP_READERS]
}
