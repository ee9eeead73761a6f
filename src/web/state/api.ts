// The requests of the State page. The types are those of the API.

import type {
  ComparisonJson,
  ElementsJson,
  ExplanationJson,
  SharedKeyJson,
  SharedKeyListJson,
  SharedMapListJson,
} from '../../agent/http/shared-shapes.ts'
import type {
  LaggardListJson,
  StateKeyListJson,
  StateStatsJson,
} from '../../agent/http/state-shapes.ts'
import { ApiError } from '../dashboard/api.ts'

export type {
  ComparisonJson,
  ElementsJson,
  ExplanationJson,
  LaggardListJson,
  SharedKeyJson,
  SharedKeyListJson,
  SharedMapListJson,
  StateKeyListJson,
  StateStatsJson,
}

/** The path of a request, with its names and its query encoded. */
export function pathOf(
  names: readonly string[],
  query: Readonly<Record<string, string | number>> = {},
): string {
  const given = Object.entries(query).map(([name, value]) => [name, String(value)])
  const path = ['v1/state', ...names.map(encodeURIComponent)].join('/')
  return given.length === 0 ? path : `${path}?${new URLSearchParams(given)}`
}

const ANSWER_MS = 5000

/** Sets a key of a shared map, or deletes it if there is no value. */
export async function write(map: string, key: string, value: string | undefined): Promise<void> {
  const type = value === undefined ? 'application/json' : 'text/plain; charset=utf-8'
  const response = await fetch(
    pathOf(['maps', map, key], value === undefined ? {} : { check: 'true' }),
    {
      method: value === undefined ? 'DELETE' : 'PUT',
      headers: { 'Content-Type': type },
      ...(value === undefined ? {} : { body: value }),
      signal: AbortSignal.timeout(ANSWER_MS),
    },
  )
  if (response.ok) return
  const body = await response.json()
  throw new ApiError(response.status, String(body?.error?.message ?? response.statusText))
}
