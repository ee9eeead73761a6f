// The message of the hand-over: rows and the status of their sender, answered with the status of the
// receiver. Turns each failure into a status as well.

import type { Millis } from '../../../core/index.ts'
import { waitAtMost } from '../../base/async/waiting.ts'
import { fieldsOf, listOf, textOf } from '../../base/fields.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Keeper } from './keepers.ts'
import type { Placed } from './placement.ts'
import type { Table } from './table.ts'

/** The most rows that travel in one message, and that are looked at in one iteration of the event loop. */
export const BATCH_ROWS = 2000

/** What each request and each answer says about its sender. */
export interface Status {
  readonly keeper: Keeper
  readonly isSending?: boolean
  /** It expects rows, which it may have to pass on. */
  readonly isReceiving?: boolean
  /** It leaves, and reports its progress without a further question. */
  readonly willReport?: boolean
}

interface Transfer {
  readonly to: string
  readonly keys: readonly string[]
  readonly timeoutMs: Millis
  readonly ownStatus: object
}

/** A timeout that fires this much too late shows that this process was blocked, so the member may have answered in time. */
const LATE_MS = 100
/** Among many members, a blocked process waits so many timeouts longer. */
const BUSY_TIMEOUTS = 5

type Send = (timeoutMs: Millis) => Promise<Status | undefined>

/**
 * Returns the status of the member; undefined if it is gone. A member that counts as silent loses its rows to
 * the next one, which takes a new connection. A busy process that did so at each timeout would add to its own load.
 */
export function exchange(
  host: CoordinationHost,
  table: Table<Placed>,
  transfer: Transfer,
): Promise<Status | undefined> {
  const { clock, paths, roster } = host
  const { keys, timeoutMs } = transfer
  const send: Send = (timeoutMs) => exchangeOnce(host, table, { ...transfer, timeoutMs })
  const dueMs = clock.now() + timeoutMs
  const wasBlocked = () => clock.now() > dueMs + LATE_MS
  if (roster.isFew) {
    // One block, such as a synchronous import, may have kept the question from leaving. A grace shows lasting overload.
    const mayRepeat = () => keys.length === 0 && wasBlocked() && paths.graceMs === 0
    return sendAgainIf(mayRepeat, send, [timeoutMs, timeoutMs])
  }
  // One long timeout would let rows arrive long after this node has sent them elsewhere. A question does no harm then.
  if (keys.length > 0) return sendAgainIf(wasBlocked, send, [timeoutMs, BUSY_TIMEOUTS * timeoutMs])
  return waitLongerIf(wasBlocked, send((BUSY_TIMEOUTS + 1) * timeoutMs), clock, timeoutMs)
}

async function sendAgainIf(isExcused: () => boolean, send: Send, timeoutsMs: [Millis, Millis]) {
  const status = await send(timeoutsMs[0])
  return status?.keeper.state === 'silent' && isExcused() ? await send(timeoutsMs[1]) : status
}

async function waitLongerIf(
  isExcused: () => boolean,
  asking: ReturnType<Send>,
  clock: CoordinationHost['clock'],
  timeoutMs: Millis,
): ReturnType<Send> {
  const ending = asking.then(() => true)
  const hasEnded = await waitAtMost(clock, { timeoutMs }, ending)
  return hasEnded === true || isExcused() ? await asking : { keeper: { state: 'silent' } }
}

async function exchangeOnce(
  { request, roster }: CoordinationHost,
  table: Table<Placed>,
  { to, keys, timeoutMs, ownStatus }: Transfer,
): Promise<Status | undefined> {
  try {
    const rows = keys.flatMap((key) => {
      const row = table.get(key)
      return row === undefined ? [] : [table.write(key, row, to)]
    })
    const { text } = await request(to, table.name, { rows, ...ownStatus }, { timeoutMs })
    return readStatus(JSON.parse(text))
  } catch {
    return roster.names.has(to) ? { keeper: { state: 'silent' } } : undefined
  }
}

export function readRequest(text: string) {
  const fields = fieldsOf(JSON.parse(text))
  const isReport = fields.isReport === true
  const rows = isReport ? [] : listOf(fields.rows, BATCH_ROWS)
  const [awaitsReport, isForStandby] = [fields.awaitsReport === true, fields.isForStandby === true]
  return { status: readStatus(fields), isReport, awaitsReport, isForStandby, rows }
}

/** A leaf keeps no rows, so it shows as another process that is leaving. */
export function writeStatus(
  id: string,
  self: Readonly<Record<'isLeaf' | 'isLeaving' | 'isStandby', boolean>>,
  progress: Pick<Status, 'isSending' | 'isReceiving'>,
) {
  const { isLeaf, isLeaving, isStandby } = self
  return {
    processId: isLeaf ? `${id} leaf` : id,
    isLeaving: isLeaving || isLeaf,
    isStandby: isStandby && !isLeaving && !isLeaf,
    ...progress,
  }
}

function readStatus(value: unknown): Status {
  const { processId, isLeaving, isStandby, isSending, isReceiving, willReport } = fieldsOf(value)
  const state = isStandby === true ? 'standby' : isLeaving === true ? 'leaving' : 'keeps'
  return {
    keeper: { state, processId: textOf(processId) },
    isSending: isSending === true,
    isReceiving: isReceiving === true,
    willReport: willReport === true,
  }
}
