// The interface between a node and the disk for its state, and the advice when that disk fails.
// `node/` implements the interface.

import type { DiskJob, Durability, FileContents, Kept } from '../../core/index.ts'
import type { DiskDamage } from '../reports/activity/sources.ts'

export interface Disk {
  /**
   * Carries out one job; rejects if it is not certainly done. Never called while another one runs.
   */
  run(job: DiskJob): Promise<void>
  /** Releases the disk, so that another process may use it. */
  close(): Promise<void>
}

/** An opened disk, whose file already contains the start of a new generation. */
export interface OpenedDisk {
  readonly disk: Disk
  /** For messages. */
  readonly path: string
  readonly durability: Durability
  readonly kept: Kept
  readonly book: FileContents
  readonly fileBytes: number
  /** Present if the file from which this run started was damaged. */
  readonly damage?: DiskDamage | undefined
}

/** Says how much of a state file cannot be read. */
export function damageText({ lostBytes, fileBytes }: DiskDamage): string {
  const percent = Math.floor((100 * lostBytes) / fileBytes) || 'under 1'
  return `${lostBytes} of its ${fileBytes} bytes (${percent}%) cannot be read`
}

/** The failure of a disk that does not answer. */
export const HANGING = 'timeout'

/** The next step after a failure with this code. */
export function diskAdvice(failure: string): string {
  if (failure === HANGING) return 'check the disk or its mount, the node goes on once it answers'
  if (failure === 'ENOENT' || failure === 'ENOTDIR')
    return 'the file or its folder was deleted or unmounted; if the folder is missing, create or mount it, and the node writes all values again'
  return 'free some space or make it writable, the node tries again by itself'
}
