// The progress of one agreement: which ranges each member was seen to hold since its start, and how
// far that member had written afterwards. replication/agreeing.ts has the protocol.

import type { Reach } from '../wire/acknowledgement.ts'
import type { HashRange } from '../wire/state-messages.ts'
import { ALL_SIXTEENTHS } from './feed-hash.ts'

interface Progress {
  /** The confirmed 256ths of the space: for each sixteenth a mask of its sixteenths. */
  readonly confirmed: Uint16Array
  /** How far the member had written when it had confirmed everything. */
  written: Reach | undefined
}

export class Agreement {
  readonly atMs: number
  /** How far this node held each feed of shared keys at `atMs`. */
  readonly baseByFeed: ReadonlyMap<string, number>
  /** The last comparison that this node began since `atMs`. */
  opened: { readonly name: string; readonly salt: number } | undefined
  /** For some keys: the feeds whose slots others covered at `atMs`. */
  coveredByKey: ReadonlyMap<string, ReadonlySet<string>> | undefined
  readonly #progressByName: ReadonlyMap<string, Progress>

  constructor(atMs: number, baseByFeed: ReadonlyMap<string, number>, others: Iterable<string>) {
    this.atMs = atMs
    this.baseByFeed = baseByFeed
    this.#progressByName = new Map(
      [...others].map((name) => [name, { confirmed: new Uint16Array(16), written: undefined }]),
    )
  }

  /** Whether the living members, this node included, are still the same. */
  isFor(living: ReadonlySet<string>): boolean {
    if (living.size !== this.#progressByName.size + 1) return false
    return [...this.#progressByName.keys()].every((name) => living.has(name))
  }

  /**
   * Records that a member holds a range at least as far as this node did at `atMs`. Ranges smaller than a
   * 256th are ignored: members confirm larger ones, too.
   */
  confirm(name: string, { depth, prefix }: HashRange): void {
    const confirmed = this.#progressByName.get(name)?.confirmed
    if (confirmed === undefined) return
    const [first, second] = [prefix >>> 28, (prefix >>> 24) & 15]
    if (depth === 0) confirmed.fill(ALL_SIXTEENTHS)
    if (depth === 1) confirmed[first] = ALL_SIXTEENTHS
    if (depth === 2) confirmed[first] = (confirmed[first] ?? 0) | (1 << second)
  }

  /** Records how far a member has written, once it has confirmed everything. */
  noteWritten(name: string, written: Reach): void {
    const progress = this.#progressByName.get(name)
    if (progress?.confirmed.every((mask) => mask === ALL_SIXTEENTHS)) progress.written ??= written
  }

  /** Members that have not confirmed everything, or whose writes are not `isHeld` here yet. */
  waitingFor(isHeld: (name: string, written: Reach) => boolean): readonly string[] {
    return [...this.#progressByName].flatMap(([name, { written }]) =>
      written !== undefined && isHeld(name, written) ? [] : [name],
    )
  }
}
