// One service proves the defaults (postgres/billing.mjs): three pods beside PostgreSQL, and at last two, go through one fault after the other.
// After each, there is no double charge, no missed run, no lost edit or flag, no stale price and no fresh quota.
// It needs root, for its network namespaces.

import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from 'vitest'
import { page } from '../docs/pages.ts'
import { Billing, LIMIT, PATIENTLY, type Pod, TABLES } from './postgres/billing.ts'
import { makeHosts } from './postgres/hosts.ts'
import { Postgres } from './postgres/server.ts'
import { Copy } from './support/copy.ts'

/** The longest lease, and the time to repeat a run after it. */
const PARTITION_MS = 40_000

const recipe = (language: string) =>
  page('docs/guide/sharding.md').blocks.find((block) => block.language === language)?.code ?? ''

const copy = new Copy('service')
const db = new Postgres()
let network: Awaited<ReturnType<typeof makeHosts>>
let service: Billing

beforeAll(async () => {
  await copy.run('npm install express@5.1.0 express-rate-limit@8.7.0')
  cpSync(new URL('postgres/billing.mjs', import.meta.url), join(copy.folder, 'billing.mjs'))
  writeFileSync(
    join(copy.folder, 'serve-documents.mjs'),
    `${recipe('js')}export { serveDocuments }`,
  )
  await db.create()
  await db.query(`${recipe('sql')} ${TABLES}`)
  // A deployment needs a fourth host.
  network = await makeHosts(4)
  service = new Billing(copy, db, network.hosts)
  await service.start(3)
})

afterAll(async () => {
  await service?.[Symbol.asyncDispose]()
  network?.[Symbol.dispose]()
  await db[Symbol.asyncDispose]()
})

/** The last parts of the confirmed paths that begin like this. */
const confirmed = (start: string, from = 0) =>
  service.confirmed
    .slice(from)
    .filter((path) => path.startsWith(start))
    .map((path) => path.slice(path.lastIndexOf('/') + 1))

const lacking = (wanted: readonly string[], found: unknown) =>
  wanted.filter((one) => !(found as readonly string[] | undefined)?.includes(one))

async function useUpQuota(client: string): Promise<void> {
  for (let hits = 0; hits <= LIMIT; hits++) await service.hit(client)
  expect(service.passedByClient.get(client)).toBe(LIMIT)
}

/** Plays a fault under load, and judges all that has been confirmed so far. `changePrice` belongs into its middle. */
async function play(
  name: string,
  fault: (changePrice: (pod?: Pod) => Promise<unknown>) => Promise<void>,
) {
  onTestFailed(() => console.log(service.output, service.failures.slice(-10)))
  const from = service.confirmed.length
  for (let hits = 0; hits < 0.75 * LIMIT; hits++) await service.hit(`${name}-in-part`)
  await useUpQuota(name)
  for (const pod of service.serving) await service.ask('/price/tea', pod)
  await service.underLoad(() => fault((pod) => service.ask(`/price/tea/${name}`, pod)))
  for (const kind of ['/edit/', '/flags/', '/once/', '/claim/'])
    expect(confirmed(kind, from), `confirmed ${kind}`).not.toEqual([])
  for (let hits = 0; hits < LIMIT / 2; hits++) await service.hit(`${name}-in-part`)
  await judge(from)
}

/** Each rule reports its own failure. */
async function judge(from: number): Promise<void> {
  const { failures, serving } = service
  const [missed, failed] = [service.missedSoFar(), failures.length]
  const settled = (read: () => Promise<unknown>, value: unknown, rule: string) =>
    expect
      .poll(read, { ...PATIENTLY, message: rule })
      .toEqual(value)
      .catch(async () => expect.soft(await read(), rule).toEqual(value))

  for (const kind of ['/once/', '/claim/'])
    for (const id of confirmed(kind, from)) await service.ask(kind + id)
  for (const client of service.passedByClient.keys())
    for (const pod of serving) await service.hit(client, pod)
  const [price] = await db.query('SELECT price FROM prices')
  const lostFlags = async (pod: Pod) =>
    lacking(confirmed('/flags/'), await service.ask('/flags', pod))
  await Promise.all([
    settled(missed, [], 'missed runs'),
    ...serving.map((pod) => settled(() => lostFlags(pod), [], 'lost flags')),
    ...serving.map((pod) => settled(() => service.ask('/price/tea', pod), price, 'cached price')),
  ])

  const twice = (column: string, table: string) =>
    db.query(`SELECT ${column} FROM ${table} GROUP BY 1 HAVING count(*) > 1`)
  const payments = [...confirmed('/once/'), ...confirmed('/claim/')]
  const fresh = [...service.passedByClient].filter(([, passed]) => passed > LIMIT)
  expect.soft(await twice('night', 'charges'), 'double charges').toEqual([])
  expect.soft(await twice('id', 'payments'), 'repeated webhooks').toEqual([])
  expect
    .soft(lacking(payments, await db.query('SELECT id FROM payments')), 'lost webhooks')
    .toEqual([])
  expect.soft(await twice('line', 'documents, unnest(lines) line'), 'double edits').toEqual([])
  const lines = await db.query('SELECT unnest(lines) FROM documents')
  expect.soft(lacking(confirmed('/edit/'), lines), 'lost edits').toEqual([])
  expect.soft(fresh, 'fresh quota').toEqual([])
  expect.soft(failures.slice(failed), 'failures after the fault').toEqual([])
}

/** Resolves with the pod that is in the middle of a billing run. */
const runner = async () => await service.printerOf(`begins ${await service.holdBilling()}`)
const besides = (pod: Pod) => service.serving.find((other) => other !== pod)

test('a rolling deployment, which also fails no request', () =>
  play('deployment', async (changePrice) => {
    for (const old of service.serving) {
      await service.start(1)
      await service.end([old], 'SIGTERM')
    }
    await changePrice()
    expect(service.failures).toEqual([])
  }))

test('a kill in the middle of a run', () =>
  play('kill', async (changePrice) => {
    await service.end([await runner()], 'SIGKILL')
    await Promise.all([service.releaseBilling(), changePrice(), service.start(1)])
  }))

test('a pause of 10 s in the middle of a run', () =>
  play('pause', async (changePrice) => {
    const pod = await runner()
    pod.process.signal('SIGSTOP')
    await Promise.all([service.releaseBilling(), changePrice(besides(pod)), sleep(10_000)])
    pod.process.signal('SIGCONT')
  }))

test('a partition that outlasts all leases, and behind which a run ends', () =>
  play('partition', async (changePrice) => {
    const pod = await runner()
    await pod.host.cut()
    await Promise.all([changePrice(besides(pod)), sleep(PARTITION_MS / 2)])
    await Promise.all([service.releaseBilling(), sleep(PARTITION_MS / 2)])
    await pod.host.heal()
  }))

test('a full restart by signal', () =>
  play('signal', async () => {
    await sleep(1000)
    await service.end(service.serving, 'SIGTERM')
    await service.start(3)
  }))

test.each<[string, (night: number) => Promise<unknown>]>([
  ['0.1 s after a charge', () => sleep(100)],
  ['as a run begins', (night) => service.printerOf(`begins ${night}`)],
  ['right after confirmed requests', () => service.round()],
  ['right after a refusal', () => useUpQuota('last-second')],
])('a kill of all %s', (name, moment) =>
  play(name.replaceAll(' ', '-'), async () => {
    await moment(await service.holdBilling())
    await service.end(service.serving, 'SIGKILL')
    await Promise.all([service.releaseBilling(), service.start(3)])
  }),
)

describe('of two replicas', () => {
  beforeAll(() => service.end(service.serving.slice(2), 'SIGTERM'))

  const readiness = () => Promise.all(service.serving.map((pod) => service.ask('/ready', pod)))

  test('one goes on in a partition, and the other says that it is cut off', () =>
    play('tie', async (changePrice) => {
      const [one, other] = service.serving as [Pod, Pod]
      await one.host.cut()
      await expect.poll(readiness, PATIENTLY).toContain(false)
      const [winner, loser] = (await service.ask('/ready', one)) ? [one, other] : [other, one]
      expect(await service.ask('/lock/tie', winner)).toBe(true)
      await service.ask('/flags/of-the-loser', loser)
      await expect.poll(() => service.ask('/flags', winner), PATIENTLY).toContain('of-the-loser')
      await changePrice(loser)
      expect(service.failures.find((text) => text.startsWith('/price/'))).toContain('cut off')
      expect(await readiness()).toEqual([one === winner, other === winner])
      await one.host.heal()
      await expect.poll(readiness, PATIENTLY).toEqual([true, true])
    }))

  // The fixed seeds list the lost host for good, so only the store can let the other one go on.
  test.each([
    ['older', 0],
    ['younger', 1],
  ])('one goes on without the host of the %s', (name, at) =>
    play(`${name}-host`, async (changePrice) => {
      const lost = service.serving[at] as Pod
      await runner()
      await lost.host.cut()
      await service.end([lost], 'SIGKILL')
      await service.releaseBilling()
      expect(await service.ask(`/lock/${name}`)).toBe(true)
      await changePrice()
      expect(await readiness()).toEqual([true])
      await lost.host.heal()
      await service.start(1)
    }),
  )
})
