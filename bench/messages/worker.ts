// One process of a comparison. It runs the same loops for every system, and answers each command of
// its parent with one message.

import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { holdApplicationHeap } from '../support/application-heap.ts'
import { answerCommands } from '../support/commands.ts'
import { type Client, CONNECT, type Order, type Start, type System } from './clients.ts'

/** A message begins with its number, its purpose and the time at which it was sent. */
const [PURPOSE_AT, TIME_AT] = [4, 8]
const PURPOSE = { counted: 0, confirmed: 1, timed: 2 }
const OPEN_BATCHES = 4
const OPEN_CALLS = 64
const WRITES_AT_ONCE = 250
const ARRIVAL_MS_MAX = 20_000
const LIMITED_CLIENTS = 1000

let client: Client
let self: Start
let limiter: Awaited<ReturnType<NonNullable<Client['limiter']>>> | undefined
let locks = 0
let heard = { count: 0, isOrdered: true, delaysUs: [] as number[] }
/** For each receiver, the batches that wait for its confirmation. */
let unconfirmed: (() => void)[][] = []

const times = <T>(length: number, make: (at: number) => T) =>
  Array.from({ length }, (_, at) => make(at))

function countMessage({ number, isLast }: Pick<Order, 'number' | 'isLast'>): void {
  if (number !== heard.count++) heard.isOrdered = false
  if (isLast) client.publish('confirm', [Buffer.of(self.index)])
}

function confirmations(): Promise<unknown> {
  return Promise.all(unconfirmed.map((open) => new Promise<void>((done) => open.push(done))))
}

function hear(message: Uint8Array): void {
  let number = 0
  for (let at = 0; at < PURPOSE_AT; at++) number = number * 256 + (message[at] ?? 0)
  countMessage({ number, isLast: message[PURPOSE_AT] === PURPOSE.confirmed })
  if (message[PURPOSE_AT] !== PURPOSE.timed) return
  const sentNs = new DataView(message.buffer, message.byteOffset).getBigUint64(TIME_AT)
  heard.delaysUs.push(Number(process.hrtime.bigint() - sentNs) / 1000)
}

/** Runs so many loops at once for this time. Returns the number of calls. */
async function loop(loops: number, ms: number, call: (at: number) => unknown): Promise<number> {
  const endMs = performance.now() + ms
  let count = 0
  const one = async (at: number) => {
    for (; performance.now() < endMs; count++) await call(at)
  }
  await Promise.all(times(loops, one))
  return count
}

async function until(what: string, isDone: () => boolean): Promise<void> {
  const endMs = performance.now() + ARRIVAL_MS_MAX
  while (!isDone()) {
    if (performance.now() > endMs) throw new Error(`${what} did not arrive in ${ARRIVAL_MS_MAX} ms`)
    await sleep(2)
  }
}

const commands = {
  async start(system: System, start: Start) {
    self = start
    holdApplicationHeap()
    client = await CONNECT[system](start)
    return client.address
  },

  async subscribe() {
    unconfirmed = times(self.members - 1, () => [])
    if (self.index > 0) await client.subscribe('bench', hear)
    else await client.subscribe('confirm', ([from = 0]) => unconfirmed[from - 1]?.shift()?.())
  },

  /** NATS has no receipts, so in all systems the receivers confirm the last message of each batch. */
  async flood(sizeBytes: number, batchLength: number, ms: number) {
    const message = (at: number) => {
      const bytes = randomBytes(sizeBytes)
      bytes[PURPOSE_AT] = at === batchLength - 1 ? PURPOSE.confirmed : PURPOSE.counted
      return bytes
    }
    const batches = times(OPEN_BATCHES, () => times(batchLength, message))
    let sent = 0
    await loop(OPEN_BATCHES, ms, (at) => {
      const batch = batches[at] ?? []
      for (const bytes of batch) bytes.writeUInt32BE(sent++)
      client.publish('bench', batch)
      return confirmations()
    })
    return sent
  },

  async subscribeValues() {
    await client.subscribeValues('orders', countMessage)
  },

  /** Like `flood`, with objects that travel as JSON. */
  async floodValues(batchLength: number, ms: number) {
    let sent = 0
    const order = (at: number): Order => ({
      number: sent++,
      isLast: at === batchLength - 1,
      customer: 'customer@example.com',
      items: [17, 4, 230],
      total: 59.9,
    })
    await loop(OPEN_BATCHES, ms, () => {
      client.publishValues('orders', times(batchLength, order))
      return confirmations()
    })
    return sent
  },

  async pace(sizeBytes: number, perSecond: number, count: number) {
    const startMs = performance.now()
    for (let sent = 0; sent < count; sent++) {
      const earlyMs = startMs + (sent * 1000) / perSecond - performance.now()
      if (earlyMs > 0) await sleep(earlyMs)
      const message = Buffer.alloc(sizeBytes)
      message.writeUInt32BE(sent)
      message[PURPOSE_AT] = PURPOSE.timed
      message.writeBigUInt64BE(process.hrtime.bigint(), TIME_AT)
      client.publish('bench', [message])
    }
  },

  /** Checks that so many messages have arrived, and returns the delays of the timed ones. */
  async received(expected: number) {
    await until(`some of ${expected} messages`, () => heard.count >= expected)
    const { count, isOrdered, delaysUs } = heard
    if (count > expected || !(isOrdered || self.usesEvents))
      throw new Error(`${count} of ${expected} messages arrived, in order: ${isOrdered}`)
    heard = { count: 0, isOrdered: true, delaysUs: [] }
    return delaysUs
  },

  request(ms: number) {
    const payload = randomBytes(100)
    return loop(OPEN_CALLS, ms, () => client.request?.(payload))
  },

  /** Each call has a new key, so two thirds of them go to other members. */
  requestByKey(ms: number) {
    const payload = randomBytes(100)
    let count = 0
    return loop(OPEN_CALLS, ms, () => client.requestByKey?.(`user ${count++}`, payload))
  },

  /** Writes its keys, and waits until it can read those of all processes. */
  async write(count: number, value: string) {
    const keysOf = (index: number) => times(count, (at) => `${index}-${at}`)
    const own = keysOf(self.index)
    while (own.length > 0) await client.write?.(own.splice(0, WRITES_AT_ONCE), value)
    if (client.read === undefined) return
    for (let index = 0; index < self.members; index++) {
      for (const key of index === self.index ? [] : keysOf(index)) {
        const isHeld = () => client.read?.(key) === value
        if (!isHeld()) await until(`the key ${key}`, isHeld)
      }
    }
  },

  async openLimiter() {
    limiter = await client.limiter?.()
  },

  /** Each round has its own clients. */
  hit(round: string, ms: number) {
    let hits = 0
    return loop(OPEN_CALLS, ms, () => limiter?.consume(`${round}-${hits++ % LIMITED_CLIENTS}`))
  },

  async countHits(round: string) {
    const counts = await Promise.all(times(LIMITED_CLIENTS, (at) => limiter?.get(`${round}-${at}`)))
    return counts.reduce((sum, one) => sum + (one?.consumedPoints ?? 0), 0)
  },

  /** Each section is empty, and has a key of its own. */
  lockFreeKeys(callers: number, ms: number) {
    return loop(callers, ms, () => client.lock?.(`${self.index} ${locks++}`, async () => {}))
  },

  /** Each caller runs one section. */
  async lockOneKey(callers: number, sectionMs: number) {
    await Promise.all(times(callers, () => client.lock?.('shared', () => sleep(sectionMs))))
    return callers
  },

  async cpuUs() {
    const { user, system } = process.cpuUsage()
    return user + system
  },

  async heldBytes() {
    // The memory of arrays is released a moment after the collection that finds them.
    for (let turn = 0; turn < 3; turn++) {
      global.gc?.()
      await sleep(100)
    }
    const { heapUsed, external } = process.memoryUsage()
    return heapUsed + external
  },
}

export type Commands = typeof commands

answerCommands(commands)
