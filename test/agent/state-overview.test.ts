// Tests what an agent says about its state as a whole: names, amounts, and members that lack writes.

import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { codecs } from '../../src/index.ts'
import { type RunningAgent, startAmongOthers } from './support/running-agent.ts'

const terminal = { isTerminal: true, env: { NO_COLOR: '1' } }

describe('kv maps', () => {
  test('lists the names of shared maps, counters and sets', async () => {
    await using agent = await startAmongOthers()
    await agent.ask('kv set limit 100')
    await agent.ask('kv set eu/limit 50')
    await agent.ask('kv set sale on --map flags')
    await agent.ask('kv incr visits')
    await agent.ask('kv add blocked 10.0.0.9')
    const { out, err } = await agent.ask('kv maps', terminal)
    expect(out).toMatchInlineSnapshot(`
      "NAME     TYPE     KEYS  SIZE
      flags    map      1     20 B
      kv       map      2     46 B
      visits   counter  1     8 B
      blocked  set      1     16 B
      "
    `)
    expect(err).toContain('4 names')
    expect((await agent.ask('kv maps fl -o name')).out).toBe('flags\n')
    expect(JSON.parse((await agent.ask('kv maps --json')).out)).toMatchObject({
      kind: 'SharedMapList',
      maps: [{ type: 'map', name: 'flags', keys: 1 }, { name: 'kv', keys: 2 }, {}, {}],
      more: 0,
    })
  })
})

test('kv stats names the members that lack writes', async () => {
  await using agent = await startAmongOthers()
  agent.world.state.laggards = [
    { name: 'cat', writes: 1 },
    { name: 'bob', writes: 12 },
  ]
  const { out, err } = await agent.ask('kv stats', terminal)
  expect(out).toMatch(/^behind +2 /m)
  expect(err).toContain(
    'have not acknowledged all writes of ann: bob (12 writes) and cat (1 write)',
  )
})

test('kv stats prints the amount of state', async () => {
  await using agent = await startAmongOthers()
  await agent.ask('kv set role api --own')
  expect((await agent.ask('kv stats')).out).toMatch(/^feeds\t1\t/m)
  expect(JSON.parse((await agent.ask('kv stats --json')).out)).toMatchObject({
    kind: 'StateStats',
    streams: 1,
    own: null,
  })
})

async function read(agent: RunningAgent, path: string) {
  return JSON.parse(await (await agent.read(`/v1/state/${path}`)).text())
}

describe('a long list', () => {
  const kept = (list: { readonly keys: readonly { readonly key: string }[] }) =>
    list.keys.map(({ key }) => key)

  test('is read in parts', async () => {
    await using agent = await startAmongOthers()
    for (const key of ['a', 'b', 'c', 'd', 'e']) await agent.ask(['kv', 'set', key, key])
    const part = async (query: string) => await read(agent, `maps/kv${query}`)
    expect(kept(await part('?limit=2'))).toEqual(['a', 'b'])
    const middle = await part('?offset=2&limit=2')
    expect(kept(middle)).toEqual(['c', 'd'])
    expect(middle.more).toBe(1)
    expect(await part('?offset=9')).toMatchObject({ keys: [], more: 0 })
    expect(await part('?offset=-1')).toMatchObject({ error: { code: 'bad-request' } })
  })

  test('decodes only the values of the part that is read', async () => {
    await using agent = await startAmongOthers()
    const map = agent.world.state.of('bob').map('kv')
    for (let at = 100; at < 400; at++) await map.set(`k${at}`, at)
    const decode = vi.spyOn(codecs.bytes(), 'decode')
    onTestFinished(() => decode.mockRestore())
    const part = await read(agent, 'maps/kv?offset=10&limit=2')
    expect([kept(part), part.more]).toEqual([['k110', 'k111'], 288])
    const decoded = new Set(decode.mock.calls.map(([bytes]) => Buffer.from(bytes).toString()))
    expect([...decoded]).toEqual(['110', '111'])
  })

  test('of own keys is read in parts that go on with the next member', async () => {
    await using agent = await startAmongOthers()
    for (const name of ['bob', 'ann']) {
      for (const key of ['b', 'a', 'c']) await agent.world.state.of(name).own.set(key, name)
    }
    expect(await read(agent, 'keys?offset=2&limit=3')).toMatchObject({
      keys: [
        { node: 'ann', key: 'c', preview: 'ann' },
        { node: 'bob', key: 'a', preview: 'bob' },
        { node: 'bob', key: 'b', preview: 'bob' },
      ],
      more: 1,
    })
  })

  test('of names and of laggards is read in parts, too', async () => {
    await using agent = await startAmongOthers()
    const { state } = agent.world
    state.laggards = ['bob', 'cat', 'dan'].map((name, at) => ({ name, writes: 9 - at }))
    expect(await read(agent, 'laggards?offset=1&limit=1')).toMatchObject({
      kind: 'LaggardList',
      laggards: [{ name: 'cat', writes: 8 }],
      more: 1,
    })
    for (const name of ['kv', 'flags']) await agent.ask(`kv set k v --map ${name}`)
    expect(await read(agent, 'maps?offset=1')).toMatchObject({
      maps: [{ type: 'map', name: 'kv', keys: 1 }],
      more: 0,
    })
  })
})
