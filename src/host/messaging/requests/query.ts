// A question to many members: collects their answers, and passes them on as they arrive.

import type { Query, QueryResult, Refusal, TypedMessage } from '../../api/messages-api.ts'

type Message = TypedMessage<unknown>
type Result = QueryResult<Message>

/** The outcome for one member: its answer, the error, or `missing` if it did not answer in time. */
export type Reply =
  { readonly message: Message } | { readonly refusal: Refusal } | { readonly missing: string }

export class RunningQuery implements Query<Message> {
  readonly #answers: Message[] = []
  readonly #result: Promise<Result>
  readonly #signal: AbortSignal | undefined
  #isOver = false
  #wake: () => void = () => {}

  constructor(asking: Promise<readonly Promise<Reply>[]>, signal: AbortSignal | undefined) {
    this.#signal = signal
    this.#result = asking
      .then((replies) => this.#collect(replies))
      .finally(() => {
        this.#isOver = true
        this.#stir()
      })
    // A caller that only loops over the answers does not await the result.
    this.#result.catch(() => {})
  }

  // biome-ignore lint/suspicious/noThenProperty: a query can be awaited, and looped over
  then<T = Result, E = never>(
    onResult?: ((result: Result) => T | PromiseLike<T>) | null,
    onError?: ((error: unknown) => E | PromiseLike<E>) | null,
  ): Promise<T | E> {
    return this.#result.then(onResult, onError)
  }

  catch<E = never>(onError?: ((error: unknown) => E | PromiseLike<E>) | null): Promise<Result | E> {
    return this.#result.catch(onError)
  }

  finally(onEnd?: (() => void) | null): Promise<Result> {
    return this.#result.finally(onEnd)
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Message, void, undefined> {
    for (let next = 0; ; next++) {
      while (next >= this.#answers.length && !this.#isOver) await this.#more()
      const answer = this.#answers[next]
      if (answer === undefined) break
      yield answer
    }
    // A query that could ask no member must not look like one without answers.
    if (this.#signal?.aborted !== true) await this.#result
  }

  /** Resolves with the next answer, or at the end. */
  #more(): Promise<void> {
    return new Promise((resolve) => {
      const others = this.#wake
      this.#wake = () => {
        others()
        resolve()
      }
    })
  }

  async #collect(replies: readonly Promise<Reply>[]): Promise<Result> {
    const failed: Refusal[] = []
    const missing: string[] = []
    const collecting = replies.map(async (coming) => {
      const reply = await coming
      if ('message' in reply) this.#answers.push(reply.message)
      else if ('refusal' in reply) failed.push(reply.refusal)
      else missing.push(reply.missing)
      this.#stir()
    })
    await Promise.all(collecting)
    return { answers: this.#answers, failed, missing }
  }

  #stir(): void {
    const wake = this.#wake
    this.#wake = () => {}
    wake()
  }
}
