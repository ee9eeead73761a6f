// Runs members of any release as processes.

import { fileURLToPath } from 'node:url'
import { Program } from './program.ts'
import { START_MS, until } from './waiting.ts'

const MEMBER = fileURLToPath(new URL('./member.mjs', import.meta.url))

export interface HeardEvent {
  readonly kind: string
  readonly name: string
  readonly text?: string
  readonly author?: string
}

/** A member in a process of its own, of whatever release. */
export class ReleaseMember {
  readonly name: string
  readonly #program: Program
  readonly #parsed: Answer[] = []
  #calls = 0

  constructor(
    dist: string,
    options: { readonly name: string } & Readonly<Record<string, unknown>>,
    program = MEMBER,
  ) {
    this.name = options.name
    this.#program = new Program(options.name, process.execPath, [
      program,
      dist,
      JSON.stringify(options),
    ])
  }

  /** Calls a function of its program and waits for its answer. */
  async ask(call: string, ...given: readonly unknown[]): Promise<unknown> {
    const id = ++this.#calls
    this.#program.tell(JSON.stringify({ id, call, given }))
    const answer = await until(
      `${this.name} answers ${call}`,
      () => this.#records().find((record) => record.id === id),
      id === 1 ? START_MS : 20_000,
    ).catch((error: Error) => {
      throw new Error([error.message, ...this.complaints().slice(-20)].join('\n'))
    })
    if (answer.error !== undefined) throw new Error(`${this.name}, ${call}: ${answer.error}`)
    return answer.result
  }

  /** The events that it has received so far. */
  events(kind: string): readonly HeardEvent[] {
    return this.#records().flatMap(({ event }) => (event?.kind === kind ? [event] : []))
  }

  /** Its other output: errors and warnings. */
  complaints(): readonly string[] {
    return this.#program.lines.filter((line) => !line.startsWith('{'))
  }

  async kill(): Promise<void> {
    await this.#program.stop('SIGKILL')
  }

  #records(): readonly Answer[] {
    const added = this.#program.grep(/^\{/).slice(this.#parsed.length)
    for (const line of added) this.#parsed.push(JSON.parse(line))
    return this.#parsed
  }
}

interface Answer {
  readonly id?: number
  readonly result?: unknown
  readonly error?: string
  readonly event?: HeardEvent
}
