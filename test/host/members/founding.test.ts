// Tests when newcomers that find each other may begin a cluster beside seeds that reject them.

import { expect, test } from 'vitest'
import type { Node } from '../../../src/index.ts'
import { loggerInto } from '../fake-node.ts'
import { FixedSeeds } from './fixed-seeds.ts'

const RIGHT = { label: 'shop', keyring: [new Uint8Array(32).fill(1)] }
const WRONG = { label: 'shop', keyring: [new Uint8Array(32).fill(2)] }
const names = (prefix: string, length: number) => Array.from({ length }, (_, i) => prefix + i)

async function running(count: number, options = RIGHT, tcpOnly = false) {
  const cluster = new FixedSeeds(
    ['old', 'new', 'late'].flatMap((prefix) => names(prefix, 12)),
    { tcpOnly },
  )
  const lines: string[] = []
  const start = (prefix: string, length: number, own = WRONG) =>
    names(prefix, length).map((name) => cluster.start(name, { ...own, logger: loggerInto(lines) }))
  const ready = (nodes: readonly Node[], timeoutMs = 10_000, more = {}) =>
    cluster.complete(
      nodes.map((node) => node.ready({ timeoutMs, ...more }).then(() => 'ready', String)),
    )
  const old = start('old', count, options)
  await cluster.time.run(3000)
  return { cluster, lines, old, ready, start }
}

/** The seeds of each new cluster wait 2 s for an older one to find them. */
const FIRST_MS = 2400
const held = (length: number) => Array(length).fill(expect.stringContaining('To start anew'))
const all = (length: number) => Array(length).fill('ready')

test.each([
  ['another key', RIGHT, WRONG, false],
  ['another key and no UDP', RIGHT, WRONG, true],
  ['another key and no label', { ...RIGHT, label: '' }, { ...WRONG, label: '' }, false],
  ['no key', RIGHT, { ...WRONG, keyring: [] }, false],
  ['the first key', { ...RIGHT, keyring: [] }, WRONG, false],
])('two newcomers with %s run nothing beside two members', async (_, theirs, ours, tcpOnly) => {
  const { lines, ready, start } = await running(2, theirs, tcpOnly)
  const fresh = start('new', 2, ours)
  let runs = 0
  for (const node of fresh) node.singleton('poller', () => void runs++)
  expect(await ready(fresh)).toEqual(held(2))
  expect(runs).toBe(0)
  expect(lines.filter((line) => line.includes('no second cluster'))).toHaveLength(2)
})

test('newcomers count more rivals than one sample has', async () => {
  const { ready, start } = await running(10)
  expect(await ready(start('new', 10), 4000)).toEqual(held(10))
})

test.each(['old', 'new'])('newcomers stay unready while the %s processes block', async (prefix) => {
  const { cluster, ready, start } = await running(2)
  const fresh = start('new', 2)
  for (const blockMs of [2000, 15_000]) {
    for (const name of names(prefix, 2)) cluster.block(name, blockMs)
    expect(await ready(fresh, 20_000)).toEqual(held(2))
  }
})

test.each([
  ['leave', 0],
  ['lost host', 60_000],
] as const)('newcomers start anew after the others have ended by %s', async (end, waitMs) => {
  const { cluster, ready, start } = await running(2)
  const fresh = start('new', 2)
  expect(await ready(fresh)).toEqual(held(2))
  await cluster.end(names('old', 2), end)
  await cluster.time.run(waitMs)
  expect(await ready(fresh)).toEqual(all(2))
})

test('a majority begins without delay beside a seed with an outdated key', async () => {
  const { ready, start } = await running(1, WRONG)
  expect(await ready(start('new', 2, RIGHT), FIRST_MS)).toEqual(all(2))
})

test('a newcomer joins a running cluster at once, however many seeds have another key', async () => {
  const { cluster, old, ready, start } = await running(2)
  start('new', 5)
  await cluster.time.run(3000)
  expect(await ready([...old, ...start('late', 1, RIGHT)], 400)).toEqual(all(3))
})

test.each([0, 2000])(
  'newcomers begin with a warning beside another label that blocks for %i ms',
  async (blockMs) => {
    const { cluster, lines, ready, start } = await running(3)
    for (const name of names('old', 3)) cluster.block(name, blockMs)
    expect(
      await ready(start('new', 2, { ...WRONG, label: 'green' }), Math.max(FIRST_MS, blockMs + 400)),
    ).toEqual(all(2))
    expect(lines.join()).toContain('begins a new cluster')
  },
)

test('atLeast keeps newcomers unready where no seed gives evidence', async () => {
  const { ready, start } = await running(3)
  const fresh = start('new', 2, { ...RIGHT, label: 'shpo' })
  expect(await ready(fresh, 10_000, { atLeast: 3 })).toEqual(
    Array(2).fill(expect.stringContaining('2 of 3 alive')),
  )
})

test('a script with a node in each cluster keeps the values when a label is added', async () => {
  const plain = { ...RIGHT, label: '' }
  const { cluster, old, start } = await running(2, plain)
  await cluster.complete(old.map(({ name, state }) => state.map('flags').set(name, true)))
  const [from, to] = [cluster.start('from', plain), cluster.start('late0', RIGHT)]
  await cluster.complete([from.state.ready({ required: true })])
  await cluster.end(names('old', 2), 'leave')
  await cluster.complete(
    [...from.state.map('flags').entries()].map(({ key, value }) =>
      to.state.map('flags').set(key, value),
    ),
  )
  const fresh = start('new', 2, RIGHT)
  await cluster.complete(fresh.map(({ state }) => state.ready({ required: true })))
  for (const { state } of fresh) expect(state.map('flags').keys()).toEqual(['old0', 'old1'])
})

test.each([
  ['one', 1, RIGHT],
  ['two', 2, RIGHT],
  ['five', 5, RIGHT],
  ['five unlabelled', 5, { label: '', keyring: [] }],
])(
  '%s newcomers wait for the only member while it blocks, and get its values',
  async (_, count, options) => {
    const { cluster, old, ready, start } = await running(1, options)
    await cluster.complete(old.map(({ state }) => state.map('flags').set('sale', true)))
    cluster.block('old0', 45_000)
    const fresh = start('new', count, options)
    expect(await ready(fresh, 40_000)).toEqual(
      Array(count).fill(expect.stringMatching(/10\.0\.0\.1:7946:? .*accepts connections but/)),
    )
    expect(await ready(fresh, 40_000)).toEqual(all(count))
    for (const { state } of fresh) expect(state.map('flags').get('sale')).toBe(true)
  },
)

test('a majority begins beside a seed whose host is lost', async () => {
  const { cluster, ready, start } = await running(1)
  await cluster.end(['old0'], 'lost host')
  expect(await ready(start('new', 2, RIGHT), FIRST_MS + 1000)).toEqual(all(2))
})

test('a single newcomer begins beside another label as quickly as without it', async () => {
  const { ready, start } = await running(3)
  expect(await ready(start('new', 1, { ...RIGHT, label: 'green' }), FIRST_MS)).toEqual(all(1))
})

test('a node whose seeds all have another label does not begin alone', async () => {
  const { cluster, ready } = await running(2)
  const stranger = cluster.start('no-seed', { ...RIGHT, label: 'shpo' })
  expect(await ready([stranger])).toEqual([expect.stringContaining('its label differs')])
})
