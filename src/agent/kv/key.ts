// Reads one key from the agent, in the scope that the flags name.

import type { AgentClient, Question } from '../client.ts'
import { NO_SUCH_KEY_HINT } from '../client-errors.ts'
import { CommandError, exits } from '../contract.ts'
import type { SharedKeyJson } from '../http/shared-shapes.ts'
import type { StateKeyJson } from '../http/state-shapes.ts'
import { type KeyScope, lsHint } from './key-scope.ts'

type KeyQuestion = Question<'sharedKey'> & { readonly key: string }

/** Asks for a key. If it is missing, the hint names the command that lists the keys there. */
export async function askKey(
  client: AgentClient,
  scope: KeyScope,
  question: KeyQuestion,
): Promise<StateKeyJson | SharedKeyJson> {
  try {
    return await keyFrom(client, scope, question)
  } catch (error) {
    if (!(error instanceof CommandError) || error.hint !== NO_SUCH_KEY_HINT) throw error
    throw new CommandError(error.exit, error.message, lsHint(scope), error)
  }
}

async function keyFrom(client: AgentClient, scope: KeyScope, question: KeyQuestion) {
  switch (scope.kind) {
    case 'map':
      return await client.ask('sharedKey', { param: scope.map, ...question })
    case 'own':
      return await client.ask('ownKey', { key: question.key })
    case 'node':
      return await client.ask('nodeKey', { param: scope.node, ...question })
    case 'nodes':
      throw new CommandError(exits.usage, 'for the key of one member use --own or --node NAME')
  }
}
