// Finds the members that cannot write their data folders, or that started from a damaged state file.

import { damageText, diskAdvice } from '../../host/state/disk.ts'
import type { Survey } from '../http/activity-shapes.ts'
import type { Finding } from '../http/shapes.ts'
import { listed, visible } from '../terminal/text.ts'
import { broken, good, note } from './findings.ts'

/** Returns one finding for each kind of failure, and one for the disks that work. A backup checks that one. */
export function checkDisks(survey: Survey, selfName: string): readonly Finding[] {
  // A long list is cut, and the commands of a backup look for the asked member in it.
  const members = survey.members.toSorted(
    (a, b) => Number(b.member === selfName) - Number(a.member === selfName),
  )
  const damaged = members.flatMap(({ member, disk }) =>
    disk?.damage === undefined ? [] : [`${visible(member)}, where ${damageText(disk.damage)}`],
  )
  // A backup of such a member must not replace an earlier one, so its disk is not called good.
  const judged = members.filter(
    ({ disk }) => disk?.damage === undefined || disk.failure !== undefined,
  )
  const namesWith = (failure: string | undefined) =>
    listed(
      judged
        .filter(({ disk }) => disk !== undefined && disk.failure === failure)
        .map(({ member }) => visible(member)),
    )
  const failures = new Set(judged.flatMap(({ disk }) => (disk === undefined ? [] : [disk.failure])))
  const findings = [...failures].map((failure) => {
    const names = namesWith(failure)
    if (failure === undefined) return good('disk', `the data folder is written on ${names}`)
    const message = `${names} cannot write the state to disk (${visible(failure)}): a restart or a backup there lacks all later writes`
    return broken('disk', message, `${diskAdvice(failure)}; its log has the error`)
  })
  if (damaged.length === 0) return findings
  const message = `the state file was damaged at the start of ${listed(damaged)}`
  return [...findings, note('disk', message, AFTER_DAMAGE)]
}

const AFTER_DAMAGE =
  'if values are missing, restore a backup; otherwise restart that member, which ends this note; its log says whether the file was kept as hearsay.state.damaged'
