// Remembers which relays reach the members that this node cannot reach itself. If each round asked
// other relays, such a member would be suspected, and would refute, again and again.

import type { Member } from './member.ts'

interface Detour {
  /** The relay that reached it last. */
  relay: Member | undefined
  /** How often it has refuted a suspicion since a ping from us or a relay last reached it. */
  refutations: number
  /** When its last ack arrived that nothing waited for any more. */
  lateAckMs?: number
}

/** The most members remembered. If more are out of reach, the cluster is partitioned. */
const DETOURS_MAX = 256
const RELAYS_MAX = 32
/** A pause explains this many refutations. A member that is partly cut off soon needs more. */
const PAUSE_REFUTATIONS = 3

export class Detours {
  /**
   * The member that answered or relayed our last probe ping, and so receives our packets. Undefined
   * if that probe failed.
   */
  lastReached: Member | undefined
  readonly #detourByName = new Map<string, Detour>()

  /** The relay that last reached a member, if known. */
  relayTo(name: string): Member | undefined {
    return this.#detourByName.get(name)?.relay
  }

  /**
   * How many relays to ask. While no relay is known, the number doubles with each refuted
   * suspicion. The first few do not count, since each relay pings the member.
   */
  widthTo(name: string, usual: number): number {
    const { relay, refutations } = this.#detourByName.get(name) ?? {
      relay: undefined,
      refutations: 0,
    }
    const doublings = refutations - PAUSE_REFUTATIONS
    return relay === undefined
      ? Math.max(usual, Math.min(usual * 2 ** doublings, RELAYS_MAX))
      : usual
  }

  /** Records that a ping reached the member, directly or through `relay`. */
  reached(member: Member, relay: Member | undefined): void {
    this.lastReached = relay ?? member
    if (relay === undefined) this.#detourByName.delete(member.name)
    else this.#note(member.name, { relay, refutations: 0 })
  }

  /** Records that neither we nor the relays reached a member. */
  missed({ name }: Member): void {
    this.lastReached = undefined
    const detour = this.#detourByName.get(name)
    if (detour !== undefined) detour.relay = undefined
  }

  /** Records that a member refuted a suspicion: some other member can reach it. */
  answered(name: string): void {
    const detour = this.#detourByName.get(name) ?? { relay: undefined, refutations: 0 }
    this.#note(name, { ...detour, refutations: detour.refutations + 1 })
  }

  /** Records a late ack of a present or former suspect. It is slow, so more relays would not help. */
  ackedLate({ name, status }: Member, nowMs: number): void {
    if (status !== 'suspect' && !this.#detourByName.has(name)) return
    this.#note(name, { relay: this.relayTo(name), refutations: 0, lateAckMs: nowMs })
  }

  lateAckMs(name: string): number {
    return this.#detourByName.get(name)?.lateAckMs ?? Number.NEGATIVE_INFINITY
  }

  #note(name: string, detour: Detour): void {
    const isFull = this.#detourByName.size >= DETOURS_MAX && !this.#detourByName.has(name)
    if (!isFull) this.#detourByName.set(name, detour)
  }
}
