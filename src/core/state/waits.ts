// The commands that wait for a quorum: writes until enough members hold them, and `sync` until this
// node holds what enough members held. replication/quorum.ts and catching-up.ts finish them.

import type { OwnFeed } from './own-feed.ts'

/** Waits until enough members hold a feed of this node up to `version`. */
export interface QuorumWait {
  readonly version: number
  /** Machine time. */
  readonly sinceMs: number
  readonly untilMs: number
  /** Receives the number of members that hold the version, and the quorum if it has become smaller. */
  readonly finished: (acked: number, needed?: number) => void
}

/** The waits for the same number of members on one feed, ascending by version. */
export interface QuorumGroup {
  readonly own: OwnFeed
  /** Members, including this node. */
  readonly needed: number
  readonly isMajority: boolean
  waits: QuorumWait[]
}

/** Waits until this node holds everything that enough other members held when the wait began. */
export interface SyncWait {
  readonly id: number
  readonly needed: number
  readonly isMajority: boolean
  readonly sinceMs: number
  readonly untilMs: number
  /** The members with which this node has not caught up yet, by name. */
  readonly asked: Map<string, Asked>
  /** The members with which this node has caught up. */
  readonly synced: string[]
  /** The members that are asked if others stay silent, and when that is checked next. */
  readonly spare: string[]
  spareMs: number
}

/** The progress with one member. */
export interface Asked {
  /** Comparisons begun with it. */
  tries: number
  /** The salt of the last comparison, by which this node recognizes the answer. */
  salt: number
  /** When to try again. */
  againMs: number
  hasAnswered: boolean
}

export class Waits {
  readonly groups = new Set<QuorumGroup>()
  readonly syncs = new Set<SyncWait>()
  /** By member: how much it had acknowledged at the last question, and the tries since. */
  readonly asksByName = new Map<string, { readonly held: number; readonly tries: number }>()

  add({ own, needed, isMajority }: Omit<QuorumGroup, 'waits'>, wait: QuorumWait): void {
    if (this.groups.size === 0) this.asksByName.clear()
    const group = [...this.groups].find(
      (one) => one.own === own && one.needed === needed && one.isMajority === isMajority,
    )
    if (group === undefined) this.groups.add({ own, needed, isMajority, waits: [wait] })
    else group.waits.push(wait)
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
