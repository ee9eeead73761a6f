// The requests for state over TCP streams that this node is answering. The number is limited, with
// one for each member, because an answer stays in memory until the member has read it.

export const ANSWERED_PULLS_MAX = 4

export class AnsweredPulls {
  readonly #nameByStream = new Map<number, string>()

  get size(): number {
    return this.#nameByStream.size
  }

  /** Whether a request may be answered. A second one of the same member replaces its first. */
  hasRoomFor(name: string): boolean {
    return this.size < ANSWERED_PULLS_MAX || [...this.#nameByStream.values()].includes(name)
  }

  /** Records an answer. Returns the stream of the member's previous one, if that is still open. */
  begin(name: string, stream: number): number | undefined {
    const [before] = [...this.#nameByStream].find(([, one]) => one === name) ?? []
    if (before !== undefined) this.end(before)
    this.#nameByStream.set(stream, name)
    return before
  }

  has(stream: number): boolean {
    return this.#nameByStream.has(stream)
  }

  end(stream: number): void {
    this.#nameByStream.delete(stream)
  }
}
