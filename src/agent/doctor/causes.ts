// Traces symptoms back to a known cause. A busy member fails several checks but is one problem, and
// members with different address families need no change of a firewall.

import type { Member } from '../../host/api/event-api.ts'
import { differInFamily, FAMILY_ADVICE } from '../../host/base/address-families.ts'
import type { Finding } from '../http/shapes.ts'

/** The member `from` gets no answer in time from `to`. */
export interface Path {
  readonly from: string
  readonly to: string
}

/** A finding, with the paths on which it was observed. */
export interface Symptom extends Finding {
  readonly paths?: readonly Path[]
}

export interface KnownCauses {
  readonly members: readonly Member[]
  /** The members that the check `slow` names. */
  readonly slow: readonly string[]
}

/** The checks that a blocked event loop can fail, and those that a missing family can fail. */
const OF_BLOCKS = ['members', 'health', 'loop', 'udp', 'tcp', 'links']
const OF_FAMILIES = ['udp', 'packets', 'tcp', 'paths', 'links']

export function seenFrom(from: string, names: readonly string[], finding: Finding): Symptom {
  return { ...finding, paths: names.map((to) => ({ from, to })) }
}

/** Turns the symptoms of busy members into notes, and gives those of address families their cure. */
export function withCauses(symptoms: readonly Symptom[], known: KnownCauses): readonly Finding[] {
  const { members, slow } = known
  const lagging = symptoms.find(({ check }) => check === 'loop')?.paths?.map(({ to }) => to) ?? []
  const memberByName = new Map(members.map((one) => [one.name, one]))
  const crossesFamilies = ({ from, to }: Path) => {
    const [one, other] = [memberByName.get(from), memberByName.get(to)]
    return one !== undefined && other !== undefined && differInFamily(one, other)
  }
  return symptoms.map(({ paths = [], ...finding }) => {
    const { check } = finding
    if (paths.length === 0) return finding
    const isOf = (busy: readonly string[]) =>
      OF_BLOCKS.includes(check) &&
      paths.every(({ from, to }) => busy.includes(from) || busy.includes(to))
    if (isOf(slow)) return followerOf('slow', finding)
    if (check !== 'loop' && isOf([...slow, ...lagging])) return followerOf('loop', finding)
    const isOfFamilies = OF_FAMILIES.includes(check) && paths.every(crossesFamilies)
    return isOfFamilies ? { ...finding, fix: FAMILY_ADVICE } : finding
  })
}

function followerOf(cause: string, finding: Finding): Finding {
  const fix = `a blocked event loop can cause this: fix the finding "${cause}" first`
  return { ...finding, severity: 'note', fix }
}
