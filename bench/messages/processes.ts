// Starts the processes of a comparison, and reads what they use.

import { type ChildProcess, execFileSync, fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import net from 'node:net'
import { fileURLToPath } from 'node:url'
import type { Medium, Order } from './worker.ts'

const WORKER = fileURLToPath(new URL('worker.js', import.meta.url))
const running = new Set<ChildProcess>()
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL')
})

export interface Usage {
  readonly cpuUs: number
  /** Memory; after a garbage collection if the order asks for one. */
  readonly heldBytes: number
}

export class Worker {
  readonly child: ChildProcess = fork(WORKER, { execArgv: ['--expose-gc'] })

  constructor() {
    running.add(this.child)
  }

  async ask<T = object>(order: Order): Promise<T> {
    const answer = once(this.child, 'message')
    this.child.send(order)
    const [message] = (await answer) as [T]
    return message
  }

  stop(): void {
    running.delete(this.child)
    this.child.kill('SIGKILL')
  }
}

/** A Redis server in memory alone, on a free port of loopback; undefined if none is installed. */
export async function startRedis(): Promise<RedisServer | undefined> {
  try {
    execFileSync('redis-server', ['--version'])
  } catch {
    return undefined
  }
  const port = await freePort()
  const options = [
    '--save',
    '',
    '--appendonly',
    'no',
    '--bind',
    '127.0.0.1',
    '--port',
    String(port),
  ]
  // By default it disconnects a subscriber for which 32 MB wait.
  const patient = ['--client-output-buffer-limit', 'pubsub 0 0 0']
  const child = spawn('redis-server', [...options, ...patient], { stdio: 'ignore' })
  running.add(child)
  return new RedisServer(child, port)
}

export class RedisServer {
  readonly #child: ChildProcess
  readonly port: number

  constructor(child: ChildProcess, port: number) {
    this.#child = child
    this.port = port
  }

  /** Processor time so far, from Linux' table of processes in ticks of 10 ms. */
  get cpuUs(): number {
    const fields = readFileSync(`/proc/${this.#child.pid}/stat`, 'utf8').split(' ')
    return (Number(fields[13]) + Number(fields[14])) * 10_000
  }

  stop(): void {
    running.delete(this.#child)
    this.#child.kill('SIGKILL')
  }
}

async function freePort(): Promise<number> {
  const server = net.createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as net.AddressInfo
  server.close()
  await once(server, 'close')
  return port
}

/** A sender and its receivers, all of which know each other. */
export class Group {
  readonly sender: Worker
  readonly receivers: readonly Worker[]

  private constructor(sender: Worker, receivers: readonly Worker[]) {
    this.sender = sender
    this.receivers = receivers
  }

  static async start(medium: Medium, receivers: number, redisPort: number): Promise<Group> {
    const members = receivers + 1
    const workers = Array.from({ length: members }, () => new Worker())
    const [sender, ...others] = workers as [Worker, ...Worker[]]
    const common = { medium, redisPort, members }
    const { address } = await sender.ask<{ address: string }>({
      kind: 'start',
      start: { ...common, name: 'sender', join: undefined },
    })
    await Promise.all(
      others.map(async (worker, i) => {
        const start = { ...common, name: `receiver-${i + 1}`, join: address }
        await worker.ask({ kind: 'start', start })
        await worker.ask({ kind: 'listen' })
      }),
    )
    return new Group(sender, others)
  }

  async usage(): Promise<number> {
    const workers = [this.sender, ...this.receivers]
    const usages = await Promise.all(workers.map((one) => one.ask<Usage>({ kind: 'usage' })))
    return usages.reduce((sum, { cpuUs }) => sum + cpuUs, 0)
  }

  stop(): void {
    for (const worker of [this.sender, ...this.receivers]) worker.stop()
  }
}
