// No call lets a burst wait beyond the budget, and none takes a huge name or a value without a bottom.

import { expect, test } from 'vitest'
import { useBudget } from '../budget-rig.ts'
import { CALLS, callOf, handlesOf, NAME, PLAIN, pair, serve } from './table.ts'

const BURST = 400
/** Without any room, each table still takes this many. */
const SHORT_ENTRIES = 128
const HUGE = 'x'.repeat(5_000_000)
/** All calls of `leave` wait for the same end, and it must never be refused. */
const BURSTING = Object.keys(CALLS).filter((name) => name !== 'node.leave')

test.each(BURSTING)('a burst of %s beside a paused member ends, or is refused', async (name) => {
  useBudget(0)
  await using rig = await pair()
  await serve(rig)
  const call = callOf(rig.node, name)
  rig.cluster.freeze('n2', 2000)
  let open = BURST
  const errors = new Set<unknown>()
  const play = async () => await call({})
  for (let at = 0; at < BURST; at++)
    void play()
      .catch((error) => errors.add(error.code))
      .finally(() => open--)
  await rig.cluster.run(50)
  expect(open).toBeLessThanOrEqual(SHORT_ENTRIES)
  for (const code of errors) expect(code).toMatch(/^HEARSAY_/)
  if (name === 'node.singleton') expect([...errors]).toEqual(['HEARSAY_QUEUE_FULL'])
})

test('the broadcasts of one turn are refused beyond the budget, with one error', async () => {
  useBudget(0)
  await using rig = await pair()
  const calls = Array.from({ length: BURST }, () => rig.node.broadcast(NAME, ''))
  const results = await rig.cluster.complete(Promise.allSettled(calls))
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []))
  expect(errors).toHaveLength(BURST - SHORT_ENTRIES)
  expect([...new Set(errors)]).toMatchObject([{ code: 'HEARSAY_QUEUE_FULL' }])
})

async function errorOf(call: (methodOf: (name: string) => Method) => unknown): Promise<Error> {
  await using rig = await pair()
  await serve(rig)
  const methodOf = (name: string): Method => {
    const [handle = '', method = ''] = name.split(/[. ]/)
    const owner = Object(handlesOf(rig.node)[handle])
    return (...args) => owner[method](...args)
  }
  const play = async () => await call(methodOf)
  return await rig.cluster.complete(
    play().then(
      () => new Error('accepted'),
      (error) => error,
    ),
  )
}

type Method = (...args: readonly unknown[]) => unknown

const isName = (value: unknown) => [NAME, 'k', 'n2'].includes(value as string)
const hugeAt = (args: readonly unknown[], at: number) =>
  args.with(at, isName(args[at]) ? HUGE : { key: HUGE })
const WITHOUT_NAMES =
  /^node\.(?!presence|remove|why)|\.(laggards|stats)$|^(state|presence)\.list$|^set\.values$/

const NAMED_CALLS = [
  ...Object.entries(CALLS).flatMap(([name, [, args, options]]) =>
    args.flatMap((arg, at) =>
      isName(arg) || isName(Object(arg).key)
        ? [[name, at, [...hugeAt(args, at), options]] as const]
        : [],
    ),
  ),
  ...Object.entries(PLAIN)
    .flatMap(([handle, methods]) => methods.split(' ').map((method) => `${handle}.${method}`))
    .filter((name) => !WITHOUT_NAMES.test(name))
    .map((name) => [name, 0, [HUGE]] as const),
  ['state.ready', 0, [{ keys: [`m/${HUGE}`] }]] as const,
  ['state.watch', 0, [{ node: HUGE }]] as const,
  ['map.watch', 0, [{ prefix: HUGE }]] as const,
  ['node.members', 0, [{ name: HUGE }]] as const,
  ['node.owner', 1, [NAME, { tags: { role: HUGE } }]] as const,
  ['node.coverage', 0, [`1-${HUGE}`]] as const,
  ['node.setTags', 0, [{ [HUGE]: '' }]] as const,
]

test.each(NAMED_CALLS)('%s refuses a name of 5 MB as argument %i', async (name, _at, args) => {
  const error = await errorOf((methodOf) => methodOf(name)(...args))
  expect([Object(error).code, error.message.slice(0, 200)]).toEqual([
    expect.stringMatching(/^HEARSAY_(CONFIG|TOO_LARGE)$/),
    expect.anything(),
  ])
  expect(error.message.length).toBeLessThan(500)
})

const deep = Array.from({ length: 20_000 }).reduce(
  (inner, _, at) => (at % 2 ? { inner } : [inner]),
  1,
)

test.each([
  ['node.request', ['n2', NAME, deep]],
  ['node.query', [NAME, deep]],
  ['node.broadcast', [NAME, deep]],
  ['channel.send', ['n2', deep]],
  ['channel.sendAll', [deep]],
  ['topic.publish', [deep]],
  ['presence.track', ['ann', deep]],
  ['own.set', ['k', deep]],
  ['map.set', ['k', deep]],
  ['map.update', ['k', () => deep]],
  ['multi.set', ['k', deep]],
  ['custom.merge', ['k', deep]],
] as const)('%s names a nesting of 20,000 as the cause', async (name, args) => {
  const { message } = await errorOf((methodOf) => methodOf(name)(...args))
  expect(message).toContain('it is nested too deeply')
})

test('a map with a schema names a nesting of 20,000 as the cause', async () => {
  await using rig = await pair()
  const validate = (value: unknown) => ({ value })
  const schema = { '~standard': { version: 1, vendor: 'test', validate } } as const
  const writes = [
    rig.node.state.map(NAME, { schema }).set('k', deep),
    rig.node.topic(NAME, { schema }).publish(deep as object),
  ]
  await Promise.all(writes.map((write) => expect(write).rejects.toThrow('it is nested too deeply')))
})
