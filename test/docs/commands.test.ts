// The command line accepts every command in the pages. Those that ask an agent run, in the order of
// the pages. Programs around them, such as `cat`, are replaced by their output.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { exits } from '../../src/agent/contract.ts'
import { parse } from '../../src/agent/parser.ts'
import { checkConfig } from '../../src/agent/settings/config-file.ts'
import { readScenario } from '../../src/agent/sim/scenario-file.ts'
import { isSpreadScenario } from '../../src/sim/index.ts'
import { FakeWorld } from '../agent/support/fake-world.ts'
import { type RunningAgent, startAgent } from '../agent/support/running-agent.ts'
import { Terminal } from '../agent/support/terminal.ts'
import { page, pages } from './pages.ts'

const KEY = Buffer.alloc(32, 7).toString('base64')
/** The files that the commands read. */
const FILES = { 'flags.json': '{"sale":true}', 'new.key': KEY, 'old.key': KEY, keys: KEY }
/** These go on until they are interrupted, or end the agent. */
const NOT_RUN: readonly string[] = ['monitor', 'kv watch', 'leave']

/** The commands of hearsay in the shell examples of all pages, each once. */
function commands(): readonly string[] {
  const shell = pages().flatMap(({ blocks }) => blocks.filter(({ language }) => language === 'sh'))
  const lines = shell.flatMap(({ code }) => code.replaceAll('\\\n', ' ').split('\n'))
  const parts = lines
    .map((line) => line.replace(/(^| )# .*$/, ''))
    .flatMap((line) => line.split(/[;|()]|&&/))
    .map((part) => /^\s*(?:npx )?hearsay (.*?)(?: > \S+)?\s*$/.exec(part)?.[1])
  return [...new Set(parts.filter((part) => part !== undefined))]
}

const folder = mkdtempSync(join(tmpdir(), 'hearsay-test-'))
const before = process.cwd()
let agent: RunningAgent

beforeAll(async () => {
  for (const [name, text] of Object.entries(FILES)) {
    writeFileSync(join(folder, name), text, { mode: 0o600 })
  }
  process.chdir(folder)
  agent = await startAgent()
  for (const name of ['bob', 'eve', 'web-1', 'web-2', 'worker-1']) {
    const status = name === 'worker-1' ? 'failed' : 'alive'
    const row = { status, incarnation: 1, options: { name }, address: '10.0.0.9:7946' } as const
    agent.world.rowByName.set(name, row)
  }
})

afterAll(async () => {
  process.chdir(before)
  rmSync(folder, { recursive: true, force: true })
  await agent[Symbol.asyncDispose]()
})

describe('the command line accepts', () => {
  test.each(commands())('hearsay %s', async (command) => {
    const words = command.split(/\s+/)
    const parsed = await parse(words, new Terminal(new FakeWorld()).io)
    if (parsed.kind === 'help') return
    const { name, takes } = parsed.row
    if (!takes.includes('agent') || NOT_RUN.includes(name)) return
    const { exit, err } = await agent.ask(words, { input: KEY, isTerminal: true, answer: 'yes' })
    expect([exits.usage, exits.noAgent], err).not.toContain(exit)
  })
})

const fileIn = (path: string) =>
  page(path).blocks.find(({ language }) => language === 'json')?.code ?? ''

test('the configuration file in the pages is valid', () => {
  const { values, problems } = checkConfig(JSON.parse(fileIn('docs/configuration.md')))
  expect(problems).toEqual([])
  expect(values.get('name')).toBe('api-1')
})

test('the scenario in the pages is valid', () => {
  const path = join(folder, 'scenario.json')
  writeFileSync(path, fileIn('docs/internals/simulation.md'))
  const { runs, seed, ...scenario } = readScenario(path)
  expect({ runs, seed, isValid: isSpreadScenario(scenario) }).toEqual({
    runs: 500,
    seed: 1,
    isValid: true,
  })
})
