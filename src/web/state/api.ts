// The paths of the requests of the State page. The types are those of the API.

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
