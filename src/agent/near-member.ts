// Requests about one member. If the name is unknown, the error suggests the nearest known name.

import { nearest } from '../host/base/suggest.ts'
import type { AgentClient } from './client.ts'
import { CommandError, exits } from './contract.ts'
import type { AnswerOf } from './http/routes.ts'
import { visible } from './terminal/text.ts'

/** Asks the agent; throws exit 6 for an unknown name, with the nearest known one if any is near. */
export async function askAbout<Id extends 'why' | 'member'>(
  id: Id,
  name: string,
  client: AgentClient,
): Promise<AnswerOf<Id>> {
  try {
    return await client.ask(id, { param: name })
  } catch (error) {
    if (!(error instanceof CommandError) || error.exit !== exits.unknown) throw error
    const { members } = await client.ask('members')
    const near = nearest(
      name,
      members.map((member) => member.name),
    )
    if (near === undefined) throw error
    const message = `${error.message}; did you mean ${visible(near)}?`
    throw new CommandError(exits.unknown, message, error.hint, error)
  }
}
