// Tests the alert for a missed job with promtool, on the scraped metrics of a virtual cluster. Weeks of gossip
// would take too long to simulate, so the cluster spends one second for each hour that Prometheus sees.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { surveyOf } from '../../src/agent/activity/survey.ts'
import { metricsText } from '../../src/agent/health.ts'
import type { Node } from '../../src/index.ts'
import { historyRig } from '../host/coordination/schedules/rig.ts'
import { describeWith } from './support/missing.ts'
import { run, temporaryFolder } from './support/program.ts'

const RULES = readFileSync(
  new URL('../../deploy/prometheus/scheduled-job.yaml', import.meta.url),
  'utf8',
)
const RETENTION_DAYS = 15
const DAYS = 21
const HOURS_PER_SCRAPE = 2
const SCRAPES_PER_DAY = 24 / HOURS_PER_SCRAPE
const SCRAPES = DAYS * SCRAPES_PER_DAY
/** The time of Prometheus begins at 0, and the rule takes that for a time long ago. So the cluster starts later. */
const FIRST_DAY = 2
/** The last hours of each day are checked. Runs and their scrapes fall into the first ones. */
const CHECKED_HOURS = 16
const FAILS = { error: new Error('down') }

type Rig = Awaited<ReturnType<typeof historyRig>>

interface Situation {
  /** What happens at the start of each day, counted from 0. */
  readonly eachDay: (rig: Rig, day: number) => unknown
  /** The first and last day on which the alert fires. */
  readonly fires?: readonly [number, number]
  /** What the user changes in the rules. */
  readonly edit?: readonly [string, string]
}

const scheduleOnAll = ({ cluster, schedule }: Rig) => cluster.nodes.map(schedule)

/** Stops all members, and starts others that have nothing from them. */
function stopAll({ cluster, kill }: Rig, day: number): void {
  for (const node of cluster.nodes) kill(node)
  for (const at of [1, 2, 3]) cluster.start(`day${day}-${at}`)
}

const SITUATIONS: Readonly<Record<string, Situation>> = {
  'is silent for a job whose runner always leaves before a scrape': {
    async eachDay({ cluster, schedule, tick }, day) {
      const runner = schedule(cluster.start(`cron${day}`))
      await cluster.complete(runner.ready())
      await tick(day, {}, [runner])
      await cluster.complete(runner.leave())
    },
  },
  'is silent after a full stop between two runs': {
    async eachDay(rig, day) {
      if (day === 0) scheduleOnAll(rig)
      await rig.tick(day)
      if (day !== 9) return
      // A scrape comes between the run and the stop.
      rig.cluster.after(3000, () => [stopAll(rig, day), scheduleOnAll(rig)])
    },
  },
  'fires for a job that fails for weeks, until it succeeds': {
    fires: [2, 18],
    eachDay(rig, day) {
      if (day === 0) scheduleOnAll(rig)
      return rig.tick(day, day > 1 && day < 19 ? FAILS : {})
    },
  },
  'fires for a job that has never succeeded, although the cluster stops each day': {
    fires: [1, DAYS],
    async eachDay(rig, day) {
      stopAll(rig, day)
      scheduleOnAll(rig)
      await rig.tick(day, FAILS)
    },
  },
  'fires for a job that no process schedules any more, also after a full stop': {
    fires: [3, DAYS],
    async eachDay(rig, day) {
      if (day === 0) scheduleOnAll(rig)
      if (day < 3) await rig.tick(day)
      if (day === 5) stopAll(rig, day)
    },
  },
  'fires at a limit beyond the retention, although the cluster stops each week': {
    edit: ['26 * 3600', '18 * 86400'],
    fires: [18, DAYS],
    async eachDay(rig, day) {
      if (day % 7 === 2) stopAll(rig, day)
      if (day === 0 || day % 7 === 2) scheduleOnAll(rig)
      if (day === 0) await rig.tick(day)
    },
  },
  'fires for a name that no member has': {
    edit: ['name: report', 'name: reports'],
    fires: [0, DAYS],
    eachDay(rig, day) {
      if (day === 0) scheduleOnAll(rig)
      return rig.tick(day)
    },
  },
}

async function samplesOf(node: Node) {
  const samples = (await metricsText(node)).matchAll(/^(hearsay_schedule_\w+)\{(.*)\} (\S+)$/gm)
  return [...samples].map(([, name, labels, seconds]) => ({
    series: `${name}{job="shop",instance="${node.name}",${labels}}`,
    seconds: Number(seconds),
  }))
}

async function scrapeThrough({ eachDay }: Situation) {
  const rig = await historyRig({ nodes: 3 })
  const { cluster } = rig
  const startMs = cluster.nowMs
  const startUnixMs = (await cluster.complete(surveyOf(cluster.node('n1'), '', {}))).atMs ?? 0
  const valuesBySeries = new Map<string, string[]>()
  for (let scrape = 0; scrape < SCRAPES; scrape++) {
    if (scrape % SCRAPES_PER_DAY === 0) await eachDay(rig, scrape / SCRAPES_PER_DAY)
    const dueMs = startMs + (scrape + 1) * HOURS_PER_SCRAPE * 1000
    await cluster.run(Math.max(0, dueMs - cluster.nowMs))
    for (const { series, seconds } of (await Promise.all(cluster.nodes.map(samplesOf))).flat()) {
      const values = valuesBySeries.get(series) ?? Array(SCRAPES).fill('_')
      values[scrape] = `${(FIRST_DAY * 24 + seconds - startUnixMs / 1000) * 3600}`
      valuesBySeries.set(series, values)
    }
  }
  const before = '_ '.repeat(FIRST_DAY * SCRAPES_PER_DAY + 1)
  return [...valuesBySeries].map(([series, all]) => ({ series, values: before + all.join(' ') }))
}

test('the rules name a job once, and look back less than Prometheus keeps by default', () => {
  expect(RULES.match(/report/g)).toHaveLength(1)
  const days = [...RULES.matchAll(/\[(\d+)d\]/g)].map(([, count]) => Number(count))
  expect(Math.max(...days)).toBeLessThan(RETENTION_DAYS)
})

describeWith('promtool', 'apt-get install prometheus', 'the alert for a missed job', (promtool) => {
  test.each(Object.entries(SITUATIONS))('%s', async (_, situation) => {
    const [first = DAYS, last = 0] = situation.fires ?? []
    const checks = Array.from({ length: DAYS }, (_, day) => ({
      expr: `sum(count_over_time(ALERTS{alertstate="firing"}[${CHECKED_HOURS}h] offset 30m)) or vector(0)`,
      eval_time: `${(FIRST_DAY + day + 1) * 24}h`,
      exp_samples: [{ labels: '{}', value: day >= first && day <= last ? CHECKED_HOURS : 0 }],
    }))
    const tests = [
      {
        interval: `${HOURS_PER_SCRAPE}h`,
        input_series: await scrapeThrough(situation),
        promql_expr_test: checks,
      },
    ]
    const folder = temporaryFolder()
    const [file, rules] = [join(folder, 'test.json'), join(folder, 'rules.yaml')]
    writeFileSync(rules, situation.edit ? RULES.replace(...situation.edit) : RULES)
    writeFileSync(file, JSON.stringify({ rule_files: [rules], evaluation_interval: '1h', tests }))
    await run(promtool, ['test', 'rules', file])
  })
})
