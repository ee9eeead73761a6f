// Finds out whether the application could read a value of a shared map: in this process if it has opened
// the map, else at the other members.

import { concat } from '../../core/index.ts'
import type { Node } from '../../host/api/node-api.ts'
import { mapReadersOf, READABLE_REQUEST, type Readability } from '../../host/state/map-readers.ts'

/** In a large cluster, a sample of the members stands for all. */
const ASKED_MAX = 16
const ANSWER_WITHIN_MS = 1000

export type ReadersVerdict =
  | { readonly kind: 'readable' | 'unopened' }
  | { readonly kind: 'refused'; readonly member: string; readonly problem: string }

/** A value is readable if one member accepts it. */
export async function askReaders(
  node: Node,
  map: string,
  value: Uint8Array,
): Promise<ReadersVerdict> {
  const own = mapReadersOf(node.state).judge(map, value)
  const verdicts = own.isOpened
    ? [{ member: node.name, ...own }]
    : await Promise.all(othersOf(node).map((member) => ask(node, member, map, value)))
  const opened = verdicts.filter(({ isOpened }) => isOpened)
  if (opened.some(({ problem }) => problem === undefined)) return { kind: 'readable' }
  const [first] = opened
  if (first === undefined) return { kind: 'unopened' }
  return { kind: 'refused', member: first.member, problem: String(first.problem) }
}

function othersOf(node: Node): readonly string[] {
  const others = node.members({ status: 'alive' }).filter(({ hearsay, self }) => hearsay && !self)
  const step = Math.ceil(others.length / ASKED_MAX)
  return others.filter((_, at) => at % step === 0).map(({ name }) => name)
}

async function ask(
  node: Node,
  member: string,
  map: string,
  value: Uint8Array,
): Promise<Readability & { readonly member: string }> {
  try {
    const payload = concat(Buffer.from(`${map}\0`), value)
    const answer = await node.request(member, READABLE_REQUEST, payload, {
      timeoutMs: ANSWER_WITHIN_MS,
    })
    return { ...(answer.value as Readability), member }
  } catch {
    // A silent member must not prevent the write.
    return { isOpened: false, member }
  }
}
