// The processes of application.mjs in three places, their replacement one by one, and the tests that no such
// deployment loses or doubles anything. Times only excuse what the guarantees allow, so a slow machine fails nothing.

import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { install } from '../../adapters/support/install.ts'
import { NEWEST } from '../../adapters/support/project.ts'
import { LAST } from './builds.ts'
import { ReleaseMember } from './earlier-release.ts'
import { loopback } from './place.ts'
import { temporaryFolder } from './program.ts'
import { excuseFrom, type Stalls } from './stalls.ts'
import { at, until } from './waiting.ts'

const APPLICATION = fileURLToPath(new URL('./application.mjs', import.meta.url))
export const PLACES = [0, 1, 2]
const CLIENTS = Array.from({ length: 12 }, (_, index) => `client ${index}`)
const LIMIT = 3
const PERIOD_MS = 2000
const START_MS = Date.UTC(2025, 0)
/** After this wait for the owner, a hit may count three times. */
const STALL_MS = 1000
/** A timer may ring this much before its time. */
const EARLY_MS = 50
export const WAIT_MS = 60_000

interface Journal {
  readonly published: number
  readonly hits: readonly { client: string; totalHits: number; fromMs: number; toMs: number }[]
  /** When the scheduler fired, and the planned times of the runs. */
  readonly ticks: readonly number[]
  readonly runs: readonly number[]
  readonly confirmed: readonly string[]
  readonly errors: readonly string[]
}

/** By publisher, the first and last number of each unbroken series of messages at one subscriber. */
type Heard = Readonly<Record<string, readonly (readonly [number, number])[]>>
type CountByPublisher = ReadonlyMap<string, number>

/** What a process has done and seen in its life. */
export interface Life extends Journal {
  readonly name: string
  readonly place: number
  readonly dist: string
  readonly heard: readonly Heard[]
  /** It was subscribed to the messages after the first count, up to the second. */
  readonly owed: readonly [CountByPublisher, CountByPublisher]
  readonly stalls: Stalls
  readonly log: readonly string[]
  readonly metrics: Readonly<Record<string, number>>
}

interface Shape {
  readonly family: number
  readonly nodesEach: number
  /** Each process also runs monitored.mjs. */
  readonly isMonitored?: boolean
}

class Process extends ReleaseMember {
  readonly dist: string
  publishedBefore: CountByPublisher = new Map()

  constructor(dist: string, options: { readonly name: string }) {
    super(dist, options, APPLICATION)
    this.dist = dist
  }

  async read<T>(call: string, ...given: readonly unknown[]): Promise<T> {
    return (await this.ask(call, ...given)) as T
  }
}

const periodOf = (ms: number) => Math.floor((ms + EARLY_MS - START_MS) / PERIOD_MS)

/** Waits until a process has taken part in each kind of work. */
async function untilAtWork(one: Process): Promise<void> {
  const hasWorked = async () => {
    const { ticks, hits, confirmed } = await one.read<Journal>('journal')
    const periods = new Set(ticks.map(periodOf)).size
    return periods >= 2 && hits.length >= CLIENTS.length && confirmed.length > 0
  }
  await until(`${one.name} is at work`, hasWorked, WAIT_MS)
}

/** The publishers of which a subscriber lacks the last message that it is owed. */
function lacking(heard: Heard, [before, after]: Life['owed']): string[] {
  const lacks = (name: string, count: number) =>
    count > (before.get(name) ?? 0) && !heard[name]?.some(([, last]) => last >= count)
  return [...after].flatMap(([name, count]) => (lacks(name, count) ? name : []))
}

/** `More` is what monitored.mjs adds to the journal. */
export class Deployment<More = unknown> {
  readonly folder = temporaryFolder()
  readonly lives: (Life & More)[] = []
  readonly missingInFolders: string[] = []
  readonly #running = new Map<number, Process>()
  readonly #shape: Shape
  #starts = 0

  constructor(shape: Shape) {
    this.#shape = shape
  }

  at(place: number): Process {
    return this.#running.get(place) as Process
  }

  hostOf(place: number, node = 0): string {
    return loopback(this.#shape.family, 1 + place * this.#shape.nodesEach + node)
  }

  askAll<T>(call: string, ...given: readonly unknown[]): Promise<T[]> {
    return Promise.all([...this.#running.values()].map((one) => one.read<T>(call, ...given)))
  }

  /** Starts the last release in all places, with clients that have used up their limit. */
  async begin(): Promise<void> {
    install(NEWEST)
    const first = PLACES.map((place) => this.launch(LAST, place))
    await this.askAll('owners')
    await this.#untilAllMeet()
    await at(first, 0).ask('useUpLimits')
    await this.askAll('serve')
    for (const one of first) await untilAtWork(one)
  }

  async replace(place: number, dist: string): Promise<void> {
    await this.#end(place, 'leave')
    const one = this.launch(dist, place)
    const found = await one.read<string[]>('fromFolder')
    const written = this.lives.flatMap((life) => (life.place === place ? life.confirmed : []))
    this.missingInFolders.push(...written.filter((key) => !found.includes(key)))
    one.publishedBefore = await this.#published()
    await one.ask('serve')
    await this.#untilAllMeet()
    await untilAtWork(one)
  }

  /** Ends the calls, and collects the journals. The processes stay. */
  async finish(): Promise<void> {
    await this.askAll('stopServing')
    for (const place of PLACES) await this.#end(place, 'stay')
  }

  async kill(): Promise<void> {
    await Promise.all([...this.#running.values()].map((one) => one.kill()))
  }

  launch(dist: string, place: number): Process {
    const { folder } = this
    const members = Array.from({ length: this.#shape.nodesEach }, (_, node) => ({
      name: `shop-${place}-${node}`,
      bind: `${this.hostOf(place, node)}:7946`,
      join: PLACES.map((one) => `${this.hostOf(one)}:7946`),
      state: node === 0 ? { dataDir: `${folder}/${place}`, durability: 'fsync' } : undefined,
      // On a loaded machine, no process may count as failed or leave with unfinished work.
      ...{ suspicionMult: 30, leaveTimeoutMs: 15_000 },
    }))
    const options = {
      name: `process ${++this.#starts}`,
      members,
      clients: CLIENTS,
      limit: LIMIT,
      startMs: START_MS,
      periodMs: PERIOD_MS,
      monitored: this.#shape.isMonitored && { folder, host: this.hostOf(place) },
    }
    this.#running.set(place, new Process(dist, options))
    return this.at(place)
  }

  async #published(): Promise<CountByPublisher> {
    const counts = new Map(this.lives.map((life) => [life.name, life.published]))
    for (const one of this.#running.values()) counts.set(one.name, await one.read('published'))
    return counts
  }

  async #untilAllMeet(): Promise<void> {
    const size = PLACES.length * this.#shape.nodesEach
    const haveMet = async () =>
      (await this.askAll<number[]>('owners')).flat().every((count) => count === size)
    await until('all members meet', haveMet, WAIT_MS)
  }

  /** The messages that were published before this call must arrive. The other processes go on publishing. */
  async #end(place: number, how: 'leave' | 'stay'): Promise<void> {
    const one = this.at(place)
    const owed = [one.publishedBefore, await this.#published()] as const
    const hasAll = async () => {
      const heard = await one.read<Heard[]>('heard')
      expect(heard.filter((each) => lacking(each, owed).length > 0)).toEqual([])
      return true
    }
    await until(`${one.name} has the messages up to ${[...owed[1]].join('; ')}`, hasAll, WAIT_MS)
    await one.ask('stopServing')
    const metrics = await one.read<Life['metrics']>('metrics')
    if (how === 'leave') await one.ask('leave')
    const journal = await one.read<Journal & More>('journal')
    const heard = await one.read<Heard[]>('heard')
    const stalls = await one.read<Stalls>('stalls')
    const { name, dist } = one
    this.lives.push({
      ...journal,
      name,
      place,
      dist,
      heard,
      owed,
      metrics,
      stalls,
      log: one.complaints(),
    })
    if (how === 'stay') return
    await one.kill()
    this.#running.delete(place)
  }
}

function testRateLimit(deployment: Deployment): void {
  const { lives } = deployment

  test('each hit of the rate limit counts once', async () => {
    const hits = lives.flatMap((life) => life.hits)
    const wrongCounts = async () => {
      const counts = await deployment.at(0).read<number[]>('counts')
      return CLIENTS.flatMap((client, index) => {
        const own = hits.filter((hit) => hit.client === client)
        const extra = at(counts, index) - LIMIT - own.length
        const stalled = own.filter(({ fromMs, toMs }) => toMs - fromMs >= STALL_MS).length
        return extra < 0 || extra > 2 * stalled ? { client, extra, stalled } : []
      })
    }
    await expect.poll(wrongCounts).toEqual([])
  })

  test('no client that has used up its limit passes', () => {
    const hits = lives.flatMap((life) => life.hits)
    const isExcused = excuseFrom(lives.map(({ stalls }) => stalls))
    const passed = hits.filter(({ totalHits }) => totalHits <= LIMIT)
    expect(passed.filter((hit) => !isExcused(`api:${hit.client}`, hit))).toEqual([])
  })
}

/** The last of these tests kills all processes. */
export function testThatNothingIsLost(deployment: Deployment): void {
  const { lives, missingInFolders } = deployment

  test('no call fails', () => {
    expect(lives.flatMap(({ errors }) => errors)).toEqual([])
  })

  testRateLimit(deployment)

  test('the interval job runs once in each period in which a scheduler fired', () => {
    const periods = lives.flatMap(({ runs }) => runs.map(periodOf))
    expect(periods.filter((one, index) => periods.indexOf(one) !== index)).toEqual([])
    const served = new Set(periods)
    const due = new Set(lives.flatMap(({ ticks }) => ticks.map(periodOf)))
    // The schedulers stopped in the last period, perhaps during its vote.
    due.delete(Math.max(...due))
    expect([...due].filter((period) => !served.has(period))).toEqual([])
  })

  test('each subscriber of the topic gets each message once and in order', () => {
    const faults = lives.flatMap(({ name, heard, owed }) =>
      heard.flatMap((one) => [
        ...lacking(one, owed).map((from) => `${name} lacks the last messages of ${from}`),
        ...Object.entries(one).flatMap(([from, series]) => {
          const firstOwed = (owed[0].get(from) ?? 0) + 1
          // Of the messages from before its subscription, a subscriber may get only some.
          const isInOrder = series.slice(1).every(([first], index) => first > at(series, index)[1])
          const isWhole = isInOrder && at(series, series.length - 1)[0] <= firstOwed
          return isWhole ? [] : `${name}, owed ${firstOwed} on from ${from}: ${series.join(' ')}`
        }),
      ]),
    )
    expect(faults).toEqual([])
  })

  test('each member finds its confirmed values in the data folder of the other release', () => {
    expect(missingInFolders).toEqual([])
  })

  test('all confirmed values return after all processes are killed at once', async () => {
    await deployment.kill()
    for (const place of PLACES) deployment.launch(LAST, place)
    const confirmed = lives.flatMap((life) => life.confirmed)
    const missing = async () =>
      (await deployment.askAll<string[]>('keys')).flatMap((keys) =>
        confirmed.filter((key) => !keys.includes(key)),
      )
    await deployment.askAll('owners')
    await expect.poll(missing, { interval: 500 }).toEqual([])
  })
}
