// Blocks traffic completely: one-way cuts, partitions into groups, blocked protocols, and hosts
// that accept no connections but can dial others (as behind a NAT or a firewall).

import type { Address, AddressKey } from '../../core/index.ts'

/** The protocol that a barrier blocks. */
export type Carrier = 'udp' | 'tcp'

export class Barriers {
  readonly #cutsFrom = new Map<AddressKey, Set<AddressKey>>()
  readonly #blocked = new Map<Carrier, Set<AddressKey> | 'all'>()
  readonly #undialable = new Set<AddressKey>()
  readonly #rejecting = new Set<AddressKey>()
  #firewalls: (readonly [Set<AddressKey>, Set<AddressKey>])[] = []
  /** Undefined: no partition. Hosts that are in no group form a group of their own. */
  #groupByKey: Map<AddressKey, number> | undefined

  /** Drops datagrams and stream data from `from` to `to`; the other direction still works. */
  cut(from: AddressKey, to: AddressKey): void {
    const cuts = this.#cutsFrom.get(from)
    if (cuts === undefined) this.#cutsFrom.set(from, new Set([to]))
    else cuts.add(to)
  }

  /** Splits the hosts into groups: only hosts of the same group reach each other. */
  partition(groups: readonly (readonly AddressKey[])[]): void {
    this.#groupByKey = new Map()
    for (const [index, keys] of groups.entries()) {
      for (const key of keys) this.#groupByKey.set(key, index)
    }
  }

  /** Blocks UDP or TCP, either everywhere or to and from the given hosts. */
  block(carrier: Carrier, hosts?: readonly AddressKey[]): void {
    this.#blocked.set(carrier, hosts === undefined ? 'all' : new Set(hosts))
  }

  /** Makes connections to these hosts fail; the hosts can still dial others. */
  hide(hosts: readonly AddressKey[]): void {
    for (const host of hosts) this.#undialable.add(host)
  }

  /** Refuses connections to and from these hosts. */
  reject(hosts: readonly AddressKey[]): void {
    for (const host of hosts) this.#rejecting.add(host)
  }

  /** Refuses connections and drops datagrams between two groups. */
  rejectBetween(ones: Set<AddressKey>, others: Set<AddressKey>): void {
    this.#firewalls.push([ones, others], [others, ones])
  }

  #hasFirewall(from: Address, to: Address): boolean {
    return this.#firewalls.some(([ones, others]) => ones.has(from.key) && others.has(to.key))
  }

  isRejected(from: Address, to: Address): boolean {
    if (this.#hasFirewall(from, to)) return true
    return this.#rejecting.has(from.key) || this.#rejecting.has(to.key)
  }

  heal(): void {
    this.#firewalls = []
    this.#rejecting.clear()
    this.#cutsFrom.clear()
    this.#blocked.clear()
    this.#undialable.clear()
    this.#groupByKey = undefined
  }

  isCut(carrier: Carrier, from: Address, to: Address): boolean {
    if (carrier === 'udp' && this.#hasFirewall(from, to)) return true
    const blocked = this.#blocked.get(carrier)
    if (blocked !== undefined) {
      if (blocked === 'all' || blocked.has(from.key) || blocked.has(to.key)) return true
    }
    if (this.#cutsFrom.size > 0 && this.#cutsFrom.get(from.key)?.has(to.key) === true) return true
    if (this.#groupByKey === undefined) return false
    return this.#groupByKey.get(from.key) !== this.#groupByKey.get(to.key)
  }

  canDial(to: Address): boolean {
    return !this.#undialable.has(to.key)
  }
}
