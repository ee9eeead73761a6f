// One review of the council by one member. It polls the seats, and proposes a term if the present one needs a successor.
// reviewer.ts decides who reviews, and when. The right to propose comes from the first of these that holds:
//
//   1. a quorum of each open term has answered
//   2. exactly half has answered, and the store names a seat of this half (witness.ts)
//   3. a roll call accounts for all processes that could vote in another term (roll-call.ts)

import { hasConsent, openTerms } from './acceptor.ts'
import { type Answers, isIn, votesIn } from './envoy.ts'
import { tieAfterMs } from './late-seats.ts'
import { getsWitness, nextSeats, type SeatParts, wantedSeats, youngestBut } from './next-seats.ts'
import { callRoll, type RollCallParts } from './roll-call.ts'
import type { Obstacle } from './roll-call-rule.ts'
import { registrarsOf } from './spreader.ts'
import { isQuorum, isSameSeating, SEATS_MAX, type Seat, type Term, type Win } from './term.ts'
import { changeTerm, type Proposal, type ProposerParts } from './term-change.ts'
import type { Witness } from './witness.ts'

/** The wait for the store. If the missing seats have ended, a roll call is sure to help, so the wait is short. */
const STORE_MS = { silent: 1000, ended: 100 }

export interface ReviewParts extends RollCallParts, ProposerParts, SeatParts {
  readonly witness: Witness
}

export interface ReviewOptions {
  /** A call has found no quorum. */
  readonly doubts: boolean
  /** A call has waited for the late seats already. */
  readonly isHurried: boolean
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

type Consents = Proposal['consents']

export async function review(parts: ReviewParts, options: ReviewOptions): Promise<Finding> {
  const { acceptor, envoy, host, witness } = parts
  const polled = await pollSeats(parts, options)
  const { term } = acceptor
  const byQuorum: Consents = (standings, agreed) => hasConsent(standings.values(), votesIn(agreed))
  if (term !== undefined && !options.needsRollCall) {
    if (byQuorum(polled, polled)) return await reseat(parts, term, polled, byQuorum, term.won)
    const won = await breakTies(parts, polled)
    if (acceptor.term !== term) return { kind: 'failed' }
    const byTie: Consents = (standings, agreed) =>
      hasConsent(standings.values(), votesIn(agreed), witness.winnerOf)
    if (won !== undefined) return await reseat(parts, term, polled, byTie, won)
  }
  // The first poll does not wait for late seats. A second one is cheaper than a roll call.
  const isLate = ({ name }: Seat) => host.roster.lives(name) && !polled.has(name)
  const mayAnswer = envoy.failures === 0 && term?.seats.some(isLate)
  if (!options.mayCallRoll || mayAnswer) return { kind: 'failed' }
  return await found(parts, polled, byQuorum)
}

/** Polls the living seats of each open term, also of those that the answers reveal. */
async function pollSeats(parts: ReviewParts, options: ReviewOptions): Promise<Answers> {
  const { acceptor, envoy, host } = parts
  const [asked, answers] = [new Set<string>(), new Map(await envoy.poll([host.selfName]))]
  const { term } = acceptor
  const mayTie = term !== undefined && (term.tie ?? term.won) !== undefined
  const lateMs = options.isHurried ? 0 : mayTie ? tieAfterMs(parts, term) : undefined
  const poll = async (names: readonly string[]) => {
    const unasked = names.filter((name) => name !== host.selfName && !asked.has(name))
    for (const name of unasked) asked.add(name)
    const polled = await envoy.pollQuickly(unasked, options.doubts, lateMs)
    for (const [name, answer] of polled) answers.set(name, answer)
    return unasked.length > 0
  }
  const pollLiving = () => {
    const seats = openTerms([acceptor, ...answers.values()]).flatMap((term) => term.seats)
    return poll(seats.map(({ name }) => name).filter((name) => host.roster.lives(name)))
  }
  while (await pollLiving());
  const lacksQuorum = !hasConsent([acceptor, ...answers.values()], isIn(answers))
  if (lacksQuorum && (await poll(registrarsOf(host)))) while (await pollLiving());
  // The term of this node may have changed since its own answer.
  return new Map([...answers, ...(await envoy.poll([host.selfName]))])
}

/** Asks the store about each open term of which exactly half has answered. Undefined unless this half has won all. */
async function breakTies(parts: ReviewParts, polled: Answers): Promise<Win | undefined> {
  const { attendance, host, witness } = parts
  const has = votesIn(polled)
  const hoped = (term: Term) => witness.winnerOf(term) ?? host.processId
  let won: Win | undefined
  const tied = openTerms(polled.values()).filter((term) => !isQuorum(term, has))
  // The row keeps only the highest tie, so the lower ones come first.
  for (const term of tied.sort((one, other) => (one.tie ?? 0) - (other.tie ?? 0))) {
    // An offer that cannot give this half the consent would only take it from the other.
    if (!hasConsent(polled.values(), has, hoped)) return undefined
    const missing = term.seats.filter((seat) => !has(seat))
    const haveEnded = missing.every((seat) => attendance.hasEnded(seat))
    await witness.offer(term, haveEnded ? STORE_MS.ended : STORE_MS.silent)
    const [{ origin, tie = 0 }, winner = ''] = [term, witness.winnerOf(term)]
    if (!isQuorum(term, has, winner)) return undefined
    const losers = [...(term.won?.losers ?? []), ...missing.map(({ address }) => address)]
    won = { origin, tie, winner, losers: [...new Set(losers)].slice(-SEATS_MAX) }
  }
  return won
}

/** With the consent of the open terms, a seat proposes the next one if that would differ. */
async function reseat(
  parts: ReviewParts,
  term: Term,
  known: Answers,
  consents: Consents,
  win: Win | undefined,
): Promise<Finding> {
  const { acceptor, host, witness } = parts
  if (!term.seats.some(({ process }) => process === host.processId)) return { kind: 'sound' }
  const { hasAskedAll, polled, seats } = await findSeats(parts, term, known)
  if (acceptor.term !== term) return { kind: 'failed' }
  if (seats.length === 0) return { kind: hasAskedAll ? 'sound' : 'failed' }
  const hasWitness = getsWitness(parts, seats, polled)
  const won = win?.losers.some((address) => isMissing(parts, polled, address)) ? win : undefined
  const isSame =
    isSameSeating(seats, term.seats) && hasWitness === (term.tie !== undefined) && won === term.won
  // A seat that has promised votes again only in a later term.
  const isStuck = term.seats.some(
    (seat) => isIn(polled)(seat) && (polled.get(seat.name)?.promised ?? '') > term.id,
  )
  if (isSame && !isStuck && !witness.isSpent(term)) return { kind: 'sound' }
  return await propose(parts, { seats, polled, consents, origin: term.origin, hasWitness, won })
}

/** Whether the loser of a tie may still offer itself, since it has neither answered nor ended. */
function isMissing({ acceptor, attendance }: ReviewParts, polled: Answers, address: string) {
  const isLate = (seat: Seat) =>
    seat.address === address && !polled.has(seat.name) && !attendance.hasEnded(seat)
  return attendance.isSilentAt(address) || acceptor.term?.seats.some(isLate) === true
}

/** Polls the members that may get a seat. */
async function findSeats(parts: ReviewParts, term: Term, known: Answers) {
  const { envoy, listing } = parts
  const declining = term.seats.filter(({ name }) => known.get(name)?.declines).length
  const isNew = (name: string) => !known.has(name) && !term.seats.some((one) => one.name === name)
  const asked = wantedSeats(parts, declining).filter(isNew)
  let polled = new Map([...known, ...(await envoy.pollQuickly(asked))])
  const isListed = term.seats.every(({ listedBy }) => listedBy !== undefined)
  // Calls wait while a tie is broken, so the look-up is left to the next review.
  const mayWait = isQuorum(term, votesIn(known)) || term.tie === undefined
  const looksUp = listing.source !== '' && mayWait && (!isListed || asked.length > 0)
  const listed = looksUp ? await listing.lookUp() : undefined
  let seats = nextSeats(parts, polled, listed)
  // All that were asked may leave too, as the old half of a blue-green deployment does.
  while (seats.length === 0) {
    const further = youngestBut(parts, new Set([...polled.keys(), ...asked]))
    if (further.length === 0) break
    asked.push(...further)
    polled = new Map([...polled, ...(await envoy.pollQuickly(further))])
    seats = nextSeats(parts, polled, listed)
  }
  return { polled, seats, hasAskedAll: asked.every((name) => polled.has(name)) }
}

/** Founds a term by a roll call, unless that reveals one with a quorum. */
async function found(parts: ReviewParts, known: Answers, hasQuorum: Consents): Promise<Finding> {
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
  const consents: Consents = (standings, agreed) =>
    [...polled].every(([name, { process }]) => agreed.get(name)?.process === process) &&
    openTerms(standings.values()).every(({ id }) => judged.has(id))
  const seats = nextSeats(parts, polled, listed)
  if (seats.length === 0) return { kind: 'sound' }
  const hasWitness = getsWitness(parts, seats, polled)
  return await propose(parts, { seats, polled, consents, origin: undefined, hasWitness })
}

async function propose(parts: ReviewParts, proposal: Proposal): Promise<Finding> {
  const term = await changeTerm(parts, proposal)
  return term ? { kind: 'chosen', term, polled: proposal.polled } : { kind: 'failed' }
}
