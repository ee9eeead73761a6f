// Packs the connections of this node into pages, each the value of one shared key. A change rewrites
// one page, so its cost does not depend on the number of users. A connection never moves to another
// page: other members would see it leave and join.

import { utf8Length } from '../../../core/base/text.ts'
import { HearsayError } from '../../../core/index.ts'

/** A page of this size takes no further connection. It usually still fits into a packet. */
const PAGE_BYTES = 512
/** A page stays below the largest value of a key even if all its lines grow to this size. */
const LINE_BYTES_MAX = 1024
/** This also bounds the pages, to 4,096 of the 10,000 keys that a member may have. */
const BYTES_MAX = 2 * 1_048_576

export interface Page {
  readonly key: string
  readonly lineById: Map<number, string>
  bytes: number
  isOpen: boolean
}

const bytesOf = (line: string | undefined) => (line === undefined ? 0 : utf8Length(line))

export function textOf({ lineById }: Page): string {
  return [...lineById.values()].join('\n')
}

export class OwnPages {
  /** Empty pages stay, and are used again. */
  readonly byKey = new Map<string, Page>()
  readonly #run: string
  /** Contains every page with room. */
  readonly #open: Page[] = []
  #bytes = 0

  /** `run` begins the keys, and differs from that of every other process run. */
  constructor(run: string) {
    this.#run = run
  }

  /** The page for a new connection. */
  withRoom(): Page {
    for (let last = this.#open.at(-1); last !== undefined; last = this.#open.at(-1)) {
      if (last.bytes < PAGE_BYTES) return last
      last.isOpen = false
      this.#open.pop()
    }
    const key = `${this.#run}/${this.byKey.size}`
    const page: Page = { key, lineById: new Map(), bytes: 0, isOpen: true }
    this.byKey.set(key, page)
    this.#open.push(page)
    return page
  }

  /** Sets or removes the line of a connection. Throws, and changes nothing, above a limit. */
  put(page: Page, id: number, line: string | undefined): void {
    const bytes = bytesOf(line)
    const added = bytes - bytesOf(page.lineById.get(id))
    checkLimits(bytes, this.#bytes + added)
    if (line === undefined) page.lineById.delete(id)
    else page.lineById.set(id, line)
    page.bytes += added
    this.#bytes += added
    if (page.isOpen || page.bytes >= PAGE_BYTES) return
    page.isOpen = true
    this.#open.push(page)
  }
}

function checkLimits(lineBytes: number, allBytes: number): void {
  if (lineBytes > LINE_BYTES_MAX) {
    const text = `presence: room, user and meta have ${lineBytes} bytes as JSON, and the limit is ${LINE_BYTES_MAX}; keep ids in meta, and the rest in your database`
    throw new HearsayError('HEARSAY_TOO_LARGE', text)
  }
  if (allBytes > BYTES_MAX) {
    const text = `presence: the connections of this node would have ${allBytes} bytes, and the limit is ${BYTES_MAX}; untrack closed connections, shorten meta, or add processes`
    throw new HearsayError('HEARSAY_NO_ROOM', text)
  }
}
