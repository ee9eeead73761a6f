// The handlers of the HTTP routes. The compiler checks that each row of routes.ts has one.

import { HearsayError } from '../../core/index.ts'
import type { MemberFilter, MemberStatus } from '../../host/api/event-api.ts'
import { trimList } from '../../host/base/lists.ts'
import { AS_INTERNAL } from '../../host/base/reserved-names.ts'
import { TRACE_EVENT } from '../../host/base/trace-event.ts'
import { JoinError } from '../../host/members/join-failures.ts'
import { statuses } from '../choices.ts'
import { apiVersion } from '../contract.ts'
import { detectionOf } from '../detection.ts'
import { notReadyText } from '../not-ready.ts'
import { timestamp } from '../terminal/time.ts'
import { activityHandlers } from './activity-handlers.ts'
import { type AgentSide, metricOf } from './agent-side.ts'
import { type Handlers, Refused } from './call.ts'
import { payloadOf, tagsOf } from './fields.ts'
import { refuse } from './guard.ts'
import { keyHandlers } from './key-handlers.ts'
import { lazyModule } from './lazy-module.ts'
import { removeEverywhere } from './remove-everywhere.ts'
import type { AnswerOf, QueryOf } from './routes.ts'
import type { JoinedJson } from './shapes.ts'
import { sharedHandlers } from './shared-handlers.ts'
import { stateHandlers } from './state-handlers.ts'
import { coverageJson, memberJson, viewsJson, whyJson } from './views.ts'

/** Loaded at the first scrape, since it takes longer to load than the rest of the API. */
const loadMetrics = lazyModule(() => import('./metrics.ts'))

const ASK_MS = 1500
const JOIN_MS = 10_000
const PROBE_OK = { apiVersion, kind: 'Probe', status: 'ok' } as const

export const handlers: Handlers = {
  live: async () => PROBE_OK,

  ready: async ({ agent }) => {
    if (agent.isLeaving()) throw new Refused(refuse(503, 'not-ready', 'this agent is leaving'))
    if (agent.isReady()) return PROBE_OK
    throw new Refused(refuse(503, 'not-ready', `this agent ${notReadyText(agent.node)}`))
  },

  health: async ({ agent, mayRead }) => ({
    apiVersion,
    kind: 'Health',
    status: agent.isLeaving() ? 'leaving' : 'ok',
    ready: agent.isReady() && !agent.isLeaving(),
    ...(mayRead && {
      name: agent.node.name,
      encrypted: agent.encrypted,
      exposed: [...agent.exposures()],
      healthScore: metricOf(agent.node.metrics(), 'health_score'),
      members: countByStatus(agent),
    }),
  }),

  info: async ({ agent }) => infoOf(agent),

  members: async ({ agent, query }) => ({
    apiVersion,
    kind: 'MemberList',
    at: timestamp(agent.nowMs()),
    seenBy: agent.node.name,
    members: agent.node
      .members(filterOf(query))
      .map(memberJson)
      .sort((a, b) => (a.name < b.name ? -1 : 1)),
  }),

  member: async ({ agent, param }) => {
    const [found] = agent.node.members({ name: param })
    if (found === undefined) throw noSuchMember(param)
    const at = timestamp(agent.nowMs())
    const seenBy = agent.node.name
    return { apiVersion, kind: 'Member', at, seenBy, member: memberJson(found) }
  },

  figures: async ({ agent }) => ({
    apiVersion,
    kind: 'Figures',
    seenBy: agent.node.name,
    samples: agent.figures.list().map(({ at, values }) => ({ at, values: { ...values } })),
  }),
  cases: async ({ agent }) => ({
    apiVersion,
    kind: 'CaseList',
    seenBy: agent.node.name,
    cases: [...agent.cases.list()],
  }),
  why: async ({ agent, param, signal }) => {
    const why = await agent.node.investigate(param, { signal })
    if (why === undefined) throw noSuchMember(param)
    return whyJson(why, agent.node.name, agent.nowMs())
  },

  remove: async ({ agent: { node }, param: name, query }) => {
    const done = { apiVersion, kind: 'Done', name } as const
    if (query.all === 'true') return { ...done, at: await removeEverywhere(node, name) }
    await node.remove(name)
    return done
  },

  join: async ({ agent, body, signal }) => {
    const timeoutMs = body.timeoutMs ?? JOIN_MS
    try {
      const result = await agent.node.join(body.addresses, { timeoutMs, signal })
      const failures = result.failures.map(({ seed, address, reason, detail }) => {
        return { seed, address, reason, detail }
      })
      return { apiVersion, kind: 'Joined', reached: [...result.reached], failures }
    } catch (error) {
      return joinFailed(error)
    }
  },

  leave: async ({ agent }) => {
    agent.leave()
    return { apiVersion, kind: 'Done', name: agent.node.name }
  },

  sendEvent: async ({ agent, body }) => {
    const { name, coalesce = false } = body
    const options = { coalesce, ...(name === TRACE_EVENT && AS_INTERNAL) }
    const { id } = await agent.node.broadcast(name, payloadOf(body), options)
    return { apiVersion, kind: 'EventSent', id, name }
  },

  coverage: async ({ agent, param, query, signal }) => {
    const timeoutMs = query.timeoutMs ?? ASK_MS
    return coverageJson(await agent.node.coverage(param, { timeoutMs, signal }))
  },

  views: async ({ agent, query, signal }) => {
    const timeoutMs = query.timeoutMs ?? ASK_MS
    return viewsJson(await agent.node.views({ timeoutMs, signal }))
  },

  checks: async ({ agent }) => ({
    apiVersion,
    kind: 'Checks',
    name: agent.node.name,
    findings: [...(await agent.check())],
  }),

  ...activityHandlers,
  ...keyHandlers,
  ...stateHandlers,
  ...sharedHandlers,

  metrics: async ({ agent }) => (await loadMetrics()).prometheusText(agent),
}

const reasonOf = (reason: unknown) =>
  typeof reason === 'string' ? { addressReason: reason } : undefined

function infoOf(agent: AgentSide): AnswerOf<'info'> {
  const { node } = agent
  const options = node.config()
  const alive = node.members({ status: ['alive', 'suspect'] }).length
  const { killedMs, usualMs, worstMs } = detectionOf(options, Math.max(2, alive))
  const finite = (ms: number) => (Number.isFinite(ms) ? Math.round(ms) : 0)
  return {
    apiVersion,
    kind: 'Info',
    name: node.name,
    address: node.address,
    ...reasonOf(options.advertiseReason),
    bound: node.bound,
    url: agent.url(),
    pid: process.pid,
    version: agent.version,
    node: process.version,
    startedAt: timestamp(agent.startedMs),
    uptimeMs: Math.round(agent.nowMs() - agent.startedMs),
    encrypted: agent.encrypted,
    exposed: [...agent.exposures()],
    label: agent.label,
    profile: String(options.profile ?? 'lan'),
    application: String(options.application ?? 'memberlist'),
    strict: options.strict === true,
    detection: {
      members: Math.max(2, alive),
      ...(killedMs !== undefined && { killedMs }),
      usualMs: finite(usualMs),
      worstMs: finite(worstMs),
    },
    config: agent.config(),
  }
}

function countByStatus(agent: AgentSide): Record<MemberStatus, number> {
  const counts = { alive: 0, suspect: 0, failed: 0, left: 0 }
  for (const member of agent.node.members()) counts[member.status] += 1
  return counts
}

function filterOf(query: QueryOf<'members'>): MemberFilter {
  const wanted = trimList((query.status ?? '').split(','))
  const status = statuses.filter((one) => wanted.includes(one))
  const tags = tagsOf(query.tag)
  return {
    ...(query.status === undefined ? {} : { status }),
    ...(Object.keys(tags).length === 0 ? {} : { tags }),
    ...(query.name === undefined ? {} : { name: query.name }),
  }
}

/** Answers a join that reached no member with the reasons, not with an error of the API. */
function joinFailed(error: unknown): JoinedJson {
  if (!(error instanceof JoinError)) throw error
  return { apiVersion, kind: 'Joined', reached: [], failures: [...error.failures] }
}

function noSuchMember(name: string): HearsayError {
  return new HearsayError('HEARSAY_NO_SUCH_MEMBER', `no member is called ${JSON.stringify(name)}`)
}
