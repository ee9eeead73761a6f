// The subscriptions of HTTP readers. All messages wait in one log, so their memory does not grow with
// the number of readers or topics. A slow reader gets a gap, and delays no publisher.

import { apiVersion } from '../contract.ts'
import { timestamp } from '../terminal/time.ts'
import type { AgentSide } from './agent-side.ts'
import { EventLog, type LoggedItem } from './event-log.ts'
import { payloadFields } from './fields.ts'

const LIMITS = { entries: 10_000, bytes: 8 * 1_048_576 }
const JOIN_MS = 3000

interface Subscription {
  readers: number
  /** Resolves with the function that ends it. */
  readonly started: Promise<() => void>
}

interface Shared {
  readonly log: EventLog
  readonly subscriptionByTopic: Map<string, Subscription>
}

const sharedByAgent = new WeakMap<AgentSide, Shared>()

export function topicStream(agent: AgentSide, name: string) {
  const { log, subscriptionByTopic } = sharedOf(agent)
  const start = async (ended: AbortSignal): Promise<void> => {
    const subscription = subscriptionByTopic.get(name) ?? {
      readers: 0,
      started: subscribe(agent, name, log),
    }
    subscriptionByTopic.set(name, subscription)
    subscription.readers++
    void closed(agent.events, ended).then(() => {
      if (agent.events.isClosed) log.close()
      if (--subscription.readers > 0) return
      subscriptionByTopic.delete(name)
      subscription.started.then(
        (stop) => stop(),
        () => {},
      )
    })
    await subscription.started
  }
  const isWanted = ({ subject }: LoggedItem) => subject?.key === name
  return { log, start, isWanted }
}

function sharedOf(agent: AgentSide): Shared {
  const shared = sharedByAgent.get(agent) ?? {
    log: new EventLog(agent.node.name, agent.nowMs, LIMITS),
    subscriptionByTopic: new Map(),
  }
  sharedByAgent.set(agent, shared)
  return shared
}

async function subscribe({ node, nowMs }: AgentSide, name: string, log: EventLog) {
  const topic = node.topic(name)
  const add = (kind: string, fields: object) =>
    log.add(
      { apiVersion, kind, at: timestamp(nowMs()), seenBy: node.name, topic: name, ...fields },
      { key: name },
    )
  await node.ready({ timeoutMs: JOIN_MS })
  const unsubscribe = await topic.subscribe(({ from, headers, payload }) => {
    add('message', { from, headers, ...payloadFields(payload) })
  })
  const stopGaps = node.on('gap', ({ topics }) => {
    if (topics?.includes(name)) add('gap', { missed: 0 })
  })
  return () => {
    unsubscribe()
    stopGaps()
  }
}

/** Resolves when the agent closes its log of events, or the signal aborts. */
async function closed(events: EventLog, signal: AbortSignal): Promise<void> {
  while (!events.isClosed && !signal.aborted) await events.changed(signal)
}
