// Sends our own row to a member that may not know this node yet. The join of a newcomer may still be on its
// way through the tree, and members drop the messages and connections of strangers.

import { encodeMessage } from '../../wire/messages.ts'
import type { Member } from '../swim/member.ts'
import type { Port } from './parts.ts'
import { aliveMessage } from './views.ts'

interface IntroducingParts extends Pick<Port, 'now' | 'obstacles'> {
  readonly joinFlood: Pick<Port['joinFlood'], 'treeUntilMs'>
  readonly members: Pick<Port['members'], 'self'>
  readonly membership: Pick<Port['membership'], 'leaving'>
  readonly outbox: Pick<Port['outbox'], 'send'>
}

/** Does nothing for a member that has sent us a packet, or while no joins travel. */
export function introduceTo(parts: IntroducingParts, member: Member): void {
  const { joinFlood, members, membership, now, outbox } = parts
  if (!member.isUnseen || now >= joinFlood.treeUntilMs || membership.leaving) return
  // Members would take the row as news about the node that holds our name.
  if (parts.obstacles.has('name-taken')) return
  outbox.send(member.address, encodeMessage(aliveMessage(members.self)), { bare: true })
}
