// Keeps the messages to a member in order while it fetches the payload of one of them. They wait
// here, not in the link, which must carry the fetch. They count against the limits of the link.
//
// A held message is ready once its fetch has ended, or at once if it needs none. Invariant: only the
// first one is released, so a small message never overtakes a large one.

import type { Settle } from '../async/waiting.ts'
import type { QueueSize } from '../links/limits.ts'
import type { Links } from '../links/links.ts'
import { type Parcel, sizeOf } from '../links/parcel.ts'
import type { SessionEnd } from '../links/session.ts'

export interface Outbound extends Parcel {
  /**
   * Lets a member fetch the body, and resolves with a short message that replaces this one in the present
   * session. Undefined, at once or later, if the member needs the whole message.
   */
  readonly shorten?: (to: string) => Promise<Parcel | undefined> | undefined
}

interface Held {
  readonly message: Outbound
  readonly settle: Settle<void>
  isReady: boolean
  short: Parcel | undefined
}

interface Backlog {
  readonly held: Set<Held>
  readonly waiting: QueueSize
}

export class Backlogs {
  readonly #links: Links
  readonly #backlogByName = new Map<string, Backlog>()

  constructor(links: Links) {
    this.#links = links
  }

  has(name: string): boolean {
    return this.#backlogByName.has(name)
  }

  /** Sends a message behind all earlier ones to this member. */
  send(to: string, message: Outbound, settle: Settle<void>): void {
    const mustWait = message.shorten !== undefined || this.has(to)
    if (!mustWait) return this.#links.send(to, message, settle)
    const refusal = this.#links.refusalFor(to) ?? this.#links.waitingFor(to).add(sizeOf(message))
    if (refusal === undefined) this.#hold(to, message, settle)
    else settle.reject(refusal)
  }

  /** No process has received the held messages, so a new one may get them. */
  sessionEnded({ name, reason, error }: SessionEnd): void {
    const backlog = this.#backlogByName.get(name)
    if (backlog === undefined) return
    this.#backlogByName.delete(name)
    for (const { message, settle } of backlog.held) {
      backlog.waiting.remove(sizeOf(message))
      if (reason === 'restarted') this.send(name, message, settle)
      else settle.reject(error)
    }
  }

  #hold(to: string, message: Outbound, settle: Settle<void>): void {
    const backlog = this.#backlogByName.get(to) ?? {
      held: new Set(),
      waiting: this.#links.waitingFor(to),
    }
    const shortening = message.shorten?.(to)
    const held: Held = { message, settle, isReady: shortening === undefined, short: undefined }
    backlog.held.add(held)
    this.#backlogByName.set(to, backlog)
    this.#release(to)
    void shortening?.then((short) => {
      held.isReady = true
      held.short = short
      this.#release(to)
    })
  }

  #release(to: string): void {
    const backlog = this.#backlogByName.get(to)
    if (backlog === undefined) return
    for (const held of backlog.held) {
      const { isReady, message, settle, short } = held
      if (!isReady) return
      backlog.held.delete(held)
      backlog.waiting.remove(sizeOf(message))
      this.#links.send(to, short ?? message, settle, short === undefined ? 'member' : 'session')
    }
    this.#backlogByName.delete(to)
  }
}
