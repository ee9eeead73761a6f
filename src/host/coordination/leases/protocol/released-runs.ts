// Frees the keys of a leaving node whose releases may not have arrived over TCP. The node names its last
// released runs in events, which gossip carries over UDP ahead of the leave.

import type { Commands } from '../../../base/async/commands.ts'
import { payloadBytes, payloadText } from '../../../base/payload.ts'
import { TRACE_EVENT } from '../../../base/trace-event.ts'

const PREFIX = 'released '
/** So many ids fit into a small event. */
const RUNS_PER_EVENT = 16

export function announceReleased(commands: Commands, runs: readonly string[]): void {
  for (let at = 0; at < runs.length; at += RUNS_PER_EVENT) {
    const payload = payloadBytes(PREFIX + runs.slice(at, at + RUNS_PER_EVENT).join(' '))
    // Members hide the events with this name from their applications.
    commands.tell({ kind: 'broadcast', name: TRACE_EVENT, payload, coalesce: false })
  }
}

/** The runs that an event names; undefined for any other event. */
export function readReleased(name: string, payload: Uint8Array): ReadonlySet<string> | undefined {
  const text = name === TRACE_EVENT ? payloadText(payload) : ''
  return text.startsWith(PREFIX) ? new Set(text.slice(PREFIX.length).split(' ')) : undefined
}
