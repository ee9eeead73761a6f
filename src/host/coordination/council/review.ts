// One review of the council by one member: it polls the seats, and proposes a term if the present one needs a
// successor. That takes the consent of a quorum, or else a roll call. council.ts decides who reviews, and when.

import type { Millis } from '../../../core/index.ts'
import { type Acceptor, hasConsent, openTerms } from './acceptor.ts'
import type { Answers } from './envoy.ts'
import type { Listed } from './listing.ts'
import { callRoll, type RollCallParts } from './roll-call.ts'
import type { Obstacle } from './roll-call-rule.ts'
import { type Applicant, chooseSeats } from './seating.ts'
import { isQuorum, isSameSeating, SEATS_MAX, type Seat, type Term } from './term.ts'
import { changeTerm, isIn, type Proposal, type ProposerParts } from './term-change.ts'

/** The members nearest to this key know the term, so that a member among many finds it. */
const REGISTRY = 'council'

export interface ReviewParts extends RollCallParts, ProposerParts {
  readonly acceptor: Acceptor
}

export interface ReviewOptions {
  /** A call has found no quorum. */
  readonly doubts: boolean
  /** This member may call the roll. */
  readonly mayCallRoll: boolean
  /** It must, since it has been fenced. */
  readonly needsRollCall: boolean
}

export type Finding =
  | { readonly kind: 'chosen'; readonly term: Term; readonly polled: Answers }
  /** The term stays: it has its quorum, or all members leave and none can take a seat. */
  | { readonly kind: 'sound' }
  | { readonly kind: 'failed'; readonly obstacle?: Obstacle }

export const registrarsOf = ({ host }: Pick<ReviewParts, 'host'>) =>
  host.roster.nearest(REGISTRY, SEATS_MAX)

export async function review(parts: ReviewParts, options: ReviewOptions): Promise<Finding> {
  const { acceptor, envoy, host } = parts
  let polled = await pollSeats(parts, options.doubts)
  const { term } = acceptor
  const consents: Proposal['consents'] = (standings, agreed) =>
    hasConsent(standings.values(), (seat) => isIn(agreed)(seat) && !agreed.get(seat.name)?.isFenced)
  if (term === undefined || !consents(polled, polled) || options.needsRollCall) {
    const isLate = ({ name }: Seat) => host.roster.lives(name) && !polled.has(name)
    const mayAnswer = envoy.failures === 0 && term?.seats.some(isLate)
    return options.mayCallRoll && !mayAnswer
      ? await found(parts, polled, consents)
      : { kind: 'failed' }
  }
  if (!term.seats.some(({ process }) => process === host.processId)) return { kind: 'sound' }

  const declining = term.seats.filter(({ name }) => polled.get(name)?.declines).length
  const wanted = wantedSeats(parts, declining).filter(
    (name) => !polled.has(name) && !isSeat(term, name),
  )
  polled = new Map([...polled, ...(await envoy.pollQuickly(wanted))])
  const isListed = [...term.seats].every(({ listedBy }) => listedBy !== undefined)
  const listed = isListed && wanted.length === 0 ? undefined : await lookUpNames(parts)
  let seats = nextSeats(parts, polled, listed)
  // All that were asked may leave too, as the old half of a blue-green deployment does.
  while (seats.length === 0) {
    const further = youngestBut(parts, new Set([...polled.keys(), ...wanted]))
    if (further.length === 0) break
    wanted.push(...further)
    polled = new Map([...polled, ...(await envoy.pollQuickly(further))])
    seats = nextSeats(parts, polled, listed)
  }
  const isStuck = [...polled.values()].some(
    ({ process, promised }) =>
      promised > term.id && term.seats.some((seat) => seat.process === process),
  )
  if (acceptor.term !== term) return { kind: 'failed' }
  if (seats.length === 0 && !wanted.every((name) => polled.has(name))) return { kind: 'failed' }
  if (seats.length === 0 || (isSameSeating(seats, term.seats) && !isStuck)) return { kind: 'sound' }
  return await propose(parts, { seats, polled, consents, origin: term.origin })
}

const isSeat = ({ seats }: Term, name: string) => seats.some((seat) => seat.name === name)

const lookUpNames = ({ listing }: ReviewParts) =>
  listing.source === '' ? undefined : listing.lookUp()

/** Polls the living seats of each open term, also of those that the answers reveal. */
async function pollSeats(parts: ReviewParts, doubts: boolean): Promise<Answers> {
  const { acceptor, envoy, host } = parts
  const [asked, answers] = [new Set<string>(), new Map(await envoy.poll([host.selfName]))]
  const poll = async (names: readonly string[]) => {
    const unasked = names.filter((name) => name !== host.selfName && !asked.has(name))
    for (const name of unasked) asked.add(name)
    for (const [name, answer] of await envoy.pollQuickly(unasked, doubts)) answers.set(name, answer)
    return unasked.length > 0
  }
  const pollLiving = () => {
    const seats = openTerms([acceptor, ...answers.values()]).flatMap((term) => term.seats)
    return poll(seats.map(({ name }) => name).filter((name) => host.roster.lives(name)))
  }
  while (await pollLiving());
  if (
    !hasConsent([acceptor, ...answers.values()], isIn(answers)) &&
    (await poll(registrarsOf(parts)))
  )
    while (await pollLiving());
  // The term of this node may have changed since its own answer.
  return new Map([...answers, ...(await envoy.poll([host.selfName]))])
}

/** Founds a term by a roll call, unless that reveals one with a quorum. */
async function found(
  parts: ReviewParts,
  known: Answers,
  hasQuorum: Proposal['consents'],
): Promise<Finding> {
  const { roster, selfName } = parts.host
  if (roster.isLeafAmongOthers)
    return { kind: 'failed', ...(roster.names.size === 0 && { obstacle: { kind: 'only-leaves' } }) }
  const before = parts.acceptor.term
  const result = await callRoll(parts, known)
  if (parts.acceptor.term !== before) return { kind: 'failed' }
  if (result.obstacle !== undefined) return { kind: 'failed', obstacle: result.obstacle }
  const { answers: polled, listed } = result
  if (hasQuorum(polled, polled) && !polled.get(selfName)?.isFenced) return { kind: 'sound' }
  const judged = new Set(openTerms(polled.values()).map(({ id }) => id))
  const consents: Proposal['consents'] = (standings, agreed) =>
    [...polled].every(([name, { process }]) => agreed.get(name)?.process === process) &&
    openTerms(standings.values()).every(({ id }) => judged.has(id))
  const seats = nextSeats(parts, polled, listed)
  if (seats.length === 0) return { kind: 'sound' }
  return await propose(parts, { seats, polled, consents, origin: undefined })
}

async function propose(parts: ReviewParts, proposal: Proposal): Promise<Finding> {
  const term = await changeTerm(parts, proposal)
  return term ? { kind: 'chosen', term, polled: proposal.polled } : { kind: 'failed' }
}

// ---- the seats of the next term ---------------------------------------------------------------

type Known = Pick<ReviewParts, 'acceptor' | 'attendance' | 'host'>

function applicantOf({ attendance, host }: Known, name: string, bornMs?: Millis): Applicant {
  return {
    name,
    host: host.roster.view(name)?.address.host ?? '',
    bornMs: bornMs ?? attendance.bornMs(name),
  }
}

/** The names that would get seats by the member table alone, if so many seats were vacated. */
export function wantedSeats(parts: Known, vacated = 0): readonly string[] {
  const { acceptor, attendance, host } = parts
  const before = acceptor.term?.seats ?? []
  const staying = before.filter(attendance.mayLive).map(({ name }) => name)
  const isFree = (name: string) => !staying.includes(name)
  const applicants = {
    staying: staying.map((name) => applicantOf(parts, name)),
    others: [...host.roster.names].filter(isFree).map((name) => applicantOf(parts, name)),
    size: Math.max(before.length, attendance.recentSeats),
    nowMs: host.clock.now(),
  }
  const chosen = chooseSeats(applicants).map(({ name }) => name)
  const spare = applicants.others.filter(({ name }) => !chosen.includes(name))
  spare.sort((one, other) => one.bornMs - other.bornMs)
  return [...chosen, ...spare.slice(0, 2 * vacated).map(({ name }) => name)]
}

/** Deployments end the old members, so the youngest are most likely to stay. */
function youngestBut({ attendance, host }: Known, asked: ReadonlySet<string>): readonly string[] {
  return [...host.roster.names]
    .filter((name) => !asked.has(name))
    .sort((one, other) => attendance.bornMs(other) - attendance.bornMs(one))
    .slice(0, 2 * SEATS_MAX)
}

/** A seat that is only late stays. */
function nextSeats(
  parts: ReviewParts,
  polled: Answers,
  listed: Listed | undefined,
): readonly Seat[] {
  const { acceptor, attendance, host, listing } = parts
  const before = acceptor.term?.seats ?? []
  const nowMs = host.clock.now()
  const applicant = (seat: Seat) => {
    const answer = polled.get(seat.name)
    const isListed = listed?.targetByAddress.has(seat.address) && answer?.source === listing.source
    const listedBy =
      seat.listedBy ?? (isListed && listing.source !== '' ? listing.source : undefined)
    return {
      ...applicantOf(parts, seat.name, answer && nowMs - answer.ageMs),
      seat: { ...seat, listedBy },
    }
  }
  const seatOf = (name: string, process: string) => ({
    name,
    process,
    address: host.roster.addressOf(name),
  })
  const stays = (seat: Seat) =>
    polled.has(seat.name)
      ? isIn(polled)(seat) && !polled.get(seat.name)?.declines
      : attendance.mayLive(seat)
  const staying = before.filter(stays)
  const others = [...polled].filter(
    ([name, { declines }]) =>
      !declines && host.roster.lives(name) && !staying.some((seat) => seat.name === name),
  )
  const chosen = chooseSeats({
    // A member that has moved keeps its seat at the new address.
    staying: staying.map((seat) => applicant({ ...seat, ...seatOf(seat.name, seat.process) })),
    others: others.map(([name, { process }]) => applicant(seatOf(name, process))),
    size: Math.max(before.length, attendance.recentSeats),
    nowMs,
  })
  return withAnsweringQuorum(
    chosen.map(({ seat }) => seat),
    polled,
  )
}

/** A term needs a quorum of its own seats. If only half have answered, one of these must be the first. */
function withAnsweringQuorum(seats: readonly Seat[], polled: Answers): readonly Seat[] {
  const first = seats.find(isIn(polled))
  if (first === undefined || isQuorum({ seats }, isIn(polled))) return seats
  return [first, ...seats.filter((seat) => seat !== first)]
}
