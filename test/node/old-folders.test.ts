// Default folders that are older than the members' memory of deletions. Each machine has its own state folder.

import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import type { Node, NodeOptions } from '../../src/index.ts'
import { loggerInto } from '../host/fake-node.ts'
import { stateIn } from '../systems.ts'
import { create } from './fast-nodes.ts'

const DAY_MS = 86_400_000
const { now } = Date
let root: string
let days: number
let lines: string[]

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'hearsay-old-'))
  days = 0
  lines = []
  vi.spyOn(Date, 'now').mockImplementation(() => now() + days * DAY_MS)
})
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
  rmSync(root, { recursive: true, force: true })
})

function on(machine: string, options: NodeOptions = {}): Promise<Node> {
  for (const [name, value] of Object.entries(stateIn(join(root, machine)))) vi.stubEnv(name, value)
  return create({
    keyring: [Buffer.alloc(32, 1)],
    state: {},
    logger: loggerInto(lines),
    ...options,
  })
}

const keysOf = (node: Node) => node.state.map('tokens').keys().toSorted()
const isWarned = () => lines.some((line) => line.startsWith('warn this folder is older'))
const filesOf = (machine: string, name = 'hearsay.state') =>
  readdirSync(join(root, machine), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith(name))
    .map((path) => join(root, machine, path))

/** A process that is alone, and so leaves a feed that no other machine knows. */
async function run(machine: string, ...keys: string[]): Promise<void> {
  const node = await on(machine)
  for (const key of keys) await node.state.map('tokens').set(key, true)
  await node.leave()
}

describe('the folder of a script is left out, and kept, beside a member that', () => {
  const members: Record<string, () => Promise<Node>> = {
    'has been deployed since': async () => {
      days = 25
      await run('server', 'valid')
      days = 35
      return await on('server')
    },
    'has run all the time': async () => {
      const member = await on('server', { state: { durability: 'none' } })
      await member.state.map('tokens').set('valid', true)
      days = 35
      return member
    },
    'has only received its values': async () => {
      days = 25
      await run('server', 'valid')
      days = 35
      const before = await on('server')
      const member = await on('container', { join: before.address })
      await before.leave()
      return member
    },
  }

  test.each(Object.entries(members))('%s', async (_, start) => {
    await run('office', 'revoked')
    const [file] = filesOf('office')
    const member = await start()
    const script = await on('office', { join: member.address })
    expect([keysOf(script), isWarned()]).toEqual([['valid'], true])
    await script.leave()
    const again = await on('office', { join: member.address })
    await member.state.sync()
    expect([keysOf(again), keysOf(member)]).toEqual([['valid'], ['valid']])
    expect(filesOf('office')).toContain(file)
  })
})

test('a folder without a noted time has the age of its file', async () => {
  await run('office', 'revoked')
  await run('server', 'valid')
  const [[file = ''], [note = '']] = [filesOf('office'), filesOf('office', 'project.json')]
  const { currentMs: _, ...project } = JSON.parse(readFileSync(note, 'utf8'))
  writeFileSync(note, JSON.stringify(project))
  utimesSync(file, 0, new Date(now() - 35 * DAY_MS))
  const member = await on('server')
  expect(keysOf(await on('office', { join: member.address }))).toEqual(['valid'])
})

test('an old folder whose writes the members know is replaced without a warning', async () => {
  const member = await on('server')
  const script = await on('office', { join: member.address })
  await script.state.map('tokens').set('valid', true)
  await script.leave()
  days = 35
  await (await on('office', { join: member.address })).leave()
  expect([filesOf('office').length, isWarned()]).toEqual([1, false])
})

describe('a cluster that has stood still for months has its values', () => {
  test('in a single process', async () => {
    await run('a', 'valid')
    days = 90
    await run('a')
    expect([keysOf(await on('a')), filesOf('a').length]).toEqual([['valid'], 1])
  })

  test('if the machine that stopped last starts second', async () => {
    await run('a', 'early')
    days = 2
    await run('b', 'late')
    days = 90
    const first = await on('a')
    expect(keysOf(await on('b', { join: first.address }))).toEqual(['early', 'late'])
  })

  test.each([{}, { durability: 'none' }] as const)(
    'if a new machine with the state %j starts first',
    async (state) => {
      await run('old', 'valid')
      days = 90
      const first = await on('new', { state })
      await first.state.map('tokens').set('fresh', true, { acks: 1 })
      expect(keysOf(await on('old', { join: first.address }))).toEqual(['fresh', 'valid'])
    },
  )

  test('at each member that starts together with the old machine', async () => {
    await run('old', 'valid')
    days = 90
    const meeting = Promise.withResolvers<string[]>()
    const options = { join: () => meeting.promise, waitUntilReady: false }
    const nodes = [await on('new', options), await on('old', options)]
    meeting.resolve(nodes.map(({ address }) => address))
    const seen = nodes.map((node) => node.ready().then(() => keysOf(node)))
    expect(await Promise.all(seen)).toEqual([['valid'], ['valid']])
  })
})

test('a start that ends before it has met a member leaves the old folder as the latest', async () => {
  await run('a', 'valid')
  days = 90
  const nobody = () => new Promise<string[]>(() => {})
  await (await on('a', { join: nobody, waitUntilReady: false })).close()
  expect(keysOf(await on('a'))).toEqual(['valid'])
})
