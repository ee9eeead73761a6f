// Remembers the last report of each member. A member that blocks gives no report, but may still hold
// its locks and run its jobs, so the pages keep its rows and mark them as silent.

import type { Survey } from '../../agent/http/activity-shapes.ts'
import { spanText } from '../case/case-summary.ts'
import { browserNowMs } from '../clock.ts'
import { nowMs, present } from '../dashboard/cluster.ts'

type Report = Survey['members'][number]

/** A long block looks like a failure, so a failed member keeps its rows until its report has this age. */
const FAILED_KEPT_MS = 30_000

const lastByMember = new Map<string, { readonly report: Report; readonly atMs: number }>()

/** A survey whose `members` also has the last reports of those that did not answer it. */
export interface Heard extends Survey {
  /** When each of these older reports arrived, by the clock of the browser. */
  readonly heardMsByMember: ReadonlyMap<string, number>
}

/** Notes the reports of a survey that has just arrived, and adds the older ones. */
export function withLastHeard(survey: Survey): Heard {
  const arrivalMs = browserNowMs()
  for (const report of survey.members) lastByMember.set(report.member, { report, atMs: arrivalMs })
  const answered = new Set(survey.members.map(({ member }) => member))
  const listed = new Set(present.peek().map(({ name }) => name))
  const members = [...survey.members]
  const heardMsByMember = new Map<string, number>()
  for (const [name, { report, atMs }] of lastByMember) {
    if (answered.has(name)) continue
    if (listed.has(name) && (survey.silent.includes(name) || arrivalMs - atMs < FAILED_KEPT_MS)) {
      members.push(stillHeld(report, survey))
      heardMsByMember.set(name, atMs)
    } else lastByMember.delete(name)
  }
  return { ...survey, members, heardMsByMember }
}

/** Leaves out of an old report its waiting calls, and the keys that a member which answers has now. */
function stillHeld(old: Report, { members }: Survey): Report {
  const heldBy = ({ locks }: Report) => locks.filter(({ heldMs }) => heldMs !== undefined)
  const held = new Set(members.flatMap(heldBy).map(({ name }) => name))
  const runs = new Set(members.flatMap(({ running }) => running).map(({ kind, key }) => kind + key))
  return {
    ...old,
    locks: heldBy(old)
      .filter(({ name }) => !held.has(name))
      .map((lock) => ({ ...lock, waiting: 0, waitMs: 0 })),
    running: old.running.filter(({ kind, key }) => !runs.has(kind + key)),
  }
}

/** `bob (silent, last report 8.0 s ago)`; undefined for a member that has answered. */
export function silentText({ heardMsByMember }: Heard, member: string): string | undefined {
  const atMs = heardMsByMember.get(member)
  if (atMs === undefined) return undefined
  return `${member} (silent, last report ${spanText(nowMs.value - atMs)} ago)`
}
