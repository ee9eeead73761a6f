// Starts the processes of a comparison, and reads what they use.

import { type ChildProcess, fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { progress } from './lines.ts'

export type Broker = 'redis' | 'nats'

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

interface Started {
  readonly child: ChildProcess
}

/** A process that runs `file`, which calls `answerCommands`. It takes one command at a time. */
export class Worker<Commands extends Record<string, (...values: never[]) => unknown>> {
  readonly child: ChildProcess

  constructor(file: URL) {
    this.child = watch(fork(file, { execArgv: [...process.execArgv, '--expose-gc'] }))
  }

  async ask<Name extends keyof Commands>(
    name: Name,
    ...values: Parameters<Commands[Name]>
  ): Promise<Awaited<ReturnType<Commands[Name]>>> {
    this.child.send([name, ...values])
    const [{ result }] = await once(this.child, 'message')
    return result
  }
}

export interface Server extends Started {
  readonly address: string
}

export async function startServer(broker: Broker, more: readonly string[] = []): Promise<Server> {
  const port = await freePort()
  const options = [...SERVER_OPTIONS[broker], ...more, '--port', String(port)]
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

export async function freePort(): Promise<number> {
  const server = net.createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as net.AddressInfo
  server.close()
  await once(server, 'close')
  return port
}

/** The processor time of these processes so far, from Linux' table of processes, in ticks of 10 ms. */
export function cpuUsOf(processes: readonly (Started | undefined)[]): number {
  let ticks = 0
  for (const { child } of processes.filter((one) => one !== undefined)) {
    const fields = readFileSync(`/proc/${child.pid}/stat`, 'utf8').split(' ')
    ticks += Number(fields[13]) + Number(fields[14])
  }
  return ticks * 10_000
}

/** Workers end by themselves, so that they write their profiles under `node --cpu-prof`. */
export async function stopAll(processes: readonly (Started | undefined)[]): Promise<void> {
  for (const { child } of processes.filter((one) => one !== undefined)) {
    running.delete(child)
    if (child.connected) child.disconnect()
    else child.kill('SIGKILL')
    await once(child, 'exit')
  }
}
