// Fetches the payloads that this node lacks. It first asks the members that are likely to hold one.
// If they fail, it asks one member after the other which of the missing payloads it holds. A silent
// member counts as failed, but its late answer is still taken.
//
// A payload is missing until it is fetched or given up, and is reported once if that takes long.
// Invariant: only the first copy that arrives is delivered. The announcement, a hand-over and the
// search may all ask for it at the same time.

import { type Millis, Random } from '../../../core/index.ts'
import { waitAtMost } from '../../base/async/waiting.ts'
import { type Budget, COST_BYTES } from '../../base/budget.ts'
import type { Alarm } from '../../base/clock.ts'
import type { MemberChange, Part } from '../../base/part.ts'
import { tableBudget } from '../../network/links/limits.ts'
import { PayloadExchange, type PayloadExchangeParts } from './payload-exchange.ts'
import { decodeIds, encodeIds, FETCH, FETCH_EVENT, HOLDS } from './payload-requests.ts'
import { KEPT_MS } from './payload-store.ts'
import { SILENT_MS, unlessSilent } from './silence.ts'

const FETCH_MS = 30_000
/** A second fetch of a payload waits so long for the first. */
const HEAD_START_MS = 250
/** A payload that is missing for this long is reported, as a small event is. The search goes on. */
const REPORT_MS = 30_000
/** The pause between two members grows from the first time to the second. */
const SEARCH_MS_MIN = 100
const SEARCH_MS_MAX = 5000
const SEARCH_GROWTH = 1.2

export interface PayloadFetcherParts extends PayloadExchangeParts {
  readonly get: (id: string) => Uint8Array | undefined
  readonly onFetched: (id: string, payload: Uint8Array) => void
  readonly onCopy: (id: string, member: string) => void
  /** Called with the number of announced events whose payloads did not come. */
  readonly onMissed: (count: number) => void
}

export interface FetchOptions {
  /** Called with the payload, also if the search finds it later. */
  readonly deliver?: (payload: Uint8Array) => void
  /** The next member is asked when one is silent for so long. */
  readonly silentMs?: Millis
}

interface Missing {
  readonly sinceMs: Millis
  readonly silentMs: Millis
  /** Undefined until the announcement has arrived. */
  deliver: FetchOptions['deliver']
  /** Other members may wait for it: it asks a member that had the event earlier, so the waits form no cycle. */
  firstAttempt: Promise<boolean> | undefined
  attempts: number
  isReported: boolean
}

export class PayloadFetcher implements Part {
  readonly #parts: PayloadFetcherParts
  readonly #budget: Budget
  readonly #missingById = new Map<string, Missing>()
  readonly #exchange: PayloadExchange
  readonly #alarm: Alarm
  readonly #random: Random
  readonly #startMs: Millis
  /** The members that this pass of the search has not asked yet. */
  #unasked: string[] = []
  #pauseMs = SEARCH_MS_MIN
  #searchAtMs = Number.POSITIVE_INFINITY

  constructor(parts: PayloadFetcherParts) {
    this.#parts = parts
    this.#startMs = parts.clock.now()
    this.#alarm = parts.clock.alarm(() => this.#search())
    this.#budget = tableBudget(parts.limits)
    this.#random = new Random(parts.clock.seed())
    this.#exchange = new PayloadExchange(parts, {
      request: FETCH_EVENT,
      timeoutMs: FETCH_MS,
      isControl: false,
      get: parts.get,
      onCopy: parts.onCopy,
      coming: (id) => this.#coming(id),
    })
    parts.requests.onFetch(FETCH, ({ from, text }) => this.#exchange.copyFor(from, text))
  }

  /** Asks these members one by one; resolves with whether the payload has come by then. */
  async fetch(
    id: string,
    from: readonly string[],
    { deliver, silentMs = SILENT_MS }: FetchOptions = {},
  ): Promise<boolean> {
    const missing = this.#missingById.get(id) ?? this.#add(id, silentMs)
    if (missing === undefined) {
      if (deliver !== undefined) this.#parts.onMissed(1)
      return false
    }
    missing.deliver ??= deliver
    // The announcement and a hand-over may ask for one payload at the same time.
    if (missing.firstAttempt !== undefined) {
      await waitAtMost(this.#parts.clock, { timeoutMs: HEAD_START_MS }, missing.firstAttempt)
      if (this.#parts.get(id) !== undefined) return true
    }
    for (const name of this.#reachable(from)) {
      const attempt = this.#attempt(id, missing, name)
      missing.firstAttempt ??= attempt
      if (await attempt) return true
    }
    this.#hurry()
    return false
  }

  /** A member that returns from a partition is the most likely holder. */
  memberChanged({ change, member }: MemberChange): void {
    if (change !== 'join' || this.#missingById.size === 0) return
    this.#unasked.push(member.name)
    this.#hurry()
  }

  close(): void {
    this.#alarm.clear()
    this.#missingById.clear()
  }

  /**
   * The fetch that another member may wait for. That member may have asked an earlier process of this
   * name, and then had the event before this one. So a young process limits the wait, which could be a cycle.
   */
  #coming(id: string): Promise<unknown> | undefined {
    const { clock } = this.#parts
    const attempt = this.#missingById.get(id)?.firstAttempt
    if (attempt === undefined || clock.now() >= this.#startMs + FETCH_MS) return attempt
    return waitAtMost(clock, { timeoutMs: SILENT_MS }, attempt)
  }

  #add(id: string, silentMs: Millis): Missing | undefined {
    const { clock, limits } = this.#parts
    const { size } = this.#missingById
    if (size >= limits.missingPayloads || this.#budget.isFull) return undefined
    const sinceMs = clock.now()
    const missing: Missing = {
      sinceMs,
      silentMs,
      deliver: undefined,
      firstAttempt: undefined,
      attempts: 0,
      isReported: false,
    }
    this.#missingById.set(id, missing)
    this.#budget.add(COST_BYTES.fetch)
    return missing
  }

  #remove(id: string): void {
    this.#missingById.delete(id)
    this.#budget.remove(COST_BYTES.fetch)
  }

  async #attempt(id: string, missing: Missing, name: string): Promise<boolean> {
    missing.attempts++
    await unlessSilent(
      this.#parts,
      { name, silentMs: missing.silentMs },
      this.#ask(id, missing, name),
    )
    missing.attempts--
    return this.#missingById.get(id) !== missing
  }

  async #ask(id: string, missing: Missing, name: string): Promise<void> {
    const { onFetched, requests } = this.#parts
    const isMissing = () => this.#missingById.get(id) === missing
    const keep = (payload: Uint8Array) => {
      if (!isMissing()) return
      this.#remove(id)
      onFetched(id, payload)
      missing.deliver?.(payload)
    }
    const needsCopy = (await this.#exchange.fetch(id, name, keep, missing.silentMs)) === 'referred'
    if (needsCopy && isMissing()) {
      const answer = await requests
        .ask(name, FETCH, encodeIds([id]), { timeoutMs: FETCH_MS })
        .catch(() => undefined)
      if (answer !== undefined) keep(answer.payload)
    }
  }

  #reachable(names: readonly string[]): string[] {
    return names.filter((name) => this.#parts.links.canConnect(name))
  }

  #hurry(): void {
    this.#pauseMs = SEARCH_MS_MIN
    this.#planSearch()
  }

  #planSearch(): void {
    const atMs = this.#parts.clock.now() + this.#pauseMs
    if (this.#missingById.size === 0 || atMs >= this.#searchAtMs) return
    this.#searchAtMs = atMs
    this.#alarm.set(atMs)
  }

  #search(): void {
    this.#searchAtMs = Number.POSITIVE_INFINITY
    this.#reportOverdue()
    const ids = [...this.#missingById]
      .filter(([, { attempts }]) => attempts === 0)
      .map(([id]) => id)
    const name = ids.length > 0 ? this.#nextMember() : undefined
    if (name !== undefined) void this.#fetchHeld(name, ids)
    this.#pauseMs = Math.min(this.#pauseMs * SEARCH_GROWTH, SEARCH_MS_MAX)
    this.#planSearch()
  }

  #nextMember(): string | undefined {
    if (this.#unasked.length === 0) {
      this.#unasked = this.#reachable(this.#parts.others())
      this.#random.shuffle(this.#unasked)
    }
    return this.#unasked.pop()
  }

  async #fetchHeld(name: string, ids: readonly string[]): Promise<void> {
    const answer = await this.#parts.requests
      .ask(name, HOLDS, encodeIds(ids), {})
      .catch(() => undefined)
    for (const id of decodeIds(answer?.text ?? '')) {
      const missing = this.#missingById.get(id)
      if (missing?.attempts === 0) void this.#attempt(id, missing, name)
    }
  }

  /** Reported payloads are given up when no member keeps them any more, or when new ones need the room. */
  #reportOverdue(): void {
    const { clock, limits, onMissed } = this.#parts
    const nowMs = clock.now()
    let count = 0
    for (const [id, missing] of this.#missingById) {
      const ageMs = nowMs - missing.sinceMs
      if (ageMs < REPORT_MS) break
      if (missing.deliver !== undefined && !missing.isReported) {
        missing.isReported = true
        count++
      }
      const isCrowded = 2 * this.#missingById.size > limits.missingPayloads || this.#budget.isFull
      if (missing.attempts === 0 && (ageMs >= KEPT_MS || isCrowded)) this.#remove(id)
    }
    if (count > 0) onMissed(count)
  }
}
