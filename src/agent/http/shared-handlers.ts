// The handlers of the routes for shared values. Here the values of maps are bytes; programs that
// give them types use a codec of their own.

import type { SharedExtreme, SharedMap, Written } from '../../host/api/shared-kinds-api.ts'
import { codecs } from '../../host/base/codecs.ts'
import { mapReadersOf } from '../../host/state/map-readers.ts'
import { singleKinds } from '../choices.ts'
import { apiVersion } from '../contract.ts'
import { timestamp } from '../terminal/time.ts'
import type { AgentSide } from './agent-side.ts'
import { catchUp, type Handlers, Refused } from './call.ts'
import { refuse } from './guard.ts'
import type { SharedRouteId } from './routes.ts'
import type { ExplainQuery } from './shared-shapes.ts'
import { entryOf, listedSharedKeyJson, sharedKeyJson } from './shared-views.ts'
import { LIST_MAX } from './state-shapes.ts'
import { windowOf } from './state-views.ts'
import { findRefusal } from './unreadable.ts'

export const sharedHandlers: Handlers<SharedRouteId> = {
  sharedMaps: async ({ agent, query }) => {
    const all = agent.node.state.list().filter(({ name }) => name.startsWith(query.prefix ?? ''))
    const { items, more } = windowOf(all, query)
    return {
      apiVersion,
      kind: 'SharedMapList',
      at: timestamp(agent.nowMs()),
      seenBy: agent.node.name,
      maps: items.map(({ kind: type, ...rest }) => ({ type, ...rest })),
      more,
    }
  },

  sharedKeys: async (call) => {
    const { param, query } = call
    const agent = await catchUp(call)
    const map = mapOf(agent, param)
    const { items, more } = windowOf(map.keys(query.prefix), query)
    return {
      apiVersion,
      kind: 'SharedKeyList',
      at: timestamp(agent.nowMs()),
      seenBy: agent.node.name,
      map: param,
      keys: items.flatMap((key) => entryOf(map, key) ?? []).map(listedSharedKeyJson),
      opened: mapReadersOf(agent.node.state).has(param),
      more,
    }
  },

  sharedKey: async (call) => {
    const { param, key } = call
    const entry = entryOf(mapOf(await catchUp(call), param), key)
    if (entry === undefined) throw noSuchKey(key)
    return sharedKeyJson(param, entry)
  },

  setSharedKey: async ({ agent, param, key, query: { check, ...options }, body }) => {
    if (check === true) await checkReadable(agent, param, body)
    return writtenJson(param, key, await mapOf(agent, param).set(key, body, options))
  },

  deleteSharedKey: async ({ agent, param, key, query }) => {
    const map = mapOf(agent, param)
    if (!map.has(key)) throw noSuchKey(key)
    return writtenJson(param, key, await map.delete(key, query))
  },

  counter: async (call) => counterJson(await catchUp(call), call.param),

  count: async ({ agent, param, query, body }) => {
    const done = await agent.node.state.counter(param).add(body.by, query)
    return { ...counterJson(agent, param), ...done }
  },

  elements: async (call) => {
    const { param, query } = call
    const { node } = await catchUp(call)
    const { limit = LIST_MAX } = query
    const { items, more } = windowOf(node.state.set(param).values(), { ...query, limit })
    return { apiVersion, kind: 'Set', name: param, elements: items, more }
  },

  addElement: async ({ agent, param, key, query }) =>
    writtenJson(param, key, await agent.node.state.set(param).add(key, query)),

  removeElement: async ({ agent, param, key, query }) => {
    const set = agent.node.state.set(param)
    if (!set.has(key)) throw noSuchElement(param, key)
    return writtenJson(param, key, await set.remove(key, query))
  },

  flag: async (call) => {
    const { node } = await catchUp(call)
    const { name, isRaised } = node.state.flag(call.param)
    return { apiVersion, kind: 'Flag', name, raised: isRaised }
  },

  raiseFlag: async ({ agent, param, query }) =>
    writtenJson(param, '', await agent.node.state.flag(param).raise(query)),

  max: async (call) => extremeJson((await catchUp(call)).node.state.max(call.param)),

  offerMax: async ({ agent, param, query, body }) => {
    const max = agent.node.state.max(param)
    const done = await max.offer(body.value, query)
    return { ...extremeJson(max), ...done }
  },

  min: async (call) => extremeJson((await catchUp(call)).node.state.min(call.param)),

  offerMin: async ({ agent, param, query, body }) => {
    const min = agent.node.state.min(param)
    const done = await min.offer(body.value, query)
    return { ...extremeJson(min), ...done }
  },

  explain: async ({ agent, query }) => {
    const { name, key, type } = checkedValue(query)
    const { kind, slots, waitingFor, behind, ...rest } = agent.node.state.explain(name, key, type)
    const seenBy = agent.node.name
    const copies = slots.map(({ coveredBy, behind, hidden = null, ...slot }) => {
      return { ...slot, hidden, coveredBy: [...coveredBy], behind: [...behind] }
    })
    return {
      apiVersion,
      kind: 'StateExplanation',
      seenBy,
      type: kind,
      ...rest,
      slots: copies,
      ...(behind === undefined ? {} : { behind: [...behind] }),
      waitingFor: [...waitingFor],
    }
  },

  compare: async ({ agent: { node }, query, signal }) => {
    const { name, key, type } = checkedValue(query)
    const found = await node.state.compare(name, key, type, { timeoutMs: query.timeoutMs, signal })
    const { exists, same, behind, ahead, unknown } = found
    const members = {
      same: [...same],
      behind: [...behind],
      ahead: [...ahead],
      unknown: [...unknown],
    }
    return {
      apiVersion,
      kind: 'KeyComparison',
      seenBy: node.name,
      type,
      name,
      key,
      exists,
      ...members,
    }
  },
}

/** The value that a query names; refuses a key for a type without keys, and a missing one. */
function checkedValue({ name, key = '', type = 'map' }: ExplainQuery) {
  const isSingle = singleKinds.includes(type)
  if (isSingle === (key === '')) return { name, key, type }
  const problem = isSingle
    ? `a ${type} has no keys; leave it out`
    : `it is missing, and a ${type} needs one`
  throw new Refused(refuse(400, 'bad-request', `key: ${problem}`))
}

function mapOf({ node }: AgentSide, name: string): SharedMap<Uint8Array> {
  return node.state.map(name, { codec: codecs.bytes() })
}

async function checkReadable({ node }: AgentSide, map: string, value: Uint8Array): Promise<void> {
  const refusal = await findRefusal(node, map, value)
  if (refusal === undefined) return
  const message = `the map ${JSON.stringify(map)} of ${refusal.member} cannot read this value: ${refusal.problem}`
  throw new Refused(refuse(400, 'unreadable', message))
}

function writtenJson(map: string, key: string, { acked, needed }: Written) {
  return { apiVersion, kind: 'SharedWritten', map, key, acked, needed } as const
}

function counterJson({ node }: AgentSide, name: string) {
  return { apiVersion, kind: 'Counter', name, value: node.state.counter(name).value } as const
}

function extremeJson({ name, value }: SharedExtreme) {
  return { apiVersion, kind: 'Extreme', name, value: value ?? null } as const
}

function noSuchElement(set: string, element: string): Refused {
  const message = `${JSON.stringify(element)} is not in the set ${JSON.stringify(set)}`
  return new Refused(refuse(404, 'no-such-element', message))
}

function noSuchKey(key: string): Refused {
  return new Refused(refuse(404, 'no-such-key', `there is no key ${JSON.stringify(key)}`))
}
