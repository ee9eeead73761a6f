// Error messages for when an agent cannot be reached, refuses a request or sends an invalid
// answer. Each has an exit code and a next step.

import * as v from 'valibot'
import { CommandError, codeOf, type Exit, exits } from './contract.ts'
import type { FoundAgent } from './find-agent.ts'
import { failure } from './http/shapes.ts'
import { visible, visibleList } from './terminal/text.ts'
import { durationText } from './terminal/time.ts'

/** The agent did not answer within the timeout. */
export class TimeoutError extends Error {}

/** Builds the error for a request that got no answer. */
export function unreachable(
  { url, foundBy, names = [] }: FoundAgent,
  error: unknown,
  timeoutMs: number,
): CommandError {
  if (error instanceof CommandError) return error
  const shown = visibleList(names)
  if (error instanceof TimeoutError) {
    const others = names.length > 1 ? `; --addr NAME chooses among ${shown}` : ''
    return new CommandError(
      exits.timedOut,
      `the agent at ${url} did not answer within ${durationText(timeoutMs)}`,
      `use a longer --timeout, or read the log of the agent${others}`,
    )
  }
  const code = codeOf(error)
  const reason = code === '' ? '' : ` (${code})`
  if (foundBy === 'state-folder') {
    const what =
      names.length > 1
        ? `none of your agents on this machine answers: ${shown}`
        : `no agent at ${url}`
    return new CommandError(exits.noAgent, `${what}${reason}`, 'start one: hearsay agent', error)
  }
  const known = names.length === 0 ? '' : `; agents on this machine: ${shown}`
  const hint = `check --addr or HEARSAY_ADDR${known}`
  return new CommandError(exits.noAgent, `no agent at ${url}${reason}`, hint, error)
}

/** Builds the error for an answer that does not match the schema of its route. */
export function strangeAnswer({ url }: FoundAgent): CommandError {
  const message = `the answer of ${url} is not from a hearsay agent`
  return new CommandError(
    exits.failed,
    message,
    'check that the address belongs to an agent of this version',
  )
}

const EXIT_BY_STATUS = new Map<number, Exit>([
  [400, exits.usage],
  [401, exits.refused],
  [403, exits.refused],
  [404, exits.unknown],
  [421, exits.refused],
  [504, exits.timedOut],
])

/** Default hint for a missing key. Commands that know the map give a more exact one. */
export const NO_SUCH_KEY_HINT = 'hearsay kv ls lists the existing keys'

/** The same for a value that the application cannot read. */
export const UNREADABLE_HINT = `correct the value; a JSON string needs quotes, such as '"off"'. To write it unchecked, add --as text`

const HINT_BY_CODE = new Map<string, string>([
  ['token', 'set HEARSAY_TOKEN, or run this command as the user of the agent'],
  ['wrong-host', 'use 127.0.0.1, or start the agent with --http-name'],
  [
    'HEARSAY_NO_SUCH_MEMBER',
    'hearsay members lists the known members; an agent knows only those with its --label',
  ],
  ['not-found', 'the agent may run an earlier release: update it, or ask another one with --addr'],
  ['no-such-key', NO_SUCH_KEY_HINT],
  ['unreadable', UNREADABLE_HINT],
  ['HEARSAY_TIMEOUT', 'hearsay members lists the alive members'],
  ['HEARSAY_CLOCK_AHEAD', 'hearsay doctor checks the clocks'],
  ['no-such-element', 'hearsay kv members SET lists its elements'],
  [
    'HEARSAY_MEMBER_ALIVE',
    'only failed or left members can be removed; run hearsay leave on its machine first',
  ],
])

/** Builds the error for an answer with a status other than 200, from its status and body. */
export function refusal({ url }: FoundAgent, status: number, said: unknown): CommandError {
  const result = v.safeParse(failure, said)
  const exit = EXIT_BY_STATUS.get(status) ?? exits.failed
  if (!result.success) return new CommandError(exit, `${url} answered ${status}`)
  const { code, message } = result.output.error
  return new CommandError(exit, visible(message, 1000), HINT_BY_CODE.get(code))
}
