// Reports the last ends of a leaving node's runs, if they may not have arrived over TCP. They travel in events, which
// gossip carries over UDP ahead of the leave. Afterwards no member could ask the node, so a free key would stay taken
// until its lease ends, and a finished job could run again.

import type { Millis } from '../../../../core/index.ts'
import type { Commands } from '../../../base/async/commands.ts'
import type { Clock } from '../../../base/clock.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../../base/fields.ts'
import { payloadBytes, payloadText } from '../../../base/payload.ts'
import { TRACE_EVENT } from '../../../base/trace-event.ts'
import { readClaim, writeClaim } from './claim-messages.ts'
import type { Claim } from './claims.ts'

const PREFIX = 'ends '
/** So many ids fit into a small event. */
const RUNS_PER_EVENT = 16
/** Members keep an event for this time, so one that seems older comes from a clock that is behind. */
const AGE_MS_MAX = 600_000

export interface Ends {
  /** The runs that have released their key, or withdrawn their bid. */
  readonly freed: readonly string[]
  readonly finished: readonly Claim[]
  /** When they were sent, by the wall clocks. A key that ends by then was taken back. */
  readonly sentMs?: Millis
}

export function announceEnds(commands: Commands, clock: Clock, { freed, finished }: Ends): void {
  const announce = (ends: object) => {
    const payload = payloadBytes(PREFIX + JSON.stringify(ends))
    // Members hide the events with this name from their applications.
    commands.tell({ kind: 'broadcast', name: TRACE_EVENT, payload, coalesce: false })
  }
  const nowMs = clock.now()
  const sentMs = Math.floor(nowMs + clock.wallOffset())
  for (const claim of finished) announce({ finished: [writeClaim(claim, nowMs)], sentMs })
  for (let at = 0; at < freed.length; at += RUNS_PER_EVENT)
    announce({ freed: freed.slice(at, at + RUNS_PER_EVENT) })
}

/** The ends that an event names; undefined for any other event. */
export function readEnds(name: string, payload: Uint8Array, clock: Clock): Ends | undefined {
  const text = name === TRACE_EVENT ? payloadText(payload) : ''
  if (!text.startsWith(PREFIX)) return undefined
  try {
    const {
      freed = [],
      finished = [],
      sentMs = 0,
    } = fieldsOf(JSON.parse(text.slice(PREFIX.length)))
    // A repair can bring an event late, and must not keep its key taken for longer.
    const wallMs = numberOf(sentMs, 0, Number.MAX_SAFE_INTEGER)
    const ageMs = clock.now() + clock.wallOffset() - wallMs
    const thenMs = clock.now() - Math.min(Math.max(0, ageMs), AGE_MS_MAX)
    return {
      sentMs: thenMs,
      freed: listOf(freed, RUNS_PER_EVENT).map((run) => textOf(run)),
      finished: listOf(finished, 1).map((claim) => readClaim(claim, thenMs)),
    }
  } catch {
    return undefined
  }
}
