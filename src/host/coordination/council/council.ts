// The council as one node sees it: its term, its state, and whether the votes of this node count. This file connects the
// parts of the folder, follows the member table, and spreads each new term. docs/internals/locks.md has the argument.
//
//   the rule, without clock or I/O      term.ts, acceptor.ts, seating.ts, roll-call-rule.ts, state.ts
//   evidence about other processes      attendance.ts, contact.ts, listing.ts, release-check.ts, shared-store.ts
//   choosing the next term              reviewer.ts (when), review.ts (whether), witness.ts, roll-call.ts, term-change.ts
//   questions and answers               messages.ts, envoy.ts, responder.ts

import type { Change, MemberView, Millis } from '../../../core/index.ts'
import type { StateStore } from '../../api/store-api.ts'
import { invariant } from '../../base/invariant.ts'
import { Rendezvous } from '../../base/rendezvous.ts'
import { Acceptor } from './acceptor.ts'
import { Contact } from './contact.ts'
import { Envoy } from './envoy.ts'
import { Fence } from './fence.ts'
import { Listing, type ListingParts } from './listing.ts'
import { type Answer, COUNCIL_REQUEST, type Question, readQuestion } from './messages.ts'
import { isYoung } from './next-seats.ts'
import { ReleaseCheck } from './release-check.ts'
import { answer, type ResponderParts } from './responder.ts'
import { registrarsOf, TIE_AFTER_MS } from './review.ts'
import { Reviewer } from './reviewer.ts'
import type { Obstacle } from './roll-call-rule.ts'
import { SharedStore } from './shared-store.ts'
import { type CouncilState, isApart, lacksVoters, type Reach, stateOf } from './state.ts'
import type { Seat, Term } from './term.ts'
import { Witness } from './witness.ts'

/** A late seat that may belong to a script gets only this time, and any seat gets at least as much. */
const TIE_AFTER_MS_MIN = 100
/** A claim gives late seats this share of its time, so that a short lease outlasts the tie. */
const TIE_AFTER_SHARE = 1 / 5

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
  readonly #listeners: (() => void)[] = []
  readonly #stateListeners: ((state: CouncilState) => void)[] = []
  readonly #awaitingTerm = new Set<() => void>()
  /** The members that have been sent the present term. */
  readonly #informed = new Set<string>()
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
    const listing = new Listing({ ...given, clock })
    const envoy = new Envoy({
      ...{ host, acceptor, records: given.records },
      answer: (question) => answer(this.#parts, question),
      onAnswer: (name, one) => this.#noteAnswer(name, one),
    })
    const ask = (name: string) => envoy.ask(name, { op: 'poll' })
    const releases = new ReleaseCheck({ clock, selfName, ask, onChange: () => this.#changed() })
    const onAnswer = () => this.#followWitness()
    const witness = new Witness({ host, label: config.label, store, standing: acceptor, onAnswer })
    const onStoreNews = () => this.#reviewer.memberChanged()
    const sharedStore = new SharedStore({ host, attendance, envoy, witness, onNews: onStoreNews })
    const mayStartAlone = () => clock.now() >= startMs + aloneAfterMs
    const built = { acceptor, envoy, listing, releases, sharedStore, witness }
    const parts = { ...given, ...built, mayStartAlone, processId, startMs }
    this.#releases = releases
    this.#contact = new Contact({ host, attendance, onNews })
    this.#fence = new Fence({ host, attendance, listing, onNews, onMayEnd: () => this.doubt() })
    this.#reviewer = new Reviewer({
      ...{ ...parts, onNews, fence: this.#fence },
      spread: () => this.#spread(),
      onChosen: (term, polled) => this.#announce(term, polled),
    })
    this.#parts = {
      ...{ ...parts, reviewer: this.#reviewer },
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
    const { host, witness } = this.#parts
    const { term } = this
    if (quorumElsewhere === 'none' || term === undefined) return witness.isOverruled
    const winner = witness.winnerOf(term) ?? (this.#lostTerm === term ? '' : host.processId)
    const isHere = ({ name, process }: Seat) => process === winner && !silent.includes(name)
    return witness.isOverruled || (winner !== host.processId && !term.seats.some(isHere))
  }

  #followState(): void {
    if (this.#reviewer.state === 'closed') return
    const [before, { state }] = [this.#toldState, this]
    if (state.kind === before.kind && state.obstacle?.kind === before.obstacle?.kind) return
    this.#toldState = state
    this.#contact.watch(lacksVoters(state))
    for (const listener of this.#stateListeners) listener(state)
    if (!isApart(state) || state.kind === before.kind || this.#reviewer.state !== 'running') return
    // The term of a member without a seat may be old, and the present seats may be on its side.
    if (this.term?.tie !== undefined) this.#reviewer.hurry()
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
    const { clock, paths } = this.#parts.host
    const mayBeScript = ({ name }: Seat) => paths.isLate(name) && isYoung(this.#parts, term, name)
    const shareMs = term.seats.some(mayBeScript) ? 0 : (untilMs - clock.now()) * TIE_AFTER_SHARE
    const alarm = clock.alarm(() => this.term === term && this.#reviewer.hurry())
    alarm.set(clock.now() + Math.max(TIE_AFTER_MS_MIN, Math.min(TIE_AFTER_MS, shareMs)))
    this.#awaitingTerm.add(onTerm)
    return () => {
      alarm.clear()
      this.#awaitingTerm.delete(onTerm)
    }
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
      if (hasRestarted || change !== 'update') this.#informed.delete(name)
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
    const parts = [this.#reviewer, this.#contact, this.#fence, this.#releases, sharedStore, witness]
    for (const part of parts) part.close()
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
    const { envoy, host } = this.#parts
    const isNeedless = name === host.selfName || this.#informed.has(name)
    if (isNeedless || this.#reviewer.state === 'closed') return
    this.#informed.add(name)
    void envoy.ask(name, { op: 'poll' }).then((one) => one ?? this.#informed.delete(name))
  }

  #begin(term: Term, before: Term | undefined): void {
    const { attendance, host, sharedStore, witness } = this.#parts
    invariant(term.id > (before?.id ?? ''), 'a member never returns to an earlier term')
    this.#ownSeat = term.seats.find(({ process }) => process === host.processId)
    this.#ranking = undefined
    this.#informed.clear()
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
    const { roster } = this.#parts.host
    const seats = [...(this.term?.seats ?? []), ...term.seats].map(({ name }) => name)
    this.hear(term)
    for (const name of [...seats, ...polled]) if (roster.lives(name)) this.inform(name)
    this.#spread()
  }

  #spread(): void {
    const { roster } = this.#parts.host
    for (const name of roster.isFew ? roster.names : registrarsOf(this.#parts)) this.inform(name)
  }
}
