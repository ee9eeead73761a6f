// `hearsay completion SHELL`: prints a completion script made from the catalog. The script asks
// the agent for member names where a command takes one.

import { nearest } from '../../host/base/suggest.ts'
import type { RunCommand } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { visible } from '../terminal/text.ts'

/** Prints the script for one shell. */
export const completion: RunCommand = async ({ print, arguments: args, commands }) => {
  const { completionScripts } = await import('../completion-scripts.ts')
  const shell = args[0] ?? ''
  const script = completionScripts.get(shell)
  if (script === undefined) {
    const known = [...completionScripts.keys()]
    const near = nearest(shell, known)
    const help = near === undefined ? '' : `; did you mean ${near}?`
    const message = `one of ${known.join(', ')} expected, got ${visible(shell)}${help}`
    throw new CommandError(exits.usage, message, 'for example: hearsay completion bash')
  }
  print.line(script(await commands()).trimEnd())
  return exits.done
}
