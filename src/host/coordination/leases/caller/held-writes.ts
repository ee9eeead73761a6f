// Waits, before a lock is released, until its next holder is sure to find the writes of this one.
//
// A write alone does not show that: a holder that is cut off finds all others failed, and its writes then resolve at once.
// Invariant: the wait ends well only if a quorum of the seats has the writes while the lease lasts. The next holder catches up
// with such a quorum unless it has them (earlier-holders.ts). Among three seats, the receipt of an awaited write is enough.

import { silenceMs } from '../../../../core/base/waits.ts'
import { HearsayError, type WriteMark } from '../../../../core/index.ts'
import { unconfirmed } from '../../../base/async/effect-calls.ts'
import { type Settle, type WaitGroup, wait } from '../../../base/async/waiting.ts'
import { listOf } from '../../../base/fields.ts'
import { type EarlierWrites, readMark } from '../../../messaging/messages/earlier-writes.ts'
import type { CoordinationHost } from '../../base/host.ts'
import { ASK_MS, LEASE_MS } from '../../base/times.ts'
import type { Council } from '../../council/council.ts'
import { isQuorum, type Seat } from '../../council/term.ts'
import type { Lease } from './lease.ts'

const REQUEST = 'hearsay:has-writes'
/** The term, the lease and the members are read again after this time, and a failed question is repeated. */
const LOOK_MS = 50
const MAY_STAY =
  'its changes of shared values may or may not stay, so read them before you repeat it'

export interface HeldWritesParts {
  readonly council: Pick<Council, 'expectSeats' | 'hasEnded' | 'term'>
  readonly host: CoordinationHost
  readonly writes: EarlierWrites
}

/** The writes that a call waits for. */
interface Wanted {
  readonly marks: readonly WriteMark[]
  readonly count: number
}

export class HeldWrites {
  readonly #parts: HeldWritesParts
  readonly #pauses: WaitGroup
  /** The `marksCount` that each member has confirmed, while calls wait. */
  readonly #countByMember = new Map<string, number>()
  /** A member gets one question at a time, which serves all calls. */
  readonly #asked = new Set<string>()
  readonly #listeners = new Set<() => void>()
  #waiting = 0

  constructor(parts: HeldWritesParts, pauses: WaitGroup) {
    this.#parts = parts
    this.#pauses = pauses
    parts.host.onRequest(REQUEST, async ({ from, text }) => {
      const marks = listOf(JSON.parse(text), 2).map(readMark)
      const lacking = marks.filter((mark) => !parts.writes.reads.holds(mark))
      await Promise.all(lacking.map((mark) => parts.writes.arrival(mark, from, ASK_MS / 2)))
      return `${marks.every(parts.writes.reads.holds)}`
    })
  }

  /** A number that changes with each write of this process. */
  get count(): number {
    return this.#parts.writes.reads.marksCount('written')
  }

  /** Covers all writes of this process so far. Undefined if they are held already. */
  confirm(name: string, lease: Lease): Promise<void> | undefined {
    const wanted = { marks: this.#parts.writes.reads.marks('written'), count: this.count }
    if (lease.loss === undefined && this.#lacking(wanted).length === 0) return undefined
    this.#waiting++
    const cancel = this.#parts.council.expectSeats(() => {})
    return this.#await(name, lease, wanted).finally(() => {
      cancel()
      if (--this.#waiting === 0) this.#countByMember.clear()
    })
  }

  async #await(name: string, lease: Lease, wanted: Wanted): Promise<void> {
    const { clock } = this.#parts.host
    const endMs = clock.now() + LEASE_MS
    for (;;) {
      const [lacking, { loss }] = [this.#lacking(wanted), lease]
      if (loss !== undefined)
        throw new HearsayError('HEARSAY_TIMEOUT', `${loss.message}; ${MAY_STAY}`, {
          reason: 'lost',
        })
      if (lacking.length === 0) return
      if (clock.now() >= endMs || this.#pauses.ended !== undefined) {
        const why = this.#pauses.ended?.message ?? 'check their load and the network'
        throw unconfirmed(
          `lock ${name}: ${lacking.join(', ')} did not confirm its writes (${why}); ${MAY_STAY}`,
        )
      }
      for (const member of lacking) void this.#ask(member)
      await this.#nextAnswer().catch(() => {})
    }
  }

  /** The members to wait for; none if enough have the writes. */
  #lacking({ count, marks }: Wanted): readonly string[] {
    const { council, host, writes } = this.#parts
    const term = council.term ?? { seats: [], tie: undefined }
    const lacks = (name: string) =>
      name !== host.selfName &&
      (this.#countByMember.get(name) ?? 0) < count &&
      !marks.every((mark) => writes.reads.isHeldBy(name, mark))
    const holds = ({ name }: Seat) => !lacks(name)
    const others = term.seats.map(({ name }) => name).filter((name) => name !== host.selfName)
    const lacking = others.filter(lacks)
    // Of a pair, the first seat is a quorum alone. Writes that only it has would be lost with it.
    if (isQuorum(term, holds))
      return lacking.length < others.length ? [] : lacking.filter((name) => this.#isPrompt(name))
    // Where all members leave, no term may follow. A later council can only consist of those that live.
    const hasNoSeats = isQuorum(term, (seat) => holds(seat) || council.hasEnded(seat))
    return hasNoSeats && host.roster.isFew ? [...host.roster.names].filter(lacks) : lacking
  }

  #isPrompt(name: string): boolean {
    const { paths, roster } = this.#parts.host
    return roster.lives(name) && !paths.isLate(name)
  }

  async #ask(member: string): Promise<void> {
    const { host, writes } = this.#parts
    if (this.#asked.has(member) || !host.roster.lives(member)) return
    this.#asked.add(member)
    const [count, payload] = [this.count, JSON.stringify(writes.ownMarks('written'))]
    const answer = await host
      .request(member, REQUEST, payload, { timeoutMs: silenceMs(host.paths, ASK_MS) })
      .catch(() => undefined)
    this.#asked.delete(member)
    if (answer?.text !== 'true' || this.#waiting === 0) return
    this.#countByMember.set(member, count)
    for (const listener of [...this.#listeners]) listener()
  }

  #nextAnswer(): Promise<void> {
    const begin = ({ resolve }: Settle<void>) => {
      this.#listeners.add(resolve)
      return () => void this.#listeners.delete(resolve)
    }
    const { clock } = this.#parts.host
    return wait({ clock, waiting: { timeoutMs: LOOK_MS }, group: this.#pauses, begin })
  }
}
