// Shows the voters, and finds the members at which their council cannot decide or that differ in `splitBrain`.

import { votersOf } from '../activity/summary.ts'
import type { Survey } from '../http/activity-shapes.ts'
import type { Finding } from '../http/shapes.ts'
import { listed, visible } from '../terminal/text.ts'
import { broken, good, warning } from './findings.ts'

const SPLIT_FIX =
  'set it on all members or on none, agents included (--split-brain allow); in a partition, one such member can give a lock a second holder'

const shown = (names: readonly string[]) =>
  listed(
    names.map((name) => visible(name)),
    5,
  )

export function checkCouncil(survey: Survey, selfName: string): readonly Finding[] {
  const reports = survey.members.flatMap(({ member, council }) =>
    council ? { member, ...council } : [],
  )
  const own = reports.find(({ member }) => member === selfName)
  const blocked = reports.filter(({ obstacle }) => obstacle !== undefined)
  const obstacle = own?.obstacle ?? blocked[0]?.obstacle
  const voters = votersOf(survey, selfName)
  const named = voters.length > 0 ? `voters: ${shown(voters)}` : 'no voters yet'
  const findings: Finding[] = []
  if (obstacle !== undefined) {
    const where = shown(blocked.map(({ member }) => member))
    const message = `the council cannot decide, so locks and jobs wait on ${where} (${named})`
    findings.push(broken('council', message, visible(obstacle.text, 4000)))
  } else if (voters.length > 0) findings.push(good('council', named))
  const allowing = reports.flatMap(({ member, allowsSplit }) => (allowsSplit ? member : []))
  if (allowing.length > 0 && allowing.length < reports.length) {
    const message = `only some members have splitBrain: 'allow': ${shown(allowing)}`
    findings.push(warning('split-brain', message, SPLIT_FIX))
  }
  return findings
}
