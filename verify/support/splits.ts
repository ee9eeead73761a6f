// Records when a virtual cluster was split in the eyes of its members. It follows their events and tables, so a fault
// alone never counts as a split.
//
// A split begins when a member declares a running one failed, or when ready processes form two groups that
// have not met. It ends when all members hold that one alive again, or when the groups meet.

import type { Member, Node } from 'hearsay'
import type { SimCluster } from 'hearsay/testing'

const NEVER = Number.POSITIVE_INFINITY
const LOOK_EVERY_MS = 100

export interface Split {
  readonly cause: 'a verdict on a running member' | 'groups that had not met'
  readonly fromMs: number
  toMs: number
}

interface Watched {
  readonly node: Node
  readonly isRunning: () => boolean
  /** Processes that have met, also through others, have the same number. */
  group: number
  isReady: boolean
  isClosed: boolean
  /** A verdict on a lower incarnation is about an earlier process of this name. */
  firstIncarnation: number
  verdict?: Split
}

export class Splits {
  readonly all: Split[] = []
  readonly #cluster: SimCluster
  readonly #watched: Watched[] = []
  #apart: Split | undefined

  constructor(cluster: SimCluster) {
    this.#cluster = cluster
  }

  /** Follows a node from its start. Its process may still be running after the node has left. */
  watch(node: Node, isRunning: () => boolean): void {
    const firstIncarnation = this.#latest(node.name) === undefined ? 0 : NEVER
    const group = this.#watched.length
    const one = { node, isRunning, group, firstIncarnation, isReady: false, isClosed: false }
    this.#watched.push(one)
    node.on('member-join', ({ member }) => this.#meet(one, [member]))
    node.on('member-failed', ({ member }) => this.#noteVerdict(member))
    node.ready().then(
      () => this.#noteReady(one),
      () => {},
    )
    void node.closed.then(() => {
      one.isClosed = true
      this.#countGroups()
    })
    this.#meet(one, node.members({ status: 'alive' }))
  }

  /** The splits that overlap this period. */
  allWithin(fromMs: number, toMs: number): readonly Split[] {
    return this.all.filter((split) => split.fromMs <= toMs && split.toMs >= fromMs)
  }

  get #ready(): readonly Watched[] {
    return this.#watched.filter(({ isReady, isClosed }) => isReady && !isClosed)
  }

  #latest(name: string): Watched | undefined {
    return this.#watched.findLast(({ node }) => node.name === name)
  }

  #noteReady(one: Watched): void {
    const members = one.node.members({ status: 'alive' })
    const { incarnation = 0 } = members.find(({ self }) => self) ?? {}
    one.firstIncarnation = Math.min(one.firstIncarnation, incarnation)
    one.isReady = true
    this.#meet(one, members)
  }

  #meet({ group }: Watched, members: readonly Member[]): void {
    const met = new Set(members.map(({ name }) => this.#latest(name)?.group))
    for (const other of this.#watched) if (met.has(other.group)) other.group = group
    this.#countGroups()
  }

  #countGroups(): void {
    if (new Set(this.#ready.map(({ group }) => group)).size > 1) {
      this.#apart ??= this.#begin('groups that had not met')
    } else if (this.#apart !== undefined) {
      this.#apart.toMs = this.#cluster.nowMs
      this.#apart = undefined
    }
  }

  #noteVerdict({ name, incarnation }: Member): void {
    const accused = this.#latest(name)
    if (accused?.isRunning() !== true || incarnation < accused.firstIncarnation) return
    if (accused.verdict?.toMs === NEVER) return
    accused.verdict = this.#begin('a verdict on a running member')
    this.#awaitReturn(accused, accused.verdict)
  }

  #awaitReturn(accused: Watched, verdict: Split): void {
    const misses = ({ node }: Watched) =>
      !node.members().some(({ name, status }) => name === accused.node.name && status !== 'failed')
    if (accused.isRunning() && this.#ready.some(misses))
      this.#cluster.after(LOOK_EVERY_MS, () => this.#awaitReturn(accused, verdict))
    else verdict.toMs = this.#cluster.nowMs
  }

  #begin(cause: Split['cause']): Split {
    const split = { cause, fromMs: this.#cluster.nowMs, toMs: NEVER }
    this.all.push(split)
    return split
  }
}
