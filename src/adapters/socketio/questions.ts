// Questions to several members that wait for their answers. A member that is gone, or that no longer
// listens, is not waited for.

/** They take about half of a heap of 256 MiB. */
export const QUESTIONS_MAX = 25_000

interface Question {
  readonly id: string
  /** The members that should answer. Answers may come before this is known. */
  readonly to: Promise<readonly string[]>
  /** The members that received the question, or may still listen. If this or `to` rejects, the question fails. */
  readonly reached: Promise<readonly string[]>
  readonly timeoutMs: number
}

export interface Outcome<T> {
  readonly answerByName: ReadonlyMap<string, T>
  /** How many members were asked, including those that are gone. */
  readonly asked: number
  /** Says how many answers are missing, or why the question could not be sent. */
  readonly error: Error | null
}

interface Open<T> {
  readonly answerByName: Map<string, T>
  readonly gone: Set<string>
  readonly timer: NodeJS.Timeout
  readonly resolve: (outcome: Outcome<T>) => void
  to?: readonly string[]
}

export class Questions<T> {
  readonly #openById = new Map<string, Open<T>>()

  /** The outcome of a further question, if too many are open. */
  get refusal(): Outcome<T> | undefined {
    if (this.#openById.size < QUESTIONS_MAX) return undefined
    const text = `${QUESTIONS_MAX} questions wait for other servers, which is the limit; await earlier ones first`
    return { answerByName: new Map(), asked: 0, error: new Error(text) }
  }

  /** Resolves once all members have answered or are gone, or when the time is over. */
  add({ id, to, reached, timeoutMs }: Question): Promise<Outcome<T>> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.#end(id), timeoutMs)
      const open: Open<T> = { answerByName: new Map(), gone: new Set(), timer, resolve }
      this.#openById.set(id, open)
      Promise.all([to.then((names) => this.#expect(id, names)), reached]).then(
        ([names, mayAnswer]) => {
          for (const name of names) if (!mayAnswer.includes(name)) this.#lose(id, name)
        },
        (error) => this.#end(id, error),
      )
    })
  }

  /** Takes the first answer of a member, unless it is late. */
  answer(id: string, from: string, answer: T): void {
    const answers = this.#openById.get(id)?.answerByName
    if (answers?.has(from) === false) answers.set(from, answer)
    this.#endIfComplete(id)
  }

  /** A member will not answer any more. */
  memberGone(name: string): void {
    for (const id of this.#openById.keys()) this.#lose(id, name)
  }

  /** Ends all questions with the answers so far. */
  close(): void {
    for (const id of this.#openById.keys()) this.#end(id)
  }

  #expect(id: string, names: readonly string[]): readonly string[] {
    const open = this.#openById.get(id)
    if (open !== undefined) open.to = names
    this.#endIfComplete(id)
    return names
  }

  #lose(id: string, name: string): void {
    this.#openById.get(id)?.gone.add(name)
    this.#endIfComplete(id)
  }

  #endIfComplete(id: string): void {
    const open = this.#openById.get(id)
    if (open !== undefined && missingOf(open)?.length === 0) this.#end(id)
  }

  #end(id: string, failure?: Error): void {
    const open = this.#openById.get(id)
    if (open === undefined) return
    const { answerByName, resolve, timer, to = [] } = open
    clearTimeout(timer)
    this.#openById.delete(id)
    const missing = missingOf(open)?.length
    const all = missing === undefined ? 'an unknown number' : answerByName.size + missing
    const text = `timeout reached: only ${answerByName.size} responses received out of ${all}`
    resolve({
      answerByName,
      asked: to.length,
      error: failure ?? (missing === 0 ? null : new Error(text)),
    })
  }
}

function missingOf<T>({ answerByName, gone, to }: Open<T>): readonly string[] | undefined {
  return to?.filter((name) => !answerByName.has(name) && !gone.has(name))
}
