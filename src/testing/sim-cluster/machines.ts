// Gives addresses to virtual nodes. Each machine has an IP address, from 10.0.0.1 on, and its nodes
// have the ports from 7946 on.

import type { Address } from '../../core/index.ts'
import { hostAddress } from '../../sim/network/index.ts'

export class Machines {
  readonly #named = new Map<string, { readonly number: number; nodes: number }>()
  #count = 0

  /** An unused address on the machine of this name; without a name, on a new machine. */
  nextAddress(host: string | undefined): Address {
    if (host === undefined) return hostAddress(++this.#count)
    const machine = this.#named.get(host) ?? { number: ++this.#count, nodes: 0 }
    this.#named.set(host, machine)
    return hostAddress(machine.number, machine.nodes++)
  }
}
