// Divides shard keys into groups. The keys of a group have one owner and share one lease, so their number costs nothing.
// All members must find the same group, so these functions never change.

import { hashOf } from './rendezvous.ts'

/** More groups would spread keys better over hundreds of members, and cost more renewals. */
export const GROUPS = 1024

/** `low` is that half of the key's hash. */
export const groupOfHash = (low: number): number => low & (GROUPS - 1)

export const groupOf = (key: string): number => groupOfHash(hashOf(key).low)

/** The text by which rendezvous hashing ranks the members for a group. */
export const placeOf = (group: number): string => String(group)
