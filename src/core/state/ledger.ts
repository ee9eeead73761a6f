// Reads the ledger entries of stored format 1. Each says that a member took over the feed of another.
// Opening a folder copies them, so files of format 2 and feeds may contain them too. Nothing depends on them.

import { readVarint } from '../base/varint.ts'
import { hashOfKey } from './feed-hash.ts'
import { feedKeyOf, SHARED_CHANNEL } from './feed-id.ts'
import { readActor } from './lattices/actors.ts'
import { readWhole } from './lattices/form.ts'
import type { Actor } from './lattices/index.ts'

/** A feed that another member took over. */
export interface LedgerEntry extends Actor {
  /** The version up to which it was taken over. */
  readonly upTo: number
  readonly atMs: number
}

/** Keys of shared maps begin with other letters. */
const LETTER = 'L'

export function isLedgerKey(key: string): boolean {
  return key.startsWith(LETTER)
}

function ledgerKeyOf({ name, generation }: LedgerEntry): string {
  const { high, low } = hashOfKey(feedKeyOf({ name, generation, channel: SHARED_CHANNEL }))
  return LETTER + [high, low].map((bits) => bits.toString(16).padStart(8, '0')).join('')
}

/** Decodes a ledger entry; undefined for invalid bytes, and for an entry under a wrong key. */
export function decodeLedger(key: string, bytes: Uint8Array): LedgerEntry | undefined {
  const entry = readWhole(bytes, (reader) => ({
    ...readActor(reader),
    upTo: readVarint(reader),
    atMs: readVarint(reader),
  }))
  return entry !== undefined && ledgerKeyOf(entry) === key ? entry : undefined
}
