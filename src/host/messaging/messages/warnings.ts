// Counts invalid messages, and logs problems with messages: each kind once a minute for each subject.

import type { Message } from '../../api/messages-api.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Clock } from '../../base/clock.ts'
import { warnEachMinute, warnOnce } from '../../base/warning-limit.ts'
import type { Faults } from '../../reports/faults/faults.ts'

const TEXT = {
  invalid: 'refused a message that does not fit its type; compare the types on both members',
  overload:
    'a handler is overloaded, and refuses the requests that can no longer end in time; add members, or send fewer requests',
  overflow: 'a subscription dropped unread messages; read faster, or raise its bufferSize',
  behind:
    'the queue for this member is full, so it misses published messages and gets a gap; publish more slowly, or with receipts',
  unsent: 'published messages fit no packet, and are lost; raise packetBytesMax',
  unfetched:
    'missed published messages: no member has sent their payloads; check TCP between members',
} as const

export interface MessageWarningsParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly faults: Faults
}

export class MessageWarnings {
  invalidCount = 0
  readonly #parts: MessageWarningsParts
  /** A message counts once, however many listeners refuse it. */
  readonly #counted = new WeakSet<Message>()

  constructor(parts: MessageWarningsParts) {
    this.#parts = parts
  }

  invalid(message: Message, subject: string, problem: string): void {
    if (this.#counted.has(message)) return
    this.#counted.add(message)
    this.invalidCount++
    this.#parts.faults.count('schema', subject)
    this.warn('invalid', { member: message.from, subject, problem })
  }

  warnOnce(subject: string, text: string): void {
    warnOnce(this.#parts.logger, { subject }, text, subject)
  }

  warn(kind: keyof typeof TEXT, fields: Readonly<Record<string, string>>): void {
    const { subject, handler, member, topic } = fields
    warnEachMinute(this.#parts, fields, TEXT[kind], subject ?? handler ?? member ?? topic)
  }
}
