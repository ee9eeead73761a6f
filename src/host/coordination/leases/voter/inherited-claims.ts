// Copies the finished job keys and the job records to a node that starts, before it is ready. A young process gets no seat, and a deployment may
// kill all seats as soon as it is ready. The roll call then collects the keys from this node.
//
// In a large cluster, each start would load the seats, and a deployment does not end all of them at once.

import { silenceMs } from '../../../../core/base/waits.ts'
import { fieldsOf } from '../../../base/fields.ts'
import type { CoordinationHost } from '../../base/host.ts'
import { ASK_MS } from '../../base/times.ts'
import type { Council } from '../../council/council.ts'
import { type Answer, COUNCIL_REQUEST, PAGE_ROWS_MAX, readAnswer } from '../../council/messages.ts'
import { type JobRows, readClaim } from '../protocol/claim-messages.ts'
import type { Claims } from '../protocol/claims.ts'

/** The start goes on after so many members have given no answer, as where links are blocked. */
const FAILURES_MAX = 2

export interface InheritedClaimsParts {
  readonly claims: Claims
  readonly council: Pick<Council, 'isSeat' | 'term'>
  readonly host: CoordinationHost
  readonly jobs: JobRows
}

/** Asks a seat. A node that knows no term learns one from any member, whose keys serve if no seat answers. */
export async function inheritClaims(parts: InheritedClaimsParts): Promise<void> {
  const { council, host } = parts
  const { paths, roster, selfName } = host
  const asked = new Set([selfName])
  const isOpen = (name: string) => !asked.has(name) && roster.lives(name) && !paths.isLate(name)
  let seats = council.term?.seats
  for (let failures = 0; failures < FAILURES_MAX && roster.isFew && !council.isSeat;) {
    const seat = seats?.map(({ name }) => name).find(isOpen)
    const name = seat ?? [...roster.names].find(isOpen)
    if (name === undefined || roster.isLeafAmongOthers) return
    asked.add(name)
    const answer = await pull(parts, name).catch(() => undefined)
    if (answer === undefined) failures++
    seats = answer?.term?.seats ?? seats
    const isSeat = seats?.some((one) => one.name === name)
    if (answer !== undefined && (isSeat || !seats?.some((one) => isOpen(one.name)))) return
  }
}

/** Takes the keys that the member had at its first answer. */
async function pull({ claims, host, jobs }: InheritedClaimsParts, name: string): Promise<Answer> {
  let first: Answer | undefined
  for (let since = 0; ;) {
    const timeoutMs = silenceMs(host.paths, ASK_MS)
    const asking = host.request(name, COUNCIL_REQUEST, JSON.stringify({ op: 'pull', since }), {
      timeoutMs,
    })
    const answer = readAnswer((await host.paths.unlessDoubted(name, asking)).text)
    const [{ rows = [], version = 0 } = {}, nowMs] = [answer.page, host.clock.now()]
    for (const row of rows) if (fieldsOf(row).isDone) claims.keep(readClaim(row, nowMs), nowMs)
    jobs.merge(answer.page?.jobs ?? [])
    first ??= answer
    if (rows.length < PAGE_ROWS_MAX || version >= first.version) return first
    since = version
  }
}
