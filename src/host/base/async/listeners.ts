// Calls the listeners of the application, one event loop iteration after the packet that caused the call and in the
// order of events. If a listener throws or returns a rejected promise, the error is reported, and
// the others are still called.

import type { Clock } from '../clock.ts'
import { OpenListeners } from './open-listeners.ts'
import { PacedQueue } from './paced-queue.ts'

export interface ListenersParts {
  readonly clock: Clock
  /** Receives the error of a listener, and the subject that it listens to. */
  readonly onError: (error: unknown, subject: string) => void
  /** Keeps the async context in which a listener was registered. By default, none is kept. */
  readonly bindContext?: BindContext | undefined
}

export type BindContext = <T, R>(listener: (value: T) => R) => (value: T) => R

/** The method of a node that counts and logs the error of a callback, for adapters. */
export const REPORT_ERROR: unique symbol = Symbol.for('hearsay.report-error')

/** A queue of calls for the next iteration. */
export class Listeners {
  readonly #parts: ListenersParts
  readonly #calls: PacedQueue

  constructor(parts: ListenersParts) {
    this.#parts = parts
    this.#calls = new PacedQueue(parts.clock)
    OpenListeners.of(parts.clock).queues.push(this.#calls)
  }

  /** Binds a listener to the present async context, and reports its errors. */
  bind<T>(subject: string, listener: (value: T) => void, onThrow?: () => void): (value: T) => void {
    const { bindContext, clock, onError } = this.#parts
    const report = (error: unknown) => {
      onThrow?.()
      onError(error, subject)
    }
    const call = caught(listener, report, clock)
    return bindContext?.(call) ?? call
  }

  /** Makes a call in the next iteration, or later in a long burst. */
  later(call: () => void): void {
    this.#calls.add(call)
  }
}

/**
 * Returns a function that calls the listener, and reports its errors. It returns a promise, which never rejects,
 * if the listener goes on. With the clock of a node, that node counts the listener until then.
 */
export function caught<T>(
  listener: (value: T) => void,
  report: (error: unknown) => void,
  clock?: Clock,
) {
  const open = clock && OpenListeners.of(clock)
  // The stack of its errors is cut at this name (`log-text.ts`).
  return function hearsayCallsListener(value: T): Promise<void> | undefined {
    try {
      const leaveCalls = open?.leaveCalls
      const result: unknown = listener(value)
      if (!isThenable(result)) return undefined
      const endCall = open?.meter.beginCall()
      const endWork = open?.leaveCalls === leaveCalls ? open?.begin() : undefined
      const end = () => {
        endCall?.()
        endWork?.()
      }
      return Promise.resolve(result).then(end, (error) => {
        end()
        report(error)
      })
    } catch (error) {
      return void report(error)
    }
  }
}

/** Reports it if the result of a callback is a promise that rejects. An unhandled rejection would end the process. */
export function catchRejection(result: unknown, report: (error: unknown) => void): void {
  if (isThenable(result)) Promise.resolve(result).catch(report)
}

/** Whether a value is a promise, of any realm or library. */
export function isThenable(value: unknown): value is object {
  return typeof value === 'object' && value !== null && 'then' in value
}
