// Doctor's checks of replicated state: clocks and size limits.

import { STATE_BYTES_HELD_MAX, STATE_KEYS_HELD_MAX } from '../../core/wire/state-limits.ts'
import type { Member } from '../../host/api/event-api.ts'
import { removalAdvice } from '../../host/base/removal-advice.ts'
import { countedFaults } from '../../host/reports/faults/fault-table.ts'
import { metricOf } from '../http/agent-side.ts'
import type { Finding } from '../http/shapes.ts'
import { pasted, plural, visibleList } from '../terminal/text.ts'
import { measuredText } from '../terminal/time.ts'
import { broken, note, warning } from './findings.ts'

export interface StateFacts {
  readonly metrics: Readonly<Record<string, number>>
  /** All rows of the member table, departed members included. */
  readonly members: readonly Pick<Member, 'name' | 'status'>[]
  /** Gone members that must return or be evicted before tombstones can be deleted. */
  readonly waitingFor: readonly string[]
}

/** If shared writes are this far ahead of the local clock, some clock is wrong. */
const AHEAD_MS_WORRYING = 5000
const FULL = 0.8

/** Returns nothing if there is no fault, since most clusters hold no state. */
export function checkState(facts: StateFacts): readonly Finding[] {
  const { metrics } = facts
  return [...clocks(metrics), ...room(metrics), ...waiting(facts)]
}

function clocks(metrics: StateFacts['metrics']): readonly Finding[] {
  const aheadMs = metricOf(metrics, 'state_clock_ahead_ms')
  const { fix } = countedFaults.clock
  const unheardBy = metricOf(metrics, 'state_unheard_by')
  if (unheardBy > 0) {
    const message = `${plural(unheardBy, 'member')} rejected writes of this agent: its clock is ahead of theirs`
    const next =
      'compare the output of date on both machines and synchronize the clock with NTP; the error of hearsay kv set has details'
    return [broken('clock', message, next)]
  }
  if (aheadMs < AHEAD_MS_WORRYING) return []
  const message = `the clock of shared writes is ${measuredText(aheadMs)} ahead of the clock of this machine`
  return [warning('clock', message, fix)]
}

function room(metrics: StateFacts['metrics']): readonly Finding[] {
  const { fix } = countedFaults.room
  const bytes = metricOf(metrics, 'state_bytes') / STATE_BYTES_HELD_MAX
  const keys = metricOf(metrics, 'state_keys') / STATE_KEYS_HELD_MAX
  const part = Math.max(bytes, keys)
  if (part < FULL) return []
  const what = bytes > keys ? 'bytes' : 'keys'
  return [
    note('room', `state uses ${Math.round(part * 100)} % of the ${what} that it may have`, fix),
  ]
}

/**
 * Reports tombstones that may wait forever. No member is evicted while as many are gone as are
 * present.
 */
function waiting({ metrics, members, waitingFor }: StateFacts): readonly Finding[] {
  const [first] = waitingFor
  if (first === undefined) return []
  const there = members.filter(({ status }) => status === 'alive' || status === 'suspect').length
  const isMost = metricOf(metrics, 'state_gone') >= there
  const names = new Set(members.map(({ name }) => name))
  const unknown = waitingFor.filter((name) => !names.has(name))
  if (!isMost && unknown.length === 0) return []
  const fix = `hearsay kv stats -o name lists all of them; ${removalAdvice([pasted(unknown[0] ?? first)])}`
  if (isMost) {
    const message = `majorities fail and tombstones are kept, because half of the members or more are absent: ${visibleList(waitingFor)}`
    return [warning('waiting', message, fix)]
  }
  const message = `tombstones are kept for absent members of which this one has no record: ${visibleList(unknown)}`
  return [note('waiting', message, fix)]
}
