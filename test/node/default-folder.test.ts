// The default data folder of real nodes: it keeps a project's state for processes of any name, and for no other project.

import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { flexibleLimiter } from '../../src/adapters/limits/flexible.ts'
import { run } from '../../src/agent/run.ts'
import { createNode, type Node, type NodeOptions } from '../../src/index.ts'
import { FakeWorld } from '../agent/support/fake-world.ts'
import { partsOf, Terminal } from '../agent/support/terminal.ts'
import { kept } from './fast-nodes.ts'

const DAY = { ttlMs: 86_400_000 }
const keyOf = (byte: number) => Buffer.alloc(32, byte).toString('base64')
const { argv } = process
let home: string

beforeEach(() => {
  home = realpathSync(mkdtempSync(join(tmpdir(), 'hearsay-default-')))
  for (const name of ['XDG_STATE_HOME', 'LOCALAPPDATA']) vi.stubEnv(name, join(home, 'state'))
  enter('shop')
})
afterEach(() => {
  process.argv = argv
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
  rmSync(home, { recursive: true, force: true })
})

/** Makes this process the program of a project. */
function enter(folder: string, name = folder): void {
  mkdirSync(join(home, folder, 'dist'), { recursive: true })
  writeFileSync(join(home, folder, 'package.json'), JSON.stringify({ name }))
  writeFileSync(join(home, folder, 'dist', 'main.js'), '')
  process.argv = [process.execPath, join(home, folder, 'dist', 'main.js')]
}

const start = async (options: NodeOptions = {}) =>
  kept(await createNode({ label: 'shop', bind: '127.0.0.1:0', logger: false, ...options }))
const flagsOf = (node: Node) => node.state.map('flags')
function files(): readonly string[] {
  const all = readdirSync(home, { recursive: true, encoding: 'utf8' })
  return all.filter((path) => path.endsWith('hearsay.state')).map((path) => join(home, path))
}

async function write(key: string, options: NodeOptions = {}): Promise<void> {
  const node = await start(options)
  await flagsOf(node).set(key, true)
  await node.leave()
}

test('a node that stores nothing makes no folder', async () => {
  await (await start()).leave()
  await write('sale', { state: { durability: 'none' } })
  expect(files()).toEqual([])
})

test('the next process has the values, the finished keys and no own keys, and replaces the folder', async () => {
  const first = await start({ name: 'api' })
  await flagsOf(first).set('sale', true)
  await first.state.own.set('role', 'draining')
  await first.claim('webhook', DAY)
  await first.close()
  const second = await start({ name: 'api' })
  expect([flagsOf(second).keys(), second.state.of('api').entries()]).toEqual([['sale'], []])
  expect(await second.claim('webhook', DAY)).toBe(false)
  await second.leave()
  expect(files()).toHaveLength(1)
})

test('the next process refuses a client that was refused, and the file does not name it', async () => {
  const limiterOf = (node: Node) => flexibleLimiter(node, { points: 3, duration: 3600 })
  const first = await start()
  await limiterOf(first).consume('ada@example.com', 3)
  await limiterOf(first).consume('bob@example.com', 3)
  await limiterOf(first).delete('bob@example.com')
  await first.close()
  expect(files().map((file) => readFileSync(file).includes('example'))).toEqual([false])
  const limiter = limiterOf(await start())
  await expect(limiter.consume('ada@example.com')).rejects.toMatchObject({ consumedPoints: 4 })
  expect(await limiter.consume('bob@example.com')).toMatchObject({ consumedPoints: 1 })
})

test('one process takes over from two, and a key stays deleted that the first one still had', async () => {
  const first = await start()
  const second = await start({ join: first.address })
  await flagsOf(first).set('old', true, { acks: 'all' })
  await first.leave()
  await flagsOf(second).delete('old')
  await flagsOf(second).set('new', true)
  await second.leave()
  expect(files()).toHaveLength(2)
  const third = await start()
  expect(flagsOf(third).keys()).toEqual(['new'])
  await third.leave()
  expect(files()).toHaveLength(1)
})

test('processes that start together all have the values before they meet', async () => {
  await write('sale')
  const nodes = await Promise.all([start(), start(), start(), start()])
  nodes.push(await start())
  expect(nodes.map((node) => flagsOf(node).keys())).toEqual(nodes.map(() => ['sale']))
})

describe('another project', () => {
  test.each([
    ['a folder', {}, () => enter('copy', 'shop'), {}],
    ['a label', {}, () => {}, { label: 'blog' }],
    ['a key', { keyring: [keyOf(1)] }, () => {}, { keyring: [keyOf(2)] }],
    ['a package', { keyring: [keyOf(1)] }, () => enter('blog'), { keyring: [keyOf(1)] }],
  ])('with %s of its own sees nothing, and removes nothing', async (_, first, change, second) => {
    await write('sale', first)
    change()
    await write('other', second)
    expect([flagsOf(await start(second)).keys(), files().length >= 2]).toEqual([['other'], true])
  })

  test('is not a new release in a new folder, with a new key beside the old one', async () => {
    await write('sale', { keyring: [keyOf(1)] })
    enter('releases/2', 'shop')
    expect(flagsOf(await start({ keyring: [keyOf(2), keyOf(1)] })).keys()).toEqual(['sale'])
  })

  test('is not the next process after a rotation of the key', async () => {
    const node = await start({ keyring: [keyOf(1)] })
    await flagsOf(node).set('sale', true)
    await node.keys.install(keyOf(2))
    await node.leave()
    expect(flagsOf(await start({ keyring: [keyOf(2)] })).keys()).toEqual(['sale'])
  })
})

test('hearsay data reset deletes the state of this project alone, once its processes have stopped', async () => {
  const reset = async () => {
    const terminal = new Terminal(new FakeWorld())
    return await run(['data', 'reset', '--yes'], terminal.io, partsOf(new FakeWorld()))
  }
  enter('blog')
  await write('other')
  enter('shop')
  vi.spyOn(process, 'cwd').mockReturnValue(join(home, 'shop', 'dist'))
  const node = await start()
  await flagsOf(node).set('sale', true)
  expect([await reset(), files().length]).toEqual([1, 2])
  await node.leave()
  expect([await reset(), files().length, flagsOf(await start()).size]).toEqual([0, 1, 0])
})

describe('an unusable folder', () => {
  const keyring = [keyOf(1)]
  const block = () => {
    writeFileSync(join(home, 'file'), '')
    for (const name of ['XDG_STATE_HOME', 'LOCALAPPDATA']) vi.stubEnv(name, join(home, 'file'))
  }

  test('fails no start, but a write that no member can store rejects with the choices', async () => {
    block()
    const first = await start({ keyring })
    await start({ keyring, join: first.address, state: { durability: 'none' } })
    await first.lock('stock', () => flagsOf(first).set('online', true, { lease: true }))
    await expect(flagsOf(first).set('sale', true)).rejects.toThrow(/postgresStore.*dataDir.*'none'/)
    expect(flagsOf(first).keys()).toEqual(['online'])
  })

  test('does not matter beside a member with a folder', async () => {
    const keeper = await start({ keyring })
    block()
    await flagsOf(await start({ keyring, join: keeper.address })).set('sale', true)
    expect(flagsOf(keeper).keys()).toEqual(['sale'])
  })
})

describe('a damaged file', () => {
  function damage(path = ''): Buffer {
    const bytes = readFileSync(path)
    bytes.writeUInt8(bytes.readUInt8(bytes.length >> 1) ^ 0xff, bytes.length >> 1)
    writeFileSync(path, bytes)
    return bytes
  }
  const fill = async (node: Node) => {
    for (let at = 0; at < 20; at++) await flagsOf(node).set(`flag ${at}`, true, { acks: 'all' })
  }

  test('fails the start of the only process, and stays as it is', async () => {
    const node = await start()
    await fill(node)
    await node.leave()
    const bytes = damage(files()[0])
    await expect(start()).rejects.toMatchObject({
      code: 'HEARSAY_DATA_DIR',
      message: expect.stringContaining('hearsay data salvage'),
    })
    expect(files().map((path) => readFileSync(path))).toEqual([bytes])
  })

  test('is replaced if the file of another process has its values', async () => {
    const first = await start()
    const second = await start({ join: first.address })
    await fill(first)
    for (const node of [first, second]) await node.leave()
    damage(files()[0])
    const third = await start()
    expect(flagsOf(third).size).toBe(20)
    await third.leave()
    expect(files()).toHaveLength(1)
  })
})

test('a start asks about all folders at once, since each wait is long in a busy process', async () => {
  const nodes = [await start(), await start(), await start()]
  for (const node of nodes) await flagsOf(node).set('sale', true)
  const { connect } = Socket.prototype
  const held: (() => void)[] = []
  // A folder has two locks at most, so a third question shows that another folder is asked.
  const spy = vi.spyOn(Socket.prototype, 'connect')
  spy.mockImplementation(function (this: Socket, ...args) {
    if (held.push(() => connect.apply(this, args)) < 3) return this
    spy.mockRestore()
    for (const ask of held) ask()
    return this
  })
  expect(flagsOf(await start()).get('sale')).toBe(true)
  expect(held).toHaveLength(3)
})
