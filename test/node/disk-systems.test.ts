// Tests the data file where `node:fs` differs: on Windows, and under Yarn's Plug'n'Play.

import { type BigIntStats, fdatasync, fsync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { open, rename, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { DiskFile } from '../../src/node/disk-file.ts'
import { ProcessDisk } from '../../src/node/process-folder.ts'
import { HAS_FOLDER_SYNC } from '../systems.ts'

vi.mock('node:fs', { spy: true })
vi.mock('node:fs/promises', { spy: true })
afterEach(() => void vi.resetAllMocks())

const real = vi.hoisted(() => ({ ...process.getBuiltinModule('node:fs/promises') }))

async function newFile() {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-disk-'))
  const path = join(folder, 'data')
  const disk = new DiskFile(path, async () => rmSync(folder, { recursive: true }))
  onTestFinished(() => disk.close())
  await disk.run({ kind: 'replace', bytes: Uint8Array.of(1) })
  return {
    append: () => disk.run({ kind: 'append', bytes: Uint8Array.of(2), sync: true }),
    disk,
    read: () => [...readFileSync(path)],
  }
}

function pathsReport(fields: Partial<BigIntStats>): void {
  vi.mocked(stat).mockImplementation(async (...words) =>
    Object.assign((await real.stat(...words)) as BigIntStats, fields),
  )
}

function handlesThrow(error: Error): void {
  const fail = () => {
    throw error
  }
  vi.mocked(open).mockImplementation(async (...words) =>
    Object.assign(await real.open(...words), { sync: fail, datasync: fail }),
  )
}

test.each([0n, 2n ** 60n])('a write succeeds where only paths have the device %s', async (dev) => {
  pathsReport({ dev })
  const file = await newFile()
  await file.append()
  expect(file.read()).toEqual([1, 2])
})

test.each([
  ['another file', { dev: 0n, ino: 1n }],
  ['a file of the same number on another device', { dev: 2n ** 60n }],
])('a write fails once the path names %s', async (_, fields) => {
  pathsReport({ dev: 0n })
  const file = await newFile()
  pathsReport(fields)
  await expect(file.append()).rejects.toThrow('moved or replaced')
})

test('an append without a sync does not ask for the place of its file', async () => {
  const { disk, read } = await newFile()
  vi.mocked(stat).mockClear()
  await disk.run({ kind: 'append', bytes: Uint8Array.of(2, 3), sync: false })
  expect(read()).toEqual([1, 2, 3])
  expect(stat).not.toHaveBeenCalled()
})

test('files and folders are synced by their descriptors if handles cannot sync', async () => {
  handlesThrow(new Error('Method not implemented.'))
  const file = await newFile()
  expect(fsync).toHaveBeenCalledTimes(HAS_FOLDER_SYNC ? 2 : 1)
  await file.append()
  vi.mocked(fdatasync).mockImplementation((_, done) => done(new Error('EIO')))
  await expect(file.append()).rejects.toThrow('EIO')
})

test('a sync that the system has failed is not repeated', async () => {
  handlesThrow(Object.assign(new Error('EIO'), { code: 'EIO' }))
  await expect(newFile()).rejects.toThrow('EIO')
})

test.runIf(HAS_FOLDER_SYNC)('an old folder goes only after the new names are synced', async () => {
  const root = mkdtempSync(join(tmpdir(), 'hearsay-disk-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const [old, group] = [mkdtempSync(join(root, 'old-')), join(root, 'group')]
  const disk = new ProcessDisk(group, { label: '', path: '', packageName: '', keys: [] }, () => 0)
  const steps: unknown[] = []
  vi.mocked(open).mockImplementation(async (path, ...words) =>
    Object.assign(await real.open(path, ...words), { sync: async () => void steps.push(path) }),
  )
  vi.mocked(rename).mockImplementation((from, to) => {
    if (from === old) steps.push('removal')
    return real.rename(from, to)
  })
  disk.merged.push(old)
  await disk.run({ kind: 'replace', bytes: Uint8Array.of(1) })
  await disk.close()
  expect(steps).toEqual(expect.arrayContaining([root, group, dirname(disk.path)]))
  expect(steps.at(-1)).toBe('removal')
})
