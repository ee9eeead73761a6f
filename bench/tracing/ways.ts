// Two nodes and their calls, either plain or wrapped in spans by hand.

import { context, propagation, SpanKind, trace } from '@opentelemetry/api'
import type { createNode, MessageOptions, NodeOptions, TypedMessage } from 'hearsay'

export interface Way {
  readonly name: string
  readonly create: typeof createNode
  readonly options?: NodeOptions
  readonly isByHand?: boolean
}

export type Call = 'request' | 'publish'

export interface Pair {
  /** Makes so many calls at once, and resolves when the other node has handled them. */
  readonly batch: (call: Call, size: number) => Promise<unknown>
  readonly close: () => Promise<unknown>
}

const tracer = trace.getTracer('shop')
const ORDER = { item: 'tea' }

export async function pairOf({ create, options, isByHand }: Way): Promise<Pair> {
  const start = (name: string) =>
    create({ name, label: 'bench-tracing', bind: '127.0.0.1:0', logger: false, ...options })
  const [web, worker] = [await start('web'), await start('worker')]
  await web.join(worker.address)
  const awaited = { count: 0, resolve: () => {} }
  const hear = () => {
    if (--awaited.count === 0) awaited.resolve()
    return 3
  }
  worker.onRequest('price', isByHand ? receiving('answer price', SpanKind.SERVER, hear) : hear)
  await worker
    .topic('orders')
    .subscribe(isByHand ? receiving('process orders', SpanKind.CONSUMER, hear) : hear)
  const topic = web.topic('orders', { receipts: false })
  const plain = {
    request: (given?: MessageOptions) => web.request('worker', 'price', ORDER, given),
    publish: (given?: MessageOptions) => topic.publish(ORDER, given),
  }
  const byHand = {
    request: sending('ask price', SpanKind.CLIENT, plain.request),
    publish: sending('publish orders', SpanKind.PRODUCER, plain.publish),
  }
  const calls = isByHand ? byHand : plain
  return {
    batch(call, count) {
      const heard = new Promise<void>((resolve) => Object.assign(awaited, { count, resolve }))
      return Promise.all([heard, ...Array.from({ length: count }, () => calls[call]())])
    },
    close: () => Promise.all([web.close(), worker.close()]),
  }
}

/** The least that a wrapper by hand does: a span without attributes or errors, and the context in the headers. */
function sending(name: string, kind: SpanKind, send: (given: MessageOptions) => Promise<unknown>) {
  return () =>
    tracer.startActiveSpan(name, { kind }, (span) => {
      const options = { headers: {} }
      propagation.inject(context.active(), options.headers)
      return send(options).finally(() => span.end())
    })
}

function receiving(name: string, kind: SpanKind, work: () => number) {
  return ({ headers }: TypedMessage<unknown>) => {
    const parent = propagation.extract(context.active(), headers)
    return tracer.startActiveSpan(name, { kind }, parent, async (span) => {
      try {
        return work()
      } finally {
        span.end()
      }
    })
  }
}
