// What replicated state uses of the core. A function that only decides receives `StateFacts`, so it cannot
// send, set a timer or emit an event. Neither type has a way to change the member table.

import type { Parts } from '../parts.ts'

type Some<Part extends keyof Parts, Keys extends keyof Parts[Part]> = Pick<Parts[Part], Keys>

export interface StateFacts
  extends Pick<Parts, 'config' | 'now' | 'started' | 'state' | 'wallOffsetMs'> {
  readonly members: Some<
    'members',
    'at' | 'find' | 'neighbours' | 'pick' | 'rows' | 'self' | 'size'
  >
  readonly departed: Some<'departed', 'find' | 'views'>
  readonly membership: Some<'membership', 'leaving'>
  readonly seeds: Some<'seeds', 'areConfigured' | 'targets' | 'wereSought'>
}

export type StateParts = StateFacts &
  Pick<Parts, 'counters' | 'effects' | 'logGate' | 'outbox' | 'random' | 'timers'> &
  // For opening the stream of a pull.
  Pick<Parts, 'exchanges' | 'wire'>
