// The runs of this process, as other members may ask about them: those that are open, and the last that have ended.

import type { Millis } from '../../../../core/index.ts'
import { ExpiringRows } from '../../../base/expiring-rows.ts'
import type { Claim } from './claims.ts'

const FINISHED_MS = 600_000
const FINISHED_MAX = 10_000
/** A leaving node reports so many ends of each kind by gossip (last-ends.ts). */
const LAST_MAX = 250

/** A run of this process that has not ended. */
export interface OpenRun {
  readonly number: number
  readonly id: string
  /** The members that may have a claim of it. */
  readonly recipients: Set<string>
  /** The last claim that it has sent. */
  claim: Claim | undefined
}

export class Runs {
  readonly #prefix: string
  readonly #lastFreedNumbers: number[] = []
  readonly #openById = new Map<string, OpenRun>()
  readonly #finished = new ExpiringRows<{ untilMs: Millis; claim: Claim }>(FINISHED_MAX)
  #count = 0

  constructor(processId: string) {
    this.#prefix = `${processId}-`
  }

  get open(): Iterable<OpenRun> {
    return this.#openById.values()
  }

  begin(): OpenRun {
    const number = ++this.#count
    const run = {
      number,
      id: this.#prefix + number,
      recipients: new Set<string>(),
      claim: undefined,
    }
    this.#openById.set(run.id, run)
    return run
  }

  /** `claim` is given if the key stays taken. */
  end({ id }: OpenRun, now: Millis, claim?: Claim): void {
    this.#openById.delete(id)
    if (claim !== undefined)
      this.#finished.setEvicting(id, { untilMs: now + FINISHED_MS, claim }, now)
  }

  noteFreed({ number }: OpenRun): void {
    const numbers = this.#lastFreedNumbers
    if (numbers.push(number) > LAST_MAX) numbers.shift()
  }

  /** The ids of the last runs that have freed a key at another member. */
  get lastFreed(): readonly string[] {
    return this.#lastFreedNumbers.map((number) => this.#prefix + number)
  }

  /** The claims of the last runs whose keys stay taken. */
  lastFinished(now: Millis): readonly Claim[] {
    const rows = this.#finished.filter(({ claim }) => claim.untilMs > now, now)
    return rows.slice(-LAST_MAX).map(({ claim }) => claim)
  }

  isOwn(id: string): boolean {
    return id.startsWith(this.#prefix)
  }

  /** The present claim of a run; undefined if it is over. The member then learns of the end of an open run too. */
  follow(id: string, member: string, now: Millis): Claim | undefined {
    const open = this.#openById.get(id)
    open?.recipients.add(member)
    return (open ?? this.#finished.get(id, now))?.claim
  }
}
