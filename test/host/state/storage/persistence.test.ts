// What a node promises about its own state on disk, over a disk made of promises that tests
// keep or break, by a clock moved by hand.

import { describe, expect, test } from 'vitest'
import {
  type Command,
  type DiskJob,
  type Durability,
  FileContents,
  GROUP_MS,
  HearsayError,
  type KeptRecord,
} from '../../../../src/core/index.ts'
import { FolderStorage } from '../../../../src/host/state/storage/folder-storage.ts'
import type { OldCopyParts } from '../../../../src/host/state/storage/old-copy.ts'
import { StoredRows } from '../../../../src/host/state/storage/stored-rows.ts'
import { ManualClock } from '../../../../src/testing/manual-clock.ts'
import { bufferBytes } from '../../../v8.ts'
import { loggerInto } from '../../fake-node.ts'

/** A disk that does each job when it is told how the job ends. */
class HandDisk {
  readonly jobs: DiskJob[] = []
  isClosed = false
  #end: ((error: Error | undefined) => void) | undefined

  run(job: DiskJob): Promise<void> {
    this.jobs.push(job)
    return new Promise((resolve, reject) => {
      this.#end = (error) => (error === undefined ? resolve() : reject(error))
    })
  }

  async close(): Promise<void> {
    this.isClosed = true
  }

  /** Ends the job at work, and lets everybody hear of it. */
  async end(error?: Error): Promise<void> {
    this.#end?.(error)
    await turns()
  }
}

async function turns(): Promise<void> {
  for (let turn = 0; turn < 10; turn++) await Promise.resolve()
}

const write = (version: number, value = Uint8Array.of(version)): KeptRecord => ({
  ...{ record: 'entry', channel: 0, generation: 1, key: 'k', version, kind: 'set' },
  value,
  endsMs: undefined,
})

function setUp(durability: Durability, hasPeers = () => true) {
  const clock = new ManualClock()
  const disk = new HandDisk()
  const lines: string[] = []
  const told: Command[] = []
  const book = new FileContents({ label: '', name: 'a' }, { generation: 1, ceilingMs: 0 })
  const kept = { generation: 1, ceilingMs: 0, company: 0, streams: [] }
  const opened = { disk, path: '/data/state', durability, kept, book, fileBytes: 10 }
  const tell = (command: Command) => void told.push(command)
  const parts = { clock, logger: loggerInto(lines), rows: new StoredRows(clock), hasPeers }
  const persistence = new FolderStorage(
    { ...parts, commands: { tell } } as unknown as OldCopyParts,
    opened,
  )
  /** `waiting`, `kept` or the code of the error. */
  const standing = async (settled = Promise.resolve()) => {
    let text = 'waiting'
    settled.then(
      () => {
        text = 'kept'
      },
      (error: unknown) => {
        text = error instanceof HearsayError ? error.code : 'another error'
      },
    )
    await turns()
    return () => text
  }
  return { clock, disk, lines, told, persistence, standing }
}

describe('with fsync', () => {
  test('a write has succeeded once its group is on the disk', async () => {
    const { clock, disk, persistence, standing } = setUp('fsync')
    persistence.keep([write(1)])
    const first = await standing(persistence.settled())
    clock.run(GROUP_MS)
    persistence.keep([write(2)])
    const second = await standing(persistence.settled())
    expect([first(), second(), disk.jobs.length]).toEqual(['waiting', 'waiting', 1])
    await disk.end()
    expect([first(), second()]).toEqual(['kept', 'waiting'])
    clock.run(GROUP_MS)
    await disk.end()
    expect([second(), disk.jobs.map(({ kind }) => kind)]).toEqual(['kept', ['append', 'append']])
  })

  test('a disk that fails costs a write its promise, and the node goes on and says so', async () => {
    const { clock, disk, persistence, lines, standing } = setUp('fsync')
    persistence.keep([write(1)])
    const first = await standing(persistence.settled())
    clock.run(GROUP_MS)
    await disk.end(new Error('ENOSPC: no space left on device, write'))
    expect(first()).toBe('HEARSAY_DISK_FAILED')
    expect(lines).toEqual([expect.stringMatching(/^error .*no space left.*tries again/)])
    persistence.keep([write(2)])
    expect((await standing(persistence.settled()))()).toBe('HEARSAY_DISK_FAILED')
    expect(persistence.counters()).toMatchObject({ disk_failing: 1, disk_failures_total: 1 })
  })

  test('a disk that works again gets everything, and writes succeed again', async () => {
    const { clock, disk, persistence, lines, standing } = setUp('fsync')
    persistence.keep([write(1)])
    persistence.settled()?.catch(() => {})
    clock.run(GROUP_MS)
    await disk.end(new Error('EIO'))
    clock.run(1000)
    expect(disk.jobs.at(-1)?.kind).toBe('replace')
    await disk.end()
    expect(lines.at(-1)).toBe('info our state is kept on disk again')
    persistence.keep([write(2)])
    const second = await standing(persistence.settled())
    clock.run(GROUP_MS)
    await disk.end()
    expect([second(), persistence.counters().disk_failing]).toEqual(['kept', 0])
  })
})

describe('without fsync', () => {
  test('a single member waits until its write is in the file, and no timer delays that', async () => {
    const { disk, persistence, standing } = setUp('async', () => false)
    persistence.keep([write(1)])
    const first = await standing(persistence.settled())
    expect([first(), disk.jobs]).toMatchObject(['waiting', [{ kind: 'append', sync: false }]])
    await disk.end()
    expect(first()).toBe('kept')
  })

  test('copies that nobody awaits share one append', async () => {
    const { clock, disk, persistence } = setUp('async')
    for (let version = 1; version <= 50; version++) {
      persistence.keep([write(version)])
      clock.run(GROUP_MS / 50)
      await disk.end()
    }
    expect(disk.jobs).toMatchObject([{ kind: 'append', sync: false }])
  })

  test('nobody waits, and a disk that fails is only told of', async () => {
    const { clock, disk, persistence, lines, standing } = setUp('async')
    persistence.keep([write(1)])
    expect((await standing(persistence.settled()))()).toBe('kept')
    clock.run(GROUP_MS)
    await disk.end(new Error('EIO'))
    persistence.keep([write(2)])
    expect((await standing(persistence.settled()))()).toBe('kept')
    expect(lines).toHaveLength(1)
  })
})

describe('a disk that does not answer', () => {
  test('rejects writes after 30 seconds, is reported, and works again once it answers', async () => {
    const { clock, disk, persistence, lines, standing } = setUp('fsync')
    persistence.keep([write(1)])
    const first = await standing(persistence.settled())
    clock.run(30_000)
    persistence.keep([write(2)])
    const second = await standing(persistence.settled())
    expect([first(), second()]).toEqual(['HEARSAY_DISK_FAILED', 'HEARSAY_DISK_FAILED'])
    expect(lines).toEqual([expect.stringMatching(/^error .*not answered for 30 s/)])
    expect(persistence.counters().disk_failing).toBe(1)
    await disk.end()
    const third = await standing(persistence.settled())
    clock.run(GROUP_MS)
    await disk.end()
    clock.run(60_000)
    expect([third(), persistence.counters().disk_failing]).toEqual(['kept', 0])
  })

  test('does not make the writes of a key pile up in memory', async () => {
    const { clock, disk, persistence } = setUp('async')
    persistence.keep([write(1)])
    clock.run(GROUP_MS)
    const before = await bufferBytes()
    const value = new Uint8Array(50_000)
    for (let version = 2; version < 600; version++) persistence.keep([write(version, value)])
    expect((await bufferBytes()) - before).toBeLessThan(10_000_000)
    await disk.end()
    clock.run(GROUP_MS)
    expect(disk.jobs.at(-1)?.kind).toBe('replace')
  })
})

describe('a new life', () => {
  test('is told to the core once it is on the disk, whatever the durability', async () => {
    for (const durability of ['none', 'async', 'fsync'] as const) {
      const { clock, disk, persistence, told } = setUp(durability)
      persistence.keep([{ record: 'life', generation: 9 }])
      clock.run(1)
      expect([disk.jobs.length, told]).toEqual([1, []])
      await disk.end()
      expect(told).toEqual([{ kind: 'life', generation: 9 }])
    }
  })

  test('waits for a disk that fails, or the next life could be the same', async () => {
    const { clock, disk, persistence, told } = setUp('fsync')
    persistence.keep([{ record: 'life', generation: 9 }])
    clock.run(1)
    await disk.end(new Error('EIO'))
    persistence.keep([{ record: 'life', generation: 10 }])
    expect(told).toEqual([])
    clock.run(1000)
    await disk.end()
    expect(told.map((one) => one.kind === 'life' && one.generation)).toEqual([9, 10])
  })

  test('begins with what the lives before have left', () => {
    const { persistence, told } = setUp('none')
    persistence.begin()
    expect(told).toEqual([
      { kind: 'restore', kept: { generation: 1, ceilingMs: 0, company: 0, streams: [] } },
    ])
  })
})

describe('the end', () => {
  test('writes what waits, however fresh, and lets go of the folder', async () => {
    const { disk, persistence, standing } = setUp('fsync')
    persistence.keep([write(1)])
    const last = await standing(persistence.settled())
    const closing = persistence.close()
    await turns()
    await disk.end()
    await closing
    expect([last(), disk.isClosed, disk.jobs.length]).toEqual(['kept', true, 1])
  })

  test('writes a new file if the last append finds its file deleted', async () => {
    const { disk, persistence } = setUp('async')
    persistence.keep([write(1)])
    const closing = persistence.close()
    await turns()
    await disk.end(new Error('ENOENT'))
    await disk.end()
    expect(await closing).toBeUndefined()
    expect(disk.jobs).toMatchObject([{ kind: 'append', sync: true }, { kind: 'replace' }])
  })

  test('waits for the job at work, then writes what came meanwhile', async () => {
    const { clock, disk, persistence, standing } = setUp('fsync')
    persistence.keep([write(1)])
    clock.run(GROUP_MS)
    persistence.keep([write(2)])
    const last = await standing(persistence.settled())
    const closing = persistence.close()
    await disk.end()
    await disk.end()
    await closing
    expect([last(), disk.jobs.length]).toEqual(['kept', 2])
  })
})

test.each([0, 40_000])('a close that comes %i ms after the disk began to hang ends', async (ms) => {
  const { clock, disk, persistence } = setUp('async', () => false)
  persistence.keep([write(1)])
  clock.run(GROUP_MS + ms)
  const closed = persistence.close()
  clock.run(Math.max(0, 30_000 - ms))
  expect(await closed).toMatchObject({ message: expect.stringContaining('has not answered') })
  await disk.end()
  await disk.end()
  expect(disk.isClosed).toBe(true)
})
