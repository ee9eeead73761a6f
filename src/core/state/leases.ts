// The leases in shared maps, by the process run that set them. Every member holds the same slots,
// but decides by itself whether readers see the leases of a run (replication/leases.ts). This file
// records which leases there are, and why some are hidden.

import { Timers } from '../base/timers.ts'
import { hashOfKey } from './feed-hash.ts'
import type { Actor } from './lattices/index.ts'

/**
 * Why the leases of a run are hidden: its member failed, left or is unknown; it has returned, and
 * not confirmed yet that it is the same run (`returned`); or it has restarted, and this run is
 * over.
 */
export type Hidden = 'failed' | 'left' | 'unknown' | 'returned' | 'restarted'

/** A process run with leases. This file keeps its keys; replication/leases.ts hides them. */
export interface LeaseRun extends Actor {
  readonly slotKeys: Set<string>
  /** A checksum of the keys. */
  sum: number
  hidden?: Hidden | undefined
  /** Since when they are hidden, here or at another member. Minus infinity once the run is given up. */
  hiddenMs: number
  /** This node has shown them, so it knows by itself since when they are hidden. */
  wasShown?: boolean
  /** How often this node still reports `hiddenMs` to its neighbours. */
  reportsLeft?: number
  /** While `returned`: the version that its member had written when it confirmed the run. */
  awaitedVersion?: number | undefined
  /** While `returned`: the salt of the question whether this run goes on. */
  askedSalt?: number | undefined
}

export class Leases {
  readonly #runsByName = new Map<string, readonly LeaseRun[]>()
  readonly #runBySlot = new Map<string, LeaseRun>()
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
    return this.runs.reduce((sum, run) => sum + (run.hidden ? run.slotKeys.size : 0), 0)
  }

  /** A checksum of the leases that are not hidden. */
  get sum(): number {
    return this.runs.reduce((sum, run) => sum + (run.hidden ? 0 : run.sum), 0) >>> 0
  }

  get runs(): readonly LeaseRun[] {
    const all: LeaseRun[] = []
    for (const runs of this.#runsByName.values()) all.push(...runs)
    return all
  }

  /** The runs of a member that have leases, in no particular order. */
  runsOf(name: string): readonly LeaseRun[] {
    return this.#runsByName.get(name) ?? []
  }

  find({ name, generation }: Actor): LeaseRun | undefined {
    return this.runsOf(name).find((run) => run.generation === generation)
  }

  runOf(slotKey: string): LeaseRun | undefined {
    return this.#runBySlot.get(slotKey)
  }

  /** Whether a key is a lease that readers do not see. */
  isHidden(slotKey: string): boolean {
    return this.#runBySlot.get(slotKey)?.hidden !== undefined
  }

  /** Binds a key to the run of its writer, or to none. Returns the run if it had no leases. */
  bind(slotKey: string, writer: Actor | undefined, nowMs: number): LeaseRun | undefined {
    const before = this.#runBySlot.get(slotKey)
    const after = writer && this.find(writer)
    if (before !== undefined && before === after) return undefined
    if (before === undefined && writer === undefined) return undefined
    this.changedMs = nowMs
    if (before !== undefined) this.#unbind(slotKey, before)
    if (writer === undefined) return undefined
    const run = after ?? this.#add(writer, nowMs)
    run.slotKeys.add(slotKey)
    run.sum = (run.sum + hashOfKey(slotKey).low) >>> 0
    this.#runBySlot.set(slotKey, run)
    return after === undefined ? run : undefined
  }

  #add({ name, generation }: Actor, hiddenMs: number): LeaseRun {
    const run: LeaseRun = { name, generation, slotKeys: new Set(), sum: 0, hiddenMs }
    this.#runsByName.set(name, [...this.runsOf(name), run])
    return run
  }

  #unbind(slotKey: string, run: LeaseRun): void {
    this.#runBySlot.delete(slotKey)
    run.slotKeys.delete(slotKey)
    run.sum = (run.sum - hashOfKey(slotKey).low) >>> 0
    if (run.slotKeys.size > 0) return
    const others = this.runsOf(run.name).filter((other) => other !== run)
    if (others.length > 0) this.#runsByName.set(run.name, others)
    else {
      this.#runsByName.delete(run.name)
      this.due.clear(run.name)
    }
  }
}
