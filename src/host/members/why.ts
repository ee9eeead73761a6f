// Explains the status of a member in words: what it is and since when, each observation as a line,
// and what to check next. The core provides the observations. All sentences are in this file, so
// that the command line, the HTTP API and the log say the same.

import type { Evidence, Millis } from '../../core/index.ts'
import type { Member, Why } from '../api/event-api.ts'
import { removalSteps } from '../base/removal-advice.ts'
import { SLOW_FIX, SLOWED_CALLS } from '../base/slow-texts.ts'
import { spanText } from '../base/span-text.ts'
import { protocolsOf } from '../network/links/path-log.ts'
import type { PathFault } from '../network/links/paths.ts'

/** What the node `from` knows about its path to the member. */
export interface Path {
  readonly from: string
  readonly fault: PathFault | undefined
  /** Packets go by TCP, although this node would use UDP. */
  readonly lacksUdp: boolean
  /** The usual length of its blocks, if it is slow. */
  readonly blockMs?: Millis | undefined
}

/** Builds the explanation. `evidence` is in machine time. */
export function explain(
  member: Member,
  evidence: readonly Evidence[],
  clock: { readonly nowMs: Millis; readonly wallOffsetMs: Millis },
  path?: Path,
): Why {
  return Object.freeze({
    member,
    verdict: verdictOf(member, evidence, clock.nowMs + clock.wallOffsetMs),
    evidence: evidence.map((one) => ({
      ...one,
      atMs: one.atMs + clock.wallOffsetMs,
      text: evidenceText(one),
    })),
    advice: (path && pathAdvice(member, path, clock.nowMs)) ?? adviceFor(member, evidence),
  })
}

/** Whether a crash check has ended the case. It records its ping and the refusals with the verdict. */
export function isCrash({ status, suspicion }: Member, evidence: readonly Evidence[]): boolean {
  const stream = lastStream(evidence)
  if (stream?.outcome !== 'refused' || stream.atMs !== evidence.at(-1)?.atMs) return false
  return status === 'failed' || suspicion?.remainingMs === 0
}

function verdictOf(member: Member, evidence: readonly Evidence[], unixMs: Millis): string {
  const since = `since ${clockText(member.sinceMs)} (${spanText(unixMs - member.sinceMs)})`
  const is = `${member.name} is ${member.status.toUpperCase()} ${since}`
  const incarnation = `incarnation ${member.incarnation}`
  if (isCrash(member, evidence)) return `${is}, ${incarnation}; its process has ended`
  if (member.suspicion === undefined) return `${is}, ${incarnation}`
  const { remainingMs, confirmations, needed } = member.suspicion
  const most = confirmations < needed ? 'at most ' : ''
  const left = `${most}${spanText(remainingMs)} left to refute it`
  const confirmed = needed === 0 ? '' : `, ${confirmations} of ${needed} confirmations`
  return `${is}, ${incarnation}; ${left}${confirmed}`
}

/** The local time of day: `14:02:11`. */
export function clockText(unixMs: Millis): string {
  return new Date(unixMs).toTimeString().slice(0, 8)
}

/** One observation as a line. */
export function evidenceText(one: Evidence): string {
  switch (one.kind) {
    case 'no-ack':
      return `${one.by} probed it directly: no ack in ${spanText(one.timeoutMs)}`
    case 'relays':
      return relaysText(one)
    case 'stream':
      return `${one.by} tried TCP: ${STREAM_TEXT[one.outcome]}`
    case 'suspect':
      return `${one.by} suspected incarnation ${one.incarnation} (${accuserText(one)})`
    case 'told-suspect':
      return toldSuspectText(one)
    case 'confirm':
      return `${one.by} confirmed it independently (${one.count} of ${one.needed})`
    case 'refuted':
      return `it refuted this with incarnation ${one.incarnation}`
    case 'dead':
      if (one.heldMs === 0) return 'its port is closed and it is silent: declared failed at once'
      return `no refutation in ${spanText(one.heldMs)}: declared failed`
    case 'told-dead':
      return `${one.by} reported that it has failed, incarnation ${one.incarnation}`
    case 'left':
      return `it left, incarnation ${one.incarnation}`
    case 'told-left':
      return 'Serf reports that it left: its leave arrived late, or an operator removed it'
    case 'joined':
      return `it joined at ${one.address}, incarnation ${one.incarnation}`
  }
}

/** The time is the maximum: each independent confirmation shortens it (Lifeguard §4.2). */
function toldSuspectText({ by, incarnation, timeoutMs }: EvidenceOf<'told-suspect'>): string {
  const said = `${by} reported that it is suspect, incarnation ${incarnation}`
  if (timeoutMs === 0) return said
  return `${said}; it has at most ${spanText(timeoutMs)} to refute it, less if others confirm`
}

type EvidenceOf<K extends Evidence['kind']> = Extract<Evidence, { kind: K }>

const STREAM_TEXT: Readonly<Record<EvidenceOf<'stream'>['outcome'], string>> = {
  refused: 'connection refused: the process has ended, its host is up',
  timeout: 'no answer: the host is down, or the network drops TCP too',
  silent: 'connected, but no answer: the process hangs, its host is up',
  unreachable: 'no route: the host or its network is down',
  reset: 'the connection was reset',
  answered: 'it answered: only UDP packets are lost',
  garbage: 'the answer was invalid: another program uses its port, or label or key differ',
}

function relaysText({ by, asked, answers, nacks }: EvidenceOf<'relays'>): string {
  const base = `${by} asked ${asked.join(', ')} to probe it: ${answers} of ${asked.length} received an ack`
  return nacks > 0 ? `${base}, ${nacks} reported no ack` : base
}

/** A slow accuser is the usual cause of a false alarm (Lifeguard §3). */
function accuserText({ health, lagMs }: EvidenceOf<'suspect'>): string {
  const state = `health score ${health}, event-loop lag ${spanText(lagMs)}`
  return isSick(health, lagMs)
    ? `${state}: the reporting member itself is slow`
    : `${state}: the reporting member is healthy`
}

const SICK_LAG_MS = 200
const isSick = (health: number, lagMs: Millis) => health > 0 || lagMs > SICK_LAG_MS

function pathAdvice(member: Member, path: Path, nowMs: Millis): string | undefined {
  const { name, address, status } = member
  const { from, fault, lacksUdp } = path
  if (status !== 'alive') return undefined
  if (fault !== undefined) {
    const protocols = protocolsOf(fault)
    const detail = `${fault.reason}, for ${spanText(nowMs - fault.sinceMs)}`
    return `${from} cannot reach ${name} over ${protocols} (${detail}), so calls that name it fail. Next: allow ${protocols} between ${from} and ${address}, and check their routes and proxies.`
  }
  if (path.blockMs !== undefined)
    return `${name} is slow: its event loop blocks again and again for about ${spanText(path.blockMs)}. That delays ${SLOWED_CALLS}. Next: ${SLOW_FIX}.`
  if (!lacksUdp) return undefined
  return `Packets between ${from} and ${name} go by TCP. Next: unless ${name} has tcpOnly, allow UDP between ${from} and ${address}.`
}

function adviceFor(member: Member, evidence: readonly Evidence[]): string {
  if (member.self) return 'This is the node you asked.'
  switch (member.status) {
    case 'left':
      return 'It left the cluster deliberately. No action is needed.'
    case 'alive':
      return aliveAdvice(evidence)
    case 'suspect':
      if (isCrash(member, evidence)) return `${likely(evidence)} It is declared failed at once.`
      return `${likely(evidence, UNEXPLAINED_SUSPICION)} It can still refute the suspicion. Next: wait until it answers or is declared failed.`
    case 'failed':
      return `${likely(evidence)} It did not leave. ${nextStep(member, evidence)}`
  }
}

function aliveAdvice(evidence: readonly Evidence[]): string {
  if (!evidence.some(({ kind }) => kind === 'refuted')) return 'It has no known problem.'
  const last = evidence.findLast(({ kind }) => kind === 'refuted' || kind === 'joined')
  if (last?.kind === 'joined') return 'It was gone, and has joined again. The evidence shows why.'
  if (wasRestarted(evidence)) {
    return 'It was restarted quickly: its port was closed, and then it answered. If that was not planned, check its exit code and its log.'
  }
  return 'It was suspected, but has answered. If this happens again, check its load and the packet loss of the network.'
}

/** Whether the port of the member was closed in the suspicion that it refuted last. */
export function wasRestarted(evidence: readonly Evidence[]): boolean {
  const end = evidence.findLast((one) => one.kind === 'refuted')
  // Several members may report one refutation; only an earlier incarnation ends an earlier case.
  const start = evidence.findLastIndex(
    (one) =>
      (one.kind === 'refuted' || one.kind === 'joined') &&
      one.incarnation < (end?.incarnation ?? 0),
  )
  return evidence.slice(start + 1).some((one) => one.kind === 'stream' && one.outcome === 'refused')
}

function lastStream(evidence: readonly Evidence[]): EvidenceOf<'stream'> | undefined {
  return evidence.findLast((one) => one.kind === 'stream')
}

const UNEXPLAINED_SUSPICION = 'the process is paused, overloaded or unreachable'
const UNEXPLAINED_FAILURE = 'the process, its host or the network is down'

function likely(evidence: readonly Evidence[], otherwise = UNEXPLAINED_FAILURE): string {
  const sick = evidence.findLast((one) => one.kind === 'suspect')
  const stream = lastStream(evidence)
  if (stream !== undefined) return `Likely: ${CAUSE[stream.outcome]}.`
  if (sick !== undefined && isSick(sick.health, sick.lagMs)) {
    return `Likely: ${sick.by} was too busy to receive the ack in time.`
  }
  return `Likely: ${otherwise}.`
}

const CAUSE: Readonly<Record<EvidenceOf<'stream'>['outcome'], string>> = {
  refused: 'the process crashed or was killed; its host is up',
  timeout: 'its host is down, or a firewall or a network partition drops all packets',
  silent: 'the process hangs or is suspended (its host still accepts connections)',
  unreachable: 'its host or its network is down',
  reset: 'the process is stopping or overloaded',
  answered: 'a firewall or an unreliable network drops UDP; TCP works',
  garbage: 'another program answers on its port, or label or key differ',
}

function nextStep(member: Member, evidence: readonly Evidence[]): string {
  const stream = lastStream(evidence)
  if (stream === undefined && evidence.at(-1)?.kind === 'told-dead') {
    const by = evidence.at(-1)?.by
    return `Next: check its host and its log. ${by} has declared it failed, and has the evidence.`
  }
  if (stream?.outcome === 'refused') {
    return 'Next: check its exit code and its log, then restart it.'
  }
  if (stream?.outcome === 'silent') {
    return `Next: check its log, CPU and memory on its host. If it does not recover, restart it.`
  }
  if (stream?.outcome === 'answered') return `Next: allow UDP to and from ${member.address}.`
  return `Next: check whether this host can reach ${member.address} by TCP and UDP. It may still run. To remove it, ${removalSteps([member.name])}`
}
