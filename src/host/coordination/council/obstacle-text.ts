// Says why the council cannot decide, and what ends that. Errors, the log and `doctor` share these texts.
// A member cannot tell a lost host from a partition, so no advice here may be followed without looking.

import { isLoopbackHost } from '../../../core/base/address.ts'
import { removalSteps } from '../../base/removal-advice.ts'
import type { Obstacle } from './roll-call-rule.ts'

const NAMES_SHOWN = 5
/** If more members are missing, the next advice names the rest. */
const REMOVED_MAX = 20

export function obstacleText(obstacle: Obstacle): string {
  switch (obstacle.kind) {
    case 'outdated':
      return `${shown(obstacle.names)} runs another release of hearsay, which may vote by another rule; this member gets no lock, job or shard key until all members run one release, so complete the upgrade or the rollback`
    case 'unchecked':
      return `${shown(obstacle.names)} has not answered, and its tags are too full to show its release; check its load and its TCP port, or shorten its tags`
    case 'fenced':
      return 'the name or function in join no longer lists this member, or gives no answer, so other members may be granting keys behind a partition; check the network and the name server'
    case 'overruled':
      return 'the store has let the voters behind a partition go on too, as after a failover that loses commits, so this member grants no key until it reaches them; check the network, and replicate the database synchronously'
    case 'absent':
      return absenceText(obstacle)
    case 'unheard':
      return `the voters must be chosen anew, and ${shown(obstacle.names)} has not answered; check its load and its TCP port`
    case 'seeds':
      return `the seeds list ${shown(obstacle.names)}, which gives no answer and may be granting keys behind a partition; check the network, or take an address that is down for good out of join`
    case 'no-listing':
      return 'the name or function in join gives no answer, so other instances may be granting keys; check the name server'
    case 'starting':
      return 'a seed has just started, and a running cluster may be about to find it; try again'
    case 'leases':
      return 'most voters have ended, and a silent member may still hold a lease; work goes on within 30 s'
    case 'only-leaves':
      return 'no living member accepts connections, so none can vote; start one without outboundOnly'
  }
}

/** A loopback seed lists a whole range of ports. Most are unused, so one without a known member is not shown as a member. */
function absenceText(absence: Extract<Obstacle, { kind: 'absent' }>): string {
  const isPort = (text: string) =>
    absence.names.includes(text) &&
    absence.addresses.includes(text) &&
    isLoopbackHost(text.replace(/^\[|\]?:\d+$/g, ''))
  const names = absence.names.filter((name) => !isPort(name))
  if (names.length === 0) return obstacleText({ kind: 'seeds', names: absence.names })
  const addresses = absence.addresses.filter((address) => !isPort(address))
  const itself = absence.isComplete
    ? 'Work goes on about a minute after join stops listing it. '
    : ''
  const who = names.map((name) =>
    absence.reused.includes(name) ? `an earlier process named ${name}` : name,
  )
  return `${shown(who)} (at ${shown(addresses)}) fell silent, and may be granting keys behind a partition; check the network. ${itself}To go on at once, ${removalSteps(names.slice(0, REMOVED_MAX))}`
}

function shown(names: readonly string[]): string {
  const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : ''
  return names.slice(0, NAMES_SHOWN).join(', ') + more
}
