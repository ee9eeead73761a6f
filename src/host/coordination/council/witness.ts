// The store as the odd seat of a council with two or four seats. It votes for no key. When exactly half of the seats
// answer a review, the reviewer offers itself to the store, and the half with the stored process may choose the next term.
//
// One row serves all terms of an origin. It keeps the first offer for the highest tie, so each tie has at most one
// winner, and an answer stays true however late it arrives. An offer for a lower tie has lost.
//
// A failover of the database can lose the row, and the other half may then win too. So the seats repeat their win while
// that half is missing. If the row names another process by then, they are *overruled*, and vote no more.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis } from '../../../core/index.ts'
import type { RankedRow, StateStore } from '../../api/store-api.ts'
import { waitAtMost } from '../../base/async/waiting.ts'
import type { Alarm } from '../../base/clock.ts'
import { fieldsOf } from '../../base/fields.ts'
import { invariant } from '../../base/invariant.ts'
import type { CoordinationHost } from '../base/host.ts'
import { ATTEMPTS_MAX, type Standing } from './acceptor.ts'
import { obstacleText } from './obstacle-text.ts'
import type { Term, Win } from './term.ts'

/** A holder without a seat learns the outcome at its next renewal, up to 10 s later. That makes less than 15 s. */
const CONFIRM_MS = 4000
/** A call may wait behind a snapshot, or on a connection that a failover has left hanging. */
export const CALL_MS = 8000
/** Stands for the winner of a tie whose row a later tie has replaced. */
const UNKNOWN = ''

export interface WitnessParts {
  readonly host: Pick<CoordinationHost, 'clock' | 'logger' | 'processId'>
  readonly label: string
  readonly store: StateStore | undefined
  readonly standing: Standing
  /** Called when the store has named a winner, or has confirmed or overruled one. */
  readonly onAnswer: () => void
}

/** The process that a row names for this tie. */
export function winnerIn(row: Pick<RankedRow, 'rank' | 'text'>, tie: number): string {
  return row.rank === tie ? row.text : UNKNOWN
}

export class Witness {
  /** The store has named another winner for the tie by which the term of this node was chosen. */
  isOverruled = false
  readonly #parts: WitnessParts
  /** The ties for which this node has offered itself: the winner, the open call, or undefined after a failed one. */
  readonly #outcomeByTie = new BoundedMap<string, string | Promise<void> | undefined>(
    2 * ATTEMPTS_MAX,
  )
  readonly #calls = new Set<AbortController>()
  readonly #confirmation: Alarm
  #win: Win | undefined
  #isClosed = false

  constructor(parts: WitnessParts) {
    this.#parts = parts
    this.#confirmation = parts.host.clock.alarm(() => void this.#confirm())
  }

  get hasStore(): boolean {
    return this.#parts.store !== undefined
  }

  /** Undefined until the store has answered this node. */
  readonly winnerOf = (term: Term): string | undefined => {
    const outcome = term.tie === undefined ? undefined : this.#outcomeByTie.get(tieOf(term))
    return typeof outcome === 'string' ? outcome : undefined
  }

  /** Even a call that has failed may have written the row. Only one half can then go on, so the term needs a successor. */
  isSpent(term: Term): boolean {
    return term.tie !== undefined && this.#outcomeByTie.has(tieOf(term))
  }

  /** Offers this process as the winner. If the answer takes longer than `withinMs`, a later review uses it. */
  async offer(term: Term, withinMs: Millis): Promise<void> {
    const { clock, processId } = this.#parts.host
    const { origin, seats, tie } = term
    invariant(
      tie !== undefined && seats.some(({ process }) => process === processId),
      'only a seat, which is known to have the store of its term, offers itself for a tie',
    )
    const ask = async () => {
      const row = await this.settle({ key: origin, rank: tie, text: processId })
      this.#outcomeByTie.setNewest(tieOf(term), row && winnerIn(row, tie))
      if (row !== undefined) this.#parts.onAnswer()
    }
    const outcome = this.#outcomeByTie.get(tieOf(term)) ?? ask()
    if (typeof outcome === 'string') return
    this.#outcomeByTie.setNewest(tieOf(term), outcome)
    await waitAtMost(clock, { timeoutMs: withinMs }, outcome)
  }

  /** Takes the win of a new term; undefined if it has none, or this node has no seat in it. */
  follow(win: Win | undefined): void {
    if (isSameWin(win, this.#win) || this.#isClosed) return
    this.#win = win
    this.isOverruled = false
    if (win === undefined) this.#confirmation.clear()
    else this.#confirmation.set(this.#parts.host.clock.now() + CONFIRM_MS)
  }

  /** Resolves with the row that the store has afterwards; undefined if the call fails or hangs. */
  async settle(offer: RankedRow): Promise<RankedRow | undefined> {
    const { host, label, store } = this.#parts
    if (this.#isClosed) return undefined
    const call = new AbortController()
    const ask = async () => fieldsOf(await store?.settle(label, offer, call.signal))
    this.#calls.add(call)
    const limits = { timeoutMs: CALL_MS, signal: call.signal }
    const { rank, text } = Object(await waitAtMost(host.clock, limits, ask()))
    this.#calls.delete(call)
    // The storage reports a database that fails. This aborts only a call that still runs.
    call.abort()
    // A virtual store answers outside the turn of this node.
    await new Promise<void>((resolve) => host.clock.soon(resolve))
    const isRow = Number.isSafeInteger(rank) && rank >= offer.rank && typeof text === 'string'
    return isRow && !this.#isClosed ? { key: offer.key, rank, text } : undefined
  }

  close(): void {
    this.#isClosed = true
    this.#confirmation.clear()
    for (const call of this.#calls) call.abort()
  }

  /** This also writes the row again if it was lost. A database that is down stops nobody. */
  async #confirm(): Promise<void> {
    const { host, onAnswer } = this.#parts
    const win = this.#win
    if (win === undefined || !this.hasStore) return
    const nextMs = host.clock.now() + CONFIRM_MS
    const row = await this.settle({ key: win.origin, rank: win.tie, text: win.winner })
    if (win !== this.#win || this.#isClosed) return
    this.isOverruled = row !== undefined && this.#contradicts(row, win)
    if (this.isOverruled) host.logger.warn({}, obstacleText({ kind: 'overruled' }))
    else this.#confirmation.set(nextMs)
    onAnswer()
  }

  /** A row of a later tie is no contradiction if that tie is one of this side. */
  #contradicts(row: RankedRow, win: Win): boolean {
    const { attempts, term } = this.#parts.standing
    const isOwnTie = [term, ...attempts].some((one) => one?.tie === row.rank)
    return row.rank === win.tie ? row.text !== win.winner : !isOwnTie
  }
}

const tieOf = ({ origin, tie }: Term) => `${tie} ${origin}`

function isSameWin(one: Win | undefined, other: Win | undefined): boolean {
  return one?.origin === other?.origin && one?.tie === other?.tie && one?.winner === other?.winner
}
