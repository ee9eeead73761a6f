// Counts the work of virtual nodes: their timers, wake-ups and appends, and the promises and arrays of this process.

import { promiseHooks } from 'node:v8'
import type { Clock, Node, NodeParts } from '../../src/host/index.ts'

const own = { timers: 0, wakeUps: 0, promises: 0, appends: 0 }
export type Work = Record<keyof typeof own | 'messages', number>

const turns = new WeakSet<Promise<unknown>>()
let isInTurn = false

/** The work so far. A message is a datagram, or a message of a link. */
export function workOf(nodes: readonly Node[]): Work {
  const sent = nodes
    .map((node) => node.metrics())
    .map((counts) => (counts.packets_sent_total ?? 0) + (counts.link_messages_sent_total ?? 0))
  return { messages: sent.reduce((sum, count) => sum + count), ...own }
}

/** Gives a virtual node a default folder, and counts what it asks of that and of its clock. */
export function metered(parts: NodeParts): NodeParts {
  const { clock, transport } = parts
  let awakeMs = 0
  const wake = () => {
    if (clock.now() > awakeMs) own.wakeUps++
    awakeMs = clock.now()
  }
  const alarm: Clock['alarm'] = (ring) => {
    const given = clock.alarm(() => {
      wake()
      ring()
    })
    const set = (atMs: number) => {
      if (atMs < Number.POSITIVE_INFINITY) own.timers++
      given.set(atMs)
    }
    return { set, clear: given.clear }
  }
  const listen = transport.listen.bind(transport)
  transport.listen = (listener) =>
    listen((input) => {
      wake()
      listener(input)
    })
  const run = () => {
    own.appends++
    return new Promise<void>((resolve) => clock.soon(resolve))
  }
  const disk = { run, close: async () => {} }
  const opened = {
    disk,
    path: 'folder',
    durability: 'async',
    found: [],
  } satisfies NodeParts['opened']
  return { ...parts, clock: { ...clock, alarm }, opened }
}

/** Counts promises until the returned function is called. */
export function countPromises(): () => void {
  const stop = promiseHooks.onInit((_, parent) => {
    if (!isInTurn && !turns.has(parent)) own.promises++
  })
  return () => stop()
}

/** The bytes of the byte arrays that are made or copied during some work. */
export async function countArrayBytes(work: () => Promise<void>): Promise<number> {
  let bytes = 0
  const real = Uint8Array
  const { slice } = real.prototype
  const construct = (_: unknown, args: unknown[]) => {
    const array: Uint8Array = Reflect.construct(real, args)
    if (!(args[0] instanceof ArrayBuffer)) bytes += array.length
    return array
  }
  globalThis.Uint8Array = new Proxy<typeof real>(real, { construct })
  real.prototype.slice = function (this: Uint8Array, from, to) {
    const copy = slice.call(this, from, to)
    bytes += copy.length
    return copy
  }
  try {
    await work()
    return bytes
  } finally {
    globalThis.Uint8Array = real
    Reflect.deleteProperty(real.prototype, 'slice')
  }
}

/** Leaves out the promises by which virtual time itself waits. */
export function uncounted(turn: () => Promise<void>): Promise<void> {
  isInTurn = true
  const promise = turn()
  isInTurn = false
  turns.add(promise)
  return promise
}
