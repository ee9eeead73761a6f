// Lets the receiver of a message see what its sender wrote before. The sender tells how far it has written, as write
// marks, and the receiver holds its later messages until those writes are here. The core waits and fetches
// (core/replication/marks.ts). The holders of locks use the same waits.
//
// A link carries a mark as a message of its own, and only when it has advanced. Events may overtake each other, so each
// carries its marks. Invariant: what one sender has sent on one route keeps its order, and waits for no other sender.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { MarkScope, Millis, StateReads, WriteMark } from '../../../core/index.ts'
import { decodeMarks, encodeMarks } from '../../../core/wire/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Commands } from '../../base/async/commands.ts'
import type { Clock } from '../../base/clock.ts'
import { fieldsOf, numberOf, textOf } from '../../base/fields.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { Parcel } from '../../network/links/parcel.ts'
import type { Faults } from '../../reports/faults/faults.ts'
import { encodeEnvelope, KIND } from './envelope.ts'

/** Messages wait this long for writes. */
const WAIT_MS = 10_000
const HELD_EVENTS_MAX = 100_000
const OVERDUE_MAX = 1024
const STALE =
  'earlier writes of a member have not arrived, so a listener, job or section here may read old values; check the load and the network of that member'

export interface EarlierWritesParts {
  readonly clock: Clock
  readonly commands: Commands
  readonly faults: Faults
  readonly logger: Logger
  readonly reads: StateReads
}

/** `refused`: this node has no room for the writes, or their stamps are in the future. */
export type Arrival = 'here' | 'late' | 'refused'

interface HeldEvent {
  readonly marks: Uint8Array | undefined
  readonly from: string
  readonly pass: () => void
}

export class EarlierWrites {
  readonly reads: StateReads
  readonly #parts: EarlierWritesParts
  readonly #arrivalByMark = new Map<string, Promise<Arrival>>()
  /** While such a mark is missing, the messages of its feed wait no more. Each would otherwise take the whole limit. */
  readonly #overdueByFeed = new BoundedMap<string, WriteMark>(OVERDUE_MAX)
  readonly #heldByAuthor = new Map<string, HeldEvent[]>()
  #heldEvents = 0
  /** A wait has rejected, as each further one would at once. */
  #isClosed = false
  #own: { readonly count: number; readonly message?: Parcel } = { count: 0 }
  #flushed: MarkScope | undefined

  constructor(parts: EarlierWritesParts) {
    this.#parts = parts
    this.reads = parts.reads
  }

  // ---- the sender -------------------------------------------------------------------------

  /** The message with this node's marks: the same object until they advance, and undefined before the first write. */
  markMessage(): Parcel | undefined {
    const count = this.reads.marksCount('marked')
    if (count !== this.#own.count) {
      const payload = encodeMarks(this.ownMarks('marked'))
      this.#own = { count, message: encodeEnvelope({ kind: KIND.marks, payload }) }
    }
    return this.#own.message
  }

  /** Returns this node's marks, and sends their writes before the message that names them. */
  ownMarks(scope: MarkScope): readonly WriteMark[] {
    if (this.reads.marksCount(scope) === 0) return []
    if (this.#flushed === undefined) void Promise.resolve().then(this.#flush)
    if (this.#flushed !== 'written') this.#flushed = scope
    return this.reads.marks(scope)
  }

  readonly #flush = (): void => {
    const scope = this.#flushed ?? 'marked'
    this.#flushed = undefined
    this.#parts.commands.tell({ kind: 'state-flush', scope })
  }

  // ---- the receiver -----------------------------------------------------------------------

  /** The wait of later messages for these marks of a member; undefined if its writes are here. Never rejects. */
  after(name: string, bytes: Uint8Array, from = name): Promise<unknown> | undefined {
    const lacking = decodeMarks(name, bytes).filter((mark) => this.#isAwaited(mark))
    if (lacking.length === 0) return undefined
    return Promise.all(lacking.map((mark) => this.#awaitOrReport(mark, from))).catch(() => {
      this.#isClosed = true
    })
  }

  /** Passes an event on once its marks are here, and after the earlier events of its author. */
  passEvent(author: string, event: HeldEvent): void {
    const held = this.#heldByAuthor.get(author)
    const isFull = this.#heldEvents >= HELD_EVENTS_MAX
    if (held === undefined) {
      const wait = event.marks && this.after(author, event.marks, event.from)
      if (wait === undefined) return event.pass()
      this.#heldByAuthor.set(author, [event])
      void wait.then(() => this.#passHeld(author))
    } else if (isFull) {
      this.reportStale(author)
      this.#heldEvents -= held.length
      for (const { pass } of [...held.splice(0), event]) pass()
      return
    } else held.push(event)
    this.#heldEvents++
  }

  #passHeld(author: string): void {
    const held = this.#heldByAuthor.get(author) ?? []
    this.#heldByAuthor.delete(author)
    this.#heldEvents -= held.length
    if (!this.#isClosed) for (const event of held) this.passEvent(author, event)
  }

  /** Waits for the writes of a mark, which `from` is likely to have. Rejects only if the node closes. */
  arrival(mark: WriteMark, from: string, timeoutMs: Millis): Promise<Arrival> {
    const key = `${feedOf(mark)} ${mark.version} ${timeoutMs}`
    const running = this.#arrivalByMark.get(key)
    if (running !== undefined) return running
    const arrival = this.#parts.commands
      .outcome({ kind: 'state-await', mark, from, timeoutMs })
      .then(({ kind }): Arrival => (kind === 'ok' ? 'here' : kind === 'full' ? 'refused' : 'late'))
      .finally(() => this.#arrivalByMark.delete(key))
    this.#arrivalByMark.set(key, arrival)
    return arrival
  }

  /** Resolves with whether this node has fetched all that the living members held, or these among them, in time. */
  async catchUp(
    timeoutMs: Millis,
    peers: number | 'all' | { name: string } = 'all',
  ): Promise<boolean> {
    const command = { kind: 'state-sync', peers, timeoutMs } as const
    const { synced, needed } = await this.#parts.commands.ask(command, 'synced')
    return synced >= needed
  }

  /** Reports that work goes on without the writes of a member. */
  reportStale(member: string): void {
    this.#parts.faults.count('stale', member)
    warnEachMinute(this.#parts, { member }, STALE, member)
  }

  #isAwaited(mark: WriteMark): boolean {
    if (this.reads.holds(mark)) return false
    const overdue = this.#overdueByFeed.get(feedOf(mark))
    if (overdue === undefined || this.reads.holds(overdue)) return true
    this.reportStale(mark.name)
    return false
  }

  async #awaitOrReport(mark: WriteMark, from: string): Promise<void> {
    if ((await this.arrival(mark, from, WAIT_MS)) !== 'here')
      this.#overdueByFeed.set(feedOf(mark), mark)
    if (!this.reads.holds(mark)) this.reportStale(mark.name)
  }
}

/** Reads a mark in the JSON of another member. Throws if it is wrong. */
export function readMark(value: unknown): WriteMark {
  const { name, channel, generation, version } = fieldsOf(value)
  const count = (number: unknown, max = Number.MAX_SAFE_INTEGER) =>
    Math.floor(numberOf(number, 0, max))
  return {
    name: textOf(name),
    channel: count(channel, 1),
    generation: count(generation),
    version: count(version),
  }
}

export const feedOf = ({ name, channel, generation }: WriteMark) =>
  `${channel} ${generation} ${name}`
