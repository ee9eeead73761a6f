// Merges a member table received in a push/pull, one slice per step, so that a large table does not
// block the node. Members that the table calls dead become only suspect here, so that they can refute
// after a partition. This node also checks them itself, since it may have missed their failure.
//
// A table is queued, merged in slices, and finished, one table at a time. Invariant: each row is
// judged like a rumor, at the moment of its slice. So a newer rumor that arrives between two slices is
// not undone by an older row.

import type { NodeState, PushPull } from '../../wire/messages.ts'
import { checkNodeState } from '../../wire/semantics.ts'
import { drop, log, type Parts, tellServices } from '../port/parts.ts'
import { spendOnNews } from '../port/rumors.ts'
import { rowChecksum } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import type { Merge } from '../tables/open-streams.ts'
import { checkReported } from './crash-checks.ts'
import { takeEarlyJoins } from './join-packets.ts'
import { takeOwnNameReport } from './own-name-reports.ts'
import { applyVerdict } from './verdicts.ts'

const ENTRIES_A_STEP = 256
/** The most checks that one table causes by the rows that it lacks. */
const MISSING_CHECKS_MAX = 16
/** A check of a silent member sends about so many packets in its first second. */
const CHECK_PACKETS = 24
const STATES = ['alive', 'suspect', 'dead', 'left'] as const

export interface MergeOptions {
  readonly invited: boolean
  /** The member that sent the table, if known. */
  readonly via: string | undefined
  /** All other members know the content already, so this node need not pass it on. */
  readonly quiet?: boolean
  /** Called after the merge; set only for answers to our own push/pulls. */
  readonly finished?: (merge: Merge) => void
}

/** Queues a received table, and continues to merge the oldest one in the queue. */
export function enqueueMerge(parts: Parts, table: PushPull, options: MergeOptions): void {
  const { nodes, userState, join } = table
  if (!parts.rules.skipsIncompatibleRows && !versionsAgree(parts, nodes)) {
    drop(parts, 'vsn')
    log(
      parts,
      'warn',
      'version',
      'rejected a push/pull: no protocol version is supported by both sides',
    )
    options.finished?.({ ...blank(table, options), versionSkips: 1, others: 1 })
    return
  }
  parts.exchanges.merges.push({ ...blank(table, options), entries: nodes, userState, join })
  continueMerging(parts)
}

function blank(table: PushPull, options: MergeOptions): Merge {
  const { invited, via, quiet = false, finished } = options
  return {
    entries: [],
    userState: table.userState,
    join: table.join,
    invited,
    via,
    isAnswer: finished !== undefined,
    quiet,
    next: 0,
    coming: 0,
    versionSkips: 0,
    others: 0,
    hasJoins: false,
    finished: finished ?? (() => {}),
  }
}

/** Merges the next slice of the oldest table, and schedules another step while tables are left. */
export function continueMerging(parts: Parts): void {
  const { merges } = parts.exchanges
  const merge = merges[0]
  if (merge === undefined) return
  if (merge.next === 0) merge.coming = countNew(parts, merge.entries)
  const stop = Math.min(merge.entries.length, merge.next + ENTRIES_A_STEP)
  for (; merge.next < stop; merge.next++) {
    const entry = merge.entries[merge.next]
    if (entry === undefined) continue
    mergeEntry(parts, entry, merge)
    if (STATES[entry.state] === 'dead') checkDeadRow(parts, entry)
  }
  if (merge.next >= merge.entries.length) {
    merges.shift()
    tellServices(parts, { kind: 'table-merged', merge })
    merge.finished(merge)
    takeEarlyJoins(parts)
  }
  if (merges.length > 0) parts.timers.set('work', parts.now, { kind: 'work' })
}

function countNew({ members }: Parts, entries: readonly NodeState[]): number {
  let count = 0
  for (const { name, state } of entries)
    if (STATES[state] === 'alive' && members.find(name) === undefined) count++
  return count
}

function mergeEntry(parts: Parts, entry: NodeState, merge: Merge): void {
  const { membership, members, now } = parts
  const { name: node, incarnation } = entry
  const aboutOther = node !== members.self.name
  if (aboutOther) merge.others++
  const reason = checkNodeState(entry, parts.check)
  if (reason !== undefined) {
    if (aboutOther && reason === 'vsn') merge.versionSkips++
    return drop(parts, reason)
  }
  const { quiet, coming, join: isJoin } = merge
  const origin = { how: 'push-pull', via: merge.via, quiet, coming, isJoin } as const
  const { addr, port, meta, vsn, runId } = entry
  const update = { incarnation, node, addr, port, meta, vsn, runId }
  const state = STATES[entry.state]
  if (state === 'alive') {
    const verdict = membership.alive(update, now, { invited: merge.invited })
    merge.hasJoins ||= verdict.kind === 'alive' && !['alive', 'suspect'].includes(verdict.before)
    // The name of the first member that we join is unknown until the merge: '' stands for it.
    const via = merge.via ?? (merge.isAnswer && !aboutOther ? '' : undefined)
    return applyVerdict(parts, verdict, node, via === merge.via ? origin : { ...origin, via })
  }
  // Another address may hold our own name, even if the table lists that node as failed.
  if (!aboutOther && parts.rules.checksNames) {
    const verdict = membership.alive(update, now)
    if (verdict.kind === 'own-name-conflict') {
      takeOwnNameReport(parts, { address: verdict.address, incarnation }, merge.via)
    }
  }
  // The table repeats reports of other members. Only a member that probed the suspect itself may
  // confirm a suspicion.
  if (state !== 'left' && parts.rules.discountsTableSuspicions && isSuspectedAlready(parts, entry))
    return
  const from = state === 'left' ? node : members.self.name
  const accusation = { incarnation, node, from }
  const verdict =
    state === 'left' ? membership.dead(accusation, now) : membership.suspect(accusation, now)
  applyVerdict(parts, verdict, node, origin)
}

function checkDeadRow(parts: Parts, { name, incarnation }: NodeState): void {
  const { rules, members, membership, now } = parts
  const member = members.find(name)
  if (member?.status !== 'suspect' || member.incarnation !== incarnation) return
  if (!rules.checksCrashes) return
  if (members.canReach(member)) {
    if (isWorthCheck(parts, member)) checkReported(parts, member)
    return
  }
  // A leaf cannot check another leaf, and no confirmation follows a failure that it has missed.
  const accusation = { node: name, incarnation, from: members.self.name }
  applyVerdict(parts, membership.silent(member, accusation, now), name, { how: 'push-pull' })
}

/**
 * While verdicts spread, each table has many that are about to fall here too. A check that would outlast
 * its suspicion can only prove a crash sooner, so it needs room in the budget for news.
 */
function isWorthCheck(parts: Parts, { suspicion }: Member): boolean {
  const checkEndMs = parts.now + parts.config.suspicionMult * parts.config.probeIntervalMs
  return (suspicion?.deadlineMs ?? 0) > checkEndMs || spendOnNews(parts, CHECK_PACKETS)
}

/**
 * Checks the members that an answer to our push/pull lacks: its sender may have forgotten them after a
 * failure that this node has missed. `wanted` has their checksums if we sent a digest.
 */
export function checkMissingRows(
  parts: Parts,
  nodes: readonly NodeState[],
  wanted: readonly number[] | undefined,
): void {
  // While many members start, every table lacks hundreds of living ones.
  if (parts.joinFlood.isSpreading(parts.now)) return
  if (wanted?.length === 0) return
  const beforeMs = parts.now - parts.config.gossipToTheDeadMs
  const names = new Set(nodes.map(({ name }) => name))
  const checksums = wanted && new Set(wanted)
  const missing = [...parts.members.rows].filter(
    (row) =>
      row !== parts.members.self &&
      !row.isGone &&
      !names.has(row.name) &&
      Math.max(row.aliveSinceMs, row.seenMs ?? 0) <= beforeMs &&
      checksums?.has(rowChecksum(row)) !== false,
  )
  for (const row of missing.slice(0, MISSING_CHECKS_MAX)) checkReported(parts, row)
}

function isSuspectedAlready({ members }: Parts, { name, incarnation }: NodeState): boolean {
  const member = members.find(name)
  return member?.suspicion !== undefined && incarnation <= member.incarnation
}

/** As memberlist does, rejects the whole table if the versions of one living member do not fit. */
export function versionsAgree(parts: Parts, nodes: readonly NodeState[]): boolean {
  const local = [...parts.members.rows].map(({ vsn, status }) => ({
    vsn,
    alive: status === 'alive',
  }))
  const remote = nodes.map(({ vsn, state }) => ({ vsn, alive: state === 0 && vsn.length >= 5 }))
  const all = [...remote, ...local]
  const live = all.filter((row) => row.alive)
  const greatest = (at: number) => Math.max(0, ...live.map((row) => row.vsn[at] ?? 0))
  const least = (at: number) => Math.min(255, ...live.map((row) => row.vsn[at] ?? 0))
  const within = (value: number, low: number, high: number) => value >= low && value <= high
  const [pMin, pMax, dMin, dMax] = [greatest(0), least(1), greatest(3), least(4)]
  return all.every(({ vsn }) => {
    const known = vsn.length >= 6
    return (
      within(known ? (vsn[2] ?? 0) : 0, pMin, pMax) && within(known ? (vsn[5] ?? 0) : 0, dMin, dMax)
    )
  })
}
