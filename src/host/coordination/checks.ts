// Checks the arguments of `once`, `claim`, `lock`, `acquire`, `holder` and `singleton`.

import type { ClaimOptions, LockOptions, OnceOptions, SingletonOptions } from '../api/once-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import {
  checkCount,
  checkFilter,
  checkFunction,
  checkLease,
  checkName,
  checkNumber,
  configError,
  isEventKind,
  readFlag,
  show,
} from '../base/arguments.ts'
import { checkOptions } from '../base/option-names.ts'
import { isKeyOfLock } from './leases/caller/call.ts'
import { CLAIM_MS_MAX, KEY_LENGTH_MAX } from './leases/protocol/claim-messages.ts'

/** Leaves room for the prefix that keeps locks apart from jobs. */
const LOCK_LENGTH_MAX = 1000

export function checkClaim(key: string, options: ClaimOptions): void {
  checkJobKey('claim', key, options)
}

function checkJobKey(
  call: 'claim' | 'once',
  key: string,
  options: Partial<ClaimOptions> = {},
): void {
  checkName('key', key, KEY_LENGTH_MAX)
  if (isKeyOfLock(key))
    throw configError(
      `key: ${show(key)} is the key of a lock or singleton; choose one that does not begin with hearsay:`,
    )
  checkOptions(call, options)
  checkCount('quorum', options.quorum)
  if (options.ttlMs === undefined) throw missingTtl(call, key)
  checkTtl('ttlMs', options.ttlMs)
}

/** No default fits: the work repeats without a sign once it is over. */
function missingTtl(call: 'claim' | 'once', key: string): Error {
  // Users of `EventEmitter` expect `once` to add a listener.
  const listen =
    call === 'once' && isEventKind(key)
      ? `. once runs a job; to listen for the event, use on('${key}', fn)`
      : ''
  return configError(
    `ttlMs: ${call} needs to know how long its key stays taken, since the work can repeat after that; pass { ttlMs: 86_400_000 } for a day, or up to 31 days${listen}`,
  )
}

export function checkTtl(name: string, ttlMs: number): void {
  const fits = (ms: number) => ms > 0 && ms <= CLAIM_MS_MAX
  checkNumber(name, ttlMs, { fits, expected: `more than 0, up to ${CLAIM_MS_MAX} ms (31 days)` })
}

export function checkOnce(key: string, job: unknown, options: OnceOptions): void {
  checkFunction('job', job)
  checkJobKey('once', key, options)
  checkLease(options)
  readFlag('wait', options)
}

export function checkLock(key: unknown, options: LockOptions): void {
  checkName('key', key, LOCK_LENGTH_MAX)
  checkOptions('lock', options)
  checkCount('quorum', options.quorum)
  checkLease(options)
  if (options.ttlMs !== undefined) checkTtl('ttlMs', options.ttlMs)
}

export function checkHolder(key: unknown, options: Waiting): void {
  checkName('key', key, LOCK_LENGTH_MAX)
  checkOptions('holder', options)
}

export function checkSingleton(name: unknown, run: unknown, options: SingletonOptions): void {
  checkName('name', name)
  checkFunction('run', run)
  checkOptions('singleton', options)
  const { quorum, leaseMs, tags } = options
  checkCount('quorum', quorum)
  checkLease({ leaseMs })
  if (tags !== undefined) checkFilter({ tags })
}
