// The cluster size from which majorities are computed: the highest number of members that were alive
// at the same time.
//
// A leave or a removal lowers it at once. Failures lower it after a while, and only where most members
// are alive, not counting short-lived ones. Otherwise every side of a partition would get a majority
// by waiting. A new member replaces a failed one: after a deployment with new names, majorities work
// at once. Both sides can have one if members start during a partition, or if the size falls on one
// side only.

export interface FailedMember {
  readonly name: string
  readonly sinceMs: number
}

type Departure = Record<'aliveSinceMs' | 'nowMs' | 'keepMs', number> & { readonly hasLeft: boolean }

const PLACEHOLDERS_MAX = 10_000

export class CountedMembers {
  #living = new Set<string>()
  /** The latest failures first. */
  #gone: readonly FailedMember[] = []
  /** Names for missing members that `#gone` lacks: new failures, reported names, placeholders. */
  #otherNames: readonly string[] = []
  /** Failures since the last update: the first of `#otherNames`, and later than all of `#gone`. */
  #newFailures = 0
  #size = 1
  /** The same without short-lived members. */
  #lastingSize = 1
  /** Until when living members count as short-lived; the earliest first. */
  readonly #shortLivedUntilMs = new Map<string, number>()
  /** When half of the members became a majority, while some are still missing. */
  #tieMs = Number.NEGATIVE_INFINITY
  /** Since when fewer members than `size` are alive. */
  #fewerMs = Number.POSITIVE_INFINITY
  /** For each size: when a newcomer last made the cluster grow beyond it. */
  readonly #outgrownMs: number[] = []
  /** Since when the newest missing member had been alive; Infinity if that is unknown. */
  #newestMissingMs = Number.NEGATIVE_INFINITY

  get living(): ReadonlySet<string> {
    return this.#living
  }

  /** The cluster size at the last change, this node included. */
  get size(): number {
    return this.#size
  }

  /** The cluster size now; `keepMs` is how long a failed member counts. */
  sizeAt(nowMs: number, keepMs: number): number {
    const living = this.#living.size
    if (living >= this.#size) return living
    // The smaller side of a partition cannot know that the others are gone.
    const isLargerSide = 2 * living > Math.min(this.#size, this.#lastingSize)
    return isLargerSide && nowMs - this.#fewerMs >= keepMs ? living : this.#size
  }

  /** The number of failed members that no new member has replaced. */
  get missingCount(): number {
    return Math.max(0, this.#size - this.#living.size)
  }

  /** Their names as of the last update, the latest failures first. */
  get missing(): readonly string[] {
    return this.#gone.slice(0, this.missingCount).map(({ name }) => name)
  }

  /** All failed members as of the last update, also replaced ones; the latest failures first. */
  get failed(): readonly FailedMember[] {
    return this.#gone
  }

  /** A name for each missing member, by which an operator can remove it. */
  get removable(): readonly string[] {
    const latest = this.#otherNames.slice(0, this.#newFailures)
    const names = new Set([...latest, ...this.missing, ...this.#otherNames])
    return [...names].filter((name) => !this.#living.has(name)).slice(0, this.missingCount)
  }

  /** Whether all members are alive. If not, one may return with writes that no other has. */
  get isComplete(): boolean {
    return this.#living.size >= this.#size
  }

  /** Whether the growth behind the vacancies came after `afterMs`, when each missing member had been alive for `ageMs`. */
  hasGrownForMissing(afterMs: number, ageMs: number): boolean {
    const grownMs = this.#outgrownMs[this.#living.size] ?? afterMs
    return !this.isComplete && grownMs > afterMs && grownMs >= this.#newestMissingMs + ageMs
  }

  /** Adds a living member. If it fails before `shortLivedUntilMs`, it was short-lived. */
  join(name: string, nowMs: number, shortLivedUntilMs?: number): void {
    if (this.#living.has(name)) return
    if (shortLivedUntilMs !== undefined) this.#shortLivedUntilMs.set(name, shortLivedUntilMs)
    if (this.isComplete) this.#outgrownMs[this.#size] = nowMs
    this.#living.add(name)
    this.#size = Math.max(this.#size, this.#living.size)
    if (this.isComplete) this.#fewerMs = Number.POSITIVE_INFINITY
  }

  /** Removes a member that failed or left; `keepMs` as in `sizeAt`. */
  drop(name: string, { hasLeft, aliveSinceMs, nowMs, keepMs }: Departure): void {
    this.#age(nowMs, keepMs)
    if (!this.#living.delete(name)) return
    this.#shortLivedUntilMs.delete(name)
    const others = this.#otherNames.filter((one) => one !== name).slice(0, this.#size)
    this.#otherNames = hasLeft ? others : [name, ...others]
    if (!hasLeft) this.#newFailures++
    if (hasLeft) this.#size--
    else this.#newestMissingMs = Math.max(this.#newestMissingMs, aliveSinceMs)
    this.#age(nowMs, keepMs)
  }

  /** Replaces the lists of members; `keepMs` is how long a failed member counts. */
  update(at: {
    /** The count keeps this set, and changes it. */
    readonly living: Set<string>
    readonly gone: readonly FailedMember[]
    readonly left: ReadonlySet<string>
    readonly nowMs: number
    readonly keepMs: number
  }): void {
    const { living, gone, left, nowMs, keepMs } = at
    // A missing member may count for longer than membership remembers it.
    const forgotten = new Map(this.#gone.slice(0, this.missingCount).map((one) => [one.name, one]))
    for (const name of forgotten.keys())
      if (living.has(name) || left.has(name)) forgotten.delete(name)
    for (const { name } of gone) forgotten.delete(name)
    for (const name of this.#living) if (left.has(name)) this.#size--
    this.#living = living
    for (const name of this.#shortLivedUntilMs.keys())
      if (!living.has(name)) this.#shortLivedUntilMs.delete(name)
    this.#newFailures = 0
    this.#gone = [...gone, ...forgotten.values()].sort((one, other) => other.sinceMs - one.sinceMs)
    this.#age(nowMs, keepMs)
  }

  #age(nowMs: number, keepMs: number): void {
    for (const [name, untilMs] of this.#shortLivedUntilMs) {
      if (nowMs < untilMs) break
      this.#shortLivedUntilMs.delete(name)
    }
    const lasting = Math.max(this.#lastingSize, this.#living.size - this.#shortLivedUntilMs.size)
    this.#size = this.sizeAt(nowMs, keepMs)
    this.#lastingSize = Math.min(this.#size, lasting)
    if (this.isComplete) this.#tieMs = this.#newestMissingMs = Number.NEGATIVE_INFINITY
    this.#fewerMs = this.isComplete ? Number.POSITIVE_INFINITY : Math.min(this.#fewerMs, nowMs)
  }

  /** Raises the size to that of another member: a node that has just started cannot know it. */
  raise(size: number, missing: readonly string[] = []): void {
    if (size > this.#size) this.#newestMissingMs = Number.POSITIVE_INFINITY
    this.#size = Math.max(this.#size, size)
    this.#lastingSize = Math.max(this.#lastingSize, size)
    const length = Math.min(this.#size - 1, PLACEHOLDERS_MAX)
    const placeholders = Array.from({ length }, (_, at) => `unknown-${at + 1}`)
    this.#otherNames = [...missing, ...placeholders]
  }

  /** Makes exactly half of the members a majority. The caller has found it to be the newer half. */
  winTie(nowMs: number): void {
    if (2 * this.#living.size !== this.#size) return
    this.#size--
    this.#tieMs = nowMs
  }

  /** Undoes `winTie` if a member has failed that was last heard before it: there never was a tie. */
  checkTie(heardMs: number): void {
    if (heardMs > this.#tieMs) return
    this.raise(this.#size + 1, this.#otherNames)
    this.#tieMs = Number.NEGATIVE_INFINITY
  }

  /** Lowers the size to the living members, which have replaced the others. */
  forgetMissing(): void {
    this.#size = this.#living.size
  }

  /** Removes a failed member that will not return, as an operator says. */
  remove(name: string): void {
    if (this.removable.includes(name)) this.#size--
    this.#otherNames = this.#otherNames.filter((one) => one !== name)
    this.#gone = this.#gone.filter((one) => one.name !== name)
  }
}
