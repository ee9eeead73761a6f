// Knows whether rows of a table may still be on their way to this node, and lets callers wait for them.
//
// A table is filling while its node joins, while the news of that join spreads among many members, and while
// some member has rows for it. These waits count in steps, so a process that loads code does not use them up.

import type { Millis } from '../../core/index.ts'
import { Condition } from '../async/condition.ts'
import { SteppedWait } from '../async/stepped-wait.ts'
import type { Clock } from '../base/clock.ts'
import { NEVER } from '../base/deadline.ts'
import type { Status } from './exchange.ts'
import { GOSSIP_MS } from './times.ts'

const STEP_MS = 50
/** No caller waits longer for rows. */
const WAIT_MS_MAX = 10_000

export class Filling {
  readonly #clock: Clock
  readonly #wait: SteppedWait
  readonly #announcing: SteppedWait
  /** The members from which rows are expected; false if one only passes on those of others. */
  readonly #isSourceByName = new Map<string, boolean>()
  /** Each table has one or two limits for its callers. */
  readonly #endByLimit = new Map<Millis, Condition>()
  #isJoining = false
  #isClosed = false
  #newUntilMs = NEVER

  constructor(clock: Clock) {
    this.#clock = clock
    const steps = { stepMs: STEP_MS, onStep: () => this.check() }
    this.#wait = new SteppedWait(clock, steps)
    this.#announcing = new SteppedWait(clock, steps)
  }

  get isOn(): boolean {
    return this.#isJoining || this.#announcing.isRunning || this.#isSourceByName.size > 0
  }

  /** Whether the table expects rows from each member that it learns of. */
  get isNew(): boolean {
    return this.#announcing.isRunning || this.#clock.now() < this.#newUntilMs
  }

  /** Whether it expects rows that their sender has kept itself. */
  get hasSources(): boolean {
    return [...this.#isSourceByName.values()].includes(true)
  }

  beginJoin(): void {
    this.#isJoining = true
    this.#wait.begin(WAIT_MS_MAX)
  }

  /** Members that this node does not ask may send rows for `announcingMs` from now. */
  joined(announcingMs: Millis): void {
    this.#isJoining = false
    this.#wait.begin(WAIT_MS_MAX)
    this.#announcing.begin(announcingMs)
    this.#newUntilMs = this.#clock.now() + GOSSIP_MS
  }

  expects(name: string): boolean {
    return this.#isSourceByName.has(name)
  }

  expect(name: string): void {
    if (!this.isOn && !this.#isClosed) this.#wait.begin(WAIT_MS_MAX)
    this.#isSourceByName.set(name, true)
  }

  /** Notes whether an expected member has further rows; undefined if it is gone. */
  noteProgress(name: string, status: Status | undefined): void {
    if (!this.expects(name)) return
    if (status?.isSending || status?.isReceiving)
      this.#isSourceByName.set(name, status.isSending === true)
    else this.forget(name)
  }

  forget(name: string): void {
    this.#isSourceByName.delete(name)
  }

  /** Resolves when the filling has ended, or has lasted this long. Undefined if that is so already. */
  ended(withinMs: Millis): Promise<void> | undefined {
    const isOver = () => !this.isOn || !this.#wait.isRunning || this.#wait.usedMs >= withinMs
    if (isOver()) return undefined
    // On a busy member, this caller would otherwise wait for several turns.
    this.#wait.hurry()
    const end = this.#endByLimit.get(withinMs) ?? new Condition(this.#clock, isOver)
    this.#endByLimit.set(withinMs, end)
    return end.until(NEVER)
  }

  /** Lets callers go on. Call it after `joined` and `forget`, once all expected members are noted. */
  check(): void {
    if (!this.isOn) this.#wait.stop()
    for (const end of this.#endByLimit.values()) end.check()
  }

  close(): void {
    this.#isClosed = true
    this.#wait.stop()
    this.#announcing.stop()
  }
}
