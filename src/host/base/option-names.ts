// The names of the options of each call. An unknown name is probably misspelled, and would
// otherwise be ignored silently. arguments.ts checks the values.

import type { Logger } from '../api/node-api.ts'
import { checkWaiting, configError, isObject } from './arguments.ts'
import { nearest } from './suggest.ts'
import { mayWarn, ONCE } from './warning-limit.ts'

const WRITE = ['acks', 'timeoutMs'] as const
const CLAIM = ['quorum', 'ttlMs', 'timeoutMs', 'signal'] as const
const MESSAGE = ['headers', 'timeoutMs', 'signal'] as const
const REQUEST = ['codec', 'schema', 'answer', ...MESSAGE] as const
const SCHEDULE = ['quorum', 'noOverlap', 'takeOver', 'leaseMs', 'onSkip', 'withSignal'] as const
const WAITING = ['timeoutMs', 'signal'] as const
const WATCH = ['prefix', 'initial', 'signal'] as const

/** By the name of the call. */
const NAMES = {
  /** Every write of state that has no options of its own. */
  write: WRITE,
  ownSet: ['ttlMs', ...WRITE],
  mapSet: ['ttlMs', 'lease', ...WRITE],
  watch: WATCH,
  ownWatch: ['node', ...WATCH],
  sync: ['peers', 'timeoutMs', 'signal'],
  ready: ['keys', 'required', 'timeoutMs', 'signal'],
  'node.ready': ['atLeast', ...WAITING],
  leave: ['onUnfinished', ...WAITING],
  join: WAITING,
  investigate: WAITING,
  ping: WAITING,
  views: WAITING,
  coverage: WAITING,
  subscribers: WAITING,
  compare: WAITING,
  events: ['kinds', 'signal'],
  broadcast: ['coalesce'],
  'node.send': ['reliable'],
  keys: WAITING,
  keyStep: ['force', 'timeoutMs', 'signal'],
  messageType: ['codec', 'schema'],
  topic: ['codec', 'schema', 'receipts'],
  requestType: ['codec', 'schema', 'answer'],
  subscribe: ['signal', 'bufferSize'],
  'subscribe with a listener': ['signal'],
  map: ['codec', 'schema', 'ttlMs'],
  multi: ['codec'],
  custom: ['merge', 'validate', 'codec', 'samples'],
  'send or publish': MESSAGE,
  request: REQUEST,
  query: ['tags', ...REQUEST],
  claim: CLAIM,
  once: ['wait', 'leaseMs', ...CLAIM],
  singleton: ['quorum', 'leaseMs', 'tags'],
  lock: ['quorum', 'leaseMs', 'timeoutMs', 'signal', 'ttlMs'],
  holder: WAITING,
  jobHistory: WAITING,
  runOnce: SCHEDULE,
  runCronJobsOnce: [...SCHEDULE, 'requireNames'],
} as const satisfies Readonly<Record<string, readonly string[]>>

/**
 * Throws `HEARSAY_CONFIG` with every option that this call does not have. Does not check the
 * values.
 */
export function checkNames(call: keyof typeof NAMES, options: unknown): void {
  if (!isObject(options)) return
  const known: readonly string[] = NAMES[call]
  const unknown = Object.keys(options).filter((key) => !known.includes(key))
  if (unknown.length === 0) return
  const problems = unknown.map((key) => unknownOption(key, known))
  throw configError(`${problems.join('; ')} (the options are ${known.join(', ')})`, problems)
}

/** Logs each option that this call does not have, once. For calls that have always accepted such options. */
export function warnOfNames(call: keyof typeof NAMES, options: unknown, logger: Logger): void {
  if (!isObject(options)) return
  const known: readonly string[] = NAMES[call]
  for (const key in options) {
    if (known.includes(key) || !mayWarn(logger, call, key, 0, ONCE)) continue
    logger.warn({ options: known.join(', ') }, `${call} ignores ${unknownOption(key, known)}`)
  }
}

/** Checks the time limit and the signal of a call, and logs its unknown options. */
export function checkOptions(call: keyof typeof NAMES, options: unknown, logger: Logger): void {
  checkWaiting(options)
  warnOfNames(call, options, logger)
}

/** The text about an unknown option, with the one that may be meant. */
export function unknownOption(
  key: string,
  known: readonly string[],
  near = nearest(key, known),
): string {
  return near === undefined
    ? `${key}: unknown option`
    : `${key}: unknown option; did you mean ${near}?`
}
