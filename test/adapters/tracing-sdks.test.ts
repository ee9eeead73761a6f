// The promises of the page on tracing, under each SDK that it names. Two processes play the scenes of
// vendors/shop.mjs with the page's setup, and export to a receiver on loopback.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { HEADERS_BYTES_MAX } from '../../src/host/network/links/parcel.ts'
import { page } from '../docs/pages.ts'
import { addHearsay, install } from './support/install.ts'
import { NEWEST } from './support/project.ts'
import { freshState } from './support/state.ts'
import { DATADOG, type Format, OTLP, SENTRY, type Span } from './support/trace-formats.ts'
import { Receiver } from './support/traces.ts'

interface Sdk {
  readonly name: string
  /** The project with its packages, and the one with which the application makes its own spans. */
  readonly folder: string
  readonly api: string
  readonly format: Format
  readonly setup: string
  /** The part of the setup without which hearsay's spans are missing. */
  readonly switch?: string
  /** The page names these limits. */
  readonly lacks: readonly ('scope' | 'texts' | 'stacks' | 'traceparent' | 'leaving a span')[]
}

const setupWith = (text: string) =>
  page('docs/guide/tracing.md').blocks.find(({ code }) => code.includes(text))?.code ?? ''
const SENTRY_SWITCH = 'enableOpenTelemetrySetup: true'

const SDKS: readonly Sdk[] = [
  {
    name: 'OpenTelemetry',
    folder: 'otel',
    api: '@opentelemetry/api',
    format: OTLP,
    setup: setupWith('NodeSDK'),
    lacks: [],
  },
  {
    name: 'Sentry 10',
    folder: 'vendors',
    api: 'sentry-10',
    format: SENTRY,
    setup: setupWith('Sentry').replace('@sentry/node', 'sentry-10').replace(SENTRY_SWITCH, ''),
    lacks: ['scope', 'texts', 'stacks', 'traceparent'],
  },
  {
    name: 'Sentry 11',
    folder: 'vendors',
    api: '@sentry/node',
    format: SENTRY,
    setup: setupWith('Sentry'),
    switch: SENTRY_SWITCH,
    lacks: ['scope', 'stacks', 'traceparent'],
  },
  {
    name: 'Datadog',
    folder: 'vendors',
    api: 'dd-trace',
    format: DATADOG,
    setup: setupWith('dd-trace'),
    switch: 'new TracerProvider().register()',
    lacks: ['scope', 'leaving a span'],
  },
]

const OWN_TRACE = '1'.repeat(32)
/** Datadog exports the lower half of an id as a decimal number. */
const OWN_IDS = [OWN_TRACE, String(BigInt(`0x${OWN_TRACE.slice(16)}`))]
const OWN_HEADERS = { Traceparent: `00-${OWN_TRACE}-${'2'.repeat(16)}-01` }
const FULL_HEADERS = { pad: 'x'.repeat(HEADERS_BYTES_MAX - '{"pad":""}'.length) }
const UNSAMPLED = { OTEL_TRACES_SAMPLER: 'parentbased_always_off', DD_TRACE_SAMPLE_RATE: '0' }
const PLAY_MS = 180_000

const stops: (() => void)[] = []
beforeAll(() => {
  for (const { folder } of SDKS) install(`${NEWEST}/${folder}`)
  // So that it uses the version of the API that the vendors accept.
  addHearsay(`${NEWEST}/vendors`)
}, 600_000)
afterAll(() => {
  for (const stop of stops) stop()
})

/** Runs both processes to their end, so that the receiver has all spans. `printed` has all other output. */
async function play({ folder, api, format }: Sdk, setup: string, further = {}) {
  using receiver = new Receiver(format)
  const file = `${NEWEST}/${folder}/node_modules/setup.mjs`
  writeFileSync(file, setup)
  const variables = {
    ...(await receiver.listen()),
    ...further,
    ...freshState(),
    API: api,
    SETUP: file,
    OWN_HEADERS: JSON.stringify(OWN_HEADERS),
    FULL_HEADERS: JSON.stringify(FULL_HEADERS),
  }
  const printed: string[] = []
  const start = async (env: object) => {
    const child = spawn(process.execPath, ['--import', file, 'shop.mjs'], {
      cwd: `${NEWEST}/vendors`,
      env: { ...variables, ...env },
    })
    stops.push(() => child.kill('SIGKILL'))
    createInterface(child.stderr).on('line', (line) => printed.push(line))
    const ended = once(child, 'close')
    const lines = createInterface(child.stdout)
    const [line] = await Promise.race([once(lines, 'line'), ended.then(() => [undefined])])
    lines.on('line', (more) => printed.push(more))
    const end = () => child.stdin.end() && ended
    return { line: String(line ?? expect.fail(printed.join('\n'))), end }
  }
  const worker = await start({ NAME: 'worker' })
  const web = await start({ NAME: 'web', SEED: worker.line })
  const { port, seen } = JSON.parse(web.line)
  expect((await fetch(`http://127.0.0.1:${port}/checkout`)).status).toBe(200)
  for (const { end } of [web, worker]) expect(await end()).toEqual([0, null])
  return { receiver, seen, printed }
}

const isOurs = ({ attributes }: Span) => 'hearsay.member' in attributes
const tracesOf = (spans: readonly Span[]) => new Set(spans.map(({ traceId }) => traceId)).size

/** The spans below the span of each scene. */
const TREES: Readonly<Record<string, readonly string[]>> = {
  checkout: [
    'lock hold order * [web]',
    '  request price [web]',
    '    answer price [worker]',
    '      select',
    'lock wait order * [web]',
    'publish orders [web]',
    '  process orders [worker]',
    '    index',
  ],
  calls: [
    expect.stringMatching(/^lock hold invite \* x+ \[web\]$/),
    expect.stringMatching(/^lock wait invite \* x+ \[web\]$/),
    'once bill * [web]',
    '  job bill * [web]',
    '    write bill',
    'publish room * [web]',
    '  process room * [worker]',
    'query price [web]',
    '  answer price [worker]',
    '    select',
    'rate limit [web]',
    'send cache [web]',
    '  process cache [worker]',
  ],
  failures: [
    'lock hold slow [web] !',
    'lock wait slow [web]',
    'request parse [web] !',
    '  answer parse [worker] !',
    'request stock [web] !',
    '  answer stock [worker] !',
  ],
  refusals: ['lock wait taken [web]', 'send cache [web]', '  process cache [worker]'],
  headers: ['request headers [web]', 'request headers [web]'],
  'own traceparent': ['request headers [web]'],
  'hold that outlasts its parent': ['lock hold long [web]', 'lock wait long [web]'],
  'no spans': [],
  'timer of a scheduler': [],
}

const RPC = { 'rpc.system.name': 'hearsay', 'rpc.method': 'price' }
const ROOM = {
  'messaging.system': 'hearsay',
  'messaging.destination.name': 'room 17',
  'messaging.destination.template': 'room *',
}
const operation = (name: string, type: string) => ({
  'messaging.operation.name': name,
  'messaging.operation.type': type,
})
const result = (value: string) => ({ 'hearsay.job.result': value })

/** The name, the kind and some attributes of a span that must exist. */
const SPANS: readonly (readonly [string, string, object])[] = [
  ['request price', 'client', { ...RPC, 'hearsay.peer': 'worker' }],
  ['answer price', 'server', { ...RPC, 'hearsay.peer': 'web' }],
  [
    'query price',
    'client',
    { ...RPC, 'hearsay.answers': '1', 'hearsay.failed': '2', 'hearsay.missing': '0' },
  ],
  [
    'publish room *',
    'producer',
    { ...ROOM, ...operation('publish', 'send'), 'hearsay.taken': '1', 'hearsay.failed': '0' },
  ],
  [
    'process room *',
    'consumer',
    { ...ROOM, ...operation('process', 'process'), 'hearsay.peer': 'web' },
  ],
  ['send cache', 'producer', { ...operation('send', 'send'), 'hearsay.peer': 'worker' }],
  ['lock wait order *', 'internal', { 'hearsay.key': 'order 17' }],
  ['lock hold order *', 'internal', { 'hearsay.key': 'order 17' }],
  [
    'once bill *',
    'internal',
    {
      'hearsay.key': 'bill 17',
      'hearsay.ran': expect.stringMatching(/^(true|1)$/),
      'hearsay.peer': 'web',
    },
  ],
  ['job bill *', 'internal', { 'hearsay.key': 'bill 17' }],
  ['job report *', 'internal', result('succeeded')],
  ['job mail *', 'internal', { ...result('failed'), 'error.type': 'E_STOCK' }],
  ['job import *', 'internal', result('interrupted')],
  ['job import *', 'internal', result('lost')],
  ['job vote *', 'internal', result('skipped')],
  ['rate limit', 'client', {}],
  [
    'request stock',
    'client',
    { 'error.type': 'HEARSAY_NOT_TAKEN', 'hearsay.error.reason': 'failed' },
  ],
  ['answer stock', 'server', { 'error.type': 'E_STOCK' }],
  ['lock wait taken', 'internal', { 'hearsay.error.reason': 'busy' }],
  ['request (other)', 'client', {}],
]

describe.each(SDKS)('with $name', (sdk) => {
  let played: Awaited<ReturnType<typeof play>>
  beforeAll(async () => {
    played = await play(sdk, sdk.setup)
  }, PLAY_MS)
  const named = (name: string) => played.receiver.named(name)
  const has = (ability: Sdk['lacks'][number]) => !sdk.lacks.includes(ability)
  const parentsOf = (name: string) =>
    named(name).map((span) => played.receiver.parentOf(span)?.name)

  test('nothing is printed', () => expect(played.printed).toEqual([]))

  test.each(Object.entries(TREES))('the scene "%s" has its tree', (scene, lines) => {
    const [top, ...below] = played.receiver.tree(scene)
    expect([top, ...below.map((line) => line.slice(2))]).toEqual([scene, ...lines])
  })

  test("the trace begins with the SDK's span of the web request", () => {
    expect(parentsOf('checkout')).toEqual([expect.stringMatching(/^GET/)])
  })

  test.each(SPANS)('a span "%s" has the kind %s and its attributes', (name, kind, attributes) => {
    expect(named(name).map((span) => ({ kind: span.kind, ...span.attributes }))).toContainEqual(
      expect.objectContaining({ kind, ...attributes }),
    )
  })

  test('only calls of the application have spans, and messages and rate limits only within a span', () => {
    const roots = played.receiver.spans.filter((span) => isOurs(span) && !span.parentSpanId)
    const names = new Set(roots.map(({ name }) => name))
    // Only Sentry ignores the `traceparent` of the caller.
    expect(names.delete('answer headers')).toBe(!has('traceparent'))
    expect([...names].sort()).toEqual([
      'job import *',
      'job mail *',
      'job report *',
      'job vote *',
      'lock hold alone',
      'lock wait alone',
      'request unknown',
    ])
  })

  test('each cron run, and each request, wait and hold outside a span, begins its own trace', () => {
    const names = ['job report *', 'request unknown', 'lock wait alone', 'lock hold alone']
    expect(tracesOf([...names, 'timer of a scheduler'].flatMap(named))).toBe(7)
    expect(parentsOf('write report')).toEqual(['job report *', 'job report *'])
  })

  test('listeners of topics and singletons leave the span of their registration, where the SDK can', () => {
    const parent = has('leaving a span') ? undefined : 'start'
    expect(parentsOf('in a listener')).toEqual([parent, parent])
    expect(parentsOf('in a singleton')).toEqual([parent])
    const traces = tracesOf(['start', 'in a listener', 'in a singleton'].flatMap(named))
    expect(traces).toBe(has('leaving a span') ? 4 : 1)
  })

  test('listeners of events and loops stay in that span', () => {
    expect(['in a listener of events', 'in a loop'].flatMap(parentsOf)).toEqual(
      Array(3).fill('start'),
    )
  })

  test('errors and the storage of the application stay as they are', () => {
    expect(played.seen).toMatchObject({ error: 'HEARSAY_NOT_TAKEN', tenant: 'a' })
  })

  test('a member without tracing receives the context, unless the headers are full', () => {
    const { tenant, ...context } = played.seen.headers
    expect([tenant, played.seen.fullHeaders]).toEqual(['a', ['pad']])
    expect(context).toHaveProperty(has('traceparent') ? 'traceparent' : 'sentry-trace')
  })

  test("the caller's own traceparent wins in any letter case", () => {
    expect(played.seen.ownHeaders).toEqual({ ...OWN_HEADERS, traceparent: OWN_HEADERS.Traceparent })
    const isContinued = named('answer headers').map(({ traceId }) => OWN_IDS.includes(traceId))
    expect(isContinued).toEqual([has('traceparent')])
  })

  test('no payload, answer, header, result or client reaches the back end', () => {
    expect(played.receiver.bodies.filter((body) => body.includes('secret')).map(String)).toEqual([])
  })

  test('the start of a key, and what the SDK keeps of an error, reach the back end', () => {
    const key = `invite ann@example.com ${'x'.repeat(300)}`.slice(0, 255)
    expect(played.receiver.spans.map(({ attributes }) => attributes['hearsay.key'])).toContain(key)
    const text = named('answer stock')[0]?.text ?? ''
    expect(text.includes('sold out')).toBe(has('texts'))
    expect(text.includes('soldOut')).toBe(has('stacks'))
  })

  test('the scope is hearsay, where the SDK exports one', () => {
    expect(named('rate limit')[0]?.text.includes('"hearsay"')).toBe(has('scope'))
  })

  test(
    'in traces that are not sampled, the calls work, and no span is kept',
    async () => {
      const { receiver, printed } = await play(
        sdk,
        sdk.setup.replace('Rate: 1', 'Rate: 0'),
        UNSAMPLED,
      )
      // Datadog leaves the dropping to its agent, by a priority of 0 or less.
      const kept = receiver.spans.filter(
        ({ attributes }) => Number(attributes._sampling_priority_v1 ?? 1) > 0,
      )
      expect([kept.filter(({ traceId }) => !OWN_IDS.includes(traceId)), printed]).toEqual([[], []])
    },
    PLAY_MS,
  )

  test.runIf(sdk.switch)(
    "without the switch, the calls work, and only the application's spans appear",
    async () => {
      const { receiver, printed } = await play(sdk, sdk.setup.replace(sdk.switch ?? '', ''))
      expect(receiver.named('checkout')).toHaveLength(1)
      expect([receiver.spans.filter(isOurs), printed]).toEqual([[], []])
    },
    PLAY_MS,
  )
})
