// Gives a check access to the virtual processes of a build, before their nodes start.

import type { Node } from 'hearsay'
import type { ManualClock, SimNodeOptions } from 'hearsay/testing'
import type { Transport } from '#internal/node'
import { type Edit, type Library, loadLibrary } from '../releases/library.ts'

type Clock = Pick<ManualClock, 'alarm' | 'now' | 'soon' | 'wallOffset'>
export type TransportInput = Parameters<Parameters<Transport['listen']>[0]>[0]

export interface VirtualProcess {
  readonly name: string
  readonly agenda: { readonly nowMs: number; at(atMs: number, run: () => void): void }
  /** Runs a callback at once, unless the process has crashed. */
  readonly loop: { enqueue(phase: 'sockets', run: () => void): void }
  readonly clock: Clock
  readonly transport: Transport & { receive(input: TransportInput): void }
}

const OPTION = 'hearsay.onProcess'
const HOOK: Edit = {
  file: 'testing/index.js',
  from: 'const core = new Core(',
  to: `own[Symbol.for('${OPTION}')]?.({ ...process, name, agenda: this.#parts.time.agenda })
  const core = new Core(`,
}

/** Each callback is a virtual moment here. Its promises need no whole iteration of the real event loop. */
const QUICK_TURNS: Edit = {
  file: 'testing/index.js',
  from: 'schedule(resolve)',
  to: 'process.nextTick(resolve)',
}

export function loadWithProcesses(): Promise<Library> {
  return loadLibrary('today', [HOOK, QUICK_TURNS])
}

/** Options for nodes whose clocks are unrelated, as those of real hosts can be. */
export function processOptions(
  random: () => number,
  onProcess?: (process: VirtualProcess) => void,
): SimNodeOptions {
  const hook = (process: VirtualProcess) => {
    shiftClock(process.clock, Math.floor(random() * 3_600_000))
    onProcess?.(process)
  }
  return { logger: false, [Symbol.for(OPTION)]: hook }
}

/** The names of the voters, as `hearsay doctor` reads them. */
export function votersOf(node: Node): readonly string[] {
  return Reflect.get(node, Symbol.for('hearsay.activity')).council().seats
}

/** Moves the monotonic clock, and leaves the wall clock as it is. */
function shiftClock(clock: Clock, offsetMs: number): void {
  const { alarm, now } = clock
  clock.now = () => now() + offsetMs
  clock.wallOffset = () => -offsetMs
  clock.alarm = (ring) => {
    const { clear, set } = alarm(ring)
    return { clear, set: (atMs) => set(atMs - offsetMs) }
  }
}
