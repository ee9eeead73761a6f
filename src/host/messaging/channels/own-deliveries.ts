// Delivers a node's messages to its own listeners: after the call that sends one has returned, and
// before its caller continues from `await`.

import type { Listeners } from '../../base/async/listeners.ts'

/** A listener that sends to itself for ever lets the event loop run after so many rounds. */
const ROUNDS_PER_ITERATION = 2000

export class OwnDeliveries {
  readonly #listeners: Listeners
  #calls: (() => void)[] = []
  #rounds = 0

  constructor(listeners: Listeners) {
    this.#listeners = listeners
  }

  add(call: () => void): void {
    if (this.#calls.push(call) > 1) return
    if (this.#rounds === 0) this.#listeners.later(() => this.#beginIteration())
    if (++this.#rounds <= ROUNDS_PER_ITERATION) void Promise.resolve().then(() => this.#run())
  }

  #beginIteration(): void {
    this.#rounds = 0
    this.#run()
  }

  #run(): void {
    const calls = this.#calls
    this.#calls = []
    for (const call of calls) call()
  }
}
