// Finds the agent that a command talks to: `--addr`, else `HEARSAY_ADDR`, else the first-started
// agent in this user's state folder, else the next one there that listens. The token comes from
// the environment or from that folder.

import { stateFolder } from '../node/state-folder.ts'
import { CommandError, DEFAULT_HTTP_PORT, type Environment, exits } from './contract.ts'
import { type AgentEntry, readToken, runningAgents } from './settings/agent-entries.ts'
import { readSecretFile } from './settings/secret-file.ts'
import { listed, visible } from './terminal/text.ts'

/** The address of an agent, and the token for it. */
export interface FoundAgent {
  /** `http://127.0.0.1:7980`. */
  readonly url: string
  readonly token: string | undefined
  /** How the address was found, for messages. */
  readonly foundBy: 'flag' | 'environment' | 'state-folder'
  /** Names of this user's agents here, first-started first, so that errors can suggest them. */
  readonly names?: readonly string[]
  /** Says which agent was chosen, once it has answered; only if the user named none. */
  readonly remark?: string
  /** The agent to ask if this one does not listen; only if the user named none. */
  readonly next?: FoundAgent
}

export interface Search {
  readonly addr: string | undefined
  readonly env: Environment
  readonly platform: NodeJS.Platform
}

/** Finds the agent. Throws exit 3 if there is none. */
export function findAgent(search: Search): FoundAgent {
  const { addr, env, platform } = search
  const entries = listening(runningAgents(stateFolder(env, platform), platform))
  const given = addr ?? env.HEARSAY_ADDR
  if (given === undefined || given === '') return firstAgent(entries, search)
  // This user's agents can be given by name. Take the last entry: a restart may leave an old one.
  const named = entries.findLast((entry) => entry.name === given)
  const foundBy = addr === undefined ? 'environment' : 'flag'
  const url = named?.url ?? urlOf(given)
  const own = entries.find((entry) => sameUrl(entry.url, url))
  const names = entries.map((entry) => entry.name)
  return { url, token: tokenOf(own, search), foundBy, names }
}

/** Returns the agent's address as a URL. Throws exit 2 if it is not valid. */
export function urlOf(addr: string): string {
  const text = addr.includes('://') ? addr : `http://${addr}`
  try {
    const url = new URL(text)
    if (url.protocol === 'http:' && url.hostname !== '') {
      if (url.port === '' && !/:80\/?$/.test(text)) url.port = String(DEFAULT_HTTP_PORT)
      return url.origin
    }
  } catch {
    // Reported below.
  }
  throw new CommandError(
    exits.usage,
    `${addr} is not the address of an agent`,
    'such as 127.0.0.1:7980',
  )
}

function firstAgent(entries: readonly AgentEntry[], search: Search): FoundAgent {
  const agent = chainOf(entries, search)
  if (agent === undefined) {
    throw new CommandError(
      exits.noAgent,
      'no agent of this user runs on this machine',
      'start one: hearsay agent --dev      to see your program, add its label and bind, as in --label shop --bind localhost, or call serveAgent(node) in it',
    )
  }
  return agent
}

/** Chains the agents, first-started first: each names the next to ask if it does not listen. */
function chainOf(entries: readonly AgentEntry[], search: Search): FoundAgent | undefined {
  const names = entries.map(({ name }) => name)
  return entries.reduceRight<FoundAgent | undefined>((next, entry, index) => {
    const agent = {
      url: entry.url,
      token: tokenOf(entry, search),
      foundBy: 'state-folder',
    } as const
    const remark = names.length < 2 ? {} : { remark: remarkOn(names, index) }
    return { ...agent, names, ...remark, ...(next === undefined ? {} : { next }) }
  }, undefined)
}

/** Says which of several agents was chosen, and how to choose another. */
function remarkOn(names: readonly string[], taken: number): string {
  const shown = names.map((name) => visible(name))
  const silent = shown.slice(0, taken)
  const why =
    taken === 0
      ? `the first-started of your ${names.length} agents on this machine`
      : `as ${listed(silent)} ${taken === 1 ? 'does' : 'do'} not answer`
  return `note: asked ${shown[taken]}, ${why}; --addr NAME chooses another`
}

/** Of two entries with one address only the later can listen: the other process has ended. */
function listening(entries: readonly AgentEntry[]): readonly AgentEntry[] {
  return entries.filter(
    ({ url }, index) => !entries.slice(index + 1).some((one) => one.url === url),
  )
}

function tokenOf(entry: AgentEntry | undefined, { env, platform }: Search): string | undefined {
  const given = env.HEARSAY_TOKEN
  if (given !== undefined && given !== '') return given
  const file = env.HEARSAY_HTTP_TOKEN_FILE
  if (file !== undefined && file !== '') return readSecretFile(file, platform).trim()
  if (entry === undefined) return undefined
  try {
    return readToken(entry.tokenFile, platform)
  } catch {
    // The agent explains why it refuses a request without a token.
    return undefined
  }
}

function sameUrl(a: string, b: string): boolean {
  return a.replace('localhost', '127.0.0.1') === b.replace('localhost', '127.0.0.1')
}
