// Starts the processes of a comparison, and reads what they use.

import { type ChildProcess, execFileSync, fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { progress } from '../support/lines.ts'
import { type Broker, PACKAGES, type Start, type System } from './clients.ts'
import type { Commands } from './worker.ts'

const SERVER_OPTIONS: Readonly<Record<Broker, readonly string[]>> = {
  // By default Redis disconnects a subscriber for which 32 MB wait.
  redis: ['--bind', '127.0.0.1', '--save', '', '--client-output-buffer-limit', 'pubsub 0 0 0'],
  nats: ['--addr', '127.0.0.1'],
}

const running = new Set<ChildProcess>()
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL')
})
process.on('SIGTERM', () => process.exit(2))

/** Ends the benchmark if this process cannot start, or ends too early. */
function watch(child: ChildProcess): ChildProcess {
  const fail = (text: string, status: number) => {
    progress(`${child.spawnfile} ${text}`)
    process.exit(status)
  }
  running.add(child)
  child.on('error', ({ message }) => fail(`did not start (${message}); install it`, 2))
  return child.on('exit', (status) => running.has(child) && fail(`ended with status ${status}`, 1))
}

class Worker {
  readonly child = watch(
    fork(new URL('worker.js', import.meta.url), { execArgv: [...process.execArgv, '--expose-gc'] }),
  )

  async ask<Name extends keyof Commands>(
    name: Name,
    ...values: Parameters<Commands[Name]>
  ): Promise<Awaited<ReturnType<Commands[Name]>>> {
    this.child.send([name, ...values])
    const [{ result }] = await once(this.child, 'message')
    return result
  }
}

interface Server {
  readonly child: ChildProcess
  readonly address: string
}

async function startServer(broker: Broker): Promise<Server> {
  if (!existsSync(new URL('node_modules', PACKAGES[broker])))
    execFileSync('npm', ['ci', '--ignore-scripts', '--loglevel=error'], { cwd: PACKAGES[broker] })
  const port = await freePort()
  const options = [...SERVER_OPTIONS[broker], '--port', String(port)]
  const child = watch(spawn(`${broker}-server`, options, { stdio: 'ignore' }))
  while (!(await isListening(port))) await sleep(20)
  return { child, address: `127.0.0.1:${port}` }
}

function isListening(port: number): Promise<boolean> {
  const socket = net.connect(port, '127.0.0.1')
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy())
}

async function freePort(): Promise<number> {
  const server = net.createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as net.AddressInfo
  server.close()
  await once(server, 'close')
  return port
}

/** The processes of one system: a sender, its receivers, and the server of a broker. */
export class Group {
  readonly sender = new Worker()
  readonly receivers: readonly Worker[]
  readonly workers: readonly Worker[]
  readonly #server: Server | undefined

  private constructor(members: number, server: Server | undefined) {
    this.receivers = Array.from({ length: members - 1 }, () => new Worker())
    this.workers = [this.sender, ...this.receivers]
    this.#server = server
  }

  static async start(
    system: System,
    { members, usesEvents }: Pick<Start, 'members' | 'usesEvents'>,
  ): Promise<Group> {
    const server = system === 'hearsay' ? undefined : await startServer(system)
    const group = new Group(members, server)
    const start = (worker: Worker, index: number, address = server?.address) =>
      worker.ask('start', system, { members, usesEvents, index, address })
    const seed = await start(group.sender, 0)
    await Promise.all(group.receivers.map((worker, at) => start(worker, at + 1, seed)))
    await Promise.all(group.workers.map((worker) => worker.ask('subscribe')))
    return group
  }

  /** Adds up a number from each worker. */
  async sum(ask: (worker: Worker) => Promise<number>): Promise<number> {
    return (await Promise.all(this.workers.map(ask))).reduce((sum, one) => sum + one)
  }

  /** Processor time so far. That of the server is from Linux' table of processes, in ticks of 10 ms. */
  async cpuUs(): Promise<number> {
    const workersUs = await this.sum((worker) => worker.ask('cpuUs'))
    if (this.#server === undefined) return workersUs
    const fields = readFileSync(`/proc/${this.#server.child.pid}/stat`, 'utf8').split(' ')
    return workersUs + (Number(fields[13]) + Number(fields[14])) * 10_000
  }

  /** Workers end by themselves, so that they write their profiles under `node --cpu-prof`. */
  async stop(): Promise<void> {
    for (const { child } of [...this.workers, ...(this.#server ? [this.#server] : [])]) {
      running.delete(child)
      if (child.connected) child.disconnect()
      else child.kill('SIGKILL')
      await once(child, 'exit')
    }
  }
}
