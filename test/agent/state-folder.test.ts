// Tests the folder in which commands find agents and their tokens.

import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir, uptime } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { findAgent, urlOf } from '../../src/agent/find-agent.ts'
import { enterAgent, readToken, runningAgents } from '../../src/agent/settings/agent-entries.ts'
import { processTable } from '../../src/node/machine.ts'
import { stateFolder } from '../../src/node/state-folder.ts'
import { HAS_FILE_MODES, HAS_SPECIAL_FILES, stateIn } from '../systems.ts'
import { inFolder } from './support/terminal.ts'

vi.mock('node:os', { spy: true })

const platform = process.platform
const entry = (name: string, pid: number, startedMs: number, port: number) => ({
  name,
  url: `http://127.0.0.1:${port}`,
  pid,
  startedMs,
  token: `token-of-${name}`,
})
const allRun = () => true

test.runIf(HAS_FILE_MODES)('entries and tokens are for their owner alone', async () => {
  await inFolder(async (root) => {
    const folder = join(root, 'hearsay')
    enterAgent(folder, entry('ann', process.pid, 1, 7980))
    const agents = join(folder, 'agents')
    expect(statSync(agents).mode & 0o777).toBe(0o700)
    for (const file of readdirSync(agents)) {
      expect([file, statSync(join(agents, file)).mode & 0o777]).toEqual([file, 0o600])
    }
  })
})

test.runIf(HAS_FILE_MODES)(
  'a user without a home that can be written has a folder among the temporary files',
  async () => {
    await inFolder(async (root) => {
      const file = join(root, 'file')
      writeFileSync(file, '')
      const own = join(tmpdir(), `hearsay-${process.getuid?.()}`)
      expect(stateFolder({ HOME: root }, platform)).toBe(join(root, '.local/state/hearsay'))
      expect(stateFolder({ HOME: '' }, platform)).toBe(own)
      expect(stateFolder({ HOME: file }, platform)).toBe(own)
    })
  },
)

test('the first-started agent comes first, whatever its name, process id and port', async () => {
  await inFolder(async (folder) => {
    enterAgent(folder, entry('ann', 11, 2000, 7980))
    enterAgent(folder, entry('bob', 12, 1000, 7981))
    enterAgent(folder, entry('cat', 13, 3000, 7982))
    const names = runningAgents(folder, platform, allRun).map((one) => one.name)
    expect(names).toEqual(['bob', 'ann', 'cat'])
  })
})

test('agents that started in the same millisecond are sorted by name', async () => {
  await inFolder(async (folder) => {
    enterAgent(folder, entry('bob', 11, 1000, 7981))
    enterAgent(folder, entry('ann', 12, 1000, 7980))
    enterAgent(folder, entry('cat', 10, 1000, 7982))
    const names = runningAgents(folder, platform, allRun).map((one) => one.name)
    expect(names).toEqual(['ann', 'bob', 'cat'])
  })
})

test('the entry of an ended process is deleted with its token', async () => {
  await inFolder(async (folder) => {
    enterAgent(folder, entry('ann', 11, 1000, 7980))
    enterAgent(folder, entry('bob', 12, 2000, 7981))
    expect(runningAgents(folder, platform, (pid) => pid === 12).map((one) => one.name)).toEqual([
      'bob',
    ])
    expect(readdirSync(join(folder, 'agents')).sort()).toEqual(['12.json', '12.token'])
  })
})

test('an invalid entry is deleted too', async () => {
  await inFolder(async (folder) => {
    enterAgent(folder, entry('ann', 11, 1000, 7980))
    writeFileSync(join(folder, 'agents', '13.json'), '{"url":"https://evil.example"}')
    expect(runningAgents(folder, platform, allRun)).toHaveLength(1)
    expect(existsSync(join(folder, 'agents', '13.json'))).toBe(false)
  })
})

test('an entry that cannot be deleted is ignored', async () => {
  await inFolder(async (folder) => {
    enterAgent(folder, entry('ann', 11, 1000, 7980))
    mkdirSync(join(folder, 'agents', '99.json'))
    expect(runningAgents(folder, platform, allRun).map((one) => one.name)).toEqual(['ann'])
    writeFileSync(join(folder, 'file'), '')
    expect(runningAgents(join(folder, 'file'), platform, allRun)).toEqual([])
  })
})

test.runIf(HAS_FILE_MODES)(
  'an entry that others could have written is none: it would be sent our token',
  async () => {
    await inFolder(async (folder) => {
      enterAgent(folder, entry('ann', 11, 1000, 7980))
      chmodSync(join(folder, 'agents', '11.json'), 0o666)
      expect(runningAgents(folder, platform, allRun)).toEqual([])
    })
  },
)

test('an agent deletes its entry when it stops', async () => {
  await inFolder(async (folder) => {
    const away = enterAgent(folder, entry('ann', 11, 1000, 7980))
    away()
    expect(readdirSync(join(folder, 'agents'))).toEqual([])
  })
})

test('a command chooses its agent by flag, variable or name, or takes the first-started one', async () => {
  await inFolder(async (root) => {
    const env = stateIn(root)
    const folder = stateFolder(env, platform)
    // Two entries of processes that run: this one and its parent.
    enterAgent(folder, entry('ann', process.pid, 1000, 7980))
    enterAgent(folder, entry('bob', process.ppid, 2000, 7981))
    const find = (addr?: string, more = {}) =>
      findAgent({ addr, env: { ...env, ...more }, platform })
    expect(find()).toMatchObject({ url: 'http://127.0.0.1:7980', token: 'token-of-ann' })
    expect(find('bob')).toMatchObject({ url: 'http://127.0.0.1:7981', token: 'token-of-bob' })
    expect(find('localhost:7981').token).toBe('token-of-bob')
    expect(find(undefined, { HEARSAY_ADDR: '10.0.0.1' })).toMatchObject({
      url: 'http://10.0.0.1:7980',
      token: undefined,
      foundBy: 'environment',
    })
    expect(find(undefined, { HEARSAY_TOKEN: 'mine' }).token).toBe('mine')
    expect(readToken(join(folder, 'agents', `${process.pid}.token`), platform)).toBe('token-of-ann')
  })
})

test('without any agent a command exits with 3 and suggests how to start one', async () => {
  await inFolder(async (root) => {
    const env = stateIn(root)
    expect(() => findAgent({ addr: undefined, env, platform })).toThrow(
      expect.objectContaining({ exit: 3, hint: expect.stringContaining('hearsay agent --dev') }),
    )
  })
})

test('the scheme and port of an address are optional', () => {
  expect(urlOf('10.0.0.1')).toBe('http://10.0.0.1:7980')
  expect(urlOf('[::1]:99')).toBe('http://[::1]:99')
  expect(() => urlOf('ftp://x')).toThrow(expect.objectContaining({ exit: 2 }))
})

test('entries of other containers and machines are kept and ignored', async () => {
  await inFolder(async (folder) => {
    enterAgent(folder, entry('ann', 11, 1000, 7980))
    const file = join(folder, 'agents', '11.json')
    const elsewhere = {
      ...JSON.parse(readFileSync(file, 'utf8')),
      table: 'another machine',
      bootMs: 1,
    }
    writeFileSync(file, JSON.stringify(elsewhere))
    for (const isRunning of [allRun, () => false]) {
      expect(runningAgents(folder, platform, isRunning)).toEqual([])
      expect(existsSync(file)).toBe(true)
    }
    // Containers give the same numbers again.
    const { token: _, ...theirs } = entry('bob', 11, 2000, 7981)
    writeFileSync(
      join(folder, 'agents', '11-2.json'),
      JSON.stringify({ ...elsewhere, ...theirs }),
      { mode: 0o600 },
    )
    runningAgents(folder, platform, () => false)
    expect(existsSync(join(folder, 'agents', '11-2.json'))).toBe(true)
  })
})

test('an agent does not overwrite the entry of an agent in another container with the same process id', async () => {
  await inFolder(async (folder) => {
    mkdirSync(join(folder, 'agents'))
    const { token: _, ...theirs } = entry('ann', 7, 1000, 7980)
    const file = join(folder, 'agents', '7.json')
    writeFileSync(file, JSON.stringify({ ...theirs, table: 'another machine' }), { mode: 0o600 })
    enterAgent(folder, entry('bob', 7, 2000, 7981))()
    expect(JSON.parse(readFileSync(file, 'utf8')).name).toBe('ann')
  })
})

test.runIf(HAS_SPECIAL_FILES)(
  'links and pipes among the entries are neither followed nor waited for',
  async () => {
    await inFolder(async (folder) => {
      enterAgent(folder, entry('ann', 11, 1000, 7980))
      const agents = join(folder, 'agents')
      execFileSync('mkfifo', [join(agents, '1.json')])
      symlinkSync(join(agents, '11.json'), join(agents, '12.json'))
      symlinkSync('/dev/zero', join(agents, '13.json'))
      expect(runningAgents(folder, platform, allRun).map((one) => one.name)).toEqual(['ann'])
    })
  },
)

test.each([
  { what: 'a Mac that had another name is found', system: 'darwin', upSeconds: 9002, found: 1 },
  { what: 'another Mac is ignored', system: 'darwin', upSeconds: 500, found: 0 },
  { what: 'a container of this machine is ignored', system: 'linux', upSeconds: 9000, found: 0 },
])('the entry of $what, and never deleted', async ({ system, upSeconds, found }) => {
  await inFolder(async (folder) => {
    Object.defineProperty(process, 'platform', { value: system })
    onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }))
    vi.mocked(uptime).mockReturnValue(9000)
    enterAgent(folder, entry('ann', 11, 1000, 7980))
    const file = join(folder, 'agents', '11.json')
    const written = JSON.parse(readFileSync(file, 'utf8'))
    expect(written.table).toBe(processTable())
    writeFileSync(file, JSON.stringify({ ...written, table: 'mac.local mac.local' }))
    vi.mocked(uptime).mockReturnValue(upSeconds)
    expect(runningAgents(folder, platform, allRun)).toHaveLength(found)
    expect([runningAgents(folder, platform, () => false), existsSync(file)]).toEqual([[], true])
  })
})
