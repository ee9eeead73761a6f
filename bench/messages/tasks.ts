// The rows of the comparison: what each measures, beside which brokers, and the bars for its ratios.

import { randomBytes, randomUUID } from 'node:crypto'
import type { Broker } from '../support/processes.ts'
import type { Start, System } from './clients.ts'
import type { Group } from './group.ts'

export type Figures = Readonly<Record<string, number>>

/** A limit for the ratio hearsay / other system of one figure. */
export interface Bar {
  readonly figure: string
  readonly over: System
  readonly atMost?: number
  readonly atLeast?: number
}

export interface Task extends Pick<Start, 'members' | 'usesEvents' | 'usesLoops'> {
  readonly brokers: readonly Broker[]
  readonly bar?: Bar
  /** The share of an earlier release's rate that it must keep, if not the usual one. */
  readonly earlierAtLeast?: number
  readonly prepare?: (group: Group) => Promise<unknown>
  /** Measures one round of about this time. */
  readonly measure: (group: Group, ms: number) => Promise<Figures>
}

/** Runs for about this time, and returns the number of its deliveries or calls. */
type Work = (group: Group, ms: number) => Promise<number>

const RATE = 'per second'
const MEDIAN = 'p50 µs'
const PROCESSOR = 'processor µs each'
const KEYS = 5000
/** Long enough for the wait of a cold start, and for V8 to compile the code of a lock. */
const LOCKS_WARM_UP_MS = 4000

export const rateOver = (over: System, atLeast: number): Bar => ({ figure: RATE, over, atLeast })

export const TASKS: Readonly<Record<string, Task>> = {
  'latency-to-1': latency(1, 1000),
  'latency-to-9': { ...latency(9, 1000), bar: { figure: MEDIAN, over: 'nats', atMost: 1.1 } },
  'broadcast-to-9': { ...latency(9, 100), usesEvents: true, brokers: ['redis'] },
  'publish-20B-to-4': flood(4, 20, 256),
  'publish-20B-to-4-loops': { ...flood(4, 20, 256), usesLoops: true },
  'publish-100B-to-1': { ...flood(1, 100, 256), bar: rateOver('nats', 1.2) },
  'publish-100B-to-4': { ...flood(4, 100, 256), bar: rateOver('nats', 1) },
  'publish-JSON-to-1': floodValues(1),
  'publish-JSON-to-4': floodValues(4),
  'publish-64KiB-to-1': { ...flood(1, 65_536, 16), bar: rateOver('nats', 1.5) },
  'publish-64KiB-to-4': { ...flood(4, 65_536, 16), bar: rateOver('nats', 1.3) },
  'publish-1MiB-to-1': flood(1, 1_048_576, 2),
  requests: {
    members: 2,
    brokers: ['nats'],
    bar: rateOver('nats', 2),
    measure: rate(({ sender }, ms) => sender.ask('request', ms)),
  },
  'keyed-requests': {
    members: 3,
    brokers: [],
    earlierAtLeast: 0.9,
    prepare: ({ sender }) => sender.ask('requestByKey', LOCKS_WARM_UP_MS),
    measure: rate(({ sender }, ms) => sender.ask('requestByKey', ms)),
  },
  'map-writes': {
    members: 3,
    brokers: ['redis'],
    bar: rateOver('redis', 0.2),
    measure: rate((group) => {
      const value = randomBytes(75).toString('base64')
      return group.sum((worker) => worker.ask('write', KEYS, value).then(() => KEYS))
    }),
  },
  'limit-hits': {
    members: 3,
    brokers: ['redis'],
    bar: rateOver('redis', 1),
    prepare: ({ workers }) => Promise.all(workers.map((worker) => worker.ask('openLimiter'))),
    measure: hits,
  },
  'locks-of-one-key': locks((group) => group.sum((worker) => worker.ask('lockOneKey', 10, 20))),
  'locks-by-96-callers': locks((group, ms) => group.sum((one) => one.ask('lockFreeKeys', 32, ms))),
  'locks-by-1-caller': locks(({ sender }, ms) => sender.ask('lockFreeKeys', 1, ms)),
}

const REPORTED_WITHIN_MS = 5000

/** Throws unless each hit was counted once. */
async function hits(group: Group, ms: number): Promise<Figures> {
  const round = randomUUID().slice(0, 8)
  let made = 0
  const figures = await rate(async () => {
    made = await group.sum((worker) => worker.ask('hit', round, ms))
    return made
  })(group, ms)
  // Hits that have passed within a share may still be on their way to their owners.
  const untilMs = performance.now() + REPORTED_WITHIN_MS
  let counted: number
  do counted = await group.sender.ask('countHits', round)
  while (counted < made && performance.now() < untilMs)
  if (counted !== made) throw new Error(`${made} hits, but ${counted} were counted`)
  return figures
}

function locks(work: Work): Task {
  const prepare = (group: Group) => group.sum((one) => one.ask('lockFreeKeys', 8, LOCKS_WARM_UP_MS))
  return { members: 3, brokers: ['redis'], prepare, measure: rate(work) }
}

function latency(receivers: number, perSecond: number): Task {
  const measure = async (group: Group, ms: number) => {
    const count = Math.round((2 * ms * perSecond) / 1000)
    const beforeUs = await group.cpuUs()
    await group.sender.ask('pace', 100, perSecond, count)
    const delaysUs = (await received(group, count)).flat().sort((a, b) => a - b)
    const at = (share: number) => delaysUs[Math.floor(delaysUs.length * share)] ?? Number.NaN
    const eachUs = ((await group.cpuUs()) - beforeUs) / (count * receivers)
    return { [MEDIAN]: at(0.5), 'p99 µs': at(0.99), [PROCESSOR]: eachUs }
  }
  return { members: receivers + 1, brokers: ['redis', 'nats'], measure }
}

function flood(receivers: number, sizeBytes: number, batchLength: number): Task {
  return deliveries(receivers, ({ sender }, ms) => sender.ask('flood', sizeBytes, batchLength, ms))
}

function floodValues(receivers: number): Task {
  return {
    ...deliveries(receivers, ({ sender }, ms) => sender.ask('floodValues', 256, ms)),
    prepare: (group) => Promise.all(group.receivers.map((one) => one.ask('subscribeValues'))),
  }
}

function deliveries(receivers: number, send: Work): Task {
  const measure = rate(async (group, ms) => {
    const count = await send(group, ms)
    await received(group, count)
    return count * receivers
  })
  return { members: receivers + 1, brokers: ['redis', 'nats'], measure }
}

function received({ receivers }: Group, count: number): Promise<number[][]> {
  return Promise.all(receivers.map((receiver) => receiver.ask('received', count)))
}

function rate(work: Work): Task['measure'] {
  return async (group, ms) => {
    const beforeUs = await group.cpuUs()
    const startMs = performance.now()
    const count = await work(group, ms)
    return {
      [RATE]: (count * 1000) / (performance.now() - startMs),
      [PROCESSOR]: ((await group.cpuUs()) - beforeUs) / count,
    }
  }
}
