// The complete service beside PostgreSQL, which is also its store. A pod is a process on localhost, and
// a release is a folder of migration steps.

import { randomBytes } from 'node:crypto'
import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import type { Survey } from '../../../src/agent/http/activity-shapes.ts'
import { page } from '../../docs/pages.ts'
import type { Copy } from '../support/copy.ts'
import type { Example } from '../support/example.ts'
import { Postgres } from './server.ts'

export const REPORT_EVERY_S = 2
export const PATIENTLY = { timeout: 120_000, interval: 200 }
const ITEMS_MAX = 5000
const HEARSAY_TOKEN = randomBytes(32).toString('hex')

const recipe = (language: string) =>
  page('docs/guide/locks.md').blocks.find(
    (block) => block.language === language && block.code.includes('carts'),
  )?.code

/** Each step fails if it runs twice. Release N has the first N. */
const STEPS = [
  `${recipe('sql')} CREATE TABLE reports (date timestamptz, pod text);`,
  `ALTER TABLE carts ADD COLUMN coupon text; SELECT pass_gate('migration');
-- Down Migration
ALTER TABLE carts DROP COLUMN coupon;`,
]

/** The tables of the test itself, outside the migrations. */
const RECORDS = `
  CREATE TABLE migration_runs (pod text, began timestamptz DEFAULT now(), ended timestamptz);
  CREATE TABLE report_runs (date timestamptz, pod text);
  CREATE TABLE closed_gates (name text);
  CREATE FUNCTION pass_gate(gate text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
    WHILE EXISTS (SELECT FROM closed_gates WHERE name = gate) LOOP PERFORM pg_sleep(0.05); END LOOP;
  END $$`

/** Gives the copy a database. Its service.mjs gets one more route, and is otherwise unchanged. */
export async function addDatabase(copy: Copy): Promise<void> {
  await copy.run('npm install pg@8.23.1 node-pg-migrate@9.0.0')
  const write = (path: string, text: string) => writeFileSync(join(copy.folder, path), text)
  cpSync(new URL('jobs.mjs', import.meta.url), join(copy.folder, 'jobs.mjs'))
  write('cart.mjs', `${recipe('js')}export { changeCart }`)
  for (const release of [1, 2]) {
    mkdirSync(join(copy.folder, `release-${release}`))
    for (const [at, sql] of STEPS.slice(0, release).entries())
      write(`release-${release}/${at + 1}_step.sql`, `-- Up Migration\n${sql}`)
  }
  const service = `import { addToCart } from './jobs.mjs'
${replaced(copy.read('service.mjs'), /(?=\['\/readyz')/, "['/cart', addToCart(node)], ")}`
  write('service.mjs', service)
  const byKey =
    "node.once('migrate ' + process.env.RELEASE, migrate, { ttlMs: 3_600_000, wait: true, signal })"
  write('service-with-once.mjs', replaced(service, /node\.lock\('migrate'.*/, byKey))
  write('main-with-once.mjs', replaced(copy.read('main.mjs'), /service(?=\.mjs)/, '$&-with-once'))
}

function replaced(text: string, pattern: RegExp, by: string): string {
  expect(text).toMatch(pattern)
  return text.replace(pattern, by)
}

export interface Pod {
  readonly name: string
  readonly port: number
  readonly process: Example
}

export class Shop implements AsyncDisposable {
  readonly db = new Postgres()
  /** The pods that get requests. */
  serving: readonly Pod[] = []
  /** The answer to each request, by its item. */
  readonly answers = new Map<string, string>()
  readonly #copy: Copy
  readonly #env = {
    HEARSAY_KEY: randomBytes(32).toString('base64'),
    HEARSAY_TOKEN,
    DATABASE_URL: 'postgres:///postgres',
  }
  readonly #processes: Example[] = []

  constructor(copy: Copy) {
    this.#copy = copy
  }

  /** Starts the database, and three pods of release 1. */
  async open(main?: string): Promise<void> {
    await this.db.create()
    await this.db.query(RECORDS)
    await this.ready(...[0, 1, 2].map(() => this.start(1, main)))
  }

  start(release: number, main = 'main.mjs'): Pod {
    const port = 3000 + this.#processes.length
    const name = `pod-${port}`
    const env = { PORT: `${port}`, PGAPPNAME: name, RELEASE: `${release}` }
    const REPORT_AT = `*/${REPORT_EVERY_S} * * * * *`
    return { name, port, process: this.#start(`node ${main}`, { REPORT_AT, ...env }) }
  }

  async ready(...pods: readonly Pod[]): Promise<void> {
    for (const pod of pods) await pod.process.prints(/serves port/)
    this.serving = [...this.serving, ...pods]
  }

  async end(pod: Pod, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.serving = this.serving.filter((other) => other !== pod)
    pod.process.signal(signal)
    expect(await pod.process.status(), pod.process.output).toBe(signal === 'SIGTERM' ? 0 : null)
  }

  /** Replaces the pods one by one. Resolves with the schema on which each new one became ready. */
  async deploy(release: number, main?: string): Promise<number[]> {
    const schemas: number[] = []
    for (const old of this.serving) {
      await this.ready(this.start(release, main))
      schemas.push(await this.schema())
      await this.end(old, 'SIGTERM')
    }
    return schemas
  }

  async schema(): Promise<number> {
    const coupon = "table_name = 'carts' AND column_name = 'coupon'"
    return (
      1 + (await this.db.query(`SELECT 1 FROM information_schema.columns WHERE ${coupon}`)).length
    )
  }

  async undoMigration(): Promise<void> {
    await this.#copy.run('node_modules/.bin/node-pg-migrate down -m release-2', this.db.env)
  }

  /** Resolves with the answer of the pod. */
  async add(
    pod: Pod | undefined,
    item: string,
    more: Record<string, string> = {},
  ): Promise<string> {
    this.answers.set(item, 'no answer')
    await fetch(`http://localhost:${pod?.port}/cart`, {
      method: 'POST',
      headers: { item, ...more },
    })
      .then(async (response) => this.answers.set(item, await response.text()))
      .catch(() => {})
    return this.answers.get(item) ?? ''
  }

  /** Three clients add items to one cart, at changing pods, until the action ends. */
  async underLoad<Result>(action: () => Promise<Result>): Promise<Result> {
    let isOver = false
    const client = async () => {
      for (let { size } = this.answers; !isOver && size < ITEMS_MAX; size = this.answers.size)
        await this.add(this.serving[size % this.serving.length], `item-${size}`)
    }
    const clients = [client(), client(), client()]
    try {
      return await action()
    } finally {
      isOver = true
      await Promise.all(clients)
    }
  }

  /** Resolves with the function that opens the gate again. */
  async closeGate(name: string): Promise<() => Promise<unknown>> {
    await this.db.query(`INSERT INTO closed_gates VALUES ('${name}')`)
    return () => this.db.query(`DELETE FROM closed_gates WHERE name = '${name}'`)
  }

  /** Resolves with one of these pods, as soon as a statement of it with this text waits at a gate. */
  async atGate(text: string, pods: readonly Pod[]): Promise<Pod> {
    const sql = `SELECT application_name FROM pg_stat_activity WHERE wait_event = 'PgSleep'
      AND query LIKE '%${text}%' AND query_start < now() - interval '0.5 s' ORDER BY query_start`
    const find = async () => {
      const names = await this.db.query(sql)
      const pod = pods.find(({ name }) => names.includes(name))
      if (pod === undefined) throw new Error(`no pod waits with "${text}"`)
      return pod
    }
    return await vi.waitFor(find, PATIENTLY)
  }

  /** The calls that wait for the lock of migrations, as a serving pod reports them. */
  async waitingToMigrate(): Promise<number> {
    const url = `http://localhost:${this.serving[0]?.port}/hearsay/v1/activity?prefix=migrate`
    const response = await fetch(url, { headers: { authorization: `Bearer ${HEARSAY_TOKEN}` } })
    const { members } = (await response.json()) as Survey
    return members.flatMap(({ locks = [] }) => locks).reduce((sum, { waiting }) => sum + waiting, 0)
  }

  #start(command: string, env: Record<string, string>): Example {
    const process = this.#copy.start(command, { ...this.#env, ...this.db.env, ...env })
    this.#processes.push(process)
    return process
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const process of this.#processes) process.signal('SIGKILL')
    await Promise.all(this.#processes.map((process) => process.status()))
    await this.db[Symbol.asyncDispose]()
  }
}
