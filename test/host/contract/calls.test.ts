// Every call treats its options, its time limit, its signal and its errors alike.

import { getEventListeners } from 'node:events'
import { expect, test } from 'vitest'
import { HearsayError } from '../../../src/core/index.ts'
import { CALLS, callOf, NAME, pair, serve, type Trait } from './table.ts'

const callsWith = (trait: Trait) =>
  Object.keys(CALLS).filter((name) => CALLS[name]?.[0].includes(trait))

interface Outcome {
  hasEnded: boolean
  value?: unknown
  /** The error of the call, or those that its result lists. */
  errors: readonly Error[]
}

/** A pair whose second member has the handler and the listeners. */
async function served(name: string) {
  const rig = await pair()
  await serve(rig)
  const begin = callOf(rig.node, name)
  const invoke = async (options: object) => await begin(options)
  const call = (options: object) => {
    const outcome: Outcome = { hasEnded: false, errors: [] }
    const errorsIn = (failed: { error?: Error }[] = []) =>
      failed.flatMap(({ error }) => error ?? [])
    void invoke(options)
      .then(
        (value) => ({ value, errors: errorsIn(Object(value).failed) }),
        (error) => ({ errors: [error] }),
      )
      .then((end) => Object.assign(outcome, end, { hasEnded: true }))
    return outcome
  }
  return { call, ...rig }
}

test.each(Object.keys(CALLS))('%s refuses a misspelled option, and no other', async (name) => {
  await using rig = await served(name)
  const right = rig.call({})
  const wrong = rig.call({ timeout: 300 })
  await rig.cluster.run(100)
  expect(right.errors).not.toContainEqual(expect.objectContaining({ code: 'HEARSAY_CONFIG' }))
  expect(wrong.errors.map(String)).toEqual([expect.stringContaining('timeout: unknown')])
})

test.each(callsWith('timeoutMs'))('%s ends at its limit beside a lost host', async (name) => {
  await using rig = await served(name)
  rig.cluster.crash('n2')
  const outcome = rig.call({ timeoutMs: 300 })
  await rig.cluster.run(400)
  expect(outcome.hasEnded).toBe(true)
  if (callsWith('name').includes(name))
    for (const { message } of outcome.errors) expect(message).toContain(NAME)
})

test.each(callsWith('signal'))(
  '%s ends at its signal, with no error but its reason',
  async (name) => {
    await using rig = await served(name)
    rig.cluster.freeze('n2', 3000)
    const stop = new AbortController()
    const outcome = rig.call({ signal: stop.signal })
    await rig.cluster.run(200)
    stop.abort(new HearsayError('HEARSAY_LEFT', 'the lock around this call has ended'))
    await rig.cluster.run(50)
    expect(outcome.hasEnded).toBe(true)
    for (const error of outcome.errors) expect(error).toBe(stop.signal.reason)
  },
)

/** As that of the package abort-controller, its signal has neither `reason` nor `throwIfAborted`. */
function polyfilledController() {
  const signal = Object.assign(new EventTarget(), { aborted: false })
  const abort = () => {
    signal.aborted = true
    signal.dispatchEvent(new Event('abort'))
  }
  return { signal, abort }
}

test.each(callsWith('signal'))('%s accepts the signal of a polyfill', async (name) => {
  await using rig = await served(name)
  rig.cluster.freeze('n2', 3000)
  const { signal, abort } = polyfilledController()
  const outcomes = [rig.call({ signal })]
  await rig.cluster.run(200)
  abort()
  outcomes.push(rig.call({ signal }))
  await rig.cluster.run(50)
  for (const { hasEnded, errors } of outcomes) {
    expect(hasEnded).toBe(true)
    for (const error of errors) expect(error).toHaveProperty('name', 'AbortError')
  }
})

test.each(callsWith('signal'))('%s leaves no listener on its signal', async (name) => {
  await using rig = await served(name)
  const { signal } = new AbortController()
  const limit = callsWith('timeoutMs').includes(name) ? { timeoutMs: 500 } : {}
  const outcomes = Array.from({ length: 12 }, () => rig.call({ signal, ...limit }))
  expect(getEventListeners(signal, 'abort').length).toBeLessThanOrEqual(1)
  await rig.cluster.until(() => outcomes.every(({ hasEnded }) => hasEnded))
  for (const { value } of outcomes) {
    if (typeof value === 'function') value()
    else await Object(value).return?.()
  }
  expect(getEventListeners(signal, 'abort')).toEqual([])
})

test.each(callsWith('name'))('%s names its subject when its node closes', async (name) => {
  await using rig = await served(name)
  rig.cluster.freeze('n2', 3000)
  const before = rig.call({})
  await rig.cluster.run(100)
  await rig.node.close()
  const after = rig.call({})
  await rig.cluster.run(100)
  expect(after.errors).not.toEqual([])
  for (const error of [...before.errors, ...after.errors])
    expect(error).toMatchObject({
      code: expect.stringMatching(/^HEARSAY_/),
      message: expect.stringContaining(NAME),
    })
})
