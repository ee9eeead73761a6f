// The filter and the shown part of each list. They are kept outside the lists, so that the way back
// from a key leads to the same rows.

import { type Signal, signal } from '@preact/signals'
import { stateLink } from './links.ts'
import { PART } from './pager.tsx'

const partByLink = new Map<
  string,
  { readonly offset: Signal<number>; readonly prefix: Signal<string> }
>()

/** Returns the part of the list at this place, and the query that asks for it. */
export function partOf(...place: readonly string[]) {
  const link = stateLink(...place)
  const { offset, prefix } = partByLink.get(link) ?? { offset: signal(0), prefix: signal('') }
  partByLink.set(link, { offset, prefix })
  return { offset, prefix, query: { prefix: prefix.value, offset: offset.value, limit: PART } }
}
