// Several handlers for the same keys, in virtual time: one owner, one token, and one line.

import { expect, test } from 'vitest'
import type { KeyOwnership, Node } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'
import { KEYS } from './documents.ts'

interface Work {
  readonly ms?: number
  /** The handler awaits a request of this name for its key last. */
  readonly inner?: string
}

interface Run {
  readonly name: string
  readonly by: string
  readonly ownership: KeyOwnership
  readonly startMs: number
  endMs: number
}

/** n1 only asks. All requests have a key for which n2 ranks before n3. */
async function service(namesByMember: Record<string, readonly string[]>, inTurn = false) {
  const cluster = await simCluster({ nodes: 3, seed: 1, options: { logger: false } })
  const runs: Run[] = []
  const key = KEYS.find((one) => `${cluster.node('n1').owners(one, 2)}` === 'n2,n3') ?? ''
  const ask = (name: string, work: Work = {}, node: Node = cluster.node('n1')) =>
    node.request<Work>({ key }, name, work)
  const serve = (by: string, name: string, options = { inTurn }) =>
    cluster.node(by).onRequest<Work, string>(
      name,
      async ({ value: { ms, inner }, ownership }) => {
        const run = { name, by, ownership, startMs: cluster.nowMs, endMs: Infinity } as Run
        runs.push(run)
        if (ms) await new Promise<void>((resolve) => cluster.after(ms, resolve))
        if (inner) await ask(inner, {}, cluster.node(by))
        run.endMs = cluster.nowMs
        return ''
      },
      options,
    )
  for (const [by, names] of Object.entries(namesByMember)) for (const name of names) serve(by, name)
  await cluster.run(3000)
  const answer = (name: string) => cluster.complete(ask(name), { withinMs: 1000 })
  const places = () => runs.map(({ name, by }) => `${name} ${by}`)
  const ownerships = () => new Set(runs.map(({ ownership }) => ownership))
  return Object.assign(cluster, { runs, ask, answer, serve, places, ownerships })
}

const BOTH = ['edit', 'rename']

function expectHandOver([before, after]: readonly Run[]): void {
  expect(after?.startMs).toBeGreaterThanOrEqual(before?.endMs ?? Number.NaN)
  expect(after?.ownership.token).toBeGreaterThan(before?.ownership.token ?? Number.NaN)
  expect(before?.ownership.signal.aborted).toBe(true)
}

test.each([
  ['the same handlers', BOTH, false],
  ['the same handlers in turn', BOTH, true],
  ['a further handler in turn', [...BOTH, 'archive'], true],
])('a new owner with %s begins none until the old owner has drained', async (_, names, inTurn) => {
  await using cluster = await service({ n3: BOTH }, inTurn)
  const editing = cluster.ask('edit', { ms: 3000 })
  await cluster.run(100)
  for (const name of names) cluster.serve('n2', name)
  await cluster.run(1000)
  await cluster.complete(Promise.all([editing, cluster.ask('rename')]))
  expect(cluster.places()).toEqual(['edit n3', 'rename n2'])
  expectHandOver(cluster.runs)
})

test('an owner that has registered a handler after its first request still drains for all', async () => {
  await using cluster = await service({ n2: ['edit'] })
  const editing = cluster.ask('edit', { ms: 3000 })
  await cluster.run(100)
  cluster.serve('n2', 'rename')
  for (const name of BOTH) cluster.serve('n3', name)
  await cluster.run(1000)
  const leaving = cluster.node('n2').leave()
  await cluster.run(500)
  await cluster.complete(Promise.all([editing, leaving, cluster.ask('rename')]))
  expect(cluster.places()).toEqual(['edit n2', 'rename n3'])
  expectHandOver(cluster.runs)
})

test('the handlers of a key share one ownership, which outlasts the coming and going of others', async () => {
  await using cluster = await service({ n2: BOTH, n3: BOTH })
  for (const name of BOTH) await cluster.answer(name)
  const stop = cluster.serve('n2', 'unused')
  cluster.serve('n2', 'print')
  await cluster.run(2000)
  await cluster.answer('print')
  stop()
  await cluster.run(60_000)
  await cluster.answer('edit')
  expect([...cluster.ownerships()].map(({ signal }) => signal.aborted)).toEqual([false])
})

test('inTurn orders all handlers that have it, and no other', async () => {
  await using cluster = await service({ n2: BOTH }, true)
  cluster.serve('n2', 'read', { inTurn: false })
  await cluster.run(1000)
  const names = ['edit', 'rename', 'edit', 'read']
  await cluster.complete(Promise.all(names.map((name) => cluster.ask(name, { ms: 100 }))))
  const [first, read, second, third] = cluster.runs
  expect(cluster.runs.map(({ name }) => name)).toEqual(['edit', 'read', 'rename', 'edit'])
  expect(read?.startMs).toBeLessThan(first?.endMs ?? Number.NaN)
  expect([second?.startMs, third?.startMs]).toEqual([first?.endMs, second?.endMs])
})

test.each([false, true])(
  'two services each keep the key for their handler, also with a common one (inTurn: %s)',
  async (inTurn) => {
    await using cluster = await service({ n2: ['edit', 'stats'], n3: ['index', 'stats'] }, inTurn)
    const names = ['index', 'edit', 'stats']
    for (const name of names) await cluster.answer(name)
    cluster.runs.length = 0
    for (const name of [...names, ...names]) await cluster.answer(name)
    expect(cluster.places().slice(3)).toEqual(['index n3', 'edit n2', 'stats n2'])
    expect(cluster.ownerships().size).toBe(2)
  },
)

test('a handler that comes from a member with other handlers gets a higher token, which all then share', async () => {
  await using cluster = await service({ n2: ['edit'], n3: BOTH })
  await cluster.answer('edit')
  const renaming = cluster.ask('rename', { ms: 2000 })
  await cluster.run(100)
  cluster.serve('n2', 'rename')
  await cluster.run(1000)
  await cluster.complete(Promise.all([renaming, cluster.ask('rename')]))
  await cluster.answer('edit')
  expect(cluster.places()).toEqual(['edit n2', 'rename n3', 'rename n2', 'edit n2'])
  expectHandOver(cluster.runs.slice(1))
  expect(cluster.runs[3]?.ownership).toBe(cluster.runs[2]?.ownership)
})

test.each([
  ['it has too', BOTH, false, 'n2'],
  ['only the next owner has', ['edit'], true, 'n3'],
])(
  'a handler of a leaving owner gets its answer from a handler that %s',
  async (_, names, inTurn, by) => {
    await using cluster = await service({ n2: names, n3: BOTH }, inTurn)
    const editing = cluster.ask('edit', { ms: 100, inner: 'rename' })
    await cluster.run(50)
    await cluster.complete(Promise.all([editing, cluster.node('n2').leave()]), { withinMs: 2000 })
    expect(cluster.places()).toEqual(['edit n2', `rename ${by}`])
  },
)

test('an owner that is cut off aborts the signal of all its handlers, and a hanging one keeps no lease', async () => {
  await using cluster = await service({ n2: BOTH, n3: BOTH })
  await cluster.answer('rename')
  cluster.ask('edit', { ms: 1e9 }).catch(() => {})
  await cluster.run(100)
  cluster.partition(['n2'])
  await cluster.run(40_000)
  await cluster.answer('rename')
  cluster.heal()
  await cluster.run(60_000)
  await cluster.answer('rename')
  expect(cluster.places()).toEqual(['rename n2', 'edit n2', 'rename n3', 'rename n2'])
  expect([...cluster.ownerships()].map(({ signal }) => signal.aborted)).toEqual([true, true, false])
})

test('handlers that get no keyed request cost no message', async () => {
  const messagesWith = async (count: number) => {
    const names = ['edit', ...Array.from({ length: count }, (_, at) => `other ${at}`)]
    await using cluster = await service({ n2: names })
    const sent = () => cluster.node('n2').metrics().link_messages_sent_total ?? Number.NaN
    const before = sent()
    await cluster.answer('edit')
    await cluster.run(30_000)
    return sent() - before
  }
  const few = await messagesWith(1)
  expect(few).toBeGreaterThan(0)
  expect(await messagesWith(20)).toBe(few)
})
