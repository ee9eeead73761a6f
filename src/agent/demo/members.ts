// The members of `hearsay up`, each a process of its own. Finds free ports for them, starts, kills
// and restarts them under the same name and address, and ends them with their parent.

import { stateFolder } from '../../node/state-folder.ts'
import { clientOf } from '../chosen-agent.ts'
import type { AgentClient } from '../client.ts'
import type { CommandContext, MemberProcess, ReadyMessage, WorkerProcess } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { linkOf } from '../http/sessions.ts'
import { tcpBindError, udpBindError } from '../port-check.ts'
import { runningAgents } from '../settings/agent-entries.ts'
import { visible } from '../terminal/text.ts'

const NAMES =
  'ann bob cat dan eve fay gus hal ivy jon kim leo mia ned ora pam quin ron sue tom uma val wes xia zoe'.split(
    ' ',
  )
const FIRST_PORT = 7946
/** Ports to try for one member, since another `hearsay up` may start at the same moment. */
const TRIES_MAX = 5
const LAST_LINES = 6
const PORTS_MAX = 2000
/** Distance between the first ports of two runs of `hearsay up`. */
const BLOCK_PORTS = 50

/** Largest number of members with a process of their own: each has a name from the list. */
export const agentsMax = NAMES.length

export interface Actor {
  readonly name: string
  readonly address: string
  /** URL of its HTTP API and its pages. */
  readonly url: string
  /** Opens its dashboard. */
  readonly link: string
  readonly client: AgentClient
  readonly process: MemberProcess
}

export class DemoMembers {
  readonly #context: CommandContext
  readonly #profile: string | undefined
  readonly #actorByName = new Map<string, Actor>()
  readonly #processes = new Set<MemberProcess>()
  readonly #givenPorts = new Set<number>()
  #firstPort = FIRST_PORT

  constructor(context: CommandContext, profile: string | undefined) {
    this.#context = context
    this.#profile = profile
  }

  /** The running members, in the order in which they were first started. */
  get actors(): readonly Actor[] {
    return [...this.#actorByName.values()]
  }

  /** Starts `count` members: one, then the others, which join it. */
  async open(count: number): Promise<void> {
    const first = await this.openFirst()
    const ports = await this.#freePorts(count - 1)
    // The members become ready in any order, so they are sorted afterwards.
    const others = ports.map((port, at) => this.#join(nameAt(at + 1), port, first.address))
    await Promise.all(others)
    this.#sort()
  }

  /**
   * Starts the first member. It is never killed, so its port reserves a block of ports: another
   * `hearsay up` takes another block, and never the port of a member that was killed here.
   */
  async openFirst(): Promise<Actor> {
    for (let triesLeft = TRIES_MAX; ; triesLeft--) {
      this.#firstPort = await freeBlock(this.#firstPort)
      const address = `127.0.0.1:${this.#firstPort}`
      try {
        // Its only seed is its own address, so that it does not join other agents on this machine.
        return await this.#start(nameAt(0), address, [address])
      } catch (error) {
        if (triesLeft === 1 || !isTaken(error)) throw error
      }
    }
  }

  /** Starts a process for many nodes, which ends with the members. */
  startWorker(): WorkerProcess {
    this.#context.signal.throwIfAborted()
    const process = this.#context.parts.spawnWorker()
    this.#track(process)
    return process
  }

  /** Starts a member that was killed, under its name and address. */
  async restart(actor: Actor): Promise<Actor> {
    const others = this.actors.filter((one) => one.name !== actor.name)
    return await this.#start(
      actor.name,
      actor.address,
      others.slice(0, 2).map((one) => one.address),
    )
  }

  /** Kills a member before it can leave the cluster, and resolves once its process has ended. */
  async kill(actor: Actor): Promise<void> {
    this.#actorByName.delete(actor.name)
    actor.process.kill()
    await actor.process.exited
  }

  /** Ends all members, and resolves when their processes have ended. */
  async close(): Promise<void> {
    for (const one of this.#processes) one.stop()
    const timer = setTimeout(() => this.killAll(), 2000)
    await Promise.all([...this.#processes].map((one) => one.exited))
    clearTimeout(timer)
    // This removes the entries of members that were killed.
    const { env, platform } = this.#context.io
    runningAgents(stateFolder(env, platform), platform)
  }

  /** Kills all members at once, for when this process exits. */
  killAll(): void {
    for (const one of this.#processes) one.kill()
  }

  /** Starts a member that joins; at another port if its port was taken meanwhile. */
  async #join(name: string, firstChoice: number, seed: string): Promise<Actor> {
    let port = firstChoice
    for (let triesLeft = TRIES_MAX; ; triesLeft--) {
      try {
        return await this.#start(name, `127.0.0.1:${port}`, [seed])
      } catch (error) {
        if (triesLeft === 1 || !isTaken(error)) throw error
        port = (await this.#freePorts(1))[0] ?? 0
      }
    }
  }

  /** Reserves free ports of our block that no member has, not even one that is still starting. */
  async #freePorts(count: number): Promise<readonly number[]> {
    const ports = await freePorts(count, this.#firstPort + 1, this.#givenPorts)
    for (const port of ports) this.#givenPorts.add(port)
    return ports
  }

  async #start(name: string, address: string, seeds: readonly string[]): Promise<Actor> {
    // Start no member after the others were asked to end.
    this.#context.signal.throwIfAborted()
    const process = this.#context.parts.spawnMember([
      'agent',
      '--child',
      '--dev',
      '--ui-write',
      ...['--durability', 'none'],
      ...['--name', name, '--bind', address, '--log-level', 'warn', '--log-format', 'json'],
      ...seeds.flatMap((seed) => ['--join', seed]),
      ...(this.#profile === undefined ? [] : ['--profile', this.#profile]),
    ])
    this.#track(process)
    const ready = await process.ready
    if (ready === undefined) throw cannotStart(name, process)
    const actor = this.#enter(ready, process)
    this.#actorByName.set(name, actor)
    return actor
  }

  #track(process: MemberProcess): void {
    this.#processes.add(process)
    process.exited.then(() => this.#processes.delete(process)).catch(() => undefined)
  }

  #enter(ready: ReadyMessage, process: MemberProcess): Actor {
    const client = clientOf(this.#context, ready.url, ready.token)
    const { name, address, url } = ready
    return { name, address, url, link: linkOf(url, ready.token), client, process }
  }

  #sort(): void {
    const sorted = [...this.#actorByName].sort(([a], [b]) => NAMES.indexOf(a) - NAMES.indexOf(b))
    this.#actorByName.clear()
    for (const [name, actor] of sorted) this.#actorByName.set(name, actor)
  }
}

function nameAt(at: number): string {
  return NAMES[at] ?? `node-${at + 1}`
}

function cannotStart(name: string, process: MemberProcess): CommandError {
  return new CommandError(
    exits.failed,
    `${name} did not start; ${lastOutput(process)}`,
    'hearsay doctor',
  )
}

/** The last lines of a process that has ended, for an error message. */
export function lastOutput(process: MemberProcess): string {
  const lines = process.lastWords().trim().split('\n').slice(-LAST_LINES)
  const words = lines.map((line) => visible(line.trim(), 300)).join('\n       ')
  return words === '' ? 'the process ended without any output' : `its last output:\n       ${words}`
}

/** The last log lines of a member are the only sign of why it ended. */
function isTaken(error: unknown): boolean {
  return error instanceof CommandError && error.message.includes('is in use')
}

/** Ports on loopback that are free for UDP and TCP now, from `from` on, and not in `given`. */
export async function freePorts(
  count: number,
  from = FIRST_PORT,
  given: ReadonlySet<number> = new Set(),
): Promise<readonly number[]> {
  const ports: number[] = []
  for (let port = from; ports.length < count && port < from + PORTS_MAX; port++) {
    if (!given.has(port) && (await isFree(port))) ports.push(port)
  }
  if (ports.length < count) throw noPorts(count, from)
  return ports
}

/** The first port of the next block, from this one on, whose first port is free. */
async function freeBlock(from: number): Promise<number> {
  for (let port = from; port < from + PORTS_MAX; port += BLOCK_PORTS) {
    if (await isFree(port)) return port
  }
  throw noPorts(1, from)
}

function noPorts(count: number, from: number): CommandError {
  const message = `fewer than ${count} ports from ${from} on are free on 127.0.0.1`
  return new CommandError(exits.failed, message, 'start fewer members, or stop other programs')
}

async function isFree(port: number): Promise<boolean> {
  return !(await tcpBindError('127.0.0.1', port)) && !(await udpBindError('127.0.0.1', port))
}
