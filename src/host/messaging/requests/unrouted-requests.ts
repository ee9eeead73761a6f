// Holds the requests for which no member is known to have a handler. The news of one may be on its way,
// so they wait for a moment, and are routed again when a member changes.

import { HearsayError, type Millis } from '../../../core/index.ts'
import { COST_BYTES } from '../../base/budget.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { type MessageLimits, QueueSize } from '../../network/links/limits.ts'
import { ANNOUNCE_EVERY_MS } from './offers.ts'
import { bytesOf, type OpenRequest } from './open-request.ts'

const WAIT_MS = 2 * ANNOUNCE_EVERY_MS

export interface UnroutedRequestsParts {
  readonly clock: Clock
  readonly limits: MessageLimits
}

export class UnroutedRequests {
  readonly #clock: Clock
  readonly #route: (request: OpenRequest) => void
  readonly #alarm: Alarm
  readonly #waiting: QueueSize
  /** In the order of time. */
  readonly #untilMsByRequest = new Map<OpenRequest, Millis>()
  readonly #changed = new Set<string>()

  constructor({ clock, limits }: UnroutedRequestsParts, route: (request: OpenRequest) => void) {
    this.#clock = clock
    this.#route = route
    this.#alarm = clock.alarm(() => clock.soon(() => this.#expire()))
    this.#waiting = new QueueSize(limits, 'a member with their handler', COST_BYTES.call)
  }

  get size(): number {
    return this.#untilMsByRequest.size
  }

  add(request: OpenRequest): void {
    if (this.#untilMsByRequest.has(request)) return
    const refusal = this.#waiting.add(sizeOf(request))
    if (refusal !== undefined) return request.reject(refusal)
    const untilMs = this.#clock.now() + WAIT_MS
    if (this.size === 0) this.#alarm.set(untilMs)
    this.#untilMsByRequest.set(request, untilMs)
  }

  delete(request: OpenRequest): void {
    if (!this.#untilMsByRequest.delete(request)) return
    this.#waiting.remove(sizeOf(request))
    if (this.size === 0) this.#alarm.clear()
  }

  memberChanged(name: string): void {
    if (this.size === 0) return
    if (this.#changed.size === 0) this.#clock.soon(() => this.#routeAll())
    this.#changed.add(name)
  }

  close(error: Error): void {
    for (const request of this.#untilMsByRequest.keys()) request.reject(error)
  }

  /** A member that has changed gets another try. */
  #routeAll(): void {
    const changed = [...this.#changed]
    this.#changed.clear()
    for (const request of [...this.#untilMsByRequest.keys()]) {
      for (const name of request.tried ? changed : []) request.tried?.delete(name)
      if (!request.hasEnded) this.#route(request)
    }
  }

  #expire(): void {
    // After a pause of this process, the news has arrived in the same event loop iteration.
    if (this.#changed.size > 0) this.#routeAll()
    for (const [request, untilMs] of this.#untilMsByRequest) {
      if (untilMs > this.#clock.now()) return this.#alarm.set(untilMs)
      request.reject(noHandler(request))
    }
  }
}

const sizeOf = ({ content }: OpenRequest): number => (content ? bytesOf(content) : 0)

/** `namedError` adds the name, in a copy whose stack shows the caller. */
function noHandler({ target, lastError: cause }: OpenRequest): HearsayError {
  const tags = typeof target === 'string' ? undefined : target.tags
  const among = tags === undefined ? '' : ` with the tags ${JSON.stringify(tags)}`
  const text = `request: no reachable member${among} has a handler for it; call onRequest on one, or check members()`
  return new HearsayError('HEARSAY_NOT_TAKEN', text, { reason: 'no-listener', cause })
}
