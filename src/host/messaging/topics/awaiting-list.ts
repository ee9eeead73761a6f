// The published messages that wait for the list of a member. Other messages to it wait between them,
// so that a request does not overtake a message that was published before it.

import { IGNORED, type Settle } from '../../base/async/waiting.ts'
import type { Outbound } from '../messages/backlogs.ts'
import { HeldMessages } from '../messages/held-messages.ts'
import type { Progress, Publication } from './publish-log.ts'

type HeldForList =
  | { readonly message: Outbound; readonly publication: Publication; settle: Settle<boolean> }
  | { readonly message: Outbound; readonly publication?: undefined; readonly settle: Settle<void> }

export class MessagesAwaitingList extends HeldMessages<HeldForList> {
  readonly #beforeByTopic = new Map<string, Progress | undefined>()

  /** Returns the error that refuses the message, if there is no room. */
  addPublished(publication: Publication, settle: Settle<boolean>): Error | undefined {
    const { topic, message, before } = publication
    const refusal = this.add({ message, publication, settle })
    const isFirst = !this.#beforeByTopic.has(topic)
    if (refusal === undefined && isFirst) this.#beforeByTopic.set(topic, before)
    if (refusal !== undefined && !isFirst) this.#beforeByTopic.set(topic, undefined)
    return refusal
  }

  readonly addOther = (message: Outbound, settle: Settle<void>): void => {
    const refusal = this.add({ message, settle })
    if (refusal !== undefined) settle.reject(refusal)
  }

  /** The progress of a topic before its held messages. Undefined if there are none, or a later one was refused. */
  progressBefore(topic: string): Progress | undefined {
    return this.#beforeByTopic.get(topic)
  }

  /** Lets the callers go on without this member. The messages stay. */
  releaseCallers(isReleased: (topic: string) => boolean): void {
    for (const held of this.all) {
      if (!held.publication || held.settle === IGNORED || !isReleased(held.publication.topic))
        continue
      held.settle.resolve(false)
      held.settle = IGNORED
    }
  }

  takeAll(): readonly HeldForList[] {
    const held = [...this.all]
    for (const one of held) this.remove(one)
    this.#beforeByTopic.clear()
    return held
  }
}
