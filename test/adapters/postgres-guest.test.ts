// `hearsay/postgres` as a guest in the application's database: its connection, its rights, and the table of 0.11.0.

import { inspect } from 'node:util'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { postgresStore } from '../../src/adapters/postgres.ts'
import { createNode, type NodeOptions } from '../../src/index.ts'
import { Postgres } from '../examples/postgres/server.ts'
import { loopback } from '../interop/support/place.ts'
import { startBouncer } from './support/bouncer.ts'
import { load } from './support/project.ts'

const pg = load('pg')
const server = new Postgres()
const DIRECT = { host: server.env.PGHOST, user: 'shop' }
const POOLED = { host: loopback(238, 101), port: 6432, user: 'shop' }
const DAY = { ttlMs: 86_400_000 }
const POST = { id: 1, text: '' }
const TABLES = `SELECT schemaname || '.' || tablename FROM pg_tables WHERE schemaname !~ '^(pg_|information_)' ORDER BY 1`
const CREATE_FORMER = `CREATE TABLE hearsay_state (
  label text, log text, part integer, parts integer, bytes bytea NOT NULL, PRIMARY KEY (label, log, part))`
const bytes = Uint8Array.of(0, 255)
let stopBouncer: () => Promise<void>
let databases = 0

beforeAll(async () => {
  await server.create()
  stopBouncer = await startBouncer(server, POOLED.host)
})
afterAll(async () => {
  await stopBouncer()
  await server[Symbol.asyncDispose]()
})

/** An empty database. `sql` runs statements as its administrator, and gives the first column. */
async function newDatabase(path: object = DIRECT) {
  const database = `shop_${++databases}`
  await server.query(`CREATE DATABASE ${database}`)
  const admin = new pg.Client({ ...DIRECT, database })
  await admin.connect()
  onTestFinished(() => admin.end())
  const sql = async (text: string): Promise<unknown[]> =>
    (await admin.query({ text, rowMode: 'array' })).rows?.map(([first]: unknown[]) => first)
  const newPool = (settings: object = {}) => new pg.Pool({ ...path, database, ...settings })
  const newStore = (pool = newPool()) => {
    const store = postgresStore(pool)
    onTestFinished(() => store.release?.())
    return store
  }
  return { database, newPool, newStore, sql }
}

async function start(pool: Parameters<typeof postgresStore>[0], options: NodeOptions = {}) {
  const state = { store: postgresStore(pool) }
  const node = await createNode({
    label: 'shop',
    bind: '127.0.0.1:0',
    logger: false,
    state,
    ...options,
  })
  onTestFinished(() => node.close())
  return node
}

/** Expects that a value and a claim outlast a restart with such pools. */
async function expectKept(newPool: () => Parameters<typeof start>[0], between = async () => {}) {
  const first = await start(newPool())
  await first.state.map('flags').set('sale', 'é')
  await first.claim('webhook', DAY)
  await first.leave()
  await between()
  const next = await start(newPool())
  expect([next.state.map('flags').get('sale'), await next.claim('webhook', DAY)]).toEqual([
    'é',
    false,
  ])
  await next.leave()
}

const countOf = (condition: string) =>
  server.query(`SELECT count(*) FROM pg_stat_activity WHERE ${condition}`).then(Number)

describe.each([
  ['directly', DIRECT],
  ['behind PgBouncer', POOLED],
])('connected %s, the store', (_, path) => {
  test('works while the application holds its whole pool in a transaction', async () => {
    const pool = (await newDatabase(path)).newPool({ max: 1 })
    const client = await pool.connect()
    await client.query('BEGIN')
    await expectKept(
      () => pool,
      () => client.query('ROLLBACK'),
    )
    client.release()
    await pool.end()
  })

  test('uses none of its parsers, and leaves its schemas alone', async () => {
    const { newPool, sql } = await newDatabase(path)
    await sql('CREATE SCHEMA tenant')
    const paths = ['tenant', 'nowhere']
    const settings = { binary: true, types: { getTypeParser: () => () => 'parsed' } }
    await expectKept(() => {
      const text = `SET search_path = ${paths.shift()}; SET bytea_output = escape`
      return newPool(settings).on('connect', (client: { query(text: string): unknown }) =>
        client.query(text),
      )
    })
    expect(await sql(TABLES)).toEqual(['hearsay_store.state'])
  })

  test('ends a statement at the server when it gives it up, and no other one', async () => {
    const { newPool, newStore, sql } = await newDatabase(path)
    const [store, application, givenUp] = [newStore(), newPool(), new AbortController()]
    await store.post('shop', POST)
    await sql('BEGIN; LOCK TABLE hearsay_store.state')
    const counted = application.query('SELECT count(*) FROM hearsay_store.state')
    const posted = store.post('shop', { id: 2, text: '' }, givenUp.signal)
    await expect.poll(() => countOf("wait_event_type = 'Lock'")).toBe(2)
    givenUp.abort()
    await expect(posted).rejects.toThrow(/abort/)
    await expect.poll(() => countOf("wait_event_type = 'Lock'")).toBe(1)
    await sql('COMMIT')
    expect([(await counted).rows, await store.posts('shop')]).toEqual([[{ count: '1' }], [POST]])
    await application.end()
  })

  test('repairs a dropped schema in leave()', async () => {
    const { newPool, sql } = await newDatabase(path)
    const node = await start(newPool())
    await node.state.map('flags').set('sale', true)
    await sql('DROP SCHEMA hearsay_store CASCADE')
    await node.leave()
    expect((await start(newPool())).state.map('flags').keys()).toEqual(['sale'])
  })
})

test('a node has one connection, and leaves none behind, not even one that waits for a lock', async () => {
  const { newPool, sql } = await newDatabase()
  const node = await start(newPool({ application_name: 'guest' }))
  await Promise.all([1, 2, 3].map((at) => node.state.map('flags').set(`${at}`, true)))
  expect(await countOf("application_name = 'guest'")).toBe(1)
  await sql('BEGIN; LOCK TABLE hearsay_store.state')
  node.state
    .map('flags')
    .set('late', true)
    .catch(() => {})
  await expect(node.leave({ timeoutMs: 100 })).rejects.toMatchObject({
    code: 'HEARSAY_DISK_FAILED',
  })
  await expect.poll(() => countOf("application_name = 'guest'")).toBe(0)
})

test('the connection gets the hidden password of the pool, and closes after its idle time', async () => {
  const { newPool, newStore } = await newDatabase()
  const passwords: unknown[] = []
  const pool = newPool({ password: 'secret', application_name: 'idle', idleTimeoutMillis: 50 })
  pool.on('connect', ({ password }: { password: string }) => passwords.push(password))
  await newStore(pool).post('shop', POST)
  await expect.poll(() => countOf("application_name = 'idle'")).toBe(0)
  expect(passwords).toEqual(['secret'])
})

test('all that is no pool is refused, and the error has no password', () => {
  const url = 'postgres://shop:secret@localhost/shop'
  for (const given of [url, new URL(url), { connectionString: url }, new pg.Client(url)]) {
    const make = vi.fn(postgresStore)
    expect(() => make(given)).toThrow(/a Pool of the package pg expected/)
    expect(inspect(make.mock.results)).not.toContain('secret')
  }
})

describe('a role', () => {
  async function withRole() {
    const made = await newDatabase()
    const user = `Role of ${made.database}`
    await made.sql(`CREATE ROLE "${user}" LOGIN`)
    return { ...made, role: `"${user}"`, poolOfRole: () => made.newPool({ user }) }
  }

  /** Expects a refusal, and returns its statements. */
  async function statementsOf(started: Promise<unknown>): Promise<string> {
    const error = Object(await started.catch((why) => why))
    expect(error).toMatchObject({ code: 'HEARSAY_DATA_DIR', reason: 'denied' })
    return error.message.slice(error.message.indexOf('CREATE'))
  }

  test.each([{ user: 'unknown' }, { database: 'unknown' }])(
    'whose login is refused, with %o, cannot start beside a running member',
    async (settings) => {
      const { newPool } = await newDatabase()
      const first = await start(newPool())
      const started = start(newPool(settings), {
        name: 'second',
        join: first.members()[0]?.address ?? '',
      })
      await expect(started).rejects.toMatchObject({ code: 'HEARSAY_DATA_DIR', reason: 'denied' })
    },
  )

  test('without rights gets statements that are enough', async () => {
    const { poolOfRole, sql } = await withRole()
    await sql(await statementsOf(start(poolOfRole())))
    await expectKept(poolOfRole)
  })

  test.each(['SELECT', 'INSERT', 'UPDATE', 'DELETE'])('without %s gets them too', async (right) => {
    const { poolOfRole, role, sql } = await withRole()
    await sql(await statementsOf(start(poolOfRole())))
    await sql(`REVOKE ${right} ON hearsay_store.state FROM ${role}`)
    await statementsOf(start(poolOfRole()))
  })

  test('that owns only the schema creates the table', async () => {
    const { poolOfRole, role, sql } = await withRole()
    await sql(`CREATE SCHEMA hearsay_store AUTHORIZATION ${role}`)
    await expectKept(poolOfRole)
  })

  test('that cannot read the former table gets the statement for that', async () => {
    const { poolOfRole, sql } = await withRole()
    await sql(CREATE_FORMER)
    await sql(await statementsOf(start(poolOfRole())))
    await expectKept(poolOfRole)
  })
})

describe('the table of 0.11.0', () => {
  test('moves whole from the schema of the application, and then goes', async () => {
    const { newPool, sql } = await newDatabase()
    const setPath = (client: { query(text: string): unknown }) =>
      client.query('SET search_path = app')
    const moveBack = async () => {
      await sql(`CREATE SCHEMA app; SET search_path = app; ${CREATE_FORMER};
        INSERT INTO hearsay_state SELECT label, log, part, parts, bytes FROM hearsay_store.state;
        DROP SCHEMA hearsay_store CASCADE`)
    }
    await expectKept(() => newPool().on('connect', setPath), moveBack)
    expect(await sql(TABLES)).toEqual(['hearsay_store.state'])
    expect((await start(newPool())).state.map('flags').get('sale')).toBe('é')
  })

  test('keeps a log that an old member has added to, and those of other labels', async () => {
    const { newStore, sql } = await newDatabase(POOLED)
    const store = newStore()
    await sql(
      `${CREATE_FORMER}; INSERT INTO hearsay_state VALUES ('shop', 'a', 1, 1, 'x'), ('blog', 'b', 1, 1, 'y')`,
    )
    const textsOf = async (label: string, own: string) =>
      (await store.read(label, [{ id: own, parts: 1 }])).map((log) =>
        Buffer.from(log.bytes).toString(),
      )
    const move = async (label: string, id: string, meanwhile = '') => {
      const merged = await store.read(label, [])
      await sql(meanwhile)
      await store.begin(label, { id, parts: 1, bytes }, merged)
    }
    await move(
      'shop',
      'first',
      `UPDATE hearsay_state SET parts = 2 WHERE log = 'a';
      INSERT INTO hearsay_state VALUES ('shop', 'a', 2, NULL, 'z')`,
    )
    expect(await textsOf('shop', 'first')).toEqual(['xz'])
    await move('shop', 'second')
    expect([await textsOf('shop', 'second'), await textsOf('blog', '')]).toEqual([[], ['y']])
    await move('blog', 'third')
    expect(await sql(TABLES)).toEqual(['hearsay_store.state'])
  })

  test('stays while an old member is about to commit a new log there', async () => {
    const { newStore, sql } = await newDatabase()
    const store = newStore()
    await sql(`${CREATE_FORMER}; INSERT INTO hearsay_state VALUES ('shop', 'a', 1, 1, 'x')`)
    await sql(`BEGIN; INSERT INTO hearsay_state VALUES ('shop', 'b', 1, 1, 'y')`)
    await store.begin('shop', { id: 'own', parts: 1, bytes }, await store.read('shop', []))
    await sql('COMMIT')
    expect(await store.read('shop', [{ id: 'own', parts: 1 }])).toMatchObject([
      { bytes: Buffer.from('y') },
    ])
  })
})
