// Carries out updates, passes deletes on (deletes.ts), and keeps all writes to one key in their order.
//
// An update takes a lock on its key, fetches the newest slots, and holds the lock until the seats have its write. The
// updates of this process that wait for one key share that turn, and its later writes to the key wait behind them.

import { type SlotPlace, slotKey } from '../../core/index.ts'
import type { WriteOptions, Written } from '../api/shared-kinds-api.ts'
import { livingWaitMs } from '../base/async/effect-calls.ts'
import type { BindContext } from '../base/async/listeners.ts'
import { OpenListeners } from '../base/async/open-listeners.ts'
import { type Settle, WaitGroup, wait } from '../base/async/waiting.ts'
import { CallTable } from '../base/call-table.ts'
import { namedError } from '../base/named-error.ts'
import type { NodeLimits } from '../network/links/limits.ts'
import { Deletes, type DeletesParts } from './deletes.ts'
import { NewestSlots, type NewestSlotsParts } from './newest-slots.ts'
import { NOTHING_DONE, placeOf, type SharedWrite, titleOf } from './shared-space.ts'
import type { StateAsker } from './state-commands.ts'
import { WriteTimes } from './write-times.ts'

export interface KeyedWritesParts
  extends DeletesParts,
    NewestSlotsParts,
    Pick<StateAsker, 'urgently'> {
  readonly bindContext?: BindContext | undefined
  readonly limits: NodeLimits
  /** Why no lock can be granted now, with the next step. */
  readonly lockProblem: () => string | undefined
}

/** Reads the key, and returns its next write, if any. */
export type Edit = () => SharedWrite | undefined

/** A write that waits in the queue of its key. */
interface Turn {
  readonly needsLock: boolean
  readonly write: () => Promise<Written>
  readonly settle: Settle<{ readonly written: Promise<Written> }>
}

export class KeyedWrites {
  readonly newest: NewestSlots
  /** The waits for answers of other members, which end with the node. */
  readonly waits: WaitGroup
  readonly #parts: KeyedWritesParts
  readonly #calls: CallTable
  readonly #turnsBySlot = new Map<string, Set<Turn>>()
  readonly #deletes: Deletes

  constructor(parts: KeyedWritesParts) {
    this.#parts = parts
    this.#calls = new CallTable(parts.limits, 'write with acks')
    this.waits = new WaitGroup(parts.clock)
    this.newest = new NewestSlots(parts, this.waits)
    this.#deletes = new Deletes(parts, this.newest, new WriteTimes(parts, this.waits))
  }

  readonly write = (write: SharedWrite): Promise<Written> => {
    const isQueued = this.#turnsBySlot.size > 0 && this.#turnsBySlot.has(slotKey(placeOf(write)))
    if (!isQueued) return this.#writeNow(write)
    // The write belongs to the lock of its caller, if any.
    let written!: Promise<Written>
    const bound = this.#bound(() => {
      written = this.#writeNow(write)
    })
    return this.#enqueue(placeOf(write), write.options, false, async () => {
      bound()
      return await written
    })
  }

  readonly update = (place: SlotPlace, options: WriteOptions, edit: Edit): Promise<Written> => {
    let write: SharedWrite | undefined
    const bound = this.#bound(() => {
      write = edit()
    })
    return this.#enqueue(place, options, true, async () => {
      bound()
      return write === undefined ? NOTHING_DONE : await this.#writeNow(write)
    })
  }

  readonly clear = (map: string, options: WriteOptions): Promise<Written> =>
    this.#calls.run(() => this.#asWork(() => this.#deletes.clear(map, options)))

  #bound(callback: () => void): () => void {
    return this.#parts.bindContext?.<void, void>(callback) ?? callback
  }

  #writeNow(write: SharedWrite): Promise<Written> {
    const { map, key, op, options } = write
    const isDelete = op.kind === 'delete' || op.kind === 'remove'
    if (isDelete && options.acks !== 1) return this.#asWork(() => this.#deletes.delete(write))
    return this.#parts.write({ kind: 'state-put', map, key, op }, options)
  }

  /** `leave()` waits for it, as for a listener. */
  async #asWork<T>(work: () => Promise<T>): Promise<T> {
    const end = OpenListeners.of(this.#parts.clock).begin()
    try {
      return await work()
    } finally {
      end()
    }
  }

  // ---- updates ----------------------------------------------------------------------------

  /** `timeoutMs` limits the wait for the turn. The write then has a limit of its own. */
  #enqueue(place: SlotPlace, options: WriteOptions, needsLock: boolean, write: Turn['write']) {
    const slot = slotKey(place)
    const begin = (settle: Turn['settle']) => {
      const earlier = this.#turnsBySlot.get(slot)
      const turn = { needsLock, write, settle }
      const turns = (earlier ?? new Set<Turn>()).add(turn)
      this.#turnsBySlot.set(slot, turns)
      if (earlier === undefined) void this.#asWork(() => this.#takeTurns(place, turns))
      return () => void turns.delete(turn)
    }
    const waiting = { timeoutMs: options.timeoutMs }
    const late = () =>
      `${this.#parts.lockProblem() ?? 'the lock of the key was busy, or the members did not answer'}; nothing was written`
    const what = needsLock ? 'update' : 'write'
    return this.#calls.run(async () => {
      const turn = wait({ clock: this.#parts.clock, waiting, what, late, begin })
      const { written } = await turn.catch((error) => {
        throw namedError(error, what, titleOf(place))
      })
      return await written
    })
  }

  async #takeTurns(place: SlotPlace, turns: Set<Turn>): Promise<void> {
    for (const first of turns) {
      if (first.needsLock) await this.#takeLocked(place, turns)
      else first.settle.resolve({ written: first.write() })
    }
    this.#turnsBySlot.delete(slotKey(place))
  }

  /** Ends at least the first turn, and never rejects. */
  async #takeLocked(place: SlotPlace, turns: Set<Turn>): Promise<void> {
    const { config, gate, lock } = this.#parts
    const named = (error: unknown) => Promise.reject(namedError(error, 'update', titleOf(place)))
    let taken = [...turns]
    const section = async ({ signal }: { readonly signal: AbortSignal }) => {
      taken = [...turns]
      await this.newest.fetch(place, livingWaitMs(config))
      signal.throwIfAborted()
      const writes: Promise<Written>[] = []
      for (const turn of taken.filter((one) => turns.has(one))) {
        const written = turn.write()
        writes.push(written)
        turn.settle.resolve({ written: written.then((result) => ended.then(() => result, named)) })
      }
      await this.#parts.urgently(Promise.allSettled(writes))
    }
    const ended: Promise<void> = (async () => {
      await gate.pass(0, {}, async () => {})
      await lock(`hearsay:update ${place.map} ${place.key}`, section)
    })()
    await ended.catch((error) => {
      for (const turn of taken) if (turn.needsLock) turn.settle.reject(error)
    })
  }
}
