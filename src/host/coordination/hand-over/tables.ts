// The tables of a node whose rows live at the owners of their keys. Passes changes of members and the
// end of the node on to their hand-overs.

import type { MemberView } from '../../../core/index.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { CoordinationHost } from '../base/host.ts'
import { mayKeep } from '../base/roster.ts'
import { HandOver, type TableHandOver } from './hand-over.ts'
import type { Placed } from './placement.ts'
import type { Table } from './table.ts'

export class Tables {
  readonly host: CoordinationHost
  readonly #handOvers: HandOver[] = []

  constructor(host: CoordinationHost) {
    this.host = host
  }

  add<Row extends Placed>(table: Table<Row>): TableHandOver {
    const handOver = new HandOver(this.host, table)
    this.#handOvers.push(handOver)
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
    const hasEnded = member.status === 'left' || this.host.roster.view(name) === undefined
    for (const one of this.#handOvers) {
      if (hasEnded) one.askers.delete(name)
      if (name === this.host.selfName) one.selfChanged()
      else if (mayKeep(member)) one.membership.meet(name, hasRestarted)
      else one.membership.memberGone(name)
    }
  }

  leave(): void {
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
    for (const one of this.#handOvers) one.close()
  }
}
