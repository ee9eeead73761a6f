// S6: a member that has left stays so until it starts again. Other members are checked only while
// the name is in its first run: later, delayed packets of an earlier run may revive it for a while.

import type { AddressKey } from '../../core/index.ts'
import type { Observation, Transition } from '../observation.ts'
import type { Checker } from './checker.ts'

interface ProcessRun {
  readonly isFirst: boolean
  hasLeft: boolean
}

export class LeftStaysLeft implements Checker {
  readonly id = 'S6'
  readonly statement = 'a member that has left stays so until it starts again'
  #nameByObserver = new Map<string, string>()
  #lastRunByName = new Map<string, ProcessRun>()
  /** By observer and subject: the subject's address when it left. */
  #addressLeft = new Map<string, AddressKey | undefined>()

  observe(observation: Observation): string | undefined {
    if (observation.kind === 'started') {
      const { name } = observation.config
      this.#nameByObserver.set(observation.observer, name)
      this.#lastRunByName.set(name, { isFirst: !this.#lastRunByName.has(name), hasLeft: false })
    }
    if (observation.kind !== 'transition') return undefined
    const isSelf = this.#nameByObserver.get(observation.observer) === observation.subject
    if (isSelf) return this.#judgeOwn(observation)
    return this.#judgeOther(observation.observer, observation)
  }

  #judgeOwn({ subject, from, to }: Transition): string | undefined {
    const run = this.#lastRunByName.get(subject)
    if (run !== undefined && to === 'left') run.hasLeft = true
    return from === 'left' && to === 'alive'
      ? 'it considers itself alive again after it left'
      : undefined
  }

  #judgeOther(observer: string, { subject, from, to, incarnation, row }: Transition) {
    const key = `${observer} ${subject}`
    const addressLeft = this.#addressLeft.get(key)
    this.#addressLeft.delete(key)
    if (to === 'left') this.#addressLeft.set(key, row?.address.key)
    const run = this.#lastRunByName.get(subject)
    if (from !== 'left' || to !== 'alive' || run?.isFirst !== true || !run.hasLeft) {
      return undefined
    }
    if (row?.address.key !== addressLeft) return undefined
    return `${subject} is alive again at ${incarnation}, but has not started again since it left`
  }
}
