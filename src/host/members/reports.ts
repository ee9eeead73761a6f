// Converts the answers of members about their views and about an event to reports for users. Hops
// are not counted on the way. They follow from each member's record of which member sent it the
// event first.

import type { Receipt, Status, ViewAnswer } from '../../core/index.ts'
import type { CoverageReport, ViewReport } from '../api/node-api.ts'
import type { OutcomeOf } from '../base/async/commands.ts'
import { statusText } from './snapshots.ts'

export interface OwnView {
  readonly name: string
  readonly checksum: number
  readonly alive: number
  /** Members that are alive and do not speak hearsay. */
  readonly cannotSay: readonly string[]
}

/** Groups of members with the same view, the largest first. */
export function viewReport(own: OwnView, outcome: OutcomeOf<'views'>): ViewReport {
  const groups = new Map<number, { members: string[]; alive: number }>()
  groups.set(own.checksum, { members: [own.name], alive: own.alive })
  for (const answer of outcome.answers) {
    if (answer.name === own.name) continue
    const group = groups.get(answer.checksum)
    if (group === undefined)
      groups.set(answer.checksum, { members: [answer.name], alive: answer.alive })
    else group.members.push(answer.name)
  }
  return {
    self: { name: own.name, checksum: checksumText(own.checksum) },
    groups: [...groups]
      .map(([checksum, group]) => ({ checksum: checksumText(checksum), ...group }))
      .sort((a, b) => b.members.length - a.members.length),
    disagreements: outcome.answers.flatMap(disagreementsOf),
    silent: outcome.silent,
    cannotSay: own.cannotSay,
  }
}

function disagreementsOf({ name: at, differs }: ViewAnswer): ViewReport['disagreements'] {
  return differs.map(({ name: about, ours, theirs }) => ({
    at,
    about,
    ours: beliefText(ours),
    theirs: beliefText(theirs),
  }))
}

const beliefText = (belief: Status | 'unknown') =>
  belief === 'unknown' ? belief : statusText(belief)

const checksumText = (checksum: number) => checksum.toString(16).padStart(8, '0')

/** The members that received an event, in the order of time. */
export function coverageReport(
  id: string,
  cannotSay: readonly string[],
  { answers, missing, silent }: OutcomeOf<'coverage'>,
): CoverageReport {
  const hopsOf = hopCounter(answers)
  const heard = answers
    .map(({ name, from, wallMs }) => ({ name, from, atMs: wallMs, hops: hopsOf(name) }))
    .sort((a, b) => a.atMs - b.atMs)
  return { id, heard, missing, silent, cannotSay }
}

/**
 * Counts the steps back along the records to the origin; undefined if a record is missing or they
 * form a circle.
 */
export function hopCounter(answers: readonly Receipt[]): (name: string) => number | undefined {
  const fromByName = new Map(answers.map(({ name, from }) => [name, from]))
  return (name) => {
    let at = name
    for (let hops = 0; hops <= answers.length; hops++) {
      const from = fromByName.get(at)
      if (from === undefined) return undefined
      if (from === '') return hops
      at = from
    }
    return undefined
  }
}
