// Checks the rows of requests that find their handler, and the deadlines of requests. Handlers come
// late and go early, as in processes that start slowly.

import type { Message, RequestTarget } from 'hearsay'
import { KNOWN_MS } from '../outages.ts'
import { pick } from '../plan.ts'
import {
  areWorkers,
  type Call,
  causeOf,
  isReady,
  type MakeWorkload,
  NEVER,
  type Run,
  serves,
  type World,
} from '../world.ts'
import { mayLackOwner } from './council.ts'

const NAME = 'bid'
const KEYS = ['a', 'b', 'c', 'd', 'e', 'f']
const SHORT_MS = 700
const LONG_MS = 30_000
/** In a healthy network, all members know of a handler after this time. */
const NEWS_MS = 2000
/** Enough for a few connections and refusals. */
const ANSWERED_MS = 1000
/** A handler starts at most this long after its caller has timed out. */
const LATE_MS = 200
/** From this delay on, jitter alone can make a member late for a moment, and requests then avoid it. */
const JITTER_DELAY_MS = 20
/** A caller skips a late member until so many trials were quick, however old its other times are. */
const TRIALS = 2

/** A period in which a process has the handler. */
interface Offer {
  readonly run: Run
  readonly fromMs: number
  toMs: number
}

/** Calls that were made together, with what their caller knew. */
interface Round {
  readonly calls: readonly Call<Message>[]
  readonly timeoutMs: number
  /** All members in the order of the key; undefined without one. */
  readonly owners: readonly string[] | undefined
  /** Whether the caller took a killed process for alive. */
  readonly hasGhost: boolean
}

/** A round whose calls did not go to the members in turn. */
interface Uneven {
  readonly round: Round
  readonly call: Call<Message>
  readonly what: string
}

export const routes: MakeWorkload = (world, random) => {
  const offers: Offer[] = []
  const rounds: Round[] = []
  const runnerById = new Map<number, Run>()

  function handle(run: Run, { text }: Message): string {
    const call = world.calls[Number(text)] as Call<unknown>
    const earlier = runnerById.get(call.id)
    if (earlier) world.report('duplicates', call, `runs at ${earlier.id} and ${run.id}`)
    runnerById.set(call.id, run)
    if (
      causeOf(call.error) === 'HEARSAY_TIMEOUT' &&
      world.nowMs > call.settledMs + LATE_MS + world.slackMs
    )
      world.report(
        'time',
        call,
        `starts at ${run.id} ${Math.round(world.nowMs - call.settledMs)} ms after its timeout`,
      )
    return text
  }

  async function serve(run: Run): Promise<void> {
    for (;;) {
      if (random.chance(0.5)) await world.sleep(run, 4000)
      const offer = { run, fromMs: world.nowMs, toMs: NEVER }
      const stop = run.node.onRequest(NAME, (message) => handle(run, message))
      offers.push(offer)
      if (random.chance(0.7)) return
      await world.sleep(run, random.below(30_000))
      offer.toMs = world.nowMs
      stop()
    }
  }

  return {
    start: (run) => void (serves(run) && serve(run)),
    act(run) {
      const { node } = run
      const target: RequestTarget = random.chance(0.7) ? { key: pick(random, KEYS) } : {}
      const timeoutMs = pick(random, [SHORT_MS, LONG_MS])
      const living = node.members({ status: ['alive', 'suspect'] }).map(({ name }) => name)
      const ask = () =>
        world.call(run, 'routed request', (id) =>
          node.request(target, NAME, String(id), { timeoutMs }),
        )
      rounds.push({
        timeoutMs,
        calls: Array.from({ length: target.key ? 1 : 4 }, ask),
        owners: target.key && isReady(run) ? node.owners(target.key, world.runs.length) : undefined,
        hasGhost: living.some((name) => world.runs.findLast((one) => one.name === name)?.isKilled),
      })
    },
    check() {
      const uneven: Uneven[] = []
      for (const round of rounds) {
        for (const call of round.calls) {
          checkOutcome(world, call, runnerById.get(call.id))
          checkAnswered(world, offers, round, call)
        }
        checkChoice(world, offers, round, uneven)
      }
      const excused = world.plan.delayMs >= JITTER_DELAY_MS ? excusedByJitter(rounds, uneven) : []
      for (const { round, call, what } of uneven)
        if (!excused.includes(round)) world.report('delivery', call, what)
    },
  }
}

/** Each caller judges lateness by itself. So jitter excuses the first uneven round of each, and the next ones, which have its trials. */
function excusedByJitter(rounds: readonly Round[], uneven: readonly Uneven[]): readonly Round[] {
  return [...Map.groupBy(uneven, ({ call }) => call.run)].flatMap(([run, [first]]) => {
    const own = rounds.filter(({ calls }) => calls.length > 1 && calls[0]?.run === run)
    const at = own.indexOf((first as Uneven).round)
    return own.slice(at, at + 1 + TRIALS)
  })
}

function checkOutcome(world: World, call: Call<Message>, runner: Run | undefined): void {
  const { error, id, value } = call
  if (value && (value.from !== runner?.name || value.text !== String(id)))
    world.report('delivery', call, `has the answer ${value.text} of ${value.from}`)
  if (runner && causeOf(error) === 'no-listener')
    world.report('delivery', call, `finds no handler, but ran at ${runner.id}`)
  if (runner && causeOf(error) === 'unserved')
    world.report('delivery', call, `is called unserved, but ran at ${runner.id}`)
  if (['HEARSAY_TIMEOUT', 'unserved'].includes(causeOf(error) ?? ''))
    world.judge('late request does not start')
}

/** The offers that the caller can reach, and that overlap with the time in which news reaches it. A relay takes a keyed request to another worker. */
function offersNear(world: World, offers: readonly Offer[], call: Call<unknown>, hasKey = false) {
  const sinceMs = call.atMs - NEWS_MS - world.slackMs
  const endOf = ({ run, toMs }: Offer) => Math.min(toMs, run.stopMs)
  const near = offers.filter(
    (offer) =>
      offer.fromMs <= call.settledMs &&
      endOf(offer) >= sinceMs &&
      (hasKey || !areWorkers(offer.run, call.run)),
  )
  const steady = near.filter(
    (offer) =>
      offer.fromMs <= sinceMs && endOf(offer) > call.settledMs && world.mustReach(call, offer.run),
  )
  return { steady: steady.map(({ run }) => run.name), isChanging: steady.length < near.length }
}

/** Whether no chosen member can have been dead or cut off. Joins and leaves excuse nothing. */
function isCalm(world: World, round: Round, { atMs, settledMs }: Call<unknown>): boolean {
  const hasKill = world.runs.some(
    (run) => run.isKilled && run.stopMs <= settledMs && !isReplacedBy(world, run, atMs),
  )
  if (round.owners !== undefined && mayLackOwner(world, atMs, settledMs)) return false
  return !round.hasGhost && !hasKill && world.isHealthy(atMs - NEWS_MS, settledMs)
}

/** A caller cannot tell a killed process from its successor until it knows that one. */
function isReplacedBy(world: World, killed: Run, atMs: number): boolean {
  const isNew = ({ name, startMs }: Run) =>
    name === killed.name && startMs <= atMs && startMs > atMs - KNOWN_MS
  return killed.stopMs < atMs && !world.runs.some(isNew)
}

function checkAnswered(
  world: World,
  offers: readonly Offer[],
  round: Round,
  call: Call<Message>,
): void {
  if (offersNear(world, offers, call).steady.length === 0) return
  if (causeOf(call.error) === 'no-listener')
    return world.report('recovers', call, 'finds no handler')
  const isMember = call.run.readyMs + NEWS_MS <= call.atMs && call.run.stopMs > call.settledMs
  if (!isMember || !isCalm(world, round, call) || round.timeoutMs === SHORT_MS) return
  if (call.error) world.report('recovers', call, `fails: ${call.error.message}`)
  world.checkTime(
    'request finds a handler in time',
    call,
    call.settledMs,
    ANSWERED_MS + world.slackMs,
  )
}

function checkChoice(world: World, offers: readonly Offer[], round: Round, uneven: Uneven[]): void {
  const [call] = round.calls.toSorted((one, other) => other.settledMs - one.settledMs)
  const froms = round.calls.map(({ value }) => value?.from)
  if (call === undefined || froms.includes(undefined) || !isCalm(world, round, call)) return
  const { steady, isChanging } = offersNear(world, offers, call, round.owners !== undefined)
  if (isChanging || call.run.readyMs + KNOWN_MS > call.atMs) return
  if (round.owners !== undefined) {
    world.judge('request reaches its owner')
    const owner = round.owners.find((name) => steady.includes(name))
    if (froms[0] !== owner)
      world.report('delivery', call, `reaches ${froms}, not the owner ${owner}`)
  } else if (!world.plan.hasTinyLimits && !isAnyBusy(world, [call.run.name, ...steady])) {
    world.judge('requests are spread')
    const shares = steady.map((name) => froms.filter((from) => from === name).length)
    if (Math.max(...shares) - Math.min(...shares) > 1)
      uneven.push({ round, call, what: `reaches ${froms} among ${steady}` })
  }
}

/** Slow members get a smaller share, and to a busy caller all others look slower than itself. */
function isAnyBusy({ runs }: World, names: readonly string[]): boolean {
  return runs.some(({ name, turnMs }) => turnMs > 0 && names.includes(name))
}
