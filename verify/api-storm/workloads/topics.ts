// Checks the rows of `publish`, `subscribe` and `subscribers`, and gaps in both directions: each loss
// has a gap, and each gap has a cause.

import type { Delivery, Message, Topic } from 'hearsay'
import type { Line } from '../log.ts'
import { isShort } from '../outages.ts'
import { pick } from '../plan.ts'
import {
  areWorkers,
  type Call,
  causeOf,
  type MakeWorkload,
  NEVER,
  type Run,
  serves,
  type World,
} from '../world.ts'
import { Arrivals, drawSizes, textOf } from './arrivals.ts'
import { checkRefusals, checkTyped, isInvalid, optionsOf, TYPE } from './types.ts'

const TOPICS = ['a', 'b', 'c', 'd', 'e']
/** Members subscribe to this topic, and none publishes to it. */
const UNUSED = 'e'
/** The share of calls without receipts. Topics with both kinds switch their routes. */
const SHARE_WITHOUT_RECEIPTS: Readonly<Record<string, number>> = { a: 0, b: 1, c: 0.5, d: 0.5 }
const WITHOUT_RECEIPTS = 'publish without receipts'
/** Only one topic has invalid messages, because their gaps would hide missing or needless ones. */
const TYPED = 'c'
/** A loop reads this topic. */
const LOOPED = 'd'
const JOIN_MS = 5000
const OTHER_SEEDS_MS = 250
const SUBSCRIBE_MS = 500
/** A message may be under way for so long, so a subscription that ends sooner can miss it. */
const UNDER_WAY_MS = 40_000
/** The longest time from the end of a publisher, or of an outage, to its last gap. */
const GAP_MS = 60_000
/** The same for the topics of a publisher that is killed in a healthy network. */
const KILL_GAP_MS = 30_000
const ARRIVAL_MS = 1500

type Publish = Call<Delivery | undefined>

interface Subscription {
  readonly topic: string
  readonly call: Call<() => void>
  stopMs: number
  /** The times of its `gap` events. */
  readonly gapsMs: number[]
  /** When the first message of each publisher arrived. */
  readonly heardMs: Map<Run, number>
  /** The same in any topic of this subscriber. */
  readonly metMs: Map<Run, number>
  /** The last message of each publisher. */
  readonly lastIds: Map<Run, number>
}

interface History {
  readonly world: World
  readonly arrivals: Arrivals
  readonly subscriptions: Subscription[]
  readonly published: { readonly topic: string; readonly call: Publish }[]
}

export const topics: MakeWorkload = (world, random) => {
  const history: History = {
    world,
    arrivals: new Arrivals(world),
    subscriptions: [],
    published: [],
  }
  const checks: (() => void)[] = []
  return {
    start(run) {
      run.node.on('gap', (gap) => {
        for (const topic of gap.topics ?? []) find(history, run, topic)?.gapsMs.push(world.nowMs)
      })
      for (const topic of TOPICS) if (random.chance(0.3)) toggle(history, run, topic)
    },
    act(run) {
      const topic = pick(random, TOPICS)
      const { subscribers } = run.node.topic(topic)
      if (world.nowMs >= world.recoveredMs) {
        const call = world.call(run, 'subscribers', () => subscribers())
        checks.push(() => checkSubscribers(history, call, topic))
      } else if (random.chance(0.15)) toggle(history, run, pick(random, TOPICS))
      // Every third process never publishes, and every third never waits for receipts.
      const kind = world.runs.indexOf(run) % 3
      if (topic === UNUSED || kind === 2) return
      for (const size of drawSizes(world, random)) {
        const receipts = kind === 0 && !random.chance(SHARE_WITHOUT_RECEIPTS[topic] ?? 0)
        const call = world.call(run, receipts ? 'publish' : WITHOUT_RECEIPTS, (id) =>
          run.node.topic(topic, { receipts }).publish(textOf(id, size), optionsOf(id)),
        )
        call.sizeBytes = size
        history.published.push({ topic, call })
      }
    },
    check() {
      for (const { call } of history.subscriptions) checkSubscribe(world, call)
      for (const check of checks) check()
      for (const { call, topic } of history.published) checkPublish(history, call, topic)
      for (const subscription of history.subscriptions) checkGaps(history, subscription)
    },
  }
}

function find({ subscriptions }: History, run: Run, topic: string): Subscription | undefined {
  return subscriptions.find(
    (one) => one.call.run === run && one.topic === topic && one.stopMs === NEVER && !one.call.error,
  )
}

function toggle(history: History, run: Run, topic: string): void {
  const { world, subscriptions } = history
  if (!serves(run)) return
  const present = find(history, run, topic)
  if (present === undefined) {
    const call = world.call(run, 'subscribe', () => subscribe(history, run, topic))
    subscriptions.push({
      topic,
      call,
      stopMs: NEVER,
      gapsMs: [],
      heardMs: new Map(),
      metMs: new Map(),
      lastIds: new Map(),
    })
  } else if (present.call.value !== undefined) {
    present.call.value()
    present.stopMs = world.nowMs
  }
}

function subscribe(history: History, run: Run, name: string): Promise<() => void> {
  const topic = run.node.topic(name, name === TYPED ? TYPE : {})
  const note = (message: Message) => noteMessage(history, run, name, message)
  if (name === LOOPED) return loop(topic, note)
  return topic.subscribe((message) => {
    if (name === TYPED) checkTyped(history.world, message)
    note(message)
  })
}

function noteMessage(history: History, run: Run, topic: string, message: Message): void {
  const { world, arrivals } = history
  const call = world.calls[Number.parseInt(message.text, 10)]
  // Like an event, a message without receipts may reach a process and its successor.
  if (call?.what === WITHOUT_RECEIPTS) arrivals.noteEvent(run, message.from, message.text)
  else arrivals.note(run, topic, message)
  const subscription = find(history, run, topic)
  if (call === undefined || subscription === undefined) return
  const { heardMs, lastIds } = subscription
  const lastId = lastIds.get(call.run) ?? -1
  if (call.id < lastId) world.report('order', call, `arrives at ${run.id} after ${lastId}`)
  lastIds.set(call.run, call.id)
  if (!heardMs.has(call.run)) heardMs.set(call.run, world.nowMs)
  for (const other of TOPICS.flatMap((name) => find(history, run, name) ?? [])) {
    const isCovered = other === subscription || other.call.settledMs < call.atMs
    if (isCovered && !other.metMs.has(call.run)) other.metMs.set(call.run, world.nowMs)
  }
  const sinceMs = call.atMs - GAP_MS
  const isCalm = world.runs.every(
    ({ startMs, stopMs }) =>
      startMs < call.atMs - 2 * JOIN_MS && (stopMs === NEVER || stopMs < sinceMs),
  )
  if (isCalm && world.isHealthy(sinceMs, world.nowMs) && !world.plan.hasTinyLimits)
    world.checkTime(
      'published message arrives in time',
      call,
      world.nowMs,
      ARRIVAL_MS + world.slackMs,
    )
}

async function loop(topic: Topic<string>, note: (message: Message) => void): Promise<() => void> {
  const control = new AbortController()
  const messages = await topic.subscribe({ signal: control.signal })
  const read = async () => {
    for await (const message of messages) note(message)
  }
  void read()
  return () => control.abort()
}

function checkGaps(history: History, subscription: Subscription): void {
  const { world } = history
  const { call, gapsMs, heardMs, stopMs } = subscription
  for (const gapMs of gapsMs) {
    world.judge('gap has a cause')
    if (gapMs < call.run.stopMs && !hasCause(history, subscription, gapMs))
      world.report(
        'delivery',
        call,
        `has a needless gap in ${subscription.topic} at ${Math.round(gapMs)} ms`,
      )
  }
  for (const { id, isKilled, stopMs: atMs } of heardMs.keys()) {
    const limitMs = KILL_GAP_MS + world.slackMs
    const isDue =
      call.settledMs < atMs && Math.min(stopMs, call.run.stopMs, world.nowMs) > atMs + limitMs
    if (!isKilled || !isDue || !world.isHealthy(atMs - GAP_MS, atMs + limitMs)) continue
    const cause = { what: `the gap of ${call.run.id} for the end of ${id}`, atMs }
    world.checkTime(
      'gap comes in time',
      cause,
      gapsMs.find((gapMs) => gapMs >= atMs) ?? NEVER,
      limitMs,
    )
  }
}

/** Whether the subscriber has missed a message of the topic, has got one without its writes, or has lost contact with a publisher. */
function hasCause(
  { world, arrivals, published }: History,
  subscription: Subscription,
  gapMs: number,
): boolean {
  const { run, atMs } = subscription.call
  const sinceMs = gapMs - GAP_MS - world.slackMs
  const hasMissed = published.some(
    ({ topic, call }) =>
      topic === subscription.topic &&
      call.atMs <= gapMs &&
      call.atMs > sinceMs &&
      call.settledMs >= atMs &&
      !arrivals.of(call).includes(run),
  )
  // Other workloads publish too.
  const publishes = world.calls.filter(
    (call) => call.what.includes('publish') && call.atMs <= gapMs,
  )
  // A process that is cut off cannot know whether the other side publishes.
  const members = world.runs.filter(({ startMs, stopMs }) => startMs <= gapMs && stopMs > sinceMs)
  const silent = members.filter((one) => one !== run && !world.isHealthy(sinceMs, gapMs, one, run))
  const followsLateWrites = (line: Line) =>
    line.name === run.name && line.atMs <= gapMs && line.text.startsWith('earlier writes')
  // Tiny limits evict payloads, and no member knows their topics. The warning comes once a minute.
  const lacksPayload = ({ atMs, name, text }: Line) =>
    name === run.name && atMs <= gapMs && atMs > sinceMs && text.startsWith('missed published')
  return (
    hasMissed ||
    (world.plan.hasTinyLimits && world.log.warnings.some(lacksPayload)) ||
    world.log.warnings.some(followsLateWrites) ||
    2 * silent.length >= members.length ||
    [...new Set(publishes.map((call) => call.run))].some((publisher) => {
      if (areWorkers(publisher, run) || !world.isHealthy(sinceMs, gapMs, publisher, run))
        return true
      const { isKilled, stopMs } = publisher
      return isKilled && stopMs <= gapMs && stopMs > sinceMs
    })
  )
}

function checkSubscribe(world: World, call: Call<unknown>): void {
  const { run, atMs, settledMs, error } = call
  if (run.stopMs <= settledMs || run.pausedUntilMs >= atMs) return
  if (error !== undefined && !(world.plan.hasTinyLimits && causeOf(error) === 'HEARSAY_NO_ROOM')) {
    world.report('delivery', call, `rejects: ${error.message}`)
  }
  // The first members start at 0, and may still be joining when the storm begins.
  const dueMs = Math.max(0, run.startMs) + JOIN_MS
  // `subscribe` waits for the shared values, and an outage can keep them away.
  const mayLackValues = !world.outagesIn(run.startMs, dueMs).every(isShort)
  const joinedMs = Math.min(run.readyMs + OTHER_SEEDS_MS, mayLackValues ? NEVER : dueMs)
  const tookMs = Math.floor(settledMs - Math.max(atMs, joinedMs))
  world.judge('subscribe resolves in time')
  if (tookMs > SUBSCRIBE_MS + 4 * run.turnMs) world.report('partition', call, `takes ${tookMs} ms`)
}

function checkSubscribers(history: History, call: Call<readonly string[]>, topic: string): void {
  const { world } = history
  if (world.active.some((run) => areWorkers(call.run, run))) return
  const names = world.active.filter((run) => find(history, run, topic)).map(({ name }) => name)
  if (String(call.value) === String(names.sort())) return
  world.report('recovers', call, `lists [${call.value}], not [${names}]`)
}

function checkPublish(history: History, call: Publish, topic: string): void {
  const { world, arrivals, subscriptions } = history
  const taken = (call.value?.taken ?? []).filter(
    (name) => !endsInBuffer(history, call, topic, name),
  )
  // A loop may drop a message that it has taken. The check of gaps below covers that.
  if (topic !== LOOPED) arrivals.checkTaken(call, taken)
  if (
    call.what === WITHOUT_RECEIPTS &&
    call.atMs > call.run.readyMs + OTHER_SEEDS_MS + world.slackMs &&
    call.run.pausedUntilMs < call.atMs
  )
    world.checkTime(
      'publish without receipts waits for nobody',
      call,
      Math.min(call.settledMs, call.run.endMs),
      2 * call.run.turnMs,
    )
  const refusing = checkRefusals(world, call)
  for (const subscription of subscriptions) {
    const { run, settledMs, error } = subscription.call
    const isDue = settledMs < call.atMs && subscription.stopMs > call.atMs + UNDER_WAY_MS
    if (subscription.topic !== topic || error || !isDue || areWorkers(call.run, run)) continue
    // A subscription that took its whole time was not confirmed by all members.
    const isConfirmed =
      settledMs - subscription.call.atMs < SUBSCRIBE_MS || call.atMs > settledMs + JOIN_MS
    const mayOverflow =
      topic === LOOPED && world.plan.hasTinyLimits && call.atMs < world.recoveredMs
    const mustReach =
      isConfirmed && !mayOverflow && world.mustReach(call, run, 'subscriber is reached')
    if (arrivals.of(call).includes(run)) continue
    world.count('missed message of a topic')
    // Without receipts, the publisher learns of no refusal. If such messages fill the queue of a
    // subscriber, it also gives up the predecessor for which they wait.
    const mayRefuse =
      (topic === TYPED && isInvalid(call.id)) ||
      (hasNoReceipts(history, call, topic) &&
        world.plan.hasTinyLimits &&
        call.atMs < world.recoveredMs)
    if (
      mustReach &&
      !mayRefuse &&
      !joinsAmongNewcomers(world, call) &&
      !refusing.includes(run.name)
    )
      world.report('recovers', call, `does not reach ${run.id}`)
    else if (needsGap(world, call, subscription))
      world.report('delivery', call, `is lost, and ${run.id} has no gap`)
  }
}

/** Whether a subscription ended while this message waited there for an earlier one without receipts. */
function endsInBuffer(history: History, call: Publish, topic: string, name: string): boolean {
  const earlier = history.published.findLast(
    ({ topic: other, call: { id, run, what } }) =>
      other === topic && run === call.run && id < call.id && what === WITHOUT_RECEIPTS,
  )
  if (earlier === undefined) return false
  return history.subscriptions.some(({ topic: other, call: { run }, lastIds, stopMs }) => {
    const lastedMs = Math.min(stopMs, run.endMs) - call.atMs
    const isWaiting = (lastIds.get(call.run) ?? -1) < earlier.call.id
    return (
      other === topic && run.name === name && isWaiting && lastedMs >= 0 && lastedMs < UNDER_WAY_MS
    )
  })
}

/** Whether the call has no receipts, or such a call follows it before it has settled. */
function hasNoReceipts(
  { published }: History,
  { run, id, settledMs }: Publish,
  name: string,
): boolean {
  return published.some(
    ({ topic, call }) =>
      topic === name &&
      call.run === run &&
      call.what === WITHOUT_RECEIPTS &&
      call.id >= id &&
      call.atMs <= settledMs,
  )
}

/** All seeds of a joining publisher may have just started too, and know no subscriber yet. The loss still needs its gap. */
function joinsAmongNewcomers({ runs, plan }: World, { run, atMs }: Publish): boolean {
  const together = runs.filter(({ startMs }) => Math.abs(startMs - run.startMs) < OTHER_SEEDS_MS)
  return run.startMs > 0 && atMs <= run.readyMs && together.length > plan.nodes / 3
}

/** Whether a subscriber that has missed this message lacks the `gap` event that it is promised. */
function needsGap(world: World, call: Publish, subscription: Subscription): boolean {
  const { call: subscribed, stopMs, gapsMs, metMs } = subscription
  if (call.error !== undefined || stopMs < NEVER || subscribed.run.stopMs < NEVER) return false
  if (call.run.stopMs < NEVER && !metMs.has(call.run)) return false
  world.judge('loss has a gap')
  const fromMs = earliestGapMs(world, call, subscribed.run)
  return !gapsMs.some((gapMs) => gapMs >= fromMs)
}

/** A publisher that ends before it reaches a subscriber again reports no loss. The gap came when the two lost each other. */
function earliestGapMs(world: World, { run, atMs }: Publish, subscriber: Run): number {
  if (run.stopMs === NEVER) return atMs
  let fromMs = run.stopMs
  for (const outage of world.outagesIn(0, fromMs, run, subscriber).toReversed())
    if (outage.overMs >= fromMs) fromMs = outage.fromMs
  return Math.min(fromMs, atMs)
}
