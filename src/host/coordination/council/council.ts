// The council as one node sees it: its term, and whether the votes of this node count in it. This file answers the
// questions of other members, and spreads each new term. reviewer.ts decides when this node proposes one.
//
// Invariant: a vote counts only at a seat that has promised no later term, and is not fenced.

import type { Change, MemberView, Millis } from '../../../core/index.ts'
import { Rendezvous } from '../../base/rendezvous.ts'
import type { CoordinationHost } from '../base/host.ts'
import { Acceptor } from './acceptor.ts'
import { Contact } from './contact.ts'
import { Envoy, type Records } from './envoy.ts'
import { Fence } from './fence.ts'
import { Listing, type ListingParts } from './listing.ts'
import {
  ABSENT_MAX,
  type Answer,
  COUNCIL_REQUEST,
  type Question,
  readQuestion,
} from './messages.ts'
import { OWN_VERSION, ReleaseCheck } from './release-check.ts'
import { type ReviewParts, registrarsOf } from './review.ts'
import { Reviewer } from './reviewer.ts'
import type { Obstacle } from './roll-call-rule.ts'
import { type CouncilState, lacksVoters, stateOf } from './state.ts'
import type { Seat, Term } from './term.ts'

type Given = 'allowsSplit' | 'attendance' | 'commands' | 'config' | 'host' | 'machine' | 'tokens'

export interface CouncilParts
  extends Pick<ReviewParts, Given | 'isUnusedPort'>,
    Pick<ListingParts, 'resolve' | 'seeds'> {
  readonly aloneAfterMs?: Millis | undefined
  readonly records: Records & { readonly keepOwnRuns: () => void }
  /** Whether a running cluster may be searching for this node. */
  readonly mayBeSought: () => boolean
  /** This node helps to found a council, and no member knows an earlier one. */
  readonly onColdStart: () => void
  /** The council in which this node had a seat has yielded to another one. */
  readonly onMerge: () => void
}

export class Council {
  readonly #parts: CouncilParts & ReviewParts
  readonly #host: CoordinationHost
  readonly #acceptor = new Acceptor()
  readonly #contact: Contact
  readonly #fence: Fence
  readonly #releases: ReleaseCheck
  readonly #reviewer: Reviewer
  readonly #listeners: (() => void)[] = []
  readonly #stateListeners: ((state: CouncilState) => void)[] = []
  readonly #startMs: Millis
  /** The members that have been sent the present term. */
  readonly #informed = new Set<string>()
  #ownSeat: Seat | undefined
  #ranking: Rendezvous | undefined
  #hasRestoredClaims = false
  /** The kinds of the state and its obstacle, as the listeners know them. */
  #toldState = ''

  constructor(parts: CouncilParts) {
    const { aloneAfterMs = Number.POSITIVE_INFINITY, attendance, host, records } = parts
    const { clock, processId, selfName } = host
    const [acceptor, listing] = [this.#acceptor, new Listing({ ...parts, clock })]
    const answer = (question: Question) => this.#answer(question)
    const onAnswer = (name: string, { ageMs, protocol, term, token }: Answer) => {
      attendance.noteAge(name, ageMs)
      releases.noteAnswer(name, protocol)
      this.hear(term, token)
      this.#followState()
    }
    const envoy = new Envoy({ host, acceptor, records, answer, onAnswer })
    const ask = (name: string) => envoy.ask(name, { op: 'poll' })
    const releases = new ReleaseCheck({ clock, selfName, ask, onChange: () => this.#changed() })
    const mayStartAlone = () => clock.now() >= this.#startMs + aloneAfterMs
    this.#parts = { ...parts, acceptor, envoy, listing, mayStartAlone, processId, releases }
    this.#releases = releases
    this.#host = host
    this.#startMs = clock.now()
    const onNews = () => this.#followState()
    this.#contact = new Contact({ host, attendance, onNews })
    this.#fence = new Fence({ host, attendance, listing, onNews, onMayEnd: () => this.doubt() })
    host.paths.onChange(onNews)
    this.#reviewer = new Reviewer({
      ...this.#parts,
      fence: this.#fence,
      onNews,
      spread: () => this.#spread(),
      onChosen: (term, polled) => this.#announce(term, polled),
    })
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

  get state(): CouncilState {
    const { term } = this
    const facts = { hasTerm: term !== undefined, hasLostTie: false, obstacle: this.#obstacle }
    return stateOf({ ...facts, ...this.#contact.reachOf(term) })
  }

  /** The first two end the leases of this node, so they come before the finding of a review. */
  get #obstacle(): Obstacle | undefined {
    const { others, unchecked } = this.#releases
    if (this.#fence.isDropped) return { kind: 'fenced' }
    if (others.size > 0) return { kind: 'outdated', names: [...others] }
    if (this.#reviewer.obstacle !== undefined) return this.#reviewer.obstacle
    const waits = unchecked.size > 0 && this.#checksReleases
    return waits ? { kind: 'unchecked', names: [...unchecked] } : undefined
  }

  /** Calls the listener after each change of the kind of the state, or of its obstacle. */
  onState(listener: (state: CouncilState) => void): void {
    this.#stateListeners.push(listener)
  }

  /** Whether a member is suspected, has failed without a sign of its exit, or accepts no dials. Never this node. */
  isSilent(name: string): boolean {
    return this.#contact.isSilent(name)
  }

  get isSeat(): boolean {
    return this.#ownSeat !== undefined
  }

  /** For how long this node has known its term. */
  get termAgeMs(): Millis {
    return this.#host.clock.now() - this.#reviewer.adoptedMs
  }

  /** Whether the votes of this node count in its term. */
  get isVoting(): boolean {
    return (
      this.#ownSeat !== undefined &&
      !this.#acceptor.isChanging &&
      !this.#fence.isUp &&
      this.#releases.unchecked.size === 0
    )
  }

  /** Whether a member of another release lives (release-check.ts). */
  get isMixed(): boolean {
    return this.#releases.others.size > 0
  }

  get #checksReleases(): boolean {
    return this.isSeat || this.#host.roster.isFew
  }

  /** The living seats, the first for this key in front. That seat orders the calls for the key. */
  seatsFor(key: string): readonly string[] {
    const { attendance } = this.#parts
    this.#ranking ??= new Rendezvous(
      this.term?.seats.filter(attendance.mayLive).map(({ name }) => name) ?? [],
    )
    return this.#ranking.nearest(key, Number.POSITIVE_INFINITY)
  }

  /** Silence is no proof of that. */
  hasEnded(seat: Seat): boolean {
    return this.#parts.attendance.hasEnded(seat)
  }

  /** Calls the listener after each change of the term, and of `isMixed`. */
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
    if (
      name === this.#host.selfName ||
      this.#informed.has(name) ||
      this.#reviewer.state === 'closed'
    )
      return
    this.#informed.add(name)
    void this.#parts.envoy.ask(name, { op: 'poll' }).then((answer) => {
      if (answer === undefined) this.#informed.delete(name)
    })
  }

  /** This node has read finished keys from its storage. The seats get them once they are known. */
  shareRestored(): void {
    this.#hasRestoredClaims = this.term === undefined
    for (const { name, process } of this.term?.seats ?? [])
      void this.#parts.envoy.push(name, process)
  }

  /** A call has found no term, or no quorum. */
  doubt(): void {
    this.#reviewer.doubt()
  }

  // ---- following the node -----------------------------------------------------------------

  start(): void {
    this.#host.ready({}).then(
      () => this.#reviewer.start(),
      () => {},
    )
  }

  /** Returns whether another process has taken the name. */
  memberChanged(member: MemberView, change: Change): boolean {
    const { attendance } = this.#parts
    const { name } = member
    const arrival = attendance.memberChanged(member, change)
    const hasRestarted = arrival === 'restarted'
    if (this.term?.seats.some((seat) => seat.name === name)) this.#ranking = undefined
    this.#releases.memberChanged(member, arrival !== undefined)
    if (change === 'suspect') this.#contact.suspected(name)
    else if (change !== 'failed') this.#contact.forget(name)
    if (change !== 'suspect' && member.hearsay) this.#followMember(name, change, hasRestarted)
    this.#followState()
    return hasRestarted
  }

  #followMember(name: string, change: Change, hasRestarted: boolean): void {
    const { attendance, envoy } = this.#parts
    const isSeat = this.term?.seats.some((seat) => seat.name === name) === true
    if (hasRestarted || change !== 'update') this.#informed.delete(name)
    if (!this.#host.roster.lives(name)) envoy.forget(name)
    if (isSeat && this.term) attendance.checkQuorum(this.term, false)
    if (isSeat || this.#reviewer.obstacle !== undefined) envoy.failures = 0
    if (this.#checksReleases) this.#releases.run()
    if (change === 'failed' && isSeat) this.#fence.check()
    this.#reviewer.memberChanged()
  }

  #followState(): void {
    if (this.#reviewer.state === 'closed') return
    const { state } = this
    const told = `${state.kind} ${state.obstacle?.kind}`
    if (told === this.#toldState) return
    // The term of a member without a seat may be old, and the present seats may be on its side.
    const mayBeBehind = !this.#toldState.startsWith('cut-off') && !this.isSeat
    this.#toldState = told
    this.#contact.watch(lacksVoters(state))
    for (const listener of this.#stateListeners) listener(state)
    if (state.kind === 'cut-off' && mayBeBehind && this.#reviewer.state === 'running') this.doubt()
  }

  connectionLost(name: string): void {
    this.#parts.attendance.connectionLost(name)
  }

  /** Takes the word of an operator that a member has stopped for good. Returns whether the council missed it. */
  remove(name: string): boolean {
    const { term, attempts } = this.#acceptor
    const seats = [...(term?.seats ?? []), ...attempts.flatMap((attempt) => attempt.seats)]
    const wasMissed = this.#parts.attendance.remove(name, seats)
    if (wasMissed && this.#reviewer.obstacle !== undefined) this.doubt()
    return wasMissed
  }

  /** Begins to hand the seat of this node over. */
  leave(): void {
    this.#reviewer.leave()
  }

  get unanswered(): Envoy['unanswered'] {
    return this.#parts.envoy.unanswered
  }

  /** Whether a leave need not wait: this node has no seat, or no member can take it. */
  get isIdle(): boolean {
    return this.#reviewer.isIdle
  }

  close(): void {
    this.#reviewer.close()
    this.#contact.close()
    this.#fence.close()
    this.#releases.close()
  }

  // ---- answers ----------------------------------------------------------------------------

  #answer(question: Question): Answer {
    const { attendance, listing, mayBeSought, records, tokens } = this.#parts
    const { clock, processId, roster } = this.#host
    const agrees = this.#apply(question)
    const { term, attempts, promised } = this.#acceptor
    const silent = term === undefined ? attendance.silent : []
    return {
      term,
      attempts,
      promised,
      agrees,
      protocol: OWN_VERSION,
      process: processId,
      ageMs: clock.now() - this.#startMs,
      declines: this.#reviewer.state === 'leaving' || roster.isLeafAmongOthers,
      isFenced: this.#fence.isUp,
      isSought: mayBeSought(),
      source: listing.source,
      absent: silent.slice(0, ABSENT_MAX).map(({ name, address }) => ({ name, address })),
      version: records.version,
      token: tokens.highest,
      page: question.op === 'pull' ? records.page(question.since) : undefined,
    }
  }

  #apply(question: Question): boolean {
    const { records, tokens } = this.#parts
    if (question.op === 'push') records.merge(question.rows)
    if (question.op === 'poll' && question.doubts) this.#reviewer.takeDoubt()
    if (question.op === 'accept') {
      tokens.raise(question.token)
      return this.#acceptor.accept(question.next)
    }
    if (question.op !== 'promise') return true
    if (!this.#acceptor.promise(question.id)) return false
    // If all seats have ended, only the holders still know their leases.
    records.keepOwnRuns()
    // The question has brought no term either.
    if (this.term === undefined) this.#parts.onColdStart()
    this.#reviewer.promised()
    return true
  }

  // ---- a new term -------------------------------------------------------------------------

  #begin(term: Term, before: Term | undefined): void {
    const { attendance } = this.#parts
    this.#ownSeat = term.seats.find(({ process }) => process === this.#host.processId)
    this.#ranking = undefined
    this.#informed.clear()
    if (this.isSeat) this.#releases.run()
    attendance.noteVacated(before?.seats.length ?? 0)
    attendance.checkQuorum(term, true)
    if (this.#reviewer.state !== 'closed')
      this.#fence.follow(this.#ownSeat, term.origin !== before?.origin)
    this.#reviewer.adopted(this.#ownSeat)
    if (this.#hasRestoredClaims) this.shareRestored()
    this.#changed()
  }

  /** Two councils have met, as after a split brain. The seats of the earlier term give their claims to the later. */
  #merge(term: Term, before: Term, wasSeat: boolean): void {
    const { attendance, envoy } = this.#parts
    for (const seat of before.seats) if (attendance.mayLive(seat)) this.inform(seat.name)
    if (!wasSeat) return
    for (const { name, process } of term.seats) void envoy.push(name, process)
    this.#parts.onMerge()
  }

  #changed(): void {
    for (const listener of this.#listeners) listener()
    this.#followState()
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
}
