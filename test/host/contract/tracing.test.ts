// Tracing changes no outcome. Each call and callback runs in two clusters of one seed, with and without
// the option. Results, errors, times, log lines and unhandled rejections must be the same.

import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate as realTurn } from 'node:timers/promises'
import { afterAll, describe, expect, test } from 'vitest'
import { openTelemetry } from '../../../src/adapters/otel.ts'
import { inSpan, Recorder } from '../reports/tracing/recorder.ts'
import { CALLBACKS, CALLS, callOf, NAME, pair, SPANS, serve } from './table.ts'

type Rig = Awaited<ReturnType<typeof pair>>
/** Makes the call with these options, and brings about what it meets. */
type Situation = (call: (options?: object) => void, rig: Rig) => unknown

const tenant = new AsyncLocalStorage<string>()
afterAll(() => tenant.disable())

const SITUATIONS: Readonly<Record<string, Situation>> = {
  usual: (call) => call(),
  'wrong options': (call) => {
    call({ timeout: 300 })
    call({ timeoutMs: 'soon' })
    call({ headers: new Map() })
    call({ headers: { count: 1 } })
  },
  'lost host': (call, { cluster }) => {
    cluster.crash('n2')
    call({ timeoutMs: 300 })
  },
  abort: (call, { cluster }) => {
    const stop = new AbortController()
    cluster.freeze('n2', 3000)
    cluster.after(200, () => stop.abort(new Error('the client has gone')))
    call({ signal: stop.signal })
  },
  leave: async (call, { cluster, node }) => {
    call()
    await cluster.complete(node.leave())
    call()
  },
}

/** Plays a scene with and without tracing, and returns the spans. Each has ended exactly once. */
async function compare(play: (rig: Rig) => Promise<unknown>) {
  using sdk = new Recorder()
  const records = []
  for (const tracing of [false, openTelemetry()] as const) {
    await using rig = await pair({ tracing })
    const record = await inSpan('checkout', () => play(rig))
    records.push({ record, lines: [...rig.lines] })
  }
  await realTurn()
  expect(records[1]).toEqual(records[0])
  expect(sdk.spans.filter(({ ends }) => ends !== 1)).toEqual([])
  return sdk.spans.map(({ name }) => name.replace(` ${NAME}`, ''))
}

/** Takes the place of Vitest's listener, which would fail the run. */
async function unhandledIn(play: () => Promise<unknown>): Promise<string[]> {
  const listeners = process.listeners('unhandledRejection')
  const reasons: string[] = []
  process.removeAllListeners('unhandledRejection')
  process.on('unhandledRejection', (reason) => reasons.push(String(reason)))
  try {
    await play()
    await realTurn()
  } finally {
    process.removeAllListeners('unhandledRejection')
    for (const listener of listeners) process.on('unhandledRejection', listener)
  }
  return reasons
}

const textOf = (value: unknown) =>
  JSON.stringify(value, (_, one) => {
    if (one instanceof Error) return { text: String(one), ...one }
    return typeof one === 'function' ? 'a function' : one
  })

describe.each(Object.keys(CALLS))('with tracing, %s', (name) => {
  // The option replaces no other method, so the faults would only cost time there.
  const isWrapped =
    name in SPANS || /^(?:topic|node\.(?:singleton|onRequest|channel|topic))/.test(name)
  const situations = Object.entries(SITUATIONS).filter(([what]) => isWrapped || what === 'usual')

  test.each(situations)('has the same outcome: %s', async (what, situation) => {
    const spans = await compare(async (rig) => {
      await serve(rig)
      const invoke = callOf(rig.node, name)
      const outcomes: unknown[] = []
      const note = (how: string) => (value: unknown) =>
        outcomes.push([how, rig.cluster.nowMs, textOf(value)])
      const call = (options = {}) => {
        try {
          Promise.resolve(invoke(options)).then(note('resolves'), note('rejects'))
        } catch (error) {
          note('throws')(error)
        }
      }
      await situation(call, rig)
      await rig.cluster.run(4000)
      return [...outcomes]
    })
    if (what === 'usual') expect(spans).toEqual(SPANS[name] ?? [])
  })
})

test.each(Object.keys(SPANS))(
  'with tracing, an ignored error of %s stays unhandled',
  async (name) => {
    await compare(async (rig) => {
      const invoke = callOf(rig.node, name)
      const wrong = name === 'node.query' ? { signal: AbortSignal.abort() } : { timeoutMs: -1 }
      const reasons = await unhandledIn(async () => void invoke(wrong))
      // A query reports its error only to those who await it.
      expect(reasons).toHaveLength(name === 'node.query' ? 0 : 1)
      return reasons
    })
  },
)

test.each(Object.entries(CALLBACKS))(
  'with tracing, the callback of %s has the same contexts and log lines',
  async (_, [register, cause]) => {
    await compare(async ({ cluster, node, other, lines }) => {
      const seen: unknown[] = []
      const callback = () => {
        const error = new Error(`call ${seen.push([cluster.nowMs, tenant.getStore()])}`)
        tenant.enterWith('the call before')
        if (seen.length === 1) throw error
        return Promise.reject(error)
      }
      await cluster.complete(
        tenant.run('registration', async () => register(node, callback as never)),
      )
      for (const round of [1, 2]) {
        await cluster.run(1000)
        await cluster.complete(tenant.run('cause', async () => cause(other, round, cluster)))
        await cluster.run(5000)
      }
      expect([seen.length > 1, lines.length > 0]).toEqual([true, true])
      return seen
    })
  },
)
