// Finds out whether another side of a partition goes on without this member, which then fails its readiness.
// The writer of a side that lacks its voters posts a question in each round (store-posts.ts). The writer of a side whose
// council works answers it. The first one passes that answer on to the members of its side.
//
// Invariant: an answer counts only for some seconds from its question. So the side that has answered was working after this
// one had stopped, and the last side to stop gets no answer. Without the database, or an answer, a member stays ready.

import type { Millis } from '../../../core/index.ts'
import type { NodeMessages } from '../../api/messages-api.ts'
import type { StorageParts, Voters } from './storage.ts'
import type { ReadPost, StoreCalls } from './store-calls.ts'
import type { StoreWriters } from './store-writers.ts'

const REQUEST = 'hearsay:store-outvoted'
/** An answer takes two rounds and four statements. */
const VALID_MS = 10_000
const PASS_MS = 1000
const OUTVOTED =
  'not ready: this member is cut off from the voters, and state.store shows that the other members go on without it; check the network between the members'

export interface OtherSideParts
  extends Pick<StorageParts, 'clock' | 'logger'>,
    Pick<NodeMessages, 'request' | 'onRequest'> {
  readonly calls: StoreCalls
  readonly writers: StoreWriters
  readonly isLeaving: () => boolean
}

export class OtherSide {
  voters: Voters | undefined
  readonly #parts: OtherSideParts
  /** Each question or answer of this node replaces its last one. */
  #postId: number | undefined
  /** The questions that it has read, by the id of their post. */
  #askedMsById = new Map<number, Millis>()
  #answeredMs = Number.NEGATIVE_INFINITY
  #untilMs = Number.NEGATIVE_INFINITY

  constructor(parts: OtherSideParts) {
    this.#parts = parts
    parts.onRequest(REQUEST, ({ text }) => {
      this.#believe(Math.min(VALID_MS, Number(text) || 0))
      return ''
    })
  }

  get isAsking(): boolean {
    return this.voters?.areLacking() === true
  }

  get goesOn(): boolean {
    return this.#parts.clock.now() < this.#untilMs && this.isAsking
  }

  /** One round of the writer. Resolves with whether another side has posted since the last one. */
  async exchange(posts: readonly ReadPost[]): Promise<boolean> {
    const { calls, clock, isLeaving } = this.#parts
    const questions = this.#newQuestions(posts)
    const isAnswered = this.#takeAnswer(posts)
    const mustAnswer = questions.length > 0 && !isLeaving() && this.voters?.checkQuorum()
    if (this.isAsking || mustAnswer) {
      this.#postId ??= calls.newPostId()
      const post = mustAnswer
        ? { answered: Object.fromEntries(questions) }
        : { askedMs: clock.now() }
      await calls.post(post, this.#postId)
    }
    return isAnswered || questions.length > 0
  }

  #newQuestions(posts: readonly ReadPost[]): readonly (readonly [id: number, askedMs: Millis])[] {
    const before = this.#askedMsById
    this.#askedMsById = new Map()
    for (const { askedMs, id } of posts)
      if (askedMs !== undefined && id !== this.#postId) this.#askedMsById.set(id, askedMs)
    return [...this.#askedMsById].filter(([id, askedMs]) => before.get(id) !== askedMs)
  }

  #takeAnswer(posts: readonly ReadPost[]): boolean {
    const { clock, request, writers } = this.#parts
    const askedMs = Math.max(
      ...posts.flatMap(({ answered }) => answered?.[this.#postId ?? 0] ?? []),
    )
    if (askedMs <= this.#answeredMs) return false
    this.#answeredMs = askedMs
    const forMs = askedMs + VALID_MS - clock.now()
    this.#believe(forMs)
    for (const name of forMs > 0 ? writers.others : [])
      request(name, REQUEST, String(forMs), { timeoutMs: PASS_MS }).catch(() => {})
    return true
  }

  #believe(forMs: Millis): void {
    const { clock, logger } = this.#parts
    const wasKnown = this.goesOn
    this.#untilMs = Math.max(this.#untilMs, clock.now() + forMs)
    if (this.goesOn && !wasKnown) logger.warn({}, OUTVOTED)
  }
}
