// Spans for locks: one for the wait, and a sibling from the grant until the release or the loss.
// Nothing here reads the signal of a lock, since `leave()` treats a section that has taken it differently.

import { type Context, context, type Span, SpanKind } from '@opentelemetry/api'
import type { Node } from '../../host/api/node-api.ts'
import type { LockOptions } from '../../host/api/once-api.ts'
import { ON_HOLD, type OnHold } from '../../host/reports/activity/tracing.ts'
import { withOption } from './options.ts'
import { end, fail, within } from './outcome.ts'
import { type NameOf, type Spans, subjectOf } from './spans.ts'

type Calls = Pick<Node, 'lock' | 'acquire'>

export function tracedLocks({ lock, acquire }: Calls, spans: Spans): Calls {
  const nameOf = spans.names()
  return {
    lock(key, section, options) {
      if (typeof section !== 'function') return lock(key, section, options)
      const call = new LockCall(spans, nameOf, key, options)
      const traced: typeof section = (run) => call.within(() => section(run))
      // `leave()` tells sections apart by their text.
      traced.toString = () => String(section)
      // The release comes before the error of the section, so the end of the call ends this hold.
      const onHold = () => {
        call.hold()
        return (loss?: Error) => loss && call.end(loss)
      }
      return lock(key, traced, withOption(options, ON_HOLD, onHold satisfies OnHold)).then(
        (value) => {
          call.end()
          return value
        },
        call.rethrow,
      )
    },

    acquire(key, options) {
      const call = new LockCall(spans, nameOf, key, options)
      const onHold: OnHold = () => {
        call.hold()
        return (loss) => call.end(loss)
      }
      return acquire(key, withOption(options, ON_HOLD, onHold)).catch(call.rethrow)
    },
  }
}

/** The spans of one call. Only one is open at a time. */
class LockCall {
  readonly #parent: Context = context.active()
  readonly #begin: (part: string) => Span
  #span: Span
  #isOpen = true
  #isTrying: boolean

  constructor(spans: Spans, nameOf: NameOf, key: unknown, options: LockOptions | undefined) {
    const subject = subjectOf(key)
    const name = nameOf(subject)
    this.#begin = (part) =>
      spans.begin(
        `lock ${part} ${name}`,
        SpanKind.INTERNAL,
        { 'hearsay.key': subject },
        this.#parent,
      )
    this.#isTrying = options?.timeoutMs === 0
    this.#span = this.#begin('wait')
  }

  hold(): void {
    end(this.#span)
    this.#isTrying = false
    this.#span = this.#begin('hold')
  }

  within<T>(section: () => T): T {
    return within(this.#span, this.#parent, section)
  }

  end(loss?: Error): void {
    if (!this.#close()) return
    if (loss === undefined) end(this.#span)
    else fail(this.#span, loss)
  }

  /** A refused try is an answer, as in the metrics. */
  readonly rethrow = (error: unknown): never => {
    if (!this.#close()) throw error
    const isRefused = this.#isTrying && Object(error).reason === 'busy'
    if (isRefused) end(this.#span.setAttribute('hearsay.error.reason', 'busy'))
    else fail(this.#span, error)
    throw error
  }

  /** Returns whether the span was still open. */
  #close(): boolean {
    const wasOpen = this.#isOpen
    this.#isOpen = false
    return wasOpen
  }
}
