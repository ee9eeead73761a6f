// The processor time of a call with tracing, beside spans by hand: both ends together, in one process on
// loopback. With `--beside`, also that of a node without the option beside an earlier release.
// Ends with status 1 if a ratio exceeds its bar.

import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { context, propagation, ROOT_CONTEXT, TraceFlags, trace } from '@opentelemetry/api'
import { createNode } from 'hearsay'
import { openTelemetry } from 'hearsay/otel'
import { holdApplicationHeap } from './support/application-heap.ts'
import { BESIDE_TEXT, requireIn } from './support/earlier.ts'
import { readFlags } from './support/flags.ts'
import { cpuMs, emit, median, round } from './support/lines.ts'
import { type Call, type Pair, pairOf, type Way } from './tracing/ways.ts'

const flags = readFlags('npm run bench tracing -- [--beside FOLDER] [--rounds 100]', BESIDE_TEXT)
const rounds = flags.integer('rounds', 100)
const SDK = new URL('../../bench/tracing/sdk/', import.meta.url)
const WARM_ROUNDS = 10
const BATCHES = 20
const BATCH_SIZE = 100
const OFF_RATIO_MAX = 1.02
const ON_RATIO_MAX = 1.1

holdApplicationHeap()
const earlier: typeof createNode | undefined = flags.has('beside')
  ? requireIn(flags.text('beside', ''), 'hearsay').createNode
  : undefined
// These come first, since the context of the SDK slows every promise of the process down.
if (earlier !== undefined) {
  const off = { name: 'off', create: createNode }
  await compare('no SDK', off, { name: 'earlier', create: earlier }, OFF_RATIO_MAX)
}

registerSdk()
const on = { name: 'on', create: createNode, options: { tracing: openTelemetry() } }
const byHand = { name: 'by_hand', create: earlier ?? createNode, isByHand: true }
await compare('sampled', on, byHand, ON_RATIO_MAX, TraceFlags.SAMPLED)
await compare('unsampled', on, byHand, ON_RATIO_MAX, TraceFlags.NONE)

/** With `traceFlags`, the calls are made within a span that has them. */
async function compare(spans: string, way: Way, other: Way, atMost: number, traceFlags?: number) {
  const [one, base] = [await pairOf(way), await pairOf(other)]
  const ids = { traceId: '1'.repeat(32), spanId: '1'.repeat(16) }
  const parent =
    traceFlags === undefined
      ? ROOT_CONTEXT
      : trace.setSpanContext(ROOT_CONTEXT, { traceFlags, ...ids })
  for (const call of ['request', 'publish'] as const) {
    const costs = await context.with(parent, () => inTurns(one, base, call))
    const ratio = median(costs.map(([us, baseUs]) => us / baseUs))
    const usAt = (at: 0 | 1) => round(median(costs.map((both) => both[at])), 1)
    const figures = { [`${way.name}_us`]: usAt(0), [`${other.name}_us`]: usAt(1) }
    const held = ratio <= atMost ? 'yes' : 'no'
    emit({ call, spans, ...figures, ratio: round(ratio), at_most: atMost, held })
    if (ratio > atMost) process.exitCode = 1
  }
  await Promise.all([one.close(), base.close()])
}

/** The microseconds of both for one call, in each round. A round has the order A, B, B, A, so that neither always follows the other. */
async function inTurns(one: Pair, base: Pair, call: Call) {
  const costs: (readonly [number, number])[] = []
  for (let at = -WARM_ROUNDS; at < rounds; at++) {
    const firstUs = await costOf(one, call)
    const baseUs = (await costOf(base, call)) + (await costOf(base, call))
    const us = firstUs + (await costOf(one, call))
    if (at >= 0) costs.push([us / 2, baseUs / 2])
  }
  return costs
}

async function costOf(pair: Pair, call: Call): Promise<number> {
  const beforeMs = cpuMs()
  for (let batch = 0; batch < BATCHES; batch++) await pair.batch(call, BATCH_SIZE)
  return ((cpuMs() - beforeMs) * 1000) / (BATCHES * BATCH_SIZE)
}

/** Without an exporter. It registers with hearsay's copy of the API. */
function registerSdk(): void {
  if (!existsSync(new URL('node_modules', SDK)))
    execFileSync('npm', ['ci', '--ignore-scripts', '--loglevel=error'], { cwd: SDK })
  const load = (name: string) => createRequire(SDK)(`@opentelemetry/${name}`)
  trace.setGlobalTracerProvider(new (load('sdk-trace').TracerProvider)())
  context.setGlobalContextManager(
    new (load('context-async-hooks').AsyncLocalStorageContextManager)(),
  )
  propagation.setGlobalPropagator(new (load('core').W3CTraceContextPropagator)())
}
