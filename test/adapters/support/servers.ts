// HTTP servers in processes of their own, each with a node of one cluster. A program prints its URL
// once its node knows all others; the test talks to it by requests.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'
import { PROJECT } from './project.ts'

const START_WITHIN_MS = 120_000

export class Server {
  readonly url: string
  readonly #child: ChildProcess

  constructor(url: string, child: ChildProcess) {
    this.url = url
    this.#child = child
  }

  /** The JSON that the server answers with. */
  async get<T>(path: string): Promise<T> {
    const response = await fetch(this.url + path)
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`)
    return (await response.json()) as T
  }

  /** Kills the process, and resolves once it has ended. */
  async kill(): Promise<void> {
    const exit = once(this.#child, 'exit')
    this.#child.kill('SIGKILL')
    await exit
  }

  freeze(): void {
    this.#child.kill('SIGSTOP')
  }

  thaw(): void {
    this.#child.kill('SIGCONT')
  }
}

export class Servers implements AsyncDisposable {
  readonly all: readonly [Server, Server, Server]
  readonly #children: readonly ChildProcess[]

  private constructor(all: Servers['all'], children: readonly ChildProcess[]) {
    this.all = all
    this.#children = children
  }

  /** Starts `programs/NAME.mjs` three times, with the words as arguments. */
  static async start(name: string, ...words: readonly string[]): Promise<Servers> {
    const program = `${PROJECT}/programs/${name}.mjs`
    const seed = `127.0.0.1:${await freePort()}`
    const start = (bind: string) => {
      const env = { ...process.env, SEED: seed, BIND: bind }
      return spawn(process.execPath, [program, ...words], {
        env,
        stdio: ['ignore', 'pipe', 'inherit'],
      })
    }
    const children = [start(seed), start('127.0.0.1:0'), start('127.0.0.1:0')] as const
    const serverOf = async (child: ChildProcess) => new Server(await firstLine(child), child)
    try {
      const [one, other, last] = children
      const all = [serverOf(one), serverOf(other), serverOf(last)] as const
      return new Servers(await Promise.all(all), children)
    } catch (error) {
      await end(children)
      throw error
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await end(this.#children)
  }
}

async function firstLine({ stdout }: ChildProcess): Promise<string> {
  if (stdout === null) throw new Error('the output of the program is not read')
  const lines = createInterface({ input: stdout })
  const [line] = await once(lines, 'line', { signal: AbortSignal.timeout(START_WITHIN_MS) })
  return line
}

async function end(children: readonly ChildProcess[]): Promise<void> {
  const ended = children.map(async (child) => {
    if (child.exitCode !== null || child.signalCode !== null) return
    const exit = once(child, 'exit')
    child.kill('SIGKILL')
    await exit
  })
  await Promise.all(ended)
}

/** A port that the system has just chosen. */
async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = server.address()
  server.close()
  await once(server, 'close')
  return typeof address === 'object' && address !== null ? address.port : 0
}
