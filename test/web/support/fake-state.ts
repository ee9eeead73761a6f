// A node that only pretends to hold replicated state, with any number of keys and members.

import { realClock } from '../../../src/host/base/clock.ts'
import type { Node } from '../../../src/index.ts'
import { FakeWorld } from '../../agent/support/fake-world.ts'
import { HOSTILE, nodeAmong } from './fake-cluster.ts'

/** The age of the keys. */
const AGE_MS = 90_000

export interface Held {
  readonly node: Node
  readonly world: FakeWorld
}

/** The node `ann` without any state. */
export async function emptyNode(): Promise<Held> {
  const world = new FakeWorld()
  return { world, node: await world.createNode({ name: 'ann' }) }
}

/**
 * The node `ann` among others, with so many keys in the map `prices`. Some names and values are hostile,
 * and some members lag behind.
 */
export async function nodeHolding(keys: number, others: number): Promise<Held> {
  const world = new FakeWorld()
  world.nowMs = Math.floor(realClock().now()) - AGE_MS
  const node = await nodeAmong(others, world)
  const { state } = node
  const put = (map: string, key: string, value: string) => {
    const bytes = new TextEncoder().encode(value)
    const op = { lattice: 'register', kind: 'set', value: bytes, endsMs: undefined } as const
    world.state.perform('web-1', { kind: 'state-put', map, key, op: { ...op, lease: false } })
  }
  for (let i = 0; i < keys; i++) put('prices', `item-${String(i).padStart(5, '0')}`, `${i} EUR`)
  put('flags', 'sale', 'true')
  put('flags', HOSTILE, HOSTILE)
  put('flags', 'note', '{"by":"ops","text":"a longer text that says why the sale was ended early"}')
  await state.counter('visits').add(3)
  await state.set('blocked').add('10.0.0.9')
  await state.own.set('role', 'search')
  const lagging = Math.ceil(others / 2)
  world.state.laggards = Array.from({ length: lagging }, (_, i) => {
    return { name: `web-${i + 2}`, writes: lagging - i }
  })
  world.state.waitingFor = ['web-5']
  world.state.figures = { keys: keys + 6, bytes: 40 * (keys + 6), tombstones: 12 }
  return { node, world }
}
