// The processes of an application in three places. A test replaces them one by one, and judges their journals.

import { expect, vi } from 'vitest'
import { loopback } from '../place.ts'
import { temporaryFolder } from '../program.ts'
import { until } from '../waiting.ts'
import { Process, WAIT_MS } from './process.ts'

export const PLACES = [0, 1, 2]
const KEY = Buffer.alloc(32, 7).toString('base64')

/** What a process has done and seen in its life. */
export interface Life {
  readonly name: string
  readonly place: number
  readonly dist: string
  readonly errors: readonly string[]
  readonly log: readonly string[]
  readonly metrics: Readonly<Record<string, number>>
}

interface Shape {
  readonly family: number
  readonly workload: 'traffic' | 'jobs'
  /** The settings of the workload. */
  readonly terms: object
  /** The further options of each node of a process. */
  readonly nodesAt: (place: number) => readonly object[]
}

export const nameOf = (place: number, node = 0) => `shop-${place}-${node}`

export class Deployment<Journal> {
  readonly folder = temporaryFolder()
  readonly #running = new Map<number, Process>()
  readonly #shape: Shape
  #starts = 0

  constructor(shape: Shape) {
    this.#shape = shape
  }

  get running(): readonly Process[] {
    return [...this.#running.values()]
  }

  at(place: number): Process {
    return this.#running.get(place) as Process
  }

  hostOf(place: number, node = 0): string {
    return loopback(this.#shape.family, 1 + 10 * place + node)
  }

  askAll<T>(call: string, ...given: readonly unknown[]): Promise<T[]> {
    return Promise.all(this.running.map((one) => one.ask<T>(call, ...given)))
  }

  launch(dist: string, place: number): Process {
    const { folder } = this
    const { workload, terms, nodesAt } = this.#shape
    const members = nodesAt(place).map((options, node) => ({
      ...options,
      name: nameOf(place, node),
      bind: `${this.hostOf(place, node)}:7946`,
      join: PLACES.map((one) => `${this.hostOf(one)}:7946`),
      keyring: [KEY],
      state: node === 0 ? { dataDir: `${folder}/${place}`, durability: 'fsync' } : undefined,
      // On a loaded machine, no process may count as failed or leave with unfinished work.
      ...{ suspicionMult: 30, leaveTimeoutMs: 15_000 },
    }))
    const [name, host] = [`process ${++this.#starts}`, this.hostOf(place)]
    const all = { ...terms, name, workload, members, folder, host }
    this.#running.set(place, new Process(dist, all))
    return this.at(place)
  }

  async untilAllMeet(): Promise<void> {
    const { length } = PLACES.flatMap(this.#shape.nodesAt)
    const read = async () => (await this.askAll<number[]>('sizes')).flat()
    // A process that does not start fails here, with its log.
    const all = (await read()).map(() => length)
    await vi.waitFor(async () => expect(await read()).toEqual(all), WAIT_MS)
  }

  /** Waits until each process has taken part in each kind of work. */
  async untilAtWork(): Promise<void> {
    for (const one of this.running)
      await until(`${one.name} is at work`, () => one.ask('isAtWork'), WAIT_MS)
  }

  /** Ends the calls of a process, and returns its journal. The process still answers until `kill`. */
  async end(place: number, how: 'leave' | 'stay'): Promise<Life & Journal> {
    const one = this.at(place)
    await one.ask('stopServing')
    const metrics = await one.ask<Life['metrics']>('metrics')
    if (how === 'leave') await one.ask('leave')
    const journal = await one.ask<Journal & Pick<Life, 'errors'>>('journal')
    return { ...journal, name: one.name, place, dist: one.dist, metrics, log: one.log() }
  }

  async kill(places: readonly number[] = PLACES): Promise<void> {
    await Promise.all(places.map((place) => this.#running.get(place)?.kill()))
    for (const place of places) this.#running.delete(place)
  }
}
