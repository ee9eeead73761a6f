// Changes the address of this node, when its machine gets a new one or its first one. Other members
// receive it with our next incarnation.

import type { Address } from '../../base/address.ts'
import { checkContext, networksTest } from '../port/networks.ts'
import { notify, type Parts } from '../port/parts.ts'
import { applyVerdict } from './verdicts.ts'

/** Sets the address at which other members reach us from now on. */
export function moveTo(parts: Parts, address: Address): void {
  const { config, members, membership, now } = parts
  const { self } = members
  const before = self.address
  if (membership.leaving || address.equals(before)) return
  self.address = address
  members.moved(self, before.key)
  // A node on loopback accepts other loopback addresses; any other node does not.
  parts.check = checkContext({ ...config, advertise: address }, networksTest(config.allow))
  if (!parts.started) return
  const verdict = membership.announce(now, self.meta)
  applyVerdict(
    parts,
    verdict.kind === 'alive' ? { ...verdict, movedFrom: before } : verdict,
    self.name,
    {
      how: 'own',
    },
  )
  if (!members.hasPeers) seekSeedsNow(parts)
}

/** Tries the seeds again at once: with the new address they may be reachable. */
function seekSeedsNow(parts: Parts): void {
  parts.seeds.succeeded()
  parts.timers.clear('seeds')
  notify(parts, { kind: 'seeds-wanted' })
}
