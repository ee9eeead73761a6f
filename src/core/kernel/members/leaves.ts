// Acts on the host's reports about the tunnel between a leaf and another member.

import type { Command } from '../../contract/io.ts'
import type { Parts } from '../port/parts.ts'
import { syncSoon } from './table-comparison.ts'
import { addEvidence, applyVerdict } from './verdicts.ts'

/** Suspects a leaf without a probe. A few members would need long to probe many leaves one by one. */
export function tunnelLost(
  parts: Parts,
  { name, address, silentMs }: Extract<Command, { kind: 'tunnel-lost' }>,
): void {
  const { config, members, membership, now } = parts
  const leaf = members.find(name)
  if (leaf?.isLeaf !== true || leaf.isGone || !leaf.address.equals(address)) return
  if (membership.leaving || config.probeIntervalMs === 0 || !members.canReach(leaf)) return
  addEvidence(parts, leaf, { kind: 'no-ack', timeoutMs: silentMs })
  const accusation = { node: name, incarnation: leaf.incarnation, from: config.name }
  applyVerdict(parts, membership.suspect(accusation, now), name, { how: 'own' })
}

/** Exchanges tables: this leaf may have missed news, such as its own suspicion, or the member has restarted. */
export function tunnelRenewed(parts: Parts, name: string): void {
  const member = parts.members.find(name)
  if (member === undefined || member.status === 'left' || parts.membership.leaving) return
  syncSoon(parts, member)
}
