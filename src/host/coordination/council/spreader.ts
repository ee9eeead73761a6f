// Sends the term of this node to the members that need it. Each question carries the term of its sender, so a poll is enough.

import type { CoordinationHost } from '../base/host.ts'
import type { Envoy } from './envoy.ts'
import { SEATS_MAX } from './term.ts'

/** The members nearest to this key know the term, so that a member among many finds it. */
const REGISTRY = 'council'

export const registrarsOf = ({ roster }: Pick<CoordinationHost, 'roster'>) =>
  roster.nearest(REGISTRY, SEATS_MAX)

export class Spreader {
  /** The members that have been sent the present term. */
  readonly informed = new Set<string>()
  readonly #host: CoordinationHost
  readonly #envoy: Envoy
  #isClosed = false

  constructor(host: CoordinationHost, envoy: Envoy) {
    this.#host = host
    this.#envoy = envoy
  }

  inform(name: string): void {
    if (name === this.#host.selfName || this.informed.has(name) || this.#isClosed) return
    this.informed.add(name)
    void this.#envoy.ask(name, { op: 'poll' }).then((one) => one ?? this.informed.delete(name))
  }

  /** Informs those of these members that live, and then all members, or among many the registrars. */
  spread(first: readonly string[] = []): void {
    const { roster } = this.#host
    for (const name of first) if (roster.lives(name) || roster.leaves.has(name)) this.inform(name)
    for (const name of roster.isFew ? roster.names : registrarsOf(this.#host)) this.inform(name)
  }

  close(): void {
    this.#isClosed = true
  }
}
