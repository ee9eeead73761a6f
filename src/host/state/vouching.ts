// Finds a member that can vouch for the shared values, and catches up with it. Members that start together
// hold the same nothing, so a comparison between them proves nothing.
//
// Invariant: a member vouches only once it has caught up itself, and it says so before the comparison
// begins. If none vouches, the search ends after a comparison with all members: that is a cluster that
// starts. A blocked member may be the only one with the values, so it keeps such a search open. One that
// cannot be reached does not stop a majority, nor any start after `aloneAfterMs`. Nor do members that
// have left stop a start that reads their store next.
//
// Among many members, they take turns at that comparison, in the order of their names. Each keeps asking one
// that comes before it, so the result of the first reaches all.

import {
  type Address,
  HearsayError,
  MARK,
  type MemberView,
  type Millis,
  Random,
} from '../../core/index.ts'
import type { NodeMessages } from '../api/messages-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { ENDED } from '../base/async/on-abort.ts'
import { WaitGroup } from '../base/async/waiting.ts'
import type { Clock } from '../base/clock.ts'
import { throwIfAborted } from '../base/signals.ts'

export interface VouchingParts extends Pick<NodeMessages, 'request' | 'onRequest'> {
  readonly clock: Clock
  readonly selfName: string
  readonly memberView: (name: string) => MemberView | undefined
  /** Whether a running cluster may still turn up. */
  readonly mayBeSought: () => boolean
  /** Whether `aloneAfterMs` lets the start go on without members that cannot be reached. */
  readonly hasWaitedEnough: () => boolean
  /** When the start of this node has ended; Infinity before. */
  readonly caughtUpMs: () => Millis
  /** Whether a process at this address accepts connections and does not answer. */
  readonly isBlocked: (address: Address) => Promise<boolean>
  /** False while this node may lack values from its storage. */
  readonly mayVouch: () => boolean
  readonly hasStore: boolean
  /** Whether a large transfer of state to this node is under way. */
  readonly isFetching: () => boolean
  /** Resolves with whether this node has caught up in time: with this member, or else with all. */
  readonly catchUp: (from: string | undefined, waiting: Waiting) => Promise<boolean>
}

export interface SearchTerms {
  /** The other living members that this node can compare with. */
  readonly peers: () => readonly string[]
  /** Members that may have gone before the search. */
  readonly earlierPeers: readonly string[]
  /** The rest of the caller's time, and its signal. */
  readonly left: () => Waiting
  /** Until then, the search waits for a cluster that may be about to find a new seed. */
  readonly soughtUntilMs: Millis
  /** Called after the start of each comparison. */
  readonly onCompare: () => void
  /** Why this node has ended; undefined while it runs. */
  readonly whyEnded: () => Error | undefined
}

/** `sought`: the member has not caught up, and is a new seed that its cluster may not have found yet. */
type Answer = 'yes' | 'no' | 'sought'

const REQUEST = 'hearsay:caught-up'
/** A member that began alone has the values after this time, if a cluster has found it. */
const ROUTINE_MS = 5000
const ROUND_MS = 250
/** Each round reads the whole table, and members that start together may share their processors. */
const ROUND_MS_PER_MEMBER = 2
/** A question or a comparison begins anew after this time. */
export const STEP_MS = 10_000
/** So many members are asked in a round. The first rounds follow each other without a pause. */
const ROUND_SIZE = 3
const HURRIED_ROUNDS = 6
/** Each question opens a link. Among more members than this, a search asks the same few again. */
const ALL_ASKED_MAX = 16
const FEW = 4
/** While none of those has said no, the search adds one after so many rounds. A busy member needs several to answer. */
const ROUNDS_PER_MEMBER = 4
/** Among as many members, the first names compare with all at once, and each further one a turn later. */
const FIRST_NAMES = 3
const TURN_MS = 2000
const NAMED_MAX = 3

export class Vouching {
  readonly #parts: VouchingParts
  #hasCaughtUp = false
  #searches = 0
  #searchedMs = Number.NEGATIVE_INFINITY

  constructor(parts: VouchingParts) {
    this.#parts = parts
    parts.onRequest(REQUEST, (): Answer => {
      if (parts.mayVouch() && this.#vouches()) return 'yes'
      return parts.mayBeSought() ? 'sought' : 'no'
    })
  }

  /** Resolves when this node holds all that a vouching member, or every member, holds. */
  async catchUp(search: Search): Promise<void> {
    if (this.#vouches()) return
    this.#searches++
    try {
      if (await search.run()) this.#hasCaughtUp = true
    } finally {
      this.#searches--
      this.#searchedMs = this.#parts.clock.now()
    }
  }

  #vouches(): boolean {
    const { clock, isFetching, caughtUpMs } = this.#parts
    const isOld = clock.now() >= Math.max(caughtUpMs(), this.#searchedMs) + ROUTINE_MS
    this.#hasCaughtUp ||= isOld && this.#searches === 0 && !isFetching()
    return this.#hasCaughtUp
  }
}

interface Peer {
  answer?: Answer
  /** A question to it is open, or the comparison that follows its yes. */
  step?: 'asked' | 'compared' | undefined
  /** The last round in which it was asked. */
  round: number
  /** Its last question got no answer. */
  isSilent?: boolean
}

type Named = readonly [string, Peer]

const unasked = (): Peer => ({ round: 0 })

/** The search of one call. */
export class Search {
  readonly #parts: VouchingParts
  readonly #terms: SearchTerms
  /** Also has the members that have gone since the search began. */
  readonly #peerByName = new Map<string, Peer>()
  readonly #ended = new AbortController()
  readonly #progress: WaitGroup
  readonly #random: Random
  readonly #startMs: Millis
  #rounds = 0
  /** The next round begins as soon as all answers of this one have arrived. */
  #isHurried = false
  #isVouchedFor = false
  #withAll: 'begun' | 'done' | undefined

  constructor(parts: VouchingParts, terms: SearchTerms) {
    this.#parts = parts
    this.#terms = terms
    this.#random = new Random(parts.clock.seed())
    this.#startMs = parts.clock.now()
    this.#progress = new WaitGroup(parts.clock, () => this.#isOver || this.#mayHurry)
    for (const name of terms.earlierPeers) this.#peerByName.set(name, unasked())
    this.#living()
  }

  /** Resolves with whether this node can vouch for others. It cannot while a cluster may still find a seed. */
  async run(): Promise<boolean> {
    const { clock } = this.#parts
    const { left, whyEnded } = this.#terms
    try {
      while (!this.#isOver) {
        const { signal, timeoutMs = STEP_MS } = left()
        const why = whyEnded()
        if (why !== undefined) throw why
        if (timeoutMs === 0)
          throw new HearsayError('HEARSAY_TIMEOUT', 'no member could vouch for them')
        this.#nextRound()
        const roundMs = Math.max(ROUND_MS, this.#peerByName.size * ROUND_MS_PER_MEMBER)
        const progress = this.#progress.until(clock.now() + Math.min(roundMs, timeoutMs), signal)
        if (progress !== undefined) await progress
        throwIfAborted(signal)
      }
      return this.#isVouchedFor || !this.#isSought()
    } finally {
      this.#ended.abort(ENDED)
    }
  }

  /** Names the members that have kept this node waiting, for an error; empty if none is known. */
  get silentText(): string {
    const views = [...this.#peerByName].flatMap(([name, { step }]) => {
      const view = this.#parts.memberView(name)
      const isSilent = step !== undefined || view?.status === 'suspect' || view?.status === 'dead'
      return view !== undefined && isSilent ? [`${name} at ${view.address}`] : []
    })
    if (views.length === 0) return ''
    const more = views.length > NAMED_MAX ? ` and ${views.length - NAMED_MAX} more` : ''
    return `; this node waited for ${views.slice(0, NAMED_MAX).join(', ')}${more}: check whether that process is paused, overloaded or cut off, and whether this one is short of processor time`
  }

  get #isOver(): boolean {
    return this.#isVouchedFor || this.#withAll === 'done'
  }

  get #mayHurry(): boolean {
    return this.#isHurried && [...this.#peerByName.values()].every(({ step }) => step === undefined)
  }

  /** Whether the values may have gone with a member. One that has crashed or left unasked does not return. */
  #isMissed(name: string, { answer }: Peer): boolean {
    const view = this.#parts.memberView(name)
    if (view?.status === 'alive' || view?.status === 'suspect') return false
    return answer === undefined ? view?.status === 'dead' && !view.hasCrashed : answer === 'yes'
  }

  /** Such a member has stored its values in its leave, and has no folder that may hold more. */
  readonly #hasLeftToStore = ([name]: Named): boolean => {
    const { marks = '', status } = this.#parts.memberView(name) ?? {}
    return this.#parts.hasStore && status === 'left' && marks.includes(MARK.hasStore)
  }

  #isSought(): boolean {
    const isSeed = ([, { answer }]: Named) => answer === 'sought'
    if (this.#parts.mayBeSought()) return true
    return (
      this.#peerByName.values().some(({ answer }) => answer === 'sought') &&
      this.#living().some(isSeed)
    )
  }

  #living(): Named[] {
    const peers = this.#peerByName
    return this.#terms.peers().map((name) => [name, peers.getOrInsertComputed(name, unasked)])
  }

  #nextRound(): void {
    const living = this.#living()
    const compared = living.filter(([, { step }]) => step === 'compared').length
    const askable = living.length <= ALL_ASKED_MAX ? living : this.#fewOf(living)
    const idle = this.#idleOf(askable)
    const isWidening = this.#rounds < HURRIED_ROUNDS && idle[0]?.[1].round === 0
    const mayWait = this.#parts.clock.now() < this.#terms.soughtUntilMs && this.#isSought()
    const hasAskedEnough = !isWidening && askable.length >= Math.min(FEW, living.length)
    if (hasAskedEnough && !mayWait && compared === 0 && this.#isInTurn(living))
      void this.#compareWithAll()
    // An answer of `sought` holds the search up, so it must not grow old.
    const seeds = isWidening ? [] : idle.filter(([, { answer }]) => answer === 'sought')
    const next = idle.slice(0, Math.max(0, ROUND_SIZE - compared))
    this.#isHurried = isWidening && next.length > 0
    this.#rounds++
    for (const [name, peer] of new Set([...next, ...seeds])) void this.#visit(name, peer)
  }

  #isInTurn(living: readonly Named[]): boolean {
    if (living.length <= ALL_ASKED_MAX) return true
    const turns = living.filter(this.#isEarlier).length + 1 - FIRST_NAMES
    return this.#parts.clock.now() >= this.#startMs + turns * TURN_MS
  }

  readonly #isEarlier = ([name]: Named): boolean => name < this.#parts.selfName

  /** The members that may be asked now, those first whose last question is oldest. */
  #idleOf(askable: readonly Named[]): Named[] {
    const idle = askable.filter(([, { step }]) => step === undefined)
    this.#random.shuffle(idle)
    return idle.sort(([, one], [, other]) => one.round - other.round)
  }

  /**
   * Whom to ask in a large cluster: those already asked that are not silent, and new ones up to the wanted number.
   * That number grows from one to `FEW`, and is `FEW` after a no. From then on, one of them has an earlier name.
   */
  #fewOf(living: readonly Named[]): Named[] {
    // The table lists the older members first, and as a rule one of them is enough.
    const older = living.slice(0, living.length >> 1)
    const few = living.filter(([, { round, isSilent }]) => round > 0 && !isSilent)
    const add = (rest: readonly Named[]) => {
      const fresh = rest.filter((one) => one[1].round === 0 && !few.includes(one))
      const choices = fresh.length > 0 ? fresh : rest.filter((one) => !few.includes(one))
      if (choices.length > 0) few.push(choices[this.#random.below(choices.length)] as Named)
    }
    const isRefused = few.some(([, { answer = 'yes' }]) => answer !== 'yes')
    const count = isRefused ? FEW : Math.min(FEW, 1 + Math.floor(this.#rounds / ROUNDS_PER_MEMBER))
    if (count === FEW && !few.some(this.#isEarlier)) add(living.filter(this.#isEarlier))
    while (few.length < count) add(count < FEW ? older : living)
    return few
  }

  async #visit(name: string, peer: Peer): Promise<void> {
    peer.round = this.#rounds
    peer.step = 'asked'
    const answer = await this.#ask(name)
    // The step of a member without an answer stays for the error.
    if (this.#ended.signal.aborted) return
    if (answer !== undefined) peer.answer = answer
    peer.isSilent = answer === undefined
    if (answer === 'yes') {
      peer.step = 'compared'
      const hasCaughtUp = await this.#catchUp(name)
      // A new process under the same name may have answered the comparison.
      if (hasCaughtUp && ((await this.#ask(name)) ?? 'yes') === 'yes') this.#isVouchedFor = true
      if (this.#ended.signal.aborted) return
    }
    peer.step = undefined
    this.#progress.check()
  }

  async #ask(name: string): Promise<Answer | undefined> {
    try {
      const { text } = await this.#parts.request(name, REQUEST, '', this.#waiting())
      return text === 'yes' || text === 'sought' ? text : 'no'
    } catch {
      return undefined
    }
  }

  async #compareWithAll(): Promise<void> {
    if (this.#withAll !== undefined) return
    this.#withAll = 'begun'
    const isAlike = await this.#catchUp(undefined)
    this.#withAll = isAlike && (await this.#missesNone()) ? 'done' : undefined
    this.#progress.check()
  }

  /** Whether no member that has gone during the search may hold values. */
  async #missesNone(): Promise<boolean> {
    const { caughtUpMs, hasWaitedEnough, isBlocked, memberView } = this.#parts
    const missed = [...this.#peerByName].filter(([name, peer]) => this.#isMissed(name, peer))
    const areNeeded =
      missed.length > this.#living().length || missed.some(([, { answer }]) => answer === 'yes')
    const isStarting = caughtUpMs() === Number.POSITIVE_INFINITY
    const mayGoOn = isStarting && (hasWaitedEnough() || missed.every(this.#hasLeftToStore))
    if (areNeeded && !mayGoOn) return false
    const checks = missed
      .flatMap(([name]) => memberView(name) ?? [])
      .map((one) => isBlocked(one.address))
    return !(await Promise.all(checks).catch(() => [true])).includes(true)
  }

  /** `run` reports the end of the node. */
  #catchUp(from: string | undefined): Promise<boolean> {
    const caughtUp = this.#parts.catchUp(from, this.#waiting()).catch(() => false)
    this.#terms.onCompare()
    return caughtUp
  }

  #waiting(): Waiting {
    const { timeoutMs = STEP_MS } = this.#terms.left()
    return { timeoutMs, signal: this.#ended.signal }
  }
}
