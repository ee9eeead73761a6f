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

/** The agent refused a request; status 401 means that it needs the token. */
export class ApiError extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

const ANSWER_MS = 5000

export async function get<T>(path: string, timeoutMs = ANSWER_MS): Promise<T> {
  const response = await fetch(path, { signal: AbortSignal.timeout(timeoutMs) })
  const body = await response.json()
  if (response.ok) return body as T
  throw new ApiError(response.status, String(body?.error?.message ?? response.statusText))
}

async function send(
  path: string,
  headers: Readonly<Record<string, string>> = {},
  sent: object = {},
): Promise<unknown> {
  const response = await fetch(path, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...headers },
    body: JSON.stringify(sent),
    signal: AbortSignal.timeout(ANSWER_MS),
  })
  const body = response.status === 204 ? undefined : await response.json()
  if (response.ok) return body
  throw new ApiError(response.status, String(body?.error?.message ?? response.statusText))
}

/** Gets a session cookie for this browser in exchange for the token. */
export const unlock = (token: string): Promise<unknown> =>
  send('session', { Authorization: `Bearer ${token}` })
/** Tells whether this page may change things. */
export const session = (): Promise<{ readonly mayWrite: boolean }> => get('session')
/** Makes every reachable member forget a member that has failed or left. */
export const remove = (name: string): Promise<unknown> =>
  send(`v1/members/${encodeURIComponent(name)}/remove?all=true`)
/** Sends an event that no application receives; returns its id. */
export async function sendTestRumor(): Promise<string> {
  const sent = (await send('v1/events', {}, { name: 'hearsay:trace' })) as { readonly id: string }
  return sent.id
}
export const coverage = (id: string): Promise<Coverage> =>
  get(`v1/events/${encodeURIComponent(id)}/coverage`)
export const cases = (): Promise<{ readonly cases: readonly CaseJson[] }> => get('v1/cases')
export const members = (): Promise<MemberList> => get('v1/members')
export const health = (): Promise<Health> => get('v1/health')
export const views = (): Promise<ViewsJson> => get('v1/views')
export const why = (name: string): Promise<WhyJson> =>
  get(`v1/members/${encodeURIComponent(name)}/why`)
