// The list of everything that a long series of storms must contain: every fault, network event, status
// transition and member event, under the names that `event-counts.ts` counts.

import { faultNames, stateFaultNames } from './faults.ts'

const NETWORK = [
  'lost',
  'lostInBursts',
  'duplicated',
  'reordered',
  'bitsFlipped',
  'truncated',
  'spliced',
  'cut',
  'oversize',
  'clogged',
  'throttled',
  'throttledAway',
  'replayed',
  'sendsFailed',
  'dialsFailed',
  'namesFailed',
  'toldUnreachable',
  'synsRepeated',
  'refused',
  'dialsTimedOut',
  'resets',
  'cutMidStream',
  'stalled',
  'halfOpen',
] as const

/** Only strict mode goes from alive to dead without a suspicion, and storms do not use it. */
const TURNS = [
  'alive -> suspect by own',
  'alive -> suspect by packet',
  'alive -> suspect by push-pull',
  'alive -> suspect by check',
  'alive -> left by own',
  'alive -> left by packet',
  'alive -> left by push-pull',
  'alive -> alive by own',
  'alive -> alive by packet',
  'alive -> alive by push-pull',
  'alive -> alive by refute',
  'suspect -> alive by packet',
  'suspect -> alive by push-pull',
  'suspect -> dead by own',
  'suspect -> dead by packet',
  'suspect -> dead by check',
  'suspect -> left by packet',
  'dead -> alive by own',
  'dead -> alive by packet',
  'dead -> alive by push-pull',
  'dead -> reclaimed',
  'left -> reclaimed',
  'dead -> forgotten by forgotten',
  'left -> alive by packet',
  'left -> alive by push-pull',
  'left -> forgotten by forgotten',
  'unknown -> alive by packet',
  'unknown -> alive by push-pull',
] as const

const TOLD = ['join', 'rejoin', 'update', 'suspect', 'failed', 'leave', 'conflict'] as const

/** Counters and notices that show which parts of replicated state a series of storms has used. */
const STATE = [
  'told set',
  'told delete',
  'told expire',
  'state_segments_taken_total',
  'state_pulls_total',
  'state_pulls_failed_total',
  'state_chunks_sent_total',
  'state_generations_total',
  'state_whole_streams_taken_total',
  'state_withdrawals_total',
  'state_stalls_total',
  'rx_drop_state_owner_total',
  'rx_drop_state_outdated_total',
] as const

/**
 * Names that a series of storms must count at least once: `faults` and `turns` in a few hundred storms,
 * `state` in a few dozen storms with replicated state.
 */
export const mustOccur: Readonly<Record<'faults' | 'turns' | 'state', readonly string[]>> = {
  faults: [
    ...faultNames.map((name) => `fault ${name}`),
    ...NETWORK.map((what) => `network ${what}`),
    'refused table_full',
  ],
  state: [
    ...stateFaultNames.map((name) => `fault ${name}`),
    ...STATE.map((what) => `state ${what}`),
  ],
  turns: [...TURNS.map((turn) => `row ${turn}`), ...TOLD.map((what) => `told ${what}`)],
}

/** Never in storms with replicated state: large clock jumps (only small ones) and full tables. */
export const neverWithState: readonly string[] = ['fault wall', 'refused table_full']
