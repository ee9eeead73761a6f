// The names of the options of each call. An unknown name is probably misspelled, and would
// otherwise be ignored silently. arguments.ts checks the values.

import { configError, isObject } from './arguments.ts'

const WRITE = ['acks', 'timeoutMs'] as const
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
  keys: ['timeoutMs', 'signal'],
  keyStep: ['force', 'timeoutMs', 'signal'],
  messageType: ['codec', 'schema'],
  requestType: ['codec', 'schema', 'answer'],
  subscribe: ['signal', 'bufferSize'],
  map: ['codec', 'ttlMs'],
  multi: ['codec'],
  custom: ['merge', 'validate', 'codec', 'samples'],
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

/** The text about an unknown option, with the one that may be meant. */
export function unknownOption(key: string, known: readonly string[]): string {
  const wanted = key.toLowerCase()
  const near = known.find((one) => {
    const name = one.toLowerCase()
    return [wanted, `${wanted}ms`, `${wanted}s`, wanted.replace(/s$/, '')].includes(name)
  })
  return near === undefined
    ? `${key}: unknown option`
    : `${key}: unknown option; did you mean ${near}?`
}
