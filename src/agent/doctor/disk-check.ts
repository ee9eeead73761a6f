// Finds the members that cannot write their data folders or their store, or that started from a damaged state file.
// Also finds shared values that would not outlast the containers.

import { damageText, diskAdvice, STORE_FAILED } from '../../host/state/storage/disk.ts'
import type { Survey } from '../http/activity-shapes.ts'
import type { Finding } from '../http/shapes.ts'
import { listed, visible } from '../terminal/text.ts'
import { broken, good, note, warning } from './findings.ts'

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
    ({ disk }) =>
      disk?.failure !== undefined || (disk?.damage === undefined && disk?.place === undefined),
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
    const message =
      failure === STORE_FAILED
        ? `${names} cannot write to the database of state.store: a stop of all members would lose all later changes`
        : `${names} cannot write the state to disk (${visible(failure)}): a restart or a backup there lacks all later writes`
    return broken('disk', message, `${diskAdvice(failure)}; its log has the error`)
  })
  findings.push(...checkPlaces(survey))
  if (damaged.length === 0) return findings
  const message = `the state file was damaged at the start of ${listed(damaged)}`
  return [...findings, note('disk', message, AFTER_DAMAGE)]
}

const AFTER_DAMAGE =
  'other members had its shared values; check its disk, and restart it, which ends this note'

/** A member that was not asked, or is silent, may be the one that keeps the values. */
function checkPlaces({ members, notAsked, silent }: Survey): readonly Finding[] {
  const disks = members.flatMap(({ disk }) => disk ?? [])
  const isStore = ({ place }: (typeof disks)[number]) => place === 'store'
  if (disks.some(isStore))
    return disks.some((disk) => isStore(disk) && disk.failure !== undefined)
      ? []
      : [good('disk', 'the state is kept in the database of state.store')]
  const mayBeKept =
    disks.some(({ place }) => place === undefined) || notAsked.length + silent.length > 0
  if (mayBeKept || !disks.some(({ hasValues }) => hasValues)) return []
  const message =
    "no member keeps the shared values outside its container's own file system: a stop of all members loses them"
  const fix =
    "pass state: { store: postgresStore(pool) } from hearsay/postgres, or state: { dataDir } with a volume; if they may be lost, pass state: { durability: 'none' }"
  return [warning('disk', message, fix)]
}
