// The leases in shared maps, by the process run that set them. Every member holds the same slots,
// but decides by itself whether readers see the leases of a run (replication/leases.ts). This file
// records which leases there are, and why some are hidden.

import { Timers } from '../base/timers.ts'
import type { Actor } from './lattices/index.ts'
import { placeOf } from './place.ts'

/**
 * Why the leases of a run are hidden: its member failed, left or is unknown; it has returned, and
 * not confirmed yet that it is the same run (`returned`); or it has restarted, and this run is
 * over.
 */
export type Hidden = 'failed' | 'left' | 'unknown' | 'returned' | 'restarted'

/** A process run with leases. Only replication/leases.ts changes it. */
export interface LeaseRun extends Actor {
  readonly slotKeys: ReadonlySet<string>
  hidden: Hidden | undefined
  /** Since when they are hidden, if they are. */
  hiddenMs: number
  /** While `returned`: the salt of the question whether this run goes on. */
  askedSalt: number | undefined
}

interface Run extends LeaseRun {
  readonly slotKeys: Set<string>
  /** A checksum of the keys. */
  sum: number
}

export class Leases {
  readonly #runsByName = new Map<string, readonly Run[]>()
  readonly #runBySlot = new Map<string, Run>()
  /** When to check the runs of a member again. */
  readonly due = new Timers<string>()
  /** When a lease was last set, hidden, shown or removed. */
  changedMs = Number.NEGATIVE_INFINITY

  /** The number of leases. */
  get size(): number {
    return this.#runBySlot.size
  }

  /** The number of hidden leases. */
  get hidden(): number {
    let count = 0
    for (const run of [...this.#runsByName.values()].flat()) {
      if (run.hidden !== undefined) count += run.slotKeys.size
    }
    return count
  }

  /** A checksum of the leases that are not hidden. */
  get sum(): number {
    let sum = 0
    for (const run of [...this.#runsByName.values()].flat()) {
      if (run.hidden === undefined) sum += run.sum
    }
    return sum >>> 0
  }

  /** The runs of a member that have leases, in no particular order. */
  runsOf(name: string): readonly LeaseRun[] {
    return this.#runsByName.get(name) ?? []
  }

  find({ name, generation }: Actor): LeaseRun | undefined {
    return this.#find(name, generation)
  }

  runOf(slotKey: string): LeaseRun | undefined {
    return this.#runBySlot.get(slotKey)
  }

  /** Why a lease is hidden; undefined if readers see it. */
  hiddenOf(slotKey: string): Hidden | undefined {
    return this.#runBySlot.get(slotKey)?.hidden
  }

  /** Binds a key to the run of its writer, or to none. Returns the run if it had no leases. */
  bind(slotKey: string, writer: Actor | undefined, nowMs: number): LeaseRun | undefined {
    const before = this.#runBySlot.get(slotKey)
    const after = writer && this.#find(writer.name, writer.generation)
    if (before !== undefined && before === after) return undefined
    if (before === undefined && writer === undefined) return undefined
    this.changedMs = nowMs
    if (before !== undefined) this.#unbind(slotKey, before)
    if (writer === undefined) return undefined
    const run = after ?? this.#add(writer, nowMs)
    run.slotKeys.add(slotKey)
    run.sum = (run.sum + placeOf(slotKey).low) >>> 0
    this.#runBySlot.set(slotKey, run)
    return after === undefined ? run : undefined
  }

  #find(name: string, generation: number): Run | undefined {
    return this.#runsByName.get(name)?.find((run) => run.generation === generation)
  }

  #add({ name, generation }: Actor, hiddenMs: number): Run {
    const slotKeys = new Set<string>()
    const run = {
      name,
      generation,
      slotKeys,
      sum: 0,
      hidden: undefined,
      hiddenMs,
      askedSalt: undefined,
    }
    this.#runsByName.set(name, [...(this.#runsByName.get(name) ?? []), run])
    return run
  }

  #unbind(slotKey: string, run: Run): void {
    this.#runBySlot.delete(slotKey)
    run.slotKeys.delete(slotKey)
    run.sum = (run.sum - placeOf(slotKey).low) >>> 0
    if (run.slotKeys.size > 0) return
    const others = (this.#runsByName.get(run.name) ?? []).filter((other) => other !== run)
    if (others.length > 0) this.#runsByName.set(run.name, others)
    else {
      this.#runsByName.delete(run.name)
      this.due.clear(run.name)
    }
  }
}
