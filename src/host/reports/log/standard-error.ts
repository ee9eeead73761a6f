// The default log of a node: warnings and errors as plain lines on standard error, limited to a
// readable number (`line-limit.ts`). All nodes of a process share the limit. The only file of this
// layer that writes to standard error.

import type { Logger } from '../../api/node-api.ts'
import { type Alarm, type Clock, realClock } from '../../base/clock.ts'
import { ofProcess } from '../../base/copies.ts'
import { LineLimit, WINDOW_MS } from './line-limit.ts'
import { type LogEntry, logText } from './log-text.ts'

/** The first report of omitted lines comes after this time, later ones once in a window. */
const REPORT_FIRST_MS = 1_000
/** The most messages that such a report names. */
const REPORTED_MAX = 3

export interface LineOutput {
  /** Must neither throw nor wait for a reader. */
  readonly write: (text: string) => void
  /** Calls back before the process ends. Returns a function that cancels this. */
  readonly onExit: (run: () => void) => () => void
}

/** Writes the lines of all nodes in a process. */
export class LimitedLog {
  readonly #clock: Pick<Clock, 'now' | 'alarm'>
  readonly #output: LineOutput
  readonly #limit = new LineLimit()
  readonly #reportAlarm: Alarm
  #reportedMs = Number.NEGATIVE_INFINITY
  #forgetExit: (() => void) | undefined

  constructor(clock: Pick<Clock, 'now' | 'alarm'>, output: LineOutput) {
    this.#clock = clock
    this.#output = output
    this.#reportAlarm = clock.alarm(() => this.#reportOmitted())
  }

  /** The logger of one node; `nameOf` gives its name, once it has one. */
  loggerOf(nameOf: () => string | undefined): Logger {
    const write = (level: string) => (fields: object, message: string) =>
      this.#write({ name: nameOf(), level, fields, message })
    return { ...SILENT, warn: write('warn'), error: write('error') }
  }

  #write(entry: LogEntry): void {
    const now = this.#clock.now()
    const same = logText({ ...entry, fields: { ...entry.fields, ...withoutChance(entry.fields) } })
    if (this.#limit.take(now, entry.message, same, failedJob(entry.fields)))
      this.#output.write(`${logText(entry)}\n`)
    else if (this.#forgetExit === undefined) this.#reportLater(now)
  }

  #reportLater(now: number): void {
    this.#reportAlarm.set(Math.max(now + REPORT_FIRST_MS, this.#reportedMs + WINDOW_MS))
    this.#forgetExit = this.#output.onExit(() => this.#reportOmitted())
  }

  #reportOmitted(): void {
    this.#reportAlarm.clear()
    this.#forgetExit?.()
    this.#forgetExit = undefined
    this.#reportedMs = this.#clock.now()
    const counts = this.#limit.takeOmitted()
    const total = counts.reduce((sum, [, count]) => sum + count, 0)
    const most = counts.slice(0, REPORTED_MAX).map(([message, count]) => `${count} × "${message}"`)
    const each = [...most, ...(counts.length > REPORTED_MAX ? ['others'] : [])].join(', ')
    const message = `${total} more lines were omitted: ${each}; the option logger receives all of them`
    this.#output.write(`${logText({ name: undefined, level: 'warn', fields: {}, message })}\n`)
  }
}

/** Removes fields that do not make a line a new one: a count, and the random port of a client. */
function withoutChance({ from }: { readonly from?: unknown }): object {
  const host = typeof from === 'string' ? { from: from.replace(/:\d+$/, '') } : {}
  return { ...host, heldBack: undefined }
}

/** The history of a job lacks the text of its error, so the lines of other jobs must not displace that. */
function failedJob({ job, err }: { readonly job?: unknown; readonly err?: unknown }): string {
  return typeof job === 'string' && err !== undefined ? job : ''
}

export const SILENT: Logger = {
  trace: () => {},
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
}

/** Warnings and errors of one node, on standard error. */
export function standardErrorLogger(nameOf: () => string | undefined): Logger {
  const make = () => new LimitedLog(realClock({ isIdle: true }), { write, onExit })
  return ofProcess('standard error', make).loggerOf(nameOf)
}

let writing = 0
const ignore = () => {}

/**
 * Writes to standard error. If the reader is gone or the disk is full, the stream emits an `error`
 * event, which would end the process; it is ignored.
 */
function write(text: string): void {
  // Browsers have no such stream.
  const stream = globalThis.process?.stderr
  if (stream === undefined) return console.error(text.trimEnd())
  if (writing++ === 0) stream.on('error', ignore)
  try {
    // The event comes after the callback.
    stream.write(text, () => setImmediate(written, stream))
  } catch {
    // A test may have replaced the stream.
    written(stream)
  }
}

function written(stream: NodeJS.WriteStream): void {
  if (--writing === 0) stream.off('error', ignore)
}

function onExit(run: () => void): () => void {
  globalThis.process?.once('exit', run)
  return () => globalThis.process?.off('exit', run)
}
