// `hearsay leave [NAME]`: asks an agent on this machine to leave the cluster and exit. For a
// member on another machine, run the command there.

import { removalAdvice } from '../../host/base/removal-advice.ts'
import { stateFolder } from '../../node/state-folder.ts'
import { clientOf } from '../chosen-agent.ts'
import type { AgentClient } from '../client.ts'
import type { CommandContext, RunCommand } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { readToken, runningAgents } from '../settings/agent-entries.ts'
import { pasted, visible } from '../terminal/text.ts'

/** Asks for confirmation, then tells the agent to leave. */
export const leave: RunCommand = async (context) => {
  const { print, flags } = context
  const client = clientFor(context)
  const { name } = await client.ask('info')
  const shown = visible(name)
  if (flags.dryRun === true) {
    const line = `would make ${shown} leave; the other members would list it as left`
    print.answer({ kind: 'DryRun', body: { name }, names: [name], text: () => print.line(line) })
    return exits.done
  }
  if (!(await context.confirm(`Make ${shown} leave the cluster and stop?`))) {
    print.talk('cancelled; nothing was changed')
    return exits.failed
  }
  const done = await client.ask('leave')
  const text = () => print.line(`${shown} is leaving the cluster`)
  print.answer({ kind: done.kind, body: done, names: [name], text })
  return exits.done
}

function clientFor(context: CommandContext): AgentClient {
  const [name] = context.arguments
  if (name === undefined) return context.agent()
  const { env, platform } = context.io
  const entry = runningAgents(stateFolder(env, platform), platform).find((one) => one.name === name)
  if (entry !== undefined) {
    return clientOf(context, entry.url, readToken(entry.tokenFile, platform))
  }
  throw new CommandError(
    exits.unknown,
    `this user has no agent called ${visible(name)} on this machine`,
    `run hearsay leave on its own machine; ${removalAdvice([pasted(name)])}`,
  )
}
