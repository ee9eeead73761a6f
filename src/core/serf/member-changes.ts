// Updates Serf's view of the members when the member table changes, and reports the change as Serf
// does: a member that is gone after a leave intent has left, even if memberlist calls it dead.

import type { Change } from '../contract/io.ts'
import type { Parts } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'

/** Records a change of a member, and returns the change to report to the application. */
export function followChange(parts: Parts, change: Change, member: Member): Change {
  if (parts.config.application !== 'serf') return change
  const { members } = parts.serf
  if (change === 'join') {
    member.hasLeftSerf = false
    members.arrived(member.name, parts.now)
  }
  if (change !== 'failed' && change !== 'leave') return change
  members.departed(member.name)
  member.hasLeftSerf = members.statusOf(member.name) === 'left'
  return member.hasLeftSerf ? 'leave' : change
}
