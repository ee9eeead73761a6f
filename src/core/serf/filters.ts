// Decides whether a query of Serf is for this node: all its filters must match. A filter that
// cannot be evaluated does not match; such a query is passed on and not answered.

import { decodeFilter } from '../wire/serf-queries.ts'
import { decodeTags } from '../wire/tags.ts'
import { matchesPattern, PATTERN_STEPS_MAX } from './patterns.ts'
import type { SerfParts } from './serf-data.ts'

export function isForUs({ members, config }: SerfParts, filters: readonly Uint8Array[]): boolean {
  const tags = decodeTags(members.self.meta)
  return filters.every((bytes) => {
    const filter = decodeFilter(bytes)
    if (filter?.kind === 'nodes') return filter.names.includes(config.name)
    if (filter === undefined) return false
    // A missing tag counts as empty.
    const value = tags.get(filter.tag) ?? ''
    return matchesPattern(filter.expression, value, PATTERN_STEPS_MAX / filters.length)
  })
}
