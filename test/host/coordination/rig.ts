// A virtual cluster whose nodes ask to run the same jobs. `runs` lists the members that ran each one.

import { hostOf } from '../../../src/host/coordination/base/host.ts'
import { COUNCIL_REQUEST, readAnswer } from '../../../src/host/coordination/council/messages.ts'
import type { OnceOptions, OnceResult, OnceRun } from '../../../src/index.ts'
import { type SimCluster, type SimClusterOptions, simCluster } from '../../../src/testing/index.ts'

export class OnceRig {
  readonly cluster: SimCluster
  readonly runs = new Map<string, string[]>()

  private constructor(cluster: SimCluster) {
    this.cluster = cluster
  }

  static async make(options: SimClusterOptions): Promise<OnceRig> {
    return new OnceRig(await simCluster(options))
  }

  /** All running nodes ask in the same instant to run a job that takes so long. */
  async all(key: string, options: Partial<OnceOptions> = {}, tookMs = 0) {
    const asked = this.cluster.names.map((name) => this.ask(name, key, options, tookMs))
    return await this.cluster.complete(Promise.all(asked))
  }

  /** The same for several jobs at once. */
  async allOf(keys: readonly string[]): Promise<void> {
    const { names } = this.cluster
    const asked = keys.flatMap((key) => names.map((name) => this.ask(name, key)))
    await this.cluster.complete(Promise.all(asked))
  }

  /** Resolves with false if the call rejects, as it does when its node ends. */
  async ask(
    name: string,
    key: string,
    options: Partial<OnceOptions> = {},
    tookMs = 0,
  ): Promise<OnceResult<void> | false> {
    const job = async () => {
      this.runs.set(key, [...this.runnersOf(key), name])
      if (tookMs > 0) await new Promise<void>((done) => this.cluster.after(tookMs, done))
    }
    return await this.cluster
      .node(name)
      .once(key, job, { ttlMs: 3_600_000, ...options })
      .catch(() => false as const)
  }

  runnersOf(key: string): readonly string[] {
    return this.runs.get(key) ?? []
  }
}

export interface Run {
  readonly name: string
  readonly signal: AbortSignal
  readonly fromMs: number
  untilMs?: number
}

/** A job that adds itself to `runs`, and ends with its signal or after this time. */
export function recordedJob(cluster: SimCluster, runs: Run[], name: string, tookMs?: number) {
  return async ({ signal }: OnceRun) => {
    const run: Run = { name, signal, fromMs: cluster.nowMs }
    runs.push(run)
    await new Promise<void>((done) => {
      signal.addEventListener('abort', () => done())
      if (tookMs !== undefined) cluster.after(tookMs, done)
    })
    run.untilMs = cluster.nowMs
  }
}

/** A cluster whose members have known each other for some seconds. */
export async function settled(options: SimClusterOptions): Promise<SimCluster> {
  const cluster = await simCluster(options)
  await cluster.run(3000)
  return cluster
}

/** The names of the seats in the latest term that any node knows, the first seat in front. */
export async function seatsOf(
  cluster: SimCluster,
  names = cluster.names,
): Promise<readonly string[]> {
  const poll = async (name: string) => {
    const { request } = hostOf(cluster.node(name))
    return readAnswer((await request(name, COUNCIL_REQUEST, { op: 'poll' })).text).term ?? []
  }
  const terms = (await cluster.complete(Promise.all(names.map(poll)))).flat()
  const [latest] = terms.sort((one, other) => (one.id < other.id ? 1 : -1))
  return latest?.seats.map(({ name }) => name) ?? []
}

export function messagesOf({ nodes }: SimCluster): number {
  return nodes.reduce((sum, node) => sum + (node.metrics().link_messages_sent_total ?? 0), 0)
}

/** A logger that adds its warnings to `lines`. */
export function loggerTo(lines: string[]) {
  const warn = (fields: unknown, text: string) => lines.push(`${text} ${JSON.stringify(fields)}`)
  return { debug() {}, info() {}, error() {}, warn }
}
