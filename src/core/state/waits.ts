// Commands that wait for a quorum. Writes wait until enough members hold them, and calls of `sync`
// until this node has caught up with enough members. replication/quorum.ts finishes both.

import type { WriteMark } from '../wire/write-marks.ts'

/** How far each member has come with numbered things: the writes of a feed, or calls of `sync`. */
export interface Progress {
  /** Given if only this member counts. */
  readonly name?: string
  heldBy(name: string): number
  /** The names for which that may be above 0. */
  holders(): Iterable<string>
}

/** Waits until enough members have reached `version`. */
export interface QuorumWait {
  readonly version: number
  /** Machine time. */
  readonly sinceMs: number
  readonly untilMs: number
  /** Receives the number of members that hold the version, and the quorum if it has become smaller. */
  readonly finished: (acked: number, needed?: number) => void
}

/** The waits for the same progress of the same number of members, ascending by version. */
export interface QuorumGroup {
  readonly progress: Progress
  /** Members, including this node; Infinity for all that are alive. */
  readonly needed: number
  /** Fewer members can be enough: the newer half for `majority`, and a node that is alone for `second`. */
  readonly rule: 'count' | 'majority' | 'second'
  waits: QuorumWait[]
  /** When a wait of this group was last met. */
  metMs?: number
}

export type GroupKey = Pick<QuorumGroup, 'progress' | 'needed' | 'rule'>

export class Waits {
  readonly groups = new Set<QuorumGroup>()

  find({ progress, needed, rule }: GroupKey): QuorumGroup | undefined {
    for (const one of this.groups)
      if (one.progress === progress && one.needed === needed && one.rule === rule) return one
    return undefined
  }

  /** Removes and returns the waits for versions up to `held`. */
  takeHeld(group: QuorumGroup, held: number): readonly QuorumWait[] {
    const end = group.waits.findIndex(({ version }) => version > held)
    if (end < 0) this.groups.delete(group)
    return group.waits.splice(0, end < 0 ? group.waits.length : end)
  }

  /** Removes and returns the waits that have timed out. */
  takeLate(group: QuorumGroup, nowMs: number): readonly QuorumWait[] {
    const late = group.waits.filter(({ untilMs }) => untilMs <= nowMs)
    if (late.length > 0) group.waits = group.waits.filter(({ untilMs }) => untilMs > nowMs)
    if (group.waits.length === 0) this.groups.delete(group)
    return late
  }
}

/** Waits until the writes of a mark are here (replication/marks.ts). */
export interface MarkWait {
  /** Its command. */
  readonly id: number
  readonly mark: WriteMark
  /** The member that has brought the mark. */
  readonly from: string
  readonly untilMs: number
  /** When to fetch next, and how often that has happened. */
  fetchMs: number
  rounds: number
}

// ---- calls of `sync` --------------------------------------------------------------------

/** The progress with one member. */
export class Asked {
  /** The last call for which this node has caught up with it. */
  caughtUp = 0
  /** Comparisons and pulls since then. */
  tries = 0
  /** It has answered since then, and did not hold the same. */
  differs = false
  /** The salt of the last comparison, and the last call before its start. */
  comparison = { salt: 0, call: 0 }
  /** When to try again. */
  againMs = Number.NEGATIVE_INFINITY
  /** When the first comparison began that it has not answered. */
  unansweredMs = Number.POSITIVE_INFINITY

  /** Makes the next try a first comparison. */
  startOver(): void {
    this.tries = 0
    this.differs = false
  }
}

/** How far this node has caught up with each member. */
export class CatchUps {
  /** The number of the last call. */
  calls = 0
  readonly askedByName = new Map<string, Asked>()

  heldBy(name: string): number {
    return this.askedByName.get(name)?.caughtUp ?? 0
  }

  holders(): Iterable<string> {
    return this.askedByName.keys()
  }

  /** The progress for a call that needs this member. */
  only(name: string): Progress {
    return {
      name,
      heldBy: (other) => (other === name ? this.heldBy(name) : 0),
      holders: () => [name],
    }
  }
}
