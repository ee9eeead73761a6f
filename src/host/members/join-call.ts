// Runs one `join` of the application: resolves names, lets the core dial the addresses, and reports
// the result for each. Rejects only if no address was reached, with the reasons.

import type { JoinFailure, JoinTarget } from '../../core/index.ts'
import type { JoinResult } from '../api/node-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import type { Commands, OutcomeOf } from '../base/async/commands.ts'
import { remaining, wait } from '../base/async/waiting.ts'
import type { Clock } from '../base/clock.ts'
import { type Failure, inRanges, JoinError } from './join-failures.ts'
import type { Resolved, ResolveSeeds, UnresolvedSeed } from './resolver.ts'

export interface JoinParts {
  readonly clock: Clock
  readonly commands: Commands
  readonly resolve: ResolveSeeds
  readonly portAdvice?: string | undefined
}

/** Rejects with `HEARSAY_JOIN_FAILED` and the most informative reason if no address was reached. */
export async function joinOnce(
  parts: JoinParts,
  seeds: readonly string[],
  waiting: Waiting,
): Promise<JoinResult> {
  const rest = remaining(parts.clock, waiting)
  const { targets, failures } = await resolveWithin(parts, seeds, waiting)
  const joined: OutcomeOf<'joined'> =
    targets.length === 0
      ? { kind: 'joined', reached: [], failures: [] }
      : await parts.commands.ask({ kind: 'join', targets }, 'joined', rest())
  const reached = [...new Set(joined.reached)]
  const missed = joined.failures.filter(
    (failure) => !(reached.includes(failure.seed) && isInRange(failure, targets)),
  )
  const all = [...failures.map(unresolved), ...missed.map(undialled)]
  if (reached.length === 0) throw joinFailed(all, parts.portAdvice)
  return { reached, failures: all }
}

function resolveWithin(
  { clock, resolve }: JoinParts,
  seeds: readonly string[],
  waiting: Waiting,
): Promise<Resolved> {
  return wait({
    clock,
    waiting,
    what: 'join',
    late: () => 'the name server has not answered; check it, or allow more time',
    // The look-ups run to their own time limit: cancelling would also end those of other joins.
    begin: (settle) => void resolve(seeds).then(settle.resolve, settle.reject),
  })
}

/**
 * A seed without a port stands for a range of ports. If one of them answers, the others may be
 * free.
 */
function isInRange(
  { seed, address, reason }: JoinFailure,
  targets: readonly JoinTarget[],
): boolean {
  if (reason !== 'refused' && reason !== 'self') return false
  const isSibling = (one: JoinTarget) => one.seed === seed && one.address.host === address.host
  return targets.filter(isSibling).length > 1
}

const unresolved = ({ seed, reason, detail }: UnresolvedSeed): Failure => ({
  seed,
  address: '',
  reason,
  detail,
})

const undialled = ({ seed, address, reason, detail }: JoinFailure): Failure => ({
  seed,
  address: address.toString(),
  reason,
  detail: detail === '' ? ADVICE[reason] : detail,
})

const ADVICE: Readonly<Record<JoinFailure['reason'], string>> = {
  refused: 'connection refused: no process listens on this port',
  unreachable: 'no route to it: check the address and the network',
  timeout: 'no answer in time: the host is down, or a firewall drops TCP',
  reset: 'the connection was reset',
  end: 'it closed the connection before it answered',
  limit: 'it has too many connections; try again later',
  silent:
    'it closed the connection without an answer: label or key differ, or only one side has one',
  key: 'its answer cannot be decrypted: the keys differ, or only one side encrypts',
  version: 'it supports none of our protocol versions',
  garbage: 'the answer is not gossip: check the port',
  error: 'it answered with an error',
  self: 'this is the address of this node itself',
}

/** The reasons that say most about the problem, first. */
const TELLING: readonly string[] = [
  'key',
  'silent',
  'version',
  'garbage',
  'error',
  'syntax',
  'name',
]

export function withAdvice(text: string, advice: string | undefined): string {
  return advice === undefined ? text : `${text}. ${advice}`
}

function joinFailed(failures: readonly Failure[], portAdvice: string | undefined): JoinError {
  const telling = TELLING.find((reason) => failures.some((one) => one.reason === reason))
  const reason = telling ?? failures.find((one) => one.reason !== 'self')?.reason ?? 'self'
  const problems = grouped(failures)
  const text = problems.length === 0 ? 'no seed was given' : problems.join('; ')
  const message = withAdvice(`could not join any member: ${text}`, portAdvice)
  return new JoinError(message, { reason, problems }, failures)
}

/** The problems of a round over the seeds, one line for each kind of failure. */
export function failureLines(round: {
  readonly failures: readonly JoinFailure[]
  readonly unresolved: readonly UnresolvedSeed[]
}): readonly string[] {
  return grouped([...round.unresolved.map(unresolved), ...round.failures.map(undialled)])
}

function grouped(failures: readonly Failure[]): readonly string[] {
  return inRanges(failures).map(({ seed, address, detail }) => `${address || seed}: ${detail}`)
}
