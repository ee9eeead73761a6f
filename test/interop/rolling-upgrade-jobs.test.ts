// Locks and jobs during the rolling upgrade and its rollback, also as operators see them: in Prometheus with the alerts
// of both releases, in `hearsay doctor`, in the history of jobs and in the log. The releases may vote by different rules, so
// upgraded members get no key while an old one lives. The last to be upgraded, and the first to be rolled back, has
// tags so full that they hide its release.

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
import { Deployment, type Life, PLACES } from './support/upgrade/deployment.ts'
import { WAIT_MS } from './support/upgrade/process.ts'
import { at, until } from './support/waiting.ts'

const FAMILY = 234
const PERIOD_MS = 2000
const START_MS = Date.UTC(2025, 0)
/** A timer may ring this much before its time. */
const EARLY_MS = 50
const KEYS_EACH_STEP = 4
const FULL_TAGS = { k: 'x'.repeat(500) }
const REASON = /runs another release/
/** The rollback ends the leases of updated members, so a rolled back one may repeat their run. */
const REPEATS_A_RUN = /cut off on another member, and runs again here/
/** From the leave of the last old member to a lock at each of the others. */
const RESUMED_MS = 10_000
/** A slow machine can begin these, and a replacement shows as a split between two scrapes. Each needs five minutes to fire. */
const MAY_BE_PENDING = ['LinkStuck', 'Overloaded', 'SlowMember', 'Split']
/** These begin while calls wait for the end of the upgrade. */
const OF_THE_WAIT = ['CouncilBlocked', 'JobMissed', 'NoQuorum']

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
  /** A lock that is held until its signal aborts. */
  readonly desks: readonly Work[]
  readonly imports: readonly Work[]
  readonly failures: readonly string[]
}

/** What one member says after a replacement. */
interface Answers {
  readonly dist: string
  /** 'granted', or the error. */
  readonly lock: string
  /** For each key of this step, whether its job ran here, or the error. */
  readonly jobs: readonly (boolean | string)[]
  /** The histories of `report` and `invoices`. */
  readonly histories: readonly JobHistory[]
  /** The output of its own release's `doctor`. */
  readonly doctor: string
}

interface Step {
  readonly isMixed: boolean
  readonly failure: string
  readonly answers: readonly Answers[]
  /** Once all run one release: for each job that had run before, whether it ran again, or the error. */
  readonly repeats: Answers['jobs']
}

const deployment = new Deployment<Journal>({
  family: FAMILY,
  workload: 'jobs',
  terms: { startMs: START_MS, periodMs: PERIOD_MS },
  nodesAt: (place) => [place === 2 ? { tags: FULL_TAGS } : {}],
})
const lives: (Life & Journal)[] = []
const steps: Step[] = []
const servers: Prometheus[] = []
let resumedMs = Number.NaN

const repeatedRuns = () =>
  lives
    .slice(2 * PLACES.length)
    .flatMap(({ log }) => log.filter((line) => REPEATS_A_RUN.test(line)))
const periodOf = (ms: number) => Math.floor((ms + EARLY_MS - START_MS) / PERIOD_MS)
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

const isGranted = async () =>
  (await deployment.askAll('tryLock')).every((answer) => answer === 'granted')

async function replace(place: number, dist: string): Promise<void> {
  lives.push(await deployment.end(place, 'leave'))
  const leftMs = performance.now()
  await deployment.kill([place])
  if (dist === TODAY && deployment.running.every((one) => one.dist === TODAY)) {
    await until('the upgraded members grant locks', isGranted, WAIT_MS)
    resumedMs = performance.now() - leftMs
    await deployment.at(0).ask('holdDesk')
  }
  await deployment.launch(dist, place).ask('serve')
  await deployment.untilAllMeet()
}

async function answersAt(place: number): Promise<Answers> {
  const one = deployment.at(place)
  const keys = Array.from({ length: KEYS_EACH_STEP }, (_, index) => `job ${steps.length} ${index}`)
  const [jobs, lock] = await Promise.all([
    one.ask<Answers['jobs']>('runEach', keys),
    one.ask<string>('tryLock'),
  ])
  const histories = await Promise.all(['report', 'invoices'].map((job) => historyAt(place, job)))
  return { dist: one.dist, lock, jobs, histories, doctor: await doctorAt(place) }
}

async function replaceAll(places: readonly number[], dist: string, failure: string): Promise<void> {
  await failOnce(failure)
  const finished = Array.from(
    { length: KEYS_EACH_STEP },
    (_, index) => `before ${failure} ${index}`,
  )
  expect(await deployment.at(0).ask('runEach', finished)).toEqual(finished.map(() => true))
  for (const place of places) {
    await replace(place, dist)
    const isMixed = place !== places.at(-1)
    if (!isMixed) await deployment.untilAtWork()
    const repeats = isMixed ? [] : await deployment.at(0).ask<Answers['jobs']>('runEach', finished)
    steps.push({ isMixed, failure, repeats, answers: await Promise.all(PLACES.map(answersAt)) })
  }
}

function overlapsIn(works: readonly Work[]): readonly Work[] {
  const inOrder = works.toSorted((one, other) => one.fromMs - other.fromMs)
  return inOrder
    .slice(1)
    .filter(({ fromMs }, index) => !(fromMs >= (at(inOrder, index).toMs ?? Number.NaN)))
}

function testWait(): void {
  test('beside an old member, each upgraded one rejects locks and jobs with that reason, and so says doctor', () => {
    const mixed = steps.filter(({ isMixed }) => isMixed).flatMap(({ answers }) => answers)
    const upgraded = mixed.filter(({ dist }) => dist === TODAY)
    expect(upgraded).toHaveLength(6)
    for (const { lock, jobs, doctor } of upgraded) {
      for (const text of [lock, doctor]) expect(text).toMatch(REASON)
      // A key may also be known as taken.
      for (const job of jobs) if (job !== false) expect(job).toMatch(REASON)
    }
  })

  test('locks are granted within seconds after the last old member has left', () => {
    expect(resumedMs).toBeLessThan(RESUMED_MS)
  })

  test('after the upgrade and after the rollback, each member gets locks, and each job runs', () => {
    for (const { answers } of steps.filter(({ isMixed }) => !isMixed)) {
      expect(answers.map(({ lock }) => lock)).toEqual(PLACES.map(() => 'granted'))
      const jobs = answers.flatMap((one) => one.jobs)
      expect(jobs.filter((job) => job !== false)).toEqual(Array(KEYS_EACH_STEP).fill(true))
    }
  })

  test('calls fail only by their time limit, or for lack of votes', () => {
    const errors = lives.flatMap((life) => life.errors)
    expect(
      errors.filter((text) => !/could not begin|too few members/.test(text) && !REASON.test(text)),
    ).toEqual([])
  })
}

function testJobs(): void {
  test('the interval job runs at most once in each period, on both releases', () => {
    const periods = lives.flatMap(({ runs }) => runs.map(periodOf))
    expect(periods.filter((one, index) => periods.indexOf(one) !== index)).toEqual([])
    const working = lives.filter(({ runs }) => runs.length > 0).map(({ dist }) => dist)
    expect(new Set(working)).toEqual(new Set([LAST, TODAY]))
  })

  test('no key that all members ask for runs twice', () => {
    for (const { answers } of steps) {
      const ran = answers.flatMap(({ jobs }) =>
        jobs.flatMap((job, key) => (job === true ? key : [])),
      )
      expect(ran).toEqual([...new Set(ran)])
    }
  })

  test('no job that has finished before the upgrade or the rollback runs again', () => {
    expect(steps.flatMap(({ repeats }) => repeats)).toEqual(Array(2 * KEYS_EACH_STEP).fill(false))
  })

  test('each member has the whole history of each job after each replacement', () => {
    const { sinceMs } = at(at(at(steps, 0).answers, 0).histories, 0)
    for (const { answers, failure } of steps) {
      for (const [report, invoices] of answers.map(({ histories }) => histories)) {
        // Times travel as ages, so each transfer makes them a little later.
        expect(report?.sinceMs).toBeLessThan(sinceMs + 5000)
        expect(report?.lastSuccess).toBeDefined()
        expect(report?.lastFailure).toBeUndefined()
        expect(invoices?.lastFailure).toMatchObject({ result: 'failed', errorType: failure })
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

  test('a lock aborts its signal in the rollback, before any old member gets one', () => {
    const [desk] = lives.flatMap(({ desks }) => desks)
    const later = lives.filter(({ dist }) => dist === LAST).flatMap(({ holds }) => holds)
    const starts = later.map(({ fromMs }) => fromMs).filter((ms) => ms > (desk?.fromMs ?? 0))
    expect(desk?.toMs).toBeLessThan(Math.min(...starts))
  })

  test('a singleton moves without overlap', () => {
    const leads = lives.flatMap((life) => life.leads)
    expect(leads.length).toBeGreaterThan(2)
    expect(overlapsIn(leads)).toEqual([])
  })
}

function testDoctorAndLog(): void {
  test('doctor of either release finds no member that it cannot ask', () => {
    for (const { doctor } of steps.flatMap(({ answers }) => answers))
      expect(doctor).not.toMatch(/are unknown/)
  })

  test('each run that threw is logged once, and no line reports another error or a lost run', () => {
    expect(lives.flatMap(({ failures }) => failures)).toEqual([
      'E_BEFORE_UPGRADE',
      'E_BEFORE_ROLLBACK',
    ])
    // A slow machine causes warnings of several other kinds.
    const lines = lives
      .flatMap(({ log }) => log)
      .filter((line) =>
        /: error: |: warn: .*(invalid|unfinished|cut off|more than once)/.test(line),
      )
      .filter((line) => !repeatedRuns().includes(line))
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
      servers.push(new Prometheus(path, { host, rules, targets, missedSeconds: 120 }))
    }
    for (const server of servers) await server.ready()
    await replaceAll(PLACES, TODAY, 'E_BEFORE_UPGRADE')
    await replaceAll(PLACES.toReversed(), LAST, 'E_BEFORE_ROLLBACK')
    await deployment.askAll('stopServing')
    for (const place of PLACES) lives.push(await deployment.end(place, 'stay'))
  })

  afterAll(() => Promise.all([deployment.kill(), ...servers.map(({ program }) => program.stop())]))

  test('the alerts of both releases fire only for the runs that threw, and for the leases that the pause ends', async () => {
    const places = lives.flatMap(({ failures, place }) => (failures.length > 0 ? place : []))
    const failing = new Set(places.map((place) => `${deployment.hostOf(place)}:3000`))
    for (const server of servers) {
      const firing = await server.alerts('firing')
      const isExplained = (alert: string) => alert === 'JobLost' && repeatedRuns().length > 0
      expect(firing.filter((alert) => !isExplained(alert))).toEqual(['JobFailed', 'LeaseLost'])
      const alerts = await server.query('count_over_time(ALERTS{alertname="HearsayJobFailed"}[1h])')
      expect(new Set(alerts.map(({ instance }) => instance))).toEqual(failing)
      expect([...MAY_BE_PENDING, ...OF_THE_WAIT]).toEqual(
        expect.arrayContaining([...(await server.alerts('pending'))]),
      )
    }
  })

  testWait()
  testJobs()
  testLocks()
  testDoctorAndLog()
})
