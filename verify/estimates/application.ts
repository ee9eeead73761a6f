// Draws an application from a seed: callers that send orders by `request({})`, workers, and one trouble.

import { Random } from 'hearsay/core'
import { pick } from '../api-storm/plan.ts'

const TROUBLES = [
  'none',
  'quick errors',
  'cold caches',
  'hang',
  'slow',
  'gradually slow',
  'hiccup',
  'blocks',
  'busy',
] as const
const DURATIONS = ['even', 'even', 'mixed', 'cached', 'long polls'] as const

export interface Application {
  readonly seed: number
  readonly workers: number
  /** With 0, the workers call each other. */
  readonly callers: number
  /** The delay between two zones, each with every second member. */
  readonly zoneMs: number
  readonly durations: (typeof DURATIONS)[number]
  readonly workMs: number
  /** Each order takes one of these limits. */
  readonly limitsMs: readonly number[]
  /** So many orders are sent at once. */
  readonly batch: number
  readonly tries: number
  /** The connections of each worker. With 0, work needs none. */
  readonly pool: number
  /** Work that is aborted while it waits for the pool is skipped. */
  readonly honoursSignal: boolean
  readonly trouble: (typeof TROUBLES)[number]
  /** The number of workers with that trouble. */
  readonly troubled: number
}

export const ORDERS_PER_SECOND = 50

export function drawApplication(seed: number): Application {
  const random = new Random(seed)
  const workers = pick(random, [2, 2, 3, 3, 4, 4, 5, 6, 8, 12])
  const trouble = TROUBLES[seed % TROUBLES.length] ?? 'none'
  const limitMs = pick(random, [1000, 2000, 10_000])
  const pool = pick(random, [0, 0, 1, 3])
  const load = pick(random, [0.3, 0.6, 0.9, 1.5])
  const workMsAtLoad = Math.round((load * pool * workers * 1000) / ORDERS_PER_SECOND)
  return {
    ...{ seed, workers, trouble },
    troubled: pick(random, [1, 1 + random.below(workers), 1 + random.below(workers)]),
    callers: pick(random, [0, 1, 1, 3]),
    zoneMs: pick(random, [0, 0, 0, 40]),
    durations: trouble === 'cold caches' ? 'cached' : pick(random, DURATIONS),
    workMs: pool > 0 ? workMsAtLoad : pick(random, [10, 50, 150, 400]),
    limitsMs: random.chance(0.3) ? [limitMs, limitMs, limitMs, 30_000] : [limitMs],
    batch: pick(random, [1, 1, 1, 50]),
    tries: pick(random, [1, 1, 3]),
    pool,
    honoursSignal: pool > 0 && random.chance(0.5),
  }
}
