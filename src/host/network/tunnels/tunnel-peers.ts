// Knows which addresses accept tunnels. It reads the member table only when it is asked after a change,
// so it costs nothing while UDP works.

import {
  type Address,
  type AddressKey,
  isLiving,
  type MemberView,
  type Reads,
} from '../../../core/index.ts'

export class TunnelPeers {
  readonly #machine: Reads
  readonly #selfName: string
  readonly #leafNames = new Set<string>()
  #byAddress: ReadonlyMap<AddressKey, MemberView> | undefined

  constructor(machine: Reads, selfName: string) {
    this.#machine = machine
    this.#selfName = selfName
  }

  memberChanged(member: MemberView): void {
    this.#byAddress = undefined
    if (member.isLeaf && isLiving(member)) this.#leafNames.add(member.name)
    else this.#leafNames.delete(member.name)
  }

  /** Whether a living leaf has this address. */
  isLeaf(address: Address): boolean {
    return this.#leafNames.size > 0 && this.#leafNames.has(this.at(address)?.name ?? '')
  }

  /** The other members that are alive or suspect. */
  living(): readonly MemberView[] {
    return this.#machine.memberViews().filter((one) => isLiving(one) && one.name !== this.#selfName)
  }

  at({ key }: Address): MemberView | undefined {
    if (this.#byAddress === undefined) {
      const views = this.#machine.memberViews()
      // A living member replaces an earlier one at its address, and one that can be dialled a leaf.
      const living = views.filter(isLiving)
      this.#byAddress = new Map(
        [...views, ...living, ...living.filter(({ isLeaf }) => !isLeaf)].map((one) => [
          one.address.key,
          one,
        ]),
      )
    }
    return this.#byAddress.get(key)
  }

  /**
   * memberlist would pass the hello of a tunnel on to its application. An address
   * without a member counts as taking tunnels only if all living members accept them.
   */
  takesTunnels(address: Address): boolean {
    const member = this.at(address)
    const candidates = member === undefined ? this.living() : [member]
    return candidates.every((one) => one.hearsay)
  }
}
