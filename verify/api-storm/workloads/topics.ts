// Checks the rows of `publish`, `subscribe` and `subscribers`.

import type { Delivery, Message, Topic } from 'hearsay'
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
import { checkRefusals, optionsOf, TYPE } from './types.ts'

const TOPICS = ['a', 'b', 'c', 'd']
/** Only one topic has invalid messages, because their gaps would hide missing or needless ones. */
const TYPED = 'c'
/** A loop reads this topic. */
const LOOPED = 'd'
const JOIN_MS = 5000
const OTHER_SEEDS_MS = 250
const SUBSCRIBE_MS = 500
/** A message may be under way for so long, so a subscription that ends sooner can miss it. */
const UNDER_WAY_MS = 40_000

interface Subscription {
  readonly topic: string
  readonly call: Call<() => void>
  stopMs: number
  /** The time of the last `gap` event for the topic. */
  gapMs: number
}

interface History {
  readonly world: World
  readonly arrivals: Arrivals
  readonly subscriptions: Subscription[]
}

export const topics: MakeWorkload = (world, random) => {
  const history: History = { world, arrivals: new Arrivals(world), subscriptions: [] }
  const checks: (() => void)[] = []
  return {
    start(run) {
      run.node.on('gap', (gap) => {
        for (const topic of gap.topics ?? []) noteGap(history, run, topic)
      })
      for (const topic of TOPICS) if (random.chance(0.3)) toggle(history, run, topic)
    },
    act(run) {
      const topic = pick(random, TOPICS)
      const { publish, subscribers } = run.node.topic(topic)
      if (world.nowMs >= world.recoveredMs) {
        const call = world.call(run, 'subscribers', () => subscribers())
        checks.push(() => checkSubscribers(history, call, topic))
      } else if (random.chance(0.15)) toggle(history, run, pick(random, TOPICS))
      for (const size of drawSizes(world, random)) {
        const call = world.call(run, 'publish', (id) => publish(textOf(id, size), optionsOf(id)))
        checks.push(() => checkPublish(history, call, topic))
      }
    },
    check() {
      for (const { call } of history.subscriptions) checkSubscribe(world, call)
      for (const check of checks) check()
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
    subscriptions.push({ topic, call, stopMs: NEVER, gapMs: -NEVER })
  } else if (present.call.value !== undefined) {
    present.call.value()
    present.stopMs = world.nowMs
  }
}

function subscribe({ arrivals }: History, run: Run, name: string): Promise<() => void> {
  const topic = run.node.topic(name, name === TYPED ? TYPE : {})
  if (name === TYPED) return topic.subscribe((message) => arrivals.noteTyped(run, name, message))
  const note = (message: Message) => arrivals.note(run, name, message)
  return name === LOOPED ? loop(topic, note) : topic.subscribe(note)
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

function noteGap(history: History, run: Run, topic: string): void {
  const { world } = history
  const subscription = find(history, run, topic)
  if (subscription === undefined) return
  subscription.gapMs = world.nowMs
  world.count('gap in a topic')
  if (topic === TYPED || world.runs.some((other) => areWorkers(run, other))) return
  if (world.nowMs > world.recoveredMs) world.report('recovers', subscription.call, 'still has gaps')
  else if (run.stopMs === NEVER && hasOnlyLeaves(world))
    world.report('leave', subscription.call, `has a gap at ${Math.round(world.nowMs)} ms`)
}

/** Whether nothing but a leave can have caused a gap now. Members that have just started may not know each other. */
function hasOnlyLeaves({ runs, plan, nowMs, outages }: World): boolean {
  const isSettled = runs.every(
    ({ isKilled, startMs }) => !isKilled && startMs + 2 * JOIN_MS < nowMs,
  )
  return isSettled && outages.length === 0 && !plan.hasTinyLimits
}

function checkSubscribe(world: World, call: Call<unknown>): void {
  const { run, atMs, settledMs, error } = call
  if (run.stopMs <= settledMs || run.pausedUntilMs >= atMs) return
  if (error !== undefined && !(world.plan.hasTinyLimits && causeOf(error) === 'HEARSAY_NO_ROOM')) {
    world.report('delivery', call, `rejects: ${error.message}`)
  }
  const tookMs = Math.floor(
    settledMs - Math.max(atMs, Math.min(run.readyMs + OTHER_SEEDS_MS, run.startMs + JOIN_MS)),
  )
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

function checkPublish(history: History, call: Call<Delivery>, topic: string): void {
  const { world, arrivals, subscriptions } = history
  // A loop may drop a message that it has taken. The check of gaps below covers that.
  if (topic !== LOOPED) arrivals.checkTaken(call, call.value?.taken ?? [])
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
    if (mustReach && !refusing.includes(run.name))
      world.report('recovers', call, `does not reach ${run.id}`)
    else if (needsGap(call, subscription))
      world.report('delivery', call, `is lost, and ${run.id} has no gap`)
  }
}

/** Whether a subscriber that has missed this message lacks the `gap` event that it is promised. */
function needsGap(
  call: Call<Delivery>,
  { call: subscribed, stopMs, gapMs }: Subscription,
): boolean {
  if (call.error !== undefined || stopMs < NEVER || subscribed.run.stopMs < NEVER) return false
  if (call.run.stopMs === NEVER) return gapMs < call.atMs
  // The publisher has ended. If the two were ever connected, the gap came when they lost each other.
  const wereConnected = call.run.startMs < 0 && subscribed.atMs <= call.run.readyMs
  return wereConnected && gapMs < 0
}
