// Holds a call back until this node has joined, and has learned its first term.
//
// Only the join counts against the limits of a call. A healthy cluster has its first term soon after, and no caller
// could shorten that wait. If no term comes, the call goes on under its own limits, and its error names the cause.

import type { Millis } from '../../../../core/index.ts'
import { remaining, type Settle, type WaitGroup, wait } from '../../../base/async/waiting.ts'
import { throwIfAborted } from '../../../base/signals.ts'
import { JOIN_MS } from '../../../messaging/messages/join-gate.ts'
import type { CoordinationHost } from '../../base/host.ts'
import { SETTLE_MS } from '../../base/times.ts'
import type { Council } from '../../council/council.ts'
import { type Call, isCrowded } from './call.ts'
import type { CallWait } from './call-wait.ts'
import { UNANSWERED, withReason } from './misses.ts'
import type { Reports } from './reports.ts'

/** A loop of locks that this node decides alone would never yield to the event loop. It does so after this time. */
const YIELD_AFTER_MS = 100
/** A seed that has just started waits `SETTLE_MS` to be found, and then founds the council. */
const FIRST_TERM_MS = 1.5 * SETTLE_MS

interface JoinWaitParts {
  readonly council: Council
  readonly host: CoordinationHost
  readonly reports: Reports
  pausesOf(call: Call): WaitGroup
}

export class JoinWait {
  readonly #parts: JoinWaitParts
  readonly #isReady: () => boolean
  readonly #awaitingTerm = new Set<() => void>()
  #firstAskedMs: Millis | undefined
  /** When the first lock of this iteration of the event loop was called. */
  #firstLockMs: Millis | undefined

  constructor(parts: JoinWaitParts, isReady: () => boolean) {
    const { council } = parts
    this.#parts = parts
    this.#isReady = isReady
    council.onChange(() => {
      if (council.term !== undefined) for (const resolve of this.#awaitingTerm) resolve()
    })
  }

  /** Resolves when the call may ask for its key. Undefined for a lock that may ask at once, which saves its promises. */
  await(wait: CallWait): Promise<void> | undefined {
    return wait.call.kind === 'lock' && this.#mayAskAtOnce(wait) ? undefined : this.#join(wait)
  }

  #mayAskAtOnce({ call, sinceMs }: CallWait): boolean {
    const { council, host } = this.#parts
    if (call.signal?.aborted || this.#parts.pausesOf(call).ended !== undefined) return false
    if (council.term === undefined || !this.#isReady()) return false
    if (this.#firstLockMs === undefined) host.clock.soon(() => (this.#firstLockMs = undefined))
    this.#firstLockMs ??= sinceMs
    return sinceMs < this.#firstLockMs + YIELD_AFTER_MS
  }

  async #join(wait: CallWait): Promise<void> {
    const { council, host, reports } = this.#parts
    const { call } = wait
    const { signal } = call
    const pauses = this.#parts.pausesOf(call)
    throwIfAborted(signal)
    pauses.throwIfEnded()
    try {
      await host.ready(hasOwnLimit(call) ? wait.rest() : { signal, timeoutMs: JOIN_MS })
    } catch (error) {
      throw withReason(error, call, UNANSWERED)
    }
    if (council.term === undefined && !isCrowded(call, host.roster)) {
      const limits = wait.rest()
      await this.#awaitTerm(call)
      wait.rest = remaining(host.clock, limits)
    }
    pauses.throwIfEnded()
    reports.checkStorage(call)
  }

  async #awaitTerm(call: Call): Promise<void> {
    const { council, host } = this.#parts
    this.#firstAskedMs ??= host.clock.now()
    council.doubt()
    await this.#termUntil(call, this.#firstAskedMs + SETTLE_MS)
    if ((council.state.obstacle?.kind ?? 'starting') === 'starting')
      await this.#termUntil(call, this.#firstAskedMs + FIRST_TERM_MS)
  }

  #termUntil(call: Call, atMs: Millis): Promise<unknown> | undefined {
    const { clock } = this.#parts.host
    const timeoutMs = atMs - clock.now()
    if (timeoutMs <= 0 || this.#parts.council.term !== undefined) return undefined
    const begin = ({ resolve }: Settle<void>) => {
      this.#awaitingTerm.add(resolve)
      return () => void this.#awaitingTerm.delete(resolve)
    }
    const group = this.#parts.pausesOf(call)
    return wait({ clock, waiting: { signal: call.signal, timeoutMs }, group, begin })
  }
}

/** A singleton waits without end. A try gets the default time for the join, since its limit of 0 means "unless taken". */
function hasOwnLimit({ isTry, kind, timeoutMs }: Call): boolean {
  return kind === 'singleton' || (timeoutMs !== undefined && !isTry)
}
