// Passes payloads from member to member. A holder sends a few copies of each, and refers further
// members to those that got one. So each payload spreads along a tree of members that were just alive.
//
// A fetch ends as fetched, referred or failed. A referral can overtake the copy that its relay is
// still receiving, so the relay answers only after its own request has ended. Invariant: a member
// waits only for one that had the payload or its event earlier, so the waits form no cycle. A restart
// breaks that order, so payload-fetcher.ts limits the waits at a young process.

import type { Millis } from '../../../core/index.ts'
import type { Message } from '../../api/messages-api.ts'
import type { Clock } from '../../base/clock.ts'
import { payloadBytes } from '../../base/payload.ts'
import { reasonOf } from '../../network/links/errors.ts'
import type { MessageLimits } from '../../network/links/limits.ts'
import type { Links } from '../../network/links/links.ts'
import type { Requests } from '../requests/requests.ts'
import { decodeReferral, encodeReferral, ID_LENGTH } from './payload-requests.ts'
import { SILENT_MS, unlessSilent } from './silence.ts'

/** After so many silent relays, the fault is probably in the network of this node. */
const SILENT_RELAYS_MAX = 4

export interface PayloadExchangeParts {
  readonly clock: Clock
  readonly limits: MessageLimits
  readonly links: Links
  readonly requests: Requests
  /** The other living members. */
  readonly others: () => readonly string[]
}

/** The differences between the payloads of events and those of messages. */
export interface PayloadKind {
  readonly request: string
  readonly timeoutMs: Millis
  /** Whether requests and answers pass a full queue. */
  readonly isControl: boolean
  /** Returns the same array for an id each time. */
  readonly get: (id: string) => Uint8Array | undefined
  /** Called before a copy goes to a member. */
  readonly onCopy?: (id: string, member: string) => void
  /** A fetch of this node that members may wait for without a referral. */
  readonly coming?: (id: string) => Promise<unknown> | undefined
}

interface Holder {
  readonly name: string
  /** The member that referred to it; empty for the first one. */
  readonly referrer: string
}

/** `referred`: the first member holds the payload, but none of its relays has sent it. */
export type FetchOutcome = 'fetched' | 'referred' | 'failed'

export class PayloadExchange {
  readonly #parts: PayloadExchangeParts
  readonly #kind: PayloadKind
  /** The members that got the last copies of each payload. */
  readonly #relaysByPayload = new WeakMap<Uint8Array, string[]>()
  /** The copies that went to leaves, which are no relays. */
  readonly #leafCopiesByPayload = new WeakMap<Uint8Array, number>()
  /** The open requests of this node, by the id followed by the name of the holder. */
  readonly #asking = new Map<string, Promise<unknown>>()

  constructor(parts: PayloadExchangeParts, kind: PayloadKind) {
    this.#parts = parts
    this.#kind = kind
    parts.requests.onFetch(kind.request, (message) => this.#serve(message), kind)
  }

  /**
   * Asks a member for a payload, and follows its referrals. Calls `keep` at most once, and before it resolves.
   * It passes over a relay that is silent for `silentMs`.
   */
  async fetch(
    id: string,
    from: string,
    keep: (payload: Uint8Array) => void,
    silentMs: Millis = SILENT_MS,
  ): Promise<FetchOutcome> {
    const holders: Holder[] = [{ name: from, referrer: '' }]
    const seen = new Set([from])
    let isOver = false
    let silent = 0
    const ask = async (holder: Holder) => {
      const answer = await this.#ask(id, holder)
      if (answer === undefined || isOver) return
      const relays = decodeReferral(id, answer)?.filter((name) => !seen.has(name))
      isOver = relays === undefined
      if (relays === undefined) return keep(answer)
      for (const name of relays) seen.add(name)
      holders.unshift(...relays.map((name) => ({ name, referrer: holder.name })))
    }
    for (let next = holders.shift(); next && silent < SILENT_RELAYS_MAX; next = holders.shift()) {
      const { name } = next
      const asking =
        name === from ? ask(next) : unlessSilent(this.#parts, { name, silentMs }, ask(next))
      this.#asking.set(id + name, asking)
      if ((await asking) === 'silent') silent++
      this.#asking.delete(id + name)
      if (isOver) return 'fetched'
    }
    isOver = true
    return seen.size > 1 ? 'referred' : 'failed'
  }

  /** Returns a payload for a member that follows no referral. */
  async copyFor(member: string, id: string): Promise<Uint8Array> {
    await this.#kind.coming?.(id)
    return this.#noteCopy(id, this.#held(id), member)
  }

  /** Half of the copies are left for members that reach no relay. A small cluster needs no relays. */
  get #relaysMax(): number {
    const { limits, others } = this.#parts
    const copies = limits.payloadCopies
    return others().length <= copies ? copies : Math.ceil(copies / 2)
  }

  async #serve({ from, text }: Message): Promise<Uint8Array> {
    const id = text.slice(0, ID_LENGTH)
    // A referrer has already sent us the payload, so these waits form no cycle.
    await (text === id ? this.#kind.coming?.(id) : this.#asking.get(text))
    const payload = this.#held(id)
    const relays = this.#relaysByPayload.get(payload) ?? []
    const copies = relays.length + (this.#leafCopiesByPayload.get(payload) ?? 0)
    const isSpent = relays.length > 0 && copies >= this.#relaysMax
    if (!isSpent || relays.includes(from)) return this.#noteCopy(id, payload, from)
    // Each referral begins with another relay, which balances the tree.
    relays.push(...relays.splice(0, 1))
    return encodeReferral(id, relays)
  }

  #held(id: string): Uint8Array {
    const payload = this.#kind.get(id)
    if (payload === undefined) throw new Error('it does not hold this payload')
    return payload
  }

  #noteCopy(id: string, payload: Uint8Array, member: string): Uint8Array {
    this.#kind.onCopy?.(id, member)
    if (this.#parts.links.isLeaf(member)) {
      this.#leafCopiesByPayload.set(payload, (this.#leafCopiesByPayload.get(payload) ?? 0) + 1)
      return payload
    }
    const relays = new Set(this.#relaysByPayload.get(payload)).add(member)
    this.#relaysByPayload.set(payload, [...relays].slice(-this.#parts.limits.payloadCopies))
    return payload
  }

  async #ask(id: string, { name, referrer }: Holder): Promise<Uint8Array | undefined> {
    const kind = this.#kind
    const ask = () =>
      this.#parts.requests.ask(name, kind.request, payloadBytes(id + referrer), kind)
    // The first request over an idle link may only reveal that its session has ended.
    const answer = await ask()
      .catch((error) => (reasonOf(error) === 'restarted' ? ask() : undefined))
      .catch(() => undefined)
    return answer?.payload
  }
}
