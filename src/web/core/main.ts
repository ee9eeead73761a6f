// The production core for pages: a script of its own, loaded only when a reader comes near it.

import type { Millis } from '../../core/index.ts'
import { memberOf } from '../../host/members/snapshots.ts'
import { explain } from '../../host/members/why.ts'
import { LivingCluster } from '../../sim/lab/living/living-cluster.ts'
import type { CaseFile } from '../case/evidence.ts'

/** Returns the case against a member, as the HTTP API of its accuser would. */
function caseFile(cluster: LivingCluster, name: string): CaseFile | undefined {
  const found = cluster.caseAgainst(name)
  if (found === undefined) return undefined
  const { seenBy, offsetMs: wallOffsetMs } = found
  const nowMs = cluster.nowMs - wallOffsetMs
  const member = memberOf(found.member, { selfName: seenBy, now: nowMs, wallOffsetMs })
  const why = explain(member, found.evidence, { nowMs, wallOffsetMs })
  return {
    at: timestamp(cluster.nowMs),
    member: {
      name,
      status: member.status,
      since: timestamp(member.sinceMs),
      seen: member.seenMs === undefined ? null : timestamp(member.seenMs),
      suspicion: member.suspicion ?? null,
    },
    evidence: why.evidence.map((one) => ({ ...one, at: timestamp(one.atMs) })),
    advice: why.advice,
  }
}

const timestamp = (ms: Millis): string => new Date(ms).toISOString()

const script = { LivingCluster, caseFile }
export type CoreScript = typeof script

Object.assign(globalThis, { hearsayCore: script })
