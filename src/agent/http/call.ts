// The input of a route handler, and the error that it throws to refuse a request.

import { codeOf } from '../../host/base/thrown.ts'
import type { AgentSide } from './agent-side.ts'
import type { Refusal } from './guard.ts'
import type { AnswerOf, BodyOf, QueryOf, RouteId, StreamRouteId } from './routes.ts'

export interface Call<Id extends RouteId> {
  readonly agent: AgentSide
  /** `:name`, `:id`, `:node` or `:map` of the path, decoded. */
  readonly param: string
  /** `:key` of the path, decoded. */
  readonly key: string
  readonly query: QueryOf<Id>
  readonly body: BodyOf<Id>
  /** False if the caller of an open route lacks the token. */
  readonly mayRead: boolean
  /** Aborts when the caller has closed the connection. */
  readonly signal: AbortSignal
}

/** One handler for each route, except for streams, which are served elsewhere. */
export type Handlers<Ids extends RouteId = Exclude<RouteId, StreamRouteId>> = {
  readonly [Id in Ids]: (call: Call<Id>) => Promise<AnswerOf<Id>>
}

/** The query of a read that can first catch up with other members. */
export interface SyncQuery {
  readonly sync?: number | 'majority' | undefined
  readonly timeoutMs?: number | undefined
}

/** Catches up with other members if the query asks for it. Rejects with `HEARSAY_TIMEOUT`. */
export async function catchUp(call: {
  readonly agent: AgentSide
  readonly query: SyncQuery
  readonly signal: AbortSignal
}): Promise<AgentSide> {
  const { agent, query, signal } = call
  const { sync: peers, timeoutMs } = query
  if (peers !== undefined) await agent.node.state.sync({ peers, timeoutMs, signal })
  return agent
}

/** Covers the start of a first member, so that a script can ask an agent that it has just started. */
export const JOIN_WAIT_MS = 3000

/** Repeats a handler whose read came before the join. It has changed nothing, since a write would have waited. */
export async function afterJoin<T>(
  { agent, signal }: { readonly agent: AgentSide; readonly signal: AbortSignal },
  handle: () => Promise<T>,
): Promise<T> {
  try {
    return await handle()
  } catch (error) {
    if (codeOf(error) !== 'HEARSAY_NOT_READY') throw error
    await agent.node.ready({ timeoutMs: JOIN_WAIT_MS, signal }).catch(() => {})
    return await handle()
  }
}

/** Thrown by a handler to refuse a request with an error code of its own. */
export class Refused extends Error {
  readonly refusal: Refusal

  constructor(refusal: Refusal) {
    super(refusal.message)
    this.name = 'Refused'
    this.refusal = refusal
  }
}
