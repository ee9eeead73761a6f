// Removes a failed or left member: at this node for the application, and for another member that
// removes it from the whole cluster. Each node judges by its own table, so none removes a member
// that it takes for alive.

import { HearsayError, type Millis } from '../../core/index.ts'
import type { NodeMessages } from '../api/messages-api.ts'
import { checkName } from '../base/arguments.ts'

/** Its payload is the name of the member, and its answer a `RemovalAnswer` as text. */
export const REMOVE_REQUEST = 'hearsay:remove'

export type RemovalAnswer = 'removed' | 'unknown' | 'alive'

const REMEMBERED_MS = 600_000
const REMEMBERED_MAX = 1000

export interface RemovalParts extends Pick<NodeMessages, 'onRequest'> {
  readonly now: () => Millis
  /** Gives the command to the core. */
  readonly remove: (name: string) => Promise<unknown>
  /** Returns whether the council has missed the member, which may have ended before this node began. */
  readonly removeVoter: (name: string) => boolean
}

export class Removal {
  readonly #parts: RemovalParts
  /** Removals that others asked for. A script may repeat one at each member, and must not fail. */
  readonly #removedMsByName = new Map<string, Millis>()

  constructor(parts: RemovalParts) {
    this.#parts = parts
    parts.onRequest(REMOVE_REQUEST, ({ text }) => this.#answer(text))
  }

  readonly remove = async (name: string): Promise<void> => {
    checkName('name', name)
    const wasMissed = this.#parts.removeVoter(name)
    try {
      await this.#parts.remove(name)
    } catch (error) {
      const sinceMs = this.#parts.now() - (this.#removedMsByName.get(name) ?? -Infinity)
      // A successor at another address may have the name of a missed voter.
      if (wasMissed && answerOf(error) !== undefined) return
      if (answerOf(error) !== 'unknown' || sinceMs > REMEMBERED_MS) throw error
    }
  }

  async #answer(name: string): Promise<RemovalAnswer> {
    try {
      await this.remove(name)
    } catch (error) {
      const answer = answerOf(error)
      if (answer === undefined) throw error
      return answer
    }
    if (this.#removedMsByName.size >= REMEMBERED_MAX) this.#removedMsByName.clear()
    this.#removedMsByName.set(name, this.#parts.now())
    return 'removed'
  }
}

/** The answer for an error of `remove`; undefined for any other error. */
export function answerOf(error: unknown): Exclude<RemovalAnswer, 'removed'> | undefined {
  const code = error instanceof HearsayError ? error.code : undefined
  if (code === 'HEARSAY_MEMBER_ALIVE') return 'alive'
  return code === 'HEARSAY_NO_SUCH_MEMBER' ? 'unknown' : undefined
}
