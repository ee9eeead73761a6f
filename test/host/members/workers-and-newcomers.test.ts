// A newcomer cannot dial a worker, so other members must tell the worker of it.

import { expect, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'

/** With so few copies, a rumor often misses a worker. */
const optionsOf = (name: string) =>
  ({ logger: false, retransmitMult: 1, outboundOnly: name.startsWith('worker') }) as const

test.each(['c', 'd', 'e'])(
  'workers learn within 5 s of newcomers that have taken the places of both their parents (names %s…)',
  async (prefix) => {
    const numbered = (name: string, length: number) =>
      Array.from({ length }, (_, at) => `${name}${at + 1}`)
    const workers = numbered('worker', 12)
    await using cluster = await simCluster({ nodes: ['n1', 'n2', ...workers], options: optionsOf })
    await cluster.run(15_000)
    // The seeds read all joins in one turn.
    for (const name of ['n1', 'n2']) cluster.freeze(name, 200)
    for (const name of numbered(prefix, 4)) cluster.start(name, optionsOf(name))
    await cluster.run(5000)
    const sizes = workers.map((name) => cluster.node(name).members({ status: 'alive' }).length)
    expect(sizes).toEqual(workers.map(() => 18))
  },
)
