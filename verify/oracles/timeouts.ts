// Timeouts and limits of memberlist for a number of members, by the core's own formulas: the length
// of a suspicion (Lifeguard §4.2), the transmit limit, and the interval of push/pulls.

import {
  confirmationsNeeded,
  pushPullIntervalMs,
  suspicionLengthMs,
  suspicionMinMs,
  transmitLimit,
} from '#internal/core'

/** The settings in the formulas; the defaults are memberlist's for a local network. */
export interface TimeoutSettings {
  readonly suspicionMult?: number
  readonly suspicionMaxTimeoutMult?: number
  readonly probeIntervalMs?: number
  readonly retransmitMult?: number
}

/** Limits that follow from the size of a cluster. */
export interface Timeouts {
  readonly suspicionMinMs: number
  readonly suspicionMaxMs: number
  /** Number of further accusers that reduce a suspicion to its shortest length. */
  readonly confirmations: number
  /** Length of a suspicion after 0, 1, … confirmations, in ms. */
  readonly suspicionMs: readonly number[]
  readonly transmitLimit: number
  /** Factor by which the interval of push/pulls exceeds the configured one. */
  readonly pushPullScale: number
}

/** Calculates all timeouts for a number of members, 1 or more. */
export function timeoutsOf(members: number, settings: TimeoutSettings = {}): Timeouts {
  const { suspicionMult = 4, suspicionMaxTimeoutMult = 6 } = settings
  const { probeIntervalMs = 1000, retransmitMult = 4 } = settings
  const minMs = suspicionMinMs(suspicionMult, members, probeIntervalMs)
  const maxMs = minMs * suspicionMaxTimeoutMult
  const confirmations = confirmationsNeeded(suspicionMult, members)
  return {
    suspicionMinMs: minMs,
    suspicionMaxMs: maxMs,
    confirmations,
    suspicionMs: Array.from({ length: confirmations + 1 }, (_, confirmed) =>
      suspicionLengthMs(confirmed, confirmations, minMs, maxMs),
    ),
    transmitLimit: transmitLimit(retransmitMult, members),
    pushPullScale: pushPullIntervalMs(1, members),
  }
}
