// The published messages that wait for the list of a member. Other messages to it wait between them,
// so that a request does not overtake a message that was published before it.

import { IGNORED, type Settle } from '../async/waiting.ts'
import type { QueueSize } from '../links/limits.ts'
import { sizeOf } from '../links/parcel.ts'
import type { Outbound } from '../messages/backlogs.ts'
import type { BodyCopy } from './body-copy.ts'
import type { Linked } from './chain.ts'
import type { Logged, Progress } from './publish-log.ts'

/** A message on the direct route. All its receivers share this object. */
export interface Publication extends Logged, Linked<Publication> {
  readonly message: Outbound
  /** The memory of its body, if that can be used again. */
  readonly copy: BodyCopy | undefined
  /** The message without its sequence header, once an earlier release has needed that. */
  plain: Outbound | undefined
  /** Counts the members that may still need it from the detour. */
  holders: number
}

type Held =
  | { readonly publication: Publication; settle: Settle<boolean> }
  | { readonly other: Outbound; readonly settle: Settle<void> }

export class HeldMessages {
  readonly #size: QueueSize
  #held: Held[] = []
  readonly #beforeByTopic = new Map<string, Progress | undefined>()

  /** They count in the queue of the member's link. */
  constructor(size: QueueSize) {
    this.#size = size
  }

  get count(): number {
    return this.#held.length
  }

  /** Returns the error that refuses the message, if there is no room. */
  add(publication: Publication, settle: Settle<boolean>): Error | undefined {
    const { topic, message, before } = publication
    const refusal = this.#size.add(sizeOf(message))
    const isFirst = !this.#beforeByTopic.has(topic)
    if (refusal === undefined) this.#held.push({ publication, settle })
    if (refusal === undefined && isFirst) this.#beforeByTopic.set(topic, before)
    if (refusal !== undefined && !isFirst) this.#beforeByTopic.set(topic, undefined)
    return refusal
  }

  readonly addOther = (other: Outbound, settle: Settle<void>): void => {
    const refusal = this.#size.add(sizeOf(other))
    if (refusal === undefined) this.#held.push({ other, settle })
    else settle.reject(refusal)
  }

  /** The progress of a topic before its held messages. Undefined if there are none, or a later one was refused. */
  progressBefore(topic: string): Progress | undefined {
    return this.#beforeByTopic.get(topic)
  }

  /** Lets the callers go on without this member. The messages stay. */
  releaseCallers(isReleased: (topic: string) => boolean): void {
    for (const held of this.#held) {
      if ('other' in held || held.settle === IGNORED || !isReleased(held.publication.topic))
        continue
      held.settle.resolve(false)
      held.settle = IGNORED
    }
  }

  takeAll(): readonly Held[] {
    const held = this.#held
    for (const one of held)
      this.#size.remove(sizeOf('other' in one ? one.other : one.publication.message))
    this.#held = []
    this.#beforeByTopic.clear()
    return held
  }
}
