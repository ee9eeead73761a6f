// Finds the members that cannot write their data folders, in the reports of the members.

import { diskAdvice } from '../../host/state/disk.ts'
import type { Survey } from '../http/activity-shapes.ts'
import type { Finding } from '../http/shapes.ts'
import { listed, visible } from '../terminal/text.ts'
import { broken, good } from './findings.ts'

/** Returns one finding for each kind of failure, and one for the disks that work. A backup checks that one. */
export function checkDisks(
  survey: Survey,
  own: { readonly name: string; readonly isFailing: boolean },
): readonly Finding[] {
  // A node of an earlier release in this process has only the metric.
  const members = survey.members.map(({ member, disk }) => ({
    member,
    disk: disk ?? (member === own.name && own.isFailing ? { failure: 'error' } : undefined),
  }))
  // A long list is cut, and the commands of a backup look for the asked member in it.
  members.sort((a, b) => Number(b.member === own.name) - Number(a.member === own.name))
  const namesWith = (failure: string | undefined) =>
    listed(
      members
        .filter(({ disk }) => disk !== undefined && disk.failure === failure)
        .map(({ member }) => visible(member)),
    )
  const failures = new Set(
    members.flatMap(({ disk }) => (disk === undefined ? [] : [disk.failure])),
  )
  return [...failures].map((failure) => {
    const names = namesWith(failure)
    if (failure === undefined) return good('disk', `the data folder is written on ${names}`)
    const message = `${names} cannot write the state to disk (${visible(failure)}): a restart or a backup there lacks all later writes`
    return broken('disk', message, `${diskAdvice(failure)}; its log has the error`)
  })
}
