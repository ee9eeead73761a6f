// Checks that what follows a write sees it, with default options: the receiver of a later message, the next holder of a
// lock, an update, and a delete on another member. Some values are large, since members fetch those after the message.

import type { Node } from 'hearsay'
import type { Random } from 'hearsay/core'
import { pick } from '../plan.ts'
import { areWorkers, type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { maySplit } from './council.ts'

/** A message other than a request waits this long for writes, and its warning is repeated each minute. */
const STALE_MS = 10_000
const WARNING_MS = 60_000
const WAIT_MS = 15_000
const NAME = 'causality'
const ROUTES = ['request', 'send', 'publish', 'publish without receipts', 'broadcast'] as const

const numbers = ({ state }: Node) => state.map<string>(NAME)
const numberAt = (node: Node, key: string) => Number.parseInt(numbers(node).get(key) ?? '-1', 10)
const padded = (number: number) => `${number}`.padEnd(number % 2 === 0 ? 1500 : 0)
const lists = ({ state }: Node) => state.map<readonly number[]>(`${NAME} lists`)
const topicOf = (node: Node, receipts: boolean) => node.topic(`${NAME} ${receipts}`, { receipts })

const KINDS = [
  {
    write: (node: Node, key: string) => node.state.set(NAME).add(key),
    remove: (node: Node, key: string) => node.state.set(NAME).remove(key),
    has: (node: Node, key: string) => node.state.set(NAME).has(key),
  },
  {
    write: (node: Node, key: string) => node.state.multi(NAME).set(key, padded(0)),
    remove: (node: Node, key: string) => node.state.multi(NAME).delete(key),
    has: (node: Node, key: string) => node.state.multi(NAME).get(key).length > 0,
  },
  {
    write: (node: Node, key: string) => numbers(node).set(key, padded(0)),
    remove: (node: Node, key: string) => numbers(node).delete(key),
    has: (node: Node, key: string) => numbers(node).has(key),
  },
]

/** A read that had to show the write of a call. */
interface Read {
  readonly write: Call<unknown>
  readonly reader: Run
  readonly atMs: number
  readonly isFresh: boolean
}

/** One of the four promises. `act` lets two members meet. */
interface Part {
  start?(run: Run): void
  act(run: Run, other: Run): void
  /** `reader` has lived to the end. */
  check(reader: Node | undefined): void
}

export const causality: MakeWorkload = (world, random) => {
  const telling = messages(world, random)
  const others = [sections(world), updates(world), deletes(world, random)]
  return {
    start: (run) => telling.start?.(run),
    act(run) {
      const other = pick(random, world.callers)
      if (run.readyMs === NEVER || other.readyMs === NEVER || areWorkers(run, other)) return
      pick(random, [telling, telling, ...others]).act(run, other)
    },
    check() {
      const reader = world.callers.find(({ readyMs }) => readyMs < NEVER)?.node
      for (const part of [telling, ...others]) part.check(reader)
    },
  }
}

const callOf = (world: World, id: number) => world.calls[id] as Call<unknown>

function messages(world: World, random: Random): Part {
  const reads: Read[] = []
  return {
    start(reader) {
      const { node } = reader
      const hear = ({ text }: { readonly text: string }) => {
        const write = callOf(world, Number(text))
        if (reader.readyMs === NEVER || reader.stopMs < NEVER) return ''
        const isFresh = numberAt(node, write.run.id) >= write.id
        reads.push({ write, reader, atMs: world.nowMs, isFresh })
        return ''
      }
      node.onRequest(NAME, hear)
      node.channel(NAME).on(hear)
      node.on('user', (event) => void (event.name === NAME && hear(event)))
      for (const receipts of [true, false])
        topicOf(node, receipts)
          .subscribe(hear)
          .catch(() => {})
    },
    act(run, to) {
      const route = pick(random, ROUTES)
      const { node } = run
      world.call(run, `write before a ${route}`, async (id) => {
        await numbers(node).set(run.id, padded(id))
        if (route === 'request') await node.request(to.name, NAME, `${id}`)
        else if (route === 'send') await node.channel(NAME).send(to.name, `${id}`)
        else if (route === 'broadcast') await node.broadcast(NAME, `${id}`)
        else await topicOf(node, route === 'publish').publish(`${id}`)
      })
    },
    check() {
      for (const read of reads) checkRead(world, 'receiver sees the write', read)
    },
  }
}

function sections(world: World): Part {
  const reads: Read[] = []
  /** The last resolved write of a section. */
  let last: { readonly write: Call<unknown>; readonly number: number } | undefined
  async function section(reader: Run, id: number, signal: AbortSignal): Promise<void> {
    const number = numberAt(reader.node, 'locked') + 1
    if (last !== undefined)
      reads.push({ write: last.write, reader, atMs: world.nowMs, isFresh: number > last.number })
    const { acked } = await numbers(reader.node).set('locked', padded(number))
    if (acked > 1 && !signal.aborted) last = { write: callOf(world, id), number }
    if (id % 3 === 0) await world.sleep(reader, 200)
  }
  return {
    act(...runs) {
      for (const run of runs)
        world.call(run, 'lock around a write', (id) =>
          run.node.lock(NAME, ({ signal }) => section(run, id, signal), { timeoutMs: WAIT_MS }),
        )
    },
    check() {
      if (world.plan.splitBrain !== undefined) return
      for (const read of reads)
        if (!maySplit(world, undefined, read.write.atMs, read.atMs))
          checkRead(world, 'next holder sees the write', read)
    },
  }
}

function updates(world: World): Part {
  const calls: Call<{ readonly acked: number }>[] = []
  const append = ({ node }: Run, id: number) =>
    lists(node).update('ids', (ids = []) => [...ids, id], { timeoutMs: WAIT_MS })
  return {
    act(...runs) {
      for (const run of runs) calls.push(world.call(run, 'update', (id) => append(run, id)))
    },
    check(reader) {
      if (reader === undefined || world.plan.splitBrain !== undefined) return
      const kept = new Set(lists(reader).get('ids'))
      for (const call of calls) {
        if (call.value === undefined || mayEnd(world, call)) continue
        if (maySplit(world, undefined, call.atMs, world.nowMs)) continue
        world.checkThat('update is kept', 'delivery', call, kept.has(call.id), 'is lost')
      }
    },
  }
}

function deletes(world: World, random: Random): Part {
  const all: { write: Call<unknown>; call: Call<unknown>; has: (typeof KINDS)[0]['has'] }[] = []
  return {
    act(run, other) {
      const { write, remove, has } = pick(random, KINDS)
      world.call(run, 'write before a delete', async (id) => {
        await write(run.node, `${id}`)
        if (!world.callers.includes(other)) return
        const call = world.call(other, 'delete', () => remove(other.node, `${id}`))
        all.push({ write: callOf(world, id), call, has })
      })
    },
    check(reader) {
      // A delete asks only 16 members.
      if (reader === undefined || world.runs.length > 17) return
      for (const { write, call, has } of all) {
        // Members behind a fault may be the only ones with the write.
        if (call.value === undefined || !world.isHealthy(write.atMs, call.settledMs)) continue
        if (mayBeLost(world, call, world.nowMs)) continue
        world.checkThat('delete wins', 'order', call, !has(reader, `${write.id}`), 'leaves the key')
      }
    },
  }
}

function checkRead(
  world: World,
  check: 'receiver sees the write' | 'next holder sees the write',
  { write, reader, atMs, isFresh }: Read,
): void {
  const hasWaited = !write.what.endsWith('request') && !world.isHealthy(write.atMs - STALE_MS, atMs)
  if (
    mayBeLost(world, write, atMs) ||
    (hasWaited && hasWarned(world, reader, atMs - WARNING_MS, atMs))
  )
    return
  const text = `is missing at ${reader.id} at ${Math.round(atMs)} ms`
  world.checkThat(check, 'order', write, isFresh, text)
}

/** Whether a write may be missing at the end. That of a member that was alone ends with it. */
export function mayEnd(world: World, call: Call<unknown>): boolean {
  const wasAlone = Object(call.value).acked === 1
  return (wasAlone && call.run.stopMs < NEVER) || mayBeLost(world, call, world.nowMs)
}

/** A write is at two members, so it survives one kill, or one leave that an outage keeps from passing it on. A wrong clock lets members refuse it. */
function mayBeLost(world: World, { atMs }: Call<unknown>, untilMs: number): boolean {
  const killed = world.runs.filter(
    ({ isKilled, stopMs, endMs }) =>
      stopMs >= atMs && stopMs <= untilMs && (isKilled || !world.isHealthy(stopMs, endMs)),
  )
  return killed.length > 1 || world.hasWrongClock(0, untilMs)
}

function hasWarned(world: World, { name }: Run, fromMs: number, toMs: number): boolean {
  return world.log.warnings.some(
    (line) =>
      line.name === name &&
      line.atMs >= fromMs &&
      line.atMs <= toMs &&
      line.text.startsWith('earlier writes'),
  )
}
