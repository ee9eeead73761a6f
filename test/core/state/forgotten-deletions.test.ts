// A writer may forget its deletion, and then write the key again. The new slot then says nothing about
// the deleted value, which other members may still hold and send.

import { describe, expect, test } from 'vitest'
import { SHARED_CHANNEL } from '../../../src/core/state/feed-id.ts'
import { NO_STAMP } from '../../../src/core/state/lattices/clock.ts'
import { applyOp, type SlotOp, slotKey } from '../../../src/core/state/lattices/index.ts'
import { encodeRumor } from '../../../src/core/wire/state-messages.ts'
import { type Delta, encodeDelta } from '../../../src/core/wire/state-parts.ts'
import { hearsayMeta } from '../hearsay-meta.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'
import { latticeOf } from './lattices/world.ts'

const PEER = peerAddress(2)

/** The slot that a writer makes at a version, if it holds `joined`. */
function slotOf(name: string, dot: number, op: SlotOp, joined?: Uint8Array): Uint8Array {
  const [actor, stamp] = [{ name, generation: 1 }, NO_STAMP]
  const context = { joined, own: undefined, actor, dot, stamp, wallMs: 0 }
  const applied = applyOp(latticeOf(op.lattice), op, context)
  if (applied.kind !== 'slot') throw new Error(`${op.kind} of ${name} made no slot`)
  return applied.bytes
}

function ordersOf<T>(items: readonly T[]): T[][] {
  if (items.length <= 1) return [[...items]]
  return items.flatMap((first) =>
    ordersOf(items.filter((one) => one !== first)).map((rest) => [first, ...rest]),
  )
}

describe.each([
  {
    write: (value: number): SlotOp => ({
      lattice: 'multi',
      kind: 'set',
      value: Uint8Array.of(value),
    }),
    remove: { lattice: 'multi', kind: 'delete' } as const,
    kind: 'a multi key',
  },
  {
    write: (): SlotOp => ({ lattice: 'element', kind: 'add' }),
    remove: { lattice: 'element', kind: 'remove' } as const,
    kind: 'a set element',
  },
])('$kind that its writer deleted, forgot and wrote again', ({ write, remove }) => {
  const { lattice } = remove
  const rules = latticeOf(lattice)
  const first = slotOf('early', 1, write(1))
  const deletion = slotOf('writer', 1, remove, first)
  const second = slotOf('writer', 2, write(2))
  /** Deletes the second value only, so that the first one shows if it still counts. */
  const last = slotOf('late', 1, remove, second)

  function deltaOf(name: string, above: number, version: number, value: Uint8Array): Delta {
    const key = slotKey({ lattice, map: 'm', key: 'k' })
    const entries = [{ key, version, kind: 'set', value, ttlMs: undefined } as const]
    const range = { gcVersion: 0, whole: false, above, upTo: version, aboveGaps: [] }
    return { name, generation: 1, channel: SHARED_CHANNEL, ...range, entries }
  }

  /** The value that a member reads after it has received these deltas. */
  function readAfter(deltas: readonly Delta[]) {
    const rig = new Rig({ probeIntervalMs: 0 })
    rig.packet(PEER, aliveOf('peer', PEER, { meta: hearsayMeta() }))
    for (const delta of deltas) {
      rig.packet(PEER, { kind: 'user', payload: encodeRumor([encodeDelta(delta)], []) })
    }
    const joined = rig.core.state.slot(lattice, 'm', 'k')?.joined
    return joined && rules.read(joined, 0)
  }

  const others = [
    deltaOf('early', 0, 1, first),
    deltaOf('writer', 1, 2, second),
    deltaOf('late', 0, 1, last),
  ]

  test('has its first value at a member that lacks the deletion', () => {
    expect(readAfter(others)).toEqual(rules.read(first, 0))
  })

  test('lacks its first value, whether the deletion arrives before or after the new write', () => {
    for (const order of ordersOf([...others, deltaOf('writer', 0, 1, deletion)])) {
      expect(readAfter(order)).toBeUndefined()
    }
  })

  test('lacks its first value if that arrives long after the deletion', () => {
    const rig = new Rig({ probeIntervalMs: 0 })
    const deltas = [deltaOf('writer', 0, 1, deletion), deltaOf('early', 0, 1, first)]
    for (const [at, delta] of deltas.entries()) {
      const [node, address] = [`peer${at}`, peerAddress(2 + at)]
      rig.packet(address, aliveOf(node, address, { meta: hearsayMeta() }))
      rig.packet(address, { kind: 'user', payload: encodeRumor([encodeDelta(delta)], []) })
      // A member that is alone needs nobody's agreement to forget.
      rig.packet(address, { kind: 'dead', incarnation: 1, node, from: node })
      rig.run(3_600_000)
    }
    const joined = rig.core.state.slot(lattice, 'm', 'k')?.joined
    expect(joined && rules.read(joined, 0)).toBeUndefined()
  })

  test('lacks its first value if another member sends the new write with the deletion in it', () => {
    for (const order of ordersOf([
      ...others,
      deltaOf('writer', 0, 2, rules.merge(second, deletion)),
    ])) {
      expect(readAfter(order)).toBeUndefined()
    }
  })
})
