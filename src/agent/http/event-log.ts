// The last events of the node, each with an id, shared by all streams. A stream is a position in
// this log. If it falls behind the oldest entry, or resumes from an unknown id, it gets a `gap`
// event. A slow reader therefore costs no memory and delays no other.

import { randomBytes } from 'node:crypto'
import { apiVersion } from '../contract.ts'
import { jsonText } from '../terminal/text.ts'
import { timestamp } from '../terminal/time.ts'
import type { StreamItem } from './shapes.ts'

const LIMITS = { entries: 1000, bytes: 1_048_576 }

/** The key or topic that an item is about, for readers that follow only some. */
export interface Subject {
  readonly key: string
}

interface Entry {
  readonly seq: number
  readonly kind: string
  readonly json: string
  readonly subject: Subject | undefined
}

/** One item as a stream sends it. */
export interface LoggedItem {
  /** The id to resume from; undefined for an item that is not in the log. */
  readonly id: string | undefined
  readonly kind: string
  readonly json: string
  readonly subject: Subject | undefined
}

export class EventLog {
  /** Distinguishes the ids of this run from those of an earlier one. */
  readonly #run = randomBytes(4).toString('hex')
  readonly #entries: Entry[] = []
  readonly #wakers = new Set<() => void>()
  #bytes = 0
  #nextSeq = 1
  #closed = false
  readonly #seenBy: string
  readonly #nowMs: () => number
  readonly #limits: typeof LIMITS

  /** A gap has the name `seenBy`, and the Unix time that `nowMs` returns. */
  constructor(seenBy: string, nowMs: () => number, limits = LIMITS) {
    this.#seenBy = seenBy
    this.#limits = limits
    this.#nowMs = nowMs
  }

  /** Adds an event and wakes the streams. The newest stays, whatever its size. */
  add(item: StreamItem, subject?: Subject): void {
    const json = jsonText(item)
    this.#entries.push({ seq: this.#nextSeq, kind: item.kind, json, subject })
    this.#nextSeq += 1
    this.#bytes += json.length
    const bytesMax = Math.max(this.#limits.bytes, json.length)
    while (this.#entries.length > this.#limits.entries || this.#bytes > bytesMax) {
      this.#bytes -= this.#entries.shift()?.json.length ?? 0
    }
    this.#wake()
  }

  /** Ends every stream. */
  close(): void {
    this.#closed = true
    this.#wake()
  }

  /** Returns the position of a new stream: after `lastId`, or at the end if there is none. */
  cursor(lastId: string | undefined): Cursor {
    if (lastId === undefined || lastId === '') return new Cursor(this, this.#nextSeq)
    // An id of an earlier run: the reader may have missed events, so it starts with a gap.
    return new Cursor(this, this.#seqAfter(lastId) ?? 0)
  }

  /** Returns the id after which `count` wanted items follow, or all if the log has fewer. */
  idBeforeLast(count: number, isWanted: (item: LoggedItem) => boolean): string {
    const wanted = this.#entries.filter((entry) => isWanted(this.#item(entry)))
    const [first] = count === 0 ? [] : wanted.slice(-count)
    return this.idBefore(first?.seq ?? this.#nextSeq)
  }

  /** Returns the id of a reader that has received everything before `seq`. */
  idBefore(seq: number): string {
    return seq === 0 ? this.lostId : `${this.#run}-${seq - 1}`
  }

  /** The id of a reader that has missed events: it resumes with a gap. */
  get lostId(): string {
    return `${this.#run}-lost`
  }

  /** Tells whether the log still has everything after `lastId`. */
  holdsAllSince(lastId: string): boolean {
    return (this.#seqAfter(lastId) ?? 0) >= this.#nextSeq - this.#entries.length
  }

  #seqAfter(lastId: string): number | undefined {
    const [run, seq] = lastId.split('-')
    return run === this.#run && /^\d{1,15}$/.test(seq ?? '') ? Number(seq) + 1 : undefined
  }

  /** Returns the next entries from `seq` on, with a gap first if some are gone. */
  read(seq: number, max: number): { readonly items: readonly LoggedItem[]; readonly next: number } {
    const oldest = this.#nextSeq - this.#entries.length
    const from = Math.max(seq, oldest)
    const slice = this.#entries.slice(from - oldest, from - oldest + max)
    const items = slice.map((entry) => this.#item(entry))
    if (seq >= oldest) return { items, next: from + slice.length }
    return { items: [this.#gap(oldest - seq, oldest - 1), ...items], next: from + slice.length }
  }

  /** Resolves at the next event, when the log closes, or when `signal` aborts. */
  async changed(signal: AbortSignal): Promise<void> {
    if (this.#closed || signal.aborted) return
    await new Promise<void>((resolve) => {
      const done = () => {
        this.#wakers.delete(done)
        signal.removeEventListener('abort', done)
        resolve()
      }
      this.#wakers.add(done)
      signal.addEventListener('abort', done)
    })
  }

  get isClosed(): boolean {
    return this.#closed
  }

  #item({ seq, kind, json, subject }: Entry): LoggedItem {
    return { id: `${this.#run}-${seq}`, kind, json, subject }
  }

  #gap(missed: number, lastSeq: number): LoggedItem {
    const at = timestamp(this.#nowMs())
    const json = jsonText({ apiVersion, kind: 'gap', at, seenBy: this.#seenBy, missed })
    return { id: `${this.#run}-${lastSeq}`, kind: 'gap', json, subject: undefined }
  }

  #wake(): void {
    for (const wake of [...this.#wakers]) wake()
  }
}

/** The position of a reader in the log. */
export class Cursor {
  readonly #log: EventLog
  #seq: number

  constructor(log: EventLog, seq: number) {
    this.#log = log
    this.#seq = seq
  }

  /** The id from which a reader resumes that has received all items taken so far. */
  get id(): string {
    return this.#log.idBefore(this.#seq)
  }

  /** Returns the items since the last call, possibly none. */
  take(max = 100): readonly LoggedItem[] {
    const { items, next } = this.#log.read(this.#seq, max)
    this.#seq = next
    return items
  }
}
