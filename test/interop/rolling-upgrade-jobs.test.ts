// Locks and jobs during the rolling upgrade and its rollback, also as operators see them: in Prometheus with the alerts
// of both releases, in `hearsay doctor`, in the history of jobs and in the log.

import { writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { JobHistory } from '../../src/adapters/once.ts'
import { install } from '../adapters/support/install.ts'
import { NEWEST } from '../adapters/support/project.ts'
import { LAST, TODAY } from './support/builds.ts'
import { describeWith } from './support/missing.ts'
import { loopback } from './support/place.ts'
import { run } from './support/program.ts'
import { Prometheus } from './support/prometheus.ts'
import { Deployment, type Life, nameOf, PLACES } from './support/upgrade/deployment.ts'
import { WAIT_MS } from './support/upgrade/process.ts'
import { at, until } from './support/waiting.ts'

const FAMILY = 234
const PERIOD_MS = 2000
const START_MS = Date.UTC(2025, 0)
/** A timer may ring this much before its time. */
const EARLY_MS = 50
const KEYS_EACH_STEP = 20
/** A slow machine can begin these, and a replacement shows as a split between two scrapes. Each needs five minutes to fire. */
const MAY_BE_PENDING = ['LinkStuck', 'Overloaded', 'SlowMember', 'Split']

interface Work {
  readonly fromMs: number
  readonly toMs?: number
}

interface Journal {
  /** When the scheduler of `report` fired, and the planned times of its runs. */
  readonly ticks: readonly number[]
  readonly runs: readonly number[]
  readonly leads: readonly Work[]
  readonly majorityHolds: readonly Work[]
  readonly holds: readonly Work[]
  readonly imports: readonly Work[]
  readonly failures: readonly string[]
}

/** What the members say after one replacement. */
interface Step {
  /** The keys of `once` that have run, when each member asked for those of this step and all earlier ones. */
  readonly ran: readonly string[]
  /** The replaced member, and whom each member names while that one holds a lock. */
  readonly name: string
  readonly holders: readonly string[]
  readonly failure: string
  /** By member, the histories of `report`, `invoices` and `import`. */
  readonly histories: readonly (readonly JobHistory[])[]
  /** By member, the output of its own release's `doctor`. */
  readonly doctors: readonly string[]
}

const deployment = new Deployment<Journal>({
  family: FAMILY,
  workload: 'jobs',
  terms: { startMs: START_MS, periodMs: PERIOD_MS },
  nodesAt: () => [{}],
})
const lives: (Life & Journal)[] = []
const steps: Step[] = []
const servers: Prometheus[] = []

const periodOf = (ms: number) => Math.floor((ms + EARLY_MS - START_MS) / PERIOD_MS)
const keysUpTo = (step: number) =>
  Array.from({ length: KEYS_EACH_STEP * (step + 1) }, (_, index) => `job ${index}`)
const historyAt = (place: number, job: string) =>
  deployment.at(place).ask<JobHistory>('history', job)

/** Lets one run of `invoices` throw, and waits for the next success. */
async function failOnce(code: string): Promise<void> {
  writeFileSync(`${deployment.folder}/failure`, code)
  const hasRecovered = async () => {
    const { lastFailure, lastSuccess } = await historyAt(0, 'invoices')
    return lastFailure?.errorType === code && (lastSuccess?.plannedMs ?? 0) > lastFailure.plannedMs
  }
  await until(`invoices fails with ${code}, and then succeeds`, hasRecovered, WAIT_MS)
}

async function doctorAt(place: number): Promise<string> {
  const one = deployment.at(place)
  const words = [`${one.dist}/agent/main.js`, 'doctor', '--addr', await one.ask<string>('url')]
  // A slow machine gives it a problem to report, and so the exit code 1.
  return await run(process.execPath, words, { env: { XDG_STATE_HOME: deployment.folder } }).catch(
    String,
  )
}

async function replace(place: number, dist: string): Promise<void> {
  lives.push(await deployment.end(place, 'leave'))
  await deployment.kill([place])
  await deployment.launch(dist, place).ask('serve')
  await deployment.untilAllMeet()
  await deployment.untilAtWork()
}

async function holdersWhileHeldAt(place: number): Promise<readonly string[]> {
  await deployment.at(place).ask('acquire')
  const holders = await deployment.askAll<string>('holder')
  await deployment.at(place).ask('release')
  return holders
}

async function replaceAll(dist: string, failure: string): Promise<void> {
  await failOnce(failure)
  for (const place of PLACES) {
    await replace(place, dist)
    const historiesAt = (one: number) =>
      Promise.all(['report', 'invoices', 'import'].map((job) => historyAt(one, job)))
    steps.push({
      ran: (await deployment.askAll<string[]>('runEach', keysUpTo(steps.length))).flat(),
      name: nameOf(place),
      holders: await holdersWhileHeldAt(place),
      failure,
      histories: await Promise.all(PLACES.map(historiesAt)),
      doctors: await Promise.all(PLACES.map(doctorAt)),
    })
  }
}

function overlapsIn(works: readonly Work[]): readonly Work[] {
  const inOrder = works.toSorted((one, other) => one.fromMs - other.fromMs)
  return inOrder
    .slice(1)
    .filter(({ fromMs }, index) => !(fromMs >= (at(inOrder, index).toMs ?? Number.NaN)))
}

function testJobs(): void {
  test('the interval job runs once in each period in which a scheduler fired', () => {
    const periods = lives.flatMap(({ runs }) => runs.map(periodOf))
    expect(periods.filter((one, index) => periods.indexOf(one) !== index)).toEqual([])
    const served = new Set(periods)
    const due = new Set(lives.flatMap(({ ticks }) => ticks.map(periodOf)))
    // The schedulers stopped in the last period, perhaps during its vote.
    due.delete(Math.max(...due))
    expect([...due].filter((period) => !served.has(period))).toEqual([])
  })

  test('each key runs once, and stays taken through all later replacements', () => {
    expect(steps.flatMap(({ ran }) => ran).sort()).toEqual(keysUpTo(steps.length - 1).sort())
  })

  test('each member has the whole history of each job after each replacement', () => {
    const { sinceMs } = at(at(at(steps, 0).histories, 0), 0)
    let successMs = 0
    for (const { histories, failure } of steps) {
      const successes = histories.map((one) => at(one, 0).lastSuccess?.plannedMs ?? 0)
      expect(Math.min(...successes)).toBeGreaterThan(successMs)
      successMs = Math.min(...successes)
      for (const [report, invoices, imports] of histories) {
        // Times travel as ages, so each transfer makes them a little later.
        expect(report?.sinceMs).toBeLessThan(sinceMs + 5000)
        expect(invoices?.lastFailure).toMatchObject({ result: 'failed', errorType: failure })
        expect([report?.lastFailure, imports?.lastFailure]).toEqual([undefined, undefined])
      }
    }
  })

  test('a job with noOverlap skips ticks, and never runs beside itself', () => {
    const imports = lives.flatMap((life) => life.imports)
    expect(imports.length).toBeGreaterThan(1)
    expect(overlapsIn(imports)).toEqual([])
    const updated = lives.filter(({ dist }) => dist === TODAY)
    expect(updated.some(({ metrics }) => (metrics.jobs_skipped_total ?? 0) > 0)).toBe(true)
  })
}

function testLocks(): void {
  test.each(['holds', 'majorityHolds'] as const)(
    'each process has %s, and none overlap',
    (kind) => {
      for (const life of lives) expect(life[kind]).not.toEqual([])
      expect(overlapsIn(lives.flatMap((life) => life[kind]))).toEqual([])
    },
  )

  test('members of both releases name the holder of a lock', () => {
    for (const { name, holders } of steps) expect(holders).toEqual(PLACES.map(() => name))
  })

  test('a singleton moves without overlap', () => {
    const leads = lives.flatMap((life) => life.leads)
    expect(leads.length).toBeGreaterThan(2)
    expect(overlapsIn(leads)).toEqual([])
  })
}

function testDoctorAndLog(): void {
  test('doctor of either release finds no member that it cannot ask', () => {
    for (const text of steps.flatMap(({ doctors }) => doctors))
      expect(text).not.toMatch(/earlier release|are unknown/)
  })

  test('each run that threw is logged once, and no line reports another error or a loss', () => {
    expect(lives.flatMap(({ failures }) => failures)).toEqual([
      'E_BEFORE_UPGRADE',
      'E_BEFORE_ROLLBACK',
    ])
    // A slow machine causes warnings of several other kinds.
    const lines = lives
      .flatMap(({ log }) => log)
      .filter((line) => /: error: |: warn: .*(earlier release|invalid|unfinished|lost)/.test(line))
    const thrown = expect.stringContaining('error: a scheduled job has thrown (job: invoices')
    expect(lines).toEqual([thrown, thrown])
  })
}

describeWith('prometheus', 'apt-get install prometheus', 'an upgrade and its rollback', (path) => {
  beforeAll(async () => {
    install(NEWEST)
    for (const place of PLACES) deployment.launch(LAST, place)
    await deployment.untilAllMeet()
    await deployment.askAll('serve')
    await deployment.untilAtWork()
    const targets = PLACES.map((place) => `${deployment.hostOf(place)}:3000`)
    for (const [index, dist] of [TODAY, LAST].entries()) {
      const [host, rules] = [loopback(FAMILY, 100 + index), `${dist}/../deploy/prometheus`]
      servers.push(new Prometheus(path, { host, rules, targets, missedSeconds: 30 }))
    }
    for (const server of servers) await server.ready()
    await replaceAll(TODAY, 'E_BEFORE_UPGRADE')
    await replaceAll(LAST, 'E_BEFORE_ROLLBACK')
    await deployment.askAll('stopServing')
    for (const place of PLACES) lives.push(await deployment.end(place, 'stay'))
  })

  afterAll(() => Promise.all([deployment.kill(), ...servers.map(({ program }) => program.stop())]))

  test('the alerts of both releases fire only for the runs that threw', async () => {
    const places = lives.flatMap(({ failures, place }) => (failures.length > 0 ? place : []))
    const failing = new Set(places.map((place) => `${deployment.hostOf(place)}:3000`))
    for (const server of servers) {
      expect(await server.alerts('firing')).toEqual(['JobFailed'])
      const alerts = await server.query('count_over_time(ALERTS{alertname="HearsayJobFailed"}[1h])')
      expect(new Set(alerts.map(({ instance }) => instance))).toEqual(failing)
      expect(MAY_BE_PENDING).toEqual(expect.arrayContaining([...(await server.alerts('pending'))]))
    }
  })

  test('no call fails', () => {
    expect(lives.flatMap(({ errors }) => errors)).toEqual([])
  })

  testJobs()
  testLocks()
  testDoctorAndLog()
})
