// The finished job keys and the highest fencing token, as tables that outlast a full stop.

import type { Clock } from '../../../base/clock.ts'
import type { StoredRows } from '../../../state/storage/stored-rows.ts'
import { readCount } from '../../council/messages.ts'
import type { Tokens } from '../../council/tokens.ts'
import { CLAIM_MS_MAX, readClaim, writeClaim } from '../protocol/claim-messages.ts'
import type { Claim, Claims } from '../protocol/claims.ts'

export const CLAIM_TABLE = 'claim'
/** A token is stored when it has grown by a second of the clock, and the next start leaves that much out. */
const TOKEN_STEP = 1_000_000

export interface StoredClaimsParts {
  readonly clock: Clock
  readonly rows: StoredRows
  readonly claims: Claims
  readonly tokens: Tokens
  /** The table has keys that the seats may lack. */
  readonly onRestored: () => void
}

export function storeClaims({ claims, clock, onRestored, rows, tokens }: StoredClaimsParts): void {
  let version = claims.version
  claims.onFinished = rows.add<Claim>({
    name: CLAIM_TABLE,
    all: (nowMs) => claims.finished(nowMs),
    write: writeClaim,
    merge: (written, atMs) => claims.keep(readClaim(written, atMs), clock.now()),
    restored() {
      if (claims.version > version) onRestored()
      version = claims.version
    },
  })

  let stored = 0
  const rowOf = () => ({ key: '', untilMs: clock.now() + 12 * CLAIM_MS_MAX })
  const note = (token: number) => {
    if (token < stored + TOKEN_STEP) return
    stored = token
    changed(rowOf())
  }
  const changed = rows.add({
    name: 'token',
    all: () => (stored > 0 ? [rowOf()] : []),
    write: () => stored,
    merge(written) {
      const token = readCount(written)
      if (token > stored) changed(rowOf())
      stored = Math.max(stored, token)
    },
    // A running council knows the highest token, and tokens that run ahead of the clock should stay rare.
    resumeAfterFullStop: () => stored > 0 && tokens.raise(stored + TOKEN_STEP),
  })
  tokens.onRise = note
}
