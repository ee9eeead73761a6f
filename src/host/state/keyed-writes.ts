// Carries out the writes that depend on earlier ones: updates and deletes. Other writes only keep their order with them.
//
// An update takes a lock on its key, fetches the newest slots, and holds the lock until its write has resolved. The
// updates of this process that wait for one key share that turn, and its later writes to the key wait behind them.
//
// A delete is written at once, so that this process reads it. It cannot cancel an add that it has not seen, nor outrank a
// later clock. So it also fetches the newest slots, and is written again if one of those has survived. Invariant: it is
// not repeated after this process has written the key again.

import {
  type Config,
  type SlotPlace,
  type StateReads,
  slotKey,
  type WriteMark,
} from '../../core/index.ts'
import type { NodeOnce } from '../api/once-api.ts'
import type { WriteOptions, Written } from '../api/shared-kinds-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { livingWaitMs, unconfirmed } from '../base/async/effect-calls.ts'
import type { BindContext } from '../base/async/listeners.ts'
import { OpenListeners } from '../base/async/open-listeners.ts'
import { isTimeout, type Settle, wait } from '../base/async/waiting.ts'
import { CallTable } from '../base/call-table.ts'
import { namedError } from '../base/named-error.ts'
import { show } from '../base/texts.ts'
import { messageOf } from '../base/thrown.ts'
import type { NodeLimits } from '../network/links/limits.ts'
import { NewestSlots, type NewestSlotsParts } from './newest-slots.ts'
import { NOTHING_DONE, type SharedWrite } from './shared-space.ts'
import type { StateAsker } from './state-commands.ts'

/** A `clear` catches up with half of the others, but at most so many. It counts them again after this time. */
const PEERS_MAX = 8
const RECOUNT_MS = 1000
const MAJORITY_LOCK = 'hearsay:majority'

export interface KeyedWritesParts
  extends NewestSlotsParts,
    Pick<StateAsker, 'sync' | 'urgently' | 'write'> {
  readonly bindContext?: BindContext | undefined
  readonly config: Config
  readonly limits: NodeLimits
  readonly lock: NodeOnce['lock']
  /** Why no lock can be granted now, with the next step. */
  readonly lockProblem: () => string | undefined
  /** Whether the living members are more than half of the cluster. */
  readonly seesMajority: () => boolean
  /** Resolves when this node has the shared values; undefined if it has them. */
  readonly whenReady: (waiting: Waiting) => Promise<unknown> | undefined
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
  readonly #parts: KeyedWritesParts
  readonly #calls: CallTable
  readonly #turnsBySlot = new Map<string, Set<Turn>>()
  /** The open deletes of each key since its last other write. */
  readonly #deletesBySlot = new Map<string, Set<SharedWrite>>()

  constructor(parts: KeyedWritesParts) {
    this.#parts = parts
    this.#calls = new CallTable(parts.limits, 'write with acks')
    this.newest = new NewestSlots(parts)
  }

  readonly write = (write: SharedWrite): Promise<Written> => {
    const isQueued = this.#turnsBySlot.size > 0 && this.#turnsBySlot.has(slotKey(placeOf(write)))
    if (!isQueued) return this.#writeNow(write)
    return this.#enqueue(placeOf(write), write.options, false, async () => this.#writeNow(write))
  }

  readonly update = (place: SlotPlace, options: WriteOptions, edit: Edit): Promise<Written> => {
    let write: SharedWrite | undefined
    const read = () => {
      write = edit()
    }
    const bound = this.#parts.bindContext?.<void, void>(read) ?? read
    return this.#enqueue(place, options, true, async () => {
      bound()
      return write === undefined ? NOTHING_DONE : await this.#writeNow(write)
    })
  }

  #writeNow(write: SharedWrite): Promise<Written> {
    const { op, options } = write
    const isDelete = op.kind === 'delete' || op.kind === 'remove'
    if (isDelete && options.acks !== 1) return this.#asWork(() => this.#delete(write))
    if (this.#deletesBySlot.size > 0 && !isDelete)
      this.#deletesBySlot.delete(slotKey(placeOf(write)))
    return this.#put(write)
  }

  #put({ map, key, op, options }: SharedWrite): Promise<Written> {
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
    const { config, lock, whenReady } = this.#parts
    let taken = [...turns]
    const section = async ({ signal }: { readonly signal: AbortSignal }) => {
      taken = [...turns]
      await this.newest.fetch(place, livingWaitMs(config))
      signal.throwIfAborted()
      const writes: Promise<Written>[] = []
      for (const turn of taken.filter((one) => turns.has(one))) {
        const written = turn.write()
        writes.push(written)
        turn.settle.resolve({ written: written.then((result) => ended.then(() => result)) })
      }
      await this.#parts.urgently(Promise.allSettled(writes))
    }
    const ended: Promise<void> = (async () => {
      await whenReady({})
      await lock(`hearsay:update ${place.map} ${place.key}`, section)
    })()
    await ended.catch((error) => {
      for (const turn of taken) if (turn.needsLock) turn.settle.reject(error)
    })
  }

  // ---- deletes ----------------------------------------------------------------------------

  async #delete(write: SharedWrite): Promise<Written> {
    const place = placeOf(write)
    const slot = slotKey(place)
    const open = (this.#deletesBySlot.get(slot) ?? new Set<SharedWrite>()).add(write)
    this.#deletesBySlot.set(slot, open)
    try {
      const earlier = this.#earlierWrites(place, write.options)
      // A refusal that is thrown at once would leave a later rejection of the fetch unhandled.
      const put = async () => await this.#put(write)
      const [written, marks] = await Promise.all([put(), earlier])
      const isLast = this.#deletesBySlot.get(slot) === open
      return isLast && hasSurvivor(this.#parts.reads, place, marks)
        ? await this.#put(write)
        : written
    } finally {
      open.delete(write)
      if (open.size === 0 && this.#deletesBySlot.get(slot) === open)
        this.#deletesBySlot.delete(slot)
    }
  }

  /** A resolved write is at two members. So among up to four, it is here afterwards. */
  readonly catchUpForClear = (map: string, options: WriteOptions): Promise<void> =>
    this.#calls.run(async () => {
      const { clock, config, peerNames, sync, whenReady } = this.#parts
      const { timeoutMs = livingWaitMs(config) } = options
      const endMs = clock.now() + timeoutMs
      for (;;) {
        try {
          await whenReady({ timeoutMs })
          const peers = Math.min(PEERS_MAX, Math.ceil(peerNames().length / 2))
          const leftMs = Math.max(0, Math.ceil(endMs - clock.now()))
          if (peers > 0) await sync({ peers, timeoutMs: Math.min(RECOUNT_MS, leftMs) })
          return
        } catch (error) {
          if (!isTimeout(error)) throw namedError(error, 'clear', show(map))
          const text = `clear ${show(map)}: elements that this node has missed may stay; repeat it later (${messageOf(error)})`
          if (clock.now() >= endMs) throw unconfirmed(text)
        }
      }
    })

  async #earlierWrites(place: SlotPlace, options: WriteOptions): Promise<readonly WriteMark[]> {
    const { config, lock, seesMajority, whenReady } = this.#parts
    const { timeoutMs = livingWaitMs(config) } = options
    try {
      const ready = whenReady({ timeoutMs })
      if (ready !== undefined) await ready
      // A stamp outranks the writes behind a partition, but a removal must see them. Only the council can tell
      // members that have ended from those that are cut off.
      if (place.lattice !== 'register' && !seesMajority())
        await lock(MAJORITY_LOCK, () => {}, { timeoutMs })
      return await this.newest.fetch(place, timeoutMs)
    } catch (error) {
      if (!isTimeout(error)) throw namedError(error, 'delete', titleOf(place))
      const text = `delete ${titleOf(place)}: it is written and spreads, but may lose against an earlier write that this node has missed; repeat it later (${messageOf(error)})`
      throw unconfirmed(text)
    }
  }
}

/** Whether a write up to these marks still counts. Later ones may be a reaction to the delete. */
function hasSurvivor(reads: StateReads, place: SlotPlace, marks: readonly WriteMark[]): boolean {
  if (reads.slot(place.lattice, place.map, place.key) === undefined) return false
  return reads
    .slots(place)
    .filter(({ value, coveredBy }) => value !== undefined && coveredBy.length === 0)
    .some(({ node, generation, version }) =>
      marks.some(
        (one) => one.name === node && one.generation === generation && one.version >= version,
      ),
    )
}

const placeOf = ({ map, key, op }: SharedWrite): SlotPlace => ({ lattice: op.lattice, map, key })
const titleOf = ({ map, key }: SlotPlace) => `${show(key)} in ${show(map)}`
