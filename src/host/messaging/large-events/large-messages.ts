// The payloads of large messages to many members. The sender asks each member to fetch the payload,
// and then sends it the message with an id in its place. `messages/backlogs.ts` keeps the order meanwhile.
//
// For each member, a payload is offered, prefetched and then restored. Invariant: the short message
// goes only to the session that has confirmed the fetch. A process that restarts in between would
// otherwise get an id without a payload. After a failed fetch, the member gets the whole message.

import { concat } from '../../../core/index.ts'
import type { Message } from '../../api/messages-api.ts'
import type { Logger } from '../../api/node-api.ts'
import { payloadBytes } from '../../base/payload.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import { reasonOf } from '../../network/links/errors.ts'
import { QueueSize } from '../../network/links/limits.ts'
import { NO_BYTES, PAYLOAD_BYTES_MAX, type Parcel } from '../../network/links/parcel.ts'
import type { Session } from '../../network/links/session.ts'
import type { Outbound } from '../messages/backlogs.ts'
import { type Envelope, encodeEnvelope, KIND } from '../messages/envelope.ts'
import { PayloadExchange, type PayloadExchangeParts } from './payload-exchange.ts'
import { FETCH_MESSAGE, idSource, PREFETCH } from './payload-requests.ts'
import { PayloadStore } from './payload-store.ts'

/** How long a relay keeps a payload for others. */
const RELAYED_MS = 30_000
/** A full queue needs minutes on a slow network. The end of a session reveals faults much sooner. */
const FETCH_MS = 300_000
const PREFETCH_MS = 2 * FETCH_MS
const NO_RELAY =
  'this member got a large message from no relay, so it needs its own copy; check TCP between members'

export interface LargeMessagesParts extends PayloadExchangeParts {
  readonly logger: Logger
}

/** The payloads that wait for their messages from one member. */
interface Prefetched {
  readonly payloadById: Map<string, Uint8Array>
  readonly size: QueueSize
}

/** A payload of this node, with the number of members that are fetching it. */
interface Offer {
  readonly id: string
  readonly payload: Uint8Array
  fetching: number
}

export class LargeMessages {
  readonly #parts: LargeMessagesParts
  readonly #exchange: PayloadExchange
  readonly #offerById = new Map<string, Offer>()
  readonly #relayed: PayloadStore
  readonly #prefetchedBySession = new WeakMap<Session, Prefetched>()
  readonly #nextId: () => string

  constructor(parts: LargeMessagesParts) {
    const { clock, limits, requests } = parts
    this.#parts = parts
    this.#nextId = idSource(clock)
    this.#relayed = new PayloadStore(clock, limits.payloadBytes, RELAYED_MS)
    // Each of these requests belongs to a message that already counts in the queue of its sender.
    this.#exchange = new PayloadExchange(parts, {
      request: FETCH_MESSAGE,
      timeoutMs: FETCH_MS,
      isControl: true,
      get: (id) => this.#offerById.get(id)?.payload ?? this.#relayed.get(id),
    })
    requests.onFetch(PREFETCH, (message) => this.#prefetch(message), { isControl: true })
  }

  /** Lets members relay the payload of a message, if it is large and has many receivers. */
  spread(message: Parcel, isReceiver: (member: string) => boolean = () => true): Outbound {
    const { limits, others } = this.#parts
    const { head, body } = message
    if (body.length < limits.relayedBytes || body.length > PAYLOAD_BYTES_MAX) return message
    if (others().filter(isReceiver).length <= limits.payloadCopies) return message
    // Copies are counted by array, and the application may send the same one again.
    const offer = { id: this.#nextId(), payload: body.subarray(), fetching: 0 }
    const short = encodeEnvelope({ kind: KIND.prefetched, name: offer.id, payload: head })
    const shorten = (to: string) => this.#offer(to, offer, short)
    return { head, body, shorten }
  }

  /** Puts a message together again. It is a copy, so listeners cannot change the payload for other members. */
  restore({ name: id, payload: head }: Required<Envelope>, from: string): Uint8Array | undefined {
    const { payloadById, size } = this.#prefetchedFrom(from)
    const payload = payloadById.get(id)
    if (payload === undefined) return undefined
    payloadById.delete(id)
    size.remove(payload.length)
    return concat(head, payload)
  }

  close(): void {
    this.#relayed.close()
  }

  async #offer(to: string, offer: Offer, short: Parcel): Promise<Parcel | undefined> {
    const options = { timeoutMs: PREFETCH_MS, isControl: true }
    this.#offerById.set(offer.id, offer)
    offer.fetching++
    const answer = await this.#parts.requests
      .ask(to, PREFETCH, payloadBytes(offer.id), options)
      .catch((error) => (reasonOf(error) === 'failed' ? this.#warnOfNoRelay(to) : undefined))
    if (--offer.fetching === 0) this.#offerById.delete(offer.id)
    return answer && short
  }

  #warnOfNoRelay(member: string): undefined {
    warnEachMinute(this.#parts, { member }, NO_RELAY)
  }

  async #prefetch({ from, text: id }: Message): Promise<Uint8Array> {
    const { payloadById, size } = this.#prefetchedFrom(from)
    await this.#exchange.fetch(id, from, (payload) => {
      if (this.#relayed.get(id) === undefined) this.#relayed.add(id, payload)
      if (size.add(payload.length) === undefined) payloadById.set(id, payload)
    })
    if (!payloadById.has(id)) throw new Error('it could not fetch the payload')
    return NO_BYTES
  }

  #prefetchedFrom(member: string): Prefetched {
    const { limits, links } = this.#parts
    const session = links.sessionWith(member)
    const prefetched = this.#prefetchedBySession.get(session) ?? {
      payloadById: new Map(),
      // They end with their session, and the heap holds little of them.
      size: new QueueSize({ ...limits, faults: undefined }, member, 0),
    }
    this.#prefetchedBySession.set(session, prefetched)
    return prefetched
  }
}
