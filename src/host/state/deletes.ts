// Deletes a key, or clears a set, as of the moment of the call.
//
// A delete is written at once, so that this process reads it. That cannot cancel an add that it has not seen, nor outrank
// a clock that is ahead. So it also fetches the newest slots, and asks when those that have survived were written
// (write-times.ts). Invariant: its second write names the slots that came before the call, and removes no others.

import {
  type Config,
  type Millis,
  SHARED_CHANNEL,
  type SlotPlace,
  type SlotView,
  slotKey,
  type WriteMark,
} from '../../core/index.ts'
import type { NodeOnce } from '../api/once-api.ts'
import type { WriteOptions, Written } from '../api/shared-kinds-api.ts'
import { livingWaitMs, unconfirmed } from '../base/async/effect-calls.ts'
import { isTimeout, remaining } from '../base/async/waiting.ts'
import { namedError } from '../base/named-error.ts'
import { show } from '../base/texts.ts'
import { messageOf } from '../base/thrown.ts'
import type { JoinGate } from '../messaging/messages/join-gate.ts'
import { feedOf } from '../messaging/messages/overdue-writes.ts'
import type { NewestSlots } from './newest-slots.ts'
import { NOTHING_DONE, placeOf, type SharedWrite, titleOf } from './shared-space.ts'
import type { StateAsker } from './state-commands.ts'
import type { Moment, WriteTimes, WriteTimesParts } from './write-times.ts'

/** A `clear` catches up with half of the others, but at most so many. It counts them again after this time. */
const PEERS_MAX = 8
const RECOUNT_MS = 1000
const REMOVED_AT_ONCE = 1000
const MAJORITY_LOCK = 'hearsay:majority'
const REMOVE = { lattice: 'element', kind: 'remove' } as const

export interface DeletesParts extends WriteTimesParts, Pick<StateAsker, 'sync' | 'write'> {
  readonly config: Config
  readonly gate: Pick<JoinGate, 'isOpen' | 'pass'>
  readonly lock: NodeOnce['lock']
  readonly peerNames: (countMax?: number) => readonly string[]
  /** Whether the living members are more than half of the cluster. */
  readonly seesMajority: () => boolean
}

export class Deletes {
  readonly #parts: DeletesParts
  readonly #newest: NewestSlots
  readonly #times: WriteTimes

  constructor(parts: DeletesParts, newest: NewestSlots, times: WriteTimes) {
    this.#parts = parts
    this.#newest = newest
    this.#times = times
  }

  /** Before this node is ready, the call counts as made when it is. */
  delete(write: SharedWrite): Promise<Written> {
    const run = () => this.#remove(write, this.#times.now())
    if (this.#parts.gate.isOpen) return run()
    return this.#whenReady('delete', titleOf(placeOf(write)), write.options, run)
  }

  clear(map: string, options: WriteOptions): Promise<Written> {
    return this.#whenReady('clear', show(map), options, async () => {
      const call = this.#times.now()
      const first = await this.#removeAll(map, options, call)
      if (options.acks === 1) return first ?? NOTHING_DONE
      await this.#catchUp(map, options)
      return (await this.#removeAll(map, options, call)) ?? first ?? NOTHING_DONE
    })
  }

  #whenReady(call: string, name: string, options: WriteOptions, run: () => Promise<Written>) {
    const passed = this.#parts.gate.pass(
      name.length,
      { timeoutMs: options.timeoutMs },
      async () => ({
        written: run(),
      }),
    )
    return passed.then(
      ({ written }) => written,
      (error) => Promise.reject(namedError(error, call, name)),
    )
  }

  async #remove(write: SharedWrite, call: Moment, held?: readonly WriteMark[]): Promise<Written> {
    if (write.options.acks === 1) return await this.#put(write, held)
    const [written, missed] = await Promise.all([this.#put(write, held), this.#missed(write, call)])
    return missed.length === 0 ? written : await this.#put(write, missed)
  }

  /** Async, since a refusal that is thrown at once would leave a later rejection of the fetch unhandled. */
  async #put({ map, key, op, options }: SharedWrite, only?: readonly WriteMark[]) {
    return await this.#parts.write({ kind: 'state-put', map, key, op, only }, options)
  }

  /** The writes from before the call that the first deletion has left. */
  async #missed(write: SharedWrite, call: Moment): Promise<readonly WriteMark[]> {
    const { clock, config, seesMajority } = this.#parts
    const { timeoutMs = livingWaitMs(config) } = write.options
    const place = placeOf(write)
    try {
      // A stamp outranks the writes behind a partition, but a removal must see them.
      if (place.lattice !== 'register' && !seesMajority()) await this.#proveMajority(timeoutMs)
      const answers = await this.#newest.fetch(place, timeoutMs)
      const rest = remaining(clock, { timeoutMs })
      const ifEarlier = async (mark: WriteMark) => {
        const reaches = (one: WriteMark) =>
          feedOf(one) === feedOf(mark) && one.version >= mark.version
        const holders = answers.filter(({ marks }) => marks.some(reaches)).map(({ from }) => from)
        const question = { slotKey: slotKey(place), write: mark, call }
        return holders.length > 0 && (await this.#times.isEarlier(question, holders, rest))
          ? [mark]
          : []
      }
      return (await Promise.all(this.#survivors(place).map(ifEarlier))).flat()
    } catch (error) {
      if (!isTimeout(error)) throw namedError(error, 'delete', titleOf(place))
      const text = `delete ${titleOf(place)}: it is written and spreads, but may lose against an earlier write that this node has missed; repeat it later (${messageOf(error)})`
      throw unconfirmed(text)
    }
  }

  /** Only the council can tell members that have ended from those that are cut off. */
  #proveMajority(timeoutMs: Millis): Promise<void> {
    return this.#parts.lock(MAJORITY_LOCK, () => {}, { timeoutMs })
  }

  /** The writes of others that readers still see. */
  #survivors(place: SlotPlace): readonly WriteMark[] {
    const { reads } = this.#parts
    if (reads.slot(place.lattice, place.map, place.key) === undefined) return []
    return reads
      .slots(place)
      .filter(({ coveredBy, isOurs, value }) => value && !isOurs && coveredBy.length === 0)
      .map(markOf)
  }

  // ---- clearing a set ---------------------------------------------------------------------

  async #removeAll(map: string, options: WriteOptions, call: Moment) {
    const elements = this.#parts.reads.keys('element', map, '')
    const remove = (key: string) => {
      const write = { map, key, op: REMOVE, options }
      return this.#remove(write, call, this.#heldAt(call, placeOf(write)))
    }
    let written: Written | undefined
    for (let at = 0; at < elements.length; at += REMOVED_AT_ONCE)
      written = (await Promise.all(elements.slice(at, at + REMOVED_AT_ONCE).map(remove))).at(-1)
    return written
  }

  /** The slots that this node had at the call. Its own writes may share their time with that. */
  #heldAt({ atMs, written }: Moment, place: SlotPlace): readonly WriteMark[] {
    const { reads } = this.#parts
    const wasHeld = (slot: SlotView) =>
      slot.isOurs
        ? slot.generation === written?.generation && slot.version <= written.version
        : (reads.arrivalOf(slotKey(place), markOf(slot)) ?? atMs) <= atMs
    return reads.slots(place).filter(wasHeld).map(markOf)
  }

  /** A resolved write is at two members. So among up to four, it is here afterwards. */
  async #catchUp(map: string, options: WriteOptions): Promise<void> {
    const { clock, config, peerNames, seesMajority, sync } = this.#parts
    const { timeoutMs = livingWaitMs(config) } = options
    const endMs = clock.now() + timeoutMs
    for (;;) {
      try {
        const leftMs = Math.max(0, Math.ceil(endMs - clock.now()))
        if (!seesMajority()) await this.#proveMajority(leftMs)
        const peers = Math.min(PEERS_MAX, Math.ceil(peerNames().length / 2))
        if (peers > 0) await sync({ peers, timeoutMs: Math.min(RECOUNT_MS, leftMs) })
        return
      } catch (error) {
        if (!isTimeout(error)) throw namedError(error, 'clear', show(map))
        const text = `clear ${show(map)}: elements that this node has missed may stay; repeat it later (${messageOf(error)})`
        if (clock.now() >= endMs) throw unconfirmed(text)
      }
    }
  }
}

function markOf({ generation, node: name, version }: SlotView): WriteMark {
  return { name, channel: SHARED_CHANNEL, generation, version }
}
