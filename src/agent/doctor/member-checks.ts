// Checks of data that the agent already has: members, options, counters. All are pure functions
// from facts to findings.

import { isLoopbackHost } from '../../core/base/address.ts'
import { withOffers } from '../../core/index.ts'
import { META_BYTES_MAX } from '../../core/wire/index.ts'
import type { Member } from '../../host/api/event-api.ts'
import { differInFamily } from '../../host/base/address-families.ts'
import { removalAdvice } from '../../host/base/removal-advice.ts'
import { metricOf } from '../http/agent-side.ts'
import type { Finding } from '../http/shapes.ts'
import { listed, pasted, plural, visible, visibleList } from '../terminal/text.ts'
import { type Symptom, seenFrom } from './causes.ts'
import { withPage } from './fault-check.ts'
import { broken, good, note, warning } from './findings.ts'
import { checkKeyUse } from './key-check.ts'
import { checkState } from './state-checks.ts'

/** A snapshot of the agent. */
export interface AgentFacts {
  readonly self: Member
  /** All rows of the member table, this member and departed ones included. */
  readonly members: readonly Member[]
  readonly metrics: Readonly<Record<string, number>>
  /** Why the node advertises its address, and which others it could have chosen. */
  readonly addressReason?: string | undefined
  /** Gone members that must return or be evicted before tombstones can be deleted. */
  readonly waitingFor: readonly string[]
  readonly lag: { readonly p99Ms: number; readonly maxMs: number }
  readonly isEncrypted: boolean
  /** Gossip can be reached from other machines. */
  readonly isExposed: boolean
  readonly label: string
}

type Check = (facts: AgentFacts) => readonly Symptom[]

const LAG_MS_WORRYING = 100

/** The findings of every check. */
export function checkFacts(facts: AgentFacts): readonly Symptom[] {
  return checks.flatMap((check) => check(facts))
}

const checks: readonly Check[] = [
  statuses,
  clusterSize,
  advertised,
  encryption,
  missingLabel,
  checkKeyUse,
  versions,
  tagSize,
  health,
  loopLag,
  alertmanagerOrder,
  checkState,
]

function statuses({ self, members }: AgentFacts): readonly Symptom[] {
  const named = (status: string) =>
    members.filter((one) => one.status === status).map((one) => one.name)
  const failed = named('failed')
  const suspect = named('suspect')
  const findings: Finding[] = []
  if (failed.length > 0) {
    const fix = `hearsay why ${pasted(failed[0] ?? '')}; ${removalAdvice([pasted(failed[0] ?? '')])}`
    findings.push(warning('members', `failed: ${visibleList(failed)}`, fix))
  }
  if (suspect.length > 0) {
    const fix = `hearsay why ${pasted(suspect[0] ?? '')}`
    findings.push(
      seenFrom(self.name, suspect, warning('members', `suspect: ${visibleList(suspect)}`, fix)),
    )
  }
  return findings.length > 0
    ? findings.map(withPage)
    : [good('members', 'no member is suspect or failed')]
}

function clusterSize({ members }: AgentFacts): readonly Finding[] {
  const alive = members.filter((one) => one.status === 'alive').length
  if (alive >= 3) return [good('size', `${alive} members are alive`)]
  if (alive === 1) {
    return [note('size', 'this member is alone', 'hearsay join ADDRESS, or start others')]
  }
  const message = 'only two members are alive: neither can ask a third one to confirm a failure'
  return [note('size', message, 'run at least three members')]
}

function advertised({ self, members, addressReason = '' }: AgentFacts): readonly Finding[] {
  const { host } = self
  if (host === '0.0.0.0' || host === '::') {
    const message = `other members cannot reach the advertised address ${host}`
    return [
      broken('advertise', message, 'set --advertise to an address that other members can reach'),
    ]
  }
  const others = members.filter((one) => !one.self && one.status !== 'left')
  const isLocal = isLoopbackHost(host)
  if (isLocal && others.some((one) => !isLoopbackHost(one.host))) {
    const message = `the advertised address ${self.address} is loopback, but other members are on other machines`
    return [
      broken('advertise', message, 'set --advertise to an address that other members can reach'),
    ]
  }
  if (/^172\.(1[7-9]|2\d|3[01])\.0\.1$/.test(host)) {
    const message = `${host} looks like a container bridge of this host; other hosts cannot reach it`
    return [warning('advertise', message, 'set --advertise to the address of a real interface')]
  }
  const why = addressReason === '' ? '' : ` (${visible(addressReason, 300)})`
  return [good('advertise', `advertises ${self.address}${why}`), ...otherFamily(self, others)]
}

/** A member has one address: machines without its family reach it only through other members. */
function otherFamily(self: Member, others: readonly Member[]): readonly Finding[] {
  const apart = others.filter((one) => differInFamily(one, self))
  if (apart.length === 0) return []
  const [theirs, ours] = self.host.includes(':') ? ['IPv4', 'IPv6'] : ['IPv6', 'IPv4']
  const names = listed(apart.map((one) => visible(one.name)))
  const message = `this member has an ${ours} address, but these have ${theirs} addresses: ${names}`
  const fix =
    'machines with only one family reach the others through members with both; or use --advertise with one family everywhere'
  return [note('family', message, fix)]
}

/** exposure.ts reports missing encryption. */
function encryption({ isEncrypted, isExposed }: AgentFacts): readonly Finding[] {
  if (!isEncrypted) return []
  return [
    good('encryption', `gossip is encrypted${isExposed ? '' : ', and stays on this machine'}`),
  ]
}

function missingLabel({ isEncrypted, isExposed, label }: AgentFacts): readonly Finding[] {
  if (isEncrypted || !isExposed || label !== '') return []
  const message = 'no label: another cluster without a label can merge with this one by accident'
  const fix = 'give all members a key, or a label as docs/production/change-the-label.md shows'
  return [note('label', message, fix)]
}

function versions({ self, members }: AgentFacts): readonly Finding[] {
  const [, , current = 0] = self.versions
  const odd = members.filter((one) => one.status !== 'left' && (one.versions[2] ?? 0) !== current)
  if (odd.length === 0) return [good('version', `all members use protocol version ${current}`)]
  const names = listed(odd.map((one) => `${visible(one.name)} (${one.versions[2] ?? '?'})`))
  const message = `this member uses protocol version ${current}, others do not: ${names}`
  return [note('version', message, 'normal during an upgrade; complete it')]
}

function tagSize({ self }: AgentFacts): readonly Finding[] {
  const used = withOffers(self.meta, '').length
  if (used < META_BYTES_MAX * 0.8) return [good('tags', `${used} of ${META_BYTES_MAX} bytes`)]
  const message = `tags use ${used} of ${META_BYTES_MAX} bytes`
  return [warning('tags', message, 'shorten the tags; store large values elsewhere')]
}

function health({ self, metrics }: AgentFacts): readonly Symptom[] {
  const score = metricOf(metrics, 'health_score')
  if (score === 0) return [good('health', 'own health score 0')]
  const message = `own health score is ${score}: probes of this member fail or come late`
  const fix =
    'check whether this process or its network is overloaded: see loop lag and packet loss'
  return [seenFrom(self.name, [self.name], warning('health', message, fix))]
}

function loopLag({ self, lag }: AgentFacts): readonly Symptom[] {
  const shown = `event-loop lag p99 ${lag.p99Ms.toFixed(0)} ms, worst ${lag.maxMs.toFixed(0)} ms`
  if (lag.p99Ms < LAG_MS_WORRYING) return [good('loop', shown)]
  const fix =
    'something blocks the event loop of this process; a blocked member reports false failures'
  return [seenFrom(self.name, [self.name], warning('loop', shown, fix))]
}

/** An Alertmanager delays notifications by its rank among all names, so ours must sort last. */
function alertmanagerOrder({ self, members }: AgentFacts): readonly Finding[] {
  const others = members.filter((one) => !one.self && one.status !== 'left')
  const managers = others.filter(
    (one) => /:9094$/.test(one.address) || /^[0-7][0-9A-HJKMNP-TV-Z]{25}$/.test(one.name),
  )
  const delayed = managers.filter((one) => self.name < one.name)
  if (managers.length === 0) return []
  if (delayed.length === 0)
    return [good('alertmanager', 'the name of this member sorts after those of the Alertmanagers')]
  const message =
    `the name of this member sorts before those of ${plural(delayed.length, 'Alertmanager')}: ` +
    'each of them delays its notifications by 15 s because of that'
  return [
    warning('alertmanager', message, 'choose a name that sorts last, such as --name z-hearsay'),
  ]
}
