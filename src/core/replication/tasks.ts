// Sets the timers of replicated state. handlers.ts connects each task to its code.

import type { Millis } from '../contract/io.ts'
import { setTimer } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import { isCrowded } from '../kernel/tables/join-flood.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import { neighbours } from './partners.ts'
import type { StateTask } from './replication-state.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'

/** How often this node looks for tombstones that it can forget. */
export const FORGET_EVERY_MS = 5000
/** Each look reads the whole table of members. */
const FORGET_MS_PER_MEMBER = 25
/** A newcomer needs a moment to learn of this node as well. */
const NEWCOMER_MS = 20
/** A member that has refused a pull has the budget for three more chunks by then. */
const PULL_RETRY_MS = 100
/** Writes within this time go into one packet. */
const GATHER_MS = 5
/** A writer sends about this many copies of a packet at most. */
const COPIES_MAX = 10
const ALARM_LATE_MS = 20

/** The pause between two looks for tombstones while nothing changes. Agreements advance only with comparisons. */
export function forgetPauseMs({ config, members }: StateFacts): Millis {
  const wantedMs = Math.max(config.stateSyncIntervalMs / 4, members.size * FORGET_MS_PER_MEMBER)
  return Math.min(6 * FORGET_EVERY_MS, Math.max(FORGET_EVERY_MS, wantedMs))
}

/** Each join asks for several tasks, and a new text would be hashed each time. */
const timerByTask = new Map<StateTask, string>()
const nameTimer = (task: StateTask) => `state:${task}`
const timerOf = (task: StateTask) => timerByTask.getOrInsertComputed(task, nameTimer)

/** Sets a task, unless it is due sooner already. Infinity sets none. */
export function expectTask(parts: LocalParts, task: StateTask, at: Millis): void {
  if (at === Number.POSITIVE_INFINITY) return
  const key = timerOf(task)
  if ((parts.timers.dueAt(key) ?? Number.POSITIVE_INFINITY) <= at) return
  // A key from disk may have expired before the start. That must not look like a late process.
  setTimer(parts, key, Math.max(at, parts.now), () => parts.runTask(task))
}

/** Runs a task that has just become due, since the host's alarm rings up to `ALARM_LATE_MS` later. */
export function runIfDue(parts: LocalParts, task: StateTask): void {
  const key = timerOf(task)
  const lateMs = parts.now - (parts.timers.dueAt(key) ?? Number.POSITIVE_INFINITY)
  // After a longer pause, unread packets may make the task needless. A tick reads them first.
  if (lateMs < 0 || lateMs >= ALARM_LATE_MS) return
  parts.timers.clear(key)
  parts.runTask(task)
}

/** Sends the unsent writes of a feed when they are due. */
export function expectSpread(parts: LocalParts<'push'>, { pace }: OwnFeed): void {
  expectTask(parts, 'spread', Math.max(pace.dueMs, parts.state.spreadMs + GATHER_MS))
}

/** Sends the unsent writes of a feed without regard to their pace. */
export function hurrySpread(parts: LocalParts<'push'>, owned: OwnFeed): void {
  owned.pace.hurry(parts.now)
  expectSpread(parts, owned)
}

/**
 * Sends due writes with the next tick, and asks for acknowledgements, because a caller waits. Only a caller
 * that writes in turn is exempt from the budgets: no further write would come to fill its packet.
 */
export function hurryAwaited(parts: LocalParts<'own' | 'push'>, isInTurn: boolean): void {
  const { state, members, now } = parts
  for (const owned of [state.owned, state.shared]) {
    if (isInTurn) owned?.pace.hurry(now)
    if (owned === undefined || owned.pace.dueMs > now) continue
    state.isAwaited = true
    owned.pace.noteAnswered(members.size - 1)
    const isSoon = isInTurn || parts.timers.dueAt('state:spread') === now
    if (isSoon || state.hurriedPackets.spend(now, Math.min(members.size - 1, COPIES_MAX)))
      expectTask(parts, 'spread', now)
  }
}

/** Continues long work in the next step. Membership has such work, too, and shares the timer. */
export function expectWork({ timers, now }: LocalParts): void {
  timers.set('work', now, { kind: 'work' })
}

/** Starts the periodic comparisons once there is any state. */
export function expectSync(parts: LocalParts<'held'>): void {
  const { store } = parts.state
  const every = parts.config.stateSyncIntervalMs
  if (store.size === 0) return
  if (!parts.timers.has('state:forget')) expectTask(parts, 'forget', parts.now + FORGET_EVERY_MS)
  if (every === 0 || parts.timers.has('state:sync')) return
  expectTask(parts, 'sync', parts.now + every * parts.random.fraction())
}

/** Compares with a newcomer at once if it is our neighbour on the ring. */
export function expectSyncWith(parts: LocalParts<'held' | 'sync'>, member: Member): void {
  const { store, newcomers } = parts.state
  // That task reads the whole table, so the joins of a flood share it.
  const waitMs = parts.joinFlood.isSpreading(parts.now) ? forgetPauseMs(parts) : 0
  if (store.size > 0) expectTask(parts, 'forget', parts.now + waitMs)
  // Its state may have arrived, and been refused, before the member was known.
  store.welcome(member.name)
  if (store.size === 0 || parts.config.stateSyncIntervalMs === 0) return
  // In a flood, each batch brings other neighbours. They catch up by themselves.
  if (isCrowded(parts) || !neighbours(parts).includes(member)) return
  newcomers.add(member.name)
  expectTask(parts, 'sync', parts.now + NEWCOMER_MS * (1 + parts.random.fraction()))
}

/**
 * Ends a pull that got no answer, or continues it soon if it has made progress. A member refuses pulls
 * beyond its bytes a second, so a large one is interrupted many times.
 */
export function interruptPull(parts: LocalParts<'pull'>, name: string): void {
  if (parts.state.pulls.pause(name, parts.now)) expectTask(parts, 'pull', parts.now + PULL_RETRY_MS)
}

/** Sets the timer for the next key that expires. */
export function expectExpiry(parts: LocalParts<'held' | 'time'>): void {
  const { store, slotEnds, machineOffsetMs, expiryAheadMs } = parts.state
  expectTask(
    parts,
    'expire',
    Math.min(store.nextExpiryMs, slotEnds.next - (machineOffsetMs + expiryAheadMs)),
  )
}

// ---- while the event loop is late -----------------------------------------------------------

/** Postpones work that can wait if the last tick was late. */
export function noteOverload(parts: LocalParts<'sync'>, lagMs: Millis): void {
  const { state, now } = parts
  if (!state.overload.note(lagMs, now)) return
  parts.counters.add('state_strained_total')
  expectTask(parts, 'overload', state.overload.untilMs)
}

/** Resumes the postponed work once ticks are on time again. */
export function endOverload(parts: LocalParts<'held' | 'sync'>): void {
  const { overload, store } = parts.state
  if (overload.isOn(parts.now)) expectTask(parts, 'overload', overload.untilMs)
  else if (store.size > 0 && parts.config.stateSyncIntervalMs > 0) {
    expectTask(parts, 'sync', parts.now)
  }
}
