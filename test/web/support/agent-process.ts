// A built agent as a process of its own, as its users start it.

import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

export interface RunningAgent {
  /** Of its HTTP API. */
  readonly url: string
  readonly pid: number
  readonly kill: (signal: NodeJS.Signals) => void
  /** Runs a command that asks this agent. */
  readonly run: (...words: readonly string[]) => Promise<string>
}

const PROGRAM = fileURLToPath(new URL('../../../dist/agent/main.js', import.meta.url))

/** Starts an agent that joins the others of this folder, and waits until it is up. */
export async function startAgent({
  folder,
  name,
  flags,
}: {
  readonly folder: string
  readonly name: string
  readonly flags: readonly string[]
}): Promise<RunningAgent> {
  const args = [
    PROGRAM,
    'agent',
    '--dev',
    '--no-http-token-for-reads',
    '--name',
    name,
    '--label',
    folder,
    '-o',
    'json',
    ...flags,
  ]
  const env = { ...process.env, XDG_STATE_HOME: folder }
  const agent = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'pipe'] })
  let said = ''
  agent.stderr.on('data', (text) => {
    said = `${said}${text}`.slice(-2000)
  })
  const ended = once(agent, 'exit').then(() => Promise.reject(new Error(`it ended: ${said}`)))
  ended.catch(() => undefined)
  const [line] = await Promise.race([once(createInterface({ input: agent.stdout }), 'line'), ended])
  const { url, pid } = JSON.parse(String(line)) as { readonly url: string; readonly pid: number }
  const run = async (...words: readonly string[]): Promise<string> => {
    const asked = [PROGRAM, ...words, '--addr', name]
    return (await promisify(execFile)(process.execPath, asked, { env })).stdout
  }
  return { url, pid, kill: (signal) => void agent.kill(signal), run }
}
