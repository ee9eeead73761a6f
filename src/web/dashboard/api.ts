// Calls the HTTP API of the agent that serves this page. The types are those of the API.

import type {
  CaseJson,
  CoverageJson,
  MemberJson,
  ViewsJson,
  WhyJson,
} from '../../agent/http/shapes.ts'

export type { CaseJson, MemberJson, ViewsJson, WhyJson }
export type Coverage = CoverageJson

export interface MemberList {
  readonly at: string
  readonly seenBy: string
  readonly members: readonly MemberJson[]
}

export interface Health {
  readonly name: string
  readonly encrypted: boolean
  readonly healthScore: number
}

interface Session {
  /** Whether this page may change things. */
  readonly mayWrite: boolean
  /** This browser has sent a token earlier, and the agent now has another. */
  readonly isOutdated: boolean
}

/** The status of an `ApiError` without an answer of the agent. */
const SILENCE = 0

/** The agent has refused a request, or has not answered it. */
export class ApiError extends Error {
  readonly status: number
  readonly code: string

  constructor(status: number, message: string, code = '') {
    super(message)
    this.status = status
    this.code = code
  }

  get isSilence(): boolean {
    return this.status === SILENCE
  }

  /** Whether the same request may succeed later. */
  get mayPass(): boolean {
    return this.isSilence || this.status === 429 || this.status >= 500
  }
}

const ANSWER_MS = 5000
/** The agent waits up to 30 s for a second member to hold a write or an event. */
export const EFFECT_MS = 30_000 + ANSWER_MS

interface Sent {
  readonly json?: object
  readonly text?: string | undefined
  readonly headers?: Readonly<Record<string, string>>
  readonly timeoutMs?: number | undefined
}

/** Makes every request of the pages. Rejects only with an `ApiError`. */
export async function request<T>(method: string, path: string, sent: Sent = {}): Promise<T> {
  const { json, text, headers, timeoutMs = ANSWER_MS } = sent
  const type = text === undefined ? 'application/json' : 'text/plain; charset=utf-8'
  let response: Response
  let body: (T & { readonly error?: { readonly message?: string; readonly code?: string } }) | null
  try {
    response = await fetch(path, {
      method,
      headers: { 'Content-Type': type, ...headers },
      body: text ?? JSON.stringify(json) ?? null,
      signal: AbortSignal.timeout(timeoutMs),
    })
    body = response.status === 204 ? null : await response.json()
  } catch {
    // The agent always sends JSON. Another body is the error page of a proxy.
    throw new ApiError(SILENCE, 'the agent does not answer')
  }
  if (response.ok) return body as T
  const message = body?.error?.message ?? `the server answers with status ${response.status}`
  throw new ApiError(response.status, message, body?.error?.code)
}

export const get = <T>(path: string, timeoutMs?: number): Promise<T> =>
  request('GET', path, { timeoutMs })

export const session = (): Promise<Session> => get('session')
/** Makes every reachable member forget a member that has failed or left. */
export const remove = (name: string): Promise<unknown> =>
  request('POST', `v1/members/${encodeURIComponent(name)}/remove?all=true`, { json: {} })
/** Sends an event that no application receives; returns its id. */
export async function sendTestRumor(): Promise<string> {
  const json = { name: 'hearsay:trace' }
  return (
    await request<{ readonly id: string }>('POST', 'v1/events', { json, timeoutMs: EFFECT_MS })
  ).id
}
export const coverage = (id: string): Promise<Coverage> =>
  get(`v1/events/${encodeURIComponent(id)}/coverage`)
export const members = (): Promise<MemberList> => get('v1/members')
export const health = (): Promise<Health> => get('v1/health')
export const views = (): Promise<ViewsJson> => get('v1/views')
export const why = (name: string): Promise<WhyJson> =>
  get(`v1/members/${encodeURIComponent(name)}/why`)
