// One process of `presence.ts`. Its arguments are the addresses to join.

import { randomUUID } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { createNode, type Tracked } from 'hearsay'
import { holdApplicationHeap } from './support/application-heap.ts'
import { KEYRING } from './support/key.ts'

/** Adds or removes `change` users, and waits until the room has `size`. */
export interface Step {
  readonly change: number
  readonly size: number
  readonly apartMs?: number
}

export type Result = Readonly<Record<'cpuUs' | 'tookMs' | 'heapMiB', number>>

holdApplicationHeap()
const join = process.argv.slice(2)
const node = await createNode({
  name: `n${join.length}`,
  bind: '127.0.0.1:0',
  keyring: KEYRING,
  join,
})
const room = node.presence('lobby')
const tracked: Tracked[] = []
const changes = new EventEmitter()
room.onChange(() => changes.emit('change'))

async function perform({ change, size, apartMs }: Step): Promise<Result> {
  const [before, startMs] = [process.cpuUsage(), performance.now()]
  for (let left = Math.abs(change); left > 0; left--) {
    if (change < 0) tracked.pop()?.untrack()
    else tracked.push(room.track(randomUUID(), { status: 'online' }))
    if (apartMs !== undefined) await sleep(apartMs)
  }
  while (room.size !== size) await once(changes, 'change')
  const [{ user, system }, tookMs] = [process.cpuUsage(before), performance.now() - startMs]
  // Only the first step reports the heap.
  if (change === tracked.length) globalThis.gc?.()
  return { cpuUs: user + system, tookMs, heapMiB: heapMiB() - emptyMiB }
}

function heapMiB(): number {
  return process.memoryUsage().heapUsed / 2 ** 20
}

process.on('disconnect', () => process.exit())
process.on('message', async (step: Step) => process.send?.(await perform(step)))
await node.ready()
globalThis.gc?.()
const emptyMiB = heapMiB()
process.send?.(node.address)
