// The entries of a feed, sorted by version. Overwritten entries stay in the list until they are at
// its end or outnumber the others. So a write costs the same however many keys there are.

import { EMPTY } from '../base/bytes.ts'
import { firstNotBefore } from '../base/search.ts'
import type { Entry } from './entry.ts'

export class VersionOrder {
  #entries: Entry[] = []
  #stale = 0

  /** Adds an entry, nearly always at the end. */
  add(entry: Entry): void {
    this.#dropStaleEnd()
    const last = this.#entries.at(-1)
    if (last === undefined || last.version < entry.version) this.#entries.push(entry)
    else this.#entries.splice(this.#firstAbove(entry.version), 0, entry)
  }

  /** Marks an entry as overwritten or removed, and frees its value. */
  retire(entry: Entry): void {
    entry.isCurrent = false
    entry.value = EMPTY
    this.#stale++
    const current = this.#entries.length - this.#stale
    if (this.#stale <= current) return
    this.#entries = this.#entries.filter(({ isCurrent }) => isCurrent)
    this.#stale = 0
  }

  /** The current entries above a version, ascending. They must not change during the iteration. */
  *above(version: number): Generator<Entry> {
    for (let at = this.#firstAbove(version); at < this.#entries.length; at++) {
      const entry = this.#entries[at]
      if (entry?.isCurrent === true) yield entry
    }
  }

  /** The highest version of a current entry at or below `version`; 0 if there is none. */
  newestAt(version: number): number {
    for (let at = this.#firstAbove(version) - 1; at >= 0; at--) {
      const entry = this.#entries[at]
      if (entry?.isCurrent === true) return entry.version
    }
    return 0
  }

  #dropStaleEnd(): void {
    while (this.#entries.at(-1)?.isCurrent === false) {
      this.#entries.pop()
      this.#stale--
    }
  }

  #firstAbove(version: number): number {
    return firstNotBefore(this.#entries, (entry) => entry.version <= version)
  }
}
