// Where the default folder and the automatic key lie, and what a node says if it cannot use the usual place.

import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import type { NodeOptions } from '../../src/index.ts'
import { loggerOf } from '../host/fake-node.ts'
import { HAS_FILE_MODES } from '../systems.ts'
import { create } from './fast-nodes.ts'

let root: string
let warnings: string[]

const inRoot = (...names: string[]) => join(root, ...names)
const logger = loggerOf((level) => (fields, message) => {
  if (level === 'warn') warnings.push(`${message} ${JSON.stringify(fields)}`)
})
const start = (options: NodeOptions = { keyring: [Buffer.alloc(32, 1)] }) =>
  create({ state: {}, logger, ...options })
const files = () =>
  readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((path) =>
    path.endsWith('hearsay.state'),
  )
const places = () => files().map((path) => path.split('/')[0])

/** Returns the keys that the process has found. */
async function write(key: string): Promise<readonly string[]> {
  const node = await start()
  const found = node.state.map('flags').keys()
  await node.state.map('flags').set(key, true)
  await node.leave()
  return found
}

describe.runIf(HAS_FILE_MODES)('on Unix', () => {
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'hearsay-places-'))
    warnings = []
    for (const name of ['home', 'tmp', 'unit']) mkdirSync(inRoot(name))
    writeFileSync(inRoot('file'), '')
    vi.stubEnv('HOME', inRoot('home'))
    vi.stubEnv('TMPDIR', inRoot('tmp'))
    for (const name of ['XDG_STATE_HOME', 'STATE_DIRECTORY']) vi.stubEnv(name, undefined)
  })
  afterEach(() => {
    vi.unstubAllEnvs()
    vi.restoreAllMocks()
    rmSync(root, { recursive: true, force: true })
  })

  test('a unit of systemd keeps its state in its first StateDirectory, without a home', async () => {
    vi.stubEnv('HOME', inRoot('file'))
    vi.stubEnv('STATE_DIRECTORY', `${inRoot('unit')}:${inRoot('second')}`)
    await write('sale')
    expect([await write('other'), places(), warnings]).toEqual([['sale'], ['unit'], []])
  })

  test.each(['home', 'file'])('a unit finds what it stored with HOME=%s', async (home) => {
    vi.stubEnv('HOME', inRoot(home))
    await write('sale')
    vi.stubEnv('STATE_DIRECTORY', inRoot('unit'))
    expect(await write('other')).toEqual(['sale'])
  })

  test('a relative XDG_STATE_HOME is not written to, but what lies there is found', async () => {
    vi.spyOn(process, 'cwd').mockReturnValue(root)
    vi.stubEnv('XDG_STATE_HOME', inRoot('relative'))
    await write('sale')
    vi.stubEnv('XDG_STATE_HOME', 'relative')
    expect(await write('other')).toEqual(['sale'])
    vi.stubEnv('XDG_STATE_HOME', undefined)
    expect(await write('third')).toEqual(['other', 'sale'])
  })

  test('a node warns that its state goes to a temporary folder', async () => {
    vi.stubEnv('HOME', inRoot('file'))
    await write('sale')
    expect(places()).toEqual(['tmp'])
    expect(warnings).toEqual([expect.stringMatching(/a temporary folder.*file\/\.local\/state/)])
  })

  test('a node reads no temporary folder that other users can change', async () => {
    vi.stubEnv('HOME', inRoot('file'))
    await write('planted')
    chmodSync(inRoot('tmp', `hearsay-${process.getuid?.()}`), 0o777)
    vi.stubEnv('HOME', inRoot('home'))
    expect(await write('sale')).toEqual([])
  })

  test('a node warns if it has no folder at all', async () => {
    vi.stubEnv('XDG_STATE_HOME', inRoot('file'))
    await start()
    expect(warnings).toEqual([expect.stringContaining(inRoot('file'))])
  })

  test('a node names a folder that it cannot read', async () => {
    await write('sale')
    const folder = dirname(inRoot(...files()))
    writeFileSync(join(folder, 'project.json'), '{')
    await start()
    expect(warnings).toEqual([expect.stringContaining(folder)])
  })

  test('a node names the automatic key that it passes over', async () => {
    await start({})
    const file = inRoot('home/.local/state/hearsay/automatic.key')
    chmodSync(file, 0o644)
    await start({})
    expect(warnings).toEqual([expect.stringContaining(`${file}: other users have access`)])
  })

  test('a node names the home that cannot keep the automatic key', async () => {
    vi.stubEnv('HOME', inRoot('file'))
    await start({ state: { durability: 'none' } })
    expect(warnings).toEqual([expect.stringMatching(/automatic\.key.*file\/\.local\/state/)])
  })
})
