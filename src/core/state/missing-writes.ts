// The writes that this node knows of but lacks, and when to ask for them. A receipt of another member,
// or a delta above a gap, shows such a hole in a feed. Most holes fill by themselves, because the write is
// still on its way. So a hole first waits longer than late writes have recently taken.
//
// A write counts as lost only if a copy has filled its hole, and the write itself never came. So busy members
// do not take each other for a bad network.

import type { Delta, FeedHash, VersionRange } from '../wire/state-parts.ts'
import { compareHashes } from './feed-hash.ts'
import { type Held, holds } from './rumor-pool.ts'

/** The shortest wait for a late write, and the longest lateness that counts. */
const HOLE_WAIT_MS_MIN = 3
const LATE_MAX_MS = 1000
/** The highest lateness fades with time, and with each later write: one in a thousand must not delay all requests. */
const LATE_HALF_LIFE_MS = 5000
const LATE_KEPT = 0.95
/** After a lost write, further losses are expected for this time. */
const LOSSY_MS = 30_000
/** After so many requests without progress, a hole is left to anti-entropy. */
const TRIES_MAX = 8
const FEEDS_MAX = 1024
const HOLES_MAX = 256

interface Hole extends VersionRange {
  readonly sinceMs: number
  /** When to look at it again; undefined before the first request. */
  dueMs: number | undefined
  tries: number
  /** The versions that it lacked at the last request. */
  lacking: number
  /** How a write in it has arrived. The tree counts even if it comes second. */
  filledBy: 'tree' | 'copy' | undefined
}

interface Lack {
  readonly hash: FeedHash
  readonly generation: number
  /** The highest version that is known to exist. */
  upTo: number
  holes: Hole[]
  /** The receipts that showed more than this node held. */
  readonly heldByName: Map<string, Held>
}

/** Missing versions of a feed. */
export interface Want {
  readonly hash: FeedHash
  readonly generation: number
  readonly ranges: readonly VersionRange[]
}

/** Asks for versions, given the members known to hold them. Returns the round-trip time to expect. */
type Ask = (want: Want, holders: readonly string[], tries: number) => number

export class MissingWrites {
  readonly #lackByHash = new Map<number, Lack>()
  #late = { ms: 0, atMs: 0 }
  #lossyUntilMs = Number.NEGATIVE_INFINITY
  /** A burst cannot wait for that proof, so a requested copy counts until the tree follows one. */
  #suspectedUntilMs = Number.NEGATIVE_INFINITY

  get isEmpty(): boolean {
    return this.#lackByHash.size === 0
  }

  isLossy(nowMs: number): boolean {
    return nowMs < Math.max(this.#lossyUntilMs, this.#suspectedUntilMs)
  }

  /** How long a new hole waits. While writes get lost, a needless request is the smaller harm. */
  holeWaitMs(nowMs: number): number {
    return HOLE_WAIT_MS_MIN + (this.isLossy(nowMs) ? 0.5 : 1.5) * this.#lateMs(nowMs)
  }

  /** Records that a feed has the versions of `theirs`. `name` is the member that holds them, if known. */
  note(hash: FeedHash, ours: Held, theirs: Held, nowMs: number, name?: string): void {
    const { generation } = theirs
    const upTo = theirs.ranges.at(-1)?.upTo ?? theirs.base
    const lack = this.#find(hash, generation) ?? this.#begin(hash, generation)
    if (lack === undefined) return
    if (name !== undefined) lack.heldByName.set(name, theirs)
    for (const range of lackingIn(ours, { above: lack.upTo, upTo })) {
      if (lack.holes.length === HOLES_MAX) return
      lack.holes.push({
        sinceMs: nowMs,
        dueMs: undefined,
        tries: 0,
        lacking: 0,
        filledBy: undefined,
        ...range,
      })
      lack.upTo = range.upTo
    }
  }

  /** The members whose receipts came before this delta. */
  holdersOf(hash: FeedHash, delta: Delta): readonly string[] {
    return holdersIn(this.#find(hash, delta.generation), delta)
  }

  /** Learns how late the tree is, also from a delta that a copy has overtaken. */
  noteArrival(
    hash: FeedHash,
    { generation, upTo }: Delta,
    isFromTree: boolean,
    nowMs: number,
  ): void {
    const holes = this.#find(hash, generation)?.holes
    const hole = holes?.find((one) => one.above < upTo && upTo <= one.upTo)
    if (hole === undefined) return
    if (!isFromTree) {
      hole.filledBy ??= 'copy'
      if (hole.filledBy === 'copy' && hole.dueMs !== undefined)
        this.#suspectedUntilMs = nowMs + LATE_MAX_MS
      return
    }
    if (hole.filledBy === 'copy') this.#suspectedUntilMs = nowMs
    hole.filledBy = 'tree'
    const ms = Math.max(
      LATE_KEPT * this.#lateMs(nowMs),
      Math.min(LATE_MAX_MS, nowMs - hole.sinceMs),
    )
    this.#late = { ms, atMs: nowMs }
  }

  /** Asks for the holes that are due. Returns when the next one is. `backlogMs` prolongs each wait. */
  askForDue(
    nowMs: number,
    heldAt: (hash: FeedHash, generation: number) => Held,
    ask: Ask,
    backlogMs = 0,
    graceMs = 0,
  ): number {
    const holeWaitMs = this.holeWaitMs(nowMs)
    let nextMs = Number.POSITIVE_INFINITY
    for (const [key, lack] of this.#lackByHash) {
      const ours = heldAt(lack.hash, lack.generation)
      lack.holes = lack.holes.filter((hole) => {
        const ranges = lackingIn(ours, hole)
        const isOpen = ranges.length > 0 && hole.tries < TRIES_MAX
        const dueMs = () => (hole.dueMs ?? hole.sinceMs + holeWaitMs) + backlogMs
        if (isOpen && dueMs() <= nowMs) askFor(lack, hole, ranges, ask, nowMs)
        const untilMs = isOpen ? dueMs() : this.#close(hole, nowMs, graceMs)
        if (untilMs > nowMs) nextMs = Math.min(nextMs, untilMs)
        return untilMs > nowMs
      })
      if (lack.holes.length === 0) this.#lackByHash.delete(key)
    }
    return nextMs
  }

  /** Returns until when a hole stays that needs no more requests: the tree may still follow a copy. */
  #close({ filledBy, sinceMs }: Hole, nowMs: number, graceMs: number): number {
    // A node that is behind cannot tell in that time whether the write was lost.
    if (filledBy !== 'copy' || graceMs > LATE_MAX_MS) return nowMs
    if (sinceMs + LATE_MAX_MS <= nowMs) this.#lossyUntilMs = nowMs + LOSSY_MS
    return sinceMs + LATE_MAX_MS
  }

  #lateMs(nowMs: number): number {
    return this.#late.ms * 2 ** ((this.#late.atMs - nowMs) / LATE_HALF_LIFE_MS)
  }

  #find(hash: FeedHash, generation: number): Lack | undefined {
    const lack = this.#lackByHash.get(hash.high)
    const isSame = lack?.generation === generation && compareHashes(lack.hash, hash) === 0
    return isSame ? lack : undefined
  }

  #begin(hash: FeedHash, generation: number): Lack | undefined {
    if (this.#lackByHash.size >= FEEDS_MAX) return undefined
    const lack = { hash, generation, upTo: 0, holes: [], heldByName: new Map() }
    this.#lackByHash.set(hash.high, lack)
    return lack
  }
}

function askFor(lack: Lack, hole: Hole, ranges: readonly VersionRange[], ask: Ask, nowMs: number) {
  const { hash, generation } = lack
  const lacking = ranges.reduce((sum, { above, upTo }) => sum + upTo - above, 0)
  if (lacking < hole.lacking) hole.tries = 0
  hole.lacking = lacking
  const holders = holdersIn(lack, { above: hole.upTo - 1, upTo: hole.upTo })
  const rttMs = ask({ hash, generation, ranges }, holders, hole.tries)
  hole.dueMs = nowMs + 1.5 * rttMs + HOLE_WAIT_MS_MIN * 2 ** hole.tries++
}

function holdersIn(lack: Lack | undefined, range: VersionRange): readonly string[] {
  return [...(lack?.heldByName ?? [])].flatMap(([name, held]) => (holds(held, range) ? name : []))
}

/** The parts of a range that are not held. */
function lackingIn({ base, ranges }: Held, within: VersionRange): readonly VersionRange[] {
  const lacking: VersionRange[] = []
  let above = Math.max(base, within.above)
  for (const range of ranges) {
    if (range.above >= within.upTo) break
    if (range.above > above) lacking.push({ above, upTo: range.above })
    above = Math.max(above, range.upTo)
  }
  return above < within.upTo ? [...lacking, { above, upTo: within.upTo }] : lacking
}
