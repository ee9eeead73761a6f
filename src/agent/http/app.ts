// Serves the route table with hono. A request passes the checks of token and rate, then the schemas
// of query and body, then its handler. Errors become HTTP statuses here, without stack traces.

import { randomInt } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import { type Context, Hono } from 'hono'
import * as v from 'valibot'
import { HearsayError, type HearsayErrorCode } from '../../core/index.ts'
import { codeOf } from '../contract.ts'
import { jsonText } from '../terminal/text.ts'
import { valueFormOf } from './accept.ts'
import type { AgentSide } from './agent-side.ts'
import { type Reading, readBody, readNoBody, readQuery, readValue } from './bodies.ts'
import { afterJoin, type Call, Refused } from './call.ts'
import { eventStream } from './event-stream.ts'
import { type AccessGuard, type Refusal, refuse } from './guard.ts'
import { handlers } from './handlers.ts'
import { escapeProblem, NO_PAGES, strayRefusal } from './paths.ts'
import type { Route } from './route.ts'
import { type QueryOf, type RouteId, routes, type StreamRouteId } from './routes.ts'
import type { Sessions } from './sessions.ts'
import { valueFields } from './state-shapes.ts'
import { streamSources } from './streams.ts'

const STREAMS_MAX = 32
const HEARTBEAT_MS = 15_000
const UNREAD_MS = 10_000
const streamHeaders = { 'Content-Type': 'text/event-stream' }

const STATUS_BY_CODE: Readonly<
  Record<HearsayErrorCode, 400 | 404 | 409 | 413 | 500 | 502 | 503 | 504>
> = {
  HEARSAY_CONFIG: 400,
  HEARSAY_BIND_FAILED: 500,
  HEARSAY_JOIN_FAILED: 502,
  HEARSAY_TOO_LARGE: 413,
  HEARSAY_NO_SUCH_MEMBER: 404,
  HEARSAY_NOT_READY: 503,
  HEARSAY_MEMBER_ALIVE: 409,
  HEARSAY_LEFT: 503,
  HEARSAY_CLOSED: 503,
  HEARSAY_TIMEOUT: 504,
  HEARSAY_NO_ROOM: 413,
  HEARSAY_CLOCK_AHEAD: 503,
  HEARSAY_NOT_SHARING: 409,
  HEARSAY_KEYS: 409,
  HEARSAY_NOT_TAKEN: 502,
  HEARSAY_QUEUE_FULL: 503,
  HEARSAY_NO_QUORUM: 503,
  HEARSAY_JOB_FAILED: 502,
  HEARSAY_DATA_DIR: 500,
  HEARSAY_DISK_FAILED: 503,
}

export interface AppOptions {
  readonly agent: AgentSide
  readonly accessGuard: AccessGuard
  /** The sessions of browsers, if pages are served. */
  readonly sessions?: Sessions | undefined
  /** The routes to serve; all by default. */
  readonly only?: readonly RouteId[] | undefined
  /** Receives internal errors; the caller only learns that there was one. */
  readonly onError: (error: unknown) => void
}

/** Builds the API as a hono app. `judgeHead` has accepted the head of each request before. */
export function createApp(options: AppOptions): Hono {
  const app = new Hono()
  const streams = { open: 0 }
  app.use(async ({ req }, next) => {
    const refusal = escapeProblem(req.raw.url)
    if (refusal === undefined) return await next()
    return refusalResponse(refusal)
  })
  const ids = options.only ?? routeIds()
  for (const id of ids) {
    const route: Route = routes[id]
    app.on(route.method, route.path, async (context) => {
      const refusal = await judge(options, route, context)
      if (refusal !== undefined) return refusalResponse(refusal)
      if (isStream(id)) return await openStream(id, options.agent, streams, context)
      return await answer(id, options, context)
    })
  }
  if (options.sessions === undefined) app.get('/', () => refusalResponse(NO_PAGES))
  else openSessions(app, options.sessions, options)
  app.notFound(({ req }) =>
    refusalResponse(
      strayRefusal(
        ids.map((id) => routes[id]),
        req.method,
        req.raw.url,
      ),
    ),
  )
  app.onError((error, { req }) => errorResponse(error, req.raw.signal, options.onError))
  return app
}

function routeIds(): readonly RouteId[] {
  return Object.keys(routes).filter((id): id is RouteId => id in routes)
}

function isStream(id: RouteId): id is StreamRouteId {
  return routes[id].answer.kind === 'stream'
}

/** Adds the routes that only the pages use. A browser sends the token once to get a session. */
function openSessions(app: Hono, sessions: Sessions, options: AppOptions): void {
  app.get('/session', ({ req }) => {
    const isOutdated = sessions.isOutdated(req.header('cookie'), req.header('host') ?? '')
    return jsonResponse(200, { mayWrite: sessions.mayWrite, isOutdated })
  })
  app.post('/session', async (context) => {
    const refusal = await judge({ ...options, sessions: undefined }, { scope: 'admin' }, context)
    if (refusal !== undefined) return refusalResponse(refusal)
    const headers = { 'Set-Cookie': sessions.cookie(context.req.header('host') ?? '') }
    return new Response(null, { status: 204, headers })
  })
}

async function judge(
  { agent, accessGuard, sessions }: AppOptions,
  { scope }: Pick<Route, 'scope'>,
  { req }: Context,
): Promise<Refusal | undefined> {
  const isKnown = sessions?.admits(req.header('cookie'), scope) === true
  const verdict = accessGuard.judge(scope, req.header('authorization'), agent.nowMs(), isKnown)
  if (verdict.kind === 'pass') return undefined
  // A random wait slows down guessing, and hides how long the check of the token took.
  if (verdict.slowly) await wait(randomInt(200, 301))
  return verdict.refusal
}

async function answer<Id extends Exclude<RouteId, StreamRouteId>>(
  id: Id,
  { agent, accessGuard, sessions }: AppOptions,
  context: Context,
): Promise<Response> {
  const route: Route = routes[id]
  const query = readQuery(route.query, context.req.queries())
  if (!query.ok) return refusalResponse(query.refusal)
  const asksMembers = route.asksMembers === true || context.req.query('sync') !== undefined
  const tooFast = asksMembers ? accessGuard.judgeQuestion(agent.nowMs()) : undefined
  if (tooFast !== undefined) return refusalResponse(tooFast)
  const body = await bodyOf(route, context.req.raw)
  if (body !== undefined && !body.ok) return refusalResponse(body.refusal)
  const isKnown = () => sessions?.admits(context.req.header('cookie'), 'read') === true
  const call = {
    agent,
    mayRead:
      route.scope !== 'open' || accessGuard.mayRead(context.req.header('authorization'), isKnown()),
    param: firstPart(context),
    key: context.req.param('key') ?? '',
    query: query.value,
    body: body?.value,
    signal: context.req.raw.signal,
  }
  // The schemas of this route have read query and body, but the compiler cannot connect the types.
  const result: unknown = await afterJoin(call, () => handlers[id](call as Call<Id>))
  if (route.answer.kind === 'value') return valueResponse(result, context.req.header('accept'))
  if (typeof result !== 'string') return jsonResponse(200, result)
  return new Response(result, { headers: { 'Content-Type': 'text/plain; version=0.0.4' } })
}

async function bodyOf(
  { method, body }: Route,
  request: Request,
): Promise<Reading<unknown> | undefined> {
  if (body === undefined) return method === 'GET' ? undefined : await readNoBody(request)
  return body === 'value' ? await readValue(request) : await readBody(request, body)
}

/** Returns the path parameter that is not the key. */
function firstPart({ req }: Context): string {
  const named = Object.entries(req.param()).find(([name]) => name !== 'key')
  return named?.[1] ?? ''
}

async function openStream(
  id: StreamRouteId,
  agent: AgentSide,
  streams: { open: number },
  context: Context,
): Promise<Response> {
  const query = readQuery(routes[id].query, context.req.queries())
  if (!query.ok) return refusalResponse(query.refusal)
  if (streams.open >= STREAMS_MAX) {
    const message = `the limit of ${STREAMS_MAX} open event streams is reached`
    return refusalResponse(refuse(503, 'too-many-streams', message))
  }
  // The schema of this route has read the query, but the compiler cannot connect the types.
  const asked = query.value as QueryOf<'events'> & QueryOf<'watchState'> & QueryOf<'subscribe'>
  // This may throw, so it comes before the stream is counted as open.
  const source = streamSources[id](agent, asked, context.req.header('last-event-id'))
  // Hono answers HEAD through the GET route and drops the body unread, so no stream is opened.
  if (context.req.raw.method === 'HEAD') return new Response(null, { headers: streamHeaders })
  streams.open += 1
  const ended = new AbortController()
  const body = eventStream({
    ...source,
    heartbeatMs: HEARTBEAT_MS,
    unreadMs: UNREAD_MS,
    signal: context.req.raw.signal,
    onEnd: () => {
      streams.open -= 1
      ended.abort()
    },
  })
  await source.start?.(ended.signal).catch(async (error: unknown) => {
    await body.cancel()
    throw error
  })
  return new Response(body, { headers: streamHeaders })
}

/** Answers a value in the requested format, with its bytes unchanged. */
function valueResponse(result: unknown, accept: string | undefined): Response {
  const form = valueFormOf(accept)
  const { text, valueBase64 } = v.parse(valueFields, result)
  if (form === undefined || (form === 'text' && text === null)) {
    const message =
      form === undefined
        ? 'values are available as application/json, text/plain or application/octet-stream'
        : 'the value is not valid UTF-8; request application/octet-stream'
    return refusalResponse(refuse(406, 'not-acceptable', message))
  }
  if (form === 'json') return jsonResponse(200, result)
  const type = form === 'text' ? 'text/plain; charset=utf-8' : 'application/octet-stream'
  return new Response(Buffer.from(valueBase64, 'base64'), { headers: { 'Content-Type': type } })
}

function errorResponse(
  error: Error,
  signal: AbortSignal,
  onError: AppOptions['onError'],
): Response {
  if (error instanceof HearsayError) {
    const { code, message } = error
    return jsonResponse(STATUS_BY_CODE[code], { error: { code, message } })
  }
  if (error instanceof Refused) return refusalResponse(error.refusal)
  // The reason of the signal is a text, which reaches this function as the message of an error.
  if (codeOf(error) === 'ECONNRESET' || error.message === signal.reason) {
    // The caller closed the connection early: this is no internal error, and the answer has no reader.
    return refusalResponse(refuse(400, 'bad-request', 'the body is incomplete'))
  }
  onError(error)
  const message = 'internal error of the agent; its log has the details'
  return jsonResponse(500, { error: { code: 'internal', message } })
}

/** Builds the HTTP answer for a refusal. */
export function refusalResponse({ status, code, message, allow }: Refusal): Response {
  const response = jsonResponse(status, { error: { code, message } })
  if (allow !== undefined) response.headers.set('Allow', allow)
  if (status === 401) response.headers.set('WWW-Authenticate', 'Bearer realm="hearsay"')
  return response
}

function jsonResponse(status: number, body: unknown): Response {
  const headers = { 'Content-Type': 'application/json; charset=utf-8' }
  return new Response(`${jsonText(body)}\n`, { status, headers })
}
