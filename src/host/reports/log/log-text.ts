// Formats a log line as plain text: node, level, message and fields. An error follows with its
// stack on the lines below. Everything may contain text of other members or of a peer outside the
// cluster, so special characters are made visible.

import { visible } from '../../base/visible.ts'

export interface LogEntry {
  /** The node that writes the line; undefined while it has no name. */
  readonly name: string | undefined
  readonly level: string
  readonly fields: object
  readonly message: string
}

const MESSAGE_LENGTH_MAX = 1_000
/** Leaves room for a cause with its advice. */
const VALUE_LENGTH_MAX = 600
/**
 * A field is left out if the message contains its text, from this length on. A shorter match may be
 * chance.
 */
const REPEATED_LENGTH_MIN = 10
const STACK_LINES_MAX = 40
const CHAIN_MAX = 5
const INDENT = '    '
/**
 * Frames below the function of this name are hearsay's own, and say nothing about the application.
 */
const STACK_BOTTOM = 'hearsayCallsListener'

/** `hearsay api-1: warn: no other member answers yet (reasons: …)`, without the end of the line. */
export function logText({ name, level, fields, message }: LogEntry): string {
  const who = name === undefined ? 'hearsay' : `hearsay ${visible(name)}`
  return `${who}: ${level}: ${messageText(fields, message)}`
}

/** The same without node and level. */
export function messageText(fields: object, message: string): string {
  const { err, heldBack, ...rest }: { err?: unknown; heldBack?: unknown } = fields
  const known = Object.entries(rest)
    .map(([key, value]) => ({ key, text: valueText(value) }))
    .filter(({ text }) => text.length < REPEATED_LENGTH_MIN || !message.includes(text))
    .map(({ key, text }) => `${key}: ${text}`)
  const more = heldBack === undefined ? [] : [`repeated ${valueText(heldBack)} times before`]
  const details = [...known, ...more].join(', ')
  const what = visible(message, MESSAGE_LENGTH_MAX)
  const line = details === '' ? what : `${what} (${details})`
  return 'err' in fields ? `${line}: ${thrownText(err)}` : line
}

/**
 * The text of a thrown error, with its stack and its causes. Its first line continues a log line.
 */
export function thrownText(thrown: unknown): string {
  const [first = '', ...others] = chainOf(thrown)
    .flatMap((one, at) => `${at === 0 ? '' : 'caused by '}${stackOf(one)}`.split('\n'))
    .slice(0, STACK_LINES_MAX)
  // Only hearsay's own lines begin at the margin, so that no message can forge one.
  const below = others.map((line) => INDENT + visible(line.trimStart(), MESSAGE_LENGTH_MAX))
  return [visible(first, MESSAGE_LENGTH_MAX), ...below].join('\n')
}

/** An error, its causes, and the errors that an `AggregateError` collects. */
function chainOf(thrown: unknown): readonly unknown[] {
  const chain = [thrown]
  for (let at = 0; at < chain.length && chain.length < CHAIN_MAX; at++) {
    const errors = read(chain[at], 'errors')
    const causes = [read(chain[at], 'cause'), ...(Array.isArray(errors) ? errors : [])]
    chain.push(...causes.filter((cause) => cause !== undefined).slice(0, CHAIN_MAX))
  }
  return chain.slice(0, CHAIN_MAX)
}

/** Errors of another realm, as in tests, are no instances of our `Error`. */
function stackOf(thrown: unknown): string {
  const stack = read(thrown, 'stack')
  if (typeof stack === 'string' && stack !== '') return applicationPart(stack)
  const message = read(thrown, 'message')
  const text = typeof message === 'string' && message !== '' ? message : valueText(thrown)
  return `${text} (without a stack trace, because it is not an Error)`
}

function applicationPart(stack: string): string {
  const lines = stack.split('\n')
  const bottom = lines.findIndex((line) => line.includes(`at ${STACK_BOTTOM} `))
  return (bottom < 0 ? lines : lines.slice(0, bottom)).join('\n')
}

/** Reads a property of a thrown value. It may be a getter that throws. */
function read(thrown: unknown, key: string): unknown {
  try {
    return typeof thrown === 'object' && thrown !== null ? Reflect.get(thrown, key) : undefined
  } catch {
    return undefined
  }
}

function valueText(value: unknown): string {
  return visible(plainText(value), VALUE_LENGTH_MAX)
}

function plainText(value: unknown): string {
  try {
    const isObject = typeof value === 'object' && value !== null
    return isObject || value === '' ? JSON.stringify(value) : String(value)
  } catch {
    // The value is circular, or has a method that throws.
    return `an ${typeof value}`
  }
}
