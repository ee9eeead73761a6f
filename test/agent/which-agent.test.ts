// Tests which of several agents on one machine a command uses, the note about it, and agents that
// do not answer.

import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, test } from 'vitest'
import { enterAgent } from '../../src/agent/settings/agent-entries.ts'
import { stateFolder } from '../../src/node/state-folder.ts'
import { type RunningAgent, startAgent } from './support/running-agent.ts'

/** Adds the entry of another running process, by default of the parent of this one. */
function enterBeside(
  { env }: RunningAgent,
  name: string,
  url: string,
  { startedMs = 1, pid = process.ppid } = {},
): void {
  const entry = { name, url, pid, startedMs, token: `token-of-${name}` }
  enterAgent(stateFolder(env, process.platform), entry)
}

/** Addresses without a listener: the system never chooses ports as low as these. */
const [DEAD_URL, DEAD_TOO_URL] = ['http://127.0.0.1:1', 'http://127.0.0.1:2']
const LATER_MS = Date.UTC(2100, 0, 1)

test('a command that writes reports which of several agents it chose, beside its JSON', async () => {
  await using agent = await startAgent()
  expect((await agent.ask('kv set k 1')).err).toBe('set k\n')
  enterBeside(agent, 'bob', DEAD_URL, { startedMs: LATER_MS })
  const note =
    'note: asked ann, the first-started of your 2 agents on this machine; --addr NAME chooses another\n'
  expect((await agent.ask('kv set k 1')).err).toBe(`${note}set k\n`)
  const { out, err } = await agent.ask('kv set k 1 -o json')
  expect([JSON.parse(out).kind, err]).toEqual(['SharedWritten', note])
  expect((await agent.ask('kv set k 1 --quiet')).err).toBe('')
  expect((await agent.ask('kv set k 1 --addr ann')).err).toBe('set k\n')
})

test('a command that reads reports its agent only on a terminal, and once', async () => {
  await using agent = await startAgent()
  enterBeside(agent, 'bob', DEAD_URL, { startedMs: LATER_MS })
  expect((await agent.ask('members -o name')).err).toBe('')
  const { err } = await agent.ask('kv explain nix', { isTerminal: true })
  expect(err.split('asked ann')).toHaveLength(2)
})

test('an agent that does not answer is skipped', async () => {
  await using agent = await startAgent()
  enterBeside(agent, 'bob', DEAD_URL)
  const { exit, err } = await agent.ask('kv set k 1')
  const note = 'note: asked ann, as bob does not answer; --addr NAME chooses another\n'
  expect([exit, err]).toEqual([0, `${note}set k\n`])
  const named = await agent.ask('kv get k --addr bob')
  expect([named.exit, named.err]).toEqual([
    3,
    expect.stringContaining('agents on this machine: bob and ann'),
  ])
})

test('if none of several agents answers, the error names all', async () => {
  await using agent = await startAgent()
  agent.terminal.signal('SIGTERM')
  await agent.ended
  enterBeside(agent, 'bob', DEAD_URL)
  enterBeside(agent, 'cat', DEAD_TOO_URL, { pid: process.pid })
  const { exit, err } = await agent.ask('members')
  const message = 'error: none of your agents on this machine answers: bob and cat (ECONNREFUSED)\n'
  expect([exit, err]).toEqual([3, `${message}       start one: hearsay agent\n`])
})

test('an entry with the address of a later one is ignored', async () => {
  await using agent = await startAgent()
  enterBeside(agent, 'bob', agent.url)
  const { exit, err } = await agent.ask('kv set k 1')
  expect([exit, err]).toEqual([0, 'set k\n'])
})

test('a read passes over an agent that hangs, and a change names the others', async () => {
  await using agent = await startAgent()
  await using hanging = createServer((socket) => socket.resume()).listen(0, '127.0.0.1')
  await once(hanging, 'listening')
  enterBeside(agent, 'bob', `http://127.0.0.1:${(hanging.address() as AddressInfo).port}`)
  expect((await agent.ask('members -o name')).out).toContain('ann')
  expect((await agent.ask('kv set k 1 --timeout 100ms')).err).toContain('among bob and ann')
})
