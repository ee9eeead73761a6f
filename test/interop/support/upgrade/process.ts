// Runs application.mjs on one build, and calls its functions.

import { fileURLToPath } from 'node:url'
import { Program } from '../program.ts'
import { START_MS, until } from '../waiting.ts'

const APPLICATION = fileURLToPath(new URL('./application.mjs', import.meta.url))
export const WAIT_MS = 60_000

interface Answer {
  readonly id: number
  readonly result?: unknown
  readonly error?: string
}

export class Process {
  readonly name: string
  readonly dist: string
  readonly #program: Program
  #calls = 0

  constructor(dist: string, terms: { readonly name: string }) {
    this.name = terms.name
    this.dist = dist
    const words = [APPLICATION, dist, JSON.stringify(terms)]
    this.#program = new Program(terms.name, process.execPath, words)
  }

  async ask<T = unknown>(call: string, ...given: readonly unknown[]): Promise<T> {
    const id = ++this.#calls
    this.#program.tell(JSON.stringify({ id, call, given }))
    const line = await until(
      `${this.name} answers ${call}`,
      () => this.#program.lines.findLast((one) => one.startsWith(`{"id":${id},`)),
      id === 1 ? START_MS : WAIT_MS,
    ).catch((error: Error) => {
      throw new Error([error.message, ...this.log().slice(-20)].join('\n'))
    })
    const { result, error }: Answer = JSON.parse(line)
    if (error !== undefined) throw new Error(`${this.name} on ${this.dist}, ${call}: ${error}`)
    return result as T
  }

  /** Its other output: errors and warnings. */
  log(): readonly string[] {
    return this.#program.lines.filter((line) => !line.startsWith('{'))
  }

  pause(): void {
    this.#program.signal('SIGSTOP')
  }

  async kill(): Promise<void> {
    await this.#program.stop('SIGKILL')
  }
}
