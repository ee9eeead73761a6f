// Tests the alerts of deploy/prometheus with promtool, on the scraped metrics of virtual clusters. fault-alerts.test.ts
// plays the table of faults; these are the situations beyond it.

import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { test } from 'vitest'
import { runOnce } from '../../src/adapters/once.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { Scrapes } from './support/alerts.ts'
import { describeWith } from './support/missing.ts'
import { run } from './support/program.ts'

const FOLDER = fileURLToPath(new URL('../../deploy/prometheus', import.meta.url))
const SCRAPES = 30
const keyring = [new Uint8Array(16).fill(1)]

interface Situation {
  /** The alerts that fire at some time, without their prefix. */
  readonly fires: readonly string[]
  /** No alert is left at the end. */
  readonly ends?: true
  readonly once?: (cluster: SimCluster) => unknown
  readonly eachScrape?: (cluster: SimCluster, scrape: number) => unknown
  /** A series that only a real process can have, with the value 1. */
  readonly series?: string
  /** Nodes that stay in the list of targets after their end. */
  readonly alsoScraped?: readonly string[]
}

const ignore = () => {}
const fail = () => Promise.reject(new Error('down'))

function serve(node: SimCluster['nodes'][number]): void {
  node.onRequest('load', () => 1)
  node.topic('orders').subscribe(ignore).catch(ignore)
  node.singleton('mailer', ignore, { quorum: 'majority' })
}

const SITUATIONS: Readonly<Record<string, Situation>> = {
  'clean deployments beside an agent with the shipped settings': {
    fires: [],
    series: 'hearsay_exposed{how="api-exposed"}',
    once: (cluster) => cluster.start('agent'),
    async eachScrape(cluster, scrape) {
      const pod = cluster.start(`pod${scrape}`)
      serve(pod)
      await cluster.complete(pod.ready())
      await cluster.complete(
        cluster.nodes.filter(({ name }) => name !== 'agent')[1]?.leave() ?? fail(),
      )
    },
  },
  'a process that has left, and is still scraped': {
    fires: [],
    alsoScraped: ['n3'],
    once: (cluster) => [serve(cluster.start('n4')), cluster.after(5000, cluster.node('n3').leave)],
  },
  'a process that lacks a quorum, leaves, and is still scraped': {
    fires: [],
    alsoScraped: ['n3'],
    once(cluster) {
      cluster.node('n3').singleton('import', ignore, { quorum: 5 })
      cluster.after(5000, cluster.node('n3').leave)
    },
  },
  'a process whose node was closed without a leave, and that is still scraped': {
    fires: ['MemberFailed', 'Split'],
    alsoScraped: ['n3'],
    once: (cluster) => void cluster.node('n3').close(),
  },
  'a lost pod that is replaced': {
    fires: ['MemberFailed'],
    ends: true,
    once: (cluster) => [cluster.crash('n3'), serve(cluster.start('n4'))],
  },
  'a partition': {
    fires: ['MemberFailed', 'Split', 'NoQuorum', 'CouncilBlocked'],
    once: (cluster) => cluster.partition(['n3']),
  },
  'blocked TCP': {
    fires: [
      'RequestsFail',
      'MessagesFail',
      'LinkStuck',
      'NoQuorum',
      'CouncilBlocked',
      'FaultLasts gap',
    ],
    once: (cluster) => cluster.block('tcp', ['n3']),
  },
  'a process that stalls again and again': {
    fires: ['Overloaded', 'SlowMember'],
    eachScrape(cluster) {
      for (let ms = 0; ms < 30_000; ms += 2500) cluster.after(ms, () => cluster.freeze('n3', 2400))
    },
  },
  'a process with long turns': {
    fires: ['SlowMember'],
    once: (cluster) => cluster.busy('n3', 150),
  },
  'a process that leaves while another has long turns, and is still scraped': {
    fires: [],
    alsoScraped: ['n2'],
    once(cluster) {
      cluster.busy('n3', 150)
      cluster.after(60_000, cluster.node('n2').leave)
      cluster.after(90_000, cluster.node('n3').leave)
    },
  },
  'a job that throws': {
    fires: ['JobFailed'],
    ends: true,
    once: (cluster) =>
      void cluster.node('n1').once('report', fail, { ttlMs: 3_600_000 }).catch(ignore),
  },
  'a job that throws before the first scrape of its process': {
    fires: ['JobFailed'],
    ends: true,
    once: (cluster) =>
      void cluster.start('n4').once('migration', fail, { ttlMs: 3_600_000 }).catch(ignore),
  },
  'a holder that blocks for longer than its lease': {
    fires: ['LeaseLost'],
    ends: true,
    once(cluster) {
      void cluster.node('n2').acquire('import', { leaseMs: 1000 })
      cluster.after(100, () => cluster.freeze('n2', 1000))
    },
  },
  'a run that is lost in a deployment, which also ends the process that counts it': {
    fires: ['JobLost'],
    ends: true,
    async eachScrape(cluster, scrape) {
      if (scrape !== 2) return
      const date = new Date('2200-01-01')
      const job = (_: object) => new Promise(ignore)
      for (const name of ['n2', 'n3']) {
        void runOnce(cluster.node(name), 'report', job, { takeOver: false })({
          date,
          triggeredAt: date,
        })
        await cluster.run(500)
      }
      for (const name of ['n2', 'n3']) {
        serve(cluster.start(`new-${name}`))
        await cluster.complete(cluster.node(name).leave())
        cluster.kill(name)
        // Longer than the lease, so that n3 counts the loss.
        await cluster.run(35_000)
      }
    },
  },
  'a process without the key': {
    fires: ['Exposed', 'Split', 'WrongLabelOrKey'],
    once: (cluster) => cluster.start('stranger', { keyring: [] }),
  },
}

/** Runs an application through a situation, and scrapes it. */
async function scrapeThrough({ once, eachScrape, series, alsoScraped = [] }: Situation) {
  await using cluster = await simCluster({ nodes: 3, options: { keyring, logger: false } })
  const scrapes = new Scrapes()
  cluster.nodes.forEach(serve)
  for (let scrape = 0; scrape < SCRAPES; scrape++) {
    if (scrape === 2) once?.(cluster)
    if (scrape >= 2) await eachScrape?.(cluster, scrape)
    for (let call = 0; call < 15; call++) {
      cluster.node('n1').query('load').then(ignore, ignore)
      cluster.node('n1').topic('orders').publish('').catch(ignore)
      await cluster.run(2000)
    }
    const nodes = [...cluster.nodes, ...alsoScraped.map((name) => cluster.node(name))]
    await scrapes.add(nodes, series && `${series} 1`)
  }
  return scrapes
}

describeWith('promtool', 'apt-get install prometheus', 'the shipped alerts', (promtool) => {
  test('come with a valid configuration', async () => {
    await run(promtool, ['check', 'config', '--syntax-only', join(FOLDER, 'prometheus.yaml')])
  })

  test.each(Object.entries(SITUATIONS))('fire as expected for %s', async (_, situation) => {
    const { ends, fires } = situation
    const scrapes = await scrapeThrough(situation)
    await scrapes.expect(
      promtool,
      { within: '1h', fires },
      ...(ends ? [{ within: '1m', fires: [] }] : []),
    )
  })
})
