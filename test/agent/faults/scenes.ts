// One scene for each row of the table of faults. It causes the fault away from n1, where doctor runs.
// faults.test.ts plays them for doctor, and test/interop/fault-alerts.test.ts for the alerts.

import { vi } from 'vitest'
import { runOnce } from '../../../src/adapters/once.ts'
import { FileContents } from '../../../src/core/index.ts'
import { Store } from '../../../src/core/state/store.ts'
import { encodeMessage } from '../../../src/core/wire/index.ts'
import { schedulesOf } from '../../../src/host/coordination/schedules/schedules.ts'
import type { Fault } from '../../../src/host/reports/faults/fault-table.ts'
import { ignore, type Scene } from './stage.ts'

const fail = () => {
  throw new Error('the database is gone')
}
const never = () => new Promise<never>(ignore)
const numbers = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value: unknown) =>
      typeof value === 'number' ? { value } : { issues: [{ message: 'a number expected' }] },
  },
} as const
const onN3 =
  (options: ReturnType<NonNullable<Scene['options']>>) =>
  (name: string): typeof options =>
    name === 'n3' ? options : {}

/** What node-cron gives to a task on this day. */
function tickOf(day: number) {
  const date = new Date(Date.UTC(2200, 0, day))
  return { date, triggeredAt: date }
}

function alive(node: string, versions: readonly number[]): Uint8Array {
  const [addr, meta, vsn] = [
    Uint8Array.of(10, 9, 0, 2),
    new Uint8Array(0),
    Uint8Array.from(versions),
  ]
  return encodeMessage({ kind: 'alive', incarnation: 1, node, addr, port: 7946, meta, vsn })
}

export const SCENES: Readonly<Record<Fault, Scene>> = {
  listener: {
    steps: 3,
    finding: /threw: 3 times in 20s on n3 \(topic orders, last \d+s ago\)$/,
    async begin({ cluster, n2, n3 }) {
      await cluster.complete(n3.topic('orders').subscribe(fail))
      return { step: () => n2.topic('orders').publish('') }
    },
  },
  schema: {
    steps: 3,
    alsoFires: ['FaultLasts gap'],
    finding: /on n3 \(topic orders/,
    async begin({ cluster, n2, n3 }) {
      const typed = n3.topic('orders', { schema: numbers, receipts: false })
      await cluster.complete(typed.subscribe(ignore))
      return { step: () => n2.topic('orders', { receipts: false }).publish('"text"') }
    },
  },
  publish: {
    finding: /on n3 \(orders/,
    alsoFires: ['FaultLasts schema', 'FaultLasts gap'],
    async begin({ cluster, n2, n3 }) {
      await cluster.complete(n2.topic('orders', { schema: numbers }).subscribe(ignore))
      return { step: () => n3.topic('orders').publish('"text"') }
    },
  },
  send: {
    finding: /on n3 \(mail/,
    begin: ({ n3 }) => ({ step: () => n3.channel('mail').send('n2', '') }),
  },
  gap: {
    alsoFires: ['FaultLasts queue'],
    finding: /on n3 \(orders/,
    options: (name) => (name === 'n2' ? { limits: { waitingMessages: 5 } } : {}),
    async begin({ cluster, n2, n3 }) {
      await cluster.complete(n3.topic('orders').subscribe(ignore))
      const orders = n2.topic('orders', { receipts: false })
      return { step: () => Promise.all(Array.from({ length: 20 }, () => orders.publish(''))) }
    },
  },
  reader: {
    finding: /on n3 \(topic orders/,
    async begin({ cluster, n2, n3 }) {
      await cluster.complete(n3.topic('orders').subscribe({ bufferSize: 1 }))
      return { step: () => n2.topic('orders').publish('') }
    },
  },
  queue: {
    alsoFires: ['FaultLasts send'],
    finding: /on n3 \(messages for n2/,
    options: onN3({ limits: { waitingMessages: 5 } }),
    begin({ n2, n3 }) {
      n2.channel('mail').on(ignore)
      const send = () => n3.channel('mail').send('n2', '')
      return { step: () => Promise.allSettled(Array.from({ length: 20 }, send)) }
    },
  },
  limit: {
    finding: /on n3 \(presence/,
    begin({ n3 }) {
      const track = (at: number) => n3.presence('hall').track(`user ${at}`, 'x'.repeat(950))
      const tracked: { untrack(): void }[] = []
      return {
        step() {
          for (;;) tracked.push(track(tracked.length))
        },
        end: () => tracked.map((one) => one.untrack()),
      }
    },
  },
  request: {
    finding: /on n3 \(price, no answer from n2,/,
    begin({ n2, n3 }) {
      n2.onRequest('price', never)
      return { step: () => n3.request('n2', 'price', '', { timeoutMs: 1000 }) }
    },
  },
  handler: {
    finding: /on n3 \(price/,
    begin({ n2, n3 }) {
      n3.onRequest('price', fail)
      return { step: () => n2.request('n3', 'price') }
    },
  },
  shedding: {
    finding: /on n3 \(price/,
    begin({ cluster, n2, n3 }) {
      const ask = (timeoutMs: number) => n2.request('n3', 'price', '', { timeoutMs })
      let last = Promise.resolve('')
      n3.onRequest('price', () => {
        last = last.then(() => new Promise((done) => cluster.after(50, () => done(''))))
        return last
      })
      return {
        step() {
          for (let ms = 0; ms < 2000; ms += 20) cluster.after(ms, () => ask(300).catch(ignore))
        },
      }
    },
  },
  'job-error': {
    finding: /on n3 \(report \*/,
    begin: ({ n3 }) => ({ step: (at) => n3.once(`report ${at}`, fail, { ttlMs: 3_600_000 }) }),
  },
  tick: {
    finding: /on n3 \(report/,
    begin({ cluster, n3 }) {
      const tick = runOnce(n3, 'report', (_: object) => {}, { quorum: 4 })
      return { step: (at) => tick(tickOf(at + 1)), end: () => cluster.start('n4').ready() }
    },
  },
  lease: {
    finding: /on n3 \(lock import/,
    begin: ({ cluster, n3 }) => ({
      async step(at) {
        if (at > 0) return
        await n3.acquire('import', { leaseMs: 1000 })
        cluster.after(100, () => cluster.freeze('n3', 1000))
      },
    }),
  },
  'lock-wait': {
    finding: /on n3 \(token/,
    begin: ({ n2, n3, sleep }) => ({
      step: () =>
        n2.lock('token', () => {
          n3.lock('token', ignore, { timeoutMs: 500 }).catch(ignore)
          return sleep(2000)
        }),
    }),
  },
  'lock-ttl': {
    finding: /on n3 \(token/,
    begin: ({ n3 }) => ({ step: () => n3.acquire('token', { ttlMs: 2000 }) }),
  },
  writes: {
    finding: /on n3 \(carts/,
    begin: ({ n3 }) => ({ step: () => n3.state.map('carts').set('ann', 'x'.repeat(70_000)) }),
  },
  acks: {
    finding: /on n3 \(carts/,
    begin: ({ n3 }) => ({ step: (at) => n3.state.map('carts').set('ann', at, { acks: 4 }) }),
  },
  unawaited: {
    finding: /on n3 \(carts/,
    begin: ({ n3 }) => ({ step: (at) => void n3.state.map('carts').set('ann', at, { acks: 4 }) }),
    alsoFires: ['FaultLasts acks'],
  },
  unreadable: {
    finding: /on n3 \(carts/,
    async begin({ cluster, n2, n3 }) {
      await cluster.complete(n2.state.map('carts').set('ann', 'text', { acks: 'all' }))
      return { step: () => n3.state.map('carts', { schema: numbers }).get('ann') }
    },
  },
  stale: {
    finding: /did not arrive: .* on n3 \(n2/,
    async begin({ cluster, n2, n3 }) {
      await cluster.complete(n3.topic('prices', { receipts: false }).subscribe(ignore))
      const writes = vi.spyOn(Store.prototype, 'shortageOf')
      await cluster.complete(n3.state.own.set('first', 1))
      const store = writes.mock.contexts[0] as Store
      writes.mockRestore()
      const spy = vi.spyOn(store, 'admit').mockReturnValue({ kind: 'outdated' })
      async function step(at: number) {
        await n2.state.map('prices').set('tea', at, { acks: 1 })
        await n2.topic('prices', { receipts: false }).publish('changed')
      }
      return { step, end: () => spy.mockRestore() }
    },
    steps: 8,
  },
  merge: {
    finding: /on n3 \(scores/,
    begin({ n1, n2, n3 }) {
      const mapOn = (node: typeof n1, merge: (one: number, other: number) => number) =>
        node.state.custom<number>('scores', { merge })
      const [one, other, broken] = [mapOn(n1, Math.max), mapOn(n2, Math.max), mapOn(n3, fail)]
      return {
        async step(at) {
          await Promise.all(
            [one, other].map((map, by) => map.merge('ann', 2 * at + by, { acks: 'all' })),
          )
          broken.get('ann')
        },
      }
    },
  },
  room: {
    finding: /holds too much: .* on n3/,
    async begin({ cluster, n2, n3 }) {
      // It takes 200,000 keys to fill a store, so the one of n3 only says that it is full.
      const writes = vi.spyOn(Store.prototype, 'shortageOf')
      await cluster.complete(n3.state.own.set('first', 1))
      const store = writes.mock.contexts[0] as Store
      writes.mockRestore()
      const spy = vi.spyOn(store, 'admit').mockReturnValue({ kind: 'full', what: 'keys' })
      return { step: (at) => n2.state.own.set(`key ${at}`, 1), end: () => spy.mockRestore() }
    },
  },
  clock: {
    finding: /in the future: .* on n3/,
    async begin({ cluster, n1, n2, n3 }) {
      // With the times of two others, also of a former one, a member corrects its clock.
      await cluster.complete(Promise.all([n2.leave(), n3.leave()]))
      await cluster.add('n3')
      cluster.skewClock('n3', -180_000)
      return {
        step: (at) => n1.state.map('carts').set('ann', at),
        end: () => [cluster.skewClock('n3', 0), cluster.start('n2')],
      }
    },
    steps: 8,
    alsoFires: ['FaultLasts writes'],
  },
  label: {
    finding: /another label were dropped: .* on n3/,
    begin: ({ sendToN3 }) => ({ step: () => sendToN3(Uint8Array.of(0xf4, 1, 0x78, 0)) }),
  },
  key: {
    finding: /not encrypted: .* on n3/,
    options: () => ({ keyring: [new Uint8Array(16).fill(1)] }),
    begin: ({ sendToN3 }) => ({ step: () => sendToN3(alive('plain', [1, 5, 2, 0, 0, 0])) }),
  },
  name: {
    alsoFires: ['Split'],
    finding: /were rejected: .* on n3/,
    begin({ startApart }) {
      const twin = startApart('n2')
      return { end: () => twin.close() }
    },
  },
  version: {
    finding: /were ignored: .* on n3/,
    begin: ({ sendToN3 }) => ({ step: () => sendToN3(alive('future', [9, 9, 9, 0, 0, 0])) }),
  },
  overload: {
    finding: /too many: .* on n3/,
    options: onN3({ membersMax: 3 }),
    begin: ({ sendToN3 }) => ({ step: () => sendToN3(alive('fourth', [1, 5, 2, 0, 0, 0])) }),
  },
  garbage: {
    finding: /were dropped: .* on n3/,
    begin: ({ sendToN3 }) => ({ step: () => sendToN3(Uint8Array.of(99, 1, 2)) }),
  },

  members: {
    finding: /^failed: n3$/,
    alsoFires: ['CouncilBlocked'],
    begin({ cluster }) {
      cluster.partition(['n3'])
      return { end: () => cluster.heal() }
    },
  },
  slow: {
    finding: /blocks again and again on n3/,
    steps: 4,
    begin({ cluster, n2, n3 }) {
      n3.onRequest('price', () => '')
      return {
        step() {
          for (let ms = 0; ms < 10_000; ms += 2500) {
            cluster.after(ms, () => cluster.freeze('n3', 2400))
            cluster.after(ms + 100, () => n2.request('n3', 'price').catch(ignore))
          }
        },
      }
    },
  },
  links: {
    finding: /stuck: .*from n2 to n3/,
    alsoFires: ['MessagesFail', 'FaultLasts gap'],
    async begin({ cluster, n2, n3 }) {
      await cluster.complete(n3.topic('orders').subscribe(ignore))
      cluster.block('tcp', ['n3'])
      return { step: () => n2.topic('orders').publish(''), end: () => cluster.heal() }
    },
  },
  paths: {
    alsoFires: ['FaultLasts send'],
    finding: /from n2 to n3 over TCP and UDP/,
    async begin({ cluster, n2, n3 }) {
      n3.channel('mail').on(ignore)
      await cluster.complete(n2.channel('mail').send('n3', ''))
      cluster.reject(['n2'], ['n3'])
      return { step: () => n2.channel('mail').send('n3', ''), end: () => cluster.heal() }
    },
  },
  council: {
    finding: /cannot decide, so locks and jobs wait on n1/,
    alsoFires: ['MemberFailed', 'Split'],
    steps: 4,
    async begin({ cluster }) {
      await cluster.run(70_000)
      cluster.partition(['n1'])
      return { end: () => cluster.heal() }
    },
  },
  jobs: {
    finding: /no quorum: .*mailer \(3 of 4 votes on n3\)/,
    begin({ cluster, n3 }) {
      n3.singleton('mailer', ignore, { quorum: 4 })
      return { end: () => cluster.start('n4').ready() }
    },
  },
  locks: {
    finding: /token \(held by n2/,
    steps: 4,
    async begin({ cluster, n2, n3 }) {
      const leaked = await cluster.complete(n2.acquire('token'))
      return { step: () => n3.lock('token', ignore), end: leaked.release }
    },
  },
  skipped: {
    finding: /report has skipped 2 ticks behind its run of 2200-01-01T00:00:00Z on n3/,
    async begin({ cluster, n2, n3 }) {
      let end = ignore
      const hang = (_: object) => new Promise<void>((resolve) => (end = resolve))
      const skips = runOnce(n2, 'report', hang, { noOverlap: true })
      void runOnce(n3, 'report', hang, { noOverlap: true })(tickOf(1))
      await cluster.run(1000)
      return { step: (at) => skips(tickOf(2 + at)), end: () => end() }
    },
  },
  missed: {
    finding: /^the job report has missed 1 run up to /,
    async begin({ cluster, n3 }) {
      const plannedMs = Math.ceil(schedulesOf(n3).wallMs() / 1000) * 1000 + 5000
      const getNextMatch = (after: Date) => new Date(Number(after) < plannedMs ? plannedMs : 0)
      const task = { timezone: 'UTC', timeMatcher: { getNextMatch } }
      const n4 = cluster.start('n4')
      const date = new Date(plannedMs - 5000)
      await cluster.complete(
        runOnce(n4, 'report', (_: object) => {})({ date, triggeredAt: date, task }),
      )
      await cluster.complete(n4.leave())
      await cluster.run(6000)
      const stays = runOnce(n3, 'report', (_: object) => {}, { takeOver: false })
      return { end: () => stays(tickOf(1)) }
    },
  },
  unscheduled: {
    finding: /^no living member has the job report$/,
    async begin({ cluster, n3 }) {
      const n4 = cluster.start('n4')
      await cluster.complete(runOnce(n4, 'report', (_: object) => {})(tickOf(1)))
      await cluster.complete(n4.leave())
      return { end: () => void runOnce(n3, 'report', ignore) }
    },
  },
  schedule: {
    finding: /report was lost on n4/,
    steps: 6,
    async begin({ cluster, n3 }) {
      const n4 = cluster.start('n4')
      await cluster.complete(n4.ready())
      const stays = runOnce(n3, 'report', (_: object) => {}, { takeOver: false })
      void runOnce(n4, 'report', (_: object) => never())(tickOf(1))
      await cluster.run(4000)
      void stays(tickOf(1))
      await cluster.run(500)
      await cluster.complete(n4.leave())
      cluster.kill('n4')
      return { end: () => stays(tickOf(2)) }
    },
  },
  disk: {
    finding: /store cannot write the state to disk \(ENOSPC\)/,
    begin({ startApart }) {
      let isFull = true
      const run = async () => {
        if (isFull) throw Object.assign(new Error('no space'), { code: 'ENOSPC' })
      }
      const start = { generation: 1, ceilingMs: 0 }
      const opened = {
        disk: { run, close: async () => {} },
        path: '/data/hearsay.state',
        durability: 'fsync',
        kept: { ...start, company: 0, streams: [] },
        book: new FileContents({ label: '', name: 'store' }, start),
        fileBytes: 10,
      } as const
      const store = startApart('store', { opened })
      return {
        step: (at) => store.state.map('carts').set('ann', at),
        end() {
          isFull = false
        },
      }
    },
  },
}
