// The difference from the last release that this one intends. It excuses a wait, never another result.

import type { Figures } from './figures.ts'
import type { Scenario } from './scenario.ts'

/** The wait of a refund for a silent owner, by docs/guarantees/rate-limits.md. */
const SILENT_OWNER_MS = 1500

/** With `tcpOnly`, a kill looks like silence. A refund then waits for the owner, where 0.11.0 counted elsewhere at once. */
export function withoutExpected({ event, network }: Scenario, figures: Figures): Figures {
  const name = 'refunded hit, longest ms'
  const isSilent = event === 'deployment without leave' && network === 'tcp only'
  if (isSilent && (figures.get(name) ?? 0) <= SILENT_OWNER_MS) figures.delete(name)
  return figures
}
