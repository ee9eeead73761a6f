// The identity of a feed: a member, the generation of its process run, and a channel. Of a member's
// own keys, a node holds only the newest generation. Of its slots of shared keys, it holds a feed
// for each generation, because those slots stay valid after a restart.

import type { Actor } from './lattices/lattice.ts'

/** Keys that only their owner writes. */
export const OWN_CHANNEL = 0

/** The member's slots of shared keys. */
export const SHARED_CHANNEL = 1

export interface FeedId extends Actor {
  readonly channel: number
}

/** The key of a feed in the store: for own keys the member's name, else also the generation. */
export function feedKeyOf({ name, generation, channel }: FeedId): string {
  // Names of members contain no zero character.
  return channel === OWN_CHANNEL ? name : `${name}\u0000${generation}`
}

/** The channel of the feed with this key. */
export function channelOf(feedKey: string): number {
  return feedKey.includes('\u0000') ? SHARED_CHANNEL : OWN_CHANNEL
}
