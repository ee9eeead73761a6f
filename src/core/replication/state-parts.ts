// What a function of replicated state receives. It takes the first of these types that is enough, so
// its signature says whether it can report, send or dial. The type's argument names the groups of data
// that it and its callees use; a file calls a longer list `Uses`. None can change the member table.

import type { Port } from '../kernel/port/parts.ts'
import type { FieldsOf, Group, ReplicationState, StateTask } from './replication-state.ts'

/** The kernel's port with all data of state. Only the service itself receives it. */
export interface StateParts extends Port {
  readonly state: ReplicationState
  /** Runs the code of a timer. */
  readonly runTask: (task: StateTask) => void
}

type Some<Part extends keyof StateParts, Keys extends keyof StateParts[Part]> = Pick<
  StateParts[Part],
  Keys
>

interface KernelFacts extends Pick<StateParts, 'config' | 'now' | 'started' | 'wallOffsetMs'> {
  readonly members: Some<
    'members',
    | 'at'
    | 'canReach'
    | 'find'
    | 'fromSelf'
    | 'ownLeaves'
    | 'livingCount'
    | 'plainCount'
    | 'neighbours'
    | 'pick'
    | 'rows'
    | 'self'
    | 'size'
  >
  readonly awareness: Some<'awareness', 'answerLagMs' | 'graceMs' | 'patienceMs' | 'usualLagMs'>
  readonly departed: Some<'departed', 'find' | 'views'>
  readonly joinFlood: Some<'joinFlood', 'isSpreading' | 'isUnderWay' | 'treeUntilMs'>
  readonly membership: Some<'membership', 'leaving'>
  readonly seeds: Some<'seeds', 'areConfigured' | 'targets' | 'wereSought'>
  readonly outbox: Some<'outbox', 'addressee' | 'limit' | 'messageBytesMax'>
}

/** For a function that decides. It cannot send, set a timer or emit an event. */
export type StateFacts<G extends Group = never> = KernelFacts & { readonly state: FieldsOf<G> }

/** For a step on this node alone, such as a write: it emits events, logs and sets timers. */
export type LocalParts<G extends Group = never> = StateFacts<G> &
  Pick<StateParts, 'counters' | 'effects' | 'logGate' | 'random' | 'runTask' | 'timers'>

/** For a step that sends packets. */
export type PacketParts<G extends Group = never> = LocalParts<G> & {
  readonly outbox: Some<'outbox', 'send'>
}

/** For a step that may open a stream to fetch state. */
export type PullParts<G extends Group = never> = PacketParts<G> &
  Pick<StateParts, 'exchanges' | 'obstacles' | 'wire'>

/** The uncorrected wall clock of this machine. The disk uses it, since a new run has no correction yet. */
export function machineWallMs({ now, state }: StateFacts<'time'>): number {
  return now + state.machineOffsetMs
}

/** The Unix time by which shared keys expire; see wall-clock.ts. */
export function expiryClockMs({ now, state }: StateFacts<'time'>): number {
  return now + (state.machineOffsetMs + state.expiryAheadMs)
}
