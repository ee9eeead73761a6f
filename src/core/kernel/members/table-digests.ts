// Starts push/pulls with a digest, in which only differing rows travel. Also follows the answers
// that need a second stream: a list of wanted rows, and a referral.

import { Address } from '../../base/address.ts'
import type { NodeState } from '../../wire/messages.ts'
import { checkNodeState } from '../../wire/semantics.ts'
import { openPushPull } from '../port/dialling.ts'
import type { Parts } from '../port/parts.ts'
import type { Member } from '../swim/member.ts'
import type { PushPullOutcome, PushPullPurpose } from '../tables/open-streams.ts'

/** Up to this size a whole table costs less than a second stream. */
const WHOLE_ROWS_MAX = 32

/** Whether this node may use digests and referrals. Serf needs the user state for itself. */
export function usesTableMessages({ config, members }: Parts): boolean {
  return !config.strict && config.application !== 'serf' && members.self.speaksV8
}

/** Exchanges tables with a member: by digest, if the table is large and the member can read one. */
export function reconcileWith(
  parts: Parts,
  member: Member,
  ended?: PushPullPurpose['ended'],
): void {
  const isShort = usesTableMessages(parts) && member.speaksV8 && parts.members.size > WHOLE_ROWS_MAX
  const target = { address: member.address, seed: member.name }
  openPushPull(parts, {
    kind: 'push-pull',
    join: false,
    target,
    ended,
    ...(isShort && { digest: {} }),
  })
}

/** Sends the rows that the answer to a digest asks for, once. True if that stream reports the outcome. */
export function sendWanted(
  parts: Parts,
  purpose: PushPullPurpose,
  wanted: readonly number[],
): boolean {
  const { digest, join, ended } = purpose
  if (digest === undefined || digest.wanted !== undefined || wanted.length === 0) return false
  // A join has succeeded already, and must not wait for the second stream.
  openPushPull(parts, { ...purpose, digest: { wanted }, ended: join ? undefined : ended })
  return !join
}

/** Joins the member that a seed has named. If that fails, asks the seed again, which then must answer. */
export function followReferral(parts: Parts, purpose: PushPullPurpose, member: NodeState): void {
  const again = { ...purpose, digest: {} }
  if (checkNodeState(member, parts.check) !== undefined) return openPushPull(parts, again)
  const target = { address: new Address(member.addr, member.port), seed: member.name }
  const ended = (outcome: PushPullOutcome) => {
    // A node that has restarted at that address may be alone itself.
    if ('nodes' in outcome && parts.members.size > 2) purpose.ended?.(outcome)
    else openPushPull(parts, again)
  }
  openPushPull(parts, { ...again, target, ended }, 4 * parts.config.probeTimeoutMs)
}
