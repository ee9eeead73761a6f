// Tests a node without a key: it stays on loopback, uses the user's automatic key, and starts beside other projects.

import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { createNode, type NodeOptions } from '../../src/index.ts'
import { automaticKey } from '../../src/node/automatic-key.ts'
import { loggerInto } from '../host/fake-node.ts'
import { HAS_FILE_MODES, HAS_SYMLINKS, stateIn } from '../systems.ts'
import { create, kept } from './fast-nodes.ts'

const KEY = Buffer.alloc(32, 7).toString('base64')
const OTHER_KEY = Buffer.alloc(32, 8).toString('base64')

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-key-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

function setVariables(variables: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
  onTestFinished(() => void vi.unstubAllEnvs())
}

describe('a node without a key', () => {
  test.each<NodeOptions>([
    { bind: '0.0.0.0' },
    { bind: '::' },
    { bind: 'shop.internal' },
    { advertise: '192.0.2.1' },
    { join: 'dns:shop' },
    { join: () => [] },
    { join: ['localhost', '192.0.2.1'], bind: 'localhost' },
  ])('refuses %o, and names both next steps', async (options) => {
    await expect(createNode({ label: 'shop', ...options })).rejects.toMatchObject({
      code: 'HEARSAY_CONFIG',
      problems: [expect.stringMatching(`^${Object.keys(options)[0]}: .*keygen.*plaintext: true`)],
    })
  })

  test('binds loopback and encrypts', async () => {
    const node = kept(await createNode({ bind: { port: 0 } }))
    expect(node.bound).toMatch(/^127\.0\.0\.1:/)
    expect(node.config()).toMatchObject({ encrypted: true, automaticKey: true })
  })

  test('refuses a later join of another machine', async () => {
    const node = await create({ label: 'shop' })
    await expect(node.join('192.0.2.1')).rejects.toThrow(/192\.0\.2\.1 is not localhost.*keygen/)
  })

  test('joins only with a label', async () => {
    const first = kept(await createNode({ bind: '127.0.0.1:0' }))
    await expect(createNode({ join: 'localhost' })).rejects.toThrow('label: needed to join')
    await expect(first.join('127.0.0.1:1')).rejects.toThrow('a label is needed to join')
  })

  test('admits the nodes of its user, and neither those of another user nor plaintext', async () => {
    const first = await create({ name: 'first' })
    const own = await create({ name: 'own' })
    const plain = await create({ name: 'plain', plaintext: true })
    setVariables(stateIn(newFolder()))
    const other = await create({ name: 'other' })
    await own.join(first.address)
    for (const node of [plain, other])
      await expect(node.join(first.address)).rejects.toMatchObject({ code: 'HEARSAY_JOIN_FAILED' })
    expect(first.members().map(({ name }) => name)).toEqual(['first', 'own'])
  })

  test('runs alone if no folder can be written, and then refuses a join', async () => {
    const file = join(newFolder(), 'file')
    writeFileSync(file, '')
    setVariables({ ...stateIn(file), TMPDIR: file, TEMP: file })
    expect((await create()).config()).toMatchObject({ encrypted: true })
    await expect(create({ join: 'localhost' })).rejects.toThrow(/cannot be stored.*keygen/)
  })
})

test('plaintext is refused beside a key, and as text', async () => {
  await expect(create({ plaintext: true, keyring: [KEY] })).rejects.toThrow('remove one of the two')
  await expect(create({ plaintext: 'false' as never })).rejects.toThrow('true or false expected')
})

describe('on the ports of localhost', () => {
  const local = { bind: '127.0.0.1', join: 'localhost' }

  test.each<[NodeOptions, NodeOptions]>([
    [{ label: 'project-a' }, { label: 'project-b' }],
    [{ label: 'project-a' }, { label: 'project-b', keyring: [KEY] }],
    [
      { label: 'project-a', keyring: [KEY] },
      { label: 'project-b', keyring: [OTHER_KEY] },
    ],
    [{ label: 'project-a', plaintext: true }, { label: 'project-b' }],
  ])('a project with %j does not keep one with %j from starting', async (one, other) => {
    await (await create({ ...local, ...one })).ready()
    const node = await create({ ...local, ...other })
    expect(await node.ready()).toEqual({ size: 1, alone: true })
  })

  test.each<NodeOptions>([{ keyring: [KEY] }, { plaintext: true }])(
    'a node does not start beside its label with %j, and names the next steps',
    async (other) => {
      const lines: string[] = []
      await create({ ...local, label: 'project-c', ...other })
      const logger = loggerInto(lines)
      const node = await create({ ...local, label: 'project-c', logger, waitUntilReady: false })
      await expect
        .poll(() => lines.join(), { timeout: 10_000 })
        .toContain('compare label and keyring')
      await expect(node.ready({ timeoutMs: 10 })).rejects.toThrow(
        /its key differs.*keyring.*plaintext: true/,
      )
    },
  )
})

describe('the automatic key', () => {
  test('is the same for all that create it together, and leaves one private file', async () => {
    const folder = join(newFolder(), 'new', 'hearsay')
    const [first, ...others] = await Promise.all(
      Array.from({ length: 20 }, () => automaticKey([folder])),
    )
    expect(first).toMatchObject({ key: { length: 32 } })
    for (const other of others) expect(other).toEqual(first)
    expect(readdirSync(folder)).toEqual(['automatic.key'])
    if (HAS_FILE_MODES) expect(statSync(join(folder, 'automatic.key')).mode & 0o777).toBe(0o600)
  })

  const spoilers = {
    'is empty': [true, (file: string) => writeFileSync(file, '', { mode: 0o600 })],
    'is a folder': [true, (file: string) => mkdirSync(file)],
    'others can read': [
      HAS_FILE_MODES,
      (file: string) => {
        writeFileSync(file, KEY)
        chmodSync(file, 0o644)
      },
    ],
    'is a link': [
      HAS_SYMLINKS,
      (file: string) => {
        writeFileSync(`${file}.real`, KEY, { mode: 0o600 })
        symlinkSync(`${file}.real`, file)
      },
    ],
  } as const

  for (const [what, [isPossible, spoil]] of Object.entries(spoilers))
    test.runIf(isPossible)(`comes from the next folder if its file ${what}`, async () => {
      const [spoilt, next] = [newFolder(), newFolder()]
      spoil(join(spoilt, 'automatic.key'))
      const problems = [expect.stringContaining(spoilt)]
      expect(await automaticKey([spoilt])).toEqual({ problems })
      expect(await automaticKey([spoilt, next])).toEqual({
        ...(await automaticKey([next])),
        problems,
      })
    })
})
