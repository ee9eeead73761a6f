// The state machine of one scheduled run on this member. `next` is pure, and run-driver.ts carries out its steps.
// docs/internals/scheduled-runs.md follows a run through them, and has their table.
//
// Each planned time has a job key. One member gets it and runs the job; the others wait for the same key.
// A run that has ended *finishes* its key, which ends all waits. A member that gets the key instead reads in the
// votes what has become of the run. It repeats one that was cut off, or with `takeOver: false` reports the loss.

import { HearsayError, type Millis } from '../../core/index.ts'
import { codeOf } from '../../host/base/thrown.ts'
import type { RunRow } from '../../host/coordination/schedules/job-record.ts'
import type { RunStatus } from '../../host/coordination/schedules/run-claim.ts'
import type { Failure } from './job-node.ts'

/** `runs`: the run begins here. `waits`: this member saw it begin elsewhere. `found`: it has it only from the job's record. */
export type Role = 'runs' | 'waits' | 'found'

export type Step =
  // Without the key.
  | { readonly step: 'compare' | 'ask' | 'watch' | 'wait' | 'pause' }
  | { readonly step: 'end'; readonly isOver: boolean; readonly failure?: Failure | undefined }
  // With the key.
  | { readonly step: 'count-start' | 'check-lease' | 'claim-interval' }
  | { readonly step: 'announce' | 'run' | 'retry' | 'skip' | 'report-missed' }
  | { readonly step: 'report-loss'; readonly cause: LossCause }
  | { readonly step: 'decline'; readonly failure?: Failure }
  // Returning the key.
  | { readonly step: 'finish' | 'release'; readonly failure?: Failure | undefined }
  | { readonly step: 'pass' | 'withdraw' | 'requeue' | 'forget' }

export type LossCause = 'no-take-over' | 'keeps-failing' | 'unscheduled'

interface Granted extends RunStatus {
  readonly kind: 'granted'
  readonly candidate: Candidate
  /** A finished run would still have its key, unless the council has lost it. */
  readonly isRecent: boolean
  /** No roll call has founded the council since the tick, so it has lost nothing. */
  readonly isSameCouncil: boolean
  readonly mayMakeUp: boolean
}

export type RunEvent =
  | Granted
  /** This member has the key, and must not react, since its job was stopped. */
  | { readonly kind: 'unfit' }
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
  /** `cut-off`: the last attempt may have begun. `repeat`: only an earlier one has. `missed`: no member could start it in time. */
  readonly past: 'none' | 'missed' | 'repeat' | 'cut-off'
  /** The run's starts at this member's last turn, how often it has passed its turn since, and for how long. */
  readonly starts: number
  readonly passes: number
  readonly pauseMs: Millis
}

/** No member knows who else waits for the key. So a worse candidate for the repeat first passes some turns to better ones. */
const PASSES = {
  /** Its scheduler has fired, so it has the arguments for the job. */
  ticked: { count: 0, pauseMs: 0 },
  /** It got the job after the planned time, or could not start it then. */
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
  return { at, role, takeOver, hasInterval, past: 'none', starts: 0, passes: 0, pauseMs: 0 }
}

export function next(state: RunState, event: RunEvent): RunState {
  const isFirstTry = state.role === 'runs'
  const to = (at: Step, changes?: Partial<RunState>) => Object.assign({}, state, changes, { at })
  switch (event.kind) {
    case 'granted':
      return afterGrant(state, event)
    case 'unfit':
      return to({ step: 'withdraw' })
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
      return to({ step: 'end', isOver: state.at.step !== 'withdraw' && state.at.step !== 'forget' })
    case 'rejected':
      return to(endAfterRejection(state, event.error, event.isCancelled))
  }
}

/** The step that follows one that has completed. */
function stepAfter({ at, role, hasInterval, past }: RunState) {
  switch (at.step) {
    case 'compare':
      return 'ask'
    case 'watch':
    case 'pause':
      return 'wait'
    case 'count-start':
      return 'check-lease'
    case 'check-lease':
      if (past !== 'none') return 'announce'
      return role === 'runs' && hasInterval ? 'claim-interval' : 'run'
    case 'claim-interval':
    case 'announce':
    case 'retry':
      return 'run'
    default: // `run`, `skip`, `report-loss` and `report-missed`
      return 'finish'
  }
}

function stepAfterRefusal({ at, role }: RunState) {
  if (at.step === 'claim-interval') return 'finish'
  // `run` lacks the key of `noOverlap`. A repeat waits for that, and is refused when the run in its way finishes.
  return role === 'runs' ? 'skip' : 'retry'
}

/** `isOver`: the key is finished. Otherwise this member may find the run in the record, and wait for it again. */
function endAfterRejection(state: RunState, error: unknown, isCancelled: boolean): Step {
  // The run has ended on another member, with an error.
  if (codeOf(error) === 'HEARSAY_JOB_FAILED') return { step: 'end', isOver: true }
  // No decision, as without a quorum. Another member may still run this tick.
  if (state.role === 'runs') return { step: 'end', isOver: false, failure: { error } }
  if (isCancelled || STOP_CODES.includes(codeOf(error))) return { step: 'end', isOver: false }
  // `once` gives up after three interrupted repeats here. The counts in the record limit any further ones.
  return { step: 'end', isOver: false, failure: { error } }
}

function afterGrant(state: RunState, granted: Granted): RunState {
  const { latest, mayBeDropped, isRecent, isSameCouncil } = granted
  const isFirstTry = state.role === 'runs'
  // A tick of a slow clock looks punctual. Later runs prove nothing then, since their clock may have been far ahead.
  const mayBeOver = latest ? latest.isOver : mayBeDropped && !(isRecent && isSameCouncil)
  if (mayBeOver) {
    const error = new HearsayError('HEARSAY_TIMEOUT', TOO_LATE, { reason: 'busy' })
    return { ...state, at: { step: 'finish', failure: isFirstTry ? { error } : undefined } }
  }
  // The record drops only runs that are over.
  if (!latest && state.role === 'found') return { ...state, at: { step: 'withdraw' } }
  if (!latest && !isFirstTry && !isRecent) return { ...state, at: { step: 'forget' } }
  const past = pastOf(granted, isFirstTry)
  if (past === 'missed' && !granted.mayMakeUp) return { ...state, at: { step: 'report-missed' } }
  if (past === 'cut-off' && !state.takeOver)
    return { ...state, at: { step: 'report-loss', cause: 'no-take-over' } }
  return takeTurn({ ...state, past }, latest, granted.candidate)
}

function pastOf({ latest, isSameCouncil }: Granted, isFirstTry: boolean): RunState['past'] {
  // The holder that this member has waited for may have ended together with the seats that had its start.
  if (latest === undefined) return isFirstTry || isSameCouncil ? 'none' : 'cut-off'
  if (latest.result === 'due') return isFirstTry ? 'none' : 'missed'
  if (latest.result !== 'declined') return 'cut-off'
  return latest.attempt > 1 ? 'repeat' : 'none'
}

/** Whether the member that has the key starts the job, passes its turn, or gives the run up. */
function takeTurn(state: RunState, latest: RunRow | undefined, candidate: Candidate): RunState {
  const { attempt: starts = 0, leaves = 0 } = latest ?? {}
  if (starts - leaves > CRASH_REPEATS_MAX || starts > REPEATS_MAX)
    return { ...state, at: { step: 'report-loss', cause: 'keeps-failing' } }
  // After another member's start, better candidates may be waiting again.
  const passes = starts === state.starts ? state.passes : 0
  const { count, pauseMs } = PASSES[candidate]
  if (passes < count) return { ...state, starts, passes: passes + 1, pauseMs, at: { step: 'pass' } }
  if (candidate === 'not-ticked' && state.past === 'missed')
    return { ...state, at: { step: 'report-missed' } }
  if (candidate === 'not-ticked')
    return { ...state, at: { step: 'report-loss', cause: 'unscheduled' } }
  return { ...state, starts, passes, at: { step: 'count-start' } }
}
