// Finds the jobs, singletons and locks that lack their quorum in the reports of the members.

import type { Survey } from '../http/activity-shapes.ts'
import type { Finding } from '../http/shapes.ts'
import { listed, visible } from '../terminal/text.ts'
import { broken } from './findings.ts'

const FIX = 'start members that accept connections, or remove failed ones with `hearsay remove`'

export function checkJobs({ members }: Survey): readonly Finding[] {
  const textByJob = new Map<string, string>()
  for (const { member, stalls = [] } of members) {
    for (const { name, reached, needed } of stalls)
      textByJob.set(name, `${visible(name)} (${reached} of ${needed} votes on ${visible(member)})`)
  }
  if (textByJob.size === 0) return []
  return [broken('jobs', `no quorum: ${listed([...textByJob.values()], 5)}`, FIX)]
}
