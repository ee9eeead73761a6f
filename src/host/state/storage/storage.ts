// What the rest of a node needs from the place that keeps its state over a full stop: a folder (folder-storage.ts),
// a database (store-storage.ts), or none (no-storage.ts).

import {
  type Book,
  type Config,
  type HearsayError,
  type KeptRecord,
  type MemberView,
  type Reads,
  sharedSnapshot,
} from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Commands } from '../../base/async/commands.ts'
import type { Clock } from '../../base/clock.ts'
import type { DiskReport } from '../../reports/activity/sources.ts'
import type { FoundFile } from './disk.ts'
import type { DiskCounts } from './persistence.ts'
import type { StoredRows } from './stored-rows.ts'

export interface Storage {
  /** Whether the stored state is here. Before that, this node is not ready and vouches for nothing. */
  readonly isComplete: boolean
  /** Whether members that start now must wait for values that this node is about to merge. */
  readonly mayBringValues?: boolean
  /** The Unix time of the stored state from which this node has started, if a default folder had any. */
  readonly storedMs?: number | undefined
  /** Why it is not complete. */
  readonly lateText?: string | undefined
  /** The error for writes of shared values, while no member could keep them. */
  readonly refusal?: HearsayError | undefined
  /** Whether a single member finds its state again after a restart. */
  readonly isKeeping: boolean
  /** Only a folder that belongs to one name does. */
  readonly keepsOwnKeys?: boolean
  /** Called before the start of the core, and after it. */
  begin(): void
  started(): void
  /** Called once, when this node has compared with the members that it has found. A rejection fails the start. */
  complete(): Promise<void> | undefined
  /** Takes records of the core, in order. */
  keep(records: readonly KeptRecord[]): void
  /**
   * Resolves once all changes so far are stored, if they must be: with `fsync`, or on a single member. Rejects with
   * `HEARSAY_DISK_FAILED`. Undefined if there is nothing to wait for.
   */
  settled(): Promise<void> | undefined
  /**
   * The wait of a write that need not be `settled`, for a disk or database that works. It never rejects, and ends within about
   * a second. Without `isUrgent`, the write goes with the next group.
   */
  confirmed?(isUrgent: boolean): Promise<unknown> | undefined
  /** A member has changed, or its marks. */
  memberSeen?(member: MemberView): void
  /** Called at the start, and after each change of the council's state. */
  votersChanged?(voters: Voters): void
  /** Whether a database shows that other members go on without this one. */
  readonly isOutvoted?: boolean
  keysChanged?(keyring: readonly Uint8Array[]): void
  /** Whether a leave need not wait. A call begins what is left to do. */
  handOver?(): boolean
  /** Stores the rest. Resolves with the failure if that is lost, since no other member has it. */
  close(): Promise<HearsayError | undefined>
  counters(): Readonly<Record<string, number>>
  report(): DiskReport | undefined
}

/** The council, as far as the store needs it. */
export interface Voters {
  readonly areLacking: () => boolean
  /** Whether a member of another release lives. */
  readonly areMixed: () => boolean
  /** Whether this member reaches a quorum. If it knows no term yet, the call looks for one. */
  readonly checkQuorum: () => boolean
}

export interface StorageParts {
  readonly clock: Clock
  readonly commands: Commands
  readonly config: Config
  readonly logger: Logger
  readonly machine: Reads
  readonly rows: StoredRows
  /** Whether another living member holds state. */
  readonly hasPeers: () => boolean
}

/** Merges a file of an earlier process into this node at once. Resolves after the file has been told. A node that has ended merges nothing. */
export async function absorb({ commands, rows }: StorageParts, file: FoundFile): Promise<void> {
  const outcome = commands
    .ask({ kind: 'state-absorb', copies: file.copies }, 'absorbed')
    .catch(() => undefined)
  rows.restore(file.rows)
  if ((await outcome)?.isWhole) file.onMerged?.()
}

/** Writes each snapshot from the node itself, and so keeps no second copy in memory. */
export function sharedBook({ config, machine, rows }: StorageParts): Book {
  const owner = { label: config.label, name: config.name }
  return { file: () => sharedSnapshot(owner, machine.state.copies(), rows.all()) }
}

export const noCounts = (): DiskCounts => ({ jobs: 0, replaced: 0, bytes: 0, failures: 0 })

export function countersOf(
  counts: DiskCounts,
  isFailing: boolean,
): Readonly<Record<string, number>> {
  return {
    disk_writes_total: counts.jobs,
    disk_bytes_written_total: counts.bytes,
    disk_rewrites_total: counts.replaced,
    disk_failures_total: counts.failures,
    disk_failing: Number(isFailing),
  }
}

/** Whether this is another living member that holds state. */
export function isPeer({ hearsay, name, status }: MemberView, selfName: string): boolean {
  return name !== selfName && hearsay && (status === 'alive' || status === 'suspect')
}
