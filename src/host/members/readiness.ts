// Decides when a node has joined, and when it is ready. It has joined when it has met another member, or knows
// that there is none: it has no seeds, or only its own address, free ports of this machine and other clusters
// answered. It has not while the core reports an obstacle, before a member answers, or while founding.ts objects.
// It is ready when it also has the shared values.

import type { HearsayError, Millis, Obstacle } from '../../core/index.ts'
import type { Ready } from '../api/node-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { show } from '../base/arguments.ts'
import { type Settle, wait } from '../base/async/waiting.ts'
import type { Clock } from '../base/clock.ts'
import type { Part } from '../base/part.ts'

export interface ReadinessParts {
  readonly selfName: string
  readonly clock: Clock
  readonly hasSeeds: boolean
  /** Even a node without seeds lacks the values at first. */
  readonly awaitsStorage?: boolean
  /** Why no other member, or not all of them, could be joined. */
  readonly seedsText: () => string
  /** Members alive now, including ourselves. */
  readonly alive: () => number
  /** The same with suspects. */
  readonly living: () => number
}

/** A check of the members that this node has joined. */
interface JoinCheck {
  /** Why this node is not ready, and the next step. */
  readonly problem: string | undefined
  stop(): void
}

/** Without `isJoinEnough`, the node also needs the shared values. */
interface Needs {
  readonly atLeast?: number | undefined
  readonly isJoinEnough?: boolean
  /** A node that is ready answers without an event loop iteration, which a virtual clock would not give by itself. */
  readonly isPrompt?: boolean
}

interface Waiter {
  readonly needs: Needs
  readonly settle: Settle<Ready>
}

export class Readiness implements Part {
  /** When this node had the shared values; Infinity before. */
  caughtUpMs: Millis = Number.POSITIVE_INFINITY
  readonly #parts: ReadinessParts
  readonly #waiters = new Set<Waiter>()
  readonly #joinChecks: JoinCheck[] = []
  readonly #check: () => void
  /** It stays true when the members go. A node that was found may never complete a round of its own. */
  #hasJoined: boolean
  #checkPending = false
  #beforePrompt: (() => void) | undefined
  #closed: HearsayError | undefined
  #obstacle: Obstacle | undefined
  #problem: string | undefined
  #valuesText: () => string | undefined = () => undefined

  constructor(parts: ReadinessParts) {
    this.#parts = parts
    this.#hasJoined = !parts.hasSeeds
    if (!parts.hasSeeds && !parts.awaitsStorage) this.caughtUpMs = parts.clock.now()
    this.#check = () => this.#settle()
  }

  get hasValues(): boolean {
    return this.caughtUpMs < Number.POSITIVE_INFINITY
  }

  /** Whether a wait without `atLeast` would end without any further news. */
  get isReady(): boolean {
    const hasJoined = this.#closed === undefined && this.#hasJoined
    return hasJoined && this.hasValues && this.obstacleText === undefined
  }

  /** `lateText` says why the values have not arrived, once the search for them has begun. */
  expectValues(lateText: () => string | undefined): void {
    this.#valuesText = lateText
  }

  valuesArrived(): void {
    this.caughtUpMs = this.#parts.clock.now()
    this.#settle()
  }

  /** This node is not ready while one of these has a problem. Without seeds, there is no join to check. */
  require(...checks: readonly JoinCheck[]): void {
    if (this.#parts.hasSeeds) this.#joinChecks.push(...checks)
    else for (const check of checks) check.stop()
  }

  /** Waits until the node is ready, and `atLeast` members are alive. `what` names the call in its error. */
  wait(
    { atLeast, isJoinEnough = false, isPrompt = false, ...waiting }: Waiting & Needs,
    what: string,
  ): Promise<Ready> {
    return wait({
      clock: this.#parts.clock,
      waiting,
      what,
      late: () => this.lateText(atLeast),
      begin: (settle) => this.#await({ atLeast, isJoinEnough, isPrompt }, settle),
    })
  }

  /** Resolves in the next event loop iteration, or earlier to precede a prompt answer. */
  beforeNextAnswer(): Promise<void> {
    return new Promise((resolve) => {
      this.#beforePrompt = resolve
      this.#parts.clock.soon(resolve)
    })
  }

  /** Why a wait has not ended yet. */
  lateText(atLeast: number | undefined): string {
    const alive = this.#parts.alive()
    const count = atLeast === undefined ? `${alive} alive` : `${alive} of ${atLeast} alive`
    return `${count}; ${this.obstacleText ?? this.#valuesText() ?? this.#parts.seedsText()}`
  }

  /** Settles now or later. Returns a function that ends the wait. */
  #await(needs: Needs, settle: Settle<Ready>): () => void {
    const waiter: Waiter = { needs, settle }
    this.#waiters.add(waiter)
    if (this.#closed !== undefined) settle.reject(this.#closed)
    else if (needs.isPrompt && needs.atLeast === undefined && this.isReady) {
      this.#beforePrompt?.()
      this.#settle()
    }
    // A node that is alone is prompt for every caller.
    else if (this.#hasJoined && this.#parts.living() === 1) this.#settle()
    else this.memberChanged()
    return () => this.#waiters.delete(waiter)
  }

  /** Handles the end of a round over all seeds. */
  roundEnded({ joined, alone }: { readonly joined: boolean; readonly alone: boolean }): void {
    if (joined || alone) this.#hasJoined = true
    // The first member stays ready, whoever joins it later.
    if (alone && !joined && this.#parts.alive() === 1)
      for (const check of this.#joinChecks) check.stop()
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
      return this.#problem ?? this.#joinChecks.find(({ problem }) => problem !== undefined)?.problem
    if (obstacle.kind === 'event-clock') return 'no member has answered since this node joined'
    const name = show(this.#parts.selfName)
    return `the node at ${obstacle.holder} has the same name ${name}; give one of them another name`
  }

  /** Checked once in an event loop iteration, because a push/pull may bring thousands of changes. */
  memberChanged(): void {
    this.#hasJoined ||= this.#parts.alive() > 1
    if (this.#waiters.size === 0 || this.#checkPending) return
    this.#checkPending = true
    this.#parts.clock.soon(this.#check)
  }

  close(error: HearsayError): void {
    this.#closed = error
    for (const { settle } of [...this.#waiters]) settle.reject(error)
  }

  #settle(): void {
    this.#checkPending = false
    if (this.#waiters.size === 0 || this.obstacleText !== undefined) return
    const size = this.#parts.alive()
    for (const { needs, settle } of [...this.#waiters]) {
      const { atLeast, isJoinEnough } = needs
      const enough = atLeast === undefined ? this.#hasJoined : size >= atLeast
      if (enough && (isJoinEnough || this.hasValues)) settle.resolve({ size, alone: size === 1 })
    }
  }
}
