// Describes the council for `doctor` and the metrics, whether or not a call waits for it.

import { NAMES_MAX } from '../../reports/activity/rows.ts'
import type { CouncilReport } from '../../reports/activity/sources.ts'
import type { Council } from './council.ts'
import { obstacleText } from './obstacle-text.ts'

export function reportOf({ state, term }: Council, allowsSplit: boolean): CouncilReport {
  const cause = state.obstacle
  // These end by themselves within seconds, and are part of ordinary starts.
  const isLasting = cause !== undefined && !['starting', 'leases', 'unchecked'].includes(cause.kind)
  return {
    seats: term?.seats.map(({ name }) => name) ?? [],
    allowsSplit,
    ...(isLasting && {
      obstacle: {
        cause: cause.kind,
        names: 'names' in cause ? cause.names.slice(0, NAMES_MAX) : [],
        text: obstacleText(cause),
      },
    }),
  }
}
