// Describes the case against a member for people: a headline, the next step, and five questions
// with answers. It uses only the evidence that the HTTP API returns, and guesses nothing.

import {
  type Accuser,
  accuserOf,
  type CaseFile,
  type Evidence,
  isVerdict,
  lastCase,
} from './evidence.ts'
import { type Lane, lanesOf } from './lanes.ts'

export type Tone = 'good' | 'bad' | 'open'

export interface Answer {
  readonly question: string
  readonly answer: string
  readonly tone: Tone
}

export interface CaseSummary {
  readonly name: string
  readonly headline: string
  readonly next: string
  readonly accuser: string | undefined
  readonly answers: readonly Answer[]
  readonly lanes: readonly Lane[]
  /** When the member was declared failed, on the clock of the lanes; undefined if it was not. */
  readonly verdictMs: number | undefined
  /** Until when the suspected member can still refute the suspicion. */
  readonly deadlineMs: number | undefined
}

/** Describes the last case about a member, without earlier ones that it refuted. */
export function summarizeCase(why: CaseFile): CaseSummary {
  const evidence = lastCase(why.evidence)
  const accuser = accuserOf(evidence)
  // Use the observations of one member: the accuser, or else the first that got no answer.
  const prober = accuser?.by ?? evidence.find(({ kind }) => kind === 'no-ack')?.by
  const seen = evidence.filter(({ by }) => by === prober)
  const answers = [
    pinged(seen),
    relayed(seen),
    streamed(seen),
    accuserWell(accuser),
    objected(why, evidence, prober),
  ].filter((one) => one !== undefined)
  // An overloaded accuser is the usual cause of a false alarm, so that answer comes first.
  answers.sort((one, other) => Number(isAboutSick(other)) - Number(isAboutSick(one)))
  const verdict = evidence.findLast(isVerdict)
  const { suspicion } = why.member
  return {
    name: why.member.name,
    headline: headlineOf(why, evidence),
    next: why.advice.replace(/^Likely: .*?\. /, '').replace(/^It did not leave\. /, ''),
    accuser: accuser?.by,
    answers,
    lanes: lanesOf(why, evidence, accuser),
    verdictMs: verdict === undefined ? undefined : Date.parse(verdict.at),
    deadlineMs: suspicion === null ? undefined : Date.parse(why.at) + suspicion.remainingMs,
  }
}

const CAUSE: Readonly<Record<string, string>> = {
  refused: 'its process is gone, its host is up',
  timeout: 'its host is down, or the network drops everything',
  silent: 'its process hangs, its host is up',
  unreachable: 'its host or its network is down',
  reset: 'its process is going down or is overloaded',
  answered: 'only UDP is lost on the way to it',
  garbage: 'another program answers on its port, or label or key differ',
}

function headlineOf({ at, member }: CaseFile, evidence: readonly Evidence[]): string {
  const ago = agoText(Date.parse(at) - Date.parse(member.since))
  const stream = evidence.findLast(({ kind }) => kind === 'stream')
  const cause = CAUSE[String(stream?.outcome)]
  switch (member.status) {
    case 'failed':
      return `${member.name} failed ${ago}${cause === undefined ? '' : `: ${cause}`}.`
    case 'suspect':
      return `${member.name} is suspected of having failed${cause === undefined ? '' : `: ${cause}`}.`
    case 'left':
      return `${member.name} said goodbye ${ago}.`
    case 'alive':
      return `${member.name} is alive. ${lastAlarm(evidence, Date.parse(at))}`
  }
}

function lastAlarm(evidence: readonly Evidence[], atMs: number): string {
  const end = evidence.findLast((one) => one.kind === 'refuted' || isVerdict(one))
  if (end === undefined) return 'Nobody suspects it.'
  const ago = agoText(atMs - Date.parse(end.at))
  if (end.kind === 'refuted')
    return `It was suspected and answered ${ago}: ${refutedText(evidence)}.`
  return `It was declared failed ${ago}, and came back.`
}

/** A closed port shows a restart, and an accepted connection a process that ran on. */
function refutedText(evidence: readonly Evidence[]): string {
  const outcomes = evidence.flatMap(({ kind, outcome }) => (kind === 'stream' ? [outcome] : []))
  if (outcomes.includes('refused')) return 'a quick restart'
  const hasRunOn = outcomes.includes('silent') || outcomes.includes('answered')
  return hasRunOn ? 'a false alarm' : 'a quick restart, or a false alarm'
}

// ---- the five questions -----------------------------------------------------------------

function pinged(evidence: readonly Evidence[]): Answer | undefined {
  const probe = evidence.find(({ kind }) => kind === 'no-ack')
  if (probe === undefined) return undefined
  const answer = `No. ${probe.by} waited ${spanText(Number(probe.timeoutMs))}.`
  return { question: 'Did it answer a ping?', answer, tone: 'bad' }
}

function relayed(evidence: readonly Evidence[]): Answer | undefined {
  const relays = evidence.find(({ kind }) => kind === 'relays')
  if (relays === undefined || !Array.isArray(relays.asked)) return undefined
  const names = listText(relays.asked.map(String))
  const isReached = Number(relays.answers) > 0
  return {
    question: 'Could others reach it?',
    answer: isReached ? `Yes, ${names} tried.` : `No. ${names} tried: no answer.`,
    tone: isReached ? 'good' : 'bad',
  }
}

const TCP: Readonly<Record<string, readonly [string, Tone]>> = {
  refused: ['No. The host refuses the connection: the process is gone.', 'bad'],
  timeout: ['No answer at all: the host is down, or a firewall blocks it.', 'bad'],
  silent: ['No. The host accepts the connection, but the process hangs.', 'bad'],
  unreachable: ['No. There is no route to its host.', 'bad'],
  reset: ['No. The connection was cut.', 'bad'],
  answered: ['Yes: only UDP is lost.', 'good'],
  garbage: ['No. Another program answers there.', 'bad'],
}

function streamed(evidence: readonly Evidence[]): Answer | undefined {
  const found = TCP[String(evidence.findLast(({ kind }) => kind === 'stream')?.outcome)]
  if (found === undefined) return undefined
  return { question: 'Did it answer by TCP?', answer: found[0], tone: found[1] }
}

const ACCUSER = 'Was the accuser healthy?'

function accuserWell(accuser: Accuser | undefined): Answer | undefined {
  if (accuser === undefined) return undefined
  const { by, accusation } = accuser
  const lagMs = Number(accusation.lagMs)
  const only = accuser.isSick ? '' : 'only '
  const lateness = lagMs < 1 ? 'on time' : `${only}${spanText(lagMs)} late`
  const lag = `the event loop of ${by} was ${lateness}`
  return accuser.isSick
    ? {
        question: ACCUSER,
        answer: `No: ${lag}${accusation.health === 0 ? '' : ', and others did not answer it either'}.`,
        tone: 'bad',
      }
    : { question: ACCUSER, answer: `Yes: ${lag}.`, tone: 'good' }
}

function isAboutSick({ question, tone }: Answer): boolean {
  return question === ACCUSER && tone === 'bad'
}

function objected(
  { member }: CaseFile,
  evidence: readonly Evidence[],
  prober: string | undefined,
): Answer | undefined {
  const question = 'Did it say that it is alive?'
  if (evidence.some(({ kind }) => kind === 'refuted')) {
    return { question, answer: `Yes: this was ${refutedText(evidence)}.`, tone: 'good' }
  }
  const confirming = [
    ...new Set(evidence.flatMap(({ kind, by }) => (kind === 'confirm' ? [by] : []))),
  ]
  const looked = confirming.filter((by) => by !== prober)
  const others = looked.length === 0 ? '' : ` ${listText(looked)} looked, too, and found the same.`
  if (member.suspicion !== null) {
    const left = spanText(member.suspicion.remainingMs)
    return { question, answer: `Not yet: at most ${left} left.${others}`, tone: 'open' }
  }
  const verdict = evidence.findLast(isVerdict)
  if (verdict === undefined) return undefined
  if (verdict.heldMs === 0) {
    return { question, answer: 'No. Its port is closed, so nobody waited longer.', tone: 'bad' }
  }
  const until = verdict.kind === 'dead' ? `in ${spanText(Number(verdict.heldMs))}` : 'in time'
  return { question, answer: `No, not ${until}.${others}`, tone: 'bad' }
}

// ---- words ------------------------------------------------------------------------------

export function spanText(ms: number): string {
  if (ms < 1000) return `${Math.max(0, Math.round(ms))}\u00a0ms`
  if (ms < 60_000) return `${(ms / 1000).toFixed(1)}\u00a0s`
  const [count, unit] =
    ms < 3_600_000
      ? [Math.floor(ms / 60_000), 'minute']
      : ms < 86_400_000
        ? [Math.floor(ms / 3_600_000), 'hour']
        : [Math.floor(ms / 86_400_000), 'day']
  return `${count} ${unit}${count === 1 ? '' : 's'}`
}

export function agoText(ms: number): string {
  return ms < 5000
    ? 'just now'
    : `${ms < 60_000 ? `${Math.round(ms / 1000)}\u00a0s` : spanText(ms)} ago`
}

export function listText(names: readonly string[]): string {
  if (names.length < 2) return names.join('')
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`
}
