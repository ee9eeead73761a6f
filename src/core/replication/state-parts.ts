// What replicated state uses of the core. Each function receives the first of these types that is enough
// for it, so its signature says whether it can report, send or dial. None can change the member table.
// Also reads the clocks of state from these parts.

import type { Port } from '../kernel/port/parts.ts'
import type { ReplicationState } from './replication-state.ts'

/** The kernel's port with all data of state. Only the service itself receives it. */
export interface StateParts extends Port {
  readonly state: ReplicationState
}

type Some<Part extends keyof StateParts, Keys extends keyof StateParts[Part]> = Pick<
  StateParts[Part],
  Keys
>

/** For a function that decides. It cannot send, set a timer or emit an event. */
export interface StateFacts
  extends Pick<StateParts, 'config' | 'now' | 'started' | 'state' | 'wallOffsetMs'> {
  readonly members: Some<
    'members',
    | 'at'
    | 'canReach'
    | 'find'
    | 'fromSelf'
    | 'ownLeaves'
    | 'neighbours'
    | 'pick'
    | 'rows'
    | 'self'
    | 'size'
  >
  readonly departed: Some<'departed', 'find' | 'views'>
  readonly membership: Some<'membership', 'leaving'>
  readonly seeds: Some<'seeds', 'areConfigured' | 'targets' | 'wereSought'>
  readonly outbox: Some<'outbox', 'messageBytesMax'>
}

/** For a step on this node alone, such as a write: it emits events, logs and sets timers. */
export type LocalParts = StateFacts &
  Pick<StateParts, 'counters' | 'effects' | 'logGate' | 'random' | 'timers'>

/** For a step that sends packets. */
export type PacketParts = LocalParts & { readonly outbox: Some<'outbox', 'send'> }

/** For a step that may open a stream to fetch state. */
export type PullParts = PacketParts & Pick<StateParts, 'exchanges' | 'wire'>

/** The uncorrected wall clock of this machine. The disk uses it, since a new run has no correction yet. */
export function machineWallMs({ now, state }: StateFacts): number {
  return now + state.machineOffsetMs
}

/** The Unix time by which shared keys expire; see expiry-clock.ts. */
export function expiryClockMs({ now, state }: StateFacts): number {
  return now + (state.machineOffsetMs + state.expiryAheadMs)
}
