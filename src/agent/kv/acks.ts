// `--acks`: how many members must hold a write before it counts as done. `--sync`: how many members
// to catch up with before a read.

import { type CommandContext, textFlag } from '../command.ts'
import { CommandError, type Exit, exits } from '../contract.ts'
import { ANSWER_MS, memberWait, SECOND_MEMBER_MS, waitText } from '../member-wait.ts'
import { visible } from '../terminal/text.ts'

/** The query of a write, and the timeout of its request. `--timeout` limits the wait. Throws exit 2. */
export function writeWait(context: CommandContext) {
  const acks = membersFlag(context, 'acks', ['all', 'majority'])
  const { query, timeoutMs } = memberWait(context, acks ? context.timeoutMs : SECOND_MEMBER_MS)
  return { query: { ...query, ...(acks && { acks }) }, timeoutMs }
}

/** Builds the query of a read; with `--sync`, `--timeout` limits the wait. Throws exit 2. */
export function syncQuery(context: CommandContext): { sync?: string; timeoutMs?: string } {
  const sync = membersFlag(context, 'sync', ['majority'])
  return sync === undefined ? {} : { sync, timeoutMs: waitText(context.timeoutMs) }
}

function membersFlag(
  { flags }: CommandContext,
  name: string,
  words: readonly string[],
): string | undefined {
  const text = textFlag(flags, name)
  if (text === undefined || words.includes(text) || /^[1-9]\d{0,4}$/.test(text)) return text
  const message = `--${name}: ${words.join(', ')}, or a number from 1 to 99999, expected, got ${visible(text)}`
  throw new CommandError(exits.usage, message)
}

/** The timeout of a read: a little longer than the agent itself waits for members. */
export function answerMs({ flags, timeoutMs }: CommandContext): number {
  return textFlag(flags, 'sync') === undefined ? timeoutMs : timeoutMs + ANSWER_MS
}

export interface Acknowledged {
  readonly acked: number
  readonly needed: number
}

/** Returns `, held by 2 members` if the command waited for acknowledgements. */
export function ackText({ acked, needed }: Acknowledged): string {
  return needed > 1 && acked >= needed ? `, held by ${acked} members` : ''
}

/** Throws exit 5 if fewer members hold the write than requested. */
export function exitOfAcks({ acked, needed }: Acknowledged): Exit {
  if (acked >= needed) return exits.done
  const message = `${acked} of ${needed} members have acknowledged the write in time; it stays in effect and continues to spread`
  throw new CommandError(exits.timedOut, message, 'hearsay members lists the alive members')
}
