// Says what a member of an earlier release, or of another program, lacks as a voter or keeper.

import type { MemberView } from '../../../core/index.ts'
import { releaseOf } from '../../base/member-release.ts'

/** False for memberlist, Serf and release 0.1. */
export function takesRequests(member: MemberView): boolean {
  return releaseOf(member).keepsLinks
}

/** Releases before 0.4 show no boot id, and read one claim in each request. */
export function lacksBootId(member: MemberView): boolean {
  return !releaseOf(member).batchesClaims
}

/** As a voter, release 0.6 may drop a confirmed claim before its run has ended. */
export function dropsClaims(member: MemberView): boolean {
  const { keepsRivalClaims, reportsPanels } = releaseOf(member)
  return reportsPanels && !keepsRivalClaims
}
