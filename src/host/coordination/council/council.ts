// The council as one node sees it: its term, its state, and whether the votes of this node count. This file connects the
// parts of the folder, and passes changes of members and of the term to them. docs/internals/locks.md has the argument.
//
//   the rule, without clock or I/O      term.ts, acceptor.ts, seating.ts, roll-call-rule.ts, state.ts
//   evidence about other processes      attendance.ts, contact.ts, listing.ts, fence.ts, release-check.ts, shared-store.ts
//   choosing the next term              reviewer.ts (when), review.ts (by which right), next-seats.ts (who), term-change.ts (how); settling.ts waits
//   without a quorum                    late-seats.ts and witness.ts for a tie; roll-call.ts and dials.ts
//   questions and answers               messages.ts, envoy.ts, responder.ts, spreader.ts

import type { Change, MemberView, Millis } from '../../../core/index.ts'
import type { StateStore } from '../../api/store-api.ts'
import { invariant } from '../../base/invariant.ts'
import { Rendezvous } from '../../base/rendezvous.ts'
import { Acceptor } from './acceptor.ts'
import { Contact } from './contact.ts'
import { Envoy } from './envoy.ts'
import { Fence } from './fence.ts'
import { patienceMs } from './late-seats.ts'
import { Listing, type ListingParts } from './listing.ts'
import { type Answer, COUNCIL_REQUEST, type Question, readQuestion } from './messages.ts'
import { ReleaseCheck } from './release-check.ts'
import { answer, type ResponderParts } from './responder.ts'
import { Reviewer } from './reviewer.ts'
import type { Obstacle } from './roll-call-rule.ts'
import { awaitSettled } from './settling.ts'
import { SharedStore } from './shared-store.ts'
import { Spreader } from './spreader.ts'
import { type CouncilState, isApart, lacksVoters, type Reach, stateOf } from './state.ts'
import type { Seat, Term } from './term.ts'
import { Witness } from './witness.ts'

type Given = 'allowsSplit' | 'attendance' | 'commands' | 'config' | 'host' | 'machine' | 'tokens'

export interface CouncilParts
  extends Pick<ResponderParts, Given | 'isUnusedPort' | 'mayBeSought' | 'onColdStart' | 'records'>,
    Pick<ListingParts, 'resolve' | 'seeds'> {
  readonly aloneAfterMs?: Millis | undefined
  readonly store: StateStore | undefined
  /** The council in which this node had a seat has yielded to another one. */
  readonly onMerge: () => void
}

export class Council {
  readonly #parts: CouncilParts & ResponderParts
  readonly #acceptor = new Acceptor()
  readonly #contact: Contact
  readonly #fence: Fence
  readonly #releases: ReleaseCheck
  readonly #reviewer: Reviewer
  readonly #spreader: Spreader
  readonly #listeners: (() => void)[] = []
  readonly #stateListeners: ((state: CouncilState) => void)[] = []
  readonly #awaitingTerm = new Set<() => void>()
  #ownSeat: Seat | undefined
  #ranking: Rendezvous | undefined
  #hasRestoredClaims = false
  /** The state that the listeners know. */
  #toldState: CouncilState = { kind: 'forming', obstacle: undefined }
  /** The term for which a seat has reported a lost tie. A member without a seat does not ask the store. */
  #lostTerm: Term | undefined

  constructor(given: CouncilParts) {
    const { aloneAfterMs = Number.POSITIVE_INFINITY, attendance, config, host, store } = given
    const { clock, processId, selfName } = host
    const [acceptor, startMs] = [this.#acceptor, clock.now()]
    const onNews = () => this.#followState()

    const envoy = new Envoy({
      ...{ host, acceptor, records: given.records },
      answer: (question) => answer(this.#parts, question),
      onAnswer: (name, one) => this.#noteAnswer(name, one),
    })
    this.#spreader = new Spreader(host, envoy)

    const listing = new Listing({ ...given, clock })
    this.#contact = new Contact({ host, attendance, onNews })
    this.#fence = new Fence({ host, attendance, listing, onNews, onMayEnd: () => this.doubt() })
    this.#releases = new ReleaseCheck({
      ...{ clock, selfName },
      ask: (name) => envoy.ask(name, { op: 'poll' }),
      onChange: () => this.#changed(),
    })
    const witness = new Witness({
      ...{ host, store, label: config.label, standing: acceptor },
      onAnswer: () => this.#followWitness(),
    })
    const sharedStore = new SharedStore({
      ...{ host, attendance, envoy, witness },
      onNews: () => this.#reviewer.memberChanged(),
    })

    const reviewParts = {
      ...{ ...given, acceptor, envoy, listing, processId, sharedStore, witness },
      releases: this.#releases,
      mayStartAlone: () => clock.now() >= startMs + aloneAfterMs,
    }
    this.#reviewer = new Reviewer({
      ...{ ...reviewParts, onNews, fence: this.#fence, spreader: this.#spreader },
      onChosen: (term, polled) => this.#announce(term, polled),
    })
    this.#parts = {
      ...{ ...reviewParts, startMs, reviewer: this.#reviewer },
      isFenced: () => this.#isFenced,
      hasLostTie: () => this.#hasLostTie(this.#contact.reachOf(this.term)),
    }
    host.paths.onChange(onNews)
    host.onRequest(COUNCIL_REQUEST, ({ text }) => this.#respond(readQuestion(text)))
  }

  // ---- the state --------------------------------------------------------------------------

  get state(): CouncilState {
    const reach = this.#contact.reachOf(this.term)
    const [hasTerm, hasLostTie] = [this.term !== undefined, this.#hasLostTie(reach)]
    return stateOf({ hasTerm, hasLostTie, obstacle: this.#obstacle, ...reach })
  }

  /** Calls the listener after each change of the kind of the state, or of its obstacle. */
  onState(listener: (state: CouncilState) => void): void {
    this.#stateListeners.push(listener)
  }

  /** Whether a member is suspected, has failed without a sign of its exit, or accepts no dials. Never this node. */
  isSilent(name: string): boolean {
    return this.#contact.isSilent(name)
  }

  /** The first three end the leases of this node, so they come before the finding of a review. */
  get #obstacle(): Obstacle | undefined {
    const { others, unchecked } = this.#releases
    if (this.#parts.witness.isOverruled) return { kind: 'overruled' }
    if (this.#fence.isDropped) return { kind: 'fenced' }
    if (others.size > 0) return { kind: 'outdated', names: [...others] }
    if (this.#reviewer.obstacle !== undefined) return this.#reviewer.obstacle
    const waits = unchecked.size > 0 && this.#checksReleases
    return waits ? { kind: 'unchecked', names: [...unchecked] } : undefined
  }

  /** A loss counts only while the winner is silent. Otherwise its term is about to arrive. */
  #hasLostTie({ quorumElsewhere, silent }: Reach): boolean {
    const [{ witness }, { term }] = [this.#parts, this]
    if (witness.isOverruled) return true
    if (quorumElsewhere === 'none' || term === undefined) return false
    const winner = witness.winnerOf(term)
    if (winner === undefined) return this.#lostTerm === term
    return !term.seats.some(({ name, process }) => process === winner && !silent.includes(name))
  }

  #followState(): void {
    if (this.#reviewer.state === 'closed') return
    const [before, { state }] = [this.#toldState, this]
    if (state.kind === before.kind && state.obstacle?.kind === before.obstacle?.kind) return
    this.#toldState = state
    this.#contact.watch(lacksVoters(state))
    for (const listener of this.#stateListeners) listener(state)
    if (!isApart(state) || state.kind === before.kind || this.#reviewer.state !== 'running') return
    // The tie is broken before a call needs it.
    if (this.term?.tie !== undefined) this.#reviewer.hurry()
    // The term of a member without a seat may be old, and the present seats may be on its side.
    else if (!this.isSeat && state.kind === 'cut-off') this.doubt()
  }

  // ---- for votes --------------------------------------------------------------------------

  get term(): Term | undefined {
    return this.#acceptor.term
  }

  /** For how long this node has known its term. */
  get termAgeMs(): Millis {
    return this.#parts.host.clock.now() - this.#reviewer.adoptedMs
  }

  get isSeat(): boolean {
    return this.#ownSeat !== undefined
  }

  /** Whether the votes of this node count in its term. */
  get isVoting(): boolean {
    return (
      this.#ownSeat !== undefined &&
      !this.#acceptor.isChanging &&
      !this.#isFenced &&
      this.#releases.unchecked.size === 0
    )
  }

  get #isFenced(): boolean {
    return this.#fence.isUp || this.#parts.witness.isOverruled
  }

  /** Whether a member of another release lives (release-check.ts). */
  get isMixed(): boolean {
    return this.#releases.others.size > 0
  }

  /** False also while this node is still asking the member for its release. */
  readonly hasOwnRelease = (name: string): boolean => {
    const { others, unchecked } = this.#releases
    return !others.has(name) && !(this.#checksReleases && unchecked.has(name))
  }

  get #checksReleases(): boolean {
    return this.isSeat || this.#parts.host.roster.isFew
  }

  /** The living seats, the first for this key in front. That seat orders the calls for the key. */
  seatsFor(key: string): readonly string[] {
    const { attendance } = this.#parts
    this.#ranking ??= new Rendezvous(
      this.term?.seats.filter(attendance.mayLive).map(({ name }) => name) ?? [],
    )
    return this.#ranking.nearest(key, Number.POSITIVE_INFINITY)
  }

  /** Whether the process of a seat has left or exited. Silence is no proof of that. */
  hasEnded(seat: Seat): boolean {
    return this.#parts.attendance.hasEnded(seat)
  }

  /** Calls the listener after each change of the term, of `isMixed`, and when the store overrules this node. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** A call has found no term, or no quorum. */
  doubt(): void {
    this.#reviewer.doubt()
  }

  /**
   * A call waits for seats, and its claim ends at `untilMs`. Unless it calls the returned function soon, the store is
   * asked to let this half go on without them, and `onTerm` reports the next term. That needs a term with a witness.
   */
  expectSeats(onTerm: () => void, untilMs = Number.POSITIVE_INFINITY): () => void {
    const { term } = this
    if (term?.tie === undefined) return () => {}
    const { clock } = this.#parts.host
    const alarm = clock.alarm(() => this.term === term && this.#reviewer.hurry())
    alarm.set(clock.now() + patienceMs(this.#parts, term, untilMs))
    const stop = this.onNextTerm(onTerm)
    return () => {
      alarm.clear()
      stop()
    }
  }

  /** Reports the next term, unless the returned function is called first. */
  onNextTerm(onTerm: () => void): () => void {
    this.#awaitingTerm.add(onTerm)
    return () => void this.#awaitingTerm.delete(onTerm)
  }

  /** This node has read finished keys from its storage. The seats get them once they are known. */
  shareRestored(): void {
    this.#hasRestoredClaims = this.term === undefined
    for (const { name, process } of this.term?.seats ?? [])
      void this.#parts.envoy.push(name, process)
  }

  // ---- following the node -----------------------------------------------------------------

  start(): void {
    this.#parts.host.ready({}).then(
      () => this.#reviewer.start(),
      () => {},
    )
  }

  /** Resolves once the term is the one that this new member calls for, or a wait would not help. */
  settled(): Promise<void> {
    return awaitSettled(this.#parts)
  }

  /** Returns whether another process has taken the name. */
  memberChanged(member: MemberView, change: Change): boolean {
    const { name } = member
    const arrival = this.#parts.attendance.memberChanged(member, change)
    const hasRestarted = arrival === 'restarted'
    const isSeat = this.term?.seats.some((seat) => seat.name === name) === true
    if (isSeat) this.#ranking = undefined
    this.#releases.memberChanged(member, arrival !== undefined)
    if (change === 'suspect') this.#contact.suspected(name)
    else if (change !== 'failed') this.#contact.forget(name)
    if (change !== 'suspect' && member.hearsay) {
      if (hasRestarted || change !== 'update') this.#spreader.informed.delete(name)
      this.#followMember(name, isSeat, hasRestarted)
      if (change === 'failed' && isSeat) this.#fence.check()
      this.#reviewer.memberChanged()
    }
    this.#followState()
    return hasRestarted
  }

  #followMember(name: string, isSeat: boolean, hasRestarted: boolean): void {
    const { attendance, envoy, host, sharedStore } = this.#parts
    if (!host.roster.lives(name)) envoy.forget(name)
    if (!host.roster.lives(name) || hasRestarted) sharedStore.forget(name)
    if (isSeat && this.term) attendance.checkQuorum(this.term, false)
    if (isSeat || this.#reviewer.obstacle !== undefined) envoy.failures = 0
    if (this.#checksReleases) this.#releases.run()
  }

  /** An answer that came too late for its review must not wait for the pause after that. */
  #followWitness(): void {
    const { envoy, witness } = this.#parts
    if (this.term !== undefined && witness.isSpent(this.term)) envoy.failures = 0
    this.#reviewer.memberChanged()
    if (witness.isOverruled) this.#changed()
    else this.#followState()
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
    const { sharedStore, witness } = this.#parts
    const own = [this.#reviewer, this.#contact, this.#fence, this.#releases, this.#spreader]
    for (const part of [...own, sharedStore, witness]) part.close()
  }

  // ---- questions and answers --------------------------------------------------------------

  #respond(question: Question & { readonly term: Term | undefined }): string | Promise<string> {
    this.hear(question.term)
    const write = (read?: number) => JSON.stringify({ ...answer(this.#parts, question), read })
    return question.op === 'read'
      ? this.#parts.sharedStore.read(question.process).then(write)
      : write()
  }

  #noteAnswer(name: string, { ageMs, hasLostTie, protocol, term, token }: Answer): void {
    this.#parts.attendance.noteAge(name, ageMs)
    this.#releases.noteAnswer(name, protocol)
    this.hear(term, token)
    if (hasLostTie && !this.isSeat && term?.id === this.term?.id) this.#lostTerm = this.term
    this.#followState()
  }

  // ---- a new term -------------------------------------------------------------------------

  /** Takes the term and the highest token of another member. */
  hear(term: Term | undefined, token = 0): void {
    const { tokens, witness } = this.#parts
    tokens.hear(token)
    const [before, wasSeat, wasOverruled] = [this.term, this.isSeat, witness.isOverruled]
    if (term === undefined || !this.#acceptor.adopt(term)) return
    this.#begin(term, before)
    const isRival = before?.origin !== term.origin || wasOverruled
    if (before !== undefined && isRival && this.#acceptor.promised !== term.id)
      this.#merge(term, before, wasSeat)
  }

  /** Sends the term to a member that has shown an earlier one. */
  inform(name: string): void {
    this.#spreader.inform(name)
  }

  /** Brings each part up to a term that this node has just adopted. */
  #begin(term: Term, before: Term | undefined): void {
    const { attendance, host, sharedStore, witness } = this.#parts
    invariant(term.id > (before?.id ?? ''), 'a member never returns to an earlier term')
    this.#ownSeat = term.seats.find(({ process }) => process === host.processId)
    this.#ranking = undefined
    this.#spreader.informed.clear()
    if (this.isSeat) this.#releases.run()
    if (this.isSeat) sharedStore.follow(term, before)
    witness.follow(this.isSeat ? term.won : undefined)
    attendance.noteVacated(before?.seats.length ?? 0)
    attendance.checkQuorum(term, true)
    if (this.#reviewer.state !== 'closed')
      this.#fence.follow(this.#ownSeat, term.origin !== before?.origin)
    this.#reviewer.adopted(this.#ownSeat)
    if (this.#hasRestoredClaims) this.shareRestored()
    this.#changed()
    for (const onTerm of [...this.#awaitingTerm]) if (this.#awaitingTerm.delete(onTerm)) onTerm()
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

  /** Adopts a term that this node has proposed, and sends it to all that have taken part. */
  #announce(term: Term, polled: Iterable<string>): void {
    const seats = [...(this.term?.seats ?? []), ...term.seats].map(({ name }) => name)
    this.hear(term)
    this.#spreader.spread([...seats, ...polled])
  }
}
