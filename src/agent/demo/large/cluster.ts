// A large local cluster: one agent, which is the seed and serves the dashboard, and all other members
// in worker processes. Each question goes to all of them.

import type { Profile, Receipt } from '../../../core/index.ts'
import { textFlag } from '../../command.ts'
import { CommandError, exits } from '../../contract.ts'
import { parseTimestamp } from '../../terminal/time.ts'
import { EventObserver } from '../event-observer.ts'
import { type Actor, lastOutput } from '../members.ts'
import type { Stage } from '../scenes.ts'
import { workersFor } from './capacity.ts'
import { EVENTS, type EventName, isExact, type Traffic, trafficOf } from './node-group.ts'
import { WorkerClient } from './worker-client.ts'

export class LargeCluster {
  readonly agent: Actor
  /** The names of the living members, the agent first. */
  living: readonly string[]
  ended: readonly string[] = []
  readonly #workers: readonly WorkerClient[]
  readonly #agentReceipts = new Map<unknown, Receipt>()

  /** Starts the workers and their nodes. The end of any process ends the demonstration. */
  constructor({ context, agents, fail }: Stage, agent: Actor, count: number) {
    const nameOf = (at: number) => `node-${String(at + 2).padStart(String(count).length, '0')}`
    const names = Array.from({ length: count - 1 }, (_, at) => nameOf(at))
    const processes = Array.from({ length: workersFor(count) }, () => agents.startWorker())
    this.agent = agent
    this.living = [agent.name, ...names]
    this.#workers = processes.map((process) => new WorkerClient(process, context.signal))
    for (const process of [agent.process, ...processes]) {
      const who = process === agent.process ? agent.name : `worker process ${process.pid}`
      const next = 'if the system ended it for lack of memory, start fewer members'
      void process.exited.then(() => {
        fail(new CommandError(exits.failed, `${who} has stopped; ${lastOutput(process)}`, next))
      })
    }
    const profile = textFlag(context.flags, 'profile') as Profile | undefined
    const options = {
      label: '',
      bind: '127.0.0.1:0',
      join: agent.address,
      profile,
      logger: false,
    } as const
    for (const [index, worker] of this.#workers.entries()) {
      const share = names.filter((_, at) => at % processes.length === index)
      worker.call('start', share, count, options).catch(fail)
    }
  }

  /** Counts of members, and the resources that the workers have used. */
  async progress() {
    const all = await this.#askAll((worker) => worker.call('progress'))
    const sum = (key: keyof (typeof all)[number]) => all.reduce((total, one) => total + one[key], 0)
    const isAgentComplete = sum('complete') > 0 && (await this.sizeAtAgent()) >= this.living.length
    return {
      started: sum('started') + 1,
      joined: sum('joined') + 1,
      complete: sum('complete') + Number(isAgentComplete),
      rows: sum('rows'),
      processorMs: Math.round(sum('processorMs')),
      memoryBytes: sum('memoryBytes'),
    }
  }

  /** Begins to record the events that the agent receives. */
  async followAgent(): Promise<void> {
    const { name } = this.agent
    await new EventObserver().follow(this.agent, ({ kind, name: event, from, at }) => {
      if (kind !== 'user' || !EVENTS.some((one) => one === event)) return
      this.#agentReceipts.set(event, { name, from: String(from), wallMs: parseTimestamp(at) })
    })
  }

  async send(source: string, event: EventName, { ends = false } = {}): Promise<void> {
    await this.#askAll((worker) => worker.call('send', source, event, ends))
    if (ends) await this.end([source])
  }

  /** Subscribes all members but the agent to a topic, and then publishes one message. */
  async publish(source: string): Promise<void> {
    await this.#askAll((worker) => worker.call('subscribe'))
    await this.#askAll((worker) => worker.call('publish', source))
  }

  async heardMs(): Promise<readonly number[]> {
    return (await this.#askAll((worker) => worker.call('heardMs'))).flat()
  }

  async end(names: readonly string[]): Promise<void> {
    this.living = this.living.filter((name) => !names.includes(name))
    this.ended = [...this.ended, ...names]
    await this.#askAll((worker) => worker.call('end', names))
  }

  async receipts(event: EventName): Promise<readonly Receipt[]> {
    const all = await this.#askAll((worker) => worker.call('receipts', event))
    return all.flat().concat(this.#agentReceipts.get(event) ?? [])
  }

  async traffic(): Promise<readonly Traffic[]> {
    const all = await this.#askAll((worker) => worker.call('traffic'))
    return [trafficOf(this.agent.name, await this.#agentMetrics()), ...all.flat()]
  }

  /** Whether all living members know which members have ended. */
  async agrees(): Promise<boolean> {
    const all = await this.#askAll((worker) => worker.call('agrees', this.living, this.ended))
    if (all.includes(false)) return false
    const { members } = await this.agent.client.ask('members')
    const living = members.filter(({ status }) => status === 'alive' || status === 'suspect')
    return isExact(living, this.living, this.ended)
  }

  /** The number of living members in the table of the agent. */
  async sizeAtAgent(): Promise<number> {
    return (await this.#agentMetrics()).members_alive ?? 0
  }

  async #agentMetrics(): Promise<Readonly<Record<string, number>>> {
    return (await this.agent.client.ask('figures')).samples.at(-1)?.values ?? {}
  }

  async #askAll<T>(ask: (worker: WorkerClient) => Promise<T>): Promise<T[]> {
    return await Promise.all(this.#workers.map(ask))
  }
}
