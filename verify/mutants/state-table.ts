// Defects of replicated state, one in each row as in table.ts. `npm run verify prove` must find the
// first ones, and storms with replicated state the others, which only they check. docs/state.md
// gives the reason for each rule.

import type { Mutant } from './mutant.ts'

const REPLICA = 'state/replica.ts'

export const stateMutants: readonly Mutant[] = [
  {
    name: 'above-gaps-unsent',
    defect: 'gives nothing of what it holds above a gap',
    aim: 'lost',
    patches: [
      {
        file: REPLICA,
        find: 'for (const entry of this.#order.above(after)) {',
        replace:
          'for (const entry of this.#order.above(after)) {\n      if (least === 0 && entry.version > this.#base) break',
      },
    ],
    seed: 24,
  },
  {
    name: 'delta-cut-short',
    defect: 'gives as much of a delta as fits and calls it all',
    aim: 'lost',
    patches: [
      {
        file: REPLICA,
        find: 'if (!isLast) return undefined',
        replace: 'if (!isLast && base < 0) return undefined',
      },
    ],
    seed: 2,
  },
  {
    name: 'whole-by-halves',
    defect: 'takes a whole feed and keeps keys that are not in it',
    aim: 'resurrection',
    patches: [
      {
        file: REPLICA,
        find: 'if (version > upTo || named.has(key)) continue',
        replace: 'if (version > 0 || named.has(key)) continue',
      },
    ],
    seed: 63,
  },
  {
    name: 'old-copies-taken',
    defect: 'takes what is at or below its base',
    aim: 'resurrection',
    patches: [
      {
        file: REPLICA,
        find: 'if (entry.version > this.#base) hasGrown',
        replace: 'if (entry.version > 0) hasGrown',
      },
    ],
    seed: 107,
  },
  {
    name: 'delta-from-nothing',
    defect: 'claims that a delta with news is a whole feed',
    aim: 'lost',
    patches: [
      {
        file: 'state/own-feed.ts',
        find: 'const above = Math.max(replica.newestAt(this.#sentVersion), gcVersion)',
        replace: 'const above = 0',
      },
    ],
    seed: 1,
  },
  {
    name: 'dead-forgotten',
    defect: 'forgets the keys of a member when it is declared dead',
    aim: 'I4',
    by: 'storms of state',
    patches: [
      {
        file: 'replication/service.ts',
        find: "if (change !== 'suspect') reactToMember(parts, change, member)",
        replace: "if (change === 'failed') dropOwnKeys(parts, member.name)",
      },
      {
        file: 'replication/unknown-members.ts',
        find: 'if (feed === undefined || isKnown(parts, name)) return',
        replace: 'if (feed === undefined) return',
      },
    ],
    seed: 1,
  },
  {
    name: 'disk-unread',
    defect: 'comes back without the keys that are on its disk',
    aim: 'I4',
    by: 'storms of state',
    patches: [
      {
        file: 'replication/generations.ts',
        find: 'const former = state.disk?.formerKeys(at) ?? []',
        replace: 'const former = state.disk?.formerKeys(at).slice(1e9) ?? []',
      },
    ],
    seed: 2,
  },
  {
    name: 'others-counted-twice',
    defect: 'counts rows of other writers as its own as well',
    aim: 'I7',
    by: 'storms of state',
    patches: [
      {
        file: 'state/lattices/counter.ts',
        find: 'const known = rowIn(joined, actor)',
        replace:
          'const known = { ...rowIn(joined, actor) }\n  for (const row of tableOf(joined)) if (row.name !== actor.name || row.generation !== actor.generation) known.up += row.up',
      },
    ],
    seed: 34,
  },
  {
    name: 'half-a-majority',
    defect: 'takes half of all for most of them',
    aim: 'I11',
    by: 'storms of state',
    patches: [
      {
        file: 'majority/majority.ts',
        find: 'return Math.floor(size / 2) + 1',
        replace: 'return Math.ceil(size / 2)',
      },
    ],
    seed: 1,
  },
  {
    name: 'differences-overlooked',
    defect: 'takes any answer to a comparison for a sign that both hold the same',
    aim: 'I11',
    by: 'storms of state',
    patches: [
      {
        file: 'replication/catching-up.ts',
        find: 'const isEqual = equalMask === ALL_SIXTEENTHS',
        replace: 'const isEqual = equalMask <= ALL_SIXTEENTHS',
      },
    ],
    seed: 8,
  },
  {
    name: 'tombstones-for-ever',
    defect: 'never forgets what is deleted',
    aim: 'I9',
    by: 'storms of state',
    patches: [
      {
        file: 'state/own-feed.ts',
        find: 'return replica.collect(gcVersion)',
        replace: 'return gcVersion < 0 && replica.collect(gcVersion)',
      },
    ],
    seed: 3,
  },
  {
    name: 'added-unread',
    defect: 'comes back without what is on its disk of shared maps',
    aim: 'lost',
    patches: [
      {
        file: 'replication/disk-records.ts',
        find: 'for (const feed of feeds) restoreShared',
        replace: 'for (const feed of feeds.slice(1)) restoreShared',
      },
    ],
    seed: 2,
  },
  {
    name: 'generation-reused',
    defect: 'gives a run the generation of the one before',
    aim: 'regression',
    patches: [
      {
        file: 'disk/contents.ts',
        find: 'this.#generation = Math.max(this.#generation + 1, now)',
        replace: 'this.#generation = Math.max(1, this.#generation)',
      },
    ],
    seed: 2,
  },
  {
    name: 'clock-of-its-own',
    defect: 'stamps what it writes by its own clock, whatever it has read',
    aim: 'lost',
    patches: [
      {
        file: 'state/lattices/clock.ts',
        find: 'if (compareStamps(stamp, this.last) > 0) this.last = stamp',
        replace: 'if (stamp.ms < 0) this.last = stamp',
      },
    ],
    seed: 23,
  },
  {
    name: 'least-is-greatest',
    defect: 'joins two offers to the lesser where the greater counts',
    aim: 'divergence',
    patches: [
      {
        file: 'state/lattices/extremes.ts',
        find: "export const max = extreme('max', (one, other) => one >= other)",
        replace: "export const max = extreme('max', (one, other) => one <= other)",
      },
    ],
    seed: 8,
  },
  {
    name: 'removal-wins',
    defect: 'removes an element for all who add it, whether it saw them or not',
    aim: 'divergence',
    patches: [
      {
        file: 'state/lattices/element.ts',
        find: 'return totalsOf(bytes).adds > 0',
        replace: 'return tableOf(bytes).every(isAdd) && totalsOf(bytes).adds > 0',
      },
    ],
    seed: 13,
  },
  {
    name: 'leases-outlast',
    defect: 'shows the leases of ended runs',
    aim: 'I1',
    by: 'storms of state',
    patches: [
      {
        file: 'replication/leases.ts',
        find: "if (isRunOver(parts, run)) return 'restarted'",
        replace: '',
      },
    ],
    seed: 31,
  },
  {
    name: 'leases-never-back',
    defect: 'keeps the leases of a returned member hidden, although it is the same run',
    aim: 'I1',
    by: 'storms of state',
    patches: [
      {
        file: 'replication/leases.ts',
        find: 'if (hidden === undefined || hasCaughtUp(parts, run)) return undefined',
        replace: 'if (hidden === undefined) return undefined',
      },
    ],
    seed: 49,
  },
  {
    name: 'forgotten-by-one',
    defect: 'forgets tombstones that other members do not hold yet',
    aim: 'resurrection',
    patches: [
      {
        file: 'replication/tombstone-gc.ts',
        find: 'isPressed ? Math.max(now - PRESSED_MS, state.agreedMs) : state.agreedMs',
        replace: 'isPressed ? state.agreedMs : now - 1',
      },
    ],
    seed: 987,
  },
  {
    name: 'behind-unnoticed',
    defect: 'takes a feed in which others have forgotten deletions for complete',
    aim: 'resurrection',
    patches: [
      {
        file: 'replication/deltas.ts',
        find: 'if (delta.gcVersion <= base) return { ...delta, whole: false }',
        replace: 'if (base >= 0) return { ...delta, whole: false }',
      },
    ],
    seed: 345,
  },
  {
    name: 'exchange-drops-nothing',
    defect: 'keeps what the other member has seen and no longer holds',
    aim: 'resurrection',
    patches: [
      {
        file: 'replication/full-sync.ts',
        find: 'for (const [key, held] of needless) forgetSlots(parts, key, held)',
        replace:
          'for (const [key, held] of needless) if (held.length === 0) forgetSlots(parts, key, held)',
      },
    ],
    seed: 85,
  },
  {
    name: 'checksums-unread',
    defect: 'ignores members that have seen the same and read something else',
    aim: 'divergence',
    patches: [
      {
        file: 'replication/checksums.ts',
        find: 'if (state.repairs.spend(now)) startFullSync(parts, member)',
        replace: 'if (state.repairs.spend(now)) return',
      },
    ],
    seed: 85,
  },
  {
    name: 'each-drops-another',
    defect: 'forgets both of two slots that say the same',
    aim: 'lost',
    patches: [
      {
        file: 'replication/tombstone-gc.ts',
        find: '(other > key || !rules.covers(bytes, theirs))',
        replace: '(other > key || rules.covers(theirs, bytes))',
      },
    ],
    seed: 5,
  },
  {
    name: 'values-kept-with-deletions',
    defect: 'keeps values of a slot that a later one of the same writer lacks',
    aim: 'resurrection',
    patches: [
      {
        file: 'replication/deltas.ts',
        find: 'const deletions = deletionsIn(row.lattice, older.value)',
        replace: 'const deletions = deletionsIn(row.lattice, older.value) ?? older.value',
      },
    ],
    seed: 1911,
  },
  {
    name: 'minority-forgets',
    defect: 'lets the smaller side of a partition count itself as the whole cluster',
    aim: 'lost',
    patches: [
      {
        file: 'majority/counted-members.ts',
        find: 'const isLargerSide = 2 * living > Math.min(this.#size, this.#lastingSize)',
        replace: 'const isLargerSide = living > 0',
      },
    ],
    seed: 12,
  },
  {
    name: 'empty-feeds-dropped',
    defect: 'drops an empty feed at once, and so the record that its writes are deleted',
    aim: 'resurrection',
    patches: [
      {
        file: 'replication/empty-feeds.ts',
        find: 'today(parts) - day > KEPT_DAYS',
        replace: 'today(parts) >= day',
      },
    ],
    seed: 190,
  },
]
