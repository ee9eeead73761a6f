// Events that do not fit into a packet. A small event announces them, and each member fetches the
// payload from a member that holds it. So the author need not send a copy to each member.
//
// An event of this node waits for room, is stored, and is then announced. Invariant: its payload is
// stored before any member learns its id. The author may leave before others have fetched it, so a
// leaving node hands its recent payloads over. A receiver that is leaving too says so, and the next
// member is asked.

import type { Millis } from '../../../core/index.ts'
import type { Message } from '../../api/messages-api.ts'
import type { Settle } from '../../base/async/waiting.ts'
import { COST_BYTES } from '../../base/budget.ts'
import type { Alarm } from '../../base/clock.ts'
import { Emitter } from '../../base/emitter.ts'
import { payloadBytes, payloadText } from '../../base/payload.ts'
import { QueueSize } from '../../network/links/limits.ts'
import { PayloadCopies } from './payload-copies.ts'
import { PayloadFetcher, type PayloadFetcherParts } from './payload-fetcher.ts'
import { handOver } from './payload-hand-over.ts'
import { decodeIds, encodeIds, HOLDS, ID_LENGTH, idSource, KEEP } from './payload-requests.ts'
import { PayloadStore } from './payload-store.ts'
import { AWAITED_SILENT_MS } from './silence.ts'

/** The name of the small event. */
export const LARGE_EVENT = 'hearsay:large'
/** A leaving node hands over the payloads that it got within this time. */
const RECENT_MS = 60_000

export interface LargeEvent {
  readonly name: string
  readonly payload: Uint8Array
}

export type LargeEventsParts = Omit<
  PayloadFetcherParts,
  'get' | 'onCopy' | 'onFetched' | 'onMissed'
>

export class LargeEvents {
  readonly fetcher: PayloadFetcher
  readonly copies: PayloadCopies
  /** The payloads of so many announced events did not come. */
  readonly missed = new Emitter<[count: number]>()
  readonly #parts: LargeEventsParts
  /** Two stores, so that the events of others never displace a payload that only this node has. */
  readonly #own: PayloadStore
  readonly #fetched: PayloadStore
  /** Events of this node that wait for room in its store. */
  readonly #waiting = new Set<LargeEvent & Settle<Uint8Array>>()
  readonly #waitingSize: QueueSize
  readonly #foundById = new Map<string, (payload: Uint8Array) => void>()
  readonly #alarm: Alarm
  /** The payloads that this node must still hand over. Undefined until it leaves. */
  #unsaved: Set<string> | undefined
  #isHandingOver = false
  readonly #nextId: () => string
  #closed: Error | undefined

  constructor(parts: LargeEventsParts) {
    const { clock, limits, requests } = parts
    this.#parts = parts
    this.#own = new PayloadStore(clock, limits.payloadBytes)
    this.#fetched = new PayloadStore(clock, limits.payloadBytes)
    this.copies = new PayloadCopies(parts)
    this.fetcher = new PayloadFetcher({
      ...parts,
      onCopy: this.copies.noteCopy,
      onMissed: this.missed.emit,
      get: (id) => this.#get(id),
      onFetched: (id, payload) => {
        this.#fetched.add(id, payload)
        this.#foundById.get(id)?.(payload)
      },
    })
    this.#waitingSize = new QueueSize(
      limits,
      'members to fetch earlier large events',
      COST_BYTES.call,
    )
    this.#alarm = clock.alarm(() => this.#storeWaiting())
    this.#nextId = idSource(clock)
    requests.onFetch(HOLDS, async ({ text }) =>
      encodeIds(decodeIds(text).filter((id) => this.#get(id))),
    )
    requests.onFetch(KEEP, (message) => this.#keep(message))
  }

  /** Keeps a payload for others as soon as there is room. Resolves with the payload of the small event. */
  announce({ name, payload }: LargeEvent): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const refusal = this.#closed ?? this.#waitingSize.add(payload.length)
      if (refusal !== undefined) return reject(refusal)
      this.#waiting.add({ name, payload, resolve, reject })
      if (this.#waiting.size === 1) this.#storeWaiting()
    })
  }

  /** Resolves with whether a second member holds the payload that a small event announces, if there is one. */
  awaitCopy(announced: Uint8Array, timeoutMs: Millis): Promise<boolean> {
    return this.copies.awaitCopy(payloadText(announced).slice(0, ID_LENGTH), timeoutMs)
  }

  /** Calls `deliver` with the event that a small one announces. The members `from` are likely to hold it. */
  receive(
    announced: Uint8Array,
    from: readonly string[],
    deliver: (event: LargeEvent) => void,
  ): void {
    const text = payloadText(announced)
    const id = text.slice(0, ID_LENGTH)
    if (id.length < ID_LENGTH) return
    // Listeners get a copy, so that they cannot change the payload for other members.
    const found = (payload: Uint8Array) =>
      deliver({ name: text.slice(ID_LENGTH), payload: payload.slice() })
    const payload = this.#get(id)
    if (payload === undefined) void this.fetcher.fetch(id, from, { deliver: found })
    else found(payload)
  }

  /** The same for a caller that reports a missing payload itself, and does not change it. Returns a function that ends the wait. */
  await(
    announced: Uint8Array,
    from: readonly string[],
    found: (payload: Uint8Array) => void,
  ): (() => void) | undefined {
    const id = payloadText(announced)
    const payload = this.#get(id)
    if (payload !== undefined) return void found(payload)
    if (id.length !== ID_LENGTH) return undefined
    this.#foundById.set(id, found)
    void this.fetcher.fetch(id, from, { silentMs: AWAITED_SILENT_MS })
    return () => void this.#foundById.delete(id)
  }

  /** Hands recent payloads over to a member that stays. Returns how many are left; call it until there are none. */
  drain(): number {
    const fromMs = this.#parts.clock.now() - RECENT_MS
    this.#unsaved ??= new Set([...this.#own.idsSince(fromMs), ...this.#fetched.idsSince(fromMs)])
    if (this.#unsaved.size > 0 && !this.#isHandingOver) void this.#handOver(this.#unsaved)
    return this.#unsaved.size
  }

  close(error: Error): void {
    this.#closed = error
    this.#alarm.clear()
    for (const { reject } of this.#waiting) reject(error)
    this.#waiting.clear()
    this.copies.close(error)
    for (const part of [this.fetcher, this.#own, this.#fetched]) part.close()
  }

  async #handOver(unsaved: Set<string>): Promise<void> {
    const ids = [...unsaved]
    const held = ids.filter((id) => this.#get(id))
    this.#isHandingOver = true
    if (await handOver(this.#parts, held)) for (const id of ids) unsaved.delete(id)
    this.#isHandingOver = false
  }

  #get(id: string): Uint8Array | undefined {
    return this.#own.get(id) ?? this.#fetched.get(id)
  }

  #storeWaiting(): void {
    for (const event of this.#waiting) {
      const againMs = this.#own.makeRoom(event.payload.length)
      if (againMs !== undefined) return this.#alarm.set(againMs)
      const id = this.#nextId()
      this.#waiting.delete(event)
      this.#waitingSize.remove(event.payload.length)
      this.#own.add(id, event.payload)
      this.#unsaved?.add(id)
      event.resolve(payloadBytes(`${id}${event.name}`))
    }
  }

  get #isLeaving(): boolean {
    return this.#unsaved !== undefined
  }

  /** Fetches the payloads of a leaving member, and answers whether this node stays. */
  async #keep({ from, text }: Message): Promise<Uint8Array> {
    const lacking = decodeIds(text).filter((id) => !this.#get(id))
    const fetched = await Promise.all(lacking.map((id) => this.fetcher.fetch(id, [from])))
    if (fetched.includes(false)) throw new Error('it could not fetch all payloads')
    return payloadBytes(!this.#isLeaving)
  }
}
