// Limits the lines of the default log: enough to see a problem, never enough to fill a terminal or
// a disk. Counts the omitted lines by their message. Time comes as an argument.

import type { Millis } from '../../../core/index.ts'

export const WINDOW_MS = 60_000
/** The most lines in one window. */
export const LINES_MAX = 30
/** The most lines of one message, subject and stack in one window; they differ in their fields. */
export const LINES_OF_ONE_MAX = 5

export class LineLimit {
  #endMs = Number.NEGATIVE_INFINITY
  readonly #texts = new Set<string>()
  readonly #linesByKind = new Map<string, number>()
  readonly #leftOutByMessage = new Map<string, number>()

  /** Whether a line may be written; `text` is the whole line, including its stack. */
  take(now: Millis, message: string, text: string, subject = ''): boolean {
    if (now >= this.#endMs) this.#begin(now)
    const [, ...stack] = text.split('\n')
    const kind = [message, subject, ...stack].join('\n')
    const lines = this.#linesByKind.get(kind) ?? 0
    if (this.#texts.has(text) || this.#texts.size >= LINES_MAX || lines >= LINES_OF_ONE_MAX) {
      this.#leaveOut(message)
      return false
    }
    this.#texts.add(text)
    this.#linesByKind.set(kind, lines + 1)
    return true
  }

  /** The messages omitted since the last call, the most frequent first. */
  takeOmitted(): readonly (readonly [message: string, count: number])[] {
    const counts = [...this.#leftOutByMessage].sort(([, one], [, other]) => other - one)
    this.#leftOutByMessage.clear()
    return counts
  }

  #begin(now: Millis): void {
    this.#endMs = now + WINDOW_MS
    this.#texts.clear()
    this.#linesByKind.clear()
  }

  #leaveOut(message: string): void {
    const isNew = !this.#leftOutByMessage.has(message)
    const key = isNew && this.#leftOutByMessage.size >= LINES_MAX ? 'others' : message
    this.#leftOutByMessage.set(key, (this.#leftOutByMessage.get(key) ?? 0) + 1)
  }
}
