// Handles Serf's intents: messages that a member joins or leaves. memberlist alone decides which
// members are there; an intent decides whether a gone member has left or failed.
//
// Serf sees a member as alive, leaving, left or failed. Invariant: an intent counts only with a later
// Lamport time than the last one about that member. Intents and memberlist's messages overtake each
// other, so a leave intent also changes a failed member to left. This node refutes a leave intent
// about itself, unless it is leaving.

import { log, notify, setTimer } from '../kernel/port/parts.ts'
import { remove } from '../kernel/port/removing.ts'
import { queueUserRumor } from '../kernel/port/rumors.ts'
import { viewOf } from '../kernel/port/views.ts'
import { encodeMessage } from '../wire/messages.ts'
import { encodeSerfMessage, type SerfJoin, type SerfLeave } from '../wire/serf-messages.ts'
import type { Intent, IntentVerdict } from './members.ts'
import type { SerfParts } from './serf-data.ts'

/** Handles an intent from gossip, and passes it on if it is new. */
export function receiveIntent(
  parts: SerfParts,
  intent: SerfLeave | SerfJoin,
  bytes: Uint8Array,
): void {
  const name = intentName(intent)
  const verdict = takeIntent(parts, intent)
  if (verdict === 'old') return parts.outbox.echo(parts.outbox.user, name)
  if (verdict === 'denied') return
  queueUserRumor(parts, bytes, { name, exclusive: false })
  if (intent.kind === 'leave' && intent.prune) prune(parts, intent.node)
}

/** Judges an intent and applies the verdict. */
export function takeIntent(parts: SerfParts, intent: Intent): IntentVerdict {
  const verdict = parts.serf.members.takeIntent(intent, parts.now)
  if (verdict === 'left') releaseFailed(parts, intent.node)
  if (verdict === 'denied') {
    log(
      parts,
      'info',
      'intent',
      'refuted a leave that another member sent in the name of this node',
    )
    sendJoinIntent(parts)
  }
  return verdict
}

/**
 * Sends a living member a leave that a push/pull reports of it, or that came before it did. That may be
 * the leave of an earlier run. Until the member refutes it, its crash would count as a leave.
 */
export function askToRefute({ config, members, outbox }: SerfParts, intent: Intent): void {
  const member = members.find(intent.node)
  if (config.strict || member?.status !== 'alive') return
  outbox.sendAlone(member, [encodeMessage({ kind: 'user', payload: encodeIntent(intent) })])
}

// ---- forced out -------------------------------------------------------------------------

/** Changes a failed member to left, so that it is shown as left and no longer searched for. */
function releaseFailed(parts: SerfParts, name: string): void {
  const { members, departed, evidenceLog, now } = parts
  const row = members.find(name)
  const remembered = departed.find(name)
  const before = row === undefined ? remembered : viewOf(row)
  // memberlist may have reported already that it left.
  if (before?.status !== 'dead') return
  const view = { ...before, tags: before.tags, status: 'left' } as const
  if (row !== undefined) row.countsAsLeft = true
  if (remembered !== undefined) departed.add(view)
  evidenceLog.add(name, { kind: 'told-left', atMs: now, by: name, incarnation: view.incarnation })
  notify(parts, { kind: 'member', change: 'leave', member: view, rejoin: false, evidence: [] })
}

/** Serf waits this long for a member to leave before it removes it. */
const PRUNE_WAIT_MS = 6000

/** Removes a gone member. One that is still here first gets time to leave or to object. */
function prune(parts: SerfParts, name: string): void {
  if (remove(parts, name).kind !== 'alive') return
  setTimer(parts, `prune:${name}`, parts.now + PRUNE_WAIT_MS, () => void remove(parts, name))
}

// ---- our own intents --------------------------------------------------------------------

/**
 * Announces that we joined. Members with an older leave intent of ours then count us as alive
 * again.
 */
export function sendJoinIntent(parts: SerfParts): void {
  if (parts.membership.leaving) return
  gossipIntent(parts, parts.serf.members.join())
}

/**
 * Announces that we are about to leave, before memberlist's leave message. Gossip misses a member
 * now and then, and a Serf agent without the intent reports a failure. So each living member also
 * receives it directly.
 */
export function sendLeaveIntent(parts: SerfParts): void {
  const { config, members, outbox, serf } = parts
  const payload = gossipIntent(parts, serf.members.leave())
  if (config.strict) return
  const message = encodeMessage({ kind: 'user', payload })
  for (const member of members.fromSelf()) if (!member.isGone) outbox.sendAlone(member, [message])
}

/** Queues an intent as a rumor, and returns its bytes. */
function gossipIntent(parts: SerfParts, intent: Intent): Uint8Array {
  const bytes = encodeIntent(intent)
  queueUserRumor(parts, bytes, { name: intentName(intent), exclusive: false })
  return bytes
}

function encodeIntent({ kind, ltime, node }: Intent): Uint8Array {
  return encodeSerfMessage(
    kind === 'join' ? { kind, ltime, node } : { kind, ltime, node, prune: false },
  )
}

/** The name of the rumor that carries an intent. */
function intentName({ kind, ltime, node }: Intent): string {
  return `${kind}:${ltime}:${node}`
}
