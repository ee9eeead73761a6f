// The timeouts of a command that makes the agent wait for other members.

import type { CommandContext } from './command.ts'
import { WAIT_MS_MAX } from './contract.ts'

/** The command waits this much longer than the agent, to receive its answer. */
export const ANSWER_MS = 2000

/** The wait of a write or an event for a second member. It outlasts the detection of a failed one. */
export const SECOND_MEMBER_MS = 30_000

/** A wait as the value of a query. */
export function waitText(waitMs: number): string {
  return String(Math.min(WAIT_MS_MAX, Math.max(1, Math.floor(waitMs))))
}

/** The query and the timeout of a request: from `--timeout`, or else from `defaultMs`. */
export function memberWait({ hasTimeout, timeoutMs }: CommandContext, defaultMs: number) {
  const text = waitText(hasTimeout ? timeoutMs : defaultMs)
  return { query: { timeoutMs: text }, timeoutMs: Number(text) + ANSWER_MS }
}
