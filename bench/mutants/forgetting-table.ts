// Defects that keep slots in memory for ever, or forget them too early. The `aim` of each row is the test
// file that must fail.

import type { TestedRow } from './mutant.ts'

export const forgettingRows: readonly TestedRow[] = [
  {
    name: 'busy-keys-kept',
    defect: 'keeps the slots of ended runs in a key that changes all the time',
    aim: 'stories/state/busy-keys',
    file: 'replication/forgetting.ts',
    find: 'if (completed !== undefined) forgetInBusyKeys(parts, completed)',
    replace: 'if (completed?.atMs === -1) forgetInBusyKeys(parts, completed)',
  },
  {
    name: 'covered-too-early',
    defect: 'forgets a slot of a busy key before all members hold what covers it',
    aim: 'stories/state/busy-keys',
    file: 'replication/forgetting.ts',
    find: 'covered.has(one) &&',
    replace: 'covered.size >= 0 &&',
  },
  {
    name: 'old-leases-renewed',
    defect: 'judges the leases of an earlier run again with each write',
    aim: 'stories/state/busy-keys',
    file: 'replication/leases.ts',
    find: " && run.hidden !== 'restarted')",
    replace: ')',
  },
  {
    name: 'late-leases-kept',
    defect: 'keeps leases that arrive after the end of their run',
    aim: 'stories/state/busy-keys',
    file: 'replication/reactions.ts',
    find: 'if (isEndedLease(parts, row))',
    replace: 'if (parts.now < 0 && isEndedLease(parts, row))',
  },
  {
    name: 'expired-keys-kept',
    defect: 'keeps expired keys of others until another member writes',
    aim: 'stories/state/expired',
    file: 'replication/forgetting.ts',
    find: 'Math.max(clockMs, state.receivedStampMs)',
    replace: 'Math.min(clockMs, state.receivedStampMs)',
  },
  {
    name: 'expired-kept-alone',
    defect: 'keeps expired keys while it is the only member',
    aim: 'stories/state/expired',
    file: 'replication/forgetting.ts',
    find: 'state.counted.size > 1 ?',
    replace: 'state.counted.size > 0 ?',
  },
  {
    name: 'own-clock-decides',
    defect: 'forgets expired keys of others by its own clock alone',
    aim: 'stories/state/expired',
    file: 'replication/forgetting.ts',
    find: 'state.counted.size > 1 ?',
    replace: 'state.counted.size < 0 ?',
  },
]
