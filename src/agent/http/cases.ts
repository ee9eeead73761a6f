// Lists the latest suspicions: open, answered by the suspected member, or confirmed.

import type { NodeEvent } from '../../host/api/event-api.ts'
import { timestamp } from '../terminal/time.ts'
import type { CaseJson } from './shapes.ts'

const CASES_MAX = 200

export class Cases {
  /** Open cases by member name, the latest last. */
  readonly #caseByName = new Map<string, CaseJson>()
  #closed: readonly CaseJson[] = []

  /** Updates the list if an event concerns a suspicion. */
  update(event: NodeEvent): void {
    const at = timestamp(event.atMs)
    switch (event.kind) {
      case 'member-suspect':
        return this.#open(event.member.name, at)
      case 'member-refuted':
        return this.#close(event.member.name, 'answered', at)
      case 'member-failed':
        return this.#close(event.member.name, 'confirmed', at)
      // A leave message is an answer as well, and no later event would close the case.
      case 'member-leave':
      case 'member-forget':
        if (this.#caseByName.has(event.member.name)) this.#close(event.member.name, 'answered', at)
    }
  }

  /** Returns all cases, the latest first. */
  list(): readonly CaseJson[] {
    return [...this.#closed, ...this.#caseByName.values()].reverse()
  }

  #open(name: string, at: string): void {
    this.#caseByName.set(name, { name, state: 'open', since: at, at })
  }

  /** The case may be missing: a member can fail on another's report, without a suspicion here. */
  #close(name: string, state: CaseJson['state'], at: string): void {
    const since = this.#caseByName.get(name)?.since ?? at
    this.#caseByName.delete(name)
    this.#closed = [...this.#closed, { name, state, since, at }].slice(-CASES_MAX)
  }
}
