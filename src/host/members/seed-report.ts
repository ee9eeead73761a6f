// Says what a round over the configured seeds has shown: whether a cluster may run there and, for an error,
// why each seed was not joined.

import { isLoopbackHost } from '../../core/base/address.ts'
import type { Address, Config, JoinFailure, JoinTarget, Outcome } from '../../core/index.ts'
import type { Commands } from '../base/async/commands.ts'
import { failureLines } from './join-call.ts'
import type { UnresolvedSeed } from './resolver.ts'

/** The result of one round. */
export interface SeedRound {
  readonly reached: readonly string[]
  readonly failures: readonly JoinFailure[]
  readonly unresolved: readonly UnresolvedSeed[]
  /** The seeds that belong to a cluster with another label. They are not among `failures`. */
  readonly foreign?: readonly JoinFailure[]
}

export type SeedFinding = Extract<Outcome, { kind: 'seed-checked' }>['finding']

/** Finds out what runs at an address. Only the end of the node rejects it. */
export async function checkSeed(
  commands: Commands,
  address: Address,
  tellsLabels = false,
): Promise<SeedFinding> {
  return (await commands.ask({ kind: 'check-seed', address, tellsLabels }, 'seed-checked')).finding
}

export interface Identity {
  readonly config: Config
  readonly hasAutomaticKey?: boolean | undefined
}

/** Whether a node has neither a label nor a key of its own. Then no process that rejects it on `localhost` is of its project. */
export const isAnonymous = ({ config, hasAutomaticKey }: Identity): boolean =>
  config.label === '' && (hasAutomaticKey === true || config.keyring.length === 0)

/** The most lines, because each port of a range may fail in another way. */
const LINES_MAX = 4

export const FIRST_INSTANCE_HINT =
  'if the seeds list only healthy instances, the first one never becomes ready: set aloneAfterMs (--alone-after)'

const FIRST_DEPLOYMENT_HINT = ', or set aloneAfterMs (--alone-after) if they do not run hearsay yet'

/** Failures that show no running member. After any other, a cluster may exist that this node cannot join. */
const VACANT: readonly JoinFailure['reason'][] = ['self', 'refused', 'timeout', 'unreachable']

export const showsProcess = ({ reason, isBlocked }: JoinFailure) =>
  isBlocked === true || !VACANT.includes(reason)

/** Whether an address is one of the ports that a seed such as `localhost` stands for. */
export function isScanned({ seed, address }: JoinTarget): boolean {
  const host = seed.toLowerCase().replace(/^\[(.*)\]$/, '$1')
  return isLoopbackHost(address.host) && (host === 'localhost' || host === address.host)
}

/** Whether a round has found no sign of a cluster, although all its sources have answered. */
export function isVacant({ reached, failures, unresolved }: SeedRound): boolean {
  return (
    reached.length === 0 &&
    unresolved.every(({ isAbsent }) => isAbsent) &&
    !failures.some(showsProcess)
  )
}

/** Why `ready` is late, in one sentence, and the next thing to try. */
export function lateText(
  seeds: readonly string[],
  round: SeedRound | undefined,
  dialled: readonly JoinTarget[] = [],
): string {
  if (seeds.length === 0) {
    return 'no seed was given; pass join: [address], or let another node join this one'
  }
  if (round === undefined && dialled.length > 0) {
    return `no answer yet from ${listed(dialled.map(nameOf))}; check whether a process there is paused or overloaded, and the firewall`
  }
  if (round === undefined) return `no answer yet from ${listed(seeds)}`
  const { failures, foreign = [], reached } = round
  const problems = failureLines({ ...round, failures: [...foreign, ...failures] })
  if (reached.length > 0) {
    return `joined ${listed([...new Set(reached)])}, but other members are missing; members() lists the present ones`
  }
  if (problems.length === 0) return `no other member was found yet; seeds tried: ${listed(seeds)}`
  const next = round.unresolved.some(({ isAbsent }) => isAbsent)
    ? FIRST_INSTANCE_HINT
    : `check that they run with this label and key, and that their gossip port is open for TCP and UDP${isVacant(round) ? FIRST_DEPLOYMENT_HINT : ''}`
  return `could not join any member: ${listed(problems, '; ')}; ${next}`
}

function nameOf({ seed, address }: JoinTarget): string {
  return seed === String(address) ? seed : `${seed} at ${address}`
}

function listed(items: readonly string[], between = ', '): string {
  const more = items.length - LINES_MAX
  const shown = items.slice(0, LINES_MAX).join(between)
  return more > 0 ? `${shown}${between}and ${more} more` : shown
}
