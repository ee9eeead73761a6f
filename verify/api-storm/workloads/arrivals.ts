// Records which process received which message. Checks content, duplicates and order on arrival.

import type { TypedMessage } from 'hearsay'
import { Random } from 'hearsay/core'
import { pick } from '../plan.ts'
import { type Call, NEVER, type Run, type World } from '../world.ts'
import { checkTyped } from './types.ts'

const noise = new Random(1)
/** Text that does not compress, so that packets reach their full size. */
const NOISE = Array.from({ length: 30_000 }, () => String.fromCharCode(40 + noise.below(50))).join(
  '',
)

/** The text of a message: the id of its call, padded to a size that it states. */
export function textOf(id: number, sizeBytes: number): string {
  return `${id} ${sizeBytes} `.padEnd(sizeBytes, NOISE.slice((id * 601) % 10_000))
}

/** Draws the sizes of the next messages: mostly a single small one, and during the faults also bursts. */
export function drawSizes(world: World, random: Random): readonly number[] {
  if (world.nowMs >= world.recoveredMs) return [20]
  const length = pick(random, [1, 1, 1, 2, 12])
  const largeShare = world.plan.payloadCopies === undefined ? 0.03 : 0.2
  return Array.from({ length }, () => (random.chance(largeShare) ? 20_000 : 20))
}

export class Arrivals {
  readonly #world: World
  readonly #receiversById = new Map<number, Run[]>()
  readonly #msByArrival = new Map<string, number>()
  readonly #lastIdBySequence = new Map<string, number>()

  constructor(world: World) {
    this.#world = world
  }

  /** Notes an event. These have no order, and each run of a member may receive one. */
  noteEvent(run: Run, from: string | undefined, text: string): Call<unknown> | undefined {
    const world = this.#world
    const [id = -1, sizeBytes = 0] = text.split(' ', 2).map(Number)
    const call = world.calls[id]
    if (call === undefined || call.run.name !== from || text !== textOf(id, sizeBytes)) {
      const what = `${run.id} receives "${text.slice(0, 40)}", which ${from} did not send`
      return void world.violations.push({ rule: 'delivery', what })
    }
    if (this.of(call).includes(run)) world.report('duplicates', call, `arrives twice at ${run.id}`)
    this.#receiversById.set(id, [...this.of(call), run])
    this.#msByArrival.set(`${id} ${run.id}`, world.nowMs)
    return call
  }

  /** Notes a message of a channel, topic or request called `name`. */
  note(run: Run, name: string, { from, text }: { from: string | undefined; text: string }): void {
    const call = this.noteEvent(run, from, text)
    if (call === undefined) return
    const earlier = this.of(call).find((other) => other !== run && other.name === run.name)
    if (earlier) this.#world.report('duplicates', call, `arrives at ${earlier.id} and ${run.id}`)
    // A request to the node itself does not wait for the join, so it can overtake a query.
    const sequence = `${call.run.id} ${run === call.run ? call.what : run.id} ${name}`
    const lastId = this.#lastIdBySequence.get(sequence) ?? -1
    if (call.id < lastId) this.#world.report('order', call, `arrives at ${run.id} after ${lastId}`)
    this.#lastIdBySequence.set(sequence, call.id)
  }

  /** The same for a listener with a type. */
  noteTyped(run: Run, name: string, message: TypedMessage<string>): void {
    checkTyped(this.#world, message)
    this.note(run, name, message)
  }

  /** The processes that received the message of a call. */
  of(call: Call<unknown>): readonly Run[] {
    return this.#receiversById.get(call.id) ?? []
  }

  /** When a process received the message of a call. */
  timeOf({ id }: Call<unknown>, run: Run): number {
    return this.#msByArrival.get(`${id} ${run.id}`) ?? NEVER
  }

  /** Checks that each member that the call reports as a receiver has the message. */
  checkTaken(call: Call<unknown>, taken: readonly string[]): void {
    for (const name of taken) {
      if (this.of(call).some((run) => run.name === name)) continue
      this.#world.report('delivery', call, `succeeds, but ${name} did not receive it`)
    }
  }
}
