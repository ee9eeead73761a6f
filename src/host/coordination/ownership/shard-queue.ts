// The requests that wait at one shard: for a lease, or for their turn behind a running handler of their key.
// A key has a line while a handler with `inTurn` runs for it. Sending a request back can add or remove others at once.

import { invariant } from '../../base/invariant.ts'
import type { KeyedCall } from '../../messaging/requests/keyed-calls.ts'
import type { Move } from '../../messaging/requests/routes.ts'

export class ShardQueue {
  /** In the order of their arrival. */
  #forLease = new Set<KeyedCall>()
  #lineByKey: Map<number, Set<KeyedCall>> | undefined

  // ---- waiting for a lease ----------------------------------------------------------------

  /** A copy. */
  get calls(): readonly KeyedCall[] {
    return [...this.#forLease]
  }

  add(call: KeyedCall): void {
    this.#wait(call, this.#forLease)
  }

  /** Whether a request for this handler meets the condition. */
  has(name: string | undefined, meets: (call: KeyedCall) => boolean): boolean {
    for (const call of this.#forLease) if (call.name === name && meets(call)) return true
    return false
  }

  /** Removes the requests for this handler. */
  take(name: string | undefined): readonly KeyedCall[] {
    return this.calls.filter((call) => call.name === name && this.#forLease.delete(call))
  }

  takeAll(): Iterable<KeyedCall> {
    const calls = this.#forLease
    this.#forLease = new Set()
    return calls
  }

  /** Sends requests back to their callers. One without a move stays. */
  turnAway(moveOf: (call: KeyedCall) => Move | undefined, calls = this.calls): void {
    for (const call of calls) {
      const move = moveOf(call)
      if (move !== undefined && this.#forLease.delete(call)) call.turnAway(move)
    }
  }

  // ---- waiting for a turn -----------------------------------------------------------------

  get hasLines(): boolean {
    return this.#lineByKey !== undefined && this.#lineByKey.size > 0
  }

  /** Returns false if the request need not wait for its turn. */
  joinLine(call: KeyedCall): boolean {
    const line = this.#lineByKey?.get(call.keyId)
    if (line === undefined || !call.inTurn) return false
    this.#wait(call, line)
    return true
  }

  openLine(keyId: number): void {
    this.#lineByKey ??= new Map()
    invariant(!this.#lineByKey.has(keyId), 'one handler at a time has the turn of a key')
    this.#lineByKey.set(keyId, new Set())
  }

  /** Removes the request that has the next turn. Closes the line if there is none, or if it may not begin. */
  passTurn(keyId: number, mayBegin: (call: KeyedCall) => boolean): KeyedCall | undefined {
    const line = this.#lineByKey?.get(keyId)
    invariant(line !== undefined, 'the line of a key lasts until its handler has ended')
    const [next] = line
    if (next === undefined || !mayBegin(next)) return void this.#lineByKey?.delete(keyId)
    line.delete(next)
    return next
  }

  /** Lets the requests in all lines wait for a lease again. */
  emptyLines(): void {
    const calls = [...this.#forLease]
    for (const line of this.#lineByKey?.values() ?? []) {
      for (const call of line) calls.push(call)
      line.clear()
    }
    this.#forLease = new Set(calls.sort((one, other) => one.order - other.order))
  }

  #wait(call: KeyedCall, among: Set<KeyedCall>): void {
    const onGone = () => {
      this.#forLease.delete(call)
      this.#lineByKey?.get(call.keyId)?.delete(call)
    }
    if (call.wait(onGone)) among.add(call)
  }
}
