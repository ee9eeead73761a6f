// One process of the comparison: a sender or a receiver, over hearsay or over Redis. It obeys
// commands of messages.ts, and answers each with one object. It loads only the package that it uses:
// large messages cause many garbage collections, which take longer with more code in memory.

export type Medium = 'redis' | 'hearsay' | 'hearsay with key'

export interface Start {
  readonly medium: Medium
  readonly name: string
  readonly redisPort: number
  /** The address of a member, for hearsay. */
  readonly join: string | undefined
  readonly members: number
}

/** `rate`: messages a second; 0 for as many as possible, with `batch` of them under way. */
export interface Work {
  readonly sizeBytes: number
  readonly count: number
  readonly rate: number
  readonly batch: number
}

export type Order =
  | { readonly kind: 'start'; readonly start: Start }
  | { readonly kind: 'listen' }
  | { readonly kind: 'send'; readonly work: Work }
  | { readonly kind: 'report'; readonly count: number }
  | { readonly kind: 'usage'; readonly collects?: true }

/** Sends a message to all others, and receives theirs. */
interface Line {
  readonly address: string
  send(message: Uint8Array): Promise<unknown>
  listen(hear: (message: Uint8Array) => void): Promise<void>
}

const KEY = new Uint8Array(32).fill(7)
const TOPIC = 'bench'

async function redisLine({ redisPort }: Start): Promise<Line> {
  const { Redis } = await import('ioredis')
  const options = { port: redisPort, host: '127.0.0.1', enableAutoPipelining: true }
  const publisher = new Redis(options)
  const subscriber = new Redis(options)
  await publisher.ping()
  return {
    address: '',
    send: (message) => publisher.publish(TOPIC, Buffer.from(message.buffer, 0, message.length)),
    listen: async (hear) => {
      subscriber.on('messageBuffer', (_topic: Buffer, message: Buffer) => hear(message))
      await subscriber.subscribe(TOPIC)
    },
  }
}

async function hearsayLine({ medium, name, join, members }: Start): Promise<Line> {
  const { createNode } = await import('hearsay')
  const node = await createNode({
    name,
    bind: '127.0.0.1:0',
    logger: false,
    ...(join !== undefined && { join }),
    ...(medium === 'hearsay with key' && { keyring: [KEY] }),
  })
  if (join !== undefined) await node.ready({ atLeast: members })
  const channel = node.channel(TOPIC)
  return {
    address: node.address,
    send: (message) => channel.sendAll(message),
    listen: async (hear) => {
      channel.on(({ payload }) => hear(payload))
    },
  }
}

// ---- receiving ------------------------------------------------------------------------------

const nowNs = () => process.hrtime.bigint()
const heard = { count: 0, isOrdered: true, last: -1, delaysUs: [] as number[], doneNs: 0n }

/** Each message begins with the time at which it was sent, and its number. */
function hear(message: Uint8Array): void {
  const view = new DataView(message.buffer, message.byteOffset)
  const number = view.getUint32(8)
  if (number !== heard.last + 1) heard.isOrdered = false
  heard.last = number
  heard.count++
  heard.doneNs = nowNs()
  if (heard.delaysUs.length < 100_000) {
    heard.delaysUs.push(Number(heard.doneNs - view.getBigUint64(0)) / 1000)
  }
}

async function report(count: number): Promise<object> {
  const deadlineNs = nowNs() + 20_000_000_000n
  while (heard.count < count && nowNs() < deadlineNs) {
    await new Promise((resolve) => setTimeout(resolve, 5))
  }
  const delays = heard.delaysUs.sort((a, b) => a - b)
  const at = (share: number) => delays[Math.floor(delays.length * share)] ?? 0
  const result = {
    count: heard.count,
    isOrdered: heard.isOrdered,
    p50Us: at(0.5),
    p99Us: at(0.99),
    doneNs: String(heard.doneNs),
  }
  Object.assign(heard, { count: 0, isOrdered: true, last: -1, delaysUs: [], doneNs: 0n })
  return result
}

// ---- sending --------------------------------------------------------------------------------

async function send(line: Line, { sizeBytes, count, rate, batch }: Work): Promise<object> {
  const startNs = nowNs()
  let sent = 0
  const one = () => {
    const message = new Uint8Array(sizeBytes)
    const view = new DataView(message.buffer)
    view.setBigUint64(0, nowNs())
    view.setUint32(8, sent++)
    return line.send(message)
  }
  if (rate === 0) {
    // As many chains as messages may be under way; each sends the next when its last has arrived.
    const chain = async () => {
      while (sent < count) await one()
    }
    await Promise.all(Array.from({ length: batch }, chain))
  }
  while (sent < count) {
    const due = Math.min(count, Number(nowNs() - startNs) * 1e-9 * rate)
    while (sent < due) void one()
    await new Promise((resolve) => setTimeout(resolve, 1))
  }
  return { startNs: String(startNs) }
}

// ---- orders ---------------------------------------------------------------------------------

let line: Line | undefined

async function obey(order: Order): Promise<object> {
  if (order.kind === 'start') {
    const { start } = order
    line = await (start.medium === 'redis' ? redisLine(start) : hearsayLine(start))
    return { address: line.address }
  }
  if (line === undefined) throw new Error('start comes first')
  if (order.kind === 'listen') await line.listen(hear)
  if (order.kind === 'send') return await send(line, order.work)
  if (order.kind === 'report') return await report(order.count)
  const { user, system } = process.cpuUsage()
  // The memory of arrays is released a moment after the collection that finds them.
  for (let turn = 0; 'collects' in order && turn < 3; turn++) {
    global.gc?.()
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
  const { heapUsed, external } = process.memoryUsage()
  return { cpuUs: user + system, heldBytes: heapUsed + external }
}

process.on('message', (order: Order) => {
  void obey(order).then((answer) => process.send?.(answer))
})
