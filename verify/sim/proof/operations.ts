// A second model of shared maps, which merges no slots. From the completed operations it computes
// what a member should read: a counter is the sum, a register the latest write, and a set element
// is present if no removal has seen one of its additions. What a member holds determines its
// operations. Once a member rewrites the operations of others, the model no longer covers that key.

import { type Input, type Notice, type SlotOp, slotKey } from '#internal/core'
import { joinOf, NOTHING, parseSlot, readOf, stampOf, textOf } from '#internal/sim'
import { FlawFound } from './flaw.ts'
import type { Member } from './member.ts'
import type { SharedLog } from './shared-log.ts'

/** A slot as its writer wrote it. */
export interface OwnWrite {
  readonly slot: string
  readonly writer: string
  readonly feed: string
  readonly version: number
  readonly value: Uint8Array
}

/** A completed operation. */
interface Operation extends OwnWrite {
  readonly op: SlotOp
  /** The earlier operations that it deletes or replaces. */
  readonly ended: ReadonlySet<Operation>
  /** Those of them about which it informs other members: what its writer held, and its own writes. */
  readonly replaced: ReadonlySet<Operation>
}

/** Whether a version of a slot in a feed is visible in some way. */
export type Sight = (feed: string, slot: string, version: number) => boolean

/** What a member held before its present step, and what it has ever seen. */
export interface Sights {
  readonly heldBefore: Sight
  readonly hasSeen: Sight
}

export class Operations {
  readonly #operationsBySlot = new Map<string, Operation[]>()
  /** Slots in which a member has rewritten operations of others. */
  readonly #mixed = new Set<string>()
  /** Writes to registers that may count as new, although they were deleted. */
  readonly #late = new Set<Operation>()
  /** The sum of all additions to a counter, by slot. */
  readonly #sumBySlot = new Map<string, number>()
  /** The writes of this step, and the id of the last completed command. */
  readonly #writes: OwnWrite[] = []
  #doneId = 0
  /** Whether any clock was ever wrong. */
  #hasSkew = false
  /** By member: its last write with a stamp, and the last one that is on its disk. */
  readonly #stampedByName = new Map<string, OwnWrite>()
  readonly #safeByName = new Map<string, OwnWrite>()

  wrote(write: OwnWrite): void {
    this.#writes.push(write)
  }

  notified({ id, outcome }: Extract<Notice, { kind: 'done' }>): void {
    if (outcome.kind === 'ok') this.#doneId = id
  }

  /**
   * Handles the writes of a step, and the operation that caused them if there was one.
   */
  stepped({ name, core, skewMs }: Member, input: Input, sights: Sights): void {
    // Others may have a wrong time in common, and correct a right one by it.
    if (skewMs !== 0) this.#hasSkew = true
    const put = this.#putBy(input)
    const writes = this.#writes.splice(0)
    const last = put && writes.findLast(({ slot }) => slot === put.slot)
    for (const write of writes) {
      if (put === undefined || write !== last) this.#mixed.add(write.slot)
      else this.#note(put.op, write, sights)
      // Members stamp writes anew that were stamped by a wrong clock.
      if (!this.#hasSkew) this.#judgeStamp(write)
    }
    if (put === undefined) return
    const { slot, op, map, key } = put
    if (op.lattice === 'counter' && op.kind === 'add') {
      this.#sumBySlot.set(slot, (this.#sumBySlot.get(slot) ?? 0) + op.by)
    }
    const reads = readOf(slot, core.state.slot(op.lattice, map, key)?.joined)
    if (isDone(op, name, reads)) return
    const what = `${name}, ${textOf(slot)}: after ${op.kind} succeeded it reads ${reads}`
    throw new FlawFound('lost', what)
  }

  /**
   * The shared operation that this input contained; undefined if none, or if it did not succeed.
   */
  #putBy(input: Input) {
    if (input.kind !== 'command' || input.command.kind !== 'state-put') return undefined
    if (this.#doneId !== input.id) return undefined
    const { map, key, op } = input.command
    return { slot: slotKey({ lattice: op.lattice, map, key }), op, map, key }
  }

  #note(op: SlotOp, write: OwnWrite, { heldBefore, hasSeen }: Sights): void {
    const operations = this.#operationsBySlot.get(write.slot) ?? []
    this.#operationsBySlot.set(write.slot, operations)
    const ended = endedBy(op, seenBy(operations, hasSeen))
    const held = seenBy(operations, heldBefore)
    const own = operations.filter(({ feed }) => feed === write.feed)
    const replaced = replacedBy(op, { held, own })
    operations.push({ ...write, op, ended, replaced })
  }

  /**
   * A member has forgotten all slots of a key. A write to a register that neither it nor a member that it
   * counts has seen is new to all of them when it arrives.
   */
  forgot(slot: string, hasAnySeen: Sight): void {
    if (parseSlot(slot).lattice !== 'register') return
    for (const one of this.#operationsBySlot.get(slot) ?? []) {
      if (!hasAnySeen(one.feed, slot, one.version)) this.#late.add(one)
    }
  }

  /** A new process run starts: writes that were not on disk are lost. */
  started({ name }: Member): void {
    this.#stampedByName.delete(name)
  }

  /** All writes of a member are on its disk. */
  saved({ name }: Member): void {
    const last = this.#stampedByName.get(name)
    if (last !== undefined) this.#safeByName.set(name, last)
  }

  #judgeStamp(write: OwnWrite): void {
    const { writer, slot } = write
    if (parseSlot(slot).lattice !== 'register') return
    this.#stampedByName.set(writer, write)
    const safe = this.#safeByName.get(writer)
    if (safe === undefined || compareStamps(write, safe) > 0) return
    const what = `${writer}, ${textOf(slot)}: a stamp is not above one that is on its disk: ${stampOf(slot, write.value).ms} after ${stampOf(safe.slot, safe.value).ms}`
    throw new FlawFound('regression', what)
  }

  /**
   * What a member may read at a key, as texts; undefined if the model does not cover the key. What a
   * seen operation has ended does not count, even if only the ended one is still held. A slot may end
   * more operations than its writer held in slots of their own: those that were merged into others, and
   * those of its earlier versions.
   */
  readings(
    slot: string,
    { holds, hasSeen }: { readonly holds: Sight; readonly hasSeen: Sight },
  ): readonly string[] | undefined {
    if (this.#mixed.has(slot)) return undefined
    const all = this.#operationsBySlot.get(slot) ?? []
    const seen = seenBy(all, hasSeen)
    // Later versions of a sum contain the earlier ones, of other values not always.
    const isSum = all.every(({ op }) => op.lattice !== 'element' && !isReplacing(op))
    const held = seenBy(isSum ? all : seen, holds)
    const isEarlier = (one: Operation) =>
      seen.some(({ feed, version }) => feed === one.feed && version > one.version)
    const least = seen.flatMap((one) => [...one.replaced])
    const most = [...seen, ...all.filter(isEarlier)].flatMap((one) => [...one.ended])
    const inTime = least.filter((one) => !this.#late.has(one))
    return [least, [...least, ...most], inTime].map((ended) =>
      readingOfAll(
        slot,
        held.filter((one) => !ended.includes(one)),
      ),
    )
  }

  /** What all members may read in the end; undefined if the model does not cover the key. */
  results(
    slot: string,
    { isKnown, isForgotten, isComplete }: Record<'isKnown' | 'isForgotten' | 'isComplete', Sight>,
  ): readonly string[] | undefined {
    if (this.#mixed.has(slot)) return undefined
    const all = this.#operationsBySlot.get(slot) ?? []
    const known = seenBy(all, isKnown)
    const ended = new Set(known.flatMap((one) => [...one.ended]))
    const left = known.filter((one) => !ended.has(one))
    // The later write that made members forget one may have been lost with all that held it.
    const isLater = (one: Operation) => (other: Operation) =>
      other.ended.has(one) || (other.op.lattice === 'register' && compareStamps(other, one) > 0)
    const lasting = left.filter(
      (one) => !isForgotten(one.feed, slot, one.version) || !all.some(isLater(one)),
    )
    const latest = readingOfAll(slot, left)
    // A write that a deletion had not seen counts as new once the deletion is forgotten.
    const isDeleted = latest === NOTHING && parseSlot(slot).lattice === 'register'
    const late = known.filter((one) => this.#late.has(one))
    const anew = isDeleted ? [...left, ...late].map((one) => readingOf(slot, [one])) : []
    // A deletion is lost if its writer forgot it and then lost its state, before another member had it.
    const isLost = ({ feed, version }: Operation) =>
      isForgotten(feed, slot, version) && !isComplete(feed, slot, version)
    const undeleted = known.filter((one) => {
      const deletions = known.filter(({ replaced }) => replaced.has(one))
      return !ended.has(one) || (deletions.length > 0 && deletions.every(isLost))
    })
    return [
      ...new Set([latest, readingOfAll(slot, lasting), readingOfAll(slot, undeleted), ...anew]),
    ]
  }

  /** The first counter whose merged slots differ from the sum of all additions. */
  miscounted({ feeds }: SharedLog): FlawFound | undefined {
    for (const [slot, sum] of this.#sumBySlot) {
      const written = [...feeds].flatMap(([, log]) => log.get(slot) ?? [])
      const all = joinOf(
        slot,
        written.map(({ value }) => value),
      )
      if (readOf(slot, all) === `counter ${sum}`) continue
      const what = `${textOf(slot)}: the sum of all additions is ${sum}, but the slots have ${readOf(slot, all)}`
      return new FlawFound('divergence', what)
    }
    return undefined
  }
}

/** Whether a writer reads the result of its own operation. */
function isDone(op: SlotOp, writer: string, text: string): boolean {
  switch (op.lattice) {
    case 'register':
      return op.kind === 'delete'
        ? text === NOTHING
        : text.startsWith(`${op.value.join('.')} of ${writer} at `)
    case 'multi':
      return text === (op.kind === 'delete' ? NOTHING : op.value.join('.'))
    case 'element':
      return text === (op.kind === 'remove' ? NOTHING : 'element')
    case 'flag':
      return text === 'flag'
    case 'max':
      return Number(text.slice('max '.length)) >= op.value
    case 'min':
      return Number(text.slice('min '.length)) <= op.value
    default:
      return true
  }
}

function seenBy(operations: readonly Operation[], sees: Sight): readonly Operation[] {
  return operations.filter(({ feed, slot, version }) => sees(feed, slot, version))
}

/** Removals, and all writes to registers and `multi`, end the operations that the writer had seen. */
function endedBy(op: SlotOp, seen: readonly Operation[]): ReadonlySet<Operation> {
  const doesEnd = isReplacing(op) || (op.lattice === 'element' && op.kind === 'remove')
  return new Set(doesEnd ? seen.flatMap((operation) => [operation, ...operation.ended]) : [])
}

function isReplacing({ lattice }: SlotOp): boolean {
  return lattice === 'multi' || lattice === 'register'
}

/**
 * What the slot of an operation says about earlier ones: what its writer held, with all that those said,
 * and its own earlier writes.
 */
function replacedBy(
  op: SlotOp,
  { held, own }: { readonly held: readonly Operation[]; readonly own: readonly Operation[] },
): ReadonlySet<Operation> {
  const isRemoval = op.lattice === 'element' && op.kind === 'remove'
  if (op.lattice !== 'element' && !isReplacing(op)) return new Set()
  const kept = isRemoval || isReplacing(op) ? held : held.filter((one) => own.includes(one))
  const said = kept.flatMap((one) => [one, ...one.replaced])
  return new Set([...said, ...(isRemoval ? [] : own)])
}

function readingOfAll(slot: string, operations: readonly Operation[]): string {
  return operations.length === 0 ? NOTHING : readingOf(slot, operations)
}

function readingOf(slot: string, operations: readonly Operation[]): string {
  const { lattice } = parseSlot(slot)
  switch (lattice) {
    case 'flag':
      return lattice
    case 'counter':
      return `${lattice} ${numbersOf(operations).reduce((sum, by) => sum + by, 0)}`
    case 'max':
    case 'min':
      return `${lattice} ${Math[lattice](...numbersOf(operations))}`
    case 'register':
      return readingOfLatest(operations)
    default:
      return readingOfLeft(operations)
  }
}

function numbersOf(operations: readonly Operation[]): readonly number[] {
  return operations.flatMap(({ op }) => {
    if (op.lattice === 'counter' && op.kind === 'add') return op.by
    return op.lattice === 'max' || op.lattice === 'min' ? op.value : []
  })
}

/** The write with the latest stamp; of two with one stamp, that of the later writer name. */
function readingOfLatest(operations: readonly Operation[]): string {
  const [last] = [...operations].sort(
    (one, other) => compareStamps(other, one) || (one.writer > other.writer ? -1 : 1),
  )
  if (last?.op.lattice !== 'register' || last.op.kind === 'delete') return NOTHING
  return `${last.op.value.join('.')} of ${last.writer} at ${stampOf(last.slot, last.value).ms}`
}

function compareStamps(one: OwnWrite, other: OwnWrite): number {
  const mine = stampOf(one.slot, one.value)
  const theirs = stampOf(other.slot, other.value)
  return mine.ms - theirs.ms || mine.counter - theirs.counter
}

/** The value of all operations that no other visible operation has ended. */
function readingOfLeft(operations: readonly Operation[]): string {
  const ended = new Set(operations.flatMap((operation) => [...operation.replaced]))
  const left = operations.filter((operation) => !ended.has(operation)).map(({ op }) => op)
  if (left.some(({ lattice, kind }) => lattice === 'element' && kind === 'add')) return 'element'
  const values = left.flatMap((op) =>
    op.lattice === 'multi' && op.kind === 'set' ? [op.value] : [],
  )
  const texts = values
    .sort(([a = 0, b = 0], [c = 0, d = 0]) => a - c || b - d)
    .map((value) => value.join('.'))
  return values.length === 0 ? NOTHING : [...new Set(texts)].join(' | ')
}
