// The waits of calls between two attempts to take a key. They fail when the node ends.

import type { Millis } from '../../../../core/index.ts'
import type { Waiting } from '../../../api/waiting-api.ts'
import { type Settle, type WaitParts, wait } from '../../../base/async/waiting.ts'
import type { Clock } from '../../../base/clock.ts'

export class Pauses {
  readonly #clock: Clock
  readonly #open = new Set<Settle<void>>()
  #ended: Error | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Why the node takes no keys any more; undefined while it does. */
  get ended(): Error | undefined {
    return this.#ended
  }

  throwIfEnded(): void {
    if (this.#ended !== undefined) throw this.#ended
  }

  /** Rejects when the signal aborts or the node ends, so that the call asks no further. The general `pause` resolves. */
  pause(ms: Millis, { signal }: Pick<Waiting, 'signal'>): Promise<void> {
    const begin = (settle: Settle<void>) => {
      const alarm = this.#clock.alarm(() => settle.resolve())
      alarm.set(this.#clock.now() + ms)
      return () => alarm.clear()
    }
    return this.until({ begin, waiting: { signal }, what: 'pause' })
  }

  async until(parts: Omit<WaitParts<void>, 'clock'>): Promise<void> {
    await wait({ clock: this.#clock, ...parts, begin: this.ending(parts.begin) })
  }

  /** Lets a wait also fail when the node ends. */
  ending(begin: WaitParts<void>['begin']): WaitParts<void>['begin'] {
    this.throwIfEnded()
    return (settle) => {
      const undo = begin(settle)
      this.#open.add(settle)
      return () => {
        this.#open.delete(settle)
        undo()
      }
    }
  }

  end(error: Error): void {
    this.#ended ??= error
    for (const settle of this.#open) settle.reject(error)
  }
}
