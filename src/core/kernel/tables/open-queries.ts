// The open questions to other members, with the members that have not answered yet.

import { BoundedMap } from '../../base/bounded-map.ts'
import type {
  CommandId,
  EventId,
  Evidence,
  KeyAnswer,
  Receipt,
  ViewAnswer,
} from '../../contract/io.ts'

export interface ViewQuestion {
  readonly kind: 'views'
  readonly id: CommandId
  readonly waiting: Set<string>
  readonly answers: ViewAnswer[]
}

export interface EventQuestion {
  readonly kind: 'event'
  readonly id: CommandId
  readonly event: EventId
  readonly waiting: Set<string>
  readonly answers: Receipt[]
  readonly missing: string[]
}

/** The question for the evidence about a member. */
export interface CaseQuestion {
  readonly kind: 'case'
  readonly id: CommandId
  readonly waiting: Set<string>
  readonly evidence: Evidence[]
}

/** The question for the encryption keys of members. */
export interface KeyQuestion {
  readonly kind: 'keys'
  readonly id: CommandId
  /** The id of the key in question; empty for all keys. */
  readonly key: string
  readonly waiting: Set<string>
  readonly answers: KeyAnswer[]
}

export type Question = ViewQuestion | EventQuestion | CaseQuestion | KeyQuestion

/** Beyond this number, the oldest open question ends without its missing answers. */
const OPEN_MAX = 64

export class Questions {
  readonly #questionById = new BoundedMap<number, Question>(OPEN_MAX)
  #id = 0

  /**
   * Opens a question. Returns its number on the wire, and the question that ended for it, if any.
   */
  open(question: Question): { readonly id: number; readonly crowdedOut: Question | undefined } {
    this.#id = (this.#id + 1) >>> 0
    return { id: this.#id, crowdedOut: this.#questionById.setNewest(this.#id, question) }
  }

  find(id: number): Question | undefined {
    return this.#questionById.get(id)
  }

  close(id: number): Question | undefined {
    const question = this.#questionById.get(id)
    this.#questionById.delete(id)
    return question
  }
}
