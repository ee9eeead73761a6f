// An upgrade from the last release and the rollback, as operators see them: in Prometheus with the alerts of both
// releases, in `hearsay doctor`, in the history of jobs, in traces and in the log.

import { writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { JobHistory } from '../../src/adapters/once.ts'
import { install } from '../adapters/support/install.ts'
import { NEWEST } from '../adapters/support/project.ts'
import { LAST, TODAY } from './support/builds.ts'
import { Deployment, PLACES, testThatNothingIsLost, WAIT_MS } from './support/deployment.ts'
import { describeWith } from './support/missing.ts'
import { loopback } from './support/place.ts'
import { run } from './support/program.ts'
import { Prometheus } from './support/prometheus.ts'
import { at, until } from './support/waiting.ts'

const FAMILY = 234
const RELEASES = [TODAY, LAST]
/** A slow machine can begin these, and a replacement shows as a split between two scrapes. Each needs five minutes to fire. */
const MAY_BE_PENDING = ['LinkStuck', 'Overloaded', 'SlowMember', 'Split']

interface Work {
  readonly fromMs: number
  readonly toMs?: number
}

interface Monitored {
  readonly holds: readonly Work[]
  readonly imports: readonly Work[]
  readonly failures: readonly string[]
  readonly spans: readonly { name: string; id: string; parent?: string }[]
}

/** What the members say after one replacement. */
interface Step {
  readonly dists: readonly string[]
  readonly failure: string
  /** By member, the histories of `report`, `invoices` and `import`. */
  readonly histories: readonly (readonly JobHistory[])[]
  /** By member, the output of its own release's `doctor`. */
  readonly doctors: readonly string[]
}

const deployment = new Deployment<Monitored>({ family: FAMILY, nodesEach: 1, isMonitored: true })
const { lives } = deployment
const steps: Step[] = []
const servers: Prometheus[] = []

const historyAt = (place: number, job: string) =>
  deployment.at(place).read<JobHistory>('history', job)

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
  const words = [`${one.dist}/agent/main.js`, 'doctor', '--addr', await one.read<string>('url')]
  // A slow machine gives it a problem to report, and so the exit code 1.
  return await run(process.execPath, words, { env: { XDG_STATE_HOME: deployment.folder } }).catch(
    String,
  )
}

async function replaceAll(dist: string, failure: string): Promise<void> {
  await failOnce(failure)
  for (const place of PLACES) {
    await deployment.replace(place, dist)
    const historiesAt = (one: number) =>
      Promise.all(['report', 'invoices', 'import'].map((job) => historyAt(one, job)))
    steps.push({
      dists: PLACES.map((one) => deployment.at(one).dist),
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

function testJobsAndLock(): void {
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

  test('each process gets the lock, and no two hold it at once', () => {
    for (const { holds } of lives) expect(holds).not.toEqual([])
    expect(overlapsIn(lives.flatMap(({ holds }) => holds))).toEqual([])
  })
}

function testTracesDoctorAndLog(): void {
  test('traces of requests and messages cross the releases in both directions', () => {
    const spans = lives.flatMap(({ dist, spans }) => spans.map((span) => ({ ...span, dist })))
    const named = (name: string) => spans.filter((span) => span.name === `${name} order`)
    const idsOf = (name: string, field: 'id' | 'parent') =>
      named(name)
        .map((span) => span[field])
        .sort()
    expect(idsOf('answer', 'parent')).toEqual(idsOf('request', 'id'))
    for (const [sent, received] of [
      ['request', 'answer'],
      ['publish', 'process'],
    ] as const) {
      const distById = new Map(named(sent).map(({ id, dist }) => [id, dist]))
      const ways = named(received).map(({ parent = '', dist }) => `${distById.get(parent)} ${dist}`)
      const all = RELEASES.flatMap((from) => RELEASES.map((to) => `${from} ${to}`))
      expect(new Set(ways)).toEqual(new Set(all))
    }
  })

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
    install(`${NEWEST}/otel`)
    await deployment.begin()
    const targets = PLACES.map((place) => `${deployment.hostOf(place)}:3000`)
    for (const [index, dist] of RELEASES.entries()) {
      const [host, rules] = [loopback(FAMILY, 100 + index), `${dist}/../deploy/prometheus`]
      servers.push(new Prometheus(path, { host, rules, targets, missedSeconds: 30 }))
    }
    for (const server of servers) await server.ready()
    await replaceAll(TODAY, 'E_BEFORE_UPGRADE')
    await replaceAll(LAST, 'E_BEFORE_ROLLBACK')
    await deployment.finish()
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

  testJobsAndLock()
  testTracesDoctorAndLog()
  testThatNothingIsLost(deployment)
})
