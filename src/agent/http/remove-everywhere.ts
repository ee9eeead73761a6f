// Removes a failed or left member at this node and at every living member that runs hearsay.

import type { Node } from '../../host/api/node-api.ts'
import { answerOf, REMOVE_REQUEST } from '../../host/members/removal.ts'
import type { RemovedAt } from './shapes.ts'

const ANSWER_WITHIN_MS = 3000

/** Rejects like `node.remove` if the member is alive here, or if no member that answers knows it. */
export async function removeEverywhere(node: Node, name: string): Promise<RemovedAt> {
  const unknownHere = await node.remove(name).catch((error: unknown) => {
    if (answerOf(error) !== 'unknown') throw error
    return error
  })
  const others = node
    .members({ status: ['alive', 'suspect'] })
    .filter(({ self, hearsay }) => hearsay && !self)
    .map((member) => member.name)
    .sort()
  const answers = await Promise.all(others.map((member) => ask(node, member, name)))
  const all = (answer: string) => others.filter((_, at) => answers[at] === answer)
  const removed = unknownHere === undefined ? [node.name, ...all('removed')] : all('removed')
  if (removed.length === 0) throw unknownHere
  return { removed, alive: all('alive'), silent: all('silent') }
}

async function ask(node: Node, member: string, name: string): Promise<string> {
  try {
    return (await node.request(member, REMOVE_REQUEST, name, { timeoutMs: ANSWER_WITHIN_MS })).text
  } catch {
    return 'silent'
  }
}
