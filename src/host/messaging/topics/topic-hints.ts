// Names this node's topics in the filter of its meta, so that a new publisher can tell a silent subscriber
// from a silent bystander. Each change is a rumor to all members. So a node with many topics, or with
// changing ones, announces once that it may subscribe to any.
//
// A changed filter also makes publishers check their path to this node, since gossip passes a cut.

import { MARK, type MemberView } from '../../../core/index.ts'
import { mayContain } from '../requests/name-filter.ts'
import type { MemberRoles } from './roles.ts'

/** No handler of an application begins like this. Without a name behind it, it stands for all topics. */
const PREFIX = 'hearsay:topic:'
const NUDGE_PREFIX = 'hearsay:nudge:'
const SUBSCRIPTIONS_MAX = 32

/**
 * An option of `topic.subscribers` for adapters: a member that does not answer counts if its meta names the
 * topic. All copies of the package share the symbol.
 */
export const WITH_SILENT: unique symbol = Symbol.for('hearsay.withSilent')

export interface TopicHintsParts {
  readonly roles: MemberRoles
  /** Changes the names in the filter, which is announced soon. */
  readonly offer: (names: readonly string[]) => void
  /** Announces the filter at once. Resolves when that no longer needs the event loop. */
  readonly announce: () => Promise<unknown> | undefined
}

export class TopicHints {
  readonly #parts: TopicHintsParts
  readonly #names = new Set<string>()
  #left = SUBSCRIPTIONS_MAX
  #nudges = 0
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
    this.#names.add(hasRoom ? PREFIX + topic : PREFIX)
    return this.#changed()
  }

  remove(topic: string): void {
    if (this.#names.delete(PREFIX + topic)) this.#parts.offer([...this.#names])
  }

  /** Changes the filter without a new topic. */
  nudge(): void {
    this.#names.delete(NUDGE_PREFIX + this.#nudges)
    this.#names.add(NUDGE_PREFIX + ++this.#nudges)
    void this.#changed()
  }

  #changed(): Promise<unknown> | undefined {
    this.#parts.roles.announce('subscribes')
    this.#parts.offer([...this.#names])
    if (!this.#isPlanned) this.#announced = this.#announce()
    return this.#announced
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

export const namesTopic = (filter: string, topic: string) => mayContain(filter, PREFIX + topic)

/** Whether a filter names a topic, or stands for all. */
export function hintsAt(filter: string, topic: string): boolean {
  return namesTopic(filter, topic) || mayContain(filter, PREFIX)
}
