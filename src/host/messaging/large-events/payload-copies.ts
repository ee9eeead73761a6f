// Waits until a second member holds the payload of a large event of this node. Members fetch it anyway,
// so this node only asks those that it has sent a copy whether that has arrived.
//
// A wait ends once: with the first yes, when no member is left that could fetch, or at its time limit.

import type { Millis } from '../../../core/index.ts'
import { nextIteration, pause, type Settle, WaitGroup, wait } from '../../base/async/waiting.ts'
import type { PayloadExchangeParts } from './payload-exchange.ts'
import { decodeIds, encodeIds, HOLDS } from './payload-requests.ts'

/** The longest pause between two questions. A question can overtake its copy. */
const PAUSE_MS_MAX = 250

export class PayloadCopies {
  readonly #parts: PayloadExchangeParts
  readonly #waitsById = new Map<string, Settle<true>>()
  readonly #group: WaitGroup

  constructor(parts: PayloadExchangeParts) {
    this.#parts = parts
    this.#group = new WaitGroup(parts.clock)
  }

  /** Resolves with false at the time limit. Call it before any member learns the id. */
  async awaitCopy(id: string, timeoutMs: Millis): Promise<boolean> {
    if (this.isAlone) return true
    const begin = (settle: Settle<true>) => {
      this.#waitsById.set(id, settle)
      return () => void this.#waitsById.delete(id)
    }
    const { clock } = this.#parts
    return (await wait({ clock, waiting: { timeoutMs }, group: this.#group, begin })) === true
  }

  /** Notes that a copy is about to be sent to a member. */
  readonly noteCopy = (id: string, member: string): void => {
    if (this.#waitsById.has(id)) void this.#ask(id, member)
  }

  /** Ends all waits if the last other member has gone. */
  memberChanged(): void {
    if (this.#waitsById.size === 0) return
    // The list of members is only up to date after all parts have received the change.
    this.#parts.clock.soon(() => {
      if (this.isAlone) for (const { resolve } of this.#waitsById.values()) resolve(true)
    })
  }

  close(error: Error): void {
    this.#group.end(error)
  }

  /** Whether no other member could get an event. */
  get isAlone(): boolean {
    const { links, others } = this.#parts
    return !others().some((name) => links.canReach(name))
  }

  async #ask(id: string, member: string): Promise<void> {
    const { clock, others, requests } = this.#parts
    await nextIteration(clock)
    for (let tries = 0; this.#waitsById.has(id) && others().includes(member); tries++) {
      const answer = await requests
        .ask(member, HOLDS, encodeIds([id]), { isControl: true })
        .catch(() => undefined)
      if (decodeIds(answer?.text ?? '').includes(id)) return this.#waitsById.get(id)?.resolve(true)
      if (tries > 0 && this.#waitsById.has(id))
        await pause(clock, Math.min(PAUSE_MS_MAX, 2 ** tries))
    }
  }
}
