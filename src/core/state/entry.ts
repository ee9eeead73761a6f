// An entry of a feed: one key with its latest value, or a tombstone.

import { EMPTY } from '../base/bytes.ts'
import type { EntryKind, StateEntry } from '../wire/state-parts.ts'

/** Only the replica that holds an entry changes it. */
export interface Entry {
  readonly key: string
  readonly version: number
  /** A deleted or expired key stays as a tombstone, so that older versions cannot return. */
  kind: EntryKind
  value: Uint8Array
  /** Machine time; Infinity if it never expires. */
  readonly expiresMs: number
  /** The machine time at which this node wrote or received it. */
  readonly arrivedMs: number
  /** Bytes of key and value. */
  sizeBytes: number
  /** False once the key is overwritten or forgotten. */
  isCurrent: boolean
}

/** An entry of a delta, as a replica applies it. */
export interface ReceivedEntry extends StateEntry {
  /** It adds deletions to the slot that is held, and replaces that slot even at the same version. */
  readonly isMerged?: boolean
}

/** A change of a key that readers see. */
export interface KeyChange {
  readonly kind: 'set' | 'delete' | 'expire'
  readonly key: string
  readonly version: number
  /** Empty unless set. */
  readonly value: Uint8Array
}

/** An entry as it is sent at `nowMs`, with its remaining time to live. */
export function wireEntry(entry: Entry, nowMs: number): StateEntry {
  const { key, version, kind, value, expiresMs } = entry
  if (expiresMs === Number.POSITIVE_INFINITY || kind !== 'set') {
    return { key, version, kind, value, ttlMs: undefined }
  }
  const ttlMs = expiresMs - nowMs
  if (ttlMs > 0) return { key, version, kind, value, ttlMs }
  return { key, version, kind: 'expired', value: EMPTY, ttlMs: undefined }
}
