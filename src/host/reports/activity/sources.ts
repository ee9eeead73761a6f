// The facts that a member's report takes from other parts: its links, slow members, council and disk.

import type { Millis } from '../../../core/index.ts'

export interface LinkReads {
  /** The links on which something waits. */
  queues(): { to: string; messages: number; bytes: number; waitMs: Millis }[]
  brokenPaths(): { to: string; protocol: string; reason: string }[]
  isLivingPeer(name: string): boolean
  silentMs(name: string): Millis
}

export interface SlowMember {
  readonly name: string
  /** The usual length of its blocks. */
  readonly blockMs: Millis
}

export interface CouncilReport {
  /** The names of the seats; empty before the first term. */
  readonly seats: string[]
  readonly allowsSplit: boolean
  /** Why it cannot decide, the members or addresses concerned, and both in words with the next step. */
  readonly obstacle?: { readonly cause: string; readonly names: string[]; readonly text: string }
}

/** The unreadable part of a state file, and its whole size. */
export interface DiskDamage {
  readonly lostBytes: number
  readonly fileBytes: number
}

/** Other members may read this, so it has no path. `failure` is the code of the error. */
export interface DiskReport {
  readonly failure?: string
  readonly damage?: DiskDamage
  /** Where the member keeps the shared values, if not in a folder that lasts. `container`: in one that ends with its container. */
  readonly place?: 'store' | 'container' | 'nowhere'
  /** It holds shared values, and was meant to keep them. */
  readonly hasValues?: boolean
}
