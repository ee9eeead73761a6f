// Asks a running agent over HTTP, by the route table, and checks its answers by the same
// schemas. Every failure becomes a CommandError with the exit code and the next step
// (client-errors.ts).

import type { ClientRequest, IncomingMessage } from 'node:http'
import * as v from 'valibot'
import { nodeHttp } from '../node/builtins.ts'
import { boundedBytes } from './bounded-read.ts'
import { refusal, strangeAnswer, TimeoutError, unreachable } from './client-errors.ts'
import { CommandError, codeOf, exits } from './contract.ts'
import type { FoundAgent } from './find-agent.ts'
import { isReading, type Route } from './http/route.ts'
import {
  type AnswerOf,
  type BodyOf,
  type JsonRouteId,
  type QueryOf,
  routes,
  type StreamRouteId,
} from './http/routes.ts'
import { type StreamItem, streamItem } from './http/shapes.ts'

export interface ClientOptions {
  readonly timeoutMs: number
  readonly signal: AbortSignal
  /** Called at every answer with the agent that sent it, and true if the request only reads. */
  readonly onAnswer?: (found: FoundAgent, isRead: boolean) => void
}

export interface Question<Id extends JsonRouteId> {
  readonly param?: string
  /** The second parameter of the path, if there is one. */
  readonly key?: string
  readonly query?: Partial<Record<keyof QueryOf<Id>, string>>
  /** The request body: an object for JSON routes, bytes for routes that store a value. */
  readonly body?: BodyOf<Id>
  /** Replaces the default timeout, for routes that wait for other members. */
  readonly timeoutMs?: number
}

const ANSWER_BYTES_MAX = 64 * 1_048_576
/** An agent that is silent for so long is passed over, if another one can be asked. */
const HANGS_MS = 1000

export class AgentClient {
  #found: FoundAgent
  #hasChosen = false
  /** The first choice, if it was passed over although its process runs. */
  #hanging: FoundAgent | undefined
  readonly #timeoutMs: number
  readonly #signal: AbortSignal
  readonly #onAnswer: ClientOptions['onAnswer']

  constructor(found: FoundAgent, options: ClientOptions) {
    this.#found = found
    this.#timeoutMs = options.timeoutMs
    this.#signal = options.signal
    this.#onAnswer = options.onAnswer
  }

  /** The agent that receives requests. If it refuses the connection, the next candidate does. */
  get found(): FoundAgent {
    return this.#found
  }

  /** Asks a JSON route. Throws a `CommandError` for any answer other than 200. */
  async ask<Id extends JsonRouteId>(id: Id, question: Question<Id> = {}): Promise<AnswerOf<Id>> {
    const route: Route = routes[id]
    const response = await this.#send(route, {
      path: pathOf(route, question),
      body: sentBody(route, question.body),
      timeoutMs: question.timeoutMs ?? this.#timeoutMs,
    })
    const said = parseJson(await bodyText(response))
    if (response.statusCode !== 200) throw refusal(this.found, response.statusCode ?? 0, said)
    const shape = 'shape' in route.answer ? route.answer.shape : v.unknown()
    const result = v.safeParse(shape, said)
    if (!result.success) throw strangeAnswer(this.found)
    // The schema belongs to this route, but the compiler cannot connect the two types.
    return result.output as AnswerOf<Id>
  }

  /** Follows the event stream, as `follow` does. */
  async events(
    kinds: readonly string[] = [],
    until?: AbortSignal,
  ): Promise<AsyncGenerator<StreamItem, void, undefined>> {
    const query: { kinds?: string } = kinds.length === 0 ? {} : { kinds: kinds.join(',') }
    return await this.follow('events', query, until)
  }

  /**
   * Follows a stream until it ends, the signal aborts or `until` does. Once this resolves, no
   * later event is missed.
   */
  async follow<Id extends StreamRouteId>(
    id: Id,
    query: Partial<Record<keyof QueryOf<Id>, string>>,
    until?: AbortSignal,
  ): Promise<AsyncGenerator<StreamItem, void, undefined>> {
    const route: Route = routes[id]
    const path = pathOf(route, { query })
    const response = await this.#send(route, { path, body: undefined, timeoutMs: this.#timeoutMs })
    if (response.statusCode !== 200) {
      const said = parseJson(await bodyText(response))
      throw refusal(this.found, response.statusCode ?? 0, said)
    }
    // `until` may have aborted while the request was waiting for its answer.
    if (until?.aborted) response.destroy()
    else until?.addEventListener('abort', () => response.destroy())
    return this.#items(response)
  }

  async *#items(response: IncomingMessage): AsyncGenerator<StreamItem, void, undefined> {
    try {
      for await (const data of serverSentData(response)) {
        const result = v.safeParse(streamItem, parseJson(data))
        if (result.success) yield result.output
      }
    } catch (error) {
      // A broken connection means that the agent has stopped, which ends a stream normally.
      if (this.#signal.aborted) return
      if (codeOf(error) === '') throw error
    } finally {
      response.destroy()
    }
  }

  /** Asks for a sign of life first, since the request itself may take long on a healthy agent. */
  async #passOverSilent(): Promise<void> {
    const probe = { path: routes.live.path, body: undefined, timeoutMs: HANGS_MS }
    for (let found = this.#found; found.next !== undefined; found = found.next) {
      const error = await this.#sendTo(found, routes.live, probe).then(
        (response) => void response.resume(),
        (thrown: unknown) => thrown,
      )
      if (error instanceof TimeoutError) this.#hanging ??= found
      else if (codeOf(error) !== 'ECONNREFUSED') break
      this.#found = found.next
    }
    this.#hasChosen = true
  }

  async #send(route: Route, options: Sent): Promise<IncomingMessage> {
    // A change such as `leave` must not reach another agent only because the first one is slow.
    if (route.method !== 'GET') {
      if (this.#hanging !== undefined)
        throw unreachable(this.#hanging, new TimeoutError(), HANGS_MS)
      this.#hasChosen = true
    }
    if (!this.#hasChosen) await this.#passOverSilent()
    for (;;) {
      const { found } = this
      try {
        const response = await this.#sendTo(found, route, options)
        this.#onAnswer?.(found, isReading(route.scope))
        return response
      } catch (error) {
        this.#signal.throwIfAborted()
        // A refused connection carried no request, so asking another agent repeats no action.
        if (found.next === undefined || codeOf(error) !== 'ECONNREFUSED') {
          throw unreachable(found, error, options.timeoutMs)
        }
        this.#found = found.next
      }
    }
  }

  async #sendTo(
    { url, token }: Pick<FoundAgent, 'url' | 'token'>,
    route: Route,
    options: Sent,
  ): Promise<IncomingMessage> {
    const headers: Record<string, string> = {}
    // The sign of life omits the token: another program may be listening on that port.
    if (token !== undefined && route !== routes.live) headers.Authorization = `Bearer ${token}`
    if (options.body !== undefined) headers['Content-Type'] = options.body.type
    const request = nodeHttp().request(new URL(options.path, url), {
      method: route.method,
      headers,
      agent: false,
      signal: this.#signal,
    })
    request.end(options.body?.data)
    return await responseOf(request, options.timeoutMs)
  }
}

async function responseOf(request: ClientRequest, timeoutMs: number): Promise<IncomingMessage> {
  return await new Promise((resolve, reject) => {
    const timer = setTimeout(() => request.destroy(new TimeoutError()), timeoutMs)
    request.once('response', (response) => {
      clearTimeout(timer)
      resolve(response)
    })
    request.once('error', (error) => {
      clearTimeout(timer)
      reject(error)
    })
  })
}

/** A request without its target address. */
interface Sent {
  readonly path: string
  readonly body: SentBody | undefined
  readonly timeoutMs: number
}

interface SentBody {
  readonly type: string
  readonly data: string | Uint8Array
}

function sentBody({ body }: Route, given: unknown): SentBody | undefined {
  if (body === undefined) return undefined
  if (body !== 'value') return { type: 'application/json', data: JSON.stringify(given ?? {}) }
  const data = given instanceof Uint8Array ? given : new Uint8Array()
  return { type: 'application/octet-stream', data }
}

interface Parts {
  readonly param?: string
  readonly key?: string
  readonly query?: Readonly<Record<string, string | undefined>>
}

function pathOf(route: Route, { param = '', key = '', query = {} }: Parts): string {
  const path = route.path.replace(/:([a-z]+)/g, (_, name) => pathPart(name === 'key' ? key : param))
  const search = new URLSearchParams()
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined) search.set(name, value)
  }
  return search.size === 0 ? path : `${path}?${search.toString()}`
}

/** Rejects `.` and `..`: URL parsers treat them as folders even when they are encoded. */
function pathPart(text: string): string {
  if (text !== '.' && text !== '..') return encodeURIComponent(text)
  throw new CommandError(exits.usage, `the name ${text} cannot be part of a URL; use another name`)
}

async function bodyText(response: IncomingMessage): Promise<string> {
  const bytes = await boundedBytes(response, ANSWER_BYTES_MAX)
  if (bytes === undefined)
    throw new CommandError(exits.failed, 'the answer is larger than this command accepts')
  return bytes.toString('utf8')
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** Yields the data of each server-sent event. */
async function* serverSentData(response: IncomingMessage): AsyncGenerator<string> {
  response.setEncoding('utf8')
  let pending = ''
  for await (const part of response) {
    pending += String(part)
    if (pending.length > ANSWER_BYTES_MAX) return
    for (let end = pending.indexOf('\n\n'); end >= 0; end = pending.indexOf('\n\n')) {
      const data = pending
        .slice(0, end)
        .split('\n')
        .filter((line) => line.startsWith('data: '))
        .map((line) => line.slice('data: '.length))
      pending = pending.slice(end + 2)
      if (data.length > 0) yield data.join('\n')
    }
  }
}
