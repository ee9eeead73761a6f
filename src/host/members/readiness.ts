// Decides when `ready()` resolves: when enough members are alive or, without a number, when this
// node has joined another or knows that there is none. The latter holds without seeds, or if only
// our own address and free ports of this machine answered. Never resolves while the core reports an
// obstacle, before a member that this node has joined answers, or while founding.ts objects.

import type { HearsayError, Millis, Obstacle } from '../../core/index.ts'
import type { Ready } from '../api/node-api.ts'
import { show } from '../base/arguments.ts'
import type { Settle } from '../base/async/waiting.ts'
import type { Clock } from '../base/clock.ts'
import type { Part } from '../base/part.ts'
import type { FirstContact } from './first-contact.ts'
import type { Founding } from './founding.ts'

export interface ReadinessParts {
  readonly selfName: string
  readonly clock: Clock
  readonly hasSeeds: boolean
  readonly contact: Pick<FirstContact, 'problem' | 'stop'>
  readonly founding?: Pick<Founding, 'problem' | 'stop'>
  /** Members alive now, including ourselves. */
  readonly alive: () => number
  /** The same with suspects. It costs much less, because it copies no rows. */
  readonly living: () => number
}

interface Waiter {
  readonly atLeast: number | undefined
  readonly settle: Settle<Ready>
}

export class Readiness implements Part {
  /** When the join ended; Infinity before. */
  joinedMs: Millis = Number.POSITIVE_INFINITY
  readonly #parts: ReadinessParts
  readonly #waiters = new Set<Waiter>()
  readonly #check: () => void
  #settled: boolean
  #hasMetOthers = false
  #checkPending = false
  #closed: HearsayError | undefined
  #obstacle: Obstacle | undefined
  #problem: string | undefined

  constructor(parts: ReadinessParts) {
    this.#parts = parts
    this.#settled = !parts.hasSeeds
    if (!parts.hasSeeds) parts.contact.stop()
    this.#noteJoin()
    this.#check = () => this.#settle()
  }

  /** Whether this node has seeds, and has neither met another member nor learned that there is none. */
  get isJoining(): boolean {
    return !this.#settled && !this.#hasMetOthers
  }

  /** Settles now or later. Returns a function that ends the wait. */
  await(atLeast: number | undefined, settle: Settle<Ready>): () => void {
    const waiter: Waiter = { atLeast, settle }
    this.#waiters.add(waiter)
    if (this.#closed !== undefined) settle.reject(this.#closed)
    // A node that is alone needs no event loop iteration, which a virtual clock would not give by itself.
    else if (this.#settled && this.#parts.living() === 1) this.#settle()
    else this.memberChanged()
    return () => this.#waiters.delete(waiter)
  }

  /** Handles the end of a round over all seeds. */
  roundEnded({ joined, alone }: { readonly joined: boolean; readonly alone: boolean }): void {
    if (joined || alone) this.#settled = true
    // The first member stays ready, whoever joins it later.
    if (alone && !joined && this.#parts.alive() === 1) {
      this.#parts.contact.stop()
      this.#parts.founding?.stop()
    }
    this.memberChanged()
  }

  /** Handles a change of the present obstacle; undefined if there is none. */
  obstacleChanged(obstacle: Obstacle | undefined): void {
    this.#obstacle = obstacle
    this.memberChanged()
  }

  /** The same for an obstacle that the host has found, as text. */
  problemChanged(problem: string | undefined): void {
    this.#problem = problem
    this.memberChanged()
  }

  /** The present obstacle and the next step, as text; undefined if there is none. */
  get obstacleText(): string | undefined {
    const obstacle = this.#obstacle
    if (obstacle === undefined)
      return this.#problem ?? this.#parts.contact.problem ?? this.#parts.founding?.problem
    if (obstacle.kind === 'event-clock') return 'no member has answered since this node joined'
    const name = show(this.#parts.selfName)
    return `the node at ${obstacle.holder} has the same name ${name}; give one of them another name`
  }

  /** Checked once in an event loop iteration, because a push/pull may bring thousands of changes. */
  memberChanged(): void {
    if (this.isJoining) this.#hasMetOthers = this.#parts.alive() > 1
    this.#noteJoin()
    if (this.#waiters.size === 0 || this.#checkPending) return
    this.#checkPending = true
    this.#parts.clock.soon(this.#check)
  }

  close(error: HearsayError): void {
    this.#closed = error
    for (const { settle } of [...this.#waiters]) settle.reject(error)
  }

  #noteJoin(): void {
    if (!this.isJoining) this.joinedMs = Math.min(this.joinedMs, this.#parts.clock.now())
  }

  #settle(): void {
    this.#checkPending = false
    if (this.#waiters.size === 0 || this.obstacleText !== undefined) return
    const living = this.#parts.living()
    if ([...this.#waiters].every(({ atLeast = 0 }) => atLeast > living)) return
    const size = this.#parts.alive()
    for (const { atLeast, settle } of [...this.#waiters]) {
      const enough = atLeast === undefined ? this.#settled || size > 1 : size >= atLeast
      if (enough) settle.resolve({ size, alone: size === 1 })
    }
  }
}
