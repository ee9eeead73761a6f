// Passes the recent payloads of a leaving node to a member that stays, so that all others can still
// fetch them.
//
// Each asked member keeps the payloads, leaves too, or fails. Invariant: only a member that keeps them
// ends the search early. Two members that leave together could otherwise hand them to each other.

import { ENDED } from '../../base/async/on-abort.ts'
import { waitAtMost } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { reasonOf } from '../../network/links/errors.ts'
import type { Links } from '../../network/links/links.ts'
import type { Requests } from '../requests/requests.ts'
import { encodeIds, KEEP } from './payload-requests.ts'

/** If a member takes longer, the next one is asked as well. */
const NEXT_MS = 250

export interface PayloadHandOverParts {
  readonly clock: Clock
  readonly links: Links
  readonly requests: Requests
  readonly others: () => readonly string[]
}

/** Resolves with whether a member that stays holds the payloads, or no member stays. */
export async function handOver(
  parts: PayloadHandOverParts,
  ids: readonly string[],
): Promise<boolean> {
  const stop = new AbortController()
  const asked: Promise<boolean>[] = []
  const ask = async (name: string) => {
    const outcome = await askToKeep(parts, name, { ids, signal: stop.signal })
    if (outcome === 'kept') stop.abort(ENDED)
    return outcome === 'leaves'
  }
  const { links, others } = parts
  const names = others().filter((name) => links.canReach(name))
  // Other leaves could not fetch from a leaf, so those come last.
  names.sort((one, other) => Number(links.isLeaf(one)) - Number(links.isLeaf(other)))
  for (const name of names) {
    const asking = ask(name)
    asked.push(asking)
    await waitAtMost(parts.clock, { timeoutMs: NEXT_MS }, asking)
    if (stop.signal.aborted) return true
  }
  return (await Promise.all(asked)).every(Boolean) || stop.signal.aborted
}

async function askToKeep(
  { requests }: PayloadHandOverParts,
  name: string,
  { ids, signal }: { readonly ids: readonly string[]; readonly signal: AbortSignal },
): Promise<'kept' | 'leaves' | 'failed'> {
  try {
    const { text } = await requests.ask(name, KEEP, encodeIds(ids), { signal, isControl: true })
    return text === 'true' ? 'kept' : 'leaves'
  } catch (error) {
    return reasonOf(error) === 'gone' ? 'leaves' : 'failed'
  }
}
