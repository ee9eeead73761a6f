// Asks several members at once to confirm that a run has its key, and counts their answers.

import type { BallotParts } from './ballot.ts'
import type { Slot } from './slots.ts'

export interface Confirmation {
  /** The quorum has confirmed; without one, each member that was asked. */
  readonly isEnough: boolean
  /** Other runs that members have for the key. */
  readonly rivals: readonly Slot[]
}

/** Resolves as soon as enough members have confirmed, else when all have answered or failed. */
export function confirm(parts: Omit<BallotParts, 'withdraw'>): Promise<Confirmation> {
  const { ask, members, needed, slot } = parts
  const rivals: Slot[] = []
  let { size } = parts
  let confirmed = 0
  return new Promise((resolve) => {
    const asked = members.map(async (member) => {
      const vote = await ask(member)
      size = Math.max(size, vote.size)
      if (vote.slot?.run === slot.run) confirmed++
      else if (vote.slot !== null) rivals.push(vote.slot)
      if (confirmed >= (needed(size) ?? members.length)) resolve({ isEnough: true, rivals })
    })
    void Promise.allSettled(asked).then(() => resolve({ isEnough: false, rivals }))
  })
}
