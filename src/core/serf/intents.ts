// Handles Serf's intents: messages that a member joins or leaves. memberlist alone decides which
// members are there; an intent decides whether a gone member has left or failed.

import { log, notify, type Parts } from '../kernel/port/parts.ts'
import { remove } from '../kernel/port/removing.ts'
import { queueUserRumor } from '../kernel/port/user-rumors.ts'
import { viewOf } from '../kernel/port/views.ts'
import type { SerfJoin, SerfLeave } from '../wire/serf-messages.ts'
import type { Intent, IntentVerdict } from './members.ts'
import { intentName, sendJoinIntent } from './own-intents.ts'

/** Handles an intent from gossip, and passes it on if it is new. */
export function receiveIntent(parts: Parts, intent: SerfLeave | SerfJoin, bytes: Uint8Array): void {
  const name = intentName(intent)
  const verdict = takeIntent(parts, intent)
  if (verdict === 'old') return parts.outbox.echo(parts.outbox.user, name)
  if (verdict === 'denied') return
  queueUserRumor(parts, bytes, { name, exclusive: false })
  if (intent.kind === 'leave' && intent.prune) prune(parts, intent.node)
}

/** Judges an intent and applies the verdict. */
export function takeIntent(parts: Parts, intent: Intent): IntentVerdict {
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

// ---- forced out -------------------------------------------------------------------------

/** Changes a failed member to left, so that it is shown as left and no longer searched for. */
function releaseFailed(parts: Parts, name: string): void {
  const { members, departed, evidenceLog, now } = parts
  const row = members.find(name)
  const remembered = departed.find(name)
  const before = row === undefined ? remembered : viewOf(row)
  // memberlist may have reported already that it left.
  if (before?.status !== 'dead') return
  const view = { ...before, tags: before.tags, status: 'left' } as const
  if (row !== undefined) row.hasLeftSerf = true
  if (remembered !== undefined) departed.add(view)
  evidenceLog.add(name, { kind: 'told-left', atMs: now, by: name, incarnation: view.incarnation })
  notify(parts, { kind: 'member', change: 'leave', member: view, rejoin: false, evidence: [] })
}

/** Serf waits this long for a member to leave before it removes it. */
const PRUNE_WAIT_MS = 6000

/** Removes a gone member. One that is still here first gets time to leave or to object. */
function prune(parts: Parts, name: string): void {
  if (remove(parts, name).kind !== 'alive') return
  parts.timers.set(`prune:${name}`, parts.now + PRUNE_WAIT_MS, { kind: 'prune', name })
}
