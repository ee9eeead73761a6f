// Virtual time for code with promises. After each moment with events, the real event loop runs one
// turn, which continues all settled promises. So `await` inside a node, or inside the tested
// application, takes no virtual time.

import { HearsayError, type Millis } from '../../core/index.ts'
import { codeOf } from '../../host/base/thrown.ts'
import { show } from '../../host/index.ts'
import { Agenda } from '../../sim/network/index.ts'
import { realTurn } from './real-turn.ts'

/** Interval at which conditions are checked. */
const LOOK_EVERY_MS = 100
const MS_MAX = 365 * 24 * 3_600_000

export class VirtualTime {
  readonly agenda = new Agenda()
  /** Called when a call of the test begins or ceases to let time pass. */
  onChange = () => {}
  #isRunning = false
  #failure: Error | undefined

  get nowMs(): Millis {
    return this.agenda.nowMs
  }

  /** Whether a call of the test is letting time pass. */
  get isRunning(): boolean {
    return this.#isRunning
  }

  /** Lets `ms` pass. */
  async run(ms: Millis): Promise<void> {
    checkMs(ms)
    await this.#alone(() => this.#runTo(this.nowMs + ms))
  }

  /** Lets time pass until `isSo` returns true, checked every 100 ms; false after `withinMs`. */
  async runUntil(isSo: () => boolean, withinMs: Millis): Promise<boolean> {
    checkMs(withinMs)
    return await this.#alone(async () => {
      const endMs = this.nowMs + withinMs
      await realTurn()
      while (!answerOf(isSo)) {
        if (this.nowMs >= endMs) return false
        await this.#runTo(Math.min(endMs, this.nowMs + LOOK_EVERY_MS))
      }
      return true
    })
  }

  /** Lets time pass until the very moment at which a promise with a time limit of its own settles. */
  async runUntilSettled(promise: Promise<void>): Promise<void> {
    let isSettled = false
    void Promise.allSettled([promise]).then(() => {
      isSettled = true
    })
    await this.#alone(async () => {
      for (await realTurn(); !isSettled && this.#failure === undefined; await realTurn())
        this.agenda.runUntil(this.agenda.nextMs)
    })
    if (this.#failure !== undefined) throw this.#failure
    await promise
  }

  /** Runs `action` after `ms`. */
  after(ms: Millis, action: () => void): void {
    checkMs(ms)
    this.agenda.at(this.nowMs + ms, action)
  }

  /** Makes the present and all later calls that let time pass fail with this error. */
  fail(error: Error): void {
    this.#failure ??= error
  }

  async #runTo(endMs: Millis): Promise<void> {
    await realTurn()
    while (this.agenda.nextMs <= endMs) {
      this.agenda.runUntil(this.agenda.nextMs)
      await realTurn()
      if (this.#failure !== undefined) throw this.#failure
    }
    this.agenda.runUntil(endMs)
  }

  /** Two calls at once would both move the same clock. */
  async #alone<T>(action: () => Promise<T>): Promise<T> {
    if (this.#isRunning) {
      throw new HearsayError(
        'HEARSAY_CONFIG',
        'virtual time is already running: await the previous run, until or complete first',
      )
    }
    this.#isRunning = true
    this.onChange()
    try {
      return await action()
    } finally {
      this.#isRunning = false
      this.onChange()
    }
  }
}

/** Rejects async conditions: a promise counts as true, so the test could never fail. */
function answerOf(isSo: () => unknown): boolean {
  const answer = unlessNotReady(isSo)
  if (typeof answer === 'boolean') return answer
  const text = `a condition must return true or false, got ${show(answer)}; use complete() for a promise`
  throw new HearsayError('HEARSAY_CONFIG', text)
}

/** A condition that reads from a node which is still joining is not met yet. */
function unlessNotReady(isSo: () => unknown): unknown {
  try {
    return isSo()
  } catch (error) {
    if (codeOf(error) === 'HEARSAY_NOT_READY') return false
    throw error
  }
}

function checkMs(ms: unknown): void {
  if (typeof ms === 'number' && ms >= 0 && ms <= MS_MAX) return
  const text = `a time in ms from 0 to ${MS_MAX} (a year) expected, got ${show(ms)}`
  throw new HearsayError('HEARSAY_CONFIG', text)
}
