// Tells all members that two councils have become one. Only the side whose term yields can see that, and a member
// that has started during the split does not even know that there was one.

import type { Commands } from '../../base/async/commands.ts'
import { payloadBytes, payloadText } from '../../base/payload.ts'
import { TRACE_EVENT } from '../../base/trace-event.ts'

const TEXT = 'councils merged'

/** Members hide the events with this name from their applications. */
export function announceMerge(commands: Commands): void {
  const payload = payloadBytes(TEXT)
  commands.tell({ kind: 'broadcast', name: TRACE_EVENT, payload, coalesce: false })
}

export function isMerge(name: string, payload: Uint8Array): boolean {
  return name === TRACE_EVENT && payloadText(payload) === TEXT
}
