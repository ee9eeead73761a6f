// Names this node's topics in the filter of its meta, so that a new publisher can tell a silent subscriber
// from a silent bystander. Each change is a rumor to all members. So a node with many topics, or with
// changing ones, announces once that it may subscribe to any.

import { MARK, type MemberView } from '../../core/index.ts'
import { mayContain } from '../messages/name-filter.ts'

/** No handler of an application begins like this. Without a name behind it, it stands for all topics. */
const PREFIX = 'hearsay:topic:'
const SUBSCRIPTIONS_MAX = 32

export interface TopicHintsParts {
  /** Changes the names in the filter, which is announced soon. */
  readonly offer: (names: readonly string[]) => void
  /** Announces the filter at once. Resolves when that no longer needs the event loop. */
  readonly announce: () => Promise<unknown> | undefined
}

export class TopicHints {
  readonly #parts: TopicHintsParts
  readonly #names = new Set<string>()
  #left = SUBSCRIPTIONS_MAX
  #isPlanned = false
  #announced: Promise<unknown> | undefined

  constructor(parts: TopicHintsParts) {
    this.#parts = parts
  }

  has(topic: string): boolean {
    return this.#left < 0 || this.#names.has(PREFIX + topic)
  }

  /** Resolves when the topic is announced. Calls that are made together share an announcement. */
  add(topic: string): Promise<unknown> | undefined {
    if (this.has(topic)) return this.#announced
    const hasRoom = this.#left-- > 0
    if (!hasRoom) this.#names.clear()
    this.#parts.offer([...this.#names.add(hasRoom ? PREFIX + topic : PREFIX)])
    if (!this.#isPlanned) this.#announced = this.#announce()
    return this.#announced
  }

  remove(topic: string): void {
    if (this.#names.delete(PREFIX + topic)) this.#parts.offer([...this.#names])
  }

  async #announce(): Promise<unknown> {
    this.#isPlanned = true
    await undefined
    this.#isPlanned = false
    return await this.#parts.announce()
  }
}

/** Empty if the member has never subscribed: its handlers alone can fill a filter. Undefined if its tags leave no room. */
export function filterOfTopics(view: MemberView | undefined): string | undefined {
  return view?.marks?.includes(MARK.subscribes) ? view.offers : ''
}

/** Whether a filter names this very topic. */
export function namesTopic(filter: string | undefined, topic: string): boolean {
  return filter !== undefined && mayContain(filter, PREFIX + topic)
}

/** Whether a filter names a topic, or stands for all. */
export function hintsAt(filter: string, topic: string): boolean {
  return namesTopic(filter, topic) || mayContain(filter, PREFIX)
}
