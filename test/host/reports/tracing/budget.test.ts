// Open spans count in the budget of the heap, so traced calls are refused before they exhaust it.

import { expect, test } from 'vitest'
import type { Node } from '../../../../src/host/index.ts'
import { useBudget } from '../../budget-rig.ts'
import { inSpan } from './recorder.ts'
import { nothing, traced } from './rig.ts'

type Call = (node: Node, signal: AbortSignal) => Promise<unknown>

const CALLS = 2000
const never = () => new Promise<never>(nothing)
const KINDS: Readonly<Record<string, Call>> = {
  requests: (node, signal) => node.request('n2', 'price', '', { signal }),
  'calls of lock': (node, signal) => node.lock('order', nothing, { signal }),
}

/** Makes more calls than fit, and then aborts them. */
async function flood(call: Call, options: { readonly tracing?: false }) {
  const budget = useBudget(2 * 1_048_576)
  await using rig = await traced(options)
  const { cluster, web, worker } = rig
  worker.onRequest('price', never)
  await cluster.complete(worker.acquire('order'))
  const idleBytes = budget.bytes
  const ending = new AbortController()
  let refused = 0
  const note = ({ code }: { code?: unknown }) => code === 'HEARSAY_QUEUE_FULL' && refused++
  for (let at = 0; at < CALLS; at++) {
    inSpan('checkout', () => call(web, ending.signal)).catch(note)
    if (at % 50 === 0) await cluster.run(1)
  }
  await cluster.run(100)
  ending.abort()
  await cluster.run(5000)
  return { taken: CALLS - refused, keptBytes: budget.bytes - idleBytes }
}

test.each(Object.entries(KINDS))(
  'traced %s are refused sooner, and give their room back',
  async (_, call) => {
    const plain = await flood(call, { tracing: false })
    const withSpans = await flood(call, {})
    expect(plain.taken).toBeLessThan(CALLS)
    expect(withSpans.taken).toBeLessThan(plain.taken * 0.75)
    expect(withSpans.keptBytes).toBe(plain.keptBytes)
  },
)
