// `--acks`: how many members must hold a write before it counts as done. `--sync`: how many members
// to catch up with before a read.

import { type CommandContext, textFlag } from '../command.ts'
import { CommandError, type Exit, exits } from '../contract.ts'
import { ANSWER_MS, waitText } from '../member-wait.ts'
import { visible } from '../terminal/text.ts'

/** Builds the query of a write; with `--acks`, `--timeout` limits the wait. Throws exit 2. */
export function acksQuery(context: CommandContext): { acks?: string; timeoutMs?: string } {
  const acks = membersFlag(context, 'acks', ['all', 'majority'])
  return acks === undefined ? {} : { acks, timeoutMs: waitText(context.timeoutMs) }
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

/** The timeout of the request: a little longer than the agent itself waits for members. */
export function answerMs({ flags, timeoutMs }: CommandContext): number {
  const isWaiting = textFlag(flags, 'acks') !== undefined || textFlag(flags, 'sync') !== undefined
  return isWaiting ? timeoutMs + ANSWER_MS : timeoutMs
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
