// PostgreSQL judges the complete service, and the manual's recipes for migrations and fencing.
// The pods migrate with node-pg-migrate, write a report every two seconds, and change one row under a lock.

import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { addDatabase, PATIENTLY, type Pod, REPORT_EVERY_S, Shop } from './postgres/shop.ts'
import { Copy } from './support/copy.ts'

const REFUSED = 'cart ann: another holder has begun; try again'

const copy = new Copy('service')
let shop: Shop

beforeAll(() => addDatabase(copy))
beforeEach(() => {
  shop = new Shop(copy)
})
afterEach(() => shop[Symbol.asyncDispose]())

const rows = (sql: string) => shop.db.query(sql)
const cart = () => rows('SELECT unnest(items) FROM carts')

/** Waits for two more reports, so that a scenario ends with a working schedule. */
async function reportsGoOn(): Promise<void> {
  const [now] = await rows('SELECT now()')
  const later = async () => (await rows(`SELECT date FROM reports WHERE date > '${now}'`)).length
  await expect.poll(later, PATIENTLY).toBeGreaterThanOrEqual(2)
}

/** The planned times without a report, between the first and the last one. */
const missingReports = () =>
  rows(`SELECT generate_series(min(date), max(date), '${REPORT_EVERY_S} s') FROM reports
    EXCEPT SELECT date FROM reports`)

/** No update is lost, no lock had two holders, and no report has finished twice. */
async function expectSoundRows(): Promise<void> {
  const items = await cart()
  const added = [...shop.answers].filter(([, answer]) => answer === 'added').map(([item]) => item)
  expect(added.length).toBeGreaterThan(0)
  expect(added.filter((item) => !items.includes(item))).toEqual([])
  expect(new Set(items).size).toBe(items.length)
  expect([...shop.answers.values()]).not.toContain(REFUSED)
  expect(await rows('SELECT date FROM reports GROUP BY date HAVING count(*) > 1')).toEqual([])
  const overlaps = `SELECT one.pod, other.pod FROM migration_runs one, migration_runs other
    WHERE one.began < other.began AND other.began < one.ended`
  expect(await rows(overlaps)).toEqual([])
}

async function play(scenario: () => Promise<void>): Promise<void> {
  await shop.underLoad(async () => {
    await scenario()
    await reportsGoOn()
  })
  await expect.poll(missingReports, PATIENTLY).toEqual([])
  await expectSoundRows()
}

describe('the rows stay right', () => {
  test('through the change from once to a lock, and a deployment with a new step', async () => {
    await shop.open('main-with-once.mjs')
    await play(async () => {
      expect(await shop.deploy(1)).toEqual([1, 1, 1])
      expect(await shop.deploy(2)).toEqual([2, 2, 2])
    })
    expect(await rows('SELECT name FROM pgmigrations ORDER BY id')).toEqual(['1_step', '2_step'])
  })

  test('when a pod is killed during the migration, while two others wait', async () => {
    await shop.open()
    const open = await shop.closeGate('migration')
    const pods = [0, 1, 2].map(() => shop.start(2))
    await play(async () => {
      const killed = await shop.atGate('coupon', pods)
      await expect.poll(() => shop.waitingToMigrate(), PATIENTLY).toBe(2)
      expect(await rows('SELECT pod FROM migration_runs WHERE ended IS NULL')).toEqual([
        killed.name,
      ])
      await shop.end(killed, 'SIGKILL')
      await open()
      await shop.ready(...pods.filter((pod) => pod !== killed))
    }).finally(open)
    expect(await rows('SELECT name FROM pgmigrations ORDER BY id')).toEqual(['1_step', '2_step'])
    expect(await shop.schema()).toBe(2)
  })

  test('when a pod is killed during the job, which another one then finishes', async () => {
    await shop.open()
    await play(async () => {
      await reportsGoOn()
      const open = await shop.closeGate('report')
      const killed = await shop.atGate('report', shop.serving)
      await shop.end(killed, 'SIGKILL')
      await open()
      const takenOver = `SELECT date FROM report_runs run JOIN reports report USING (date)
        WHERE run.pod = '${killed.name}' AND report.pod <> run.pod`
      await expect.poll(() => rows(takenOver), PATIENTLY).not.toEqual([])
    })
  })

  test('through an outage of the database, during which a new pod fails its start', async () => {
    await shop.open()
    await shop.underLoad(async () => {
      await reportsGoOn()
      await shop.db.crash()
    })
    for (const pod of shop.serving) expect(await shop.add(pod, pod.name)).toMatch(/ENOENT/)
    const early = shop.start(2)
    expect(await early.process.status()).toBe(1)
    expect(early.process.output).not.toContain('serves port')

    await shop.db.start()
    for (const pod of shop.serving) expect(await shop.add(pod, `${pod.name}-again`)).toBe('added')
    expect(await shop.underLoad(() => shop.deploy(2))).toEqual([2, 2, 2])
    // A run that throws is not repeated, so the reports of the outage are missing.
    await reportsGoOn()
    await expectSoundRows()
  })

  test('when a release returns after its migration was undone', async () => {
    await shop.open()
    await play(async () => {
      expect(await shop.deploy(2)).toEqual([2, 2, 2])
      await shop.deploy(1)
      await shop.undoMigration()
      expect(await shop.schema()).toBe(1)
      expect(await shop.deploy(2)).toEqual([2, 2, 2])
    })
  })
})

describe('a holder that is paused beyond its lease', () => {
  /** The first pod takes the lock and pauses. `resume` resolves with its answer. */
  async function pause(step: string, headers = {}) {
    await shop.open()
    const [paused, next] = shop.serving as [Pod, Pod]
    expect(await shop.add(next, 'tea')).toBe('added')
    const answer = shop.add(paused, 'late', { pause: step, ...headers })
    await paused.process.prints(/^pauses/)
    const resume = () => {
      paused.process.signal('SIGCONT')
      return answer
    }
    return { next, resume }
  }

  test('cannot overwrite the work of the next holder', async () => {
    const { next, resume } = await pause('before the write')
    expect(await shop.add(next, 'milk')).toBe('added')
    expect(await resume()).toBe(REFUSED)
    expect(await cart()).toEqual(['tea', 'milk'])
  })

  test('overwrites it without the check of the token', async () => {
    const { next, resume } = await pause('before the write', { unfenced: 'yes' })
    expect(await shop.add(next, 'milk')).toBe('added')
    expect(await resume()).toBe('lost')
    expect(await cart()).toEqual(['tea', 'late'])
  })

  test('cannot disturb the next holder, if it reads later than that one', async () => {
    const { next, resume } = await pause('before the read')
    const open = await shop.closeGate('milk')
    const answer = shop.add(next, 'milk')
    await shop.atGate('pass_gate($1)', [next])
    expect(await resume()).toBe(REFUSED)
    await open()
    expect(await answer).toBe('added')
    expect(await cart()).toEqual(['tea', 'milk'])
  })
})
