// Asks all living members about their keyrings until each is in the wanted state, has refused, or
// the time is over. Packets get lost and members join meanwhile, so it asks in rounds. Each round
// leaves out the members that are done.

import type { KeyAction, KeyAnswer, Millis } from '../../../core/index.ts'
import type { KeyGaps } from '../../api/keys-api.ts'
import type { Commands } from '../../base/async/commands.ts'
import { pause } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import type { Reader } from '../member-reads.ts'

export interface SurveyParts {
  readonly commands: Commands
  readonly clock: Clock
  readonly reader: Reader
  /** How long one round waits for answers. */
  readonly roundMs: Millis
}

export interface Question {
  readonly action: KeyAction
  /** A key or its id; empty for all. */
  readonly key: Uint8Array
  readonly endMs: Millis
  readonly signal: AbortSignal | undefined
}

export class KeySurvey {
  readonly #parts: SurveyParts
  readonly #answers = new Map<string, KeyAnswer>()
  readonly #cannotSay = new Set<string>()
  /** Members that were not settled when the time was over. */
  #silent: readonly string[] = []
  #id = ''

  constructor(parts: SurveyParts) {
    this.#parts = parts
  }

  /** The id of the key in question. */
  get id(): string {
    return this.#id
  }

  /** The last answers of members that are still alive, by name. */
  get answers(): readonly KeyAnswer[] {
    const living = new Set(this.#living())
    return [...this.#answers.values()]
      .filter(({ name }) => living.has(name))
      .sort((one, other) => (one.name < other.name ? -1 : 1))
  }

  /** Asks until `isSettled` holds for every living member that can answer. */
  async ask(question: Question, isSettled: (answer: KeyAnswer) => boolean): Promise<void> {
    const { commands, clock, roundMs } = this.#parts
    const { action, key, endMs, signal } = question
    for (;;) {
      const open = this.#living().filter((name) => {
        const answer = this.#answers.get(name)
        return !this.#cannotSay.has(name) && (answer === undefined || !isSettled(answer))
      })
      const timeoutMs = Math.min(roundMs, endMs - clock.now())
      this.#silent = open
      if (open.length === 0 || timeoutMs <= 0) return
      const asked = open.map((name) => ({ name, edition: this.#answers.get(name)?.edition }))
      const command = { kind: 'ask-keys', action, key, asked, timeoutMs } as const
      const roundEndMs = clock.now() + timeoutMs
      const outcome = await commands.ask(command, 'keys', { signal })
      this.#id = outcome.key
      for (const answer of outcome.answers) this.#answers.set(answer.name, answer)
      // The core asks only members that can answer.
      const heard = new Set([...outcome.silent, ...outcome.answers.map(({ name }) => name)])
      for (const name of open) if (!heard.has(name)) this.#cannotSay.add(name)
      // Newer questions can end a round early. If each began the next at once, they would block the process.
      const restMs = roundEndMs - clock.now()
      if (outcome.silent.length > 0 && restMs >= 1) await pause(clock, restMs, signal)
    }
  }

  /** Members that are not in the wanted state. The caller knows why some of them refused. */
  gaps(refused: KeyGaps['refused']): KeyGaps {
    const living = new Set(this.#living())
    return {
      silent: this.#silent.filter((name) => living.has(name)),
      cannotSay: [...this.#cannotSay].filter((name) => living.has(name)).sort(),
      refused,
      away: this.#parts.reader.members({ status: 'failed' }).map(({ name }) => name),
    }
  }

  #living(): readonly string[] {
    const members = this.#parts.reader.members({ status: ['alive', 'suspect'] })
    return members.map(({ name }) => name)
  }
}
