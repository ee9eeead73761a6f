// Tests that `--check-config` finds the same errors as a normal start, with the same exit code, and
// changes nothing.

import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { run } from '../../src/agent/run.ts'
import { createNode } from '../../src/index.ts'
import { openDataFolder } from '../../src/node/data-folder.ts'
import { stateIn } from '../systems.ts'
import { FakeWorld } from './support/fake-world.ts'
import { inFolder, partsOf, Terminal } from './support/terminal.ts'

/** Runs an agent with a real node; all of these fail before it could start. */
async function start(words: readonly string[], folder: string) {
  const world = new FakeWorld()
  const terminal = new Terminal(world, { env: stateIn(folder) })
  const exit = await run(['agent', ...words], terminal.io, { ...partsOf(world), createNode })
  return { exit, err: terminal.err, out: terminal.out }
}

test.each([
  ['a name with a blank', ['--name', 'api 1'], 2, '--name'],
  ['a port without an address', ['--bind', '7946'], 2, '--bind'],
  ['a seed with a scheme', ['--join', 'tcp://10.0.0.4'], 2, '--join'],
  ['a range for a network', ['--allow', '10.0.0.0-10.0.0.9'], 2, '--allow'],
  ['an address that nobody can dial', ['--advertise', '0.0.0.0', '--plaintext'], 2, 'advertise'],
  ['HTTP beyond this machine', ['--http', '0.0.0.0:7980'], 2, 'TLS proxy'],
  ['a folder for state without a name', ['--data-dir', 'x'], 2, '--name'],
  ['tags beyond their limit', ['--tag', `a=${'x'.repeat(600)}`], 2, '--tag'],
  ['a label beyond its limit', ['--label', 'x'.repeat(300)], 2, '--label'],
  ['an address of another machine', ['--bind', '192.0.2.1', '--plaintext'], 1, '192.0.2.1'],
  ['all addresses without a key', ['--bind', '0.0.0.0'], 2, 'HEARSAY_KEY'],
  ['a seed without a label or key', ['--join', 'localhost'], 2, '--label: needed'],
  ['a folder that is a file', ['--name', 'a', '--data-dir', 'FOLDER/file'], 1, 'not a folder'],
  ['a token file in no folder', ['--http-token-file', 'FOLDER/none/token'], 1, 'ENOENT'],
  ['a recording that is there', ['--record', 'FOLDER/file'], 2, '--record'],
] as const)(
  '--check-config and a normal start reject %s with the same error',
  async (_, words, exit, said) => {
    await inFolder(async (folder) => {
      writeFileSync(join(folder, 'file'), '')
      const given = words.map((word) => word.replace('FOLDER', folder))
      const checked = await start([...given, '--check-config'], folder)
      expect([checked.exit, checked.err]).toEqual([exit, expect.stringContaining(said)])
      const started = await start(given, folder)
      expect([started.exit, started.err]).toEqual([exit, expect.stringContaining(said)])
      expect(readdirSync(folder)).toEqual(['file'])
    })
  },
)

test('a data folder in use, and one with the state of another node, are rejected', async () => {
  await inFolder(async (folder) => {
    const owner = { label: '', name: 'bob' }
    const opened = await openDataFolder({ folder, owner, durability: 'none', wallMs: 1 })
    const words = ['--data-dir', folder, '--check-config', '--name']
    const inUse = await start([...words, 'bob'], folder)
    await opened.disk.close()
    expect([inUse.exit, inUse.err]).toEqual([1, expect.stringContaining('in use')])
    const foreign = await start([...words, 'ann'], folder)
    expect([foreign.exit, foreign.err]).toEqual([1, expect.stringContaining('belongs to "bob"')])
    expect((await start([...words, 'bob'], folder)).exit).toBe(0)
  })
})

test('the error lists the mistakes of all sources, each with its flag, variable or key', async () => {
  await inFolder(async (folder) => {
    const file = join(folder, 'agent.json')
    writeFileSync(file, '{\n  "name": "a b",\n  "gossipNodes": 99\n}')
    const words = ['--config', file, '--bind', 'x y', '--strict']
    const env = { HEARSAY_PROBE_INTERVAL: '2x', HEARSAY_JOIN: 'a b', HEARSAY_KEY: 'abc' }
    const terminal = new Terminal(new FakeWorld(), { env })
    const argv = ['agent', '--check-config', ...words]
    expect(await run(argv, terminal.io, partsOf(new FakeWorld()))).toBe(2)
    const lines = terminal.err.split('\n').map((line) => line.replace('error: ', '').trim())
    expect(lines).toEqual([
      '6 errors:',
      expect.stringContaining(`${file}, line 3: gossipNodes: `),
      expect.stringContaining('HEARSAY_PROBE_INTERVAL: '),
      expect.stringContaining('HEARSAY_KEY: a key has'),
      expect.stringContaining('--bind: '),
      expect.stringContaining('HEARSAY_JOIN: '),
      expect.stringContaining(`${file}: name: `),
      'hearsay agent --help',
      '',
    ])
  })
})

test('a valid configuration is printed with the source of each value, and creates no file', async () => {
  await inFolder(async (folder) => {
    const state = join(folder, 'state')
    const words = ['--name', 'ann', '--data-dir', state, '--http-token-file', join(folder, 'token')]
    const key = Buffer.alloc(24, 7).toString('base64')
    const keys = join(folder, 'keys')
    writeFileSync(keys, key, { mode: 0o600 })
    const argv = [
      ...words,
      '--record',
      join(folder, 'record'),
      '--keyring-file',
      keys,
      '--check-config',
    ]
    const { exit, out, err } = await start(argv, folder)
    expect([exit, out]).toEqual([
      0,
      expect.stringContaining(`dataDir\t${JSON.stringify(state)}\tflag`),
    ])
    expect(err).toContain(`1 key from ${keys}, of 24 bytes`)
    expect([existsSync(state), readdirSync(folder)]).toEqual([false, ['keys']])
  })
})
