// The list of suspicions, and a stream that begins with the latest events.

import { expect, test } from 'vitest'
import { type RunningAgent, startAgent } from './support/running-agent.ts'

const ask = async (agent: RunningAgent, path: string): Promise<unknown> =>
  await (await agent.read(path)).json()

test('a suspicion stays open until the member refutes it or fails', async () => {
  await using agent = await startAgent()
  const { world } = agent
  world.rowByName.set('bob', {
    status: 'suspect',
    incarnation: 1,
    options: {},
    address: '10.0.0.2:1',
  })
  world.rowByName.set('cat', {
    status: 'suspect',
    incarnation: 1,
    options: {},
    address: '10.0.0.3:1',
  })
  world.tell('member-suspect', 'bob')
  world.tell('member-suspect', 'cat')
  expect(await ask(agent, '/v1/cases')).toMatchObject({
    cases: [
      { name: 'cat', state: 'open' },
      { name: 'bob', state: 'open' },
    ],
  })
  world.tell('member-refuted', 'bob')
  world.tell('member-failed', 'cat')
  expect(await ask(agent, '/v1/cases')).toMatchObject({
    cases: [
      { name: 'cat', state: 'confirmed' },
      { name: 'bob', state: 'answered' },
    ],
  })
})

test('the current figures are available immediately', async () => {
  await using agent = await startAgent()
  const { samples } = (await ask(agent, '/v1/figures')) as { samples: readonly object[] }
  expect(samples).toHaveLength(1)
})

test('a stream can begin with the latest events', async () => {
  await using agent = await startAgent()
  for (const name of ['bob', 'cat', 'dan']) {
    agent.world.rowByName.set(name, {
      status: 'alive',
      incarnation: 1,
      options: {},
      address: '10.0.0.2:1',
    })
    agent.world.tell('member-join', name)
  }
  const response = await agent.read('/v1/events?last=2')
  let text = ''
  for await (const chunk of response.body ?? []) {
    text += Buffer.from(chunk).toString()
    if (text.includes('"name":"dan"')) break
  }
  expect(text).toContain('"name":"cat"')
  expect(text).not.toContain('"name":"bob"')
})
