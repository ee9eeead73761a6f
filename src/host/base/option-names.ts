// The names of the options of each call and adapter. An unknown name is probably misspelled, and would
// otherwise be ignored silently. arguments.ts checks the values.

import { checkWaiting, configError, isObject } from './arguments.ts'
import { nearest } from './suggest.ts'
import { visible } from './visible.ts'

const WRITE = ['acks', 'timeoutMs'] as const
const CLAIM = ['quorum', 'ttlMs', 'timeoutMs', 'signal'] as const
const MESSAGE = ['headers', 'timeoutMs', 'signal'] as const
const REQUEST = ['codec', 'schema', 'answer', ...MESSAGE] as const
const SCHEDULE = [
  'quorum',
  'noOverlap',
  'takeOver',
  'makeUpWithinMs',
  'leaseMs',
  'onSkip',
  'withSignal',
] as const
const WAITING = ['timeoutMs', 'signal'] as const
const WINDOW_STORE = ['resetExpiryOnChange', 'whenLate'] as const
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
  broadcast: ['coalesce', 'acks'],
  'node.send': ['reliable'],
  keys: WAITING,
  keyStep: ['force', 'timeoutMs', 'signal'],
  messageType: ['codec', 'schema'],
  topic: ['codec', 'schema', 'receipts'],
  requestType: ['codec', 'schema', 'answer', 'inTurn', 'leaseMs'],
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
  runCronJobsOnce: [...SCHEDULE, 'requireNames', 'allowIntervals'],
  runCoordinator: ['quorum'],
  expressStore: WINDOW_STORE,
  honoStore: WINDOW_STORE,
  fastifyStore: ['nameSpace', 'whenLate'],
  nestStorage: ['whenLate'],
  flexibleLimiter: [
    'points',
    'duration',
    'keyPrefix',
    'blockDuration',
    'blockOnConsumed',
    'execEvenly',
    'execEvenlyMinDelayMs',
    'inMemoryBlockOnConsumed',
    'inMemoryBlockDuration',
    'insuranceLimiter',
    'whenLate',
  ],
  graphqlPubSub: ['reviver', 'deserializer', 'serializer', 'triggerTransform'],
  mqEmitter: [
    'name',
    'concurrency',
    'matchEmptyLevels',
    'separator',
    'wildcardOne',
    'wildcardSome',
  ],
  nextCacheHandler: ['bytesMax'],
  socketIoAdapter: ['key', 'requestsTimeout'],
} as const satisfies Readonly<Record<string, readonly string[]>>

/** The default of frequent calls, which needs no check. */
export const NO_OPTIONS = Object.freeze({})

/**
 * Throws `HEARSAY_CONFIG` with every option that this call does not have. Does not check the
 * values.
 */
export function checkNames(call: keyof typeof NAMES, options: unknown): void {
  if (options === NO_OPTIONS || !isObject(options)) return
  const keys = Object.keys(options)
  if (keys.length === 0) return
  const known: readonly string[] = NAMES[call]
  const unknown = keys.filter((key) => !known.includes(key))
  if (unknown.length === 0) return
  const problems = unknown.map((key) => unknownOption(visible(key), known))
  throw configError(`${problems.join('; ')} (the options are ${known.join(', ')})`, problems)
}

/** Checks the names of a call's options, its time limit and its signal. */
export function checkOptions(call: keyof typeof NAMES, options: unknown): void {
  checkWaiting(options)
  checkNames(call, options)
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
