// Calls for keys end at their time limit and their signal, leave no key behind, and name themselves in errors.

import { describe, expect, test, vi } from 'vitest'
import type { ClaimOptions, Node } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'
import { useBudget } from '../budget-rig.ts'
import { settled } from './rig.ts'

type Ask = (
  node: Node,
  key: string,
  work: () => void,
  options?: Omit<ClaimOptions, 'ttlMs'>,
) => Promise<unknown>

const CALLS: readonly (readonly [title: string, kind: string, ask: Ask])[] = [
  [
    'claim',
    'claim',
    async (node, key, work, terms) =>
      (await node.claim(key, { ttlMs: 30_000, ...terms })) && work(),
  ],
  [
    'once',
    'once',
    (node, key, work, terms) => node.once(key, work, { ttlMs: 3_600_000, ...terms }),
  ],
  [
    'once with wait',
    'once',
    (node, key, work, terms) => node.once(key, work, { ttlMs: 3_600_000, wait: true, ...terms }),
  ],
  ['lock', 'lock', (node, key, work, terms) => node.lock(key, work, terms)],
]
const options = { logger: false } as const

describe.for(CALLS)('%s', ([, kind, ask]) => {
  test('ends at its limit and its signal beside a blocked voter, and its retry gets the key', async () => {
    await using cluster = await settled({ nodes: 2, options })
    const [node, work, stop] = [cluster.node('n2'), vi.fn(), new AbortController()]
    cluster.freeze('n1', 1500)
    const limited = ask(node, 'k', work, { timeoutMs: 200 })
    await expect(cluster.complete(limited, { withinMs: 210 })).rejects.toMatchObject({
      code: 'HEARSAY_TIMEOUT',
      reason: 'silent',
      message: expect.stringMatching(
        `^${kind} k: .* 200 ms, because the members have not answered`,
      ),
    })
    cluster.after(200, () => stop.abort('enough'))
    const aborted = ask(node, 'k', work, { signal: stop.signal, timeoutMs: 0 })
    await expect(cluster.complete(aborted, { withinMs: 210 })).rejects.toBe('enough')
    await cluster.complete(ask(node, 'k', work), { withinMs: 1300 })
    await cluster.run(1000)
    expect(work).toHaveBeenCalledOnce()
  })

  test('leaves its key free, at whichever step of the vote it ends', async () => {
    await using cluster = await settled({ nodes: 3, delayMs: 10 })
    const attempts = Array.from({ length: 40 }, async (_, at) => {
      const [key, work, quorum] = [`k${at}`, vi.fn(), at % 2 ? 2 : undefined]
      const end = await ask(cluster.node('n1'), key, work, { quorum, timeoutMs: 1.2 ** at }).then(
        () => 'won',
        () => ask(cluster.node('n2'), key, work, { quorum }).then(() => 'repeated'),
      )
      return { end, work }
    })
    const ends = await cluster.complete(Promise.all(attempts), { withinMs: 1500 })
    await cluster.run(1000)
    const texts = ends.map(({ end, work }) => `${end} ${work.mock.calls.length}`)
    expect(new Set(texts)).toEqual(new Set(['won 1', 'repeated 1']))
  })

  test('names itself when its node has not joined, leaves or is closed', async () => {
    await using cluster = await settled({ nodes: 1, options })
    const node = cluster.start('n2')
    cluster.partition(['n2'])
    const fail = (from: Node) => cluster.complete(ask(from, 'k', () => {}, { timeoutMs: 100 }))
    await expect(fail(node)).rejects.toThrow(`${kind} k: joining the cluster`)
    await node.close()
    await expect(fail(node)).rejects.toThrow(`${kind} k: this node has been closed`)
    const first = cluster.node('n1')
    await cluster.complete(first.leave())
    await expect(fail(first)).rejects.toThrow(`${kind} k: this node is leaving`)
  })
})

test('the start of a cluster does not count against claims that wait for room', async () => {
  useBudget(4 * 1_048_576)
  await using cluster = await simCluster({ nodes: 2 })
  const { claim } = cluster.node('n2')
  const claims = Array.from({ length: 150 }, (_, at) =>
    claim(`k${at}`, { ttlMs: 30_000, timeoutMs: 500 }),
  )
  expect(new Set(await cluster.complete(Promise.all(claims)))).toEqual(new Set([true]))
})

test('a claim ends at its limit while it waits for room', async () => {
  useBudget(4 * 1_048_576)
  await using cluster = await settled({ nodes: 2, options })
  const { claim } = cluster.node('n2')
  cluster.freeze('n1', 1500)
  const earlier = Promise.all(
    Array.from({ length: 150 }, (_, at) => claim(`k${at}`, { ttlMs: 30_000 })),
  )
  const late = cluster.complete(claim('last', { ttlMs: 30_000, timeoutMs: 200 }), { withinMs: 210 })
  await expect(late).rejects.toThrow('make fewer calls at once')
  await cluster.complete(earlier)
})

test('a job whose votes lacked their quorum says so at its limit', async () => {
  await using cluster = await settled({ nodes: 3, options })
  cluster.disconnect('n3', 'refused')
  const call = cluster.node('n1').claim('k', { ttlMs: 30_000, quorum: 3, timeoutMs: 8000 })
  await expect(cluster.complete(call, { withinMs: 8010 })).rejects.toMatchObject({
    code: 'HEARSAY_NO_QUORUM',
  })
})

test('a refused try says why in a sentence', async () => {
  await using cluster = await settled({ nodes: 2 })
  await cluster.complete(cluster.node('n1').acquire('k'))
  await expect(cluster.complete(cluster.node('n2').acquire('k', { timeoutMs: 0 }))).rejects.toThrow(
    'lock k: could not begin at once, because n1 had the key; try again later, or raise timeoutMs',
  )
})
