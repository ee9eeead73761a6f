// A virtual cluster with tracing, and the recorder of its spans.

import { openTelemetry } from '../../../../src/adapters/otel.ts'
import { type SimNodeOptions, simCluster } from '../../../../src/testing/index.ts'
import { inSpan, Recorder } from './recorder.ts'

export async function traced(options: SimNodeOptions = {}) {
  const sdk = new Recorder()
  const all: SimNodeOptions = { logger: false, tracing: openTelemetry(), ...options }
  const cluster = await simCluster({ nodes: 3, options: all })
  await cluster.run(3000)
  return {
    sdk,
    cluster,
    web: cluster.node('n1'),
    worker: cluster.node('n2'),
    pause: (ms: number) =>
      new Promise<undefined>((done) => cluster.after(ms, () => done(undefined))),
    /** Completes the work within the span `checkout`. */
    checkout: <T>(work: () => PromiseLike<T>) =>
      cluster.complete(inSpan('checkout', async () => await work())),
    async [Symbol.asyncDispose]() {
      await cluster.close()
      sdk[Symbol.dispose]()
    },
  }
}

export const nothing = () => {}

export function soldOut(): never {
  throw Object.assign(new Error('sold out'), { code: 'E_STOCK' })
}
