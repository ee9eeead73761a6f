// Tests system calls that fail while a node runs: at the limit of open files, and on a full disk.

import { mkdtempSync, openSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { open, statfs } from 'node:fs/promises'
import { Server } from 'node:net'
import { networkInterfaces, tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { metrics } from '../../src/agent/health.ts'
import { servePages } from '../../src/agent/web/page-server.ts'
import { createNode } from '../../src/index.ts'
import { lockFolder } from '../../src/node/folder-lock.ts'
import { enterOwner } from '../../src/node/owner-file.ts'
import { CHANGES, stateFileOf } from './state-files.ts'

vi.mock('node:fs', { spy: true })
vi.mock('node:fs/promises', { spy: true })
vi.mock('node:os', { spy: true })
afterEach(() => void vi.resetAllMocks().restoreAllMocks())

const OPTIONS = { bind: '127.0.0.1:0', logger: false } as const
const EMFILE = Object.assign(new Error('system error'), { code: 'EMFILE', errno: 24 })

function failForFiles(): never {
  throw EMFILE
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-errors-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

test('a start that cannot list the addresses names the cause and the next step', async () => {
  vi.mocked(networkInterfaces).mockImplementation(failForFiles)
  await expect(createNode(OPTIONS)).rejects.toMatchObject({
    code: 'HEARSAY_BIND_FAILED',
    reason: 'EMFILE',
    message: expect.stringContaining('ulimit -n'),
  })
})

test('without free files, a first scrape answers 503 and a later one lacks only memory', async () => {
  await using node = await createNode(OPTIONS)
  const scrape = async () => {
    const parts: unknown[] = []
    const keep = (part: unknown) => parts.push(part)
    await metrics(node)(undefined, { writeHead: keep, end: keep })
    return parts.join(' ')
  }
  vi.mocked(openSync).mockImplementationOnce(failForFiles)
  expect(await scrape()).toMatch(/^503 .*EMFILE.*ulimit/)
  expect(await scrape()).toMatch(/^200 .*hearsay_process_resident_bytes/s)
  vi.mocked(openSync).mockImplementation(failForFiles)
  vi.spyOn(process, 'memoryUsage').mockImplementation(failForFiles)
  const page = await scrape()
  expect(page).toMatch(/^200 .*hearsay_members/s)
  expect(page).not.toContain('hearsay_process_resident_bytes')
})

test('the lock of a folder and the page server survive failed accepts', async () => {
  vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const listen = vi.spyOn(Server.prototype, 'listen')
  const unlock = await lockFolder(newFolder())
  const place = { host: '127.0.0.1', port: 0, fallForward: false }
  const pages = await servePages({ pages: new Map(), ...place })
  const servers = listen.mock.contexts as Server[]
  const handled = [...servers, ...servers].map((server) => server.emit('error', EMFILE))
  expect(handled).toEqual([true, true, true, true])
  await Promise.all([unlock?.(), pages.close()])
})

test('a failed write of the owner file closes the file', async () => {
  const folder = newFolder()
  const file = await open(join(folder, 'full'), 'w')
  vi.spyOn(file, 'writeFile').mockRejectedValue(new Error('ENOSPC'))
  vi.mocked(open).mockResolvedValueOnce(file)
  await expect(enterOwner(folder)).rejects.toThrow('ENOSPC')
  expect(file.fd).toBe(-1)
})

test('a damaged state file is not kept if later writes may need its space', async () => {
  const [dataDir, owner] = [newFolder(), { name: 'store', label: 'shop' }]
  const [path, whole] = [join(dataDir, 'hearsay.state'), await stateFileOf(owner, 60)]
  writeFileSync(path, whole)
  const first = await createNode({ ...OPTIONS, ...owner, state: { dataDir } })
  await using other = await createNode({
    ...OPTIONS,
    name: 'other',
    label: 'shop',
    join: first.address,
  })
  await first.leave()
  writeFileSync(path, CHANGES['an edited value'](whole))
  vi.mocked(statfs).mockResolvedValue({ bavail: 1000, bsize: 4096 } as never)
  const logger = { debug() {}, info() {}, warn: vi.fn(), error() {} }
  const options = { ...OPTIONS, ...owner, logger, state: { dataDir }, join: other.address }
  await (await createNode(options)).leave()
  expect(readdirSync(dataDir)).not.toContain('hearsay.state.damaged')
  expect(logger.warn).toHaveBeenCalledWith(
    expect.objectContaining({ reason: 'the disk has only 4096000 free bytes' }),
    expect.stringContaining('no copy of the damaged state file could be kept'),
  )
})
