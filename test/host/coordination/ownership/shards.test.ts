// Keyed requests and the leases of their keys, in virtual time: hand-overs, losses, and turns.

import { expect, test } from 'vitest'
import { groupOf } from '../../../../src/host/base/key-groups.ts'
import type { Node } from '../../../../src/index.ts'
import { documents, KEYS } from './documents.ts'

const HANDLER = { handler: 'edit' }
const codeOf = (asking: Promise<unknown>) =>
  asking.then(
    () => 'answered',
    ({ code, reason }) => reason ?? code,
  )

test.each([1, 2, 3])(
  'in a rolling deployment no request fails, overlaps or overtakes, and 99 %% take under 100 ms (seed %i)',
  async (seed) => {
    await using cluster = await documents({ seed, inTurn: true })
    const serving = [...cluster.nodes]
    const calls: Promise<number>[] = []
    let isOn = true
    const type = () => {
      const [id, startMs] = [calls.length, cluster.nowMs]
      const caller = serving[id % serving.length] ?? cluster.node('')
      const asking = cluster.edit(caller, { key: `doc ${(id >> 2) % 11}`, id, ms: 5 })
      calls.push(asking.then(() => cluster.nowMs - startMs))
      if (isOn) cluster.after(3, type)
    }
    type()
    for (const name of ['m1', 'm2', 'm3']) {
      const fresh = cluster.start(name, { logger: false })
      await cluster.complete(fresh.ready())
      cluster.serve(fresh)
      serving.push(fresh)
      await cluster.run(500)
      await cluster.complete(serving.shift()?.leave() ?? Promise.reject())
    }
    isOn = false
    const times = (await cluster.complete(Promise.all(calls))).sort((one, other) => one - other)
    expect(times[Math.floor(0.99 * times.length)]).toBeLessThan(100)
    expect(cluster.overlaps()).toEqual([])
    const { runs } = cluster
    const early = runs.filter(({ from, key, id = 0 }, at) =>
      runs
        .slice(at)
        .some((later) => later.from === from && later.key === key && (later.id ?? 0) < id),
    )
    expect(early).toEqual([])
  },
)

test('a leaving owner ends its handler with a live signal, and the next owner then runs the rest in order', async () => {
  await using cluster = await documents()
  const [key, caller] = [cluster.keyOf('n2', 'n3'), cluster.node('n1')]
  const calls = [cluster.edit(caller, { key, id: 0, ms: 3000 })]
  await cluster.run(100)
  const leaving = cluster.node('n2').leave()
  for (let id = 1; id <= 28; id++) {
    await cluster.run(100)
    calls.push(cluster.edit(caller, { key, id }))
  }
  const [first] = cluster.runs
  expect([cluster.runs.length, first?.ownership.signal.aborted]).toEqual([1, false])
  await cluster.complete(Promise.all([...calls, leaving]), { withinMs: 1000 })
  expect(cluster.runs.map(({ id, by }) => [id, by])).toEqual(
    calls.map((_, id) => [id, id === 0 ? 'n2' : 'n3']),
  )
  expect(first?.ownership.signal.aborted).toBe(true)
  expect(cluster.runs[1]?.ownership.token).toBeGreaterThan(first?.ownership.token ?? Number.NaN)
  expect(cluster.overlaps()).toEqual([])
})

test('a handler that outlasts the leave keeps its key, and the waiting requests do not fail', async () => {
  await using cluster = await documents({ options: { logger: false, livesOn: true } })
  const [key, caller] = [cluster.keyOf('n2', 'n3'), cluster.node('n1')]
  void codeOf(cluster.edit(caller, { key, ms: 7000 }))
  await cluster.run(100)
  void cluster.node('n2').leave()
  await cluster.run(100)
  expect((await cluster.complete(cluster.edit(caller, { key }))).from).toBe('n3')
  expect(cluster.overlaps()).toEqual([])
})

test('a handler that asks for its own group of keys during a hand-over gets its answer', async () => {
  await using cluster = await documents()
  const key = cluster.keyOf('n2')
  const outer = cluster.edit(cluster.node('n1'), { key, ms: 100, inner: { key } })
  await cluster.run(50)
  await cluster.complete(Promise.all([outer, cluster.node('n2').leave()]), { withinMs: 1000 })
  expect(cluster.runs.map(({ by }) => by)).toEqual(['n2', 'n2'])
  expect(cluster.overlaps()).toEqual([])
})

test('a handler that never ends keeps its key at the old owner, which goes on serving it', async () => {
  await using cluster = await documents()
  const [key, caller] = [cluster.keyOf('n2'), cluster.node('n1')]
  cluster.stops.get('n2')?.()
  await cluster.run(1000)
  void codeOf(cluster.edit(caller, { key, ms: 1e9 }, 1e9))
  await cluster.run(100)
  cluster.serve(cluster.node('n2'))
  for (let turn = 0; turn < 5; turn++) {
    await cluster.run(3000)
    await cluster.complete(cluster.edit(caller, { key }))
  }
  expect(new Set(cluster.runs.map(({ by }) => by)).size).toBe(1)
})

test('an owner that was paused beyond its lease learns of that before its next handler runs', async () => {
  await using cluster = await documents()
  const [key, caller, owner] = [cluster.keyOf('n2', 'n3'), cluster.node('n1'), cluster.node('n2')]
  await cluster.complete(cluster.edit(caller, { key }))
  const seen: unknown[] = []
  const runsHere = () => cluster.runs.filter(({ by }) => by === 'n2').length
  owner.onOwner(key, (change) => seen.push([change.owner === 'n2', runsHere()]), HANDLER)
  let wasElsewhere = false
  owner.on('owners-change', () => {
    wasElsewhere ||= owner.owner(key) !== 'n2' && runsHere() === 1
  })
  cluster.freeze('n2', 45_000)
  await cluster.run(15_000)
  const early = cluster.edit(caller, { key }, 1000)
  await expect(cluster.complete(early)).rejects.toThrow('ms: n2, the last owner of its key')
  expect((await cluster.complete(cluster.edit(caller, { key }, 20_000))).from).toBe('n3')
  await cluster.run(30_000)
  expect((await cluster.complete(cluster.edit(caller, { key }))).from).toBe('n2')
  expect([wasElsewhere, ...seen]).toEqual([true, [false, 1], [true, 1]])
  const [first, second, third] = cluster.runs.map(({ ownership }) => ownership)
  expect(first?.signal.reason).toMatchObject({ reason: 'lost' })
  expect([second?.signal.aborted, third?.signal.aborted]).toEqual([true, false])
  expect(third?.token).toBeGreaterThan(second?.token ?? Number.NaN)
})

test.each(['its process was paused', 'its machine was suspended'])(
  'an owner begins no handler under a lease that ended while %s',
  async (how) => {
    await using cluster = await documents()
    const [key, owner] = [cluster.keyOf('n2'), cluster.node('n2')]
    await cluster.complete(cluster.edit(owner, { key }))
    await cluster.run(12_000)
    cluster.partition(['n2'])
    if (how === 'its machine was suspended') cluster.skewClock('n2', 40_000)
    else {
      cluster.freeze('n2', 40_000)
      await cluster.run(39_000)
    }
    expect(await cluster.complete(codeOf(cluster.edit(owner, { key })))).toBe('unserved')
    expect(cluster.runs).toHaveLength(1)
  },
)

test('a short pause costs an owner neither its key nor its token', async () => {
  await using cluster = await documents()
  const [key, caller] = [cluster.keyOf('n2'), cluster.node('n1')]
  await cluster.complete(cluster.edit(caller, { key }))
  cluster.freeze('n2', 14_000)
  await cluster.run(12_000)
  await cluster.complete(cluster.edit(caller, { key }))
  await cluster.run(100_000)
  await cluster.complete(cluster.edit(caller, { key }))
  expect(new Set(cluster.runs.map(({ ownership }) => ownership)).size).toBe(1)
})

test('a kill moves the keys of that member within two seconds, and no others', async () => {
  await using cluster = await documents({ nodes: 4 })
  const editAll = () => Promise.all(KEYS.map((key) => cluster.edit(cluster.node('n1'), { key })))
  await cluster.complete(editAll())
  const before = cluster.runs.splice(0)
  cluster.kill('n2')
  await cluster.run(20)
  await cluster.complete(editAll(), { withinMs: 2000 })
  await cluster.run(5000)
  const kept = new Set(cluster.runs.map(({ ownership }) => ownership))
  expect(before.filter(({ by, ownership }) => kept.has(ownership) === (by === 'n2'))).toEqual([])
  const owners = KEYS.map((key) => cluster.node('n3').owner(key))
  expect((await cluster.complete(editAll())).map(({ from }) => from)).toEqual(owners)
})

test.each([
  [undefined, 'unserved'],
  ['allow', 'answered'],
] as const)(
  'with splitBrain %s, a request on the smaller side is: %s',
  async (splitBrain, outcome) => {
    await using cluster = await documents(splitBrain ? { splitBrain } : {})
    const key = cluster.keyOf('n3')
    await cluster.complete(cluster.edit(cluster.node('n1'), { key }))
    cluster.partition(['n3'])
    await cluster.run(45_000)
    const calls = ['n1', 'n3'].map((name) => codeOf(cluster.edit(cluster.node(name), { key })))
    expect(await cluster.complete(Promise.all(calls))).toEqual(['answered', outcome])
    cluster.heal()
    await cluster.run(90_000)
    expect(await cluster.complete(cluster.edit(cluster.node('n1'), { key }))).toMatchObject({
      from: 'n3',
    })
    const live = cluster.runs.filter(({ ownership }) => !ownership.signal.aborted)
    expect(new Set(live.map(({ by }) => by))).toEqual(new Set(['n3']))
  },
)

test('after a split brain, the owner has a new token, and has learned that the key was elsewhere', async () => {
  await using cluster = await documents({ splitBrain: 'allow' })
  const key = cluster.keyOf('n3')
  const editAt = (name: string) => cluster.complete(cluster.edit(cluster.node(name), { key }))
  await editAt('n3')
  cluster.partition(['n3'])
  await cluster.run(45_000)
  await editAt('n3')
  await editAt('n1')
  cluster.stops.get('n1')?.()
  cluster.stops.get('n2')?.()
  await cluster.run(1000)
  cluster.heal()
  await cluster.run(90_000)
  await editAt('n3')
  const [, before, elsewhere, after] = cluster.runs.map(({ ownership }) => ownership)
  expect(before?.signal.aborted).toBe(true)
  expect(after?.token).toBeGreaterThan(elsewhere?.token ?? Number.NaN)
})

test.each([
  ['the larger side', 'n2', 'n5'],
  ['the smaller side', 'n5', 'n2'],
])(
  'after a split brain, an owner that has started on %s gets a new token too',
  async (_, near, far) => {
    await using cluster = await documents({ nodes: 5, splitBrain: 'allow' })
    cluster.partition(['n1', 'n5'])
    await cluster.run(45_000)
    await cluster.complete(cluster.node(near).leave())
    const owner = await cluster.add(near)
    const editAt = (node: Node) => cluster.complete(cluster.edit(node, { key: 'doc' }))
    cluster.serve(owner)
    for (const [name, stop] of cluster.stops) if (name !== far && name !== near) stop()
    await cluster.run(5000)
    await editAt(owner)
    await editAt(cluster.node(far))
    cluster.stops.get(far)?.()
    await cluster.run(1000)
    cluster.heal()
    await cluster.run(90_000)
    await editAt(owner)
    const [, elsewhere, after] = cluster.runs.map(({ ownership }) => ownership)
    expect(cluster.runs.map(({ by }) => by)).toEqual([near, far, near])
    expect(after?.token).toBeGreaterThan(elsewhere?.token ?? Number.NaN)
  },
)

test.each([
  ['n1', 'n2'],
  ['n2', 'n1'],
])('after a firewall has split the council, the owner %s gets a new token', async (near, far) => {
  await using cluster = await documents({ nodes: 3 })
  const editAt = (name: string) =>
    cluster.complete(cluster.edit(cluster.node(name), { key: 'doc' }))
  for (const [name, stop] of cluster.stops) if (name !== far && name !== near) stop()
  cluster.reject(['n1'], ['n2', 'n3'])
  await cluster.run(45_000)
  await editAt(near)
  await editAt(far)
  cluster.stops.get(far)?.()
  await cluster.run(1000)
  cluster.heal()
  await cluster.run(90_000)
  await editAt(near)
  const [, elsewhere, after] = cluster.runs.map(({ ownership }) => ownership)
  expect(cluster.runs.map(({ by }) => by)).toEqual([near, far, near])
  expect(after?.token).toBeGreaterThan(elsewhere?.token ?? Number.NaN)
})

test('a third member relays the requests of a caller that cannot reach the owner', async () => {
  await using cluster = await documents({ nodes: 5 })
  const [key, caller] = [cluster.keyOf('n2', 'n1'), cluster.node('n1')]
  await cluster.complete(cluster.edit(caller, { key }))
  cluster.cut('n1', 'n2')
  cluster.cut('n2', 'n1')
  await cluster.complete(codeOf(cluster.edit(caller, { key })))
  await cluster.run(30_000)
  const answer = await cluster.complete(cluster.edit(caller, { key, id: 7 }), { withinMs: 200 })
  expect(answer).toMatchObject({ from: 'n2', text: 'saved' })
  expect(cluster.runs.at(-1)).toMatchObject({ id: 7, by: 'n2', from: 'n1' })
  cluster.stops.get('n2')?.()
  cluster.node('n2').onRequest('edit', () => {
    throw Object.assign(new Error('full'), { code: 'E_FULL' })
  })
  await expect(cluster.complete(cluster.edit(caller, { key }))).rejects.toMatchObject({
    reason: 'failed',
    cause: { message: 'full', code: 'E_FULL' },
  })
})

test('a worker gets its answer from the worker that owns the key', async () => {
  await using cluster = await documents({ nodes: 2 })
  for (const stop of cluster.stops.values()) stop()
  const [one, other] = ['w1', 'w2'].map((name) => cluster.start(name, { outboundOnly: true }))
  for (const node of [one, other]) cluster.serve(node as Node)
  await cluster.run(5000)
  const key = KEYS.find((key) => one?.owner(key, HANDLER) === 'w2') ?? ''
  const answer = await cluster.complete(cluster.edit(one as Node, { key }), { withinMs: 200 })
  expect([answer.from, cluster.runs[0]?.from]).toEqual(['w2', 'w1'])
})

test('a request costs no vote, and new keys cost none once each group has its lease', async () => {
  await using cluster = await documents({ nodes: 2 })
  const node = cluster.node('n1')
  const keys = Array.from({ length: 12_000 }, (_, at) => `user ${at}`)
  const own = keys.filter((key) => node.owner(key) === 'n1')
  const editAll = (all: readonly string[]) =>
    cluster.complete(Promise.all(all.map((key) => cluster.edit(node, { key }))))
  await editAll([...new Map(own.map((key) => [groupOf(key), key])).values()])
  await cluster.run(1000)
  const before = node.metrics().link_messages_sent_total
  expect(before).toBeGreaterThan(0)
  await editAll(own)
  expect(node.metrics().link_messages_sent_total).toBe(before)
})

test('each set of tags and each handler of another member has its own owner of a key, in any order of the tags', async () => {
  const options = (name: string) => ({ logger: false as const, tags: { a: '1', zone: name } })
  await using cluster = await documents({ options })
  const [key, caller] = [cluster.keyOf('n2'), cluster.node('n1')]
  cluster.node('n3').onRequest('print', () => '')
  const ask = (tags: Record<string, string>) => caller.request({ key, tags }, 'edit', { key })
  const calls = [
    cluster.edit(caller, { key, ms: 500 }),
    ask({ zone: 'n1', a: '1' }),
    ask({ a: '1', zone: 'n1' }),
    caller.request({ key }, 'print'),
  ]
  const answers = await cluster.complete(Promise.all(calls), { withinMs: 600 })
  expect(answers.map(({ from }) => from)).toEqual(['n2', 'n1', 'n1', 'n3'])
  expect(new Set(cluster.runs.map(({ ownership }) => ownership)).size).toBe(2)
})

test('inTurn runs the requests of a key one by one, other keys beside them, and none after its deadline', async () => {
  await using cluster = await documents({ inTurn: true })
  const [key, caller] = [cluster.keyOf('n2'), cluster.node('n1')]
  const others = Array.from({ length: 9000 }, (_, at) => `other ${at}`)
  const neighbour = others.find((one) => groupOf(one) === groupOf(key)) ?? ''
  const calls = [
    cluster.edit(caller, { key, id: 1, ms: 300 }),
    cluster.edit(caller, { key, id: 2 }, 100),
    cluster.edit(caller, { key, id: 3, ms: 10 }),
    cluster.edit(caller, { key: neighbour, id: 4 }),
  ]
  expect(await cluster.complete(Promise.all(calls.map(codeOf)))).toEqual([
    'answered',
    'unserved',
    'answered',
    'answered',
  ])
  expect(cluster.runs.map(({ id }) => id)).toEqual([1, 4, 3])
  expect(cluster.runs[2]?.startMs).toBe(cluster.runs[0]?.endMs)
  await expect(cluster.complete(caller.request('n2', 'edit', { key }))).rejects.toThrow(
    'send it with request({ key })',
  )
  expect(() => caller.onRequest('x', () => '', { inTurn: 1 as never })).toThrow('inTurn')
})

test('the first request of a single process is answered at once', async () => {
  await using cluster = await documents({ nodes: 1 })
  await cluster.complete(cluster.edit(cluster.node('n1'), { key: 'k' }), { withinMs: 5 })
})

test('the first request of a group takes at most six turns of a busy owner', async () => {
  await using cluster = await documents({ nodes: 5 })
  cluster.busy('n2', 200)
  const asking = cluster.edit(cluster.node('n1'), { key: cluster.keyOf('n2') })
  expect((await cluster.complete(asking, { withinMs: 1250 })).text).toBe('saved')
})
