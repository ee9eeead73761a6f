// The rows of the comparison: what each measures, beside which brokers, and the bars for its ratios.

import { randomBytes } from 'node:crypto'
import type { Broker, Start } from './clients.ts'
import type { Group } from './processes.ts'

export type Figures = Readonly<Record<string, number>>

/** A limit for the ratio hearsay / broker of one figure. */
export interface Bar {
  readonly figure: string
  readonly over: Broker
  readonly atMost?: number
  readonly atLeast?: number
}

export interface Task extends Pick<Start, 'members' | 'usesEvents'> {
  readonly brokers: readonly Broker[]
  readonly bar?: Bar
  /** Measures one round of about this time. */
  readonly measure: (group: Group, ms: number) => Promise<Figures>
}

const RATE = 'per second'
const MEDIAN = 'p50 µs'
const KEYS = 5000

const rateOver = (over: Broker, atLeast: number): Bar => ({ figure: RATE, over, atLeast })

export const TASKS: Readonly<Record<string, Task>> = {
  'latency-to-1': latency(1, 1000),
  'latency-to-9': latency(9, 1000),
  'broadcast-to-9': {
    ...latency(9, 100),
    usesEvents: true,
    brokers: ['redis'],
    bar: { figure: MEDIAN, over: 'redis', atMost: 1.2 },
  },
  'publish-100B-to-1': { ...flood(1, 100, 256), bar: rateOver('nats', 1.2) },
  'publish-100B-to-4': { ...flood(4, 100, 256), bar: rateOver('nats', 1) },
  'publish-64KiB-to-1': { ...flood(1, 65_536, 16), bar: rateOver('nats', 1.2) },
  'publish-64KiB-to-4': { ...flood(4, 65_536, 16), bar: rateOver('nats', 1) },
  'publish-1MiB-to-1': flood(1, 1_048_576, 2),
  requests: {
    members: 2,
    brokers: ['nats'],
    bar: rateOver('nats', 2),
    measure: rate(({ sender }, ms) => sender.ask('request', ms)),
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
}

function latency(receivers: number, perSecond: number): Task {
  const measure = async (group: Group, ms: number) => {
    const count = Math.round((2 * ms * perSecond) / 1000)
    await group.sender.ask('pace', 100, perSecond, count)
    const delaysUs = (await received(group, count)).flat().sort((a, b) => a - b)
    const at = (share: number) => delaysUs[Math.floor(delaysUs.length * share)] ?? Number.NaN
    return { [MEDIAN]: at(0.5), 'p99 µs': at(0.99) }
  }
  return { members: receivers + 1, brokers: ['redis', 'nats'], measure }
}

function flood(receivers: number, sizeBytes: number, batchLength: number): Task {
  const measure = rate(async (group, ms) => {
    const count = await group.sender.ask('flood', sizeBytes, batchLength, ms)
    await received(group, count)
    return count * receivers
  })
  return { members: receivers + 1, brokers: ['redis', 'nats'], measure }
}

function received({ receivers }: Group, count: number): Promise<number[][]> {
  return Promise.all(receivers.map((receiver) => receiver.ask('received', count)))
}

/** `work` returns the number of its operations. */
function rate(work: (group: Group, ms: number) => Promise<number>): Task['measure'] {
  return async (group, ms) => {
    const beforeUs = await group.cpuUs()
    const startMs = performance.now()
    const count = await work(group, ms)
    return {
      [RATE]: (count * 1000) / (performance.now() - startMs),
      'processor µs each': ((await group.cpuUs()) - beforeUs) / count,
    }
  }
}
