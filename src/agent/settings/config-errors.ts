// Collects the errors that keep an agent from starting, so that all are reported at once.

import { CommandError, exits } from '../contract.ts'

export class Mistakes {
  readonly #found: CommandError[] = []

  /** Adds a usage error; `next` is the next step for the user. */
  add(message: string, next?: string): void {
    this.#found.push(new CommandError(exits.usage, message, next))
  }

  /** Runs a check. Collects the `CommandError` that it throws, and returns undefined then. */
  attempt<T>(check: () => T): T | undefined {
    try {
      return check()
    } catch (error) {
      this.note(error)
      return undefined
    }
  }

  async attemptLater<T>(check: () => Promise<T>): Promise<T | undefined> {
    try {
      return await check()
    } catch (error) {
      this.note(error)
      return undefined
    }
  }

  /** Throws one error that lists all; if one of them is a usage error, so is its exit code. */
  throwIfAny(): void {
    const [first, ...others] = this.#found
    if (first === undefined) return
    if (others.length === 0) throw first
    const { exit } = this.#found.find((one) => one.exit === exits.usage) ?? first
    const lines = this.#found.map(({ message, hint }) =>
      hint === undefined ? message : `${message}; ${hint}`,
    )
    const head = `${lines.length} errors:`
    throw new CommandError(exit, [head, ...lines].join('\n       '), 'hearsay agent --help', first)
  }

  /** Collects a `CommandError`; throws any other error again. */
  note(error: unknown): void {
    if (!(error instanceof CommandError)) throw error
    this.#found.push(error)
  }
}
