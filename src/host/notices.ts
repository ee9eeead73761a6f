// Passes each notice of the core to the parts of the node that it concerns.

import type { Notice } from '../core/index.ts'
import type { Assembly } from './assembly.ts'
import type { MemberChange } from './base/part.ts'
import { TRACE_EVENT } from './base/trace-event.ts'
import { memberEvent } from './messaging/events/node-events.ts'

/** The event names are constants, because V8 would have to hash a concatenated name again for each event. */
const EVENT_OF = {
  join: 'member-join',
  update: 'member-update',
  suspect: 'member-suspect',
  failed: 'member-failed',
  leave: 'member-leave',
  forget: 'member-forget',
} as const

export function passNotice(to: Assembly, notice: Notice): void {
  switch (notice.kind) {
    case 'done':
      return to.commands.done(notice.id, notice.outcome)
    case 'member':
      for (const part of to.inOrder) part.memberChanged?.(notice)
      emitMemberEvents(to, notice)
      break
    case 'marks':
      to.messenger.memberChanged({ change: 'update', member: notice.member })
      to.storageMemberSeen(notice.member)
      return to.coordination.marksChanged(notice.member)
    case 'obstacle':
      return to.readiness.obstacleChanged(notice.obstacle)
    case 'event':
      if (notice.event.name !== TRACE_EVENT) to.separation.noteHistory()
      to.coordination.hear(notice)
      return to.messenger.early.pass(() =>
        afterWrites(to, notice, () => to.broadcasting.hear(notice)),
      )
    case 'topic-event':
      return afterWrites(to, notice, () => to.messenger.topics.hear(notice))
    case 'topic-events-missed':
      to.separation.noteHistory()
      return to.messenger.topics.hear(notice)
    case 'events-missed':
      return to.hub.emit({ kind: 'gap', atMs: to.reader.unixMs(), missed: notice.missed })
    case 'keys':
      to.storage.keysChanged?.(notice.keys)
      return to.hub.emitKeys(notice.keys)
    case 'message':
      return to.messenger.early.pass(() =>
        to.hub.emitMessage(notice.payload, notice.from.toString(), notice.member),
      )
    case 'link':
      return to.links.accept(notice)
    case 'tunnel':
      return to.tunnels.accept(notice)
    case 'ping-missed':
      return to.tunnels.pingMissed(notice.name)
    case 'seeds-wanted':
      return to.joining.run()
    case 'conflict':
      return to.memberLog.conflict(notice)
    case 'log':
      return to.logger[notice.level](notice.fields, notice.message)
    case 'state':
    case 'shared':
      return to.state.hear(notice)
    case 'clock-skew':
    case 'state-silent':
    case 'evicted':
    case 'resync':
      return to.hub.emit({ ...notice, atMs: to.reader.unixMs() })
    case 'replica':
    case 'dropped':
    case 'transition':
      // Only the checkers of the simulator ask for these.
      break
  }
}

function afterWrites(
  { messenger }: Assembly,
  notice: Extract<Notice, { kind: 'event' | 'topic-event' }>,
  pass: () => void,
): void {
  const { author, from, marks } = notice
  // The messages of topics stay behind those of an earlier process, since a subscriber takes each new run for the present one.
  const run = notice.kind === 'event' ? notice.run : undefined
  if (author === undefined) pass()
  else messenger.writes.passEvent({ author, run, marks, from, pass })
}

/** The application can listen only once `createNode` has resolved, so it then gets the joins that it has missed. */
export async function repeatJoins({ hub, machine, reader, readiness, selfName }: Assembly) {
  await readiness.wait({}, 'ready')
  const earlier = new Set(machine.memberViews().map(({ name }) => name))
  await readiness.beforeNextAnswer()
  if (!hub.wants('member-join')) return
  for (const member of reader.members({})) {
    const isLiving = member.status === 'alive' || member.status === 'suspect'
    if (isLiving && earlier.has(member.name) && member.name !== selfName)
      hub.emitUnlogged({ kind: 'member-join', atMs: reader.unixMs(), member, rejoin: false })
  }
}

function emitMemberEvents({ hub, reader }: Assembly, notice: MemberChange): void {
  const why = () => reader.explain(notice.member, notice.evidence)
  if (hub.wants(EVENT_OF[notice.change])) {
    hub.emit(memberEvent(notice, reader.snapshot(notice.member), reader.unixMs(), why))
  }
  if (notice.change !== 'update' || notice.evidence.length === 0) return
  if (!hub.wants('member-refuted')) return
  const member = reader.snapshot(notice.member)
  hub.emit({ kind: 'member-refuted', atMs: reader.unixMs(), member, why: why() })
}
