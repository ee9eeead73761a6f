// Gives the state of the council to the parts that are built before it. A member that is cut off confirms no broadcast
// by itself, and one that lacks its voters asks through the store whether the others go on without it.

import { type Settle, wait } from './base/async/waiting.ts'
import type { Clock } from './base/clock.ts'
import type { Council } from './coordination/council/council.ts'
import { type CouncilState, lacksVoters } from './coordination/council/state.ts'
import type { Broadcasting } from './messaging/events/broadcasting.ts'
import type { Storage } from './state/storage/storage.ts'

/** The time for a review of the council, which may find that silent voters have exited, or break a tie. */
const REVIEW_MS = 3000

export interface CutOffParts {
  readonly broadcasting: Broadcasting
  readonly clock: Clock
  readonly council: Council
  readonly storage: Storage
}

export function followCouncil({ broadcasting, clock, council, storage }: CutOffParts): void {
  let review: PromiseWithResolvers<void> | undefined
  const voters = {
    areLacking: () => lacksVoters(council.state) || areAbsent(council.state),
    areMixed: () => council.isMixed,
    checkQuorum() {
      if (council.state.kind === 'forming') council.doubt()
      return council.state.kind === 'works'
    },
  }
  storage.votersChanged?.(voters)
  council.onState((state) => {
    storage.votersChanged?.(voters)
    if (!isReviewed(state)) return
    review?.resolve()
    review = undefined
  })
  broadcasting.isCutOff = async (group) => {
    if (!isReviewed(council.state)) {
      review ??= Promise.withResolvers()
      const { promise } = review
      const begin = ({ resolve }: Settle<void>) => void promise.then(resolve)
      await wait({ clock, waiting: { timeoutMs: REVIEW_MS }, group, begin })
    }
    return council.state.kind === 'cut-off'
  }
}

const areAbsent = ({ obstacle }: CouncilState) => obstacle?.kind === 'absent'

/** Members that are killed together look unreachable until a review has dialled them. */
const isReviewed = (state: CouncilState) => !lacksVoters(state) || areAbsent(state)
