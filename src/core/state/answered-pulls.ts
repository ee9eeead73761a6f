// The requests for state over TCP streams that this node is answering. The number is limited, with
// one for each member, because an answer stays in memory until the member has read it. Also records
// whether a large transfer runs, during which this node keeps its tombstones.

export const ANSWERED_PULLS_MAX = 4

/** A transfer runs while its chunks follow within this time. */
const CHUNK_GAP_MS = 1000
/** Transfers count for 15 s in a row, twice the time for a full store. Then forgetting may go on. */
const TRANSFERS_MS = 15_000
const PAUSE_MS = 6000

export class AnsweredPulls {
  readonly #nameByStream = new Map<number, string>()
  #transferSinceMs = 0
  #transferUntilMs = Number.NEGATIVE_INFINITY

  /** Whether an answer is open, or a transfer runs. */
  isBusy(nowMs: number): boolean {
    return this.#nameByStream.size > 0 || this.isTransferring(nowMs)
  }

  /** Whether a member is fetching feeds from their beginning, in several chunks. */
  isTransferring(nowMs: number): boolean {
    return nowMs < this.#transferUntilMs
  }

  /** Records a chunk of such a transfer that is not its last. */
  noteTransfer(nowMs: number): void {
    if (nowMs > this.#transferUntilMs + PAUSE_MS) this.#transferSinceMs = nowMs
    this.#transferUntilMs = Math.min(nowMs + CHUNK_GAP_MS, this.#transferSinceMs + TRANSFERS_MS)
  }

  /** Whether a request may be answered. A second one of the same member replaces its first. */
  hasRoomFor(name: string): boolean {
    const others = [...this.#nameByStream.values()].filter((one) => one !== name)
    return others.length < ANSWERED_PULLS_MAX
  }

  /** Records an answer. Returns the stream of the member's previous one, if that is still open. */
  begin(name: string, stream: number): number | undefined {
    const [before] = [...this.#nameByStream].find(([, one]) => one === name) ?? []
    if (before !== undefined) this.end(before)
    this.#nameByStream.set(stream, name)
    return before
  }

  end(stream: number): void {
    this.#nameByStream.delete(stream)
  }
}
