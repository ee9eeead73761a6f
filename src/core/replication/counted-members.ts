// Follows the members that hold state: how many count for a majority, and which failed ones may
// still return. Newcomers learn from their neighbours how many members counted before them.

import { drop } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import type { CountedMembers, FailedMember } from '../majority/counted-members.ts'
import { encodeMissing, type StateMissing } from '../wire/state-messages.ts'
import { keepClusterSize } from './disk-records.ts'
import { giveUpLeases } from './lease-ages.ts'
import { isOver } from './leases.ts'
import { keepMs, neighbours } from './partners.ts'
import { reactToEviction } from './reactions.ts'
import { payloadRoom, sendState } from './rumor-packets.ts'
import type { LocalParts, PacketParts, StateFacts } from './state-parts.ts'

/** How long a member is a newcomer. */
const NEW_MS = 30_000
/** A count of the members is used for this long, unless one joins, fails or leaves. */
const RECOUNT_MS = 100

/** The members that count now. Counting goes through all former members, which may be thousands. */
export function recounted(parts: LocalParts): CountedMembers {
  if (parts.now - parts.state.countedMs >= RECOUNT_MS) updateCounted(parts)
  return parts.state.counted
}

/** Updates the lists of living, failed and left members. */
export function updateCounted(parts: LocalParts): void {
  const { state, members, departed, config, now } = parts
  const living = new Set<string>([config.name])
  const gone: FailedMember[] = []
  const left = new Set<string>()
  for (const { name, status, hearsay, sinceMs } of members.rows) {
    if (status === 'left') left.add(name)
    else if (!hearsay) continue
    else if (status === 'dead') gone.push({ name, sinceMs })
    else living.add(name)
  }
  for (const { name, status, hearsay, sinceMs } of departed.views) {
    if (living.has(name)) continue
    if (status === 'left') left.add(name)
    else if (hearsay) gone.push({ name, sinceMs })
  }
  const missing = state.counted.missing
  state.counted.update({ living, gone, left, nowMs: now, keepMs: keepMs(parts) })
  const stillMissing = new Set(state.counted.missing)
  for (const name of missing) {
    const isOver = !living.has(name) && !stillMissing.has(name)
    if (isOver) reactToEviction(parts, name, left.has(name) ? 'left' : 'failed')
  }
  keepClusterSize(parts)
  state.countedMs = now
}

/** Removes a member from the count; false if this node holds nothing of it. */
export function removeCounted(parts: LocalParts, name: string): boolean {
  const { counted, store } = parts.state
  const isMissing = counted.removable.includes(name)
  counted.remove(name)
  if (isMissing) reactToEviction(parts, name, 'removed')
  giveUpLeases(parts, name)
  store.unpackNewestOf(name)
  return isMissing || store.feedsOf(name).length > 0
}

/** Whether all members that count are here, and follow the same rules for tombstones. */
export function isComplete(parts: StateFacts): boolean {
  const isNoneAwaited = parts.state.counted.isComplete || areMissingGivenUp(parts)
  return isNoneAwaited && v1Members(parts).length === 0 && !seeksOthers(parts)
}

/** Whether the leases of each missing member were given up, as after its removal at another member. */
function areMissingGivenUp({ state: { counted, leases, store } }: StateFacts): boolean {
  const givenUp = counted.removable.filter((name) => {
    const feed = store.feedsOf(name).at(-1)
    const run = feed && leases.find(feed)
    return run?.hiddenMs === Number.NEGATIVE_INFINITY && !isOver(run)
  })
  return givenUp.length === counted.missingCount
}

/** Whether this node is alone and its configuration says that there are others. */
function seeksOthers({ state, seeds, members }: StateFacts): boolean {
  if (state.counted.size > 1) return false
  const isLoneSeed =
    seeds.targets.length > 0 &&
    seeds.targets.every(({ address }) => address.equals(members.self.address))
  return seeds.wereSought || (seeds.areConfigured && !isLoneSeed)
}

/** The living members of release 0.1. They prevent tombstone GC and compaction. */
export function v1Members(parts: StateFacts): string[] {
  const names: string[] = []
  for (const { name, hearsay, isGone, speaksV7 } of parts.members.rows) {
    if (hearsay && !isGone && !speaksV7) names.push(name)
  }
  return names
}

// ---- informing newcomers ---------------------------------------------------------------------

/** Sends newcomers the names of failed members that still count. */
export function informNewcomers(parts: PacketParts): void {
  if (parts.state.counted.missing.length === 0) return
  for (const member of neighbours(parts)) {
    if (parts.now - member.aliveSinceMs < NEW_MS) sendMissing(parts, member)
  }
}

function sendMissing(parts: PacketParts, member: Member): void {
  sendState(parts, member, encodeMissing(parts.state.counted.missing, payloadRoom(parts)))
}

/** Notes which failed members another one counts, or answers that question. */
export function receiveMissing(parts: PacketParts, message: StateMissing, from: Member): void {
  const { state, now } = parts
  const { asks, missing } = message
  if (asks && !state.answers.spend(now)) return drop(parts, 'state_answers')
  updateCounted(parts)
  if (asks) return sendMissing(parts, from)
  const { living } = state.counted
  state.counted.raise(living.size + missing.filter((name) => !living.has(name)).length, missing)
}
