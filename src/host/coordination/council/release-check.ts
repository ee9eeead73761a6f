// The one check of the protocol's version. Members of two versions may bid and vote by different rules. So beside a
// living member of another version, this node holds no key, asks for none, votes for no bid and calls no roll.
//
// It still takes part in each change of the term, and confirms renewals and ends. So the finished jobs, the open leases
// and the highest token pass from one release to the next. docs/internals/locks.md has the formats that must stay.
//
// Full tags do not show a version. This file asks such members, until each has answered or is gone.

import { HEARSAY_VERSION, isLiving, type MemberView, SHORT_VERSION } from '../../../core/index.ts'
import type { Alarm, Clock } from '../../base/clock.ts'

export const OWN_VERSION = Number(HEARSAY_VERSION)
const PAUSE_MS = 250

export interface ReleaseCheckParts {
  readonly clock: Clock
  readonly selfName: string
  /** Resolves after the answer has been noted, or has not come. */
  readonly ask: (name: string) => Promise<unknown>
  /** Called when the first member of another version appears, and when the last one is gone. */
  readonly onChange: () => void
}

export class ReleaseCheck {
  /** The living members of another version. */
  readonly others = new Set<string>()
  /** The living members with full tags that have not answered yet. No seat votes meanwhile. */
  readonly unchecked = new Set<string>()
  readonly #parts: ReleaseCheckParts
  readonly #alarm: Alarm
  readonly #asked = new Set<string>()
  #isClosed = false

  constructor(parts: ReleaseCheckParts) {
    this.#parts = parts
    this.#alarm = parts.clock.alarm(() => this.run())
  }

  /** `isNew`: the member table has not shown this process as living before. */
  memberChanged(member: MemberView, isNew: boolean): void {
    const { name, version } = member
    if (name === this.#parts.selfName) return
    if (!member.hearsay || !isLiving(member)) this.#note(name, false)
    else if (version !== Number(SHORT_VERSION)) this.#note(name, version !== OWN_VERSION)
    else if (isNew) this.unchecked.add(name)
  }

  noteAnswer(name: string, version: number | undefined): void {
    if (this.unchecked.has(name)) this.#note(name, version !== OWN_VERSION)
  }

  #note(name: string, isOther: boolean): void {
    const wasMixed = this.others.size > 0
    this.unchecked.delete(name)
    if (isOther) this.others.add(name)
    else this.others.delete(name)
    if (wasMixed !== this.others.size > 0) this.#parts.onChange()
  }

  /** Asks the unchecked members. */
  run(): void {
    const { ask, clock } = this.#parts
    for (const name of this.unchecked) {
      if (this.#asked.has(name) || this.#isClosed) continue
      this.#asked.add(name)
      void ask(name).then(() => {
        this.#asked.delete(name)
        if (this.unchecked.has(name) && !this.#isClosed) this.#alarm.set(clock.now() + PAUSE_MS)
      })
    }
  }

  close(): void {
    this.#isClosed = true
    this.#alarm.clear()
  }
}
