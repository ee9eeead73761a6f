// Checks that what follows a write sees it, with default options: the receiver of a later message, the next holder of a
// lock, an update, and a delete on another member. Some values are large, since members fetch those after the message.

import type { Node } from 'hearsay'
import { pick } from '../plan.ts'
import { areWorkers, type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'

/** A message waits this long for writes, and its warning is repeated each minute. */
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

export const causality: MakeWorkload = (world, random) => {
  const messages: Read[] = []
  const sections: Read[] = []
  const updates: Call<{ readonly acked: number }>[] = []
  const deletes: { write: Call<unknown>; call: Call<unknown>; has: (node: Node) => boolean }[] = []
  /** The resolved write of a section with the highest number. */
  let last: { readonly write: Call<unknown>; readonly number: number } | undefined

  function tell(run: Run, to: Run): void {
    const route = pick(random, ROUTES)
    const { node } = run
    world.call(run, `write before a ${route}`, async (id) => {
      await numbers(node).set(run.id, padded(id))
      if (route === 'request') await node.request(to.name, NAME, `${id}`)
      else if (route === 'send') await node.channel(NAME).send(to.name, `${id}`)
      else if (route === 'broadcast') await node.broadcast(NAME, `${id}`)
      else await topicOf(node, route === 'publish').publish(`${id}`)
    })
  }

  function raise(run: Run): void {
    const section = async (id: number, signal: AbortSignal) => {
      const number = numberAt(run.node, 'locked') + 1
      const read = { reader: run, atMs: world.nowMs }
      if (last !== undefined) sections.push({ ...read, ...last, isFresh: number > last.number })
      const { acked } = await numbers(run.node).set('locked', padded(number))
      if (acked > 1 && !signal.aborted) last = { write: world.calls[id] as Call<unknown>, number }
      await world.sleep(run, id % 3 === 0 ? 200 : 0)
    }
    world.call(run, 'lock around a write', (id) =>
      run.node.lock(NAME, ({ signal }) => section(id, signal), { timeoutMs: WAIT_MS }),
    )
  }

  function writeAndDelete(run: Run, other: Run): void {
    const { write, remove, has } = pick(random, KINDS)
    world.call(run, 'write before a delete', async (id) => {
      await write(run.node, `${id}`)
      if (!world.callers.includes(other)) return
      const call = world.call(other, 'delete', () => remove(other.node, `${id}`))
      deletes.push({
        write: world.calls[id] as Call<unknown>,
        call,
        has: (node) => has(node, `${id}`),
      })
    })
  }

  return {
    start(reader) {
      const { node } = reader
      const hear = ({ text }: { readonly text: string }) => {
        const write = world.calls[Number(text)] as Call<unknown>
        if (reader.readyMs === NEVER || reader.stopMs < NEVER) return ''
        const isFresh = numberAt(node, write.run.id) >= write.id
        messages.push({ write, reader, atMs: world.nowMs, isFresh })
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
    act(run) {
      const other = pick(random, world.callers)
      if (run.readyMs === NEVER || other.readyMs === NEVER || areWorkers(run, other)) return
      const append = (one: Run) => (id: number) =>
        lists(one.node).update('ids', (ids = []) => [...ids, id], { timeoutMs: WAIT_MS })
      pick(random, [
        () => tell(run, other),
        () => tell(run, other),
        () => [raise(run), raise(other)],
        () => [run, other].map((one) => updates.push(world.call(one, 'update', append(one)))),
        () => writeAndDelete(run, other),
      ])()
    },
    check() {
      for (const read of messages) checkRead(world, 'receiver sees the write', read)
      const hasOneHolder = world.plan.splitBrain === undefined
      for (const read of hasOneHolder ? sections : [])
        checkRead(world, 'next holder sees the write', read)
      const reader = world.callers.find(({ readyMs }) => readyMs < NEVER)?.node
      if (reader === undefined) return
      const kept = new Set(lists(reader).get('ids'))
      for (const call of hasOneHolder ? updates : []) {
        if ((call.value?.acked ?? 0) < 2 || mayBeLost(world, call, world.nowMs)) continue
        if (world.runs.some((run) => hasWarned(world, run, call.atMs, world.nowMs))) continue
        world.checkThat('update is kept', 'delivery', call, kept.has(call.id), 'is lost')
      }
      for (const { write, call, has } of deletes) {
        if (call.value === undefined || mayBeLost(world, call, world.nowMs)) continue
        // Members behind a fault may be the only ones with the write, and a delete asks only 16.
        if (!world.isHealthy(write.atMs, call.settledMs) || world.runs.length > 17) continue
        world.checkThat('delete wins', 'order', call, !has(reader), 'leaves the key')
      }
    },
  }
}

function checkRead(
  world: World,
  check: 'receiver sees the write' | 'next holder sees the write',
  { write, reader, atMs, isFresh }: Read,
): void {
  const hasWaited = !world.isHealthy(write.atMs - STALE_MS, atMs)
  if (
    mayBeLost(world, write, atMs) ||
    (hasWaited && hasWarned(world, reader, atMs - WARNING_MS, atMs))
  )
    return
  const text = `is missing at ${reader.id} at ${Math.round(atMs)} ms`
  world.checkThat(check, 'order', write, isFresh, text)
}

/** A write is at two members, so it survives one kill. A wrong clock lets members refuse it. */
function mayBeLost(world: World, { atMs }: Call<unknown>, untilMs: number): boolean {
  const killed = world.runs.filter(
    ({ isKilled, stopMs }) => isKilled && stopMs >= atMs && stopMs <= untilMs,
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
