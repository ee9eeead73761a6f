// Searches for the seeds while none of them is alive. A restarted seed may know only itself and other
// new seeds, so the rest of the cluster must find it.
//
// A search begins when the last alive seed leaves or becomes suspect. It ends when a seed is alive
// again, or after ten minutes; the healer goes on more slowly. Several tries fit into the wait of a new
// seed (seed-wait.ts). Otherwise that seed would vote alone, and repeat finished jobs.
//
// A seed can restart before any probe fails, and the new process answers pings like the old one. So
// its ring neighbours also search when its connection closes, until they have joined it or it is gone.
//
// A seed counts itself as alive, since a restarted seed joins it. A seed behind a partition does not,
// because it has other members. So a seed also searches once all other seeds have failed in silence.
//
// The kernel's search (healing.ts) cannot do this. It pings a failed member by name at its old address,
// which a stranger may have by now. A seed may return with another name or address, or without having
// failed. So this search resolves the configured seeds again, and joins any node that answers there.

import {
  type AddressKey,
  type Config,
  type JoinTarget,
  type MemberView,
  type Millis,
  Random,
  type Reads,
} from '../../core/index.ts'
import type { Commands } from '../base/async/commands.ts'
import type { Clock } from '../base/clock.ts'
import { Deadline } from '../base/deadline.ts'
import type { MemberChange, Part } from '../base/part.ts'
import type { ResolveSeeds } from './resolver.ts'

interface SeedSearchParts {
  readonly clock: Clock
  readonly commands: Commands
  readonly config: Config
  readonly machine: Reads
  readonly resolve: ResolveSeeds
  readonly seeds: readonly string[]
}

const EVERY_MS = 500
/** TCP repeats an unanswered SYN ever more slowly, so every other try dials a silent address anew. */
const CONNECT_MS = 900
const SEARCH_MS = 600_000
/** About this many members make each try, which spares the name server and the seed. */
const SEARCHERS = 4

export class SeedSearch implements Part {
  readonly #parts: SeedSearchParts
  readonly #nextTry: Deadline
  #addresses = new Set<AddressKey>()
  /** The alive members at these addresses, which may include this node. */
  readonly #alive = new Map<string, AddressKey>()
  /** Seeds whose connection has closed, and that may be new processes. */
  readonly #disconnected = new Set<string>()
  /** A seed has failed in silence, and none has been alive since, except this node. */
  #mayBeCutOff = false
  #untilMs: Millis = 0
  #random: Random | undefined

  constructor(parts: SeedSearchParts) {
    this.#parts = parts
    // Only the end of the node rejects a try.
    this.#nextTry = new Deadline(parts.clock, () => void this.#try().catch(() => {}))
    if (parts.config.strict || parts.config.healIntervalMs === 0) this.stop()
  }

  get isSelfSeed(): boolean {
    return this.#alive.has(this.#parts.config.name)
  }

  /** Takes the result of a look-up. After one without a result, the earlier addresses stay. */
  seedsResolved(targets: readonly JoinTarget[]): void {
    const keys = new Set(targets.map(({ address }) => address.key))
    const areKnown = [...keys].every((key) => this.#addresses.has(key))
    if (keys.size === 0 || (areKnown && keys.size === this.#addresses.size)) return
    this.#addresses = keys
    for (const member of this.#parts.machine.memberViews()) this.#note(member)
  }

  memberChanged({ member }: MemberChange): void {
    const wasAlive = this.#alive.has(member.name)
    this.#note(member)
    const isSilent = member.status === 'dead' && !member.hasCrashed
    const isLastSeed = this.isSelfSeed && this.#alive.size === 1
    if (isSilent && isLastSeed && this.#addresses.has(member.address.key)) this.#mayBeCutOff = true
    else if (!wasAlive || member.name === this.#parts.config.name) return
    this.#beginIfNeeded()
  }

  connectionLost(name: string): void {
    // If this node is a seed too, a new process joins it.
    if (!this.#alive.has(name) || this.isSelfSeed) return
    this.#disconnected.add(name)
    this.#beginIfNeeded()
  }

  stop(): void {
    this.#nextTry.stop()
  }

  #note({ name, address, status }: MemberView): void {
    const isSeed = this.#addresses.has(address.key)
    if (isSeed && status === 'alive') this.#alive.set(name, address.key)
    else this.#alive.delete(name)
    if (this.#alive.has(name) && name !== this.#parts.config.name) this.#mayBeCutOff = false
    if (!isSeed || status === 'dead' || status === 'left') this.#disconnected.delete(name)
  }

  get #isNeeded(): boolean {
    return this.#alive.size === 0 || this.#mayBeCutOff || this.#disconnected.size > 0
  }

  #beginIfNeeded(): void {
    if (!this.#isNeeded) return
    const nowMs = this.#parts.clock.now()
    this.#untilMs = nowMs + SEARCH_MS
    this.#nextTry.by(nowMs + EVERY_MS)
  }

  /** Does not wait for the join before the next try: a seed may return at another address. */
  async #try(): Promise<void> {
    const { clock, commands } = this.#parts
    if (!this.#isNeeded || clock.now() > this.#untilMs) return
    const targets = this.#isChosen() ? await this.#lookUp() : []
    this.#nextTry.by(clock.now() + EVERY_MS)
    if (!this.#isNeeded || targets.length === 0) return
    const outcome = await commands.outcome({ kind: 'join', targets, connectMs: CONNECT_MS })
    if (outcome.kind === 'joined' && outcome.reached.length > 0) this.#disconnected.clear()
  }

  /** Leaves out the seeds that are known to be in this cluster. */
  async #lookUp(): Promise<readonly JoinTarget[]> {
    const { resolve, seeds } = this.#parts
    const { targets } = await resolve(seeds)
    this.seedsResolved(targets)
    const present = [...this.#alive].filter(([name]) => !this.#disconnected.has(name))
    return targets.filter(({ address }) => !present.some(([, key]) => key === address.key))
  }

  /** Only the ring neighbours of a seed notice its closed connection, so they make every try. */
  #isChosen(): boolean {
    const { clock, machine } = this.#parts
    this.#random ??= new Random(clock.seed())
    return this.#disconnected.size > 0 || this.#random.chance(SEARCHERS / machine.size)
  }
}
