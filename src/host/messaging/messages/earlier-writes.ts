// Lets the receiver of a message see what its sender wrote before. The sender tells how far it has written, as write
// marks, and the receiver holds its later messages until those writes are here. The core waits and fetches
// (core/replication/marks.ts). The holders of locks use the same waits.
//
// A link carries a mark as a message of its own, and only when it has advanced. Events may overtake each other, so each
// carries its marks. Invariant: what one sender has sent on one route keeps its order, and waits for no other sender.
//
// After the limit, requests are refused. Other messages go on, since they would be lost (overdue-writes.ts).

import type { MarkScope, Millis, StateReads, WriteMark } from '../../../core/index.ts'
import { decodeMarks, encodeMarks } from '../../../core/wire/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Commands } from '../../base/async/commands.ts'
import type { Clock } from '../../base/clock.ts'
import { Emitter } from '../../base/emitter.ts'
import { fieldsOf, numberOf, textOf } from '../../base/fields.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { Parcel } from '../../network/links/parcel.ts'
import type { Faults } from '../../reports/faults/faults.ts'
import { encodeEnvelope, KIND } from './envelope.ts'
import { feedOf, OverdueWrites } from './overdue-writes.ts'

/** Messages wait this long for writes. */
const WAIT_MS = 10_000
const HELD_EVENTS_MAX = 100_000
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
  readonly author: string
  /** The events of a process do not wait for the writes of its predecessor, which may have ended with that. */
  readonly run: number | undefined
  readonly marks: Uint8Array | undefined
  readonly from: string
  readonly pass: () => void
}

export class EarlierWrites {
  readonly reads: StateReads
  /** Writes have come after the messages that followed them. */
  readonly arrivedLate = new Emitter<[]>()
  readonly #parts: EarlierWritesParts
  readonly #arrivalByMark = new Map<string, Promise<Arrival>>()
  readonly #overdue: OverdueWrites
  /** The last marks that each link has brought, if they were missing then. */
  readonly #missingBySender = new Map<string, readonly WriteMark[]>()
  readonly #heldByRun = new Map<string, HeldEvent[]>()
  #heldEvents = 0
  /** A wait has rejected, as each further one would at once. */
  #isClosed = false
  #own: { readonly count: number; readonly message?: Parcel } = { count: 0 }
  #flushed: MarkScope | undefined

  constructor(parts: EarlierWritesParts) {
    this.#parts = parts
    this.reads = parts.reads
    this.#overdue = new OverdueWrites({ ...parts, onArrived: this.arrivedLate.emit })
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

  /** The wait of the later messages on the link of a member; undefined if its writes are here. Never rejects. */
  after(name: string, bytes: Uint8Array): Promise<unknown> | undefined {
    const missing = this.#missingOf(name, bytes)
    if (missing.length > 0) this.#missingBySender.set(name, missing)
    return this.#await(missing, name)
  }

  /** Whether the messages on the link of a member have stopped waiting for writes that may still come. */
  isBehind(name: string): boolean {
    const missing = this.#missingBySender.get(name)?.filter((mark) => !this.reads.holds(mark))
    if (missing === undefined) return false
    if (missing.length === 0) this.#missingBySender.delete(name)
    return missing.some((mark) => this.#overdue.isLate(mark))
  }

  /** The next session may be that of another process, and brings its marks again. */
  sessionEnded(name: string): void {
    this.#missingBySender.delete(name)
  }

  /** Passes an event on once its marks are here, and after the earlier events of its author's run. */
  passEvent(event: HeldEvent): void {
    const { author, from, marks } = event
    const held = this.#heldByRun.size > 0 ? this.#heldByRun.get(runOf(event)) : undefined
    const isFull = this.#heldEvents >= HELD_EVENTS_MAX
    if (held === undefined) {
      const wait = marks && this.#await(this.#missingOf(author, marks), from)
      if (wait === undefined) return event.pass()
      this.#heldByRun.set(runOf(event), [event])
      void wait.then(() => this.#passHeld(runOf(event)))
    } else if (isFull) {
      for (const mark of marks ? this.#missingOf(author, marks) : []) this.#giveUp(mark, false)
      this.#heldEvents -= held.length
      for (const { pass } of [...held.splice(0), event]) pass()
      return
    } else held.push(event)
    this.#heldEvents++
  }

  #passHeld(run: string): void {
    const held = this.#heldByRun.get(run) ?? []
    this.#heldByRun.delete(run)
    this.#heldEvents -= held.length
    if (!this.#isClosed) for (const event of held) this.passEvent(event)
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

  close(): void {
    this.#overdue.close()
  }

  #missingOf(name: string, bytes: Uint8Array): readonly WriteMark[] {
    return decodeMarks(name, bytes).filter((mark) => !this.reads.holds(mark))
  }

  #await(missing: readonly WriteMark[], from: string): Promise<unknown> | undefined {
    const waits: Promise<void>[] = []
    for (const mark of missing) {
      if (this.#overdue.extend(mark)) this.reportStale(mark.name)
      else waits.push(this.#awaitOrGiveUp(mark, from))
    }
    if (waits.length === 0) return undefined
    return Promise.all(waits).catch(() => {
      this.#isClosed = true
    })
  }

  async #awaitOrGiveUp(mark: WriteMark, from: string): Promise<void> {
    const arrival = await this.arrival(mark, from, WAIT_MS)
    if (!this.reads.holds(mark)) this.#giveUp(mark, arrival === 'refused')
  }

  #giveUp(mark: WriteMark, isRefused: boolean): void {
    this.#overdue.add(mark, isRefused)
    this.reportStale(mark.name)
  }
}

const runOf = ({ author, run }: HeldEvent) => `${run} ${author}`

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
