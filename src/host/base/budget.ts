// Counts the heap that hearsay's tables take, against one budget for the process. Each table has a limit
// of its own, but several together can exceed a small heap. The heap itself is never read, so the data
// and the garbage of the application cause no refusal.
//
// The budget is a tree: the process, its nodes, and their tables. A table stops growing while some of the
// budget is still free, and a larger one stops sooner. So the queue of a stalled member leaves room for
// calls to the others. Invariant: a closed part counts nothing, whatever its owner does afterwards.

/** The heap that one entry takes besides its name or key. `test/host/budget-costs.test.ts` checks those of messages. */
export const COST_BYTES = {
  /** A message in the queue of one member, or one that waits for earlier ones at a subscriber. */
  message: 320,
  /** A call that waits, and the time limit or signal that it has for each member. */
  call: 1280,
  limit: 384,
  /** A query at one member. */
  query: 3072,
  relayedMessage: 896,
  /** Three quarters of what it takes. More would refuse 100,000 subscriptions, which a heap of 259 MiB holds. */
  subscription: 896,
  loop: 1408,
  /** An event that waits for its listeners, without its text. */
  event: 640,
  /** A message or event in the buffer of one more loop. */
  unread: 80,
  /** A changed key that a watch has not read, and one of those that it begins with. */
  change: 160,
  initialKey: 64,
  /** A topic in the list of another member. */
  listedTopic: 80,
  fetch: 4096,
  /** A call of `once`, `claim` or `lock` that asks the members; one behind it; one that holds its key. */
  keyCall: 10_240,
  queuedLock: 3072,
  lease: 5632,
  /** A scheduled run, or the wait for it, beside its call of `once`. More would refuse runs that a small heap holds. */
  scheduledRun: 2560,
  /** A key that a voter remembers. */
  takenKey: 640,
} as const

/** The heap of the waiting calls that `call-table.ts` counts, by their names in the API. */
export const CALL_BYTES = {
  broadcast: 3072,
  write: 512,
  'write with acks': 2304,
  'state.sync': 3072,
  'state.ready': 7168,
  'state.compare': 3072,
  subscribers: 3072,
  ready: 2560,
  join: 4096,
  ping: 3072,
  investigate: 3072,
  views: 3072,
  coverage: 3072,
  keys: 3072,
  holder: 6144,
  jobHistory: 5120,
  singleton: 3072,
} as const

/** Completes an error about a table that the budget has stopped. */
export const HEAP_IS_FULL =
  "and hearsay's share of the heap is nearly used up (see --max-old-space-size)"

/** A table may take this multiple of what is still free. */
const FREE_FACTOR = 8
/** Shorter tables grow in any case. */
const SHORT_ENTRIES = 128

export class Budget {
  bytes = 0
  entries = 0
  #parent: Budget | undefined
  #process: Budget = this
  #bytesMax: number | (() => number)

  /** A function is called once, when the first table grows long. */
  constructor(bytesMax: number | (() => number) = Number.POSITIVE_INFINITY) {
    this.#bytesMax = bytesMax
  }

  /** The count of one node or table. */
  part(): Budget {
    const part = new Budget()
    part.#parent = this
    part.#process = this.#process
    return part
  }

  /** Whether this table must refuse further entries. */
  get isFull(): boolean {
    return this.exceeds(FREE_FACTOR)
  }

  /** Whether this table is long, and takes this multiple of what is still free. */
  exceeds(freeFactor: number): boolean {
    return this.entries >= SHORT_ENTRIES && this.bytes >= freeFactor * this.#process.#freeBytes()
  }

  /** Counts an entry, also beyond the budget. */
  add(costBytes: number): void {
    this.entries++
    this.#change(costBytes)
  }

  remove(costBytes: number): void {
    this.entries--
    this.#change(-costBytes)
  }

  /** Replaces the count, for a table that knows its size. */
  set(entries: number, costBytes: number): void {
    this.entries = entries
    this.#change(costBytes - this.bytes)
  }

  /** Gives back all that this part has counted. */
  close(): void {
    this.#change(-this.bytes)
    this.#parent = undefined
  }

  #freeBytes(): number {
    if (typeof this.#bytesMax === 'function') this.#bytesMax = this.#bytesMax()
    return this.#bytesMax - this.bytes
  }

  #change(byBytes: number): void {
    for (let part: Budget | undefined = this; part !== undefined; part = part.#parent)
      part.bytes += byBytes
  }
}
