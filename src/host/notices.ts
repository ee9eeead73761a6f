// Passes each notice of the core to the parts of the node that it concerns.

import type { Notice } from '../core/index.ts'
import type { Logger } from './api/node-api.ts'
import type { Commands } from './base/async/commands.ts'
import type { MemberChange, Part } from './base/part.ts'
import type { Coordination } from './coordination/coordination.ts'
import type { MemberLog } from './members/member-log.ts'
import type { Reader } from './members/member-reads.ts'
import type { Readiness } from './members/readiness.ts'
import type { Joining } from './members/seed-joiner.ts'
import type { Broadcasting } from './messaging/events/broadcasting.ts'
import type { Hub } from './messaging/events/hub.ts'
import { memberEvent } from './messaging/events/node-events.ts'
import type { Messenger } from './messaging/messenger.ts'
import type { Links } from './network/links/links.ts'
import type { TunnelTransport } from './network/tunnels/tunnel-transport.ts'
import type { StateOfNode } from './state/node-state.ts'

interface Receivers {
  readonly parts: readonly Part[]
  readonly broadcasting: Broadcasting
  readonly commands: Commands
  readonly coordination: Coordination
  readonly hub: Hub
  readonly joining: Joining
  readonly links: Links
  readonly logger: Logger
  readonly memberLog: MemberLog
  readonly messenger: Messenger
  readonly reader: Reader
  readonly readiness: Readiness
  readonly state: StateOfNode
  readonly tunnels: TunnelTransport
}

export function passNotice(to: Receivers, notice: Notice): void {
  switch (notice.kind) {
    case 'done':
      return to.commands.done(notice.id, notice.outcome)
    case 'member':
      for (const part of to.parts) part.memberChanged?.(notice)
      emitMemberEvents(to, notice)
      break
    case 'marks':
      to.messenger.memberChanged({ change: 'update', member: notice.member })
      return to.coordination.marksChanged(notice.member)
    case 'obstacle':
      return to.readiness.obstacleChanged(notice.obstacle)
    case 'event':
      to.coordination.hear(notice)
      return to.broadcasting.hear(notice)
    case 'topic-event':
    case 'topic-events-missed':
      return to.messenger.topics.hear(notice)
    case 'events-missed':
      return to.hub.emit({ kind: 'gap', atMs: to.reader.unixMs(), missed: notice.missed })
    case 'keys':
      return to.hub.emitKeys(notice.keys)
    case 'message':
      return to.hub.emitMessage(notice.payload, notice.from.toString(), notice.member)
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

function emitMemberEvents({ hub, reader }: Receivers, notice: MemberChange): void {
  const atMs = reader.unixMs()
  const why = () => reader.explain(notice.member, notice.evidence)
  if (hub.wants(`member-${notice.change}`)) {
    hub.emit(memberEvent(notice, reader.snapshot(notice.member), atMs, why))
  }
  if (notice.change !== 'update' || notice.evidence.length === 0) return
  if (!hub.wants('member-refuted')) return
  const member = reader.snapshot(notice.member)
  hub.emit({ kind: 'member-refuted', atMs, member, why: why() })
}
