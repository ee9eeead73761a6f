// Asks members for their status again where nothing else would show a change: all that were silent, and
// in turn those whose restart the member table does not show. Has a timer only while there are such members.

import { pauseMs } from '../../core/base/waits.ts'
import type { Alarm } from '../base/clock.ts'
import type { Keepers } from './keepers.ts'
import type { TableHost } from './table.ts'
import { PAUSE_MS_MAX } from './times.ts'

export interface StatusPollParts extends Pick<TableHost, 'clock' | 'paths'> {
  readonly keepers: Keepers
  readonly ask: (name: string) => void
  readonly looksForRestarts: () => boolean
}

export class StatusPoll {
  readonly withoutBootId = new Set<string>()
  readonly #parts: StatusPollParts
  readonly #alarm: Alarm
  #state: 'idle' | 'planned' | 'closed' = 'idle'
  #rounds = 0

  constructor(parts: StatusPollParts) {
    this.#parts = parts
    this.#alarm = parts.clock.alarm(() => this.#askMembers())
  }

  plan(): void {
    const { clock, paths } = this.#parts
    if (this.#state !== 'idle') return
    this.#state = 'planned'
    this.#alarm.set(clock.now() + pauseMs(paths, PAUSE_MS_MAX))
  }

  close(): void {
    this.#state = 'closed'
    this.#alarm.clear()
  }

  #askMembers(): void {
    const { ask, keepers, looksForRestarts } = this.#parts
    this.#state = 'idle'
    if (this.withoutBootId.size + keepers.silent().length > 0) this.plan()
    for (const name of keepers.silent()) ask(name)
    if (!looksForRestarts()) return
    const names = [...this.withoutBootId]
    const next = names[this.#rounds++ % names.length]
    if (next !== undefined) ask(next)
  }
}
