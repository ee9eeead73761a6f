// `hearsay/postgres` against a real server behind PgBouncer in transaction mode, with real processes.

import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { postgresStore } from '../../src/adapters/postgres.ts'
import { Random } from '../../src/core/index.ts'
import type { Post } from '../../src/host/api/store-api.ts'
import { Postgres } from '../examples/postgres/server.ts'
import { LAST } from '../interop/support/builds.ts'
import { loopback } from '../interop/support/place.ts'
import { Program } from '../interop/support/program.ts'
import { until } from '../interop/support/waiting.ts'
import { startBouncer } from './support/bouncer.ts'
import { load, PROJECT } from './support/project.ts'

const WAIT_MS = 90_000
const server = new Postgres()
const database = { host: loopback(238, 100), port: 6432, user: 'shop', database: 'postgres' }
const random = new Random(7)
let stopBouncer: () => Promise<void>
let members: Program[] = []
let starts = 0

beforeAll(async () => {
  await server.create()
  stopBouncer = await startBouncer(server, database.host)
})
afterEach(() => stop('SIGKILL'))
afterAll(async () => {
  await stopBouncer()
  await server[Symbol.asyncDispose]()
})

/** Starts members that join each other, at the places from `first` on. */
function start(label: string, count: number, more: object = {}, first = 1): readonly Program[] {
  const addresses = Array.from({ length: count }, (_, at) => `${loopback(238, first + at)}:7946`)
  const programs = addresses.map((bind) => {
    const name = `api-${++starts}`
    const options = {
      database,
      label,
      name,
      bind,
      join: addresses,
      plaintext: true,
      writes: true,
      ...more,
    }
    return new Program(name, process.execPath, [
      `${PROJECT}/programs/stored.mjs`,
      JSON.stringify(options),
    ])
  })
  members.push(...programs)
  return programs
}

const keysIn = (programs: readonly Program[], word: string) =>
  programs.flatMap((one) =>
    one.lines
      .filter((line) => line.startsWith(`${word} `))
      .map((line) => line.slice(word.length + 1)),
  )

/** Waits until each member has written some more. */
async function atWork(programs: readonly Program[]): Promise<void> {
  const counts = programs.map((one) => keysIn([one], 'set').length + 10)
  const isAtWork = () =>
    programs.every((one, at) => keysIn([one], 'set').length >= (counts[at] ?? 0))
  await until('the members write', isAtWork, WAIT_MS).catch((error) => {
    throw new Error([error, ...programs.flatMap(({ lines }) => lines.slice(-5))].join('\n'))
  })
}

async function stop(signal: NodeJS.Signals): Promise<void> {
  await Promise.all(members.map((one) => one.stop(signal)))
  members = []
}

/** A new process finds each change that these have printed. */
async function expectKept(label: string, programs: readonly Program[]): Promise<void> {
  const reader = start(label, 1, { writes: false, claimed: keysIn(programs, 'claimed') })
  const text = await until('a new process has started', () => keysIn(reader, 'found')[0], WAIT_MS)
  const { keys, free } = JSON.parse(text)
  expect(keysIn(programs, 'set').filter((key) => !keys.includes(key))).toEqual([])
  expect([keysIn(programs, 'deleted').filter((key) => keys.includes(key)), free]).toEqual([[], []])
  await until('it has left', () => reader[0]?.ended, WAIT_MS)
}

test.each([
  ['three members with fsync', 3, 'fsync'],
  ['three members', 3, 'async'],
  ['a single member', 1, 'async'],
])(
  '%s lose nothing when all are killed at a random moment, again and again',
  async (label, count, durability) => {
    const all: Program[] = []
    for (let round = 0; round < 3; round++) {
      const programs = start(label, count, { durability })
      all.push(...programs)
      await atWork(programs)
      await sleep(random.below(500))
      await stop('SIGKILL')
    }
    await expectKept(label, all)
    expect(
      await server.query(
        `SELECT count(*) FROM hearsay_store.state WHERE label = '${label}' AND part = 1`,
      ),
    ).toEqual(['1'])
  },
)

test('a cluster goes on through a crash of the database, and a cold start waits for it', async () => {
  const programs = start('crash', 3)
  await atWork(programs)
  await server.crash()
  await atWork(programs)
  await server.start()
  await atWork(programs)
  await until(
    'the writer has caught up',
    () =>
      server
        .query("SELECT 1 FROM pg_stat_activity WHERE query LIKE '/* hearsay %WITH head%'")
        .then(({ length }) => length > 0),
    WAIT_MS,
  )
  await stop('SIGTERM')
  expect(keysIn(programs, 'failed')).toEqual([])
  await server.crash()
  const kept = expectKept('crash', programs)
  await until(
    'the start says why it waits',
    () => members[0]?.grep(/state\.store cannot be read/)[0],
    WAIT_MS,
  )
  await server.start()
  await kept
})

test('the changes of both sides of a split are kept', async () => {
  const programs = [...start('split', 2), ...start('split', 2, {}, 11)]
  await atWork(programs)
  await atWork(programs)
  await stop('SIGTERM')
  await expectKept('split', programs)
})

test.each([
  ['in one cluster', true],
  ['on both sides of a split', false],
])('members of the last release and of this one, %s, lose nothing', async (label, isJoined) => {
  // Claims pause in a cluster of two releases.
  const claims = !isJoined
  const old = start(label, 2, { claims, dist: LAST })
  await atWork(old)
  const more = { claims, ...(isJoined && { join: `${loopback(238, 1)}:7946` }) }
  const upgraded = start(label, 2, more, 11)
  await atWork([...upgraded, ...old])
  await atWork([...upgraded, ...old])
  await old[0]?.stop('SIGTERM')
  await atWork([...upgraded, ...old.slice(1)])
  await stop('SIGTERM')
  await expectKept(label, [...old, ...upgraded])
  expect(await server.query("SELECT to_regclass('hearsay_state') IS NULL")).toEqual(['t'])
})

test('a log that has grown is not deleted, one that is deleted takes no part, and labels stay apart', async () => {
  const pool = new (load('pg').Pool)(database)
  const store = postgresStore(pool)
  const [label, bytes] = ["o'; DROP TABLE hearsay_store.state; --", Uint8Array.of(0, 255)]
  const logsOf = async (name: string) =>
    (await store.read(name, [])).map(({ id, parts }) => `${id} ${parts}`)
  for (const name of [label, 'other']) await store.begin(name, { id: 'a', parts: 1, bytes }, [])
  await store.append(label, { id: 'a', parts: 2, bytes })
  await store.begin(label, { id: 'b', parts: 1, bytes }, [{ id: 'a', parts: 1 }])
  expect([...((await store.read(label, [{ id: 'b', parts: 1 }]))[0]?.bytes ?? [])]).toEqual([
    0, 255, 0, 255,
  ])
  const known = [
    { id: 'a', parts: 1 },
    { id: 'b', parts: 1 },
  ]
  expect(await store.read(label, known)).toMatchObject([{ id: 'a', parts: 2 }])
  await store.begin(label, { id: 'c', parts: 1, bytes }, [{ id: 'a', parts: 2 }])
  expect(await store.append(label, { id: 'a', parts: 3, bytes })).toBe(false)
  expect([await logsOf(label), await logsOf('other')]).toEqual([['b 1', 'c 1'], ['a 1']])
  await store.release?.()
})

test('a log that has lost a part takes no later one, and keeps the digests of its keys', async () => {
  const store = postgresStore(new (load('pg').Pool)(database))
  const [bytes, keys] = [Uint8Array.of(1), ['one', 'other']]
  await store.begin('lost', { id: 'a', parts: 1, bytes, keys }, [])
  expect(await store.append('lost', { id: 'a', parts: 3, bytes })).toBe(false)
  const answers = [1, 2].map((parts) => store.has('lost', { id: 'a', parts }))
  expect(await Promise.all(answers)).toEqual([true, false])
  expect(await store.read('lost', [])).toMatchObject([{ id: 'a', parts: 1, keys }])
  await store.release?.()
})

test('a post is no log, and goes after ten minutes', async () => {
  const pool = new (load('pg').Pool)(database)
  const store = postgresStore(pool)
  const [old, fresh] = [1, 2].map((id) => ({ id, text: `é\0${id}` })) as [Post, Post]
  await store.post('posts', old)
  expect([await store.posts('posts'), await store.posts('other')]).toEqual([[old], []])
  expect(await store.read('posts', [{ id: 'own', parts: 1 }])).toEqual([])
  await server.query("UPDATE hearsay_store.state SET parts = parts - 11 WHERE label = 'posts'")
  expect(await store.posts('posts')).toEqual([])
  await store.post('posts', fresh)
  expect(await server.query("SELECT part FROM hearsay_store.state WHERE label = 'posts'")).toEqual([
    '2',
  ])
  await store.release?.()
})

test('of many offers for a tie one wins, a later tie replaces it, and an unused row goes', async () => {
  const pool = new (load('pg').Pool)(database)
  const stores = Array.from({ length: 6 }, () => postgresStore(pool))
  const settle = async (rank: number, text: string, key = 'origin', label = 'ties') =>
    (await stores[0]?.settle?.(label, { key, rank, text }))?.text
  const offers = stores.map((one, at) =>
    one.settle?.('ties', { key: 'origin', rank: 5, text: `é${at}` }),
  )
  const winners = new Set((await Promise.all(offers)).map((row) => row?.text))
  expect([...winners]).toEqual([expect.stringMatching(/^é\d$/)])
  expect([await settle(7, 'later'), await settle(5, 'earlier')]).toEqual(['later', 'later'])
  expect([await settle(1, 'a', 'other'), await settle(1, 'b', 'origin', 'other')]).toEqual([
    'a',
    'b',
  ])
  const ownRows = "hearsay_store.state WHERE label = chr(1) || 'ties'"
  await server.query(
    "UPDATE hearsay_store.state SET keys = '2000-01-01' WHERE label = chr(1) || 'ties'",
  )
  expect(await settle(7, 'rival')).toBe('later')
  expect(await server.query(`SELECT log FROM ${ownRows}`)).toEqual(['origin'])
  for (const store of stores) await store.release?.()
})
