// Asks members, or this node itself, the questions of messages.ts, and copies claims between their tables.
// It remembers how far it has copied from and to each process, so a further change of the term moves only the rest.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import { silenceMs } from '../../../core/base/waits.ts'
import type { Millis } from '../../../core/index.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Acceptor } from './acceptor.ts'
import {
  type Answer,
  COUNCIL_REQUEST,
  PAGE_ROWS_MAX,
  type Page,
  type Question,
  type Rows,
  readAnswer,
} from './messages.ts'
import type { Seat } from './term.ts'

/** The time for an answer. It doubles after failed steps, since members may only be busy or far away. */
export const ANSWER_MS = 1000
const DOUBLINGS_MAX = 3
const CURSORS_MAX = 64

/** The claims of this node, as the council moves them. */
export interface Records {
  /** Grows with each change. */
  readonly version: number
  /** It has never had a row that a leave must wait for. */
  readonly isEmpty: boolean
  page(since: number): Page
  /** Throws if a row is wrong. */
  merge(rows: Rows): void
}

/** A claim that changes moves to the end of the table. So a copy is `whole` only up to a page that was not full. */
interface Cursor {
  next: number
  whole: number
}

interface Cursors {
  readonly process: string
  readonly pulled: Cursor
  readonly pushed: Cursor
}

export type Answers = ReadonlyMap<string, Answer>

/** Whether the process of a seat is among those that have answered. */
export const isIn =
  (answers: Answers) =>
  ({ name, process }: Seat): boolean =>
    answers.get(name)?.process === process

/** The same, unless it is fenced. */
export const votesIn = (answers: Answers) => (seat: Seat) =>
  isIn(answers)(seat) && !answers.get(seat.name)?.isFenced

export interface EnvoyParts {
  readonly host: CoordinationHost
  readonly acceptor: Acceptor
  readonly records: Records
  readonly answer: (question: Question) => Answer
  readonly onAnswer: (name: string, answer: Answer) => void
}

export class Envoy {
  /** The steps that have failed in a row. */
  failures = 0
  /** The members that owe an answer, each with the number of questions that still wait. */
  readonly unanswered = new Map<string, number>()
  readonly #parts: EnvoyParts
  readonly #cursorsByName = new BoundedMap<string, Cursors>(CURSORS_MAX)

  constructor(parts: EnvoyParts) {
    this.#parts = parts
  }

  get answerMs(): number {
    const doublings = Math.min(this.failures, DOUBLINGS_MAX)
    return silenceMs(this.#parts.host.paths, ANSWER_MS * 2 ** doublings)
  }

  /** Undefined without an answer. The member may need `workMs` to find it. */
  async ask(name: string, question: Question, workMs = 0): Promise<Answer | undefined> {
    const { acceptor, host, onAnswer } = this.#parts
    if (name === host.selfName) return this.#parts.answer(question)
    const { unanswered } = this
    let hasAnswered = false
    unanswered.set(name, (unanswered.get(name) ?? 0) + 1)
    try {
      const payload = JSON.stringify({ term: acceptor.term, ...question })
      const timeoutMs = this.answerMs + workMs
      const asking = host.request(name, COUNCIL_REQUEST, payload, { timeoutMs })
      const answer = readAnswer((await host.paths.unlessDoubted(name, asking)).text)
      hasAnswered = true
      onAnswer(name, answer)
      return answer
    } catch {
      return undefined
    } finally {
      const open = Math.max(0, (unanswered.get(name) ?? 0) - 1)
      if (open === 0 && (hasAnswered || !host.roster.lives(name))) unanswered.delete(name)
      else unanswered.set(name, open)
    }
  }

  poll(names: Iterable<string>, doubts = false): Promise<Answers> {
    return gather(names, (name) => this.ask(name, { op: 'poll', doubts }))
  }

  /**
   * The same, but a first try leaves late members out. A paused seat then delays no change of the others. With `lateMs`,
   * each try does, after that time. To a node that is behind, all seem late, so it waits for them.
   */
  pollQuickly(names: Iterable<string>, doubts = false, lateMs?: Millis): Promise<Answers> {
    const { clock, paths } = this.#parts.host
    const isPatient = (this.failures > 0 && lateMs === undefined) || paths.graceMs > 0
    if (isPatient) return this.poll(names, doubts)
    const ask = (name: string) =>
      new Promise<Answer | undefined>((resolve) => {
        // After a block of this process, the answers that have arrived are read first.
        const alarm = clock.alarm(() => clock.soon(() => resolve(undefined)))
        const onLate = () => (lateMs ? alarm.set(clock.now() + lateMs) : resolve(undefined))
        const cancel = paths.whenLate(name, onLate)
        void this.ask(name, { op: 'poll', doubts }).then((answer) => {
          resolve(answer)
          cancel()
          alarm.clear()
        })
      })
    return gather(names, ask)
  }

  /** Merges the claims that the member had when it gave this answer. Returns whether all have arrived. */
  async pull(name: string, { process, version }: Answer): Promise<boolean> {
    const { host, records } = this.#parts
    const { pulled } = this.#cursorsOf(name, process)
    while (name !== host.selfName && pulled.whole < version) {
      const answer = await this.ask(name, { op: 'pull', since: pulled.next })
      if (answer?.process !== process || answer.page === undefined) return false
      records.merge(answer.page)
      advance(pulled, answer.page)
      if (answer.page.rows.length < PAGE_ROWS_MAX) return pulled.whole >= version
    }
    return true
  }

  /** Sends the claims that this node has now. Returns whether that process has confirmed all. */
  async push(name: string, process: string): Promise<boolean> {
    const { host, records } = this.#parts
    const [{ pushed }, { version }] = [this.#cursorsOf(name, process), records]
    while (name !== host.selfName && pushed.whole < version) {
      const page = records.page(pushed.next)
      const answer = await this.ask(name, { op: 'push', rows: page.rows, jobs: page.jobs })
      if (answer?.process !== process) return false
      advance(pushed, page)
    }
    return true
  }

  /** Forgets a member that has failed or left. If it returns, its next copy is a whole one. */
  forget(name: string): void {
    this.unanswered.delete(name)
    this.#cursorsByName.delete(name)
  }

  #cursorsOf(name: string, process: string): Cursors {
    const known = this.#cursorsByName.get(name)
    const cursors =
      known?.process === process
        ? known
        : { process, pulled: { next: 0, whole: 0 }, pushed: { next: 0, whole: 0 } }
    this.#cursorsByName.setNewest(name, cursors)
    return cursors
  }
}

function advance(cursor: Cursor, { rows, version }: Page): void {
  cursor.next = Math.max(cursor.next, version)
  if (rows.length < PAGE_ROWS_MAX) cursor.whole = Math.max(cursor.whole, version)
}

/** Runs a task for each member at once. Resolves with the results when all have ended, or the results are enough. */
export function gather(
  names: Iterable<string>,
  task: (name: string) => Promise<Answer | undefined>,
  isEnough?: (answers: Answers) => boolean,
): Promise<Answers> {
  const [answers, open] = [new Map<string, Answer>(), new Set(names)]
  return new Promise((resolve) => {
    const note = (name: string, answer?: Answer) => {
      open.delete(name)
      if (answer !== undefined) answers.set(name, answer)
      if (open.size === 0 || isEnough?.(answers)) resolve(new Map(answers))
    }
    if (open.size === 0) resolve(answers)
    for (const name of [...open])
      task(name).then(
        (answer) => note(name, answer),
        () => note(name),
      )
  })
}
