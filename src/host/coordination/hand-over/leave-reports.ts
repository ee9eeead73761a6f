// Reports the progress of a leaving node to the members that wait for its rows, so that they need not poll it.
//
// The node is sending, only receiving rows that it will pass on, or done. Each change is reported, not only
// the last: two leavers that expect rows from each other would otherwise both wait for the other's end.

import { pauseMs } from '../../../core/base/waits.ts'
import { WaitGroup } from '../../base/async/waiting.ts'
import type { CoordinationHost } from '../base/host.ts'
import { PAUSE_MS_MAX } from '../base/times.ts'
import type { Status } from './exchange.ts'

type Host = Pick<CoordinationHost, 'clock' | 'paths' | 'tell'>
type Progress = Pick<Status, 'isSending' | 'isReceiving'>
type Stage = 'sending' | 'receiving' | 'done'

export class LeaveReports {
  readonly #host: Host
  readonly #request: string
  readonly #status: () => Progress
  /** The members that wait, each with the last stage that was sent to it. */
  readonly #stageByName = new Map<string, Stage>()
  /** The leavers for which this node waits. */
  readonly #waitByName = new Map<string, WaitGroup>()

  constructor(host: Host, request: string, status: () => Progress) {
    this.#host = host
    this.#request = request
    this.#status = status
  }

  /** The status for a member that asks for reports. */
  answer(name: string): object {
    const status = this.#status()
    this.#note(name, stageOf(status))
    return { willReport: this.#stageByName.has(name), ...status }
  }

  /** Waits until a leaver is done or forgotten. One that has crashed sends no report, so the wait is limited. */
  async wait(name: string, isDone: () => boolean): Promise<void> {
    const { clock, paths } = this.#host
    const wait = new WaitGroup(clock, () => isDone() || !this.#waitByName.has(name))
    this.#waitByName.set(name, wait)
    await wait.until(clock.now() + pauseMs(paths, PAUSE_MS_MAX))
    this.#waitByName.delete(name)
  }

  /** Ends the waits that are over, and reports a new stage of this node. */
  update(): void {
    for (const wait of this.#waitByName.values()) wait.check()
    if (this.#stageByName.size === 0) return
    const status = this.#status()
    const stage = stageOf(status)
    for (const [name, sent] of this.#stageByName) {
      if (sent === stage) continue
      this.#note(name, stage)
      this.#host.tell(name, this.#request, JSON.stringify({ isReport: true, ...status }))
    }
  }

  forget(name: string): void {
    const wait = this.#waitByName.get(name)
    this.#stageByName.delete(name)
    this.#waitByName.delete(name)
    wait?.check()
  }

  close(): void {
    for (const name of [...this.#stageByName.keys(), ...this.#waitByName.keys()]) this.forget(name)
  }

  #note(name: string, stage: Stage): void {
    if (stage === 'done') this.#stageByName.delete(name)
    else this.#stageByName.set(name, stage)
  }
}

function stageOf({ isSending, isReceiving }: Progress): Stage {
  if (isSending) return 'sending'
  return isReceiving ? 'receiving' : 'done'
}
