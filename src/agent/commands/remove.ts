// `hearsay remove NAME`: makes the agent forget a failed or left member.

import type { AgentClient } from '../client.ts'
import type { RunCommand } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { askAbout } from '../near-member.ts'
import { pasted, visible } from '../terminal/text.ts'

/** Asks for confirmation; exit 1 if the member is alive, 6 if unknown. */
export const remove: RunCommand = async (context) => {
  const { print, flags, arguments: args } = context
  const name = args[0] ?? ''
  const shown = visible(name)
  const client = context.agent()
  const status = await statusOf(name, client)
  if (status === 'alive' || status === 'suspect') {
    const hint = `only failed or left members can be removed; to make it leave: hearsay leave ${pasted(name)}`
    throw new CommandError(exits.failed, `${shown} is ${status}`, hint)
  }
  if (flags.dryRun === true) {
    const line = `would remove ${shown}, which is ${status}`
    print.answer({ kind: 'DryRun', body: { name }, names: [name], text: () => print.line(line) })
    return exits.done
  }
  if (!(await context.confirm(`Remove ${shown}, which is ${status}?`))) {
    print.talk('cancelled; nothing was changed')
    return exits.failed
  }
  const done = await client.ask('remove', { param: name })
  const text = () =>
    print.line(
      `removed ${shown} at this agent; other members remove it by themselves later, if most members are alive`,
    )
  print.answer({ kind: done.kind, body: done, names: [name], text })
  return exits.done
}

/** Returns the member's status. Tombstones may also wait for a name that is not in the table. */
async function statusOf(name: string, client: AgentClient): Promise<string> {
  const { members } = await client.ask('members', { query: { name } })
  const [member] = members
  if (member !== undefined) return member.status
  const { waitingFor } = await client.ask('stateStats')
  if (waitingFor.includes(name)) return 'absent, and still counts for majorities'
  return (await askAbout('member', name, client)).member.status
}
