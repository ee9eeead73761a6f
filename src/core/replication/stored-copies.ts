// Gives the host all shared feeds for a new state file, and merges those that other processes have stored.
//
// A stored file is the state of a member at the end of a step. So it is merged like a full sync with that member
// (full-sync.ts): this node takes what it has not seen, and drops what the file has seen and no longer holds.

import type { Command, CommandId } from '../contract/io.ts'
import type { KeptCopy } from '../disk/contents.ts'
import { done } from '../kernel/port/parts.ts'
import { WHOLE_SPACE } from '../state/feed-hash.ts'
import { SHARED_CHANNEL } from '../state/feed-id.ts'
import { Inventory } from '../state/inventory.ts'
import { NO_RANGE } from './deltas.ts'
import { keptEntry } from './disk-progress.ts'
import { admitStored, deltaFromDisk } from './disk-records.ts'
import { isExpiredFeed } from './empty-feeds.ts'
import { mergeInventory } from './full-sync.ts'
import { replaceFormerFeed } from './generations.ts'
import { dateRestoredLeases } from './lease-ages.ts'
import type { Group } from './replication-state.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'
import { expectSync } from './tasks.ts'

type Absorb = Extract<Command, { kind: 'state-absorb' }>

export function copiesOf({ state }: StateFacts<'held'>): readonly KeptCopy[] {
  const feeds = state.store.feedsIn(WHOLE_SPACE).filter(({ channel }) => channel === SHARED_CHANNEL)
  return feeds.map(({ name, generation, channel, emptyDay, replica }) => ({
    ...{ name, generation, channel, emptyDay },
    base: replica.base,
    gcFloor: replica.gcVersion,
    entries: Array.from(replica.above(0), (entry) => keptEntry(entry, 0)),
  }))
}

/** The outcome says whether this node now has all that the file had. */
export function absorb(
  parts: LocalParts<Exclude<Group, 'ring'>>,
  { copies }: Absorb,
  id: CommandId,
): void {
  const { config, state } = parts
  const inventory = new Inventory()
  let isWhole = true
  for (const delta of copies.map(deltaFromDisk)) {
    const isOurs = delta.name === config.name
    inventory.add(delta)
    if (isOurs && delta.generation === state.shared?.feed.generation) continue
    const seen = state.store.seen(delta.name, delta.generation)
    const entries = delta.entries.filter(({ version }) => version > seen)
    if (entries.length > 0 && !isExpiredFeed(parts, delta))
      isWhole = admitStored(parts, { ...delta, ...NO_RANGE, entries }) !== undefined && isWhole
  }
  isWhole &&= mergeInventory(parts, inventory, Number.POSITIVE_INFINITY)
  const former = copies.filter(({ name }) => name === config.name).at(-1)
  if (former !== undefined) replaceFormerFeed(parts, former, former.base)
  dateRestoredLeases(parts)
  expectSync(parts)
  done(parts, id, { kind: 'absorbed', isWhole })
}
