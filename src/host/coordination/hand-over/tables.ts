// The tables of a node whose rows live at the owners of their keys. Passes changes of members and the
// end of the node on to their hand-overs.

import type { MemberView } from '../../../core/index.ts'
import type { Node } from '../../api/node-api.ts'
import type { Alarm } from '../../base/clock.ts'
import { requiredPart } from '../../base/copies.ts'
import { textOf } from '../../base/fields.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import { AWAIT_REQUEST } from './exchange.ts'
import { HandOver, type TableHandOver } from './hand-over.ts'
import type { Placed } from './placement.ts'
import { mayKeep } from './roster.ts'
import { type SingleOwner, type SingleOwnerTable, singleOwner } from './single-owner.ts'
import type { Table, TableHost } from './table.ts'

/** The property of a node with its tables. A bundler may give an adapter another copy of this file. */
export const TABLES: unique symbol = Symbol.for('hearsay.tables.2')

const AWAITED_TABLES_MAX = 16
/** A boot id is a rumor to all. Many members that open a table at about the same time need none. */
const OPENING_MS = 10_000

export class Tables {
  readonly host: TableHost
  readonly #handOvers: HandOver[] = []
  /** For each table that this node lacks, the members that have asked for it. */
  readonly #askersByTable = new Map<string, Set<string>>()
  #opening: Alarm | undefined
  #end: 'leave' | 'close' | undefined

  constructor(host: TableHost) {
    this.host = host
    host.onRequest(AWAIT_REQUEST, ({ from, text }) => String(this.#await(textOf(text), from)))
  }

  addReplicated<Row extends Placed>(table: Table<Row>): TableHandOver {
    return this.#handOverFor(table)
  }

  /** Adds a table whose rows have one owner each. Other copies of the package call this too. */
  add<Row extends Placed>(table: SingleOwnerTable<Row>): SingleOwner {
    return singleOwner(this.#handOverFor({ replicas: 1, ...table }), this.host.selfName)
  }

  #has(table: string): boolean {
    return this.#handOvers.some(({ name }) => name === table)
  }

  #handOverFor(table: Table<Placed>): HandOver {
    const askers = [...(this.#askersByTable.get(table.name) ?? [])]
    const handOver = new HandOver(this.host, table, askers)
    this.#askersByTable.delete(table.name)
    this.#handOvers.push(handOver)
    if (this.#end !== undefined) handOver[this.#end]()
    return handOver
  }

  /** Returns a function that counts the rows for which a table had no room, and logs their total. */
  overflow(message: string): (rows: number) => void {
    let total = 0
    return (rows) => {
      total += rows
      warnEachMinute(this.host, { total }, message)
    }
  }

  memberChanged(member: MemberView, hasRestarted: boolean): void {
    const { name } = member
    for (const askers of this.#askersByTable.values())
      if (member.status === 'left' || this.host.roster.view(name) === undefined) askers.delete(name)
    for (const one of this.#handOvers) {
      if (name === this.host.selfName) one.selfChanged()
      else if (mayKeep(member)) one.membership.meet(name, hasRestarted)
      else one.membership.memberGone(name)
    }
  }

  /** Returns whether this node has the table. */
  #await(table: string, asker: string): boolean {
    if (this.#has(table)) return true
    const askers = this.#askersByTable.get(table) ?? new Set()
    askers.add(asker)
    if (this.#askersByTable.size < AWAITED_TABLES_MAX) this.#askersByTable.set(table, askers)
    if (this.host.roster.isFew) this.host.roster.announceBootId()
    else this.#announceUnlessOpened()
    return false
  }

  #announceUnlessOpened(): void {
    const { clock, roster } = this.host
    if (this.#opening !== undefined || this.#end !== undefined) return
    this.#opening = clock.alarm(() => {
      this.#opening = undefined
      if (this.#askersByTable.size > 0 && this.#end === undefined) roster.announceBootId()
    })
    this.#opening.set(clock.now() + OPENING_MS)
  }

  leave(): void {
    this.#end ??= 'leave'
    for (const one of this.#handOvers) one.leave()
  }

  /** The number of tables with rows that have not reached their owners. */
  get unplaced(): number {
    return this.#handOvers.filter(({ isDone }) => !isDone).length
  }

  /** The number of tables with rows that have reached none of their owners. */
  get unconfirmed(): number {
    return this.#handOvers.filter(({ isUnconfirmed }) => isUnconfirmed).length
  }

  close(): void {
    this.#end = 'close'
    this.#opening?.clear()
    for (const one of this.#handOvers) one.close()
  }
}

export function tablesOf(node: Node): Tables {
  return requiredPart(node, TABLES)
}
