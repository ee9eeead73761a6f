// The interface between a node and the disk for its state, and the advice when that disk fails.
// `node/` implements the interface for folders, and store-disk.ts for a database.

import type {
  DiskJob,
  Durability,
  FileContents,
  HearsayError,
  Kept,
  KeptCopy,
  RowRecord,
} from '../../../core/index.ts'
import type { DiskDamage } from '../../reports/activity/sources.ts'

export interface Disk {
  /** Runs before each job that replaces the file, and before its bytes are made. */
  prepare?: (() => Promise<void>) | undefined
  /**
   * Carries out one job; rejects if it is not certainly done. Never called while another one runs.
   */
  run(job: DiskJob): Promise<void>
  /** The keyring has changed. */
  keysChanged?(keyring: readonly Uint8Array[]): void
  /** Releases the disk, so that another process may use it. */
  close(): Promise<void>
}

/** What a file of an earlier process holds. */
export interface FoundFile {
  readonly copies: readonly KeptCopy[]
  readonly rows: readonly RowRecord[]
  /** Called once this node holds all of it, so that its next snapshot replaces the file. */
  readonly onMerged?: () => void
}

/** A damaged file. No node takes a part of it, and it stays as it is until other members turn out to hold all. */
export interface DamagedFile extends DiskDamage, Pick<FoundFile, 'onMerged'> {
  /** The feeds that its readable records show. */
  readonly copies: readonly KeptCopy[]
  /** Fails the start otherwise. */
  readonly error: HearsayError
}

/** The latest of the default folders that a node starts from. */
export interface FoundState {
  readonly folder: string
  /** The Unix time at which its process last had the state of its cluster, to within an hour of its last change. */
  readonly currentMs: number
}

/** An opened data folder. */
export interface OpenedDisk {
  readonly disk: Disk
  /** For messages. */
  readonly path: string
  readonly durability: Durability
  /** The contents of a member's own folder. A default folder has none, since it belongs to no name. */
  readonly kept?: Kept
  readonly book?: FileContents
  /** The size of the file, if it is written already. It then contains the start of a new generation. */
  readonly fileBytes?: number | undefined
  /** Emptied when the node has taken them. */
  readonly found?: FoundFile[]
  readonly damaged?: DamagedFile[]
  readonly latest?: FoundState | undefined
  /** It lies in the container's own file system. */
  readonly isTransient?: boolean
}

/** Says how much of a state file cannot be read. */
export function damageText({ lostBytes, fileBytes }: DiskDamage): string {
  const percent = Math.floor((100 * lostBytes) / fileBytes) || 'under 1'
  return `${lostBytes} of its ${fileBytes} bytes (${percent}%) cannot be read`
}

/** The failure of a disk that does not answer. */
export const HANGING = 'timeout'
/** Any failure of a database. */
export const STORE_FAILED = 'store'

/** The next step after a failure with this code. */
export function diskAdvice(failure: string): string {
  if (failure === STORE_FAILED)
    return 'check the database of state.store, the node catches up by itself'
  if (failure === HANGING) return 'check the disk or its mount, the node goes on once it answers'
  if (failure === 'ENOENT' || failure === 'ENOTDIR')
    return 'the file or its folder was deleted or unmounted; if the folder is missing, create or mount it, and the node writes all values again'
  return 'free some space or make it writable, the node tries again by itself'
}
