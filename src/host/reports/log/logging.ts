// Creates the log of a node from the option `logger`, or on standard error without it. Adapts
// loggers that take their arguments in another order, and handles loggers that fail.

import type { Logger, LoggerOption } from '../../api/node-api.ts'
import { isObject, show } from '../../base/arguments.ts'
import { catchRejection } from '../../base/async/listeners.ts'
import { logText, messageText, thrownText } from './log-text.ts'
import { SILENT, standardErrorLogger } from './standard-error.ts'

type Level = keyof Logger
type Write = (level: Level, fields: object, message: string) => unknown
/** The node's name; it may have none yet. */
type NameOf = () => string | undefined

const NEEDED = ['debug', 'info', 'warn', 'error'] as const

/** The problem with the option `logger`, if there is one. */
export function loggerProblem(value: unknown): string | undefined {
  if (value === undefined || value === false) return undefined
  const missing = isObject(value) ? NEEDED.filter((level) => !hasMethod(value, level)) : NEEDED
  if (missing.length === 0 || isWinston(value) || isNest(value)) return undefined
  const got = isObject(value) ? `an object without ${missing.join(', ')}` : show(value)
  const expected = `the methods ${NEEDED.join(', ')}, called with (fields, message), expected`
  return `logger: ${expected}, got ${got}; pino, winston, Nest's Logger and console are suitable, false disables the log, and without this option warnings go to standard error`
}

/** The logger that the option `logger` stands for. It never throws. */
export function loggerOf(option: LoggerOption | undefined, nameOf: NameOf): Logger {
  if (option === undefined) return standardErrorLogger(nameOf)
  return option === false ? SILENT : guarded(writerOf(option, nameOf), nameOf)
}

/** A logger that never throws; silent if none is given. */
export function guardedLogger(logger: Logger | undefined, name?: string): Logger {
  if (logger === undefined) return SILENT
  return guarded(
    (level, fields, message) => logger[level](fields, message),
    () => name,
  )
}

/**
 * Wraps a logger so that it never throws. If it fails, the line goes to standard error, with the
 * reason.
 */
function guarded(write: Write, nameOf: NameOf): Logger {
  const failed = (line: string, err: unknown) =>
    standardErrorLogger(nameOf).error({ line, err }, 'the logger of the application threw an error')
  const guard = (level: Level) => (fields: object, message: string) => {
    const line = `${level}: ${message}`
    try {
      catchRejection(write(level, fields, message), (error) => failed(line, error))
    } catch (error) {
      failed(line, error)
    }
  }
  return {
    trace: guard('trace'),
    debug: guard('debug'),
    info: guard('info'),
    warn: guard('warn'),
    error: guard('error'),
  }
}

function writerOf(option: Exclude<LoggerOption, false>, nameOf: NameOf): Write {
  if (isWinston(option)) {
    return (level, fields, message) =>
      option.log(winstonLevel(option, level), message, winstonFields(fields))
  }
  if (isNest(option)) {
    // Nest prints all levels by default, so it gets no trace.
    return (level, fields, message) =>
      level !== 'trace' && option[level === 'info' ? 'log' : level](messageText(fields, message))
  }
  if (isConsole(option)) {
    // `console.trace` would add a stack to each line.
    return (level, fields, message) =>
      option[level === 'trace' ? 'debug' : level](
        logText({ name: nameOf(), level, fields, message }),
      )
  }
  return (level, fields, message) => option[level]?.(fields, message)
}

// ---- shapes -----------------------------------------------------------------------------

const hasMethod = (value: object, name: string) => typeof Reflect.get(value, name) === 'function'

/** Whether a logger writes its arguments as a line of text, as a console does. */
function isConsole(value: unknown): value is Console {
  return isObject(value) && hasMethod(value, 'table') && hasMethod(value, 'groupEnd')
}

/** Nest's loggers have `log` in place of `info`, and take a last text as the context. */
function isNest(value: unknown): value is Extract<LoggerOption, { verbose: unknown }> {
  if (!isObject(value) || hasMethod(value, 'info')) return false
  return ['verbose', 'debug', 'log', 'warn', 'error'].every((name) => hasMethod(value, name))
}

interface Winston {
  /** Missing at the module itself, which is a logger with the usual levels. */
  readonly levels?: Readonly<Record<string, number>>
  readonly log: (level: string, message: string, fields: object) => unknown
}

/** winston takes the message first, and the application chooses its levels. */
function isWinston(value: unknown): value is Winston {
  return (
    isObject(value) && ['log', 'configure', 'startTimer'].every((name) => hasMethod(value, name))
  )
}

/** Names of levels in the sets that come with winston. The first one that exists is used. */
const WINSTON_LEVELS: Readonly<Record<Level, readonly string[]>> = {
  trace: ['trace', 'silly', 'debug'],
  debug: ['debug', 'verbose'],
  info: ['info', 'notice'],
  warn: ['warn', 'warning'],
  error: ['error', 'err'],
}
const USUAL_LEVELS = { debug: 5, info: 2, warn: 1, error: 0 }

function winstonLevel({ levels = USUAL_LEVELS }: Winston, level: Level): string {
  return WINSTON_LEVELS[level].find((name) => name in levels) ?? level
}

/** winston's formats write an error as `{}`, but leave a stack as it is. */
function winstonFields(fields: object): object {
  if (!('err' in fields)) return fields
  const { err, ...rest } = fields
  return { ...rest, stack: thrownText(err) }
}
