// Messages for a member that others see already, while its `createNode` still waits.

import { expect, test } from 'vitest'
import { simCluster, virtualStore } from '../../../src/testing/index.ts'

const options = { logger: false } as const

test.each([1, 2, 3])(
  'a newcomer gets what others send at its member-join (seed %i)',
  async (seed) => {
    await using cluster = await simCluster({ nodes: 2, seed, options })
    const old = cluster.node('n1')
    await cluster.complete(old.state.map('flags').set('dark', true))
    const calls: Promise<unknown>[] = []
    old.on('member-join', ({ member: { name } }) => {
      calls.push(
        old
          .channel('greetings')
          .send(name, 'hello')
          .then(() => 'taken', String),
      )
      void old.broadcast('welcome')
      void old.send(name, Uint8Array.of(1))
      calls.push(old.request(name, 'version').then(({ text }) => text, String))
    })

    const newcomer = await cluster.add('new')
    const greetings: string[] = []
    newcomer.channel('greetings').on(({ text }) => void greetings.push(text))
    newcomer.on('user', ({ name }) => void greetings.push(name))
    newcomer.onMessage(() => void greetings.push('raw'))
    newcomer.onRequest('version', () => 'two')

    await cluster.run(1000)
    expect(await cluster.complete(Promise.all(calls))).toEqual(['taken', 'two'])
    expect(greetings.sort()).toEqual(['hello', 'raw', 'welcome'])
  },
)

test('a start that hangs holds up a request for 3 s at most', async () => {
  await using cluster = await simCluster({ nodes: 1, seed: 1, options })
  const old = cluster.node('n1')
  const store = Object.assign(virtualStore(), { isDown: true })
  const outcome = new Promise((resolve) =>
    old.on('member-join', ({ member }) => {
      const startMs = cluster.nowMs
      old.request(member.name, 'version').catch(({ reason }) => {
        resolve({ reason, seconds: Math.round((cluster.nowMs - startMs) / 1000) })
        store.isDown = false
      })
    }),
  )
  await cluster.add('new', { ...options, state: { store } })
  expect(await cluster.complete(outcome)).toEqual({ reason: 'no-listener', seconds: 3 })
})
