// The end of a process that calls `leave()`: its states, all within one time limit. Each state admits less
// than the one before, and lasts until the work that needs the rest is done.
//
//   state       no longer admits                 waits for
//   finishing   jobs, requests for any member    handlers, listeners and loops
//   stopping    (aborts all sections' signals)   jobs and sections
//   draining    locks                            the last sections, and queued messages
//   announcing  writes, events, relayed topics   the members to hold these, and to learn of the leave
//   flushing    `publish`                        answers, receipts and the last listeners
//
// Invariant: the first three states end before the time limit, so work that never ends cannot prevent
// the announcement. Members send requests by name until they receive it, so a busy node never becomes
// idle before that. Each wait for work therefore covers only what had begun when the wait began. And the
// wait for jobs and sections ends early enough for the last of these requests to get its answer.

import type { Config, Millis, Reads } from '../core/index.ts'
import type { Logger } from './api/node-api.ts'
import type { Unfinished } from './api/waiting-api.ts'
import type { Commands } from './base/async/commands.ts'
import { unconfirmed } from './base/async/effect-calls.ts'
import { OpenListeners } from './base/async/open-listeners.ts'
import { nextIteration, pause, waitAtMost } from './base/async/waiting.ts'
import type { Clock } from './base/clock.ts'
import type { Coordination } from './coordination/coordination.ts'
import type { LeaveLimits } from './coordination/leases/caller/held-leases.ts'
import type { Broadcasting } from './messaging/events/broadcasting.ts'
import type { Messenger } from './messaging/messenger.ts'
import type { Storage } from './state/storage/storage.ts'

/** Default of `leaveTimeoutMs`. */
export const LEAVE_TIMEOUT_MS = 5_000
/** Work is counted at this interval, which costs calls nothing while the node is not leaving. */
const POLL_MS = 5
/** The least time that is kept for the last two states, unless it is more than half of the limit. */
const ANNOUNCE_MS = 500
/** While work goes on, its writes are handed over and its time limit is read at this interval. */
const HAND_OVER_EVERY_MS = 100
/** Runs that go on after this share of the limit may outlast the leave. Most others have stopped at their signal. */
const OUTLASTING_SHARE = 0.25
/** How long subscribers get to confirm that this node has stopped publishing. */
const FINISH_MS = 200
/** How long the last packets may wait for their TCP connections. */
const TUNNELS_MS = 500
/** An event reaches its listeners after so many iterations of the event loop. */
const EVENT_ITERATIONS = 3

export interface LeavingParts {
  readonly clock: Clock
  readonly config: Config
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
  readonly storage: Pick<Storage, 'handOver'>
  /** Drains all parts, and counts the work that they have left. */
  readonly drain: () => Unfinished
  /** Returns a test of whether the packets that were sent by TCP have arrived. */
  readonly endTunnels: () => () => boolean
}

interface Leaving extends LeavingParts, LeaveLimits {
  /** Work that has begun can go on until this time. */
  readonly workEndMs: Millis
  /** Queues that do not move delay the announcement until this time. */
  readonly queuesEndMs: Millis
  readonly leftMs: () => Millis
  readonly listeners: OpenListeners
}

export interface Leftover {
  readonly unfinished: Unfinished
  /** Given if it includes data that no other member has. */
  readonly loss: Error | undefined
}

/** The waits of a state, in their order; undefined where there is nothing to wait for. */
type Waits = Generator<Promise<unknown> | undefined, void>

/** Resolves with the work that is left when the node may close; undefined if there is none. */
export async function leaveCluster(
  parts: LeavingParts,
  timeoutMs: Millis,
): Promise<Leftover | undefined> {
  const { clock, config, signal } = parts
  const endMs = clock.now() + timeoutMs
  const workEndMs = endMs - Math.min(timeoutMs / 2, Math.max(ANNOUNCE_MS, config.probeTimeoutMs))
  const queuesEndMs = endMs - timeoutMs / 2
  const lateHandlers = parts.messenger.activity.handlers.timeNext()
  const leaving: Leaving = {
    timeoutMs,
    workEndMs,
    queuesEndMs,
    runsEndMs: () => Math.max(queuesEndMs, workEndMs - lateHandlers.longestMs),
    leftMs: () => Math.max(0, Math.floor(endMs - clock.now())),
    listeners: OpenListeners.of(clock),
    ...parts,
  }
  // A node without work announces its leave before `leave()` returns.
  for (const wait of states(leaving)) if (wait !== undefined) await wait
  return signal.aborted ? undefined : report(leaving)
}

function* states(leaving: Leaving): Waits {
  const stopHandOvers = handOverEarly(leaving)
  yield* finishing(leaving)
  yield* stopping(leaving)
  yield* draining(leaving)
  stopHandOvers()
  yield* announcing(leaving)
  if (!leaving.signal.aborted) yield* flushing(leaving)
}

function* finishing(leaving: Leaving): Waits {
  const { clock, coordination, listeners, messenger } = leaving
  const earlier = messenger.requests.leave()
  coordination.leases.refuseJobs()
  if (leaving.needsJoin()) yield finishJoin(leaving)
  leaving.joining.stop()
  if (coordination.ownership.leave()) yield listenersCalled(clock)
  coordination.enterFinishing(leaving)
  yield poll(leaving, leaving.queuesEndMs, () => listeners.queued === 0)
  const begun = listeners.countPresent()
  yield poll(leaving, leaving.workEndMs, () => earlier.working + begun.working === 0)
}

/** Continues at once after the last run, before a loop can begin its next section. */
function* stopping({ clock, coordination, runsEndMs }: Leaving): Waits {
  const { held } = coordination.leases
  const next = () => held.ended.until(Math.min(runsEndMs(), clock.now() + HAND_OVER_EVERY_MS))
  held.abortAll()
  for (let wait = next(); wait !== undefined; wait = next()) yield wait
}

function* draining(leaving: Leaving): Waits {
  const { clock, coordination, runsEndMs } = leaving
  coordination.leases.enterDraining()
  yield* stopping(leaving)
  const untilMs = Math.max(leaving.queuesEndMs, (clock.now() + runsEndMs()) / 2)
  yield poll(leaving, untilMs, () => isIdle(leaving, { handlers: 0 }))
}

function* announcing(leaving: Leaving): Waits {
  const { clock, commands, coordination, leftMs, messenger, signal } = leaving
  coordination.enterAnnouncing()
  const prepared = messenger.topics.prepareLeave()
  if (prepared.length > 0)
    yield waitAtMost(clock, { timeoutMs: leftMs() / 4, signal }, Promise.all(prepared))
  const timeoutMs = Math.floor(beforeFinishMs(leaving) - clock.now())
  // The core keeps its time limit. If it does not, the second one ends the wait.
  yield commands
    .outcome({ kind: 'leave', timeoutMs }, { timeoutMs: timeoutMs + 1000 })
    .catch(() => {})
  yield poll(leaving, beforeFinishMs(leaving), () => isIdle(leaving) && coordination.isIdle)
}

function* flushing(leaving: Leaving): Waits {
  const { clock, leftMs, listeners, messenger } = leaving
  const within = (ms: Millis) => clock.now() + Math.min(ms, leftMs())
  yield waitAtMost(clock, { timeoutMs: Math.min(FINISH_MS, leftMs()) }, messenger.finish())
  yield poll(leaving, within(FINISH_MS), () => isIdle(leaving))
  yield poll(leaving, within(TUNNELS_MS), leaving.endTunnels())
  yield poll(leaving, within(leftMs()), () => listeners.working + listeners.queued === 0)
}

/** Work that never ends must not take the time of the subscribers, or they would report a gap. */
function beforeFinishMs({ clock, leftMs }: Leaving): Millis {
  return clock.now() + leftMs() - Math.min(FINISH_MS, leftMs() / 4)
}

/** Large writes and the connections to trustees need longer than the announcement has. Returns a function that stops this. */
function handOverEarly(leaving: Leaving): () => void {
  const { clock, commands, coordination, leftMs, signal, timeoutMs } = leaving
  const alarm = clock.alarm(() => {
    if (signal.aborted) return
    commands.tell({ kind: 'state-hand-over', timeoutMs: leftMs() })
    if (timeoutMs - leftMs() >= timeoutMs * OUTLASTING_SHARE) coordination.openLifeline()
    alarm.set(clock.now() + HAND_OVER_EVERY_MS)
  })
  alarm.set(clock.now() + HAND_OVER_EVERY_MS)
  return () => alarm.clear()
}

async function finishJoin(leaving: Leaving): Promise<void> {
  await poll(leaving, leaving.queuesEndMs, () => !leaving.needsJoin())
  if (leaving.signal.aborted || !leaving.needsJoin()) return
  const text =
    'this node leaves before it has joined, so no other member has its writes and events; check the option join'
  leaving.logger.warn({ why: leaving.joining.lateText }, text)
}

/** Lets the application pass on the data of the keys that this node owned. */
async function listenersCalled(clock: Clock): Promise<void> {
  for (let i = 0; i < EVENT_ITERATIONS; i++) await nextIteration(clock)
}

function poll(leaving: Leaving, untilMs: Millis, isDone: () => boolean): Promise<void> | undefined {
  const { clock, signal } = leaving
  const isOver = () => signal.aborted || isDone() || clock.now() >= untilMs
  const wait = async () => {
    do await pause(clock, Math.min(POLL_MS, untilMs - clock.now()), signal)
    while (!isOver())
  }
  return isOver() ? undefined : wait()
}

function isIdle(leaving: Leaving, ignored?: Partial<Unfinished>): boolean {
  const { coordination, drain, listeners } = leaving
  const [work, needless] = [drain(), coordination.needless()]
  const messages = Math.max(0, work.messages - needless.messages)
  const requests = Math.max(0, work.requests - needless.requests)
  const handlers = work.handlers + listeners.working
  const isDone = isNone({ ...work, handlers, messages, requests, ...ignored })
  return isDone && coordination.isHandedOver && leaving.storage.handOver?.() !== false
}

function isNone(unfinished: Unfinished): boolean {
  return Object.values(unfinished).every((number) => number === 0)
}

function report(leaving: Leaving): Leftover | undefined {
  const { machine, timeoutMs } = leaving
  const writes = machine.unconfirmedWrites
  const calls = leaving.messenger.unfinished()
  const unfinished = {
    ...calls,
    handlers: calls.handlers + leaving.listeners.working,
    ...leaving.coordination.unfinished(),
    events: leaving.broadcasting.drain().events + machine.unsent,
    ...(writes > 0 && { writes }),
  }
  if (isNone(unfinished)) return undefined
  const text =
    'this node leaves with unfinished work; stop new work before leave(), or raise leaveTimeoutMs'
  leaving.logger.warn({ ...unfinished, timeoutMs }, text)
  return { unfinished, loss: lossOf(leaving, unfinished) }
}

/**
 * The error if data ends with the node. Handlers, requests, jobs and messages with receipts have their own callers
 * and successors, and a majority of the voters has the keys of jobs. A subscriber that lacks what others have gets a gap.
 */
function lossOf(leaving: Leaving, { rateLimitCounts, writes = 0 }: Unfinished): Error | undefined {
  const messages = leaving.messenger.topics.unconfirmed
  const events = leaving.broadcasting.unconfirmed + leaving.machine.unsent
  const lost = Object.entries({ writes, events, messages }).flatMap(([what, count]) =>
    count > 0 ? `${what}: ${count}` : [],
  )
  if (rateLimitCounts !== undefined) lost.push('counts of rate limits')
  if (lost.length === 0) return undefined
  return unconfirmed(
    `leave: this node has closed with work that no member has confirmed (${lost.join(', ')}); look for a blocked or unreachable member, or raise leaveTimeoutMs`,
  )
}
