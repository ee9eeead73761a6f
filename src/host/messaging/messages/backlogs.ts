// Keeps the messages to a member in order while it fetches the payload of one of them. They wait
// here, not in the link, which must carry the fetch.
//
// A held message is ready once its fetch has ended, or at once if it needs none. Invariant: only the
// first one is released, so a small message never overtakes a large one.

import type { Settle } from '../../base/async/waiting.ts'
import type { Links } from '../../network/links/links.ts'
import type { Parcel } from '../../network/links/parcel.ts'
import type { SessionEnd } from '../../network/links/session.ts'
import { HeldMessages } from './held-messages.ts'

export interface Outbound extends Parcel {
  /**
   * Lets a member fetch the body, and resolves with a short message that replaces this one in the present
   * session. Undefined, at once or later, if the member needs the whole message.
   */
  readonly shorten?: (to: string) => Promise<Parcel | undefined> | undefined
}

interface HeldForFetch {
  readonly message: Outbound
  readonly settle: Settle<void>
  isReady: boolean
  short: Parcel | undefined
}

export class Backlogs {
  readonly #links: Links
  readonly #backlogByName = new Map<string, HeldMessages<HeldForFetch>>()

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
    const refusal = this.#links.refusalFor(to) ?? this.#hold(to, message, settle)
    if (refusal !== undefined) settle.reject(refusal)
  }

  /** No process has received the held messages, so a new one may get them. */
  sessionEnded({ name, reason, error }: SessionEnd): void {
    const backlog = this.#backlogByName.get(name)
    if (backlog === undefined) return
    this.#backlogByName.delete(name)
    for (const held of backlog.all) {
      backlog.remove(held)
      if (reason === 'restarted') this.send(name, held.message, held.settle)
      else held.settle.reject(error)
    }
  }

  /** Returns the error that refuses the message, if there is no room. */
  #hold(to: string, message: Outbound, settle: Settle<void>): Error | undefined {
    const backlog =
      this.#backlogByName.get(to) ?? new HeldMessages<HeldForFetch>(this.#links.waitingFor(to))
    const held: HeldForFetch = { message, settle, isReady: false, short: undefined }
    const refusal = backlog.add(held)
    if (refusal !== undefined) return refusal
    const shortening = message.shorten?.(to)
    held.isReady = shortening === undefined
    this.#backlogByName.set(to, backlog)
    this.#release(to)
    void shortening?.then((short) => {
      held.isReady = true
      held.short = short
      this.#release(to)
    })
    return undefined
  }

  #release(to: string): void {
    const backlog = this.#backlogByName.get(to)
    if (backlog === undefined) return
    for (const held of backlog.all) {
      const { isReady, message, settle, short } = held
      if (!isReady) return
      backlog.remove(held)
      this.#links.send(to, short ?? message, settle, short === undefined ? 'member' : 'session')
    }
    this.#backlogByName.delete(to)
  }
}
