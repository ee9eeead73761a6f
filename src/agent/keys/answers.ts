// Shared by the commands for keys: their timeouts, and the warnings about members that a step did
// not reach.

import type { CommandContext } from '../command.ts'
import { type Exit, exits } from '../contract.ts'
import type { KeyChangedJson } from '../http/key-routes.ts'
import { memberWait } from '../member-wait.ts'
import type { Printer } from '../terminal/printer.ts'
import { plural, visible, visibleList } from '../terminal/text.ts'

const WAIT_MS = 5000

type Gaps = Pick<KeyChangedJson, 'silent' | 'cannotSay' | 'refused' | 'away'>

/** The timeouts of a request: the agent waits for members, and the command a little longer. */
export const waitOf = (context: CommandContext) => memberWait(context, WAIT_MS)

/** Prints the result of a step, and the members that have not done it. */
export function printChange(
  changed: KeyChangedJson,
  what: string,
  { print }: Pick<CommandContext, 'print'>,
): Exit {
  const { kind, id, done } = changed
  const text = () => print.line(`${visible(id)} is ${what} ${plural(done.length, 'member')}`)
  print.answer({ kind, body: changed, names: done, text })
  printGaps(changed, print)
  return gapsExit(changed)
}

/** Returns exit 4 if members have not done the step. Failed members do not count. */
export function gapsExit({ silent, cannotSay, refused }: Gaps): Exit {
  return silent.length + cannotSay.length + refused.length === 0 ? exits.done : exits.partly
}

/** Names the members that a step did not reach. */
export function printGaps({ silent, cannotSay, refused, away }: Gaps, print: Printer): void {
  const warn = (line: string) => print.talk(`${print.paintTalk('yellow', 'warning:')} ${line}`)
  for (const { name, reason } of refused) warn(`${visible(name)} ${visible(reason, 200)}`)
  if (silent.length > 0) warn(`no answer from ${visibleList(silent)}`)
  if (cannotSay.length > 0) {
    warn(`${visibleList(cannotSay)} need a restart to change keys: they do not run hearsay`)
  }
  if (away.length > 0)
    print.talk(`failed members, which may return with old keys: ${visibleList(away)}`)
}
