// The sources of the stream routes: a log, a filter for its items, and items to send first.

import { codecs } from '../../host/base/codecs.ts'
import { trimList } from '../../host/base/lists.ts'
import { apiVersion } from '../contract.ts'
import { jsonText } from '../terminal/text.ts'
import { timestamp } from '../terminal/time.ts'
import type { AgentSide } from './agent-side.ts'
import { JOIN_WAIT_MS, Refused } from './call.ts'
import type { LoggedItem } from './event-log.ts'
import type { StreamOptions } from './event-stream.ts'
import { refuse } from './guard.ts'
import type { QueryOf, StreamRouteId } from './routes.ts'
import type { StreamItem } from './shapes.ts'
import { entryOf, sharedChangeJson } from './shared-views.ts'
import { livingOf } from './state-handlers.ts'
import { stateChangeJson } from './state-views.ts'
import { topicStream } from './topic-stream.ts'

export type StreamSource = Pick<StreamOptions, 'log' | 'lastId' | 'isWanted' | 'first'> & {
  /** Begins to fill the log, until the signal aborts. The answer waits for it. */
  readonly start?: (ended: AbortSignal) => Promise<void>
}

/** One source for each stream route. `lastId` is the `Last-Event-ID` of a reader that resumes. */
export type StreamSources = {
  readonly [Id in StreamRouteId]: (
    agent: AgentSide,
    query: QueryOf<Id>,
    lastId: string | undefined,
  ) => StreamSource
}

export const streamSources: StreamSources = {
  events: ({ events }, { kinds, after, last = '0' }, lastId = after) => {
    const wanted = kinds === undefined ? undefined : new Set(trimList(kinds.split(',')))
    const isWanted = ({ kind }: LoggedItem) => wanted === undefined || wanted.has(kind)
    return { log: events, lastId: lastId ?? events.idBeforeLast(Number(last), isWanted), isWanted }
  },

  // The subscription may have ended with the last connection, so a reader resumes with a gap, at the present.
  subscribe: (agent, { topic }, lastId) => ({
    ...topicStream(agent, topic),
    lastId: undefined,
    first: lastId ? asItems([], gapOf(agent)) : undefined,
  }),

  watchState: (agent, query, lastId = query.after) => {
    const { map, node, prefix = '' } = query
    if (map !== undefined && node !== undefined) {
      const message = 'node: keys of a map do not belong to a member; leave out node or map'
      throw new Refused(refuse(400, 'bad-request', message))
    }
    const log = map === undefined ? agent.stateLogs.own(node) : agent.stateLogs.map(map)
    const isWanted = ({ subject }: LoggedItem) => subject?.key.startsWith(prefix) === true
    const resumes = lastId !== undefined && log.holdsAllSince(lastId)
    if (query.initial !== 'true' || resumes) return { log, lastId, isWanted }
    // Send the present state first. A reader that missed changes gets a gap before it, upon which
    // it drops its old state.
    const there = map === undefined ? ownKeys(agent, node, prefix) : mapKeys(agent, map, prefix)
    const first = asItems(there, lastId === undefined ? undefined : gapOf(agent))
    const start = async (signal: AbortSignal) => {
      if (!agent.isReady()) await agent.node.ready({ timeoutMs: JOIN_WAIT_MS, signal })
    }
    return { log, lastId: undefined, isWanted, first, start }
  },
}

function* ownKeys(
  agent: AgentSide,
  node: string | undefined,
  prefix: string,
): Generator<StreamItem> {
  const nodes = node === undefined ? livingOf(agent) : [node]
  for (const one of nodes) {
    const { keys, get } = agent.node.state.of(one)
    // While a slow reader reads, hold only the names, not copies of all values.
    for (const name of keys(prefix)) {
      const item = get(name)
      if (item !== undefined) yield stateChangeJson({ kind: 'set', ...item }, seenOf(agent))
    }
  }
}

function* mapKeys(agent: AgentSide, name: string, prefix: string): Generator<StreamItem> {
  const map = agent.node.state.map(name, { codec: codecs.bytes() })
  for (const key of map.keys(prefix)) {
    const entry = entryOf(map, key)
    if (entry !== undefined) yield sharedChangeJson(name, { kind: 'set', ...entry }, seenOf(agent))
  }
}

/** These items are not in the log, so a reader that loses its connection here starts again. */
function* asItems(
  there: Iterable<StreamItem>,
  gap: StreamItem | undefined,
): Generator<LoggedItem, undefined> {
  const asItem = (item: StreamItem): LoggedItem => {
    return { id: undefined, kind: item.kind, json: jsonText(item), subject: undefined }
  }
  if (gap !== undefined) yield asItem(gap)
  for (const item of there) yield asItem(item)
  return undefined
}

function gapOf(agent: AgentSide): StreamItem {
  return { apiVersion, kind: 'gap', ...seenOf(agent), missed: 1 }
}

function seenOf({ node, nowMs }: AgentSide) {
  return { at: timestamp(nowMs()), seenBy: node.name }
}
