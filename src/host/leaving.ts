// The steps of `leave()`, all within one time limit. The node finishes the work that it has begun,
// announces its leave, and then answers the requests that came before the others knew.
//
// Invariant: each wait before the announcement takes at most half of the time that is left. So work
// that never ends cannot prevent the announcement. Members send requests until they receive it, so a
// busy node never becomes idle before that. The first drain therefore awaits only the handlers that
// began before `leave()`, and a second one follows the announcement.

import type { Millis, Reads } from '../core/index.ts'
import type { Logger } from './api/node-api.ts'
import type { Unfinished } from './api/waiting-api.ts'
import type { Commands } from './async/commands.ts'
import { pause, waitAtMost } from './async/waiting.ts'
import type { Clock } from './base/clock.ts'
import type { Coordination } from './coordination.ts'
import type { Broadcasting } from './events/broadcasting.ts'
import type { Messenger } from './messenger.ts'

/** Work is counted at this interval, which costs calls nothing while the node is not leaving. */
const POLL_MS = 5
/** How long subscribers get to confirm that this node has stopped publishing. */
const FINISH_MS = 200
/** How long the last packets may wait for their TCP connections. */
const TUNNELS_MS = 500
/** An event reaches its listeners after so many turns. */
const EVENT_TURNS = 3

export interface LeavingParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly commands: Commands
  readonly messenger: Messenger
  /** Aborts when the node is closed. */
  readonly signal: AbortSignal
  /** Whether writes, events or calls wait for the join. */
  readonly needsJoin: () => boolean
  readonly joining: { readonly lateText: string; stop(): void }
  readonly coordination: Coordination
  readonly broadcasting: Broadcasting
  readonly machine: Reads
  /** Drains all parts, and counts the work that they have left. */
  readonly drain: () => Unfinished
  /** Returns a test of whether the packets that were sent by TCP have arrived. */
  readonly endTunnels: () => () => boolean
}

/** Resolves with the work that is left when the node may close; undefined if there is none. */
export async function leaveCluster(
  parts: LeavingParts,
  timeoutMs: Millis,
): Promise<Unfinished | undefined> {
  const { clock, commands, coordination, messenger, signal } = parts
  const endMs = clock.now() + timeoutMs
  const leftMs = () => Math.max(0, Math.floor(endMs - clock.now()))
  const earlier = messenger.requests.leave()
  if (parts.needsJoin()) await finishJoin(parts, leftMs() / 2)
  parts.joining.stop()
  if (coordination.ownership.leave()) await listenersCalled(clock)
  if (coordination.leave()) await coordination.finish(leftMs() / 2)
  // A busy node always has handlers at work until the others know that it leaves.
  const isDrained = () => isNone({ ...parts.drain(), handlers: earlier.working })
  if (!isDrained()) await poll(parts, leftMs() / 2, isDrained)
  const prepared = messenger.topics.prepareLeave()
  if (prepared.length > 0)
    await waitAtMost(clock, { timeoutMs: leftMs() / 4, signal }, Promise.all(prepared))
  // The core keeps its time limit. If it does not, this one ends the wait.
  const waiting = { timeoutMs: leftMs() + 1000 }
  await commands.outcome({ kind: 'leave', timeoutMs: leftMs() }, waiting).catch(() => {})
  // A job that ends in this time can still free its key.
  await poll(parts, leftMs() - 2 * FINISH_MS, () => coordination.runningJobs === 0)
  const isIdle = () => isNone(parts.drain()) && coordination.tables.unplaced === 0
  // Work that never ends must not take the time of the subscribers, or they would report a gap.
  await poll(parts, leftMs() - Math.min(FINISH_MS, leftMs() / 2), isIdle)
  if (signal.aborted) return undefined
  await waitAtMost(clock, { timeoutMs: Math.min(FINISH_MS, leftMs()) }, messenger.finish())
  await poll(parts, Math.min(FINISH_MS, leftMs()), isIdle)
  await poll(parts, Math.min(TUNNELS_MS, leftMs()), parts.endTunnels())
  return signal.aborted ? undefined : report(parts, timeoutMs)
}

async function finishJoin(parts: LeavingParts, timeoutMs: Millis): Promise<void> {
  await poll(parts, timeoutMs, () => !parts.needsJoin())
  if (parts.signal.aborted || !parts.needsJoin()) return
  const text =
    'this node leaves before it has joined, so no other member has its writes and events; check the option join'
  parts.logger.warn({ why: parts.joining.lateText }, text)
}

/** Lets the application pass on the data of the keys that this node owned. */
async function listenersCalled(clock: Clock): Promise<void> {
  for (let turn = 0; turn < EVENT_TURNS; turn++)
    await new Promise<void>((resolve) => clock.soon(resolve))
}

async function poll(
  { clock, signal }: LeavingParts,
  timeoutMs: Millis,
  isDone: () => boolean,
): Promise<void> {
  const endMs = clock.now() + timeoutMs
  while (!signal.aborted && !isDone() && clock.now() < endMs) {
    await pause(clock, Math.min(POLL_MS, endMs - clock.now()), signal)
  }
}

function isNone(unfinished: Unfinished): boolean {
  return Object.values(unfinished).every((number) => number === 0)
}

function report(parts: LeavingParts, timeoutMs: Millis): Unfinished | undefined {
  const writes = parts.machine.unconfirmedWrites ?? 0
  const unfinished = {
    ...parts.messenger.drain(),
    ...parts.coordination.unfinished(),
    events: parts.broadcasting.drain().events + (parts.machine.unsent ?? 0),
    ...(writes > 0 && { writes }),
  }
  if (isNone(unfinished)) return undefined
  const text =
    'this node leaves with unfinished work; stop new work before leave(), or raise leaveTimeoutMs'
  parts.logger.warn({ ...unfinished, timeoutMs }, text)
  return unfinished
}
