// Tests when the queue gives which job to the host, and what happens when a job fails.

import { describe, expect, test } from 'vitest'
import { FileContents } from '../../../src/core/disk/contents.ts'
import type { KeptRecord } from '../../../src/core/disk/records.ts'
import { recover } from '../../../src/core/disk/recovery.ts'
import { type Durability, WriteQueue } from '../../../src/core/disk/write-queue.ts'

const US = { label: '', name: 'a' }
const NEVER = Number.POSITIVE_INFINITY

const write = (version: number, size = 10): KeptRecord => ({
  ...{ record: 'entry', channel: 0, generation: 1, key: `k${version}`, version, kind: 'set' },
  value: new Uint8Array(size),
  endsMs: undefined,
})

function queueOf(durability: Durability): WriteQueue {
  const book = new FileContents(US, { generation: 1, ceilingMs: 0 })
  return new WriteQueue({ durability, book, fileBytes: book.file(0).length })
}

/** The number of entries in a file. */
function countOf(file: Uint8Array): number {
  const found = recover(file, US)
  return found.kind === 'sound' ? (found.book.streams[0]?.entries.length ?? 0) : -1
}

describe('groups', () => {
  test('records that nobody awaits are collected for a quarter of a second', () => {
    const queue = queueOf('fsync')
    expect(queue.deadline).toBe(NEVER)
    queue.give([write(1)], 100)
    queue.give([write(2)], 105)
    expect(queue.deadline).toBe(350)
    expect(queue.take(349, 0)).toBeUndefined()
    expect(queue.take(350, 0)).toMatchObject({ kind: 'append', sync: true })
    expect([queue.given, queue.safe]).toEqual([2, 0])
    queue.ended('done', 352)
    expect([queue.safe, queue.deadline]).toEqual([2, NEVER])
  })

  test('64 KiB do not wait', () => {
    const queue = queueOf('fsync')
    queue.give([write(1, 60_000)], 100)
    queue.give([write(2, 60_000)], 101)
    expect(queue.take(101, 0)).toMatchObject({ kind: 'append' })
  })

  test('one job runs at a time, and the next has all records since', () => {
    const queue = queueOf('fsync')
    queue.give([write(1)], 0)
    queue.hurry()
    queue.take(10, 0)
    queue.give([write(2), write(3)], 11)
    expect([queue.deadline, queue.take(500, 0)]).toEqual([NEVER, undefined])
    queue.ended('done', 530)
    expect(queue.safe).toBe(1)
    queue.take(530, 0)
    queue.ended('done', 540)
    expect(queue.safe).toBe(3)
  })
})

describe('durability', () => {
  test('async does not wait, and flushes once a second', () => {
    const queue = queueOf('async')
    queue.give([write(1)], 0)
    expect(queue.safe).toBe(1)
    expect(queue.take(250, 0)).toMatchObject({ kind: 'append', sync: false })
    queue.ended('done', 251)
    expect(queue.deadline).toBe(1250)
    expect(queue.take(1250, 0)).toMatchObject({ sync: true })
    queue.ended('done', 1251)
    expect(queue.deadline).toBe(NEVER)
  })

  test('a new generation is written to the head at once, whatever the durability', () => {
    for (const durability of ['none', 'async', 'fsync'] as const) {
      const queue = queueOf(durability)
      queue.give([write(1), { record: 'life', generation: 5 }], 100)
      const job = queue.take(100, 0)
      expect(job?.kind).toBe('replace')
      const file = job?.bytes ?? new Uint8Array(0)
      // Whichever byte is wrong, the next generation is higher, or the file is refused.
      for (let at = 0; at < file.length; at++) {
        const flipped = Uint8Array.from(file)
        flipped[at] = (flipped[at] ?? 0) ^ 1
        const found = recover(flipped, US)
        if (found.kind === 'sound') expect(found.book.beginRun(0).generation).toBe(6)
        else expect(found.kind).toBe('damaged')
      }
      queue.ended('done', 110)
      queue.give([{ record: 'clock', ceilingMs: 1 }], 120)
      expect(queue.take(120, 0)).toMatchObject({ kind: 'append', sync: true })
    }
  })

  test('none stores no keys', () => {
    const queue = queueOf('none')
    queue.give([write(1)], 0)
    expect(queue.deadline).toBe(NEVER)
  })
})

describe('the file is replaced', () => {
  test('when more than 4 MiB were appended', () => {
    const queue = queueOf('fsync')
    let replaced = 0
    for (let version = 1; version <= 200; version++) {
      const one = { ...write(version, 65_000), key: 'same' }
      queue.give([one], version)
      const job = queue.take(version + 250, 0)
      if (job?.kind === 'replace') {
        replaced++
        expect([countOf(job.bytes), job.bytes.length < 70_000]).toEqual([1, true])
      }
      queue.ended('done', version)
    }
    // 200 times 65 kB are 12.4 MiB.
    expect(replaced).toBe(3)
  })

  test('when twice its size was appended, if that is more', () => {
    const queue = queueOf('fsync')
    const jobs: string[] = []
    for (let version = 1; version <= 220; version++) {
      queue.give([write(version, 65_000)], version)
      jobs.push(queue.take(version + 250, 0)?.kind ?? 'none')
      queue.ended('done', version)
    }
    // First at 4 MiB, which are 65 keys, and then after 130 more.
    const at = jobs.flatMap((kind, index) => (kind === 'replace' ? [index + 1] : []))
    expect(at).toHaveLength(2)
    expect((at[1] ?? 0) - (at[0] ?? 0)).toBeGreaterThanOrEqual(130)
  })
})

describe('a disk that fails', () => {
  test('is tried again with the whole file, at growing intervals', () => {
    const queue = queueOf('fsync')
    queue.give([write(1)], 0)
    queue.hurry()
    queue.take(10, 0)
    queue.ended('failed', 10)
    expect([queue.isFailing, queue.deadline]).toEqual([true, 1010])
    queue.give([write(2)], 500)
    expect([queue.safe, queue.deadline]).toEqual([0, 1010])
    let now = 1010
    for (const waitMs of [2000, 4000, 8000, 16_000, 30_000, 30_000]) {
      expect(queue.take(now, 0)?.kind).toBe('replace')
      queue.ended('failed', now)
      expect(queue.deadline).toBe(now + waitMs)
      now += waitMs
    }
    const job = queue.take(now, 0)
    expect(countOf(job?.bytes ?? new Uint8Array(0))).toBe(2)
    queue.ended('done', now)
    expect([queue.isFailing, queue.safe, queue.deadline]).toEqual([false, 2, NEVER])
  })

  test('loses no records that arrive while the file is replaced', () => {
    const queue = queueOf('fsync')
    queue.give([write(1)], 0)
    queue.hurry()
    queue.take(10, 0)
    queue.ended('failed', 10)
    queue.take(1010, 0)
    queue.give([write(2)], 1011)
    queue.ended('done', 1015)
    expect(queue.safe).toBe(1)
    expect(queue.take(1261, 0)).toMatchObject({ kind: 'append' })
    queue.ended('done', 1262)
    expect(queue.safe).toBe(2)
  })
})
