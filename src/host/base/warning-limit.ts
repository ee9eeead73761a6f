// The one limit for repeated warnings outside the core. Each text and subject, such as a topic or a key,
// has its own interval, so a noisy subject does not hide another. The subjects of a text are bounded.

import { MINUTE_MS } from '../../core/base/log-gate.ts'
import type { Millis } from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { Clock } from './clock.ts'
import { ofProcess } from './copies.ts'

/** The interval of a warning that is not repeated. */
export const ONCE = Number.POSITIVE_INFINITY
/** The most subjects of one text in an interval, and of one that is not repeated. */
const SUBJECTS_MAX = 20
const ONCE_SUBJECTS_MAX = 1000

/** For each log and text, the times at which its subjects may appear again, the earliest first. */
const quietByLog = ofProcess(
  'quiet warnings',
  () => new WeakMap<object, Map<string, Map<string, Millis>>>(),
)

/** Whether this warning may go to this log now. `text` must be one of a fixed set. */
export function mayWarn(
  log: object,
  text: string,
  subject: string,
  nowMs: Millis,
  everyMs: Millis = MINUTE_MS,
): boolean {
  const byText = quietByLog.get(log) ?? new Map<string, Map<string, Millis>>()
  const quiet = byText.get(text) ?? new Map<string, Millis>()
  for (const [earlier, untilMs] of quiet) {
    if (untilMs > nowMs) break
    quiet.delete(earlier)
  }
  const isFull = quiet.size >= (everyMs === ONCE ? ONCE_SUBJECTS_MAX : SUBJECTS_MAX)
  if (isFull || quiet.has(subject)) return false
  quietByLog.set(log, byText.set(text, quiet.set(subject, nowMs + everyMs)))
  return true
}

/** Logs a problem that may go on: at most once a minute for each subject. */
export function warnEachMinute(
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  fields: object,
  text: string,
  subject = '',
): void {
  if (mayWarn(logger, text, subject, clock.now())) logger.warn(fields, text)
}

/** Logs a mistake in the program or its setup: once for each subject. */
export function warnOnce(logger: Logger, fields: object, text: string, subject = ''): void {
  if (mayWarn(logger, text, subject, 0, ONCE)) logger.warn(fields, text)
}
