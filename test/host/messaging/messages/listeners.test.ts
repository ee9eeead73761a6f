// Which listeners get a message, and when.

import { expect, test } from 'vitest'
import { simCluster } from '../../../../src/testing/index.ts'

test.each(['n1', 'n2'])(
  'a listener added during a delivery from %s does not get it',
  async (from) => {
    await using cluster = await simCluster({ nodes: 2 })
    const { on } = cluster.node('n2').channel('x')
    const heard: string[] = []
    on(() => on(({ text }) => heard.push(text)))
    for (const text of ['a', 'b'])
      await cluster.complete(cluster.node(from).channel('x').send('n2', text))
    expect(heard).toEqual(['b'])
  },
)

test('an own message arrives before its awaited publish resolves', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const topic = cluster.node('n1').topic('x')
  const heard: string[] = []
  await cluster.complete(topic.subscribe(({ text }) => heard.push(text)))
  const publishing = topic.publish('a')
  expect(heard).toEqual([])
  await publishing
  expect(heard).toEqual(['a'])
})

test('a listener that keeps sending to itself lets the event loop run', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const { on, send } = cluster.node('n1').channel('x')
  let calls = 0
  on(() => ++calls < 3000 && send('n1', ''))
  await send('n1', '')
  await new Promise(setImmediate)
  expect(calls).toBeLessThan(3000)
  await cluster.until(() => calls === 3000)
})
