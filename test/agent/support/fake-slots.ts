// The shared values of a fake cluster, with one slot per key that all members hold at once.
// Replaces the core behind `node.state`.

import type {
  Command,
  Notice,
  SharedItem,
  SlotView,
  SpaceView,
  StateReads,
} from '../../../src/core/index.ts'
import { applyOp, Lattices, type SlotPlace } from '../../../src/core/state/lattices/index.ts'
import type { LatticeKind } from '../../../src/core/state/lattices/lattice.ts'
import { HearsayError } from '../../../src/index.ts'

type Put = Extract<Command, { kind: 'state-put' }>
type SharedNotice = Extract<Notice, { kind: 'shared' }>

interface Held {
  readonly lattice: LatticeKind
  readonly map: string
  readonly key: string
  readonly bytes: Uint8Array
  /** The member that wrote last. */
  readonly node: string
}

export class FakeSlots implements Pick<StateReads, 'slot' | 'slots' | 'map' | 'keys' | 'spaces'> {
  readonly #lattices = new Lattices()
  readonly #heldByPlace = new Map<string, Held>()
  readonly #nowMs: () => number
  #count = 0

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  readonly slot = (lattice: LatticeKind, map: string, key: string): SharedItem | undefined => {
    const held = this.#heldByPlace.get(placeOf(lattice, map, key))
    if (held === undefined) return undefined
    const value = this.#lattices.of(lattice, map).read(held.bytes, this.#nowMs())
    return value && { key, value, joined: held.bytes, slots: 1 }
  }

  readonly map = (lattice: LatticeKind, map: string, prefix: string): readonly SharedItem[] =>
    [...this.#heldByPlace.values()]
      .filter((one) => one.lattice === lattice && one.map === map && one.key.startsWith(prefix))
      .flatMap(({ key }) => this.slot(lattice, map, key) ?? [])

  readonly keys: StateReads['keys'] = (...given) => this.map(...given).map(({ key }) => key)

  readonly spaces = (): readonly SpaceView[] => {
    const held = [...this.#heldByPlace.values()]
    const groups = Map.groupBy(held, ({ lattice, map }) => placeOf(lattice, map, ''))
    return [...groups.values()].flatMap((group) => {
      const items = group.flatMap(({ lattice, map, key }) => this.slot(lattice, map, key) ?? [])
      const sizeBytes = items.reduce((sum, { key, joined }) => sum + key.length + joined.length, 0)
      const [first] = group
      if (first === undefined || items.length === 0) return []
      return [{ lattice: first.lattice, map: first.map, keys: items.length, sizeBytes }]
    })
  }

  /** One slot that a member has not acknowledged. */
  readonly slots = ({ lattice, map, key }: SlotPlace): readonly SlotView[] => {
    const held = this.#heldByPlace.get(placeOf(lattice, map, key))
    if (held === undefined) return []
    const value = this.slot(lattice, map, key)?.value
    const { node, bytes } = held
    const fixed = { generation: 1, version: 7, isOurs: true, coveredBy: [] }
    const lacking = { behind: ['cat'] }
    return [{ node, ...fixed, ...lacking, sizeBytes: bytes.length, value, hidden: undefined }]
  }

  /** Writes as a member; returns the change that the others receive. */
  put(name: string, { map, key, op }: Put): SharedNotice {
    this.#count += 1
    const { lattice } = op
    const place = placeOf(lattice, map, key)
    const own = this.#heldByPlace.get(place)?.bytes
    const wallMs = this.#nowMs()
    const applied = applyOp(this.#lattices.of(lattice, map), op, {
      joined: own,
      own,
      actor: { name, generation: 1 },
      dot: this.#count,
      stamp: { ms: wallMs, counter: this.#count },
    })
    if (applied.kind === 'too-large') throw new HearsayError('HEARSAY_TOO_LARGE', 'too large')
    if (applied.kind !== 'slot') return { kind: 'shared', changes: [] }
    const joined = applied.bytes
    this.#heldByPlace.set(place, { lattice, map, key, bytes: joined, node: name })
    const kind = this.slot(lattice, map, key) === undefined ? 'delete' : 'set'
    return { kind: 'shared', changes: [{ kind, lattice, map, key, joined }] }
  }
}

function placeOf(lattice: LatticeKind, map: string, key: string): string {
  return `${lattice}\n${map}\n${key}`
}
