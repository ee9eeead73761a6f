// `hearsay kv set` writes values that the application can read, and `kv ls` names the other maps.

import { describe, expect, test } from 'vitest'
import { z } from 'zod'
import { askReaders } from '../../src/agent/http/unreadable.ts'
import { codecs } from '../../src/index.ts'
import { simCluster } from '../../src/testing/index.ts'
import { FakeWorld } from './support/fake-world.ts'
import { startAgent } from './support/running-agent.ts'

describe('an agent inside the application', () => {
  async function inside() {
    const world = new FakeWorld()
    const state = world.state.of('ann')
    world.state.of = () => state
    return { agent: await startAgent([], world), state }
  }

  test('refuses text for a JSON map, and says how to write it', async () => {
    const { agent, state } = await inside()
    await using _ = agent
    const flags = state.map('flags')
    await flags.set('sale', 'on')
    const refused = await agent.ask('kv set sale off --map flags')
    expect(refused.exit).toBe(2)
    expect(refused.err).toMatch(/the map "flags" of ann cannot read.*\n.*'"off"'.*--as text/)
    expect(flags.get('sale')).toBe('on')
    expect((await agent.ask(['kv', 'set', 'sale', '"off"', '--map', 'flags'])).exit).toBe(0)
    expect(flags.get('sale')).toBe('off')
    expect((await agent.ask('kv set sale raw --map flags --as text')).exit).toBe(0)
  })

  test('refuses JSON that the schema refuses', async () => {
    const { agent, state } = await inside()
    await using _ = agent
    const limits = state.map('limits', { schema: z.object({ rate: z.number() }) })
    const { exit, err } = await agent.ask(['kv', 'set', 'k', '{"rate":"1"}', '--map', 'limits'])
    expect([exit, limits.keys()]).toEqual([2, []])
    expect(err).toContain('value.rate')
  })

  test('writes text without a remark if one handle of the map has a text codec', async () => {
    const { agent, state } = await inside()
    await using _ = agent
    const notes = state.map('notes', { codec: codecs.text() })
    state.map('notes').keys()
    expect(await agent.ask('kv set k off --map notes')).toMatchObject({ exit: 0, err: 'set k\n' })
    expect(notes.get('k')).toBe('off')
  })
})

describe('an agent beside the application', () => {
  test('has the members that read the map try the value, and passes over a silent one', async () => {
    await using cluster = await simCluster({ nodes: ['agent', 'web', 'paused', 'other'] })
    cluster.node('web').state.map('flags', { schema: z.object({ off: z.boolean() }) })
    cluster.freeze('paused', 60_000)
    const verdictOf = (map: string, text: string) =>
      cluster.complete(askReaders(cluster.node('agent'), map, Buffer.from(text)))
    expect(await verdictOf('flags', '{"off":"yes"}')).toEqual({
      kind: 'refused',
      member: 'web',
      problem: expect.stringContaining('value.off'),
    })
    expect(await verdictOf('flags', '{"off":true}')).toEqual({ kind: 'readable' })
    expect(await verdictOf('unread', 'text')).toEqual({ kind: 'unopened' })
    cluster.node('other').state.map('flags', { codec: codecs.text() })
    expect(await verdictOf('flags', 'text')).toEqual({ kind: 'readable' })
  })

  test.each(['[db]', 'false', '{"percent":5}'])(
    'replaces %s by text with a note, if no reader refuses it',
    async (value) => {
      await using agent = await startAgent()
      const flags = agent.world.state.of('bob').map('flags', { codec: codecs.text() })
      await flags.set('sale', value)
      const { exit, err } = await agent.ask('kv set sale off --map flags')
      expect([exit, flags.get('sale')]).toEqual([0, 'off'])
      expect(err).toMatch(/not JSON.*'"off"'.*--as text/)
    },
  )

  test('replaces text, a number and its own JSON by text, with a note unless it was text', async () => {
    await using agent = await startAgent()
    const map = agent.world.state.of('bob').map('kv', { codec: codecs.text() })
    await map.set('mode', 'on')
    await map.set('release', '1.2')
    await agent.ask('kv set own true')
    expect(await agent.ask('kv set mode off')).toMatchObject({ exit: 0, err: 'set mode\n' })
    for (const key of ['release', 'own', 'new']) {
      const { exit, err } = await agent.ask(`kv set ${key} 1.2.3`)
      expect([exit, map.get(key)]).toEqual([0, '1.2.3'])
      expect(err).toContain(`note: the value is not JSON`)
    }
  })
})

test('kv ls names the other maps that have keys, but no internal one', async () => {
  await using agent = await startAgent()
  const state = agent.world.state.of('bob')
  await state.map('flags').set('sale', true)
  await state.map('hearsay.presence').set('page', 1)
  const { err } = await agent.ask('kv ls')
  expect(err).toBe('0 keys in the map kv; --map NAME lists those of flags (1)\n')
  expect((await agent.ask('kv ls --map flags')).err).toBe('1 key\n')
})
