// The HTTP API as a table: method, path, scope, description, and the schemas of query, body and
// answer. The server serves these routes, the client calls them, and docs/http-api.md is generated
// from them. A row without a handler does not compile.

import type * as v from 'valibot'
import { activityRoutes } from './activity-routes.ts'
import { keyRoutes } from './key-routes.ts'
import type { Route, Schema } from './route.ts'
import * as shapes from './shapes.ts'
import { sharedRoutes } from './shared-routes.ts'
import { stateRoutes } from './state-routes.ts'

const EVENTS = `| kind | further fields |
| --- | --- |
| \`member-join\` | \`member\`, \`rejoin\` |
| \`member-update\`, \`member-leave\`, \`member-forget\` | \`member\` |
| \`member-suspect\`, \`member-refuted\` (a false alarm, or a quick restart), \`member-failed\` | \`member\`, \`why\` as in \`/v1/members/:name/why\` |
| \`user\` | \`id\`, \`name\`, \`from\`, \`author\` (missing if a Serf agent sent it), \`sizeBytes\`, \`text\`, \`payloadBase64\`. Above 1 MiB, the last two are null. |
| \`clock-skew\` | \`node\`, \`aheadMs\`: its clock is ahead. Its writes to shared maps are delayed, and from a day on all its writes are rejected. |
| \`state-silent\` | \`node\`, \`phi\`, \`silentMs\`: the member is alive, but has sent no heartbeat of replicated state for long. Needs \`stateBeat\`. |
| \`evicted\` | \`node\`, \`generation\`, \`by\`, \`reason\`: an absent member no longer counts for majorities and tombstones. [Reasons](api/node.md#evictionreason) |
| \`resync\` | \`kept\`, \`dropped\`: how many of its own writes to shared maps this node kept and dropped, such as after a long absence |
| \`gap\` | \`missed\`: how many events are missing. Read \`/v1/members\` again. With \`topics\`, the application may have missed messages of these topics instead. |`

export const routes = {
  live: {
    method: 'GET',
    path: '/v1/live',
    scope: 'open',
    does: 'For a liveness probe: 200 while the agent runs, also while it leaves.',
    query: shapes.noQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.probe },
    errors: [],
  },
  ready: {
    method: 'GET',
    path: '/v1/ready',
    scope: 'open',
    does: 'For a readiness probe: 200 once the agent has joined, 503 before that, while it leaves, and while the other members go on without it.',
    query: shapes.noQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.probe },
    errors: ['not-ready'],
  },
  health: {
    method: 'GET',
    path: '/v1/health',
    scope: 'open',
    does: 'Whether the agent is ready. With the token, also its name, encryption, exposures and counts of members. Always answers 200.',
    query: shapes.noQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.health },
    errors: [],
  },
  info: {
    method: 'GET',
    path: '/v1/info',
    scope: 'read',
    does: 'Name, addresses and process of the agent, and all options with their sources. Never contains keys.',
    query: shapes.noQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.info },
    errors: [],
  },
  members: {
    method: 'GET',
    path: '/v1/members',
    scope: 'read',
    does: 'All members that the agent knows, failed and left ones included, sorted by name.',
    query: shapes.memberQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.memberList },
    errors: [],
  },
  member: {
    method: 'GET',
    path: '/v1/members/:name',
    scope: 'read',
    does: 'One member.',
    query: shapes.noQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.oneMember },
    errors: ['HEARSAY_NO_SUCH_MEMBER'],
  },
  why: {
    method: 'GET',
    path: '/v1/members/:name/why',
    scope: 'read',
    asksMembers: true,
    does: 'Why a member has its status: the evidence of the agent and of up to eight accusers, oldest first, and advice.',
    query: shapes.noQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.why },
    errors: ['HEARSAY_NO_SUCH_MEMBER'],
  },
  figures: {
    method: 'GET',
    path: '/v1/figures',
    scope: 'read',
    does: 'The [metrics](metrics.md) of the node as JSON: now, and every ten seconds of the last ten minutes.',
    query: shapes.noQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.figures },
    errors: [],
  },
  cases: {
    method: 'GET',
    path: '/v1/cases',
    scope: 'read',
    does: 'Suspicions since the agent started, the latest first: open ones, and the last 200 that were answered or confirmed.',
    query: shapes.noQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.caseList },
    errors: [],
  },
  remove: {
    method: 'POST',
    path: '/v1/members/:name/remove',
    scope: 'admin',
    does: 'Removes a failed or left member from the table of this agent, or of all members.',
    query: shapes.removeQuery,
    body: shapes.nothing,
    answer: { kind: 'json', shape: shapes.removed },
    errors: ['HEARSAY_NO_SUCH_MEMBER', 'HEARSAY_MEMBER_ALIVE'],
  },
  join: {
    method: 'POST',
    path: '/v1/join',
    scope: 'admin',
    does: 'Joins members at these addresses. The answer says which did not respond, and why. It is 200 also if none did.',
    query: shapes.noQuery,
    body: shapes.joinRequest,
    answer: { kind: 'json', shape: shapes.joined },
    errors: ['HEARSAY_CONFIG'],
  },
  leave: {
    method: 'POST',
    path: '/v1/leave',
    scope: 'admin',
    does: 'Leaves the cluster and stops the agent.',
    query: shapes.noQuery,
    body: shapes.nothing,
    answer: { kind: 'json', shape: shapes.done },
    errors: [],
  },
  sendEvent: {
    method: 'POST',
    path: '/v1/events',
    scope: 'write',
    does: 'Sends an event to all members, and answers when a second member has it, if there is one.',
    query: shapes.noQuery,
    body: shapes.eventRequest,
    answer: { kind: 'json', shape: shapes.eventSent },
    errors: ['HEARSAY_TOO_LARGE', 'HEARSAY_QUEUE_FULL', 'HEARSAY_TIMEOUT'],
  },
  events: {
    method: 'GET',
    path: '/v1/events',
    scope: 'read',
    does: 'Events as they happen, as a stream.',
    query: shapes.streamQuery,
    body: undefined,
    answer: { kind: 'stream', about: EVENTS },
    errors: ['too-many-streams'],
  },
  coverage: {
    method: 'GET',
    path: '/v1/events/:id/coverage',
    scope: 'read',
    asksMembers: true,
    does: 'Asks all members when and from which member they first received an event.',
    query: shapes.waitQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.coverage },
    errors: [],
  },
  views: {
    method: 'GET',
    path: '/v1/views',
    scope: 'read',
    asksMembers: true,
    does: 'Asks all members for a checksum of their member table, and groups equal ones.',
    query: shapes.waitQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.views },
    errors: [],
  },
  checks: {
    method: 'GET',
    path: '/v1/checks',
    scope: 'read',
    asksMembers: true,
    does: 'Runs the checks of `hearsay doctor` for the agent. Pings up to 32 members.',
    query: shapes.noQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.checks },
    errors: [],
  },
  ...activityRoutes,
  ...keyRoutes,
  ...stateRoutes,
  ...sharedRoutes,
  metrics: {
    method: 'GET',
    path: '/v1/metrics',
    scope: 'read',
    does: 'All [metrics](metrics.md) for Prometheus.',
    query: shapes.noQuery,
    body: undefined,
    answer: {
      kind: 'text',
      about:
        'Answer: text in the Prometheus format 0.0.4. [metrics.md](metrics.md) explains each metric.',
    },
    errors: [],
  },
} as const satisfies Readonly<Record<string, Route>>

export type RouteId = keyof typeof routes

/** The parsed query of a route. */
export type QueryOf<Id extends RouteId> = v.InferOutput<(typeof routes)[Id]['query']>

/** The parsed body of a route; undefined if the route takes none. */
export type BodyOf<Id extends RouteId> = (typeof routes)[Id]['body'] extends Schema
  ? v.InferOutput<Extract<(typeof routes)[Id]['body'], Schema>>
  : (typeof routes)[Id]['body'] extends 'value'
    ? Uint8Array
    : undefined

/** The JSON answer of a route; text for the other routes. */
export type AnswerOf<Id extends RouteId> = (typeof routes)[Id]['answer'] extends {
  readonly shape: infer Shape extends Schema
}
  ? v.InferOutput<Shape>
  : string

/** The routes of replicated state, without the stream. */
export type StateRouteId = Exclude<keyof typeof stateRoutes, StreamRouteId>

/** The routes of encryption keys. */
export type KeyRouteId = keyof typeof keyRoutes

/** The routes of shared values. */
export type SharedRouteId = keyof typeof sharedRoutes

type RoutesOf<Kind extends Route['answer']['kind']> = {
  [Id in RouteId]: (typeof routes)[Id]['answer'] extends { readonly kind: Kind } ? Id : never
}[RouteId]

/** The routes that answer JSON. */
export type JsonRouteId = RoutesOf<'json' | 'value'>

/** The routes that answer with a stream of events. */
export type StreamRouteId = RoutesOf<'stream'>
