// Joins the addresses that a command or the configured seeds name. Silent addresses do not delay the
// others: the next ones are dialled after 200 ms. A command ends soon after an address has answered;
// configured seeds are retried without end.
//
// An address waits, is dialled, and is then reached or failed. Invariant: each command gets one
// outcome. Two commands may name the same address, so they share its dial. An answer after the outcome
// still merges its table.

import type { Address } from '../../base/address.ts'
import type { Command, CommandId, JoinTarget } from '../../contract/io.ts'
import { openPushPull } from '../port/dialling.ts'
import { notify, type Parts, tellServices } from '../port/parts.ts'
import type { Dial, JoinTask } from '../tables/join-queue.ts'
import type { PushPullFailure, PushPullOutcome } from '../tables/open-streams.ts'
import { resumeOverdueJoin } from './overdue-joins.ts'

/** Without an answer in this time, the next addresses are dialled as well. */
const MOVE_ON_MS = 200
/** The connect timeout while there are more addresses than may be dialled at once. */
const CROWDED_MS = 3000
/** After an address has answered, a command waits this many probe timeouts for the others. */
const QUIET_TIMEOUTS = 2

/** Joins every target; the outcome goes to the command `id`. */
export function join(
  parts: Parts,
  targets: readonly JoinTarget[],
  id: CommandId,
  { skipsMembers = false, connectMs }: Partial<Pick<JoinTask, 'connectMs' | 'skipsMembers'>>,
): void {
  const { joins } = parts.seeds
  const results = { open: new Set<JoinTarget>(), reached: [], failures: [] }
  const task: JoinTask = { id, ...results, reachedMs: parts.now, skipsMembers, connectMs }
  joins.tasks.add(task)
  for (const target of targets) {
    if (target.address.equals(parts.members.self.address)) {
      parts.counters.add('joins_failed_total')
      task.failures.push({ ...target, reason: 'self', detail: 'this is our own address' })
    } else joins.add(task, target)
  }
  if (task.open.size === 0) reportOutcome(parts, task)
  else dialNext(parts)
}

/** Dials the next addresses, and ends commands that have waited long enough. */
export function joinTick(parts: Parts): void {
  const { seeds, config, now } = parts
  const quietMs = QUIET_TIMEOUTS * config.probeTimeoutMs
  for (const task of seeds.joins.tasks) {
    if (task.reached.length > 0 && now - task.reachedMs >= quietMs) reportOutcome(parts, task)
  }
  seeds.joins.moveOn()
  dialNext(parts)
}

function dialNext(parts: Parts): void {
  const { seeds, timers, rules, now } = parts
  const { joins } = seeds
  for (let dial = joins.next(); dial !== undefined; dial = joins.next()) {
    seeds.seek()
    dialTarget(parts, dial)
  }
  // memberlist waits for the full timeout of each address.
  if (!rules.joinsQuickly || !joins.isUnderWay || timers.has('join')) return
  timers.set('join', now + MOVE_ON_MS, { kind: 'join' })
}

function dialTarget(parts: Parts, dial: Dial): void {
  const ended = (outcome: PushPullOutcome) => dialEnded(parts, dial, outcome)
  const isHurried = parts.seeds.joins.isCrowded && parts.rules.joinsQuickly
  const purpose = { kind: 'push-pull', join: true, target: dial.target, ended } as const
  if (resumeOverdueJoin(parts, purpose)) return
  openPushPull(parts, purpose, dial.connectMs ?? (isHurried ? CROWDED_MS : undefined))
}

function dialEnded(parts: Parts, dial: Dial, outcome: PushPullOutcome): void {
  const isReached = 'nodes' in outcome
  if (isReached) parts.seeds.succeeded()
  else if (parts.rules.joinsQuickly) noteBusySeed(parts, outcome)
  parts.counters.add(isReached ? 'joins_reached_total' : 'joins_failed_total')
  settle(parts, dial, outcome)
  // The table of the first seed has most of the others. To exchange tables with each of them, too,
  // would cost the square of their number.
  if (isReached && parts.rules.joinsQuickly) {
    const isMember = (address: Address) =>
      parts.members.findByAddress(address.key)?.status === 'alive'
    for (const known of parts.seeds.joins.takeMembers(isMember)) settle(parts, known, outcome)
  }
  dialNext(parts)
}

function noteBusySeed(parts: Parts, { reason }: PushPullFailure): void {
  if (reason === 'silent') parts.seeds.turnedAway()
  // The seed may still read our request. Then this node meets the members one by one, without a table.
  if (reason === 'timeout' && !parts.members.hasPeers) tellServices(parts, { kind: 'seed-slow' })
}

/** Gives the outcome for one address to all that asked for it. */
function settle(parts: Parts, dial: Dial, outcome: PushPullOutcome): void {
  parts.seeds.joins.end(dial)
  for (const { task, target } of dial.askers) {
    task.open.delete(target)
    if (!('nodes' in outcome)) task.failures.push({ ...target, ...outcome })
    else {
      task.reached.push(target.seed)
      task.reachedMs = parts.now
    }
    if (task.open.size === 0) reportOutcome(parts, task)
  }
}

const NOT_YET = { reason: 'timeout', detail: 'no answer yet; it is still being tried' } as const

/** Sends the outcome to the command. Targets without an answer are still dialled. */
function reportOutcome(parts: Parts, task: JoinTask): void {
  if (!parts.seeds.joins.tasks.delete(task)) return
  const { id, reached, open } = task
  if (reached.length > 0) tellServices(parts, { kind: 'joined' })
  const failures = [...task.failures, ...[...open].map((target) => ({ ...target, ...NOT_YET }))]
  notify(parts, { kind: 'done', id, outcome: { kind: 'joined', reached, failures } })
}

// ---- configured seeds -------------------------------------------------------------------

/**
 * Stores freshly resolved seeds and dials them: all of them if this node is alone, else one
 * unreached seed after the last name is resolved. Returns false if there is nothing to dial; else
 * the command `id` receives the outcome.
 */
export function takeSeeds(
  parts: Parts,
  { seeds: targets, more = false, unresolved }: Extract<Command, { kind: 'seeds' }>,
  id: CommandId,
): boolean {
  const { members, membership, seeds } = parts
  if (membership.leaving) return false
  seeds.set(targets, unresolved)
  if (!members.hasPeers) {
    scheduleSeedRetry(parts)
    return dialSeeds(parts, unreached(parts, targets), id)
  }
  const next = more ? undefined : seeds.nextOf(unreachedSeeds(parts))
  return dialSeeds(parts, next === undefined ? [] : [next], id)
}

function dialSeeds(parts: Parts, targets: readonly JoinTarget[], id: CommandId): boolean {
  if (targets.length > 0) join(parts, targets, id, { skipsMembers: true })
  return targets.length > 0
}

/**
 * Asks the host to resolve the seeds again while this node is alone. The host's answer starts the
 * next try.
 */
export function retrySeeds(parts: Parts): void {
  if (parts.members.hasPeers || parts.membership.leaving) return
  scheduleSeedRetry(parts)
  notify(parts, { kind: 'seeds-wanted' })
}

function scheduleSeedRetry(parts: Parts): void {
  if (parts.timers.has('seeds')) return
  const at = parts.now + parts.seeds.nextDelayMs(parts.random.fraction())
  parts.timers.set('seeds', at, { kind: 'seeds' })
}

/**
 * Seeds whose address no living member has. They may lead to another part of a partitioned cluster.
 */
export function unreachedSeeds(parts: Parts): readonly JoinTarget[] {
  return unreached(parts, parts.seeds.targets)
}

function unreached({ members }: Parts, seeds: readonly JoinTarget[]): readonly JoinTarget[] {
  return seeds.filter(({ address }) => {
    if (address.equals(members.self.address)) return false
    const member = members.findByAddress(address.key)
    return member === undefined || member.isGone
  })
}
