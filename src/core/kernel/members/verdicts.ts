// Applies verdicts about members: queues rumors, sets suspicion timers, records evidence and sends
// events to the host. It also tells the services of each change.
//
// A member is alive, suspect, dead or left; swim/membership.ts decides which statement wins.
// Invariant: a member has a suspicion timer only while it is suspect, and at most one rumor about it
// is queued. Otherwise an old timer could fail a member that has refuted, or an old rumor could follow
// a newer one.

import type { Address } from '../../base/address.ts'
import type { Evidence } from '../../contract/io.ts'
import { looksAlike } from '../../contract/meta.ts'
import { encodeMessage } from '../../wire/messages.ts'
import type { MemberChange } from '../port/news.ts'
import { drop, notify, type Parts, tellServices } from '../port/parts.ts'
import { addObstacle } from '../port/readiness-blockers.ts'
import { recordDeparted, trace } from '../port/removing.ts'
import { limitsNews, spendOnNews } from '../port/rumors.ts'
import { aliveMessage, viewOf } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import type { NameClaim } from '../swim/name-check.ts'
import type { AliveOptions, AliveUpdate, Verdict } from '../swim/statements.ts'
import { type JoinOrigin, spreadsWithoutGossip } from './join-spread.ts'
import {
  addressOf,
  askClaimant,
  askHolder,
  checkOf,
  forgetCheck,
  release,
  vacate,
} from './name-checks.ts'
import { noteNameIsOurs, takeOwnNameLeave, takeOwnNameReport } from './own-name-reports.ts'
import { notifyAccused, queueRumor, refute, sendIncarnation } from './refuting.ts'
import { scheduleComparison } from './table-comparison.ts'

/** How a statement reached this node, for evidence and logs. */
export interface Origin extends JoinOrigin {
  /** From our own probe or timer, a packet, a push/pull, or a report that this node has checked. */
  readonly how: 'own' | 'packet' | 'push-pull' | 'check'
  /** The member it came from, if known. */
  readonly via?: string | undefined
  /** Our own health score before this failed probe raised it. */
  readonly health?: number
  /** This node has queued the rumor before the verdict. */
  readonly isSpread?: boolean
  /** Called when the rumor has been sent often enough. */
  readonly finished?: () => void
}

type Suspected = Extract<Verdict, { kind: 'suspect' }>
type Confirmed = Extract<Verdict, { kind: 'confirm' }>
type Revived = Extract<Verdict, { kind: 'alive' }>
type Gone = Extract<Verdict, { kind: 'gone' }>
type Claimed = Extract<Verdict, { kind: 'check-holder' }>

/** Applies a verdict. `about` is the member's name. */
export function applyVerdict(parts: Parts, verdict: Verdict, about: string, origin: Origin): void {
  if ('holdsUs' in verdict) noteNameIsOurs(parts, origin.via)
  applyByKind(parts, verdict, about, origin)
  if (origin.how === 'packet' && origin.via === about) endCheckIfLeft(parts, about)
}

function applyByKind(parts: Parts, verdict: Verdict, about: string, origin: Origin): void {
  switch (verdict.kind) {
    case 'ignored':
      if (verdict.echo) parts.outbox.echo(parts.outbox.membership, about)
      return
    case 'refused':
      return drop(parts, verdict.reason)
    case 'refute':
      if (verdict.by === about) takeOwnNameLeave(parts)
      return refute(parts, verdict.accused, verdict.by)
    case 'conflict':
      return logConflict(parts, verdict.member, verdict.other)
    case 'check-holder':
      return judgeClaim(parts, verdict, origin)
    case 'outdated':
      if (isDirect(verdict, origin)) sendIncarnation(parts, verdict.member, verdict.address)
      return
    case 'check-claim':
      return askClaimant(parts, verdict.update, verdict.address)
    case 'own-name-conflict': {
      const { address, update: alive } = verdict
      const report = { address, incarnation: alive.incarnation, alive }
      return takeOwnNameReport(parts, report, origin.via)
    }
    case 'alive':
      return applyAlive(parts, verdict, origin)
    case 'suspect':
      return applySuspicion(parts, verdict, origin)
    case 'confirm':
      return applyConfirmation(parts, verdict)
    case 'shortened':
      return setSuspicionTimer(parts, verdict.member)
    case 'reported-dead':
      return applyDeadReport(parts, verdict)
    case 'gone':
      return applyGone(parts, verdict, origin)
  }
}

function applyAlive(parts: Parts, verdict: Revived, origin: Origin): void {
  const { member, before } = verdict
  if (verdict.displaced !== undefined) recordDeparted(parts, verdict.displaced)
  noteMove(parts, verdict)
  // The holder of a free name has returned, so the next claim needs a new check.
  const check = before === 'dead' || before === 'left' ? checkOf(parts, member) : undefined
  if (check?.isVacant === true) forgetCheck(parts, check.seqNo)
  const isTaken = before === 'unknown' && spreadsWithoutGossip(parts, member, origin)
  if (!isTaken && origin.quiet !== true) spreadAlive(parts, verdict)
  if (before !== 'unknown') parts.timers.clear(`suspicion:${member.name}`)
  trace(parts, member, before, origin.how)
  if (before === 'suspect') {
    parts.crashFlood.noteAlive(member, parts.now)
    parts.members.detours.answered(member.name)
    addEvidence(parts, member, { kind: 'refuted', incarnation: member.incarnation })
  }
  if (before === 'unknown' || before === 'dead' || before === 'left') {
    const gone = parts.departed.find(member.name) ?? parts.departed.lost.find(member.name)
    const goneSinceMs = gone?.sinceMs ?? (verdict.returned ? verdict.beforeMs : undefined)
    const rejoin = parts.departed.remove(member.name) || verdict.returned
    if (rejoin) {
      const { incarnation } = member
      const address = String(member.address)
      addEvidence(parts, member, { kind: 'joined', incarnation, address }, { by: member.name })
    }
    const isFromTable = origin.how === 'push-pull'
    emitChange(parts, { change: 'join', member, goneSinceMs, isFromTable }, rejoin)
    tellServices(parts, { kind: 'member-met', change: 'join', member, goneSinceMs, isFromTable })
  } else if (before === 'suspect' || verdict.movedFrom !== undefined) {
    emitChange(parts, { change: 'update', member })
  } else if (verdict.changed) {
    if (looksAlike(verdict.metaBefore, member.meta))
      notify(parts, { kind: 'marks', member: viewOf(member) })
    else emitChange(parts, { change: 'update', member })
  }
  const isOwnStart = member === parts.members.self && before !== 'alive'
  if (!isOwnStart) scheduleComparison(parts)
}

/** A refutation races against timers, so it never waits for a tick. A flood of joins does. */
function spreadAlive(parts: Parts, { member, before }: Revived): void {
  const message = encodeMessage(aliveMessage(member))
  if (before === 'suspect') return queueRumor(parts, member.name, message, { fallback: 'calm' })
  const isFlood = before === 'unknown' && parts.joinFlood.isUnderWay(parts.now)
  const fallback = isFlood ? 'tick' : undefined
  queueRumor(parts, member.name, message, { urgency: 'calm', fallback })
}

/**
 * Records the old address of a name that moved. If another node took the name of a member behind a
 * partition, the healer still looks for that member there.
 */
function noteMove({ departed, now }: Parts, { member, movedFrom }: Revived): void {
  const from = movedFrom ?? departed.find(member.name)?.address
  if (from !== undefined && !from.equals(member.address)) departed.noteMove(member.name, from, now)
}

function applySuspicion(parts: Parts, verdict: Suspected, origin: Origin): void {
  const { member, by } = verdict
  const { suspicion, incarnation } = member
  if (suspicion === undefined) return
  // A suspicion from a push/pull is not passed on: sent under our name, it would reach its author
  // as a confirmation.
  const isDiscounted = origin.how === 'push-pull' && parts.rules.discountsTableSuspicions
  if (origin.isSpread !== true && !isDiscounted) {
    const message = encodeMessage({ kind: 'suspect', incarnation, node: member.name, from: by })
    // After a report of its death, the accused has too little time to wait for ticks.
    queueRumor(parts, member.name, message, { fallback: suspicion.isShortened ? 'calm' : 'tick' })
  }
  setSuspicionTimer(parts, member)
  if (origin.how === 'own') {
    const health = origin.health ?? parts.awareness.score
    addEvidence(parts, member, { kind: 'suspect', incarnation, health, lagMs: parts.lagMs })
    if (limitsNews(parts) && suspicion.timeoutMs > 0) sendIncarnation(parts, member, member.address)
    // The other members may have finished with this one long ago.
    scheduleComparison(parts)
  } else {
    const author = origin.how === 'push-pull' ? (origin.via ?? by) : by
    addEvidence(
      parts,
      member,
      { kind: 'told-suspect', incarnation, timeoutMs: suspicion.timeoutMs },
      { by: author },
    )
  }
  if (origin.how === 'packet' || origin.how === 'push-pull') {
    probeSuspectNext(parts, member)
    notifyAccused(parts, member, { isTold: origin.how === 'packet' })
  }
  parts.counters.add('suspicions_total')
  trace(parts, member, 'alive', origin.how)
  emitChange(parts, { change: 'suspect', member })
}

function applyDeadReport(
  parts: Parts,
  { member, by }: Extract<Verdict, { kind: 'reported-dead' }>,
): void {
  addEvidence(parts, member, { kind: 'told-dead', incarnation: member.incarnation }, { by })
  setSuspicionTimer(parts, member)
}

/** Sets the timer that declares a suspect dead. */
function setSuspicionTimer(parts: Parts, { name, suspicion }: Member): void {
  const at = Math.max(parts.now, suspicion?.deadlineMs ?? 0)
  parts.timers.set(`suspicion:${name}`, at, { kind: 'suspicion', name })
}

/**
 * About this many members probe a new suspect at once. With default settings, two that agree bring
 * the suspicion timeout to its minimum.
 */
const CONFIRMERS = 5

/** Makes some members probe a new suspect next, so that several members judge it themselves. */
function probeSuspectNext({ rules, members, random }: Parts, member: Member): void {
  const judges = member.isLeaf ? members.innerCount : members.size
  if (rules.probesSuspects && random.chance(CONFIRMERS / judges)) members.probeNext(member)
}

function applyConfirmation(parts: Parts, { member, by }: Confirmed): void {
  const { suspicion, incarnation } = member
  if (suspicion === undefined) return
  queueRumor(
    parts,
    member.name,
    encodeMessage({ kind: 'suspect', incarnation, node: member.name, from: by }),
    { fallback: 'tick' },
  )
  setSuspicionTimer(parts, member)
  const { confirmations, needed } = suspicion
  addEvidence(parts, member, { kind: 'confirm', count: confirmations, needed }, { by })
}

function applyGone(parts: Parts, verdict: Gone, origin: Origin): void {
  const { member, before, by, witness } = verdict
  const { incarnation, name } = member
  const message = encodeMessage({ kind: 'dead', incarnation, node: name, from: by, witness })
  if (origin.isSpread !== true) {
    // Each member has its own timer for a suspect, but none for a leave or a crash.
    const fallback = member.status === 'dead' && !member.hasCrashed ? 'tick' : undefined
    queueRumor(parts, name, message, { fallback, finished: origin.finished })
  }
  parts.timers.clear(`suspicion:${name}`)
  trace(parts, member, before, origin.how)
  if (member.status === 'left') {
    addEvidence(parts, member, { kind: 'left', incarnation }, { by: name })
    emitChange(parts, { change: 'leave', member })
    if (member === parts.members.self) return
    for (const suspect of parts.membership.waiveConfirmations()) setSuspicionTimer(parts, suspect)
    return scheduleComparison(parts)
  }
  scheduleComparison(parts)
  if (origin.how === 'own' && !member.hasCrashed) gossipToSurvivors(parts)
  if (origin.how !== 'own') addEvidence(parts, member, { kind: 'told-dead', incarnation }, { by })
  parts.counters.add('failures_total')
  emitChange(parts, { change: 'failed', member })
}

// ---- names and addresses ----------------------------------------------------------------

/** A name conflict is reported once a minute, not for each packet. */
const CONFLICT_EVERY_MS = 60_000

function logConflict(parts: Parts, member: Member, other: Member['address']): void {
  parts.counters.add('name_conflicts_total')
  if (!parts.rules.checksNames && member === parts.members.self) {
    addObstacle(parts, { kind: 'name-taken', holder: other })
  }
  const held = parts.logGate.open(`conflict:${member.name}`, parts.now, CONFLICT_EVERY_MS)
  if (held === undefined) return
  notify(parts, { kind: 'conflict', name: member.name, holder: member.address, other })
}

/**
 * Handles an alive message that puts a name at another address. The name moves only if its holder
 * is silent, or confirms that another address has the name.
 */
function judgeClaim(parts: Parts, verdict: Claimed, origin: Origin): void {
  const { member, address, update } = verdict
  const claim = { update, isDirect: isDirect(verdict, origin) }
  if (origin.how === 'packet' && origin.via === member.name) {
    const check = release(parts, member, claim)
    return check && judgeVacant(parts, check)
  }
  if (checkOf(parts, member)?.isVacant === true) return judgeVacant(parts, claim)
  // Outdated messages from a former address are common after a move. They are no reason to ping the
  // present holder.
  const isFormer = parts.departed.formerly(member.name).some((former) => former.equals(address))
  const isOld = isFormer && update.incarnation <= member.incarnation && !claim.isDirect
  if (!isOld) askHolder(parts, member, claim)
}

/** Whether the claimant itself sent the claim, from the address that it claims. */
function isDirect({ address }: { readonly address: Address }, { from }: Origin): boolean {
  return from?.equals(address) === true
}

/**
 * Ends the check of a name whose holder has left, so that the claimant need not wait longer.
 */
function endCheckIfLeft(parts: Parts, name: string): void {
  const check = parts.pendingPings.checkOf(name)
  if (check?.result !== 'pending' || parts.members.find(name)?.status !== 'left') return
  vacate(parts, check, 'free')
  judgeVacant(parts, check)
}

/** Judges the claim to a name whose holder is silent or has given the name up. */
export function judgeVacant(parts: Parts, { update, isDirect }: NameClaim): void {
  const from = isDirect ? addressOf(parts, update) : undefined
  judgeAgain(parts, update, { holderSilent: true }, { how: 'packet', from })
}

/** Judges an alive message again, after the pings that it caused. */
export function judgeAgain(
  parts: Parts,
  update: AliveUpdate,
  known: AliveOptions,
  origin: Origin = { how: 'packet' },
): void {
  applyVerdict(parts, parts.membership.alive(update, parts.now, known), update.node, origin)
}

// ---- events and evidence ------------------------------------------------------------

function emitChange(parts: Parts, news: MemberChange, rejoin = false): void {
  const { change, member, goneSinceMs, isFromTable } = news
  tellServices(parts, { kind: 'member-changing', change, member, goneSinceMs, isFromTable })
  const shown = change === 'failed' && member.countsAsLeft ? 'leave' : change
  const known = parts.evidenceLog.about(member.name)
  const last = known.at(-1)
  const isAnswer = shown === 'update' && last?.kind === 'refuted' && last.atMs === parts.now
  const isCase = shown === 'suspect' || shown === 'failed' || isAnswer
  const evidence = isCase ? [...known] : []
  notify(parts, { kind: 'member', change: shown, member: viewOf(member), rejoin, evidence })
  tellServices(parts, { kind: 'member-changed', change, member, goneSinceMs, isFromTable })
}

/** Evidence without its time and author. */
type Observation = Evidence extends infer E
  ? E extends Evidence
    ? Omit<E, 'atMs' | 'by'>
    : never
  : never

/** Records evidence about a member. Author and time default to this node and now. */
export function addEvidence(
  parts: Parts,
  member: Member,
  observation: Observation,
  { by, atMs }: { readonly by?: string | undefined; readonly atMs?: number | undefined } = {},
): void {
  const author = by ?? parts.members.self.name
  const evidence = { atMs: atMs ?? parts.now, by: author, ...observation } as Evidence
  parts.evidenceLog.add(member.name, evidence)
}

/** The share of a rumor's copies that goes to known survivors. */
const COPIES_SHARE = 0.75

/** A node that has received nothing for this many probe intervals is cut off itself. */
const HEARD_INTERVALS = 5

/**
 * Gossips to the members that sent something last, if our probes fail. When hosts are lost in numbers,
 * many still count as alive, and random receivers could use up all copies.
 */
function gossipToSurvivors(parts: Parts): void {
  const { awareness, config, rules, members, now, outbox } = parts
  if (!rules.prefersRecentContacts || awareness.score === 0) return
  const latest = [...members.fromSelf()]
    .filter((row) => row.status === 'alive' && !row.isUnseen)
    .sort((one, other) => (other.seenMs ?? 0) - (one.seenMs ?? 0))
  if (now - (latest[0]?.seenMs ?? 0) >= HEARD_INTERVALS * config.probeIntervalMs) return
  const receivers = latest.slice(0, outbox.limit * COPIES_SHARE)
  if (spendOnNews(parts, receivers.length)) for (const member of receivers) outbox.gossip(member)
}
