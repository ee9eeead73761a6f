// Runs the pods of billing.mjs on their hosts, and is their clients. It notes what they have confirmed.
// Requests and the database use sockets in a folder, so a partition separates only the pods from each other.

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, vi } from 'vitest'
import { Random } from '../../../src/core/index.ts'
import type { Copy } from '../support/copy.ts'
import type { Example } from '../support/example.ts'
import type { Host } from './hosts.ts'
import type { Postgres } from './server.ts'

export const LIMIT = 40
export const NIGHT_MS = 2000
export const PATIENTLY = { timeout: 90_000, interval: 200 }
const ROUND_MS = 150
/** A scheduler may miss a time this close to its start, and the members one this close to their end. */
const EDGE_MS = 1000

export const TABLES = `CREATE TABLE charges (night bigint); CREATE TABLE holds (since bigint); CREATE TABLE payments (id text);
  CREATE TABLE prices (item text, price text); INSERT INTO prices VALUES ('tea', 'first')`

export interface Pod {
  readonly host: Host
  readonly socket: string
  readonly process: Example
}

export class Billing implements AsyncDisposable {
  /** The pods that get requests. */
  serving: readonly Pod[] = []
  /** The paths of the requests that have succeeded, and the answers to the others. */
  readonly confirmed: string[] = []
  readonly failures: string[] = []
  /** How many requests of each client have passed the limiter. */
  readonly passedByClient = new Map<string, number>()
  readonly #copy: Copy
  readonly #db: Postgres
  readonly #hosts: readonly Host[]
  readonly #key = randomBytes(32).toString('base64')
  readonly #random = new Random(1)
  readonly #pods: Pod[] = []
  readonly #open = new Map<Promise<unknown>, Pod>()
  /** The periods without a scheduler. */
  readonly #stops: { readonly fromMs: number; toMs: number }[] = []
  #rounds = 0

  constructor(copy: Copy, db: Postgres, hosts: readonly Host[]) {
    this.#copy = copy
    this.#db = db
    this.#hosts = hosts
  }

  get output(): string {
    return this.#pods.map(({ process }, at) => `--- pod-${at}\n${process.output}`).join('\n')
  }

  // ---- pods -------------------------------------------------------------------------------

  /** Starts pods with new names on free hosts, and resolves when they serve. */
  async start(count: number): Promise<void> {
    const free = this.#hosts.filter((host) => this.serving.every((pod) => pod.host !== host))
    await Promise.all(free.slice(0, count).map((host) => this.#startOn(host)))
  }

  async #startOn(host: Host): Promise<void> {
    const name = `pod-${this.#pods.length}`
    const socket = join(this.#copy.folder, `${name}.sock`)
    const env = {
      HEARSAY_KEY: this.#key,
      HEARSAY_JOIN: this.#hosts.map(({ address }) => address).join(),
      LIMIT: `${LIMIT}`,
      NIGHT_S: `${NIGHT_MS / 1000}`,
      SOCKET: socket,
    }
    const command = `exec ${host.enter} unshare --uts sh -ec 'hostname ${name}; exec node billing.mjs'`
    const pod = { host, socket, process: this.#copy.start(command, { ...env, ...this.#db.env }) }
    this.#pods.push(pod)
    await pod.process.prints(/^serves/)
    this.serving = [...this.serving, pod]
    for (const stop of this.#stops) stop.toMs = Math.min(stop.toMs, Date.now() + EDGE_MS)
  }

  /** As behind a load balancer, a pod gets SIGTERM only when it has answered its requests. */
  async end(pods: readonly Pod[], signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.serving = this.serving.filter((pod) => !pods.includes(pod))
    const open = [...this.#open].filter(([, pod]) => pods.includes(pod))
    if (signal === 'SIGTERM') await Promise.all(open.map(([answer]) => answer))
    for (const { process } of pods) process.signal(signal)
    if (this.serving.length === 0)
      this.#stops.push({ fromMs: Date.now() - EDGE_MS, toMs: Number.POSITIVE_INFINITY })
    for (const { process } of pods)
      expect(await process.status(), process.output).toBe(signal === 'SIGTERM' ? 0 : null)
  }

  // ---- clients ----------------------------------------------------------------------------

  /** Resolves with the answer; undefined after a failure or a refusal. */
  ask(
    path: string,
    pod = this.serving[this.#random.below(this.serving.length || 1)],
  ): Promise<unknown> {
    if (pod === undefined) return Promise.resolve(undefined)
    const answer = this.#ask(path, pod)
      .catch((error) => void this.failures.push(`${path}: ${error.message}`))
      .finally(() => this.#open.delete(answer))
    this.#open.set(answer, pod)
    return answer
  }

  async #ask(path: string, { socket }: Pod): Promise<unknown> {
    const request = get({ socketPath: socket, path, agent: false })
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    const body = await text(response)
    if (response.statusCode === 429) return undefined
    if (response.statusCode !== 200) throw new Error(body)
    this.confirmed.push(path)
    return JSON.parse(body)
  }

  async hit(client: string, pod?: Pod): Promise<void> {
    const hasPassed = (await this.ask(`/limited/${client}`, pod)) === true
    this.passedByClient.set(client, (this.passedByClient.get(client) ?? 0) + Number(hasPassed))
  }

  /** One request of each kind. */
  round(): Promise<unknown> {
    const id = this.#rounds++
    const paths = [`/edit/${id % 5}/${id}`, `/flags/${id}`, `/${id % 2 ? 'once' : 'claim'}/${id}`]
    const client = [...this.passedByClient.keys()].at(-1)
    return Promise.all([...paths.map((path) => this.ask(path)), client && this.hit(client)])
  }

  async underLoad(action: () => Promise<void>): Promise<void> {
    const ended = action().then(() => true)
    do void this.round()
    while (!(await Promise.race([ended, sleep(ROUND_MS, false)])))
    await Promise.all(this.#open.keys())
  }

  // ---- billing ----------------------------------------------------------------------------

  /**
   * No design can tell a kill between a charge and the end of its job from one before the charge. So a test holds
   * the runs from a later night on, which this resolves with when the night before it has been charged.
   */
  async holdBilling(): Promise<number> {
    const night = (Math.ceil((Date.now() + 500) / NIGHT_MS) + 1) * NIGHT_MS
    await this.#db.query(`INSERT INTO holds VALUES (${night})`)
    await this.printerOf(`charged ${night - NIGHT_MS}`)
    return night
  }

  async releaseBilling(): Promise<void> {
    await this.#db.query('DELETE FROM holds')
  }

  /** Resolves with the pod that prints this line. */
  printerOf(line: string): Promise<Pod> {
    const find = () => {
      const pod = this.#pods.find(({ process }) => process.output.includes(line))
      if (pod === undefined) throw new Error(`no pod prints "${line}"`)
      return pod
    }
    return vi.waitFor(find, { ...PATIENTLY, interval: 10 })
  }

  /** Lists, at each call, the nights up to this moment that have no charge, although they have begun or had a scheduler. */
  missedSoFar(): () => Promise<readonly number[]> {
    const untilMs = Date.now()
    const sql = `SELECT generate_series(min(night), ${untilMs}, ${NIGHT_MS}) FROM charges EXCEPT SELECT night FROM charges`
    const isDue = (night: number) =>
      this.output.includes(`begins ${night}`) ||
      !this.#stops.some(({ fromMs, toMs }) => fromMs <= night && night <= toMs)
    return async () => (await this.#db.query(sql)).map(Number).filter(isDue)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { process } of this.#pods) process.signal('SIGKILL')
    await Promise.all(this.#pods.map(({ process }) => process.status()))
  }
}
