// Names this node's topics in the filter of its meta, so that a new publisher can tell a silent subscriber
// from a silent bystander. Each change is a rumor to all members. So a node with many topics, or with
// changing ones, announces once that it may subscribe to any.

import type { MemberView } from '../../core/index.ts'
import { mayContain } from '../messages/name-filter.ts'

/** No handler of an application begins like this. Without a name behind it, it stands for all topics. */
const PREFIX = 'hearsay:topic:'
const SUBSCRIPTIONS_MAX = 32

export class TopicHints {
  readonly #announce: (names: readonly string[]) => void
  readonly #names = new Set<string>()
  #left = SUBSCRIPTIONS_MAX

  constructor(announce: (names: readonly string[]) => void) {
    this.#announce = announce
  }

  add(topic: string): void {
    if (this.#left < 0 || this.#names.has(PREFIX + topic)) return
    const hasRoom = this.#left-- > 0
    if (!hasRoom) this.#names.clear()
    this.#announce([...this.#names.add(hasRoom ? PREFIX + topic : PREFIX)])
  }

  remove(topic: string): void {
    if (this.#names.delete(PREFIX + topic)) this.#announce([...this.#names])
  }
}

/** Whether a member has announced a topic, or has no room to do so. */
export function hintsAt(view: MemberView | undefined, topic: string): boolean {
  const filter = view?.offers
  return filter === undefined || mayContain(filter, PREFIX + topic) || mayContain(filter, PREFIX)
}
