// Sends our own intents. Serf uses them to distinguish members that leave from members that fail.

import type { Parts } from '../kernel/port/parts.ts'
import { queueUserRumor } from '../kernel/port/user-rumors.ts'
import { encodeMessage } from '../wire/messages.ts'
import { encodeSerfMessage } from '../wire/serf-messages.ts'
import type { Intent } from './members.ts'

/**
 * Announces that we joined. Members with an older leave intent of ours then count us as alive
 * again.
 */
export function sendJoinIntent(parts: Parts): void {
  if (parts.config.application !== 'serf' || parts.membership.leaving) return
  gossipIntent(parts, parts.serf.members.join())
}

/**
 * Announces that we are about to leave, before memberlist's leave message. Gossip misses a member
 * now and then, and a Serf agent without the intent reports a failure. So each living member also
 * receives it directly.
 */
export function sendLeaveIntent(parts: Parts): void {
  const { config, members, outbox, serf } = parts
  const payload = gossipIntent(parts, serf.members.leave())
  if (config.strict) return
  const message = encodeMessage({ kind: 'user', payload })
  for (const member of members.fromSelf()) if (!member.isGone) outbox.sendAlone(member, [message])
}

/** Queues an intent as a rumor, and returns its bytes. */
function gossipIntent(parts: Parts, intent: Intent): Uint8Array {
  const { kind, ltime, node } = intent
  const bytes = encodeSerfMessage(
    kind === 'join' ? { kind, ltime, node } : { kind, ltime, node, prune: false },
  )
  queueUserRumor(parts, bytes, { name: intentName(intent), exclusive: false })
  return bytes
}

/** The name of the rumor that carries an intent. */
export function intentName({ kind, ltime, node }: Intent): string {
  return `${kind}:${ltime}:${node}`
}
