// What the upgrade and its rollback keep of values, finished jobs, histories and quotas, with real processes.
// It plays one, two and three replicas with each kind of storage, replaced one by one and after a stop of all.

import { afterAll, beforeAll, test } from 'vitest'
import { install } from '../adapters/support/install.ts'
import { NEWEST } from '../adapters/support/project.ts'
import { Postgres } from '../examples/postgres/server.ts'
import { LAST, TODAY } from './support/builds.ts'
import { loopback } from './support/place.ts'
import { temporaryFolder } from './support/program.ts'
import { Process, WAIT_MS } from './support/upgrade/process.ts'
import { at, until } from './support/waiting.ts'

const KEY = Buffer.alloc(32, 7).toString('base64')
/** The few hits of the checks must not use it up. */
const LIMIT = 100
const FEW_HITS = 20
const copyBack = (
  label: string,
) => `CREATE TABLE IF NOT EXISTS hearsay_state (LIKE hearsay_store.state INCLUDING ALL);
  INSERT INTO hearsay_state SELECT label, log, part, parts, bytes FROM hearsay_store.state
  WHERE label = '${label}' AND log <> '' ON CONFLICT DO NOTHING`

interface Shape {
  readonly storage: 'PostgreSQL' | 'a dataDir' | 'default folders'
  readonly replicas: number
  readonly way: 'one by one' | 'after a stop of all'
}

const server = new Postgres()
let services = 0

class Service implements AsyncDisposable {
  readonly running: Process[] = []
  readonly #shape: Shape
  readonly #id = ++services
  readonly #label = `shop${this.#id}`
  readonly #folder = temporaryFolder()
  readonly #started: Process[] = []

  constructor(shape: Shape) {
    this.#shape = shape
  }

  async create(): Promise<void> {
    await server.query(`CREATE DATABASE ${this.#label}`)
    await this.restartAll(LAST)
  }

  get oldest(): Process {
    return at(this.running, 0)
  }

  /** Follows docs/upgrading.md. It calls `whileMixed` after each start beside the other release. */
  async replace(dist: string, whileMixed = async () => {}): Promise<void> {
    const { replicas, storage, way } = this.#shape
    if (way === 'after a stop of all') return await this.restartAll(dist)
    const stopOldest = () => stop(at(this.running.splice(0, 1), 0))
    for (let place = 0; place < replicas; place++) {
      if (storage !== 'PostgreSQL') await stopOldest()
      this.#launch(dist, place)
      await this.#untilAllMeet()
      if (this.oldest.dist !== dist) await whileMixed()
      if (storage === 'PostgreSQL') await stopOldest()
    }
  }

  async restartAll(dist: string): Promise<void> {
    const { replicas, storage } = this.#shape
    const isRollback = dist === LAST && this.running[0]?.dist === TODAY
    await Promise.all(this.running.splice(0).map(stop))
    if (isRollback && storage === 'PostgreSQL')
      await server.query(copyBack(this.#label), this.#label)
    for (let place = 0; place < replicas; place++) this.#launch(dist, place)
    await this.#untilAllMeet()
  }

  askAll<T>(call: string, ...given: readonly unknown[]): Promise<T[]> {
    return Promise.all(this.running.map((one) => one.ask<T>(call, ...given)))
  }

  #launch(dist: string, place: number): void {
    const { storage } = this.#shape
    const host = loopback(244, this.#id)
    const name = `shop-${storage === 'a dataDir' ? place : this.#started.length}`
    const state = storage === 'a dataDir' ? { dataDir: `${this.#folder}/${place}` } : undefined
    const cluster = { label: this.#label, keyring: [KEY], bind: host, join: host }
    // On a loaded machine, no process may leave with unfinished work.
    const member = { ...cluster, name, state, leaveTimeoutMs: 15_000 }
    const { PGHOST, PGUSER } = server.env
    const database =
      storage === 'PostgreSQL' ? { host: PGHOST, user: PGUSER, database: this.#label } : undefined
    const terms = {
      name,
      workload: 'stored',
      members: [member],
      database,
      folder: this.#folder,
      limit: LIMIT,
    }
    const one = new Process(dist, terms)
    this.running.push(one)
    this.#started.push(one)
  }

  async #untilAllMeet(): Promise<void> {
    const sizes = async () => (await this.askAll<number[]>('sizes')).map(([alive]) => alive)
    // A process that does not start fails here, with its log.
    await sizes()
    const haveMet = async () => (await sizes()).every((size) => size === this.running.length)
    await until('all members have met', haveMet, WAIT_MS)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#started.map((one) => one.kill()))
  }
}

async function stop(one: Process): Promise<void> {
  await one.ask('leave')
  await one.kill()
}

beforeAll(async () => {
  install(NEWEST)
  await server.create()
})
afterAll(() => server[Symbol.asyncDispose]())

const SHAPES = (['PostgreSQL', 'a dataDir', 'default folders'] as const).flatMap((storage) =>
  (['one by one', 'after a stop of all'] as const).flatMap((way) =>
    [1, 2, 3].map((replicas): Shape => ({ storage, way, replicas })),
  ),
)

test.concurrent.for(SHAPES)(
  'the upgrade loses nothing, and the rollback no value or finished job: $replicas with $storage, $way',
  // Three replicas start 15 processes, beside those of four other tests.
  { timeout: 1_200_000 },
  async (shape, { expect }) => {
    await using service = new Service(shape)
    const refused = ['refused before']
    const expectAll = async (answer: unknown, call: string, key?: string) =>
      expect(await service.askAll(call, key), `${call} ${key}`).toEqual(
        service.running.map(() => answer),
      )
    const work = async (key: string) => {
      await service.oldest.ask('write', key)
      expect(await service.oldest.ask('runJobs', key)).toEqual([true, true])
      await service.oldest.ask('tick', key)
    }
    const expectWork = async (...keys: string[]) => {
      await expectAll(keys, 'keys')
      for (const key of keys) await expectAll([false, false], 'runJobs', key)
    }
    const expectHistories = async (...keys: string[]) => {
      for (const key of keys) await expectAll('succeeded', 'lastResult', key)
    }
    const expectUpgraded = async () => {
      await expectWork('a')
      await expectHistories('a')
      for (const client of refused) await expectAll(true, 'isRefused', client)
      await expectAll(FEW_HITS, 'count', 'modest')
    }

    await service.create()
    await work('a')
    await service.oldest.ask('hit', 'refused before', LIMIT + 1)
    await service.oldest.ask('hit', 'modest', FEW_HITS)
    await service.replace(TODAY, async () => {
      await expectAll(true, 'isRefused', 'refused before')
      refused.push(`refused meanwhile ${refused.length}`)
      await service.oldest.ask('hit', refused.at(-1), LIMIT + 1)
    })
    // The next writer of a store reads the last counts just after the old one has left.
    const haveArrived = async () =>
      (await service.oldest.ask<number>('count', refused.at(-1))) >= LIMIT
    await until('the last counts of the old members have arrived', haveArrived, WAIT_MS)
    await expectUpgraded()
    await service.restartAll(TODAY)
    await expectUpgraded()

    await work('b')
    await service.replace(LAST)
    await expectWork('a', 'b')
    await service.restartAll(LAST)
    await expectWork('a', 'b')
    // The last release reads histories only from its own table.
    if (shape.storage !== 'PostgreSQL' || shape.way !== 'one by one')
      await expectHistories('a', 'b')
  },
)
