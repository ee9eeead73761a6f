// Decides how long a call waits for late seats, before this node asks the store to let its half go on without them.

import type { Millis } from '../../../core/index.ts'
import { isYoung, type SeatParts } from './next-seats.ts'
import type { Seat, Term } from './term.ts'

/** The usual wait. A shorter block of a partner then changes no term. */
const TIE_AFTER_MS = 400
/** A new replica is often busy, and needs its vote when a deployment removes the old network. */
const TIE_AFTER_MS_MAX = 1500
/** A late seat that may belong to a script gets only this time, and any seat gets at least as much. */
const TIE_AFTER_MS_MIN = 100
/** A claim gives late seats this share of its time, so that a short lease outlasts the tie. */
const TIE_AFTER_SHARE = 1 / 5

/** The wait without regard to a claim. A young seat that the seeds list may replace this older one. */
export function tieAfterMs(parts: SeatParts, term: Term): Millis {
  const isSuccessor = ({ name, listedBy }: Seat) =>
    listedBy !== undefined && isYoung(parts, term, name)
  const mayBeReplaced = term.seats.some(isSuccessor) && !isYoung(parts, term, parts.host.selfName)
  return mayBeReplaced ? TIE_AFTER_MS_MAX : TIE_AFTER_MS
}

/** The claim of the call ends at `untilMs`. */
export function patienceMs(parts: SeatParts, term: Term, untilMs: Millis): Millis {
  const { clock, paths } = parts.host
  const mayBeScript = ({ name, listedBy }: Seat) =>
    listedBy === undefined && paths.isLate(name) && isYoung(parts, term, name)
  const shareMs = term.seats.some(mayBeScript) ? 0 : (untilMs - clock.now()) * TIE_AFTER_SHARE
  return Math.max(TIE_AFTER_MS_MIN, Math.min(tieAfterMs(parts, term), shareMs))
}
