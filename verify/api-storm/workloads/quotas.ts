// Checks that no stop of all members and no partition gives a client fresh quota. Clients use up their limit, or a part
// of it, and later try again at all members. Some are reset, and must stay so. During a partition, new clients come too.

import { expressStore, type WindowStore } from 'hearsay/limits'
import { KNOWN_MS } from '../outages.ts'
import { type Plan, pick } from '../plan.ts'
import { type Call, type MakeWorkload, NEVER, type Run, votes, type World } from '../world.ts'
import { isCalm, isOnlyFault, stopsIn } from './conditions.ts'
import { drawStorePlan, troublesOf } from './stored.ts'

const LIMIT = 8
/** The keepers and the store have a count after this time. */
const SPREAD_MS = 1000
/** A member knows after this time that it is cut off. */
const CUT_KNOWN_MS = 5000
const VISITORS = 20
const SEATS_MAX = 5

type Hit = Call<number>

interface Client {
  readonly key: string
  readonly kind: 'refused' | 'used' | 'reset' | 'new'
  /** The number of its first hits. */
  readonly used: number
  /** Its first hits, and its reset. */
  readonly first: Call<unknown>[]
  readonly later: Hit[]
}

/** Every second plan begins with a partition of a steady cluster. */
export function drawQuotaPlan(seed: number, workloads: readonly string[]): Plan {
  const plan = drawStorePlan(seed, workloads)
  if (seed % 2 === 1) return plan
  const kind = seed % 4 === 0 ? 'halves' : 'partition'
  const later = plan.faults.map((one) => ({ ...one, atMs: one.atMs + 50_000 }))
  const faults = [{ kind, atMs: 15_000, forMs: 30_000, seed } as const, ...later]
  return { ...plan, nodes: plan.nodes + 1, faults }
}

export const quotas: MakeWorkload = (world, random) => {
  const storeByRun = new Map<Run, WindowStore>()
  const clients: Client[] = []
  const storeOf = (run: Run) => storeByRun.get(run) as WindowStore
  const hit = (run: Run, { key }: Client) =>
    world.call(run, 'hit', async () => (await storeOf(run).increment(key)).totalHits)
  const ofKind = (kind: Client['kind']) => clients.filter((one) => one.kind === kind)

  function add(kind: Client['kind']): Client {
    const used = { new: 0, used: 1 + (clients.length % (LIMIT - 1)) }[kind as string] ?? LIMIT + 1
    const client = { key: `client ${clients.length}`, kind, used, first: [], later: [] }
    clients.push(client)
    return client
  }

  function begin(run: Run, kind: Client['kind']): void {
    const { first, key, used } = add(kind)
    const reset = () => first.push(world.call(run, 'reset', () => storeOf(run).resetKey(key)))
    const work = async () => {
      for (let at = 0; at < used; at++) await storeOf(run).increment(key)
      // The store must have the refusal first.
      if (kind === 'reset') void world.sleep(run, SPREAD_MS).then(reset)
    }
    first.push(world.call(run, 'first hits', work))
  }

  /** All members offer each of these clients a whole limit. */
  function offer(some: readonly Client[]): void {
    for (const run of world.callers)
      for (const client of some)
        for (let at = 0; at < LIMIT; at++) client.later.push(hit(run, client))
  }

  const untried = (kind: Client['kind']) => ofKind(kind).filter(({ later }) => later.length === 0)

  return {
    start(run) {
      const store = expressStore(run.node, 'quota')
      store.init({ windowMs: 86_400_000, limit: LIMIT })
      storeByRun.set(run, store)
    },
    act(run) {
      if (world.recoveredMs === NEVER) begin(run, pick(random, ['refused', 'used', 'reset']))
      const refused = ofKind('refused')
      for (const client of refused.filter(() => random.below(refused.length) < 3))
        client.later.push(hit(run, client))
      if (world.recoveredMs === NEVER) return
      offer(untried('used'))
      for (const client of untried('reset')) client.later.push(hit(run, client))
    },
    afterFault({ kind, forMs }) {
      if ((kind !== 'partition' && kind !== 'halves') || forMs < 2 * CUT_KNOWN_MS) return
      // An idle member learns late that it is cut off.
      for (const run of world.callers)
        for (let at = 0; at < VISITORS; at++)
          world.call(run, 'hit', () => storeOf(run).increment(`visitor ${world.calls.length}`))
      const waiting = untried('used').slice(-4)
      world.cluster.after(CUT_KNOWN_MS + random.below(forMs - 2 * CUT_KNOWN_MS + 1), () =>
        offer([...waiting, add('new')]),
      )
    },
    check() {
      const troubles = troublesOf(world)
      for (const client of clients)
        if (client.kind === 'new') checkSplit(world, client)
        else checkClient(world, client, troubles)
    },
  }
}

function checkClient(world: World, client: Client, troubles: ReturnType<typeof troublesOf>): void {
  const { first, kind, later, used } = client
  if (first.length < (kind === 'reset' ? 2 : 1) || first.some(({ error }) => error)) return
  const [beginMs, spreadMs] = [first[0]?.atMs ?? 0, lastMs(first) + SPREAD_MS + world.slackMs]
  const isKept =
    !first.some(({ run }) => isLoneWorker(world, run)) &&
    isSteady(world, beginMs, spreadMs) &&
    world.stops.every(({ atMs, endMs }) => atMs > lastMs(first) || endMs < beginMs) &&
    troubles.every(({ fromMs, toMs }) => fromMs > spreadMs || toMs < beginMs)
  const answered = later.filter((one) => one.atMs > spreadMs && one.value !== undefined)
  const hits = answered.filter((one) => !mayLackEntries(world, one))
  const [one] = hits
  if (!isKept || one === undefined) return
  const isAfterStop = ({ atMs }: Hit) =>
    world.stops.some(({ endMs }) => endMs > spreadMs && endMs < atMs)
  if (kind === 'refused')
    for (const hit of hits) {
      const check = isAfterStop(hit)
        ? 'refusal outlasts a full stop'
        : isCalm(world, hit.atMs, hit.settledMs)
          ? 'refusal holds beside a store'
          : 'refusal outlasts an outage'
      world.checkThat(check, 'restart', hit, !passes(hit), `counts ${hit.value} after a refusal`)
    }
  else if (kind === 'reset')
    world.checkThat(
      'reset outlasts a full stop',
      'restart',
      one,
      one.value === 1,
      `is ${one.value}`,
    )
  else if (isSteady(world, one.atMs, lastMs(later))) {
    const passed = hits.filter(passes).length
    const text = `begins hits of which ${passed} pass, after ${used} of ${LIMIT}`
    world.checkThat(
      'used quota outlasts a full stop',
      'restart',
      one,
      passed === LIMIT - used,
      text,
    )
  } else checkSplit(world, client)
}

/** One side passes the rest of the limit, and the other one rejects. Both may count if no majority and no store decides. */
function checkSplit(world: World, { later, used }: Client): void {
  const [one] = later
  if (one === undefined || !isOnlySplit(world, later)) return
  const [outage] = world.outagesIn(one.atMs, one.atMs)
  const isApart = ({ name }: Run) => outage?.separates(one.run.name, name) === true
  const sides = [true, false].map((side) => later.filter(({ run }) => isApart(run) === side))
  const [fewer = 0, more = 0] = sides
    .map((hits) => hits.filter(passes).length)
    .sort((a, b) => a - b)
  const voters = world.runs.filter(
    (run) => votes(run) && run.startMs < one.atMs && run.stopMs > one.atMs,
  )
  const apart = voters.filter(isApart).length
  const isAnswered = (hits: readonly Hit[]) => hits.some(({ value }) => value !== undefined)
  const text = `begins hits of which ${more} and ${fewer} pass, after ${used} of ${LIMIT}`
  // A side without a copy of a low count begins it again.
  const rest = 2 * used > LIMIT ? LIMIT - used : LIMIT
  world.checkThat('no side passes more than the rest', 'partition', one, more <= rest, text)
  if (!mustDecide(world, apart, voters.length, one.atMs)) return
  const holds = !sides.every(isAnswered) && (!sides.some(isAnswered) || more >= LIMIT - used)
  world.checkThat('cut-off side rejects', 'partition', one, holds, text)
}

/** Whether each voter has a seat, so that the larger side or the store decides. */
function mustDecide(world: World, apart: number, voters: number, atMs: number): boolean {
  const hasStore = world.database?.troubles.every(({ fromMs }) => fromMs > atMs) === true
  return (
    voters <= SEATS_MAX &&
    world.plan.membersPerHost === undefined &&
    (2 * apart !== voters || hasStore)
  )
}

const passes = ({ value = NEVER }: Hit) => value <= LIMIT
const lastMs = (calls: readonly Call<unknown>[]) =>
  Math.max(...calls.map(({ settledMs }) => settledMs))

function isSteady(world: World, fromMs: number, toMs: number): boolean {
  const hasKill = stopsIn(world, fromMs - KNOWN_MS, toMs).some(({ isKilled }) => isKilled)
  return world.isHealthy(fromMs, toMs) && !hasKill
}

/** Whether all hits met one partition, which began in a steady cluster. */
function isOnlySplit(world: World, hits: readonly Hit[]): boolean {
  const [fromMs, toMs] = [hits[0]?.atMs ?? 0, lastMs(hits)]
  const [outage] = world.outagesIn(fromMs, toMs)
  if (outage === undefined || outage.toMs < toMs || world.plan.splitBrain) return false
  const isSplit = outage.kind === 'partition' || outage.kind === 'halves'
  return isSplit && outage.fromMs + CUT_KNOWN_MS <= fromMs && isOnlyFault(world, outage, toMs)
}

/** A worker that starts while no other member runs is a cluster of its own, which later members cannot find. */
function isLoneWorker({ runs }: World, run: Run): boolean {
  const wasThere = (one: Run) => votes(one) && one.endMs > run.startMs
  return run.role === 'worker' && !runs.slice(0, runs.indexOf(run)).some(wasThere)
}

/** A worker keeps no counts, and an agent has them only in place of missing services. */
function mayLackEntries(world: World, { atMs, run, settledMs }: Hit): boolean {
  return isLoneWorker(world, run) || (run.role === 'worker' && !isCalm(world, atMs, settledMs))
}
