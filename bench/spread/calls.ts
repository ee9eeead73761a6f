// The calls that `npm run bench spread` measures. Those that open more connections come later,
// because connections stay open.

import type { Node } from 'hearsay'

type Stop = () => void

export interface Call {
  readonly name: string
  /** The most members that listen; by default all but the source. */
  readonly receiversMax?: number
  /** Sizes of the payload, and calls a second. Without a rate, there is one call. */
  readonly loads: readonly { readonly bytes: number; readonly perSecond?: number }[]
  listen(
    node: Node,
    listener: (message: { readonly payload: Uint8Array }) => void,
  ): Stop | Promise<Stop>
  send(source: Node, payload: Uint8Array): PromiseLike<unknown>
}

const SMALL = { bytes: 100 }
const LARGE = { bytes: 256 * 1024 }
const NAME = 'bench'

const answer: Call['listen'] = (node, listener) =>
  node.onRequest(NAME, (request) => {
    listener(request)
    return 'ok'
  })

export const calls: readonly Call[] = [
  {
    name: 'request',
    receiversMax: 1,
    loads: [SMALL],
    listen: answer,
    send: (source, payload) => source.request('n2', NAME, payload),
  },
  {
    name: 'broadcast',
    loads: [SMALL, { perSecond: 100, ...SMALL }, { perSecond: 1000, ...SMALL }, LARGE],
    listen: (node, listener) => node.on('user', listener),
    send: (source, payload) => source.broadcast(NAME, payload),
  },
  {
    name: 'publish without receipts',
    loads: [SMALL, { perSecond: 1000, ...SMALL }, LARGE],
    listen: (node, listener) => node.topic(NAME, { receipts: false }).subscribe(listener),
    send: (source, payload) => source.topic(NAME, { receipts: false }).publish(payload),
  },
  {
    name: 'state.own.set',
    loads: [SMALL],
    listen(node, listener) {
      const abort = new AbortController()
      void watch(node, abort.signal, listener)
      return () => abort.abort()
    },
    send: (source, payload) => source.state.own.set(NAME, payload),
  },
  {
    name: 'sendAll',
    loads: [SMALL, LARGE],
    listen: (node, listener) => node.channel(NAME).on(listener),
    send: (source, payload) => source.channel(NAME).sendAll(payload),
  },
  {
    name: 'query',
    loads: [SMALL],
    listen: answer,
    send: (source, payload) => source.query(NAME, payload),
  },
  {
    name: 'publish',
    receiversMax: 99,
    loads: [SMALL, LARGE],
    listen: (node, listener) => node.topic(NAME).subscribe(listener),
    send: (source, payload) => source.topic(NAME).publish(payload),
  },
]

async function watch(node: Node, signal: AbortSignal, listener: Parameters<Call['listen']>[1]) {
  for await (const change of node.state.watch({ signal })) {
    if (change.kind === 'set') listener({ payload: change.value })
  }
}
