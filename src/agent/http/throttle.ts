// Runs one task at a time, and rests after it for as long as it took. So everything else in this
// process, gossip above all, keeps at least half of the time.

/** The longest rest, after a task that took very long. */
const REST_MS_MAX = 1000

export class Throttle {
  readonly #nowMs: () => number
  readonly #waiting: (() => void)[] = []
  #isBusy = false

  /** `nowMs` is a monotonic clock. */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Runs the task at once if no other runs or rests, else after those that wait already. */
  take(task: () => void): void {
    if (this.#isBusy) this.#waiting.push(task)
    else this.#run(task)
  }

  #run(task: () => void): void {
    this.#isBusy = true
    const startedMs = this.#nowMs()
    task()
    // By then the promises that the task started have run too, so their time counts.
    setImmediate(() => {
      const spentMs = this.#nowMs() - startedMs
      if (spentMs < 1) this.#next()
      else setTimeout(() => this.#next(), Math.min(REST_MS_MAX, spentMs))
    })
  }

  #next(): void {
    const task = this.#waiting.shift()
    if (task === undefined) this.#isBusy = false
    else this.#run(task)
  }
}
