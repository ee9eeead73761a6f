// Knows whether rows of a table may still be on their way to this node, and lets callers wait for them.
//
// Rows are expected while this node joins, while the news of that join spreads among many members, and while
// some member says that it has more. These waits count in steps, so a process that loads code does not use them up.

import type { Millis } from '../../../core/index.ts'
import { SteppedWait } from '../../base/async/stepped-wait.ts'
import { WaitGroup } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { NEVER } from '../../base/deadline.ts'
import { GOSSIP_MS } from '../base/times.ts'
import type { Status } from './exchange.ts'

const STEP_MS = 50
/** No caller waits longer for rows. */
const WAIT_MS_MAX = 10_000

/** No further rows are expected from a member. Its status is undefined if it is gone. */
type OnEnd = (name: string, status: Status | undefined) => void

export class Arrivals {
  readonly #clock: Clock
  readonly #onProgress: () => void
  readonly #onEnd: OnEnd
  /** How long rows have been expected. */
  readonly #wait: SteppedWait
  /** Runs while the news of the join spreads. */
  readonly #announcing: SteppedWait
  /** The members from which rows are expected; false if one only passes on those of others. */
  readonly #isSourceByName = new Map<string, boolean>()
  /** Each table has one or two limits for its callers. */
  readonly #endByLimit = new Map<Millis, WaitGroup>()
  #isJoining = false
  #isClosed = false
  #newUntilMs = NEVER

  constructor(clock: Clock, onProgress: () => void, onEnd: OnEnd) {
    this.#clock = clock
    this.#onEnd = onEnd
    this.#onProgress = onProgress
    const steps = { stepMs: STEP_MS, onStep: () => this.#wakeCallers() }
    this.#wait = new SteppedWait(clock, steps)
    this.#announcing = new SteppedWait(clock, steps)
  }

  get isExpecting(): boolean {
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
  waitForUnasked(announcingMs: Millis): void {
    this.#wait.begin(WAIT_MS_MAX)
    this.#announcing.begin(announcingMs)
    this.#newUntilMs = this.#clock.now() + GOSSIP_MS
  }

  endJoin(): void {
    this.#isJoining = false
    this.#changed()
  }

  expects(name: string): boolean {
    return this.#isSourceByName.has(name)
  }

  expect(name: string): void {
    if (!this.isExpecting && !this.#isClosed) this.#wait.begin(WAIT_MS_MAX)
    this.#isSourceByName.set(name, true)
  }

  /** Notes whether an expected member has further rows; undefined if it is gone. */
  noteProgress(name: string, status: Status | undefined): void {
    if (!status?.isSending && !status?.isReceiving) return this.forget(name, status)
    if (this.expects(name)) this.#isSourceByName.set(name, status.isSending === true)
    this.#changed()
  }

  forget(name: string, status?: Status): void {
    this.#isSourceByName.delete(name)
    this.#onEnd(name, status)
    this.#changed()
  }

  /** Resolves when the expected rows have arrived, or have been expected for this long. Undefined if that is so already. */
  wait(withinMs: Millis): Promise<void> | undefined {
    const isOver = () => !this.isExpecting || !this.#wait.isRunning || this.#wait.usedMs >= withinMs
    if (isOver()) return undefined
    // On a busy member, this caller would otherwise wait for several turns.
    this.#wait.hurry()
    const end = this.#endByLimit.get(withinMs) ?? new WaitGroup(this.#clock, isOver)
    this.#endByLimit.set(withinMs, end)
    return end.until(NEVER)
  }

  close(): void {
    this.#isClosed = true
    this.#wait.stop()
    this.#announcing.stop()
    this.#changed()
  }

  #changed(): void {
    this.#wakeCallers()
    this.#onProgress()
  }

  #wakeCallers(): void {
    if (!this.isExpecting) this.#wait.stop()
    for (const end of this.#endByLimit.values()) end.check()
  }
}
