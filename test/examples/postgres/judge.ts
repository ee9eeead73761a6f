// Judges billing.mjs after a fault, by the rows of its database and the answers to its clients. It asks hearsay nothing.

import { setTimeout as sleep } from 'node:timers/promises'
import { now, StallWatch } from '../../../verify/faults/support/time.ts'
import { type Billing, NIGHT_MS, nextNight, PATIENTLY, type Pod } from './billing.ts'
import { type Clients, type Exchange, limitOf } from './clients.ts'
import type { Postgres } from './server.ts'

const LOCK_MS_MAX = 5000
/** A fault may lose the latest hits (docs/guarantees/rate-limits.md): twice a 32nd of the limit, and those of 100 ms. */
const LOST_HITS_MAX = 7
const stalls = new StallWatch()

export interface Scene {
  readonly fromMs: number
  /** The pods that were paused or cut off. They may wait and fail, but must give no wrong answer. */
  readonly away: Set<Pod>
}

/** The new findings of each rule that has some. */
export type Findings = Record<string, readonly string[]>

export class Judge {
  /** Former primaries. Their rows count too, since the application cannot keep what a failover loses. */
  readonly formerServers: Postgres[] = []
  readonly #service: Billing
  readonly #clients: Clients
  /** The clients that went on during a fault. */
  readonly #busy = new Set<string>()
  readonly #reported = new Set<string>()

  constructor(service: Billing, clients: Clients) {
    this.#service = service
    this.#clients = clients
  }

  async findings(scene: Scene): Promise<Findings> {
    const endMs = now()
    const [missedRuns, lostFlags, stalePrices] = await Promise.all([
      this.#settled('missed runs', () => this.#missedRuns(endMs)),
      this.#settled('lost flags', () => this.#lostFlags()),
      this.#settled('stale prices', () => this.#stalePrices()),
    ])
    await this.#askAgain(scene)
    const payments = await this.#rows('SELECT id, run FROM payments')
    const lines = 'SELECT unnest(lines) FROM documents'
    const hits = this.#clients.exchanges.filter(({ path }) => limitOf(path) !== undefined)
    const byClient = [...Map.groupBy(hits, ({ path }) => path)]
    return this.#onlyNew({
      'double charges': twice(await this.#rows('SELECT night, run FROM charges')),
      'missed runs': missedRuns,
      'repeated webhooks': twice(payments),
      'lost webhooks': lacking(this.#confirmed(/^\/(once|claim)\//), payments.map(firstColumn)),
      'double edits': twice(await this.#service.primary.server.query(lines)),
      'lost edits': lacking(this.#confirmed(/^\/edit\//), await this.#rows(lines)),
      'lost flags': lostFlags,
      'stale prices': stalePrices,
      'fresh quotas': byClient.flatMap(([path, ofClient]) => this.#excess(path, ofClient)),
      'false refusals': [
        ...byClient.flatMap(([, ofClient]) => ofClient.find((hit) => isEarly(hit, ofClient)) ?? []),
        ...hits.filter((hit) => hit.status === 503 && counts(hit, scene)),
      ].map(describe),
      'slow locks': this.locks(scene)
        .filter((lock) => lock.status === 503 || waitMsOf(lock) >= LOCK_MS_MAX)
        .map(describe),
      'failures after the fault': this.failures(endMs),
    })
  }

  /** The requests for a free lock, at pods that could go on. */
  locks(scene: Scene): readonly Exchange[] {
    return this.#clients.exchanges.filter((one) => /^\/lock\//.test(one.path) && counts(one, scene))
  }

  failures(sinceMs: number): readonly string[] {
    return this.#clients.exchanges
      .filter(({ sentMs, endMs }) => sentMs >= sinceMs && !Number.isNaN(endMs))
      .filter(({ status }) => status !== 200 && status !== 429)
      .map(describe)
  }

  /** Delivers each webhook again, edits each document, and lets each client of a limit try for more. */
  async #askAgain({ fromMs }: Scene): Promise<void> {
    const clients = this.#clients
    for (const { path, sentMs, status } of [...clients.exchanges])
      if (/^\/(once|claim)\//.test(path) && status === 200 && sentMs >= fromMs)
        await clients.ask(path)
    for (const path of clients.busy.keys()) this.#busy.add(path)
    const unspent = [...clients.resting, ...clients.busy.keys()]
    clients.busy.clear()
    await Promise.all(unspent.map((path) => clients.useUp(path)))
    for (const path of clients.spent) await clients.ask(path)
    for (let rounds = 0; rounds < 7; rounds++) await clients.round()
  }

  /** Only the latest night of a stop is made up. A run that has begun is always due. */
  async #missedRuns(untilMs: number): Promise<readonly string[]> {
    const [start, ...stops] = this.#service.stops
    const nights = []
    for (let night = nextNight(start?.toMs ?? 0); night <= untilMs; night += NIGHT_MS)
      nights.push(night)
    const output = this.#service.output()
    const isDue = (night: number) =>
      output.includes(`begins ${night}`) ||
      !stops.some(({ fromMs, toMs }) => fromMs <= night + 1000 && night + NIGHT_MS <= toMs)
    return lacking(nights.filter(isDue).map(String), await this.#rows('SELECT night FROM charges'))
  }

  async #lostFlags(): Promise<readonly string[]> {
    const wanted = this.#confirmed(/^\/flags\//)
    const answers = await this.#askAll('/flags')
    return [...new Set(answers.flatMap(({ body }) => lacking(wanted, JSON.parse(body))))]
  }

  async #stalePrices(): Promise<readonly string[]> {
    const [price] = await this.#service.primary.server.query('SELECT price FROM prices')
    const stale = (await this.#askAll('/price/tea')).filter(({ body }) => body !== `"${price}"`)
    return stale.map(({ pod, body }) => `${pod.name} has ${body} in place of ${price}`)
  }

  #excess(path: string, hits: readonly Exchange[]): readonly string[] {
    const passed = hits.filter(({ status }) => status === 200).length
    const allowed = (limitOf(path) ?? 0) + (this.#busy.has(path) ? LOST_HITS_MAX : 0)
    return passed > allowed ? [`${path}: ${passed} hits have passed`] : []
  }

  /** The last parts of the paths whose requests have succeeded. */
  #confirmed(kind: RegExp): readonly string[] {
    return this.#clients.exchanges
      .filter(({ path, status }) => status === 200 && kind.test(path))
      .map(({ path }) => path.slice(path.lastIndexOf('/') + 1))
  }

  async #askAll(path: string): Promise<readonly Exchange[]> {
    const answers = this.#service.serving.map((pod) => this.#clients.ask(path, pod))
    return (await Promise.all(answers)).flatMap((one) => (one?.status === 200 ? one : []))
  }

  async #rows(sql: string): Promise<readonly string[]> {
    const servers = [...this.formerServers, this.#service.primary.server]
    return [...new Set((await Promise.all(servers.map((server) => server.query(sql)))).flat())]
  }

  /** For a rule that must hold only in the end, such as after a lease. */
  async #settled(rule: string, find: () => Promise<readonly string[]>) {
    for (const endMs = now() + PATIENTLY.timeout; ; await sleep(PATIENTLY.interval)) {
      const found = await find()
      if (now() > endMs || found.every((text) => this.#reported.has(rule + text))) return found
    }
  }

  #onlyNew(all: Findings): Findings {
    const findings: Findings = {}
    for (const [rule, found] of Object.entries(all)) {
      const fresh = found.filter((text) => !this.#reported.has(rule + text))
      for (const text of fresh) this.#reported.add(rule + text)
      if (fresh.length > 0) findings[rule] = fresh
    }
    return findings
  }
}

/** Leaves out the time in which this machine stood still, or had no processor for the pod. */
export const waitMsOf = ({ sentMs, endMs, starvedMs }: Exchange) =>
  Math.round(endMs - sentMs - Math.max(starvedMs, stalls.msWithin(sentMs, endMs)))

export const stalledMsSince = (fromMs: number) => Math.round(stalls.msWithin(fromMs, now()))

const counts = ({ pod, sentMs }: Exchange, { away, fromMs }: Scene) =>
  sentMs >= fromMs && !away.has(pod)

/** A refusal is early unless the limit may have passed before it. A hit without an answer may have. */
function isEarly({ path, status, endMs }: Exchange, ofClient: readonly Exchange[]): boolean {
  const mayHavePassed = (hit: Exchange) => hit.sentMs < endMs && [0, 200].includes(hit.status)
  return status === 429 && ofClient.filter(mayHavePassed).length < (limitOf(path) ?? 0)
}

const describe = ({ path, pod, sentMs, endMs, status, body }: Exchange) =>
  `${new Date(sentMs).toISOString()} ${pod.name} ${path}: ${status} after ${Math.round(endMs - sentMs)} ms: ${body}`

const firstColumn = (row: string) => row.split('|')[0] ?? ''

const twice = (rows: readonly string[]) =>
  [...Map.groupBy(rows, firstColumn)].filter(([, same]) => same.length > 1).map(([key]) => key)

const lacking = (wanted: readonly string[], found: readonly string[]) => [
  ...new Set(wanted).difference(new Set(found)),
]
