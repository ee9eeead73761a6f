// Decides when this node reviews the council (review.ts).
//
// Seats review in their order, so that two rarely propose at once; if they do, one fails and tries again. Other members
// review only when a call lacks its quorum, or the seats are gone. A healthy council sends nothing.

import { backOffMs } from '../../../core/base/back-off.ts'
import { followMs } from '../../../core/base/waits.ts'
import type { Millis } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import { invariant } from '../../base/invariant.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Fence } from './fence.ts'
import { mayHaveWitness, namesForWitness, wantedSeats } from './next-seats.ts'
import { type Finding, type ReviewParts, review } from './review.ts'
import type { Obstacle } from './roll-call-rule.ts'
import { SEASON_MS } from './seating.ts'
import { registrarsOf, type Spreader } from './spreader.ts'
import { isQuorum, proposerOf, SEATS_MAX, type Seat, type Term } from './term.ts'

/** Each further rank reviews this much later. */
const RANK_MS = 250
const PAUSE_MS_MIN = 5
const PAUSE_MS_MAX = 2000
/** A seed waits two seconds to be found. Meanwhile the pause stays as after so many failures, so work begins on time. */
const FAILURES_AT_START = 3
/** A seat that has promised and hears of no new term proposes one itself, after so many times for an answer. */
const STUCK_ANSWERS = 3
/** A seat without claims holds up a leave for this time at most, since a roll call loses nothing then. */
const EMPTY_SEAT_MS = 250
/** Among many members, the first seat tells a new registrar within this time. */
const REGISTRY_MS = 5000
/** Up to this size a roll call costs little, so a cluster that grows quickly gets its term on the way. */
const CROWD = 128
const EARLY_REGISTRY_MS = 1000
/** The joins of a start have ended after this time without a change. */
const QUIET_MS = 3000
/** The time for each member that a registrar leaves to the first roll call of the one before it. */
const TURN_MS_PER_MEMBER = 30
/**
 * Choosing seats reads the whole member table. So in a large cluster, the check whether a working term still has the
 * right seats is delayed by this time, multiplied by the number of members.
 */
const UPKEEP_MS_PER_MEMBER = 3
/** Seats that the seeds have not listed yet are looked up again, at pauses between these. */
const UNLISTED_MS_MIN = 5000
const UNLISTED_MS_MAX = 600_000

export interface ReviewerParts extends ReviewParts {
  readonly fence: Fence
  /** Called after each review. */
  readonly onNews: () => void
  readonly spreader: Spreader
  readonly onChosen: (term: Term, polled: Iterable<string>) => void
}

export class Reviewer {
  state: 'joining' | 'running' | 'leaving' | 'closed' = 'joining'
  obstacle: Obstacle | undefined
  adoptedMs: Millis = 0
  readonly #parts: ReviewerParts
  readonly #host: CoordinationHost
  readonly #alarm: Alarm
  #ownSeat: Seat | undefined
  #isReviewing = false
  #doubts = false
  /** The doubt comes from a call of this node. Polls pass on no other, or the seats would poll each other for ever. */
  #isOwnDoubt = false
  /** The next review waits neither for its pause nor for late seats. */
  #isHurried = false
  /** A member or the term has changed since the last review began. */
  #isStale = false
  /** A leave need not wait for a hand-over of the seat any more. */
  #hasResigned = false
  #resignMs = Number.POSITIVE_INFINITY
  #dueMs = Number.POSITIVE_INFINITY
  #reviewedMs = Number.NEGATIVE_INFINITY
  #promisedMs: Millis = 0
  #changedMs: Millis = 0

  constructor(parts: ReviewerParts) {
    this.#parts = parts
    this.#host = parts.host
    this.#alarm = parts.host.clock.alarm(() => this.#ring())
  }

  start(): void {
    if (this.state === 'joining') this.state = 'running'
    this.#plan()
  }

  /** A call has found no term, or no quorum. A lone node needs no timer for its review. */
  doubt(): void {
    this.#doubts = this.#isOwnDoubt = true
    if (this.state === 'joining') this.state = 'running'
    if (this.#host.clock.now() >= this.#nextReviewMs) this.#ring()
    else this.#by(this.#nextReviewMs)
  }

  /** A call has waited long enough for late seats. Once the store has been asked, that is an ordinary doubt. */
  hurry(): void {
    const term = this.#term
    if (term?.tie === undefined) return
    this.#isHurried ||= this.#isSeat && !this.#parts.witness.isSpent(term)
    this.doubt()
  }

  /**
   * Another member misses the council, and may lack the right to act: only seats ask the store, and among many only
   * seats and registrars call the roll. An outbound-only member never calls it. So if all other members are
   * outbound-only, this one founds the council for them, even if it has needed none itself.
   */
  takeDoubt(): void {
    const { isFew, isLeafAmongOthers, hasOthers } = this.#host.roster
    const isOnlyFounder = this.#term === undefined && !hasOthers && !isLeafAmongOthers
    const mayAct = isFew
      ? isOnlyFounder || (this.#isSeat && this.#term?.tie !== undefined)
      : this.#mayCallRoll
    if (!mayAct || this.#isReviewing) return
    this.#doubts = true
    this.#plan()
  }

  memberChanged(): void {
    this.#isStale = true
    this.#changedMs = this.#host.clock.now()
    this.#plan()
  }

  promised(): void {
    this.#promisedMs = this.#host.clock.now()
    this.#plan()
  }

  adopted(ownSeat: Seat | undefined): void {
    this.#ownSeat = ownSeat
    this.adoptedMs = this.#host.clock.now()
    this.#hasResigned = this.#isHurried = false
    this.obstacle = undefined
    this.#parts.envoy.failures = 0
    this.memberChanged()
  }

  leave(): void {
    if (this.state === 'closed') return
    this.state = 'leaving'
    this.#parts.envoy.failures = 0
    if (this.#parts.records.isEmpty) this.#resignMs = this.#host.clock.now() + EMPTY_SEAT_MS
    if (!this.isIdle) this.#by(this.#host.clock.now())
  }

  get isIdle(): boolean {
    const { clock, roster } = this.#host
    return !this.#isSeat || this.#hasResigned || !roster.hasOthers || clock.now() >= this.#resignMs
  }

  /** Whether this is the first seat, and it has yet to follow a change of the members. */
  get isSettling(): boolean {
    const { sharedStore } = this.#parts
    if (!this.#isSeat || this.#rank > 0 || this.state !== 'running') return false
    return sharedStore.isChecking || this.#isReviewing || this.#isStale || this.#wantsOtherSeats()
  }

  close(): void {
    this.state = 'closed'
    this.#alarm.clear()
  }

  get #isSeat(): boolean {
    return this.#ownSeat !== undefined
  }

  get #term(): Term | undefined {
    return this.#parts.acceptor.term
  }

  get #mayCallRoll(): boolean {
    const { roster, selfName } = this.#host
    return roster.isFew || this.#isSeat || registrarsOf(this.#host).includes(selfName)
  }

  /** The living seats come first, in their order. */
  get #rank(): number {
    const { selfName } = this.#host
    const seats = this.#term?.seats.filter(this.#parts.attendance.mayLive) ?? []
    if (this.#isSeat) return Math.max(0, seats.indexOf(this.#ownSeat as Seat))
    const at = registrarsOf(this.#host).indexOf(selfName)
    return seats.length + (at < 0 ? SEATS_MAX : at)
  }

  /** The earliest time of the next review. Two proposers that fail together pause for different times. */
  get #nextReviewMs(): Millis {
    const { envoy } = this.#parts
    const isAtOnce = envoy.failures === 0 || this.#isHurried
    const pauseMs = isAtOnce ? 0 : backOffMs(envoy.failures, PAUSE_MS_MIN, PAUSE_MS_MAX)
    const stuckMs = this.#promisedMs + STUCK_ANSWERS * envoy.answerMs
    return Math.max(
      this.#reviewedMs + (pauseMs && pauseMs * (1 + (this.#rank % 8) / 4)),
      this.#isAwaiting ? stuckMs : 0,
    )
  }

  /** Whether this node has promised a term to another member that may still complete it. */
  get #isAwaiting(): boolean {
    const { isChanging, promised } = this.#parts.acceptor
    const proposer = proposerOf(promised)
    const seat = this.#term?.seats.find(({ process }) => process === proposer)
    const isGone = seat !== undefined && !this.#parts.attendance.mayLive(seat)
    return isChanging && proposer !== this.#host.processId && !isGone
  }

  #by(atMs: Millis): void {
    if (this.state === 'closed' || this.state === 'joining' || atMs >= this.#dueMs) return
    this.#dueMs = atMs
    this.#alarm.set(atMs)
  }

  /** Costs little for a member without a seat, since a join may bring a thousand changes. */
  #plan(): void {
    const { clock, roster } = this.#host
    const term = this.#term
    const nowMs = clock.now()
    const isWhole =
      term !== undefined &&
      this.obstacle === undefined &&
      isQuorum(term, this.#parts.attendance.mayLive)
    if (!this.#isSeat && !this.#doubts && (isWhole || roster.names.size < (term ? 1 : 2))) return
    const isEarly = term === undefined && roster.names.size <= CROWD
    if (!this.#isSeat && !this.#doubts && !roster.isFew)
      return this.#by(nowMs + (isEarly ? EARLY_REGISTRY_MS : REGISTRY_MS))
    const isUrgent = this.#doubts || this.#isLacking
    if (!isUrgent && !this.#isStale) return
    const turnMs = this.#isHurried ? nowMs : nowMs + RANK_MS * this.#rank
    this.#by(Math.max(turnMs, this.#nextReviewMs, isUrgent ? 0 : this.#upkeepMs))
  }

  get #upkeepMs(): Millis {
    const { size } = this.#host.roster.names
    return size > CROWD ? this.#host.clock.now() + size * UPKEEP_MS_PER_MEMBER : 0
  }

  /** Whether the term needs a successor, or a roll call has not found one yet. */
  get #isLacking(): boolean {
    const { acceptor, attendance } = this.#parts
    const term = this.#term
    if (term === undefined || this.obstacle !== undefined) return true
    if (!this.#isSeat) return !isQuorum(term, attendance.mayLive)
    if (acceptor.isChanging || !term.seats.every(attendance.mayLive)) return true
    if (this.#parts.witness.isSpent(term) || this.#parts.witness.isOverruled) return true
    const declines = this.state === 'leaving' || this.#host.roster.isLeafAmongOthers
    return declines && !this.#hasResigned
  }

  /**
   * Among many, the registrars take turns at the first roll call, since each connects to all members. In a
   * crowd they begin after the last join, unless a call waits.
   */
  get #firstRollCallMs(): Millis {
    const { paths, roster } = this.#host
    if (this.#term !== undefined || roster.isFew) return 0
    const quietMs = this.#doubts || roster.names.size <= CROWD ? 0 : QUIET_MS
    const waitMs = quietMs + this.#rank * roster.names.size * TURN_MS_PER_MEMBER
    return waitMs === 0 ? 0 : followMs(paths, this.#changedMs + waitMs)
  }

  #ring(): void {
    const { clock, roster } = this.#host
    this.#dueMs = Number.POSITIVE_INFINITY
    if (this.#isReviewing || this.state === 'closed') return
    if (clock.now() < this.#nextReviewMs) return this.#by(this.#nextReviewMs)
    const turnMs = this.#firstRollCallMs
    if (clock.now() < turnMs && !this.#doubts)
      return this.#by(Math.min(turnMs, clock.now() + REGISTRY_MS))
    const isFirst = this.#isSeat && this.#rank === 0
    if (isFirst) this.#parts.spreader.spread()
    if (isFirst && this.#term && this.state === 'running')
      this.#parts.sharedStore.check(namesForWitness(this.#parts, this.#term))
    const isWanted =
      this.#isLacking &&
      (this.#isSeat ||
        ((this.#mayCallRoll || this.obstacle !== undefined) && this.state !== 'leaving'))
    const isAlone = this.#term === undefined && roster.names.size < 2
    const isDue = this.#doubts || (isWanted && !isAlone) || (isFirst && this.#wantsOtherSeats())
    this.#isStale = false
    if (isDue) void this.#review()
    else if (isFirst) this.#planUpkeep()
  }

  async #review(): Promise<void> {
    invariant(!this.#isReviewing, 'a member makes one proposal at a time')
    const { envoy } = this.#parts
    const needsRollCall = this.#parts.fence.isUp && this.#parts.fence.mayEnd
    const mayCallRoll = this.#mayCallRoll && this.#host.clock.now() >= this.#firstRollCallMs
    const options = {
      doubts: this.#isOwnDoubt,
      isHurried: this.#isHurried,
      mayCallRoll,
      needsRollCall,
    }
    const before = this.#term
    this.#doubts = this.#isOwnDoubt = this.#isHurried = false
    this.#isReviewing = true
    // Only the end of the node rejects a review.
    const finding = await review(this.#parts, options).catch((): Finding => ({ kind: 'failed' }))
    this.#isReviewing = false
    this.#reviewedMs = this.#host.clock.now()
    if (this.state === 'closed') return
    if (finding.kind === 'chosen') this.#parts.onChosen(finding.term, finding.polled.keys())
    else if (this.#term === before) {
      this.obstacle = finding.kind === 'failed' ? finding.obstacle : undefined
      const isStarting = this.obstacle?.kind === 'starting'
      envoy.failures = isStarting ? FAILURES_AT_START : envoy.failures + 1
      this.#doubts ||= isStarting
      this.#isOwnDoubt ||= isStarting && options.doubts
      this.#hasResigned ||=
        this.state === 'leaving' && (finding.kind === 'sound' || this.obstacle !== undefined)
    }
    this.#plan()
    if (this.#isSeat && this.#rank === 0) this.#planUpkeep()
    this.#parts.onNews()
  }

  #wantsOtherSeats(): boolean {
    const { seats = [], tie, won } = this.#term ?? {}
    if (mayHaveWitness(this.#parts, seats) !== (tie !== undefined)) return true
    const isSilent = (address: string) => this.#parts.attendance.isSilentAt(address)
    if (won !== undefined && !won.losers.some(isSilent) && this.#isStale) return true
    const hasMoved = ({ name, address }: Seat) => this.#host.roster.addressOf(name) !== address
    if (seats.some(hasMoved) || this.#host.clock.now() >= this.#lookUpMs) return true
    const wanted = wantedSeats(this.#parts)
    return wanted.length !== seats.length || wanted.some((name, at) => name !== seats[at]?.name)
  }

  /** When to look for seats that the seeds have not listed yet, as a name does until they are healthy. */
  get #lookUpMs(): Millis {
    const isListed = this.#term?.seats.every(({ listedBy }) => listedBy !== undefined)
    if (isListed || this.#parts.listing.source === '') return Number.POSITIVE_INFINITY
    const lastMs = Math.max(this.#reviewedMs, this.adoptedMs)
    return lastMs + Math.min(UNLISTED_MS_MAX, UNLISTED_MS_MIN + (lastMs - this.adoptedMs) / 4)
  }

  /** Sets the alarm of the first seat for the next member that becomes old enough, and for the next look-up. */
  #planUpkeep(): void {
    const { attendance } = this.#parts
    const [nowMs, upkeepMs] = [this.#host.clock.now(), this.#upkeepMs]
    for (const name of this.#host.roster.names) {
      const seasonedMs = attendance.bornMs(name) + SEASON_MS
      if (seasonedMs > nowMs) this.#by(Math.max(seasonedMs, upkeepMs))
    }
    if (this.#wantsOtherSeats()) this.#by(Math.max(nowMs + RANK_MS, this.#nextReviewMs))
    this.#by(this.#lookUpMs)
  }
}
