// Lets the links of a node write once the present code has sent all its messages. Links that have the same
// messages left then share encrypted frames, so a message to many members is copied and encrypted once.
//
// A shared frame confirms nothing. Invariant: each of its links has the same bytes left before and after it,
// and counts them as if it had written them alone. A link that lacks room goes on by itself.

import { LINK_SHARERS_MAX } from '../../../core/wire/index.ts'
import { inMicrotask } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { Connection, type Sharer } from './connection.ts'
import type { Outgoing } from './outgoing.ts'
import type { Parcel } from './parcel.ts'

/** A link as far as it writes. */
export interface Writer {
  isPlanned: boolean
  readonly queue: Outgoing
  readonly connection: () => Connection | undefined
  /** Writes all that is due, in frames of its own. */
  readonly flush: () => void
  readonly write: (connection: Connection, parts: readonly Uint8Array[]) => void
}

type Group = (Sharer & { readonly writer: Writer })[]

export class SharedFrames {
  readonly #clock: Clock
  #planned: Writer[] = []
  #isHeld = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  plan(writer: Writer): void {
    if (writer.isPlanned) return
    writer.isPlanned = true
    if (this.#planned.push(writer) === 1) inMicrotask(this.#flushUnlessHeld)
  }

  /**
   * Keeps the planned writes until the next call. The answers to quick batches of received messages then share
   * a frame, and wake their receiver once.
   */
  hold(isHeld: boolean): void {
    if (this.#isHeld && !isHeld) inMicrotask(this.#flushUnlessHeld)
    this.#isHeld = isHeld && this.#planned.length > 0
  }

  readonly #flushUnlessHeld = (): void => {
    if (!this.#isHeld) this.flush()
  }

  readonly flush = (): void => {
    const planned = this.#planned
    this.#isHeld = false
    if (planned.length === 0) return
    this.#planned = []
    for (const writer of planned) writer.isPlanned = false
    if (planned.length === 1) return planned[0]?.flush()
    const groupByNext = new Map<Parcel, Group>()
    for (const writer of planned) if (!join(groupByNext, writer)) writer.flush()
    for (const group of groupByNext.values())
      while (group.length > 0) this.#write(group.splice(0, LINK_SHARERS_MAX))
  }

  #write(group: Group): void {
    const nowMs = this.#clock.now()
    for (let left = group; left.length > 1 && left[0]?.queue.isUnwritten;) {
      const parts = Connection.writeShared(left, left[0].queue, nowMs)
      for (const { connection, writer } of left) writer.write(connection, parts)
      left = left.filter(({ connection }) => connection.mayShare)
    }
    for (const { queue, writer } of group) if (queue.isUnwritten) writer.flush()
  }
}

/** Adds a link to those that have the same messages left. False if it must write alone. */
function join(groupByNext: Map<Parcel, Group>, writer: Writer): boolean {
  const { queue } = writer
  const { next } = queue
  const connection = writer.connection()
  if (next === undefined || connection?.mayShare !== true) return false
  const group = groupByNext.get(next) ?? []
  if (group[0]?.queue.isLike(queue) === false) return false
  group.push({ writer, queue, connection })
  groupByNext.set(next, group)
  return true
}
