// Describes a run in words, in the same way on every page.

import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { counted } from '../plurals.ts'

/** `23 of 1000 know`, or `700 of 700 living nodes know` once a node has crashed. */
export function reachText(run: TracedRun, steps: number): string {
  const { alive, knowing } = run.livingAfter(steps)
  return `${knowing} of ${alive < run.nodes ? counted(alive, 'living node') : alive} know`
}

/** `22 sends in a row`. */
export function sendsText(steps: number): string {
  return `${counted(steps, 'send')} in a row`
}

/** Says when all living nodes know, and when the sending stops if that is later. */
export function outcomeText(run: TracedRun): string {
  const { allKnowAfter, rounds } = run
  const end = `after ${counted(rounds, 'round')}`
  if (run.lists.isCut && allKnowAfter === undefined) return `Not all know ${end}.`
  if (allKnowAfter === undefined) return `Sending stops ${end}, before all know.`
  const toAll = run.roundOf(allKnowAfter)
  const all = `All know after ${counted(toAll, 'round')}`
  return toAll === rounds || run.lists.isCut ? `${all}.` : `${all}, and sending stops ${end}.`
}

/** Says when a node crashes, in a sentence about `subject`; undefined if it never does. */
export function crashText(run: TracedRun, node: number, subject: string): string | undefined {
  const at = run.lists.crashedAt[node] ?? -1
  if (at === -1) return undefined
  if (at === 0) return `${subject} is down from the start.`
  if (at <= run.steps) return `${subject} is down after ${sendsText(at)}.`
  return `${subject} would crash after ${sendsText(at)}, but the run ends earlier.`
}
