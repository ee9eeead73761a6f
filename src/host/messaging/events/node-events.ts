// Converts notices of the core into events for the application.

import type { Notice } from '../../../core/index.ts'
import type { EventOfKind, Member, NodeEvent, Why } from '../../api/event-api.ts'
import { eventIdText, payloadText } from '../../base/payload.ts'

const TEXT_AT_ONCE_BYTES_MAX = 1_048_576

type NoticeOf<K extends Notice['kind']> = Extract<Notice, { kind: K }>

/** The event for a change of a member. `why` is called only if the event needs it. */
export function memberEvent(
  notice: NoticeOf<'member'>,
  member: Member,
  atMs: number,
  why: () => Why,
): NodeEvent {
  switch (notice.change) {
    case 'join':
      return { kind: 'member-join', atMs, member, rejoin: notice.rejoin }
    case 'update':
      return { kind: 'member-update', atMs, member }
    case 'suspect':
      return { kind: 'member-suspect', atMs, member, why: why() }
    case 'failed':
      return { kind: 'member-failed', atMs, member, why: why() }
    case 'leave':
      return { kind: 'member-leave', atMs, member }
    case 'forget':
      return { kind: 'member-forget', atMs, member }
  }
}

/** A user event. Its text is empty if the payload is not UTF-8. */
export function userEvent(
  notice: NoticeOf<'event'> & { readonly name?: string },
  atMs: number,
): NodeEvent {
  const { payload } = notice
  const isLarge = payload.length > TEXT_AT_ONCE_BYTES_MAX
  const event: NodeEvent = {
    kind: 'user',
    atMs,
    name: notice.name ?? notice.event.name,
    payload,
    text: isLarge ? '' : payloadText(payload),
    id: eventIdText(notice.event),
    from: notice.from,
    author: notice.author,
  }
  return isLarge ? withLazyText(event, payload) : event
}

/** The heap that the text of a user event takes. One character beyond Latin-1 makes all take two bytes. */
export function textBytesOf(event: EventOfKind<'user'>): number {
  if (event.payload.length > TEXT_AT_ONCE_BYTES_MAX) return 0
  const { length } = event.text
  return length === event.payload.length ? length : 2 * length
}

/** The text of a large payload doubles its memory, and many listeners never read it. */
function withLazyText(event: NodeEvent, payload: Uint8Array): NodeEvent {
  let text: string | undefined
  return Object.defineProperty(event, 'text', { get: () => (text ??= payloadText(payload)) })
}
