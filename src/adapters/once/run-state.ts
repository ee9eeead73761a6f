// The state machine of one scheduled run on this member. `next` is pure, and run-driver.ts carries out its steps.
// docs/internals/scheduled-runs.md follows a run through them, and has their table.
//
// Each planned time has a job key. One member gets it and runs the job; the others wait for the same key.
// Invariant: a run that has ended *finishes* its key, which ends all waits. So a waiting member that gets the key
// knows that the run was cut off. It repeats the run, or with `takeOver: false` reports the loss.

import { HearsayError, type Millis } from '../../core/index.ts'
import { codeOf } from '../../host/base/thrown.ts'
import type { Role } from '../../host/coordination/schedules/hold.ts'
import type { RunStatus } from '../../host/coordination/schedules/run-notes.ts'
import type { Failure } from './job-node.ts'

export type Step =
  // Without the key.
  | { readonly step: 'compare' | 'ask' | 'watch' | 'wait' | 'pause' }
  | { readonly step: 'end'; readonly isOver: boolean; readonly failure?: Failure | undefined }
  // With the key.
  | { readonly step: 'read-note' | 'count-start' | 'check-lease' | 'claim-interval' }
  | { readonly step: 'repeat' | 'run' | 'retry' | 'skip' }
  | { readonly step: 'report-loss'; readonly cause: LossCause }
  | { readonly step: 'decline'; readonly failure?: Failure }
  // Returning the key.
  | { readonly step: 'finish' | 'release'; readonly failure?: Failure | undefined }
  | { readonly step: 'pass' | 'withdraw' | 'requeue' }

export type LossCause = 'no-take-over' | 'keeps-failing' | 'unscheduled'

interface Noted {
  readonly kind: 'noted'
  readonly status: RunStatus
  readonly candidate: Candidate
  /** A finished run would still have its key: the tick is recent, and the council has lost no keys since. */
  readonly trustsKey: boolean
}

export type RunEvent =
  | { readonly kind: 'granted' }
  /** This member has the key, and must not react: its job was stopped, or it may have missed the end of the run. */
  | { readonly kind: 'unfit' }
  | Noted
  /** The step has completed; or its interval or the key of `noOverlap` was not to be had. */
  | { readonly kind: 'done' | 'refused' | 'interrupted' }
  /** The job may not begin, since its key is lost or the node leaves. */
  | { readonly kind: 'revoked' }
  /** The step has thrown, and the job has not: its error is a result. */
  | { readonly kind: 'threw'; readonly error: unknown; readonly isAborted: boolean }
  /** The call of `once` has ended. `isCancelled`: a late tick of this member now attends to the run instead. */
  | { readonly kind: 'returned' }
  | { readonly kind: 'rejected'; readonly error: unknown; readonly isCancelled: boolean }

export interface RunState {
  readonly at: Step
  /** `runs` during the first try of a tick. Any other role waits for the key of a run that may have been cut off. */
  readonly role: Role
  readonly takeOver: boolean
  readonly hasInterval: boolean
  /** Whether the job may have begun before, on any member. */
  readonly isRepeat: boolean
  /** The run's starts at this member's last turn, how often it has passed its turn since, and for how long. */
  readonly starts: number
  readonly passes: number
  readonly pauseMs: Millis
}

/**
 * No member knows who else waits for the key. So a worse candidate for the repeat first passes some turns to better
 * ones. A pause must stay below a minute, the time by which the key of a finished run outlasts its note.
 */
const PASSES = {
  /** Its scheduler has fired, so it has the arguments for the job. */
  ticked: { count: 0, pauseMs: 0 },
  /** It got the job after the planned time. */
  'started-later': { count: 1, pauseMs: 2000 },
  /** It had the job at the planned time and got no tick, so it does not schedule the job, and never repeats it. */
  'not-ticked': { count: 6, pauseMs: 30_000 },
} as const
export type Candidate = keyof typeof PASSES

const CRASH_REPEATS_MAX = 3
/** Also bounds a job whose failure makes the application call `leave()`. */
const REPEATS_MAX = 100
/** A wait rejects with these codes when this node stops. */
export const STOP_CODES: readonly unknown[] = ['HEARSAY_LEFT', 'HEARSAY_CLOSED']
const TOO_LATE =
  'this tick, or the decision on it, came so late that its run, or ten later ones, have begun elsewhere; check the load of this member, and compare the clocks'

export function firstState(role: Role, takeOver: boolean, hasInterval: boolean): RunState {
  const at: Step = { step: role === 'runs' ? 'compare' : 'watch' }
  return { at, role, takeOver, hasInterval, isRepeat: false, starts: 0, passes: 0, pauseMs: 0 }
}

export function next(state: RunState, event: RunEvent): RunState {
  const isFirstTry = state.role === 'runs'
  const to = (at: Step, changes?: Partial<RunState>) => Object.assign({}, state, changes, { at })
  switch (event.kind) {
    case 'granted':
      // A tick also finds the key free if the run was cut off before.
      return to({ step: 'read-note' })
    case 'unfit':
      return to({ step: 'withdraw' })
    case 'noted':
      return afterNote(state, event)
    case 'revoked':
      return to({ step: 'decline' })
    case 'done':
      if (state.at.step !== 'decline') return to({ step: stepAfter(state) })
      if (!isFirstTry && state.at.failure === undefined) return to({ step: 'pass' })
      return to({ step: 'release', failure: state.at.failure })
    case 'refused':
      return to({ step: stepAfterRefusal(state) })
    case 'interrupted':
      return to({ step: isFirstTry ? 'release' : 'requeue' })
    case 'threw': {
      // A further key was refused, as on a leaving node, or croner's `protect` threw. The job has not begun.
      // After a leave or a failed repeat, another member gets its turn. Otherwise the tick is over.
      const failure = { error: event.error }
      const leavesItToOthers = !isFirstTry || (event.isAborted && state.at.step !== 'skip')
      return to({ step: leavesItToOthers ? 'decline' : 'finish', failure })
    }
    case 'returned':
      // The key was taken, or this member has given it back. Either way, it now waits like any other member.
      if (state.at.step === 'ask' || state.at.step === 'release')
        return to({ step: 'watch' }, { role: 'waits', starts: 0, passes: 0 })
      if (state.at.step === 'pass') return to({ step: 'pause' })
      // After `wait`, `requeue` or `finish`, the key is finished. After `withdraw`, the run may still be open.
      return to({ step: 'end', isOver: state.at.step !== 'withdraw' })
    case 'rejected':
      return to(endAfterRejection(state, event.error, event.isCancelled))
  }
}

/** The step that follows one that has completed. */
function stepAfter({ at, role, hasInterval, isRepeat }: RunState) {
  switch (at.step) {
    case 'compare':
      return 'ask'
    case 'watch':
    case 'pause':
      return 'wait'
    case 'count-start':
      return 'check-lease'
    case 'check-lease':
      if (isRepeat) return 'repeat'
      return role === 'runs' && hasInterval ? 'claim-interval' : 'run'
    case 'claim-interval':
    case 'repeat':
    case 'retry':
      return 'run'
    default: // `run`, `skip` and `report-loss`
      return 'finish'
  }
}

function stepAfterRefusal({ at, role }: RunState) {
  if (at.step === 'claim-interval') return 'finish'
  // `run` lacks the key of `noOverlap`. A repeat waits for that, and is refused when the run in its way finishes.
  return role === 'runs' ? 'skip' : 'retry'
}

/** `isOver` closes the note of the run. While that is open, any member may find the run, and wait for it again. */
function endAfterRejection(state: RunState, error: unknown, isCancelled: boolean): Step {
  // The run has ended on another member, with an error.
  if (codeOf(error) === 'HEARSAY_JOB_FAILED') return { step: 'end', isOver: true }
  // No decision, as without a quorum. Another member may still run this tick.
  if (state.role === 'runs') return { step: 'end', isOver: false, failure: { error } }
  if (isCancelled || STOP_CODES.includes(codeOf(error))) return { step: 'end', isOver: false }
  // `once` gives up after three interrupted repeats here. The counts in the note limit any further ones.
  return { step: 'end', isOver: false, failure: { error } }
}

function afterNote(state: RunState, { status, candidate, trustsKey }: Noted): RunState {
  // The seats may lack its end after a stall.
  if (status.isOver) return { ...state, at: { step: 'finish' } }
  const seemsNew = state.role === 'runs' && status.runner === undefined
  // The free key shows that no run has finished. One may have been cut off, which only `takeOver` may repeat.
  const mayHaveRun = status.mayHaveRun && !(trustsKey && state.takeOver)
  // A tick of a slow clock looks punctual. Later runs prove nothing then, since their clock may have been far ahead.
  if ((seemsNew && mayHaveRun) || (state.role === 'runs' && status.hasRun)) {
    const error = new HearsayError('HEARSAY_TIMEOUT', TOO_LATE, { reason: 'busy' })
    return { ...state, at: { step: 'finish', failure: { error } } }
  }
  // The run has ended behind a partition that outlasted its key. Only the history has that end.
  if (status.hasRun) return { ...state, at: { step: 'finish' } }
  // A member that has waited cannot trust a note without starts: its replicas may have ended with the runner.
  const isUnbegun =
    status.starts === status.declined && (state.role === 'runs' || status.starts > 0)
  const isRepeat = !isUnbegun || status.starts > 1
  if (state.takeOver || isUnbegun) return takeTurn({ ...state, isRepeat }, status, candidate)
  return { ...state, at: { step: 'report-loss', cause: 'no-take-over' } }
}

/** Whether the member that has the key starts the job, passes its turn, or gives the run up. */
function takeTurn(state: RunState, { starts, leaves }: RunStatus, candidate: Candidate): RunState {
  if (starts - leaves > CRASH_REPEATS_MAX || starts > REPEATS_MAX)
    return { ...state, at: { step: 'report-loss', cause: 'keeps-failing' } }
  // After another member's start, better candidates may be waiting again.
  const passes = starts === state.starts ? state.passes : 0
  const { count, pauseMs } = PASSES[candidate]
  if (passes < count) return { ...state, starts, passes: passes + 1, pauseMs, at: { step: 'pass' } }
  if (candidate === 'not-ticked')
    return { ...state, at: { step: 'report-loss', cause: 'unscheduled' } }
  return { ...state, starts, passes, at: { step: 'count-start' } }
}
