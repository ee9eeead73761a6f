// The time line of a case: a lane for the suspected member, and one for each that probed it.

import { type Accuser, type CaseFile, type Evidence, isVerdict } from './evidence.ts'

export interface Span {
  readonly fromMs: number
  readonly toMs: number
  readonly kind: 'seen' | 'suspect' | 'probe'
  readonly text: string
}

export interface Lane {
  readonly name: string
  readonly role: 'accused' | 'accuser' | 'witness'
  readonly isSick: boolean
  readonly spans: readonly Span[]
}

/** The drawing begins this long before the first probe; an earlier sign of life is at its edge. */
const BEFORE_MS = 1000

export function lanesOf(
  why: CaseFile,
  evidence: readonly Evidence[],
  accuser: Accuser | undefined,
): readonly Lane[] {
  const names = new Set(evidence.flatMap(({ kind, by }) => (LOOKED.has(kind) ? [by] : [])))
  names.delete(why.member.name)
  const witnesses = [...names].map((by): Lane => {
    const isAccuser = by === accuser?.by
    const isSick = isAccuser && accuser?.isSick === true
    const spans = probesOf(evidence.filter((one) => one.by === by))
    return { name: by, role: isAccuser ? 'accuser' : 'witness', isSick, spans }
  })
  const firstMs = Math.min(...witnesses.flatMap(({ spans }) => spans.map(({ fromMs }) => fromMs)))
  const spans = [...lastSeen(why, firstMs), ...suspicionOf(why, evidence)]
  return [{ name: why.member.name, role: 'accused', isSick: false, spans }, ...witnesses]
}

/** Kinds of evidence that a member has only if it probed the suspected member itself. */
const LOOKED = new Set(['no-ack', 'relays', 'stream', 'confirm'])

function lastSeen({ member: { seen } }: CaseFile, firstMs: number): readonly Span[] {
  if (seen === null || Date.parse(seen) > firstMs || !Number.isFinite(firstMs)) return []
  const fromMs = firstMs - BEFORE_MS
  return [{ fromMs, toMs: Math.max(fromMs, Date.parse(seen)), kind: 'seen', text: 'last seen' }]
}

function suspicionOf(why: CaseFile, evidence: readonly Evidence[]): readonly Span[] {
  const began = evidence.find(({ kind }) => kind === 'suspect' || kind === 'told-suspect')
  if (began === undefined) return []
  const ended = evidence.findLast((one) => one.kind === 'refuted' || isVerdict(one))
  // A crash is declared together with its suspicion.
  if (ended?.at === began.at) return []
  const text =
    ended?.kind === 'refuted' ? 'suspected, and answered' : 'suspected: it has time to answer'
  return [
    { fromMs: Date.parse(began.at), toMs: Date.parse(ended?.at ?? why.at), kind: 'suspect', text },
  ]
}

/** Returns the probes of one member. Their text names all the ways it tried. */
function probesOf(own: readonly Evidence[]): readonly Span[] {
  const ways = [
    'ping',
    ...(own.some(({ kind }) => kind === 'relays') ? ['relay'] : []),
    ...(own.some(({ kind }) => kind === 'stream') ? ['TCP'] : []),
  ]
  const probes = own.filter(({ kind }) => kind === 'no-ack')
  const text = `no answer by ${ways.join(', ')}`
  const spans = probes.map((probe): Span => {
    const toMs = Date.parse(probe.at)
    return { fromMs: toMs - Number(probe.timeoutMs), toMs, kind: 'probe', text }
  })
  const confirmed = own.find(({ kind }) => kind === 'confirm' || kind === 'stream')
  if (spans.length > 0 || confirmed === undefined) return spans
  const ms = Date.parse(confirmed.at)
  return [{ fromMs: ms, toMs: ms, kind: 'probe', text: 'no answer either' }]
}

const SHORT_STEPS_MS = [50, 100, 200, 500]

/** Returns round times for the axis, at most `max` steps of them. All times count from the first probe. */
export function ticksOf(fromMs: number, toMs: number, max: number): readonly number[] {
  const leastMs = (toMs - fromMs) / max
  const stepMs = SHORT_STEPS_MS.find((ms) => ms >= leastMs) ?? Math.ceil(leastMs / 1000) * 1000
  // An edge before the first probe gets no time, since it also stands for anything earlier.
  const first = Math.min(0, Math.floor(fromMs / stepMs) + 1)
  const length = Math.floor(toMs / stepMs) - first + 1
  return Array.from({ length }, (_, at) => (first + at) * stepMs)
}
