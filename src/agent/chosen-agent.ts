// Gives a command its client for the agent that it asks: finds the agent at the first use, and notes
// which one it is where that could be unclear. Loaded only by commands that ask an agent.

import { nearest } from '../host/base/suggest.ts'
import { AgentClient, type ClientOptions } from './client.ts'
import type { CommandContext } from './command.ts'
import type { Io } from './contract.ts'
import { type FoundAgent, findAgent, type Search } from './find-agent.ts'
import { isLoopback } from './http/loopback.ts'
import type { Printer } from './terminal/printer.ts'

type Context = Pick<CommandContext, 'io' | 'print' | 'signal' | 'timeoutMs'>

/** Returns the function that finds the agent. All requests of one command go to the same agent. */
export async function agentChooser(
  context: Context,
  addr: string | undefined,
): Promise<CommandContext['agent']> {
  const { io, print, timeoutMs, signal } = context
  const search = { addr, env: io.env, platform: io.platform }
  const strays = await strayAddresses(search)
  let agent: AgentClient | undefined
  return () => {
    if (agent !== undefined) return agent
    const found = findAgent(search)
    for (const remark of strays) print.talk(`note: ${remark}`)
    if (isInClear(found)) print.talk(`note: the token is sent to ${found.url} unencrypted`)
    agent = new AgentClient(found, { timeoutMs, signal, onAnswer: remarker(print, io) })
    return agent
  }
}

/** Creates a client for another agent of this user. */
export function clientOf(
  { timeoutMs, signal }: Pick<Context, 'signal' | 'timeoutMs'>,
  url: string,
  token: string | undefined,
): AgentClient {
  return new AgentClient({ url, token, foundBy: 'state-folder' }, { timeoutMs, signal })
}

/** Notes once which of several agents was chosen: on a terminal always, in scripts only for changes. */
function remarker(print: Printer, io: Io): NonNullable<ClientOptions['onAnswer']> {
  let isSaid = false
  return ({ remark }, isRead) => {
    if (remark === undefined || isSaid || (isRead && !io.err.isTerminal)) return
    isSaid = true
    print.talk(print.paintTalk('dim', remark))
  }
}

/** Reports misspelt forms of HEARSAY_ADDR, with which the command would ask another agent. */
async function strayAddresses({ addr, env, platform }: Search): Promise<readonly string[]> {
  // The names of all variables load only if one of the environment looks like ours.
  if (addr !== undefined || !Object.keys(env).some(isLikeOurs)) return []
  const { sentenceOn, strayVariables } = await import('./settings/variables.ts')
  const strays = strayVariables(env, platform)
  return strays.filter(({ meant }) => meant === 'HEARSAY_ADDR').map(sentenceOn)
}

function isLikeOurs(name: string): boolean {
  const [first = ''] = name.toUpperCase().split(/[_-]/)
  return name !== 'HEARSAY_ADDR' && nearest(first, ['HEARSAY']) !== undefined
}

/** True if the token crosses the network unencrypted: the API has no TLS. */
function isInClear({ url, token }: FoundAgent): boolean {
  return token !== undefined && !isLoopback(new URL(url).hostname)
}
