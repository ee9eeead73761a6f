// Builds both sides of a push/pull: the whole member table, only the rows that a digest lacks, or a
// referral from a busy seed to another member.

import { EMPTY } from '../../base/bytes.ts'
import { hearsayVersion } from '../../contract/meta.ts'
import type { PushPull } from '../../wire/messages.ts'
import { decodeTableMessage, encodeTableMessage } from '../../wire/table-messages.ts'
import { factOf, type Parts } from '../port/parts.ts'
import { nodeState, rowChecksum } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import type { PushPullPurpose } from '../tables/open-streams.ts'
import { usesTableMessages } from './table-digests.ts'

type Content = Pick<PushPull, 'nodes' | 'userState'>

/** The request of a push/pull that this node has dialled. */
export function tableRequest(parts: Parts, { join, digest }: PushPullPurpose): PushPull {
  const content = digest === undefined ? wholeTable(parts) : digestOf(parts, new Set(digest.wanted))
  return { kind: 'pushPull', join, ...content }
}

/** The answer to a push/pull. */
export function tableAnswer(parts: Parts, { join, userState }: PushPull): PushPull {
  const asked = decodeTableMessage(userState)
  const content = asked?.kind === 'digest' ? difference(parts, asked.checksums) : wholeTable(parts)
  return { kind: 'pushPull', join, ...content }
}

/**
 * The answer to a new node while this node has sent too many tables; otherwise undefined. A request
 * with a digest follows a referral, and never gets another one.
 */
export function referralFor(parts: Parts, request: PushPull): PushPull | undefined {
  const { members, budgets, now } = parts
  if (!usesTableMessages(parts) || !isFirstJoin(request)) return undefined
  if (budgets.joinRows.spend(now, members.size)) return undefined
  // A member that has sent us nothing may not have received a table itself yet.
  const canServe = (row: Member) =>
    row.status === 'alive' && row.speaksV8 && !row.isUnseen && !row.isLeaf
  const isOther = (row: Member) => row !== members.self && row.name !== request.nodes[0]?.name
  const [member] = members.pick(1, (row) => canServe(row) && isOther(row))
  if (member === undefined) return undefined
  const userState = encodeTableMessage({ kind: 'referral', member: nodeState(member) })
  return { kind: 'pushPull', join: true, nodes: [], userState }
}

function isFirstJoin({ join, nodes, userState }: PushPull): boolean {
  const isAlone = join && nodes.length === 1 && userState.length === 0
  return isAlone && nodes.every(({ meta }) => hearsayVersion(meta) >= 8)
}

function wholeTable(parts: Parts): Content {
  return {
    nodes: [...parts.members.rows].map(nodeState),
    userState: factOf(parts, 'userState') ?? EMPTY,
  }
}

/**
 * Has our own row, the wanted rows, and all that are not alive. Our own checksum is left out, so that
 * the answer shows how the other member sees this node.
 */
function digestOf({ members }: Parts, wanted: ReadonlySet<number>): Content {
  const nodes = [nodeState(members.self)]
  const checksums: number[] = []
  for (const row of members.rows) {
    if (row === members.self) continue
    if (row.status === 'alive') checksums.push(rowChecksum(row))
    if (row.status !== 'alive' || wanted.has(rowChecksum(row))) nodes.push(nodeState(row))
  }
  return { nodes, userState: encodeTableMessage({ kind: 'digest', checksums }) }
}

function difference({ members }: Parts, checksums: readonly number[]): Content {
  const unknown = new Set(checksums)
  const nodes = [...members.rows]
    .filter((row) => !unknown.delete(rowChecksum(row)) || row.status !== 'alive')
    .map(nodeState)
  return { nodes, userState: encodeTableMessage({ kind: 'wanted', checksums: [...unknown] }) }
}
