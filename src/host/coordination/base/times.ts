// The durations that the parts of coordination have in common.

/** A member that does not answer in this time counts as silent. */
export const ASK_MS = 2000
/** The time in which gossip usually reaches all members. */
export const GOSSIP_MS = 1000
/** Members that start together know each other this long after they have met the first one. */
export const SETTLE_MS = 2000
/** The pause between two votes doubles between these times. No other question waits longer for its repeat. */
export const PAUSE_MS_MIN = 4
export const PAUSE_MS_MAX = 1000
/** The default lease. */
export const LEASE_MS = 30_000
/** A run renews its claim after this share of its lease, or of the default lease if that is shorter. */
export const RENEW_SHARE = 1 / 3
