// Heartbeats of replicated state. Each member raises its own number with every comparison, and all
// members pass on the highest numbers that they have received. From the time without a new one
// follows phi (base/phi.ts). It shows a member whose state has stopped although it answers pings.
// SWIM alone decides which members have failed.

import { BeatHistory, phiExponential } from '../base/phi.ts'

export interface Beat {
  readonly name: string
  /** The Unix time of the member in milliseconds, or more if its clock was set back. */
  readonly beat: number
}

interface Row {
  readonly beat: number
  /** When this node received the latest beat. */
  readonly atMs: number
  readonly history: BeatHistory
  isSilent: boolean
}

/** The phi from which a member is silent: 18.4 mean intervals without a beat. */
export const SILENT_PHI = 8

export class Beats {
  #own = 0
  readonly #rowByName = new Map<string, Row>()

  /** This node's next beat. */
  next(unixMs: number): number {
    this.#own = Math.max(this.#own + 1, Math.floor(unixMs))
    return this.#own
  }

  /** Records a beat, if it is higher than the last one. `expectedMs` is the usual interval. */
  note({ name, beat }: Beat, nowMs: number, expectedMs: number): void {
    const last = this.#rowByName.get(name)
    if (beat <= (last?.beat ?? 0)) return
    const history = last?.history ?? new BeatHistory({ expectedMs })
    history.beat(nowMs)
    this.#rowByName.set(name, { beat, atMs: nowMs, history, isSilent: false })
  }

  /** The phi of a member; undefined before its first beat. */
  phi(name: string, nowMs: number): number | undefined {
    const history = this.#rowByName.get(name)?.history
    return history && phiExponential(history.silentMs(nowMs), history.meanMs)
  }

  /** When a member becomes silent: returns the time since its last beat, once. */
  silence(name: string, nowMs: number): number | undefined {
    const row = this.#rowByName.get(name)
    const phi = this.phi(name, nowMs) ?? 0
    if (row === undefined || row.isSilent || phi < SILENT_PHI) return undefined
    row.isSilent = true
    return row.history.silentMs(nowMs)
  }

  /** The latest beats, at most `countMax`. */
  newest(countMax: number): readonly Beat[] {
    return [...this.#rowByName]
      .sort(([, one], [, other]) => other.atMs - one.atMs)
      .slice(0, countMax)
      .map(([name, { beat }]) => ({ name, beat }))
  }

  /** Leaves out a time in which this process itself stood still. */
  postpone(byMs: number): void {
    for (const { history } of this.#rowByName.values()) history.postpone(byMs)
  }

  /** Forgets all members for which `isKept` is false. */
  keep(isKept: (name: string) => boolean): void {
    for (const name of this.#rowByName.keys()) if (!isKept(name)) this.#rowByName.delete(name)
  }
}
