// Exchanges recent user events in Serf's part of a push/pull, for members that gossip has missed
// and for agents that join with `-replay`.

import { takeEvent } from '../events/user-events.ts'
import type { Parts } from '../kernel/port/parts.ts'
import { encodeSerfMessage, type SerfEventSlot, type SerfState } from '../wire/serf-messages.ts'

/** The number of Lamport times that Serf remembers. */
const TIMES = 512n
/** The most bytes of names and payloads in one push/pull. The latest events come first. */
const BYTES_MAX = 32_768

/** Our recent events, the latest first. */
export function pastEvents({ events }: Parts): readonly SerfEventSlot[] {
  const slots: SerfEventSlot[] = []
  const { time } = events.clock
  let room = BYTES_MAX
  for (let ltime = time - 1n; ltime > 0n && ltime >= time - TIMES; ltime--) {
    const held = events.at(ltime).map(({ name, payload }) => ({ name, payload }))
    for (const { name, payload } of held) room -= name.length + payload.length
    if (room < 0) break
    if (held.length > 0) slots.push({ ltime, events: held })
  }
  return slots
}

/**
 * Takes the events of the member `from` that we have missed. Events from before our first push/pull
 * are ignored, because they happened before we joined.
 */
export function takePastEvents(parts: Parts, state: SerfState, from: string): void {
  parts.serf.eventsFrom ??= state.eventLtime
  for (const slot of state.events) {
    if (slot === undefined || slot.ltime < parts.serf.eventsFrom) continue
    for (const { name, payload } of slot.events) {
      const event = { kind: 'event', ltime: slot.ltime, name, payload, coalesce: false } as const
      takeEvent(parts, event, { bytes: encodeSerfMessage(event), from, isPassedOn: false })
    }
  }
}
