// The council as one node sees it: its term, and whether the votes of this node count in it. This file answers the
// questions of other members, and decides when this node reviews the council (review.ts).
//
// Seats review in their order, so that two rarely propose at once; if they do, one fails and tries again. Other members
// review only when a call lacks its quorum, or the seats are gone. A healthy council sends nothing.
// Invariant: a vote counts only at a seat that has promised no later term, is not fenced, and knows no member of 0.10.0.

import { backOffMs } from '../../../core/base/back-off.ts'
import type { Change, MemberView, Millis } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import { Rendezvous } from '../../base/rendezvous.ts'
import type { TableHost } from '../hand-over/table.ts'
import { Acceptor } from './acceptor.ts'
import { ANSWER_MS, Envoy, type Records } from './envoy.ts'
import { Fence } from './fence.ts'
import { Listing, type ListingParts } from './listing.ts'
import {
  ABSENT_MAX,
  type Answer,
  COUNCIL_REQUEST,
  type Question,
  readQuestion,
} from './messages.ts'
import { obstacleText } from './obstacle-text.ts'
import { type Finding, type ReviewParts, registrarsOf, review, wantedSeats } from './review.ts'
import type { Obstacle } from './roll-call-rule.ts'
import { SEASON_MS } from './seating.ts'
import { isQuorum, type Seat, type Term } from './term.ts'

/** Each further rank reviews this much later. */
const RANK_MS = 250
const PAUSE_MS_MIN = 5
const PAUSE_MS_MAX = 2000
/** A seat that has promised and hears of no new term proposes one itself, after so many times for an answer. */
const STUCK_ANSWERS = 3
/** Among many members, the first seat tells a new registrar within this time. */
const REGISTRY_MS = 5000
/** Seats that the seeds have not listed yet are looked up again, at pauses between these. */
const UNLISTED_MS_MIN = 5000
const UNLISTED_MS_MAX = 600_000

type Given = 'allowsSplit' | 'attendance' | 'commands' | 'config' | 'host' | 'machine' | 'tokens'

export interface CouncilParts
  extends Pick<ReviewParts, Given | 'isUnusedPort'>,
    Pick<ListingParts, 'resolve' | 'seeds'> {
  readonly aloneAfterMs?: Millis | undefined
  readonly records: Records & { readonly keepOwnRuns: () => void }
  /** Whether a running cluster may be searching for this node. */
  readonly mayBeSought: () => boolean
}

export class Council {
  /** Why the last review has found no term that can decide. */
  obstacle: Obstacle | undefined
  readonly #parts: CouncilParts & ReviewParts
  readonly #host: TableHost
  readonly #acceptor = new Acceptor()
  readonly #fence: Fence
  readonly #alarm: Alarm
  readonly #listeners: (() => void)[] = []
  readonly #startMs: Millis
  /** The members that have been sent the present term. */
  readonly #informed = new Set<string>()
  #state: 'joining' | 'running' | 'leaving' | 'closed' = 'joining'
  #ownSeat: Seat | undefined
  #ranking: Rendezvous | undefined
  #isReviewing = false
  #doubts = false
  /** A member or the term has changed since the last review began. */
  #isStale = false
  #hasResigned = false
  #dueMs = Number.POSITIVE_INFINITY
  #reviewedMs = Number.NEGATIVE_INFINITY
  #promisedMs: Millis = 0
  #adoptedMs: Millis = 0

  constructor(parts: CouncilParts) {
    const { aloneAfterMs = Number.POSITIVE_INFINITY, attendance, host, records } = parts
    const { clock, processId } = host
    const [acceptor, listing] = [this.#acceptor, new Listing({ ...parts, clock })]
    const answer = (question: Question) => this.#answer(question)
    const onAnswer = ({ term, token }: Answer) => this.hear(term, token)
    const envoy = new Envoy({ host, acceptor, attendance, records, answer, onAnswer })
    const mayStartAlone = () => clock.now() >= this.#startMs + aloneAfterMs
    this.#parts = { ...parts, acceptor, envoy, listing, mayStartAlone, processId }
    this.#host = host
    this.#startMs = clock.now()
    this.#alarm = clock.alarm(() => this.#ring())
    this.#fence = new Fence({ host, attendance, listing, onMayEnd: () => this.doubt() })
    host.onRequest(COUNCIL_REQUEST, ({ text }) => {
      const question = readQuestion(text)
      this.hear(question.term)
      return JSON.stringify(this.#answer(question))
    })
  }

  // ---- for votes --------------------------------------------------------------------------

  get term(): Term | undefined {
    return this.#acceptor.term
  }

  get isSeat(): boolean {
    return this.#ownSeat !== undefined
  }

  /** Whether some calls may have begun in an earlier term. */
  get isFresh(): boolean {
    return this.#host.clock.now() < this.#adoptedMs + ANSWER_MS
  }

  /** Whether the votes of this node count in its term. */
  get isVoting(): boolean {
    return (
      this.#ownSeat !== undefined &&
      !this.#acceptor.isChanging &&
      !this.#fence.isUp &&
      !this.isBarred
    )
  }

  /** Others may grant keys without this council, so its holders must stop. */
  get isBarred(): boolean {
    return this.#fence.isDropped || this.#parts.attendance.outdated.size > 0
  }

  /** Whether the obstacle is likely to last for longer than a vote. */
  get isStalled(): boolean {
    const kind = this.obstacle?.kind
    return this.#parts.attendance.outdated.size > 0 || kind === 'absent' || kind === 'leases'
  }

  /** Why calls find no quorum, with the next step; undefined if that is unknown. */
  get problem(): string | undefined {
    return this.cause && obstacleText(this.cause)
  }

  get cause(): Obstacle | undefined {
    const { outdated } = this.#parts.attendance
    return outdated.size > 0 ? { kind: 'outdated', names: [...outdated] } : this.obstacle
  }

  /** The living seats, the first for this key in front. That seat orders the calls for the key. */
  seatsFor(key: string): readonly string[] {
    const { attendance } = this.#parts
    this.#ranking ??= new Rendezvous(
      this.term?.seats.filter(attendance.mayLive).map(({ name }) => name) ?? [],
    )
    return this.#ranking.nearest(key, Number.POSITIVE_INFINITY)
  }

  /** Calls the listener after each change of the term, and when this node begins to bar votes. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** Takes the term and the highest token of another member. */
  hear(term: Term | undefined, token = 0): void {
    this.#parts.tokens.hear(token)
    const [before, wasSeat, hasPromised] = [
      this.term,
      this.isSeat,
      this.#acceptor.promised === term?.id,
    ]
    if (term === undefined || !this.#acceptor.adopt(term)) return
    this.#begin(term, before)
    if (before !== undefined && before.origin !== term.origin && !hasPromised)
      this.#merge(term, before, wasSeat)
  }

  /** Sends the term to a member that has shown an earlier one. */
  inform(name: string): void {
    if (name === this.#host.selfName || this.#informed.has(name) || this.#state === 'closed') return
    this.#informed.add(name)
    void this.#parts.envoy.ask(name, { op: 'poll' }).then((answer) => {
      if (answer === undefined) this.#informed.delete(name)
      this.#followOutdated()
    })
  }

  /** A call has found no term, or no quorum. A lone node needs no timer for its review. */
  doubt(): void {
    this.#doubts = true
    if (this.#state === 'joining') this.#state = 'running'
    if (this.#host.clock.now() >= this.#nextReviewMs) this.#ring()
    else this.#by(this.#nextReviewMs)
  }

  // ---- following the node -----------------------------------------------------------------

  start(): void {
    const run = () => {
      if (this.#state === 'joining') this.#state = 'running'
      this.#plan()
    }
    this.#host.ready({}).then(run, () => {})
  }

  /** Returns whether another process has taken the name. */
  memberChanged(member: MemberView, change: Change): boolean {
    const { attendance, envoy } = this.#parts
    const { name } = member
    const hasRestarted = attendance.memberChanged(member, change)
    if (change === 'suspect' || !member.hearsay) return hasRestarted
    if (hasRestarted || change !== 'update') this.#informed.delete(name)
    const isSeat = this.term?.seats.some((seat) => seat.name === name) === true
    if (isSeat) this.#ranking = undefined
    if (isSeat && this.term) attendance.checkQuorum(this.term, false)
    if (isSeat || this.obstacle !== undefined) envoy.failures = 0
    if (this.isSeat && attendance.isUnchecked(name)) this.inform(name)
    this.#isStale = true
    this.#followOutdated()
    if (change === 'failed' && isSeat) this.#fence.check()
    this.#plan()
    return hasRestarted
  }

  /** Takes the word of an operator that a member has stopped for good. Returns whether the council missed it. */
  remove(name: string): boolean {
    const { term, attempts } = this.#acceptor
    const seats = [...(term?.seats ?? []), ...attempts.flatMap((attempt) => attempt.seats)]
    const wasMissed = this.#parts.attendance.remove(name, seats)
    if (wasMissed && this.obstacle !== undefined) this.doubt()
    return wasMissed
  }

  /** Begins to hand the seat of this node over. */
  leave(): void {
    if (this.#state === 'closed') return
    this.#state = 'leaving'
    this.#parts.envoy.failures = 0
    // Without claims, a roll call loses nothing.
    this.#hasResigned = this.#parts.records.version === 0
    if (!this.isIdle) this.#by(this.#host.clock.now())
  }

  /** Whether a leave need not wait: this node has no seat, or no member can take it. */
  get isIdle(): boolean {
    return !this.isSeat || this.#hasResigned || !this.#host.roster.hasOthers
  }

  close(): void {
    this.#state = 'closed'
    this.#alarm.clear()
    this.#fence.close()
  }

  // ---- answers ----------------------------------------------------------------------------

  #answer(question: Question): Answer {
    const { attendance, listing, mayBeSought, records, tokens } = this.#parts
    const { clock, processId, roster } = this.#host
    const agrees = this.#apply(question)
    const { term, attempts, promised } = this.#acceptor
    const absent = term === undefined ? attendance.silent.slice(0, ABSENT_MAX) : []
    return {
      term,
      attempts,
      promised,
      agrees,
      process: processId,
      ageMs: clock.now() - this.#startMs,
      declines: this.#state === 'leaving' || roster.isLeafAmongOthers,
      isFenced: this.#fence.isUp,
      isSought: mayBeSought(),
      source: listing.source,
      absent: absent.map(({ name, address }) => ({ name, address })),
      version: records.version,
      token: tokens.highest,
      page: question.op === 'pull' ? records.page(question.since) : undefined,
    }
  }

  #apply(question: Question): boolean {
    const { records, tokens } = this.#parts
    if (question.op === 'push') records.merge(question.rows)
    if (question.op === 'poll' && question.doubts) this.#takeDoubt()
    if (question.op === 'accept') {
      tokens.raise(question.token)
      return this.#acceptor.accept(question.next)
    }
    if (question.op !== 'promise') return true
    if (!this.#acceptor.promise(question.id)) return false
    // If all seats have ended, only the holders still know their leases.
    records.keepOwnRuns()
    this.#promisedMs = this.#host.clock.now()
    this.#plan()
    return true
  }

  /** Among many, only seats and registrars call the roll. They learn from a poll that the others miss the council. */
  #takeDoubt(): void {
    if (this.#host.roster.isFew || !this.#mayCallRoll || this.#isReviewing) return
    this.#doubts = true
    this.#plan()
  }

  // ---- a new term -------------------------------------------------------------------------

  #begin(term: Term, before: Term | undefined): void {
    const { attendance, envoy } = this.#parts
    this.#ownSeat = term.seats.find(({ process }) => process === this.#host.processId)
    this.#ranking = undefined
    this.#informed.clear()
    this.#adoptedMs = this.#host.clock.now()
    this.#hasResigned &&= this.#parts.records.version === 0
    this.#isStale = true
    this.obstacle = undefined
    envoy.failures = 0
    attendance.checkQuorum(term, true)
    if (this.#state !== 'closed') this.#fence.follow(this.#ownSeat, term.origin !== before?.origin)
    this.#plan()
    for (const listener of this.#listeners) listener()
  }

  /** Two councils have met, as after a split brain. The seats of the earlier term give their claims to the later. */
  #merge(term: Term, before: Term, wasSeat: boolean): void {
    const { attendance, envoy } = this.#parts
    for (const seat of before.seats) if (attendance.mayLive(seat)) this.inform(seat.name)
    if (wasSeat) for (const { name, process } of term.seats) void envoy.push(name, process)
  }

  #wasOutdated = false

  #followOutdated(): void {
    const isOutdated = this.#parts.attendance.outdated.size > 0
    if (isOutdated === this.#wasOutdated) return
    this.#wasOutdated = isOutdated
    for (const listener of this.#listeners) listener()
  }

  // ---- when to review ---------------------------------------------------------------------

  get #mayCallRoll(): boolean {
    const { roster, selfName } = this.#host
    return roster.isFew || this.isSeat || registrarsOf(this.#parts).includes(selfName)
  }

  /** The living seats come first, in their order. */
  get #rank(): number {
    const { selfName } = this.#host
    const seats = this.term?.seats.filter(this.#parts.attendance.mayLive) ?? []
    if (this.isSeat) return Math.max(0, seats.indexOf(this.#ownSeat as Seat))
    const at = registrarsOf(this.#parts).indexOf(selfName)
    return seats.length + (at < 0 ? 5 : at)
  }

  /** The earliest time of the next review. Two proposers that fail together pause for different times. */
  get #nextReviewMs(): Millis {
    const { envoy } = this.#parts
    const pauseMs = envoy.failures === 0 ? 0 : backOffMs(envoy.failures, PAUSE_MS_MIN, PAUSE_MS_MAX)
    const stuckMs = this.#promisedMs + STUCK_ANSWERS * envoy.answerMs
    return Math.max(
      this.#reviewedMs + pauseMs * (1 + (this.#rank % 8) / 4),
      this.#isAwaiting ? stuckMs : 0,
    )
  }

  /** Whether this node has promised a term to another member that may still complete it. */
  get #isAwaiting(): boolean {
    const { isChanging, promised } = this.#acceptor
    const proposer = promised.slice(promised.indexOf(' ') + 1)
    const seat = this.term?.seats.find(({ process }) => process === proposer)
    const isGone = seat !== undefined && !this.#parts.attendance.mayLive(seat)
    return isChanging && proposer !== this.#host.processId && !isGone
  }

  #by(atMs: Millis): void {
    if (this.#state === 'closed' || this.#state === 'joining' || atMs >= this.#dueMs) return
    this.#dueMs = atMs
    this.#alarm.set(atMs)
  }

  /** Costs little for a member without a seat, since a join may bring a thousand changes. */
  #plan(): void {
    const { clock, roster } = this.#host
    const { term } = this
    const nowMs = clock.now()
    const isWhole = term !== undefined && isQuorum(term, this.#parts.attendance.mayLive)
    if (!this.isSeat && !this.#doubts && (isWhole || roster.names.size < (term ? 1 : 2))) return
    if (!this.isSeat && !this.#doubts && !roster.isFew) return this.#by(nowMs + REGISTRY_MS)
    const isUrgent = this.#doubts || this.#isStale || this.#isLacking
    if (isUrgent) this.#by(Math.max(nowMs + RANK_MS * this.#rank, this.#nextReviewMs))
  }

  /** Whether the term needs a successor, or a roll call has not found one yet. */
  get #isLacking(): boolean {
    const { acceptor, attendance } = this.#parts
    const { term } = this
    if (term === undefined || this.obstacle !== undefined) return true
    if (!this.isSeat) return !isQuorum(term, attendance.mayLive)
    if (acceptor.isChanging || !term.seats.every(attendance.mayLive)) return true
    const declines = this.#state === 'leaving' || this.#host.roster.isLeafAmongOthers
    return declines && !this.#hasResigned
  }

  #ring(): void {
    const { clock, roster } = this.#host
    this.#dueMs = Number.POSITIVE_INFINITY
    if (this.#isReviewing || this.#state === 'closed') return
    if (clock.now() < this.#nextReviewMs) return this.#by(this.#nextReviewMs)
    this.#isStale = false
    const isFirst = this.isSeat && this.#rank === 0
    if (isFirst) this.#spread()
    const isWanted =
      this.#isLacking && (this.isSeat || (this.#mayCallRoll && this.#state !== 'leaving'))
    const isAlone = this.term === undefined && roster.names.size < 2
    if (this.#doubts || (isWanted && !isAlone) || (isFirst && this.#wantsOtherSeats()))
      void this.#review()
    else if (isFirst) this.#planUpkeep()
  }

  async #review(): Promise<void> {
    const { envoy } = this.#parts
    const needsRollCall = this.#fence.isUp && this.#fence.mayEnd
    const options = { doubts: this.#doubts, mayCallRoll: this.#mayCallRoll, needsRollCall }
    const before = this.term
    this.#doubts = false
    this.#isReviewing = true
    // Only the end of the node rejects a review.
    const finding = await review(this.#parts, options).catch((): Finding => ({ kind: 'failed' }))
    this.#isReviewing = false
    this.#reviewedMs = this.#host.clock.now()
    if (this.#state === 'closed') return
    if (finding.kind === 'chosen') this.#announce(finding.term, finding.polled.keys())
    else if (this.term === before) {
      envoy.failures++
      this.obstacle = finding.kind === 'failed' ? finding.obstacle : undefined
      this.#hasResigned =
        this.#state === 'leaving' && (finding.kind === 'sound' || this.obstacle !== undefined)
    }
    this.#followOutdated()
    this.#plan()
    if (this.isSeat && this.#rank === 0) this.#planUpkeep()
  }

  #announce(term: Term, polled: Iterable<string>): void {
    const seats = [...(this.term?.seats ?? []), ...term.seats].map(({ name }) => name)
    this.hear(term)
    for (const name of [...seats, ...polled]) if (this.#host.roster.lives(name)) this.inform(name)
    this.#spread()
  }

  #spread(): void {
    const { roster } = this.#host
    for (const name of roster.isFew ? roster.names : registrarsOf(this.#parts)) this.inform(name)
  }

  #wantsOtherSeats(): boolean {
    const seats = this.term?.seats ?? []
    const hasMoved = ({ name, address }: Seat) =>
      String(this.#host.roster.view(name)?.address) !== address
    if (seats.some(hasMoved) || this.#host.clock.now() >= this.#lookUpMs) return true
    return wantedSeats(this.#parts).some((name, at) => name !== seats[at]?.name)
  }

  /** When to look for seats that the seeds have not listed yet, as a name does until they are healthy. */
  get #lookUpMs(): Millis {
    const isListed = this.term?.seats.every(({ listedBy }) => listedBy !== undefined)
    if (isListed || this.#parts.listing.source === '') return Number.POSITIVE_INFINITY
    const lastMs = Math.max(this.#reviewedMs, this.#adoptedMs)
    return lastMs + Math.min(UNLISTED_MS_MAX, UNLISTED_MS_MIN + (lastMs - this.#adoptedMs) / 4)
  }

  /** Sets the alarm of the first seat for the next member that becomes old enough, and for the next look-up. */
  #planUpkeep(): void {
    const { attendance } = this.#parts
    const nowMs = this.#host.clock.now()
    for (const name of this.#host.roster.names) {
      const seasonedMs = attendance.bornMs(name) + SEASON_MS
      if (seasonedMs > nowMs) this.#by(seasonedMs)
    }
    if (this.#wantsOtherSeats()) this.#by(Math.max(nowMs + RANK_MS, this.#nextReviewMs))
    this.#by(this.#lookUpMs)
  }
}
