// The schemas for the parameters of each fault and trial in a plan file. An edited file may have
// invalid values, which would have no effect or fail in the middle of a run. The compiler checks
// that no fault is missing here; `plan-file.ts` applies the schemas.

import * as v from 'valibot'
import type { FaultName } from '../sim/storm/faults.ts'
import type { TrialName } from '../sim/storm/trials.ts'

const DAY_MS = 86_400_000
/** Limits above which a storm would take too long. */
const COUNT_MAX = 10_000
const VALUE_BYTES_MAX = 65_536

/** The parameters that must name members of the plan. */
export const MEMBER_PARAMS = ['who', 'via', 'from', 'to', 'at', 'by', 'side', 'groups']

export const object = <T extends v.ObjectEntries>(entries: T) =>
  v.strictObject(entries, ({ expected }) => {
    if (expected === 'Object') return 'an object expected'
    return expected === 'never' ? 'unknown field' : 'missing'
  })
const number = (low: number, high: number) =>
  v.message(
    v.pipe(v.number(), v.minValue(low), v.maxValue(high)),
    `a number from ${low} to ${high} expected`,
  )
export const integer = (low: number, high: number) =>
  v.pipe(number(low, high), v.integer('an integer expected'))
export const oneOf = (...choices: string[]) =>
  v.picklist(choices, `one of ${choices.join(', ')} expected`)
export const flag = v.boolean('true or false expected')
/** A duration or a time in ms. */
export const time = number(0, DAY_MS)
export const nameOrNone = v.message(
  v.pipe(v.string(), v.maxBytes(255), v.regex(/^\P{Cc}*$/u)),
  'a name of up to 255 bytes without control characters expected',
)
const name = v.pipe(nameOrNone, v.nonEmpty('a name expected'))
export const names = v.message(v.pipe(v.array(name), v.nonEmpty()), 'a list of names expected')
const groups = v.pipe(v.array(names), v.minLength(2, 'two or more lists of names expected'))
const share = number(0, 1)
const text = v.string('a text expected')
const count = integer(1, COUNT_MAX)
const bits = integer(-(2 ** 53) + 1, 2 ** 53 - 1)
const jump = number(-10 * DAY_MS, 10 * DAY_MS)
const sizeBytes = integer(0, VALUE_BYTES_MAX)
const fill = integer(0, 255)
const reason = oneOf('ENOBUFS', 'EAGAIN', 'EPERM', 'ENETUNREACH')

const who = { who: name }
const pair = { from: name, to: name }
const forAWhile = { who: name, forMs: time }
const back = { who: name, via: name }
const lies = { to: name, count, seed: bits }
const value = { who: name, key: text, sizeBytes, fill }
const again = { count, overMs: time }
const split = { groups }
const skewed = { who: name, aheadMs: jump }

/** How many members must hold a write: a number, or a majority. */
const needed = v.union([v.literal('majority'), count], 'majority or a number expected')

const CONDITIONS = object({
  delayMinMs: number(0, 60_000),
  delayMeanMs: number(0, 60_000),
  jitterMs: number(0, 60_000),
  loss: share,
  streamLoss: share,
  burst: object({ calmMeanMs: number(1, DAY_MS), badMeanMs: number(1, DAY_MS), loss: share }),
  duplicate: share,
  reorder: share,
  corrupt: share,
  packetBytesMax: integer(1, 65_507),
  bytesPerSecond: integer(1, 1_000_000_000),
  tellsUnreachable: flag,
  streamReset: share,
  reads: oneOf('whole', 'random', 'bytes'),
})
const change = { changes: v.partial(CONDITIONS), from: v.optional(name), to: v.optional(name) }

/** The parameters of each fault. */
export const faultFields: Readonly<Record<FaultName, v.ObjectEntries>> = {
  crash: { who: name, silent: flag },
  restart: back,
  move: back,
  rename: { who: name, newcomer: name, via: name },
  impostor: { who: name, as: name, via: nameOrNone, forMs: time },
  leave: who,
  // The name may belong to no member.
  remove: { who: name, name },
  tags: { who: name, value: text },
  event: { who: name, name },
  pause: forAWhile,
  stall: forAWhile,
  slow: { who: name, costMs: number(0, 60_000) },
  wall: skewed,
  drift: { who: name, rate: number(0.5, 2) },
  leap: { who: name, aheadMs: time },
  failSends: { who: name, forMs: time, reason, share },
  failDials: forAWhile,
  names: { how: oneOf('fail', 'stale'), forMs: time },
  splitTwo: split,
  splitThree: split,
  isolate: who,
  semiDetach: pair,
  cutOneWay: pair,
  cutBoth: pair,
  blockUdp: who,
  blockTcp: who,
  hide: who,
  clog: { who: name, direction: oneOf('from', 'to'), forMs: time },
  mend: {},
  lose: change,
  burst: change,
  duplicate: change,
  reorder: change,
  jitter: change,
  delay: change,
  damage: change,
  throttle: change,
  unreachable: change,
  mtu: change,
  reset: change,
  reads: change,
  replay: again,
  misroute: { who: name, count, overMs: time },
  forge: lies,
  forgeTable: lies,
  loris: { to: name, bytes: count, everyMs: time },
  stranger: {
    name,
    at: nameOrNone,
    to: name,
    how: oneOf('other label', 'other key'),
    forMs: time,
  },
  write: value,
  writeLarge: value,
  writeMortal: { ...value, ttlMs: number(1, DAY_MS) },
  writeMany: { who: name, count, sizeBytes },
  put: {
    who: name,
    deed: object({
      lattice: oneOf('register', 'counter', 'element', 'multi', 'flag', 'max', 'min'),
      key: text,
      isLess: flag,
      number: integer(0, 65_535),
    }),
  },
  promise: { ...value, isShared: flag, needed },
  catchUp: { who: name, needed },
  unset: { who: name, key: text },
  skew: skewed,
  mute: { who: name, via: name },
  reboot: { who: name, via: nameOrNone, disk: oneOf('kept', 'lost', 'torn', 'wiped') },
  failDisk: forAWhile,
}

/** The parameters of each trial. */
export const trialFields: Readonly<Record<TrialName, v.ObjectEntries>> = {
  crash: { who: name, silent: flag, heir: v.optional(name) },
  split: { side: names, forMs: time, isHidden: flag },
  freeze: forAWhile,
  accuse: { who: name, to: name, by: name },
  leave: { who: name, loss: share },
  join: { newcomer: name, via: name },
  event: { who: name, name },
}
