// The names of the options of jobs and locks. An unknown name is probably misspelled.

import type { Logger } from '../api/node-api.ts'
import { configError } from '../arguments.ts'
import { unknownOption } from '../option-names.ts'

const CLAIM = ['quorum', 'ttlMs', 'timeoutMs', 'signal']
const NAMES = {
  claim: CLAIM,
  once: ['wait', 'leaseMs', ...CLAIM],
  singleton: ['quorum', 'leaseMs', 'tags'],
  lock: ['quorum', 'leaseMs', 'timeoutMs', 'signal'],
  runOnce: ['quorum', 'noOverlap', 'takeOver', 'leaseMs', 'onSkip'],
}
type Call = keyof typeof NAMES

const warnedByLogger = new WeakMap<Logger, Set<Call>>()

export function checkNames(call: Call, options: object): void {
  const problem = problemOf(call, options)
  if (problem !== undefined) throw configError(problem)
}

/** Warns once for each call. */
export function warnOfNames(call: Call, options: object, logger: Logger): void {
  const problem = problemOf(call, options)
  const warned = warnedByLogger.get(logger) ?? new Set()
  if (problem === undefined || warned.has(call)) return
  warnedByLogger.set(logger, warned.add(call))
  logger.warn({}, `${call} ignores ${problem}`)
}

function problemOf(call: Call, options: object): string | undefined {
  const key = Object.keys(options).find((one) => !NAMES[call].includes(one))
  return key && `${unknownOption(key, NAMES[call])} (the options are ${NAMES[call].join(', ')})`
}
