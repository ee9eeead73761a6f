// Plays each row of the manual's table of quorums. Agents are members that vote, but ask for no job.

import { describe, expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { page } from './pages.ts'

const ROWS = [
  ...page('docs/guarantees/quorums.md').text.matchAll(/^\|.*?\|((?: \d+ \|){5})$/gm),
].map(([, cells = '']) => {
  const [replicas = 0, agents = 0, most = 0, quorum = 0, down = 0] = cells.split('|').map(Number)
  return { replicas, agents, most, quorum, down }
})

const named = (kind: string, length: number) => Array.from({ length }, (_, at) => `${kind}-${at}`)
const upTo = (last: number) => Array.from({ length: last + 1 }, (_, at) => at)

async function clusterOf(replicas: number, agents: number): Promise<SimCluster> {
  const cluster = await simCluster({
    nodes: [...named('agent', agents), ...named('app', replicas)],
  })
  await cluster.run(5000)
  return cluster
}

/** These members lose the others, and then all replicas ask for one job. Counts its runs. */
async function runsApart(cluster: SimCluster, side: string[], quorum: number): Promise<number> {
  cluster.partition(side)
  await cluster.run(60_000)
  return await runsOf(cluster, quorum)
}

async function runsOf(cluster: SimCluster, quorum: number): Promise<number> {
  let runs = 0
  const replicas = cluster.nodes.filter(({ name }) => name.startsWith('app'))
  const calls = replicas.map((node) => node.once('report', () => runs++, { quorum }))
  await cluster.complete(Promise.allSettled(calls))
  return runs
}

test('the table has a row for three replicas beside three agents', () => {
  expect(ROWS).toContainEqual(expect.objectContaining({ replicas: 3, agents: 3 }))
})

describe.each(ROWS)('$replicas replicas, $agents agents, up to $most voters', (row) => {
  const { replicas, agents, most, quorum, down } = row

  test(`quorum ${quorum} runs a job on the larger side of each partition, and only there`, async () => {
    for (const apps of [replicas, most - agents]) {
      // The side with at most half of the replicas; the other side is its mirror image.
      for (const left of upTo(Math.floor(apps / 2))) {
        for (const leftAgents of upTo(agents)) {
          const side = [...named('app', left), ...named('agent', leftAgents)]
          if (side.length === 0) continue
          await using cluster = await clusterOf(apps, agents)
          const canRun =
            (left > 0 && side.length >= quorum) || apps + agents - side.length >= quorum
          expect(await runsApart(cluster, side, quorum), `${side} of ${apps}`).toBe(Number(canRun))
        }
      }
    }
  })

  test(`quorum ${quorum - 1} runs it twice`, async () => {
    await using cluster = await clusterOf(most - agents, agents)
    expect(await runsApart(cluster, named('app', quorum - 1), quorum - 1)).toBe(2)
  })

  test(`the job runs while ${down} members are down, but not with one more`, async () => {
    for (const lost of [down, down + 1]) {
      await using cluster = await clusterOf(replicas, agents)
      for (const name of cluster.names.slice(0, lost)) cluster.crash(name)
      await cluster.run(60_000)
      expect(await runsOf(cluster, quorum)).toBe(lost === down ? 1 : 0)
    }
  })
})

test('quorum 3, which counts only three replicas, runs a job twice beside three agents', async () => {
  await using cluster = await clusterOf(3, 3)
  expect(await runsApart(cluster, ['app-0', 'agent-0', 'agent-1'], 3)).toBe(2)
})
