// The platform of billing.mjs. It runs each pod on a new host, lists the pods under one name, and has their database on a further host.
// Requests use sockets in a folder, so they also reach a pod that has lost its network.

import { randomBytes } from 'node:crypto'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { vi } from 'vitest'
import type { Copy } from '../support/copy.ts'
import type { Example } from '../support/example.ts'
import { type Host, makeNetwork, NAME_SERVER, type Network } from './hosts.ts'
import { Postgres } from './server.ts'

export const NIGHT_MS = 10_000
export const PATIENTLY = { timeout: 90_000, interval: 500 }

const TABLES = `CREATE TABLE charges (night bigint, run uuid UNIQUE); CREATE TABLE holds (since bigint);
  CREATE TABLE payments (id text, run uuid);
  CREATE TABLE prices (item text, price text); INSERT INTO prices VALUES ('tea', 'first')`

export interface Pod {
  readonly name: string
  readonly host: Host
  readonly socket: string
  readonly process: Example
}

export interface Database {
  readonly host: Host
  readonly server: Postgres
}

export class Billing implements AsyncDisposable {
  /** The pods that get requests. */
  serving: readonly Pod[] = []
  /** The periods in which no pod ran. */
  readonly stops = [{ fromMs: 0, toMs: Number.POSITIVE_INFINITY }]
  readonly #copy: Copy
  readonly #program: string
  readonly #folder: string
  readonly #network: Network
  readonly #key = randomBytes(32).toString('base64')
  readonly #pods: Pod[] = []
  readonly #listed = new Set<Host>()
  readonly #databases: Database[] = []
  #primary: Database | undefined

  private constructor(copy: Copy, program: string, network: Network) {
    this.#copy = copy
    this.#program = program
    this.#network = network
    this.#folder = mkdtempSync(join(copy.folder, 'pods-'))
    writeFileSync(join(this.#folder, 'resolv.conf'), `nameserver ${NAME_SERVER}\n`)
  }

  static async create(copy: Copy, program: string): Promise<Billing> {
    return new Billing(copy, program, await makeNetwork())
  }

  output(): string {
    return this.#pods.map(({ name, process }) => `--- ${name}\n${process.output}`).join('\n')
  }

  // ---- the database -----------------------------------------------------------------------

  get primary(): Database {
    if (this.#primary === undefined) throw new Error('create the database first')
    return this.#primary
  }

  async createDatabase(moreTables: string): Promise<void> {
    const database = await this.#addDatabase()
    await database.server.create()
    await database.server.query(`${moreTables} ${TABLES}`)
    await this.switchTo(database)
  }

  async addReplica(): Promise<Database> {
    const replica = await this.#addDatabase()
    await replica.server.follow(this.primary.host)
    return replica
  }

  async #addDatabase(): Promise<Database> {
    const host = await this.#network.addHost()
    const database = { host, server: new Postgres(host) }
    this.#databases.push(database)
    return database
  }

  /** Points the name of the database at this server. */
  async switchTo(database: Database): Promise<void> {
    this.#primary = database
    await this.#network.list('db', [database.host])
  }

  // ---- pods -------------------------------------------------------------------------------

  /** Starts pods with new names and addresses, and resolves when they serve. */
  async start(count: number): Promise<void> {
    const hosts = await Promise.all(Array.from({ length: count }, () => this.#network.addHost()))
    for (const host of hosts) this.#listed.add(host)
    await this.#network.list('shop', [...this.#listed])
    await Promise.all(hosts.map((host) => this.#startOn(host)))
  }

  async #startOn(host: Host): Promise<void> {
    const name = `pod-${this.#pods.length}`
    const socket = join(this.#folder, `${name}.sock`)
    const env = {
      DATABASE_URL: 'postgres://shop@db/postgres',
      HEARSAY_KEY: this.#key,
      NIGHT_S: `${NIGHT_MS / 1000}`,
      SOCKET: socket,
    }
    const inside = `hostname ${name}; mount --bind ${this.#folder}/resolv.conf /etc/resolv.conf; exec node ${this.#program}`
    const command = `exec ${host.enter} unshare --uts --mount sh -ec '${inside}'`
    const pod = { name, host, socket, process: this.#copy.start(command, env) }
    this.#pods.push(pod)
    await pod.process.prints(/^serves/)
    this.serving = [...this.serving, pod]
    for (const stop of this.stops) stop.toMs = Math.min(stop.toMs, Date.now())
  }

  /** Takes pods out of the load balancer. */
  withdraw(pods: readonly Pod[]): void {
    if (this.serving.length > 0 && this.serving.every((pod) => pods.includes(pod)))
      this.stops.push({ fromMs: Date.now(), toMs: Number.POSITIVE_INFINITY })
    this.serving = this.serving.filter((pod) => !pods.includes(pod))
  }

  /** Resolves with the exit status of each pod. The name still lists them. */
  signal(pods: readonly Pod[], signal: 'SIGTERM' | 'SIGKILL'): Promise<(number | null)[]> {
    this.withdraw(pods)
    for (const { process } of pods) process.signal(signal)
    return Promise.all(pods.map(({ process }) => process.status()))
  }

  async unlist(pods: readonly Pod[]): Promise<void> {
    for (const { host } of pods) this.#listed.delete(host)
    await this.#network.list('shop', [...this.#listed])
  }

  // ---- billing ----------------------------------------------------------------------------

  /**
   * No design can tell a kill between a charge and the end of its job from one before the charge. So a test holds
   * the runs from the next night on. Resolves with the pod that has begun the first of them.
   */
  async holdBilling(): Promise<Pod> {
    const night = nextNight(Date.now() + 2000)
    await this.primary.server.query(`INSERT INTO holds VALUES (${night})`)
    return await this.printerOf(`begins ${night}`)
  }

  async releaseBilling(): Promise<void> {
    await this.primary.server.query('DELETE FROM holds')
  }

  async nextCharge(): Promise<void> {
    await this.printerOf(`charged ${nextNight(Date.now())}`)
  }

  /** Resolves with the pod that prints this line. */
  printerOf(line: string): Promise<Pod> {
    const find = () => {
      const pod = this.#pods.find(({ process }) => process.output.includes(line))
      if (pod === undefined) throw new Error(`no pod prints "${line}"`)
      return pod
    }
    return vi.waitFor(find, { ...PATIENTLY, interval: 20 })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.signal(this.#pods, 'SIGKILL')
    for (const { server } of this.#databases) await server[Symbol.asyncDispose]()
    await this.#network[Symbol.asyncDispose]()
  }
}

export const nextNight = (afterMs: number) => (Math.floor(afterMs / NIGHT_MS) + 1) * NIGHT_MS
export const msToNextNight = () => NIGHT_MS - (Date.now() % NIGHT_MS)
