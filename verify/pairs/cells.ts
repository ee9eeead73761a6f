// The cells of the sweep. A cell is one change, one fault, the moment of that fault, a size, a number of keys, and a seed.

import { Random } from 'hearsay/core'
import { CHANGES } from './changes.ts'
import { FAULTS } from './faults.ts'

export interface Cell {
  readonly change: keyof typeof CHANGES
  readonly fault: keyof typeof FAULTS
  /** When the fault strikes, counted from the change. */
  readonly atMs: number
  /** The members before the change. */
  readonly size: number
  readonly keys: number
  /** Chooses the victim, the lease, the callers and the delays. */
  readonly seed: number
}

/** Before the change, with it, amid its first messages, while its news spreads, and just after that. */
const MOMENTS_MS = [-1500, 0, 2, 700, 2050]
const SIZES = [2, 3, 4, 5, 6, 7, 8, 9]
/** Gives a pair small and large sizes even at a low depth. */
const SIZE_STEP = 4

export const CHANGE_NAMES = Object.keys(CHANGES) as Cell['change'][]
export const FAULT_NAMES = Object.keys(FAULTS) as Cell['fault'][]

/** Every sweep has these: new seats, two broken paths, votes behind a backlog, a tie, a late copy of a lease, and a leave that one member cannot see. Few other cells meet them. */
export const HARD_CELLS: readonly Cell[] = [
  { change: 'scale-up', fault: 'block', atMs: 0, size: 3, keys: 200, seed: 1 },
  { change: 'join', fault: 'two-paths', atMs: 0, size: 4, keys: 200, seed: 1 },
  { change: 'leave', fault: 'backlog', atMs: 700, size: 3, keys: 200, seed: 1 },
  { change: 'leave', fault: 'refused-tcp', atMs: 700, size: 3, keys: 25, seed: 1 },
  { change: 'replace-lost', fault: 'block', atMs: 4, size: 3, keys: 50, seed: 3 },
  { change: 'scale-down', fault: 'one-path', atMs: -1500, size: 3, keys: 40, seed: 1 },
]

/** With fewer, a wave would have no free key. */
export const KEYS_MIN = 20
const DEPTH_MAX = 45

/** Makes `depth` cells for each pair of a change and a fault. Five cover each moment, nine each size, and 45 all their combinations. */
export function cellsOf(depth: number, keys: number, seed: number): readonly Cell[] {
  const random = new Random(seed)
  return CHANGE_NAMES.flatMap((change) =>
    FAULT_NAMES.flatMap((fault) => {
      const sizes = [...SIZES, CHANGES[change].wideSize]
      const first = random.below(DEPTH_MAX)
      return Array.from({ length: Math.min(depth, DEPTH_MAX) }, (_, at) => ({
        change,
        fault,
        atMs: MOMENTS_MS[(first + at) % MOMENTS_MS.length] as number,
        size: sizes[((first + at) * SIZE_STEP) % sizes.length] as number,
        keys,
        seed,
      }))
    }),
  )
}

export function nameOf({ change, fault, atMs, size, keys, seed }: Cell): string {
  return [change, fault, atMs, size, keys, seed].join('/')
}

/** Reads what `nameOf` has written, also with another moment or size. */
export function cellNamed(name: string): Cell | undefined {
  const [, changeName, faultName, ...numbers] =
    /^(.+)\/(.+)\/(-?\d+)\/(\d+)\/(\d+)\/(\d+)$/.exec(name) ?? []
  const change = CHANGE_NAMES.find((one) => one === changeName)
  const fault = FAULT_NAMES.find((one) => one === faultName)
  const [atMs = 0, size = 0, keys = 0, seed = 0] = numbers.map(Number)
  if (change === undefined || fault === undefined) return undefined
  const isPlayable = atMs >= -2000 && atMs <= 10_000 && size >= 2 && size <= 100 && keys >= KEYS_MIN
  return isPlayable ? { change, fault, atMs, size, keys, seed } : undefined
}
