// Asks the members whose tags are too full to show their release, until each has answered or is gone.
// No seat votes meanwhile, since such a member may run 0.10.0, and grant the same keys.

import type { Alarm, Clock } from '../../base/clock.ts'

const PAUSE_MS = 250

export interface ReleaseCheckParts {
  readonly clock: Clock
  readonly unchecked: ReadonlySet<string>
  /** Resolves after the answer has been noted, or has not come. */
  readonly ask: (name: string) => Promise<unknown>
}

export class ReleaseCheck {
  readonly #parts: ReleaseCheckParts
  readonly #alarm: Alarm
  readonly #asked = new Set<string>()
  #isClosed = false

  constructor(parts: ReleaseCheckParts) {
    this.#parts = parts
    this.#alarm = parts.clock.alarm(() => this.run())
  }

  run(): void {
    const { ask, clock, unchecked } = this.#parts
    for (const name of unchecked) {
      if (this.#asked.has(name) || this.#isClosed) continue
      this.#asked.add(name)
      void ask(name).then(() => {
        this.#asked.delete(name)
        if (unchecked.has(name) && !this.#isClosed) this.#alarm.set(clock.now() + PAUSE_MS)
      })
    }
  }

  close(): void {
    this.#isClosed = true
    this.#alarm.clear()
  }
}
