// I7: a shared counter reads as the sum of all additions, each counted once. Each process run of a
// member has its own sums in a counter. At the end, all members must read sums that the run really
// had at some time; for a run that has not stopped, the latest ones. Only the last additions of a
// crashed member may be missing.

import { type CommandId, type SlotOp, slotKey, tableOf } from '../../core/index.ts'
import type { Observation } from '../observation.ts'
import { textOf } from '../slot-text.ts'
import type { Checker } from './checker.ts'
import { PerObserver } from './per-observer.ts'

type CounterOp = Extract<SlotOp, { lattice: 'counter'; kind: 'add' }>

interface Sums {
  readonly up: number
  readonly down: number
}

/** The sums of one process run in one counter, one entry after each addition. */
interface SumLog {
  readonly observer: string
  readonly slot: string
  readonly sums: Sums[]
}

interface Notes {
  name: string
  readonly additionById: Map<CommandId, { readonly slot: string; readonly by: number }>
  /** By counter: the generation in which this member last added to it. */
  readonly generationBySlot: Map<string, number>
  /** By counter: the merged value that this member holds. */
  readonly joinedBySlot: Map<string, Uint8Array>
}

const NONE: Sums = { up: 0, down: 0 }

export class CountsAddUp implements Checker {
  readonly id = 'I7'
  readonly statement = 'a counter reads as the sum of all additions, each counted once'
  readonly #notes = new PerObserver<Notes>(() => ({
    name: '',
    additionById: new Map(),
    generationBySlot: new Map(),
    joinedBySlot: new Map(),
  }))
  /** By writer, generation and counter. */
  readonly #sumLogs = new Map<string, SumLog>()
  readonly #running = new Set<string>()

  observe(observation: Observation): string | undefined {
    const notes = this.#notes.of(observation)
    const { observer, kind } = observation
    if (kind === 'started') {
      notes.name = observation.config.name
      this.#running.add(observer)
    }
    if (kind === 'stopped') this.#running.delete(observer)
    if (kind === 'command') noteAddition(notes, observation)
    if (kind === 'notice') this.#follow(notes, observation)
    return kind === 'agreed' ? this.#judge(notes) : undefined
  }

  #follow(notes: Notes, { notice, observer }: Extract<Observation, { kind: 'notice' }>): void {
    if (notice.kind === 'shared') {
      for (const change of notice.changes) {
        if (change.lattice !== 'counter') continue
        if (change.joined === undefined) notes.joinedBySlot.delete(slotKey(change))
        else notes.joinedBySlot.set(slotKey(change), change.joined)
      }
    }
    if (notice.kind === 'slots' && notice.node === notes.name) {
      for (const { key } of notice.changes) notes.generationBySlot.set(key, notice.generation)
    }
    if (notice.kind !== 'done') return
    const addition = notes.additionById.get(notice.id)
    notes.additionById.delete(notice.id)
    const isDone = notice.outcome.kind === 'ok' || notice.outcome.kind === 'acknowledged'
    if (addition !== undefined && isDone) this.#count(notes, observer, addition)
  }

  /** Adds to the sums; the `slots` notice just before has named the generation. */
  #count(
    { name, generationBySlot }: Notes,
    observer: string,
    { slot, by }: { readonly slot: string; readonly by: number },
  ): void {
    const entryId = `${writerOf({ name, generation: generationBySlot.get(slot) ?? 0 })} ${slot}`
    const log = this.#sumLogs.get(entryId) ?? { observer, slot, sums: [] }
    this.#sumLogs.set(entryId, log)
    const { up, down } = log.sums.at(-1) ?? NONE
    log.sums.push({ up: up + Math.max(0, by), down: down + Math.max(0, -by) })
  }

  #judge({ name, joinedBySlot }: Notes): string | undefined {
    const rows = new Map<string, Sums>()
    for (const [slot, joined] of joinedBySlot) {
      for (const row of tableOf(joined)) {
        const entryId = `${writerOf(row)} ${slot}`
        rows.set(entryId, row)
        const sums = this.#sumLogs.get(entryId)?.sums ?? []
        if (sums.some((one) => isSame(one, row))) continue
        const what = `${name} reads +${row.up} −${row.down} from ${writerOf(row)} in ${textOf(slot)}`
        return `${what}, but the writer never had these sums`
      }
    }
    for (const [entryId, { observer, slot, sums }] of this.#sumLogs) {
      const last = sums.at(-1) ?? NONE
      if (!this.#running.has(observer) || isSame(rows.get(entryId) ?? NONE, last)) continue
      const what = `${observer} added +${last.up} −${last.down} to ${textOf(slot)}`
      return `${what}, but ${name} does not read these sums`
    }
    return undefined
  }
}

function noteAddition(
  { additionById }: Notes,
  { id, command }: Extract<Observation, { kind: 'command' }>,
): void {
  if (command.kind !== 'state-put' || command.op.lattice !== 'counter' || command.op.kind !== 'add')
    return
  const { map, key } = command
  const { lattice, by }: CounterOp = command.op
  additionById.set(id, { slot: slotKey({ lattice, map, key }), by })
}

function writerOf({ name, generation }: { readonly name: string; readonly generation: number }) {
  return `${name} ${generation}`
}

function isSame(one: Sums, other: Sums): boolean {
  return one.up === other.up && one.down === other.down
}
