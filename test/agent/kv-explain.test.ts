// Tests `hearsay kv explain` and `hearsay kv compare`, which show how far a write has spread.

import { describe, expect, test } from 'vitest'
import { withKeys } from './support/with-keys.ts'

const terminal = { isTerminal: true, env: { NO_COLOR: '1' } }

describe('kv explain', () => {
  test('prints the writes to a key, and the members that have not acknowledged them', async () => {
    await using agent = await withKeys()
    await agent.ask('kv set limit 100')
    await agent.ask('kv incr visits 3')
    await agent.ask('kv add blocked x')
    const { out } = await agent.ask('kv explain limit', terminal)
    expect(out).toMatchInlineSnapshot(`
      "set by ann 0 ms ago; made of one slot
      NODE            GENERATION  VERSION  VALUE                ALSO HELD BY  NOT ACKED BY
      ann (this one)  1           7        set by ann 0 ms ago  -             cat
      "
    `)
    const counter = JSON.parse((await agent.ask('kv explain visits --type counter --json')).out)
    expect(counter).toMatchObject({
      kind: 'StateExplanation',
      type: 'counter',
      name: 'visits',
      key: '',
      slots: [{ node: 'ann', version: 7, self: true, behind: ['cat'] }],
    })
    expect((await agent.ask('kv explain x --type set --map blocked')).exit).toBe(0)
  })

  test('names the members that may have an older value', async () => {
    await using agent = await withKeys()
    await agent.ask('kv set limit 100')
    const { err } = await agent.ask('kv explain limit', terminal)
    expect(err).toContain('these members may have an older value or none: cat')
  })

  test('exits with 6 for an unknown key, and with 2 for invalid flags', async () => {
    await using agent = await withKeys()
    const none = await agent.ask('kv explain limit')
    expect(none).toMatchObject({ exit: 6, out: '' })
    expect(none.err).toContain('the agent has no data about limit in the map kv')
    expect((await agent.ask('kv explain x --type set')).exit).toBe(2)
    expect((await agent.ask('kv explain x --type counters')).err).toContain('did you mean counter?')
  })
})

describe('kv compare', () => {
  test('groups the members by their version', async () => {
    await using agent = await withKeys()
    await agent.ask('kv set limit 100')
    agent.world.state.versions = { same: ['bob'], behind: ['cat', 'eve'] }
    const { out, exit } = await agent.ask('kv compare limit', terminal)
    expect(out).toMatchInlineSnapshot(`
      "VERSION  COUNT  MEMBERS
      same     2      ann and bob
      behind   2      cat and eve
      "
    `)
    expect(exit).toBe(0)
    expect((await agent.ask('kv compare limit -o name')).out).toBe('cat\neve\n')
  })

  test('exits with 4 if a version is unknown, and says why', async () => {
    await using agent = await withKeys()
    agent.world.state.waitingFor = ['dan']
    const { err, exit } = await agent.ask('kv compare limit', terminal)
    expect(err).toContain('the agent has no value for limit in the map kv')
    expect(err).toContain('failed members may have any version: dan')
    expect(exit).toBe(4)
    expect((await agent.ask('kv compare x --type set')).err).toContain(
      'hearsay kv compare 10.0.0.9',
    )
  })
})
