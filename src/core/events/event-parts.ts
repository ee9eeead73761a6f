// The context of the steps of events: the kernel's port, and the log.

import type { Port } from '../kernel/port/parts.ts'
import type { EventLog } from './log/events.ts'
export interface EventParts extends Port {
  readonly events: EventLog
}
