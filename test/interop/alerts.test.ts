// Tests the alerts of deploy/prometheus with promtool, on the scraped metrics of virtual clusters.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { runOnce } from '../../src/adapters/once.ts'
import { metricsText } from '../../src/agent/health.ts'
import { metricWords } from '../../src/agent/metrics/table.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { describeWith } from './support/missing.ts'
import { run, temporaryFolder } from './support/program.ts'

const FOLDER = fileURLToPath(new URL('../../deploy/prometheus', import.meta.url))
const RULES = join(FOLDER, 'alerts.yaml')
const rules = readFileSync(RULES, 'utf8')
const USED = new Set(rules.match(/hearsay_\w+/g))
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
  'a lost pod that is replaced': {
    fires: ['MemberFailed'],
    ends: true,
    once: (cluster) => [cluster.crash('n3'), serve(cluster.start('n4'))],
  },
  'a partition': {
    fires: ['MemberFailed', 'Split', 'NoQuorum'],
    once: (cluster) => cluster.partition(['n3']),
  },
  'blocked TCP': {
    fires: ['RequestsFail', 'MessagesFail', 'LinkStuck', 'NoQuorum'],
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
  'a job that throws': {
    fires: ['JobFailed'],
    ends: true,
    once: (cluster) => void cluster.node('n1').once('report', fail).catch(ignore),
  },
  'a job that throws before the first scrape of its process': {
    fires: ['JobFailed'],
    ends: true,
    once: (cluster) => void cluster.start('n4').once('migration', fail).catch(ignore),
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
        void runOnce(cluster.node(name), 'report', job)({ date, triggeredAt: date })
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
  'a failing disk': { fires: ['DiskFailing'], series: 'hearsay_disk_failing' },
}

/** Runs an application through a situation, and returns its series as promtool reads them. */
async function scrapeThrough({ once, eachScrape, series }: Situation) {
  await using cluster = await simCluster({ nodes: 3, options: { keyring, logger: false } })
  const valuesBySeries = new Map<string, string[]>(
    series ? [[series, Array(SCRAPES).fill('1')]] : [],
  )
  cluster.nodes.forEach(serve)
  for (let scrape = 0; scrape < SCRAPES; scrape++) {
    if (scrape === 2) once?.(cluster)
    if (scrape >= 2) await eachScrape?.(cluster, scrape)
    for (let call = 0; call < 15; call++) {
      cluster.node('n1').query('load').then(ignore, ignore)
      cluster.node('n1').topic('orders').publish('').catch(ignore)
      await cluster.run(2000)
    }
    for (const node of cluster.nodes) {
      const samples = (await metricsText(node)).matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)
      for (const [, name = '', labels = '', value = ''] of samples) {
        if (!USED.has(name)) continue
        const key = `${name}{job="shop",instance="${node.name}",${labels}}`
        const values = valuesBySeries.get(key) ?? Array(SCRAPES).fill('stale')
        valuesBySeries.set(key, values.with(scrape, value))
      }
    }
  }
  return [...valuesBySeries].map(([key, values]) => ({ series: key, values: values.join(' ') }))
}

function firingWithin(range: string, names: readonly string[]) {
  return {
    expr: `group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[${range}]))`,
    eval_time: `${(SCRAPES - 1) * 30}s`,
    exp_samples: names.map((name) => ({ labels: `{alertname="Hearsay${name}"}`, value: 1 })),
  }
}

describeWith('promtool', 'apt-get install prometheus', 'the shipped alerts', (promtool) => {
  test('come with a valid configuration', async () => {
    await run(promtool, ['check', 'config', '--syntax-only', join(FOLDER, 'prometheus.yaml')])
  })

  test('use known metrics, and each has a situation', () => {
    expect([...USED].filter((name) => !metricWords.has(name.replace('hearsay_', '')))).toEqual([])
    const fired = Object.values(SITUATIONS).flatMap(({ fires }) => fires)
    expect(new Set(fired)).toEqual(new Set(rules.match(/(?<=alert: Hearsay)\w+/g)))
  })

  test.each(Object.entries(SITUATIONS))('fire as expected for %s', async (_, situation) => {
    const { ends, fires } = situation
    const checks = [firingWithin('1h', fires), ...(ends ? [firingWithin('1m', [])] : [])]
    const tests = [
      { interval: '30s', input_series: await scrapeThrough(situation), promql_expr_test: checks },
    ]
    const file = join(temporaryFolder(), 'test.json')
    writeFileSync(file, JSON.stringify({ rule_files: [RULES], evaluation_interval: '30s', tests }))
    await run(promtool, ['test', 'rules', file])
  })
})
