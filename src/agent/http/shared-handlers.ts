// The handlers of the routes for shared values. Here the values of maps are bytes; programs that
// give them types use a codec of their own.

import { KEY_TTL_MS_MAX } from '../../core/base/limits.ts'
import type {
  MapMeta,
  MapWriteOptions,
  SharedExtreme,
  SharedMap,
  Written,
} from '../../host/api/shared-kinds-api.ts'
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
import { entryOf, hashOf, listedSharedKeyJson, sharedKeyJson } from './shared-views.ts'
import { LIST_MAX } from './state-shapes.ts'
import { windowOf } from './state-views.ts'
import { askReaders } from './unreadable.ts'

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

  setSharedKey: async ({ agent, param, key, query, body }) => {
    const { check = 'false', replaces, ...options } = query
    if (check !== 'false') await checkReadable(agent, param, body, check === 'required')
    // No `await` may come between the comparison and the write.
    const map = mapOf(agent, param)
    checkUnchanged(map, key, replaces)
    const kept = replaces === undefined ? {} : lifeOf(map.meta(key), agent.nowMs())
    return writtenJson(param, key, await map.set(key, body, { ...kept, ...options }))
  },

  deleteSharedKey: async ({ agent, param, key, query: { replaces, ...options } }) => {
    const map = mapOf(agent, param)
    checkUnchanged(map, key, replaces)
    // A key that is missing here is deleted too, since its write may not have arrived yet.
    const [wasHere, written] = [map.keys(key).includes(key), await map.delete(key, options)]
    if (!wasHere) throw noSuchKey(key)
    return writtenJson(param, key, written)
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
    const [wasHere, written] = [set.has(key), await set.remove(key, query)]
    if (!wasHere) throw noSuchElement(param, key)
    return writtenJson(param, key, written)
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

async function checkReadable(
  { node }: AgentSide,
  map: string,
  value: Uint8Array,
  needsReader: boolean,
): Promise<void> {
  const verdict = await askReaders(node, map, value)
  const name = JSON.stringify(map)
  if (verdict.kind === 'refused') {
    const message = `the map ${name} of ${verdict.member} cannot read this value: ${verdict.problem}`
    throw new Refused(refuse(400, 'unreadable', message))
  }
  if (verdict.kind === 'unopened' && needsReader) {
    const message = `no member that answered has opened the map ${name}; start one, or send check=true`
    throw new Refused(refuse(409, 'unchecked', message))
  }
}

/** Compares with this agent's copy, so it cannot see a write that is still on its way. */
function checkUnchanged(map: SharedMap<Uint8Array>, key: string, hash: string | undefined): void {
  if (hash === undefined) return
  const value = map.get(key)
  if (hash === (value === undefined ? 'none' : hashOf(value))) return
  const message = `the key ${JSON.stringify(key)} has changed; read it again, and send its new hash`
  throw new Refused(refuse(409, 'changed', message))
}

/** The options with which a write keeps the expiry and the lease of a key. */
function lifeOf(meta: MapMeta | undefined, nowMs: number): MapWriteOptions {
  if (meta === undefined) return {}
  const { lease, expiresMs } = meta
  if (expiresMs === undefined) return { lease }
  return { lease, ttlMs: Math.min(KEY_TTL_MS_MAX, Math.max(1, Math.floor(expiresMs - nowMs))) }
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
