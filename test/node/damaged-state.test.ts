// What the checks, a start and `hearsay data` say about a state file that was damaged or cut.

import { execFileSync } from 'node:child_process'
import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { run } from '../../src/agent/run.ts'
import type { Node, NodeOptions } from '../../src/index.ts'
import { FakeWorld } from '../agent/support/fake-world.ts'
import { partsOf, Terminal } from '../agent/support/terminal.ts'
import { loggerInto } from '../host/fake-node.ts'
import { HAS_SPECIAL_FILES } from '../systems.ts'
import { create } from './fast-nodes.ts'
import { CHANGES, stateFileOf } from './state-files.ts'

const owner = { name: 'store', label: 'shop' }
const OWNER_FLAGS = ['--name', 'store', '--label', 'shop']
/** The file of a member, and its backup. */
let live: Buffer
let whole: Buffer
let folder: string
let path: string

beforeAll(async () => {
  live = await stateFileOf(owner, 200)
  const source = mkdtempSync(join(tmpdir(), 'hearsay-backup-'))
  writeFileSync(join(source, 'hearsay.state'), live)
  await hearsay('data', 'backup', join(source, 'backup'), '--data-dir', source)
  whole = readFileSync(join(source, 'backup'))
  rmSync(source, { recursive: true })
})
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'hearsay-damaged-'))
  path = join(folder, 'hearsay.state')
})
afterEach(() => rmSync(folder, { recursive: true }))

function agent(file: Buffer, ...words: string[]) {
  writeFileSync(path, file)
  return hearsay('agent', ...words)
}

async function hearsay(...words: string[]) {
  const terminal = new Terminal(new FakeWorld())
  const exit = await run(words, terminal.io, partsOf(new FakeWorld()))
  return { exit, out: terminal.out, err: terminal.err }
}

const checkBackup = (file: Buffer, ...words: string[]) =>
  agent(file, '--check-backup', path, ...words)

describe('--check-backup', () => {
  test('prints the number of values and the owner, and changes nothing', async () => {
    const out = `${path} has 200 shared values of "store" of the cluster "shop"\n`
    expect(await checkBackup(whole)).toEqual({ exit: 0, out, err: '' })
    expect(await checkBackup(whole, ...OWNER_FLAGS)).toEqual({ exit: 0, out, err: '' })
    expect([readdirSync(folder), readFileSync(path)]).toEqual([['hearsay.state'], whole])
  })

  test.each(Object.entries(CHANGES))('fails for a copy with %s', async (what, change) => {
    const { exit, err } = await checkBackup(change(whole))
    const text = what === 'no content' ? /is empty; .*backup\n$/ : /is damaged.*copy it again/s
    expect([exit, err]).toEqual([1, expect.stringMatching(text)])
  })

  test('fails for a backup that is cut anywhere', async () => {
    for (let end = 1; end < whole.length; end += 97)
      expect((await checkBackup(whole.subarray(0, end))).exit).toBe(1)
  })

  test('fails for a copy of a file in use, and names the command for backups', async () => {
    const { exit, err } = await checkBackup(live)
    expect([exit, err]).toEqual([1, expect.stringContaining('hearsay data backup')])
  })

  test.each([
    [['--name', 'other', '--label', 'shop']],
    [['--name', 'store']],
    [['--label', 'other']],
  ])('fails if a start with %j would refuse the file', async (words) => {
    const { exit, err } = await checkBackup(whole, ...words)
    expect([exit, err]).toEqual([
      1,
      expect.stringMatching(/belongs to "store" of the cluster "shop", not to .*restore it/s),
    ])
  })

  test('fails for a missing file', async () => {
    const { exit, err } = await agent(whole, '--check-backup', join(folder, 'none'))
    expect([exit, err]).toEqual([1, expect.stringContaining('ENOENT')])
  })
})

test('--check-config fails for a damaged file, and names the command that salvages it', async () => {
  const check = (file: Buffer) =>
    agent(file, '--check-config', '--data-dir', folder, ...OWNER_FLAGS)
  const [good, bad] = [await check(live), await check(edited())]
  expect([good.exit, bad.exit]).toEqual([0, 1])
  expect(good.err).toMatch(/has 200 shared values.*the options are valid\n$/s)
  expect(bad.err).toMatch(/is damaged: \d+ of its \d+ bytes .*hearsay data salvage/s)
})

const edited = () => CHANGES['an edited value'](live)
const flagsOf = (node: Node) => node.state.map('flags')

function start(file: Buffer | undefined, options: NodeOptions = {}) {
  if (file !== undefined) writeFileSync(path, file)
  return create({ ...owner, state: { dataDir: folder }, ...options })
}

describe('a start', () => {
  /** Another member, which has all the values of this file. */
  async function memberWith(file: Buffer) {
    const [source, member] = [await start(file), await create({ label: owner.label })]
    await member.join(source.address)
    await member.state.sync({ peers: 1 })
    await source.leave()
    return member
  }

  test('fails alone and beside a member without the values, and changes nothing', async () => {
    const empty = await create({ label: owner.label })
    for (const options of [{}, { join: empty.address }])
      await expect(start(edited(), options)).rejects.toMatchObject({
        code: 'HEARSAY_DATA_DIR',
        reason: 'damaged',
      })
    expect([readdirSync(folder), readFileSync(path)]).toEqual([['hearsay.state'], edited()])
    expect(flagsOf(empty).size).toBe(0)
  })

  test('gets all values from a member that has them, and keeps the damaged file beside the new one', async () => {
    const node = await start(edited(), { join: (await memberWith(live)).address })
    await node.leave()
    expect(readFileSync(`${path}.damaged`)).toEqual(edited())
    expect([flagsOf(node).size, flagsOf(await start(undefined)).size]).toEqual([200, 200])
  })

  test('keeps no file with a torn end', async () => {
    await (await start(live.subarray(0, -3))).close()
    expect(readdirSync(folder)).toEqual(['hearsay.state'])
  })

  test('succeeds if the damaged file cannot be kept, and says so', async () => {
    const { address: join } = await memberWith(live)
    const lines: string[] = []
    mkdirSync(`${path}.damaged`)
    await (await start(edited(), { join, logger: loggerInto(lines) })).leave()
    expect(lines.join()).toContain('no copy of the damaged state file could be kept')
  })
})

describe('hearsay data', () => {
  test('salvage keeps all but the damaged value, and the original', async () => {
    writeFileSync(path, edited())
    expect(await hearsay('data', 'salvage', folder)).toMatchObject({
      exit: 0,
      out: expect.stringContaining('199 shared values'),
    })
    expect(readFileSync(`${path}.damaged`)).toEqual(edited())
    expect(flagsOf(await start(undefined)).size).toBe(199)
  })

  test('salvage needs the name and label if the header is lost, and leaves a sound file alone', async () => {
    writeFileSync(path, live.subarray(5))
    expect((await hearsay('data', 'salvage', folder)).err).toContain('--name')
    expect((await hearsay('data', 'salvage', folder, ...OWNER_FLAGS)).exit).toBe(0)
    const salvaged = readFileSync(path)
    expect((await hearsay('data', 'salvage', folder)).out).toContain('is not damaged')
    expect(readFileSync(path)).toEqual(salvaged)
    expect(flagsOf(await start(undefined)).size).toBe(200)
  })

  test('backup keeps the earlier backup if the state file is damaged', async () => {
    const backup = join(folder, 'backup')
    writeFileSync(backup, whole)
    writeFileSync(path, edited())
    expect((await hearsay('data', 'backup', backup, '--data-dir', folder)).exit).toBe(1)
    expect(readFileSync(backup)).toEqual(whole)
  })

  test.runIf(HAS_SPECIAL_FILES).each([
    ['a pipe', (target: string) => execFileSync('mkfifo', [target])],
    ['a link', (target: string) => symlinkSync(join(folder, 'elsewhere'), target)],
  ])('backup refuses %s, and leaves it as it is', async (_, make) => {
    const target = join(folder, 'target')
    writeFileSync(path, live)
    make(target)
    expect((await hearsay('data', 'backup', target, '--data-dir', folder)).exit).toBe(1)
    expect(lstatSync(target).isFile()).toBe(false)
  })

  test('a backup restores the values and the finished keys', async () => {
    const [node, backup] = [await start(live), join(folder, 'backup')]
    await node.claim('webhook', { ttlMs: 60_000 })
    await hearsay('data', 'backup', backup, '--data-dir', folder)
    await node.close()
    const restored = await start(readFileSync(backup))
    expect([flagsOf(restored).size, await restored.claim('webhook', { ttlMs: 60_000 })]).toEqual([
      200,
      false,
    ])
  })
})
