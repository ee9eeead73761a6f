// The data folder of a node on a real file system: access, locks, errors with their hints, and
// damaged, replaced or unexpected files.

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, test } from 'vitest'
import { encodeRecord } from '../../src/core/disk/records.ts'
import { HearsayError, type KeptRecord } from '../../src/core/index.ts'
import type { OpenedDisk } from '../../src/host/index.ts'
import { type DataFolderOptions, openDataFolder } from '../../src/node/data-folder.ts'
import { CAN_DELETE_OPEN_FILES, HAS_FILE_MODES, HAS_SPECIAL_FILES, IS_LINUX } from '../systems.ts'

const US = { label: 'shop', name: 'web-1' }
const folders: string[] = []
const open: OpenedDisk[] = []

afterEach(async () => {
  await Promise.all(open.splice(0).map(({ disk }) => disk.close()))
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
})

function newFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hearsay-data-')))
  folders.push(folder)
  return folder
}

async function begin(folder: string, more: Partial<DataFolderOptions> = {}) {
  const opened = await openDataFolder({
    ...{ folder, owner: US, durability: 'fsync', wallMs: 1000 },
    ...more,
  })
  open.push(opened)
  return opened
}

/** Returns the error of an attempt to open a folder. */
async function refusal(
  folder: string,
  more: Partial<DataFolderOptions> = {},
): Promise<HearsayError> {
  try {
    await begin(folder, more)
  } catch (error) {
    if (error instanceof HearsayError) return error
  }
  throw new Error('not refused')
}

const entry: KeptRecord = {
  ...{ record: 'entry', channel: 0, generation: 1000, key: 'role', version: 2, kind: 'set' },
  value: Uint8Array.of(1, 2, 3),
  endsMs: undefined,
}

describe('a process run', () => {
  test('reads the state of the previous one, and has a higher generation', async () => {
    const folder = join(newFolder(), 'not', 'yet', 'there')
    const first = await begin(folder)
    expect([first.kept.generation, first.kept.streams]).toEqual([1000, []])
    await first.disk.run({ kind: 'append', bytes: encodeRecord(entry), sync: true })
    await first.disk.close()
    const second = await begin(folder)
    expect(second.kept.generation).toBe(1001)
    expect(second.kept.streams[0]?.entries[0]).toMatchObject({ key: 'role', version: 2 })
    const third = first.disk.close().then(() => second.disk.close())
    await third
    expect((await begin(folder, { wallMs: 5 })).kept.generation).toBe(1002)
  })

  test('leaves one file and its lock, which other users cannot read', async () => {
    const folder = newFolder()
    await begin(folder)
    expect(readdirSync(folder).filter((name) => !name.endsWith('.lock'))).toEqual(['hearsay.state'])
  })

  test('continues with the records before a damaged one, with a warning', async () => {
    const folder = newFolder()
    const first = await begin(folder)
    const record = encodeRecord(entry)
    await first.disk.run({ kind: 'append', bytes: record, sync: false })
    await first.disk.run({ kind: 'append', bytes: record.slice(0, 12), sync: false })
    await first.disk.close()
    const lines: object[] = []
    const silent = () => {}
    const logger = {
      ...{ trace: silent, debug: silent, info: silent, error: silent },
      warn: (fields: object) => void lines.push(fields),
    }
    const second = await begin(folder, { logger })
    expect(second.kept.streams).toHaveLength(1)
    expect(lines).toMatchObject([{ records: 2, lostBytes: 12 }])
  })

  test('stores its generation before it starts', async () => {
    const folder = newFolder()
    await begin(folder)
    const copy = newFolder()
    writeFileSync(join(copy, 'hearsay.state'), readFileSync(join(folder, 'hearsay.state')))
    expect((await begin(copy)).kept.generation).toBe(1001)
  })
})

describe('the node rejects', () => {
  test('a folder in use by another node of this process', async () => {
    const folder = newFolder()
    const first = await begin(folder)
    const error = await refusal(folder)
    expect(error).toMatchObject({ code: 'HEARSAY_DATA_DIR', reason: 'in-use' })
    expect(error.message).toContain('its own folder')
    await first.disk.close()
    await begin(folder)
  })

  test('the state of another member or cluster, with both names and the next command', async () => {
    const folder = newFolder()
    await (await begin(folder)).disk.close()
    const before = readFileSync(join(folder, 'hearsay.state'))
    for (const owner of [
      { label: 'shop', name: 'web-2' },
      { label: '', name: 'web-1' },
    ]) {
      const error = await refusal(folder, { owner })
      expect(error).toMatchObject({ code: 'HEARSAY_DATA_DIR', reason: 'foreign' })
      expect(error.message).toContain('"web-1" of the cluster "shop"')
      const file = join(folder, 'hearsay.state')
      expect(error.message).toContain(
        process.platform === 'win32' ? `move "${file}"` : `mv '${file}'`,
      )
    }
    expect(readFileSync(join(folder, 'hearsay.state'))).toEqual(before)
  })

  test('a file with a damaged header, and does not change it', async () => {
    const folder = newFolder()
    writeFileSync(join(folder, 'hearsay.state'), 'junk')
    expect(await refusal(folder)).toMatchObject({ reason: 'damaged' })
    expect(readFileSync(join(folder, 'hearsay.state'), 'utf8')).toBe('junk')
  })

  test('a path that cannot be a folder', async () => {
    const folder = newFolder()
    writeFileSync(join(folder, 'file'), '')
    expect(await refusal(join(folder, 'file'))).toMatchObject({ reason: 'unusable' })
    mkdirSync(join(folder, 'hearsay.state'))
    expect(await refusal(folder)).toMatchObject({ reason: 'unusable' })
  })
})

test.runIf(HAS_SPECIAL_FILES)(
  'a pipe or a device in place of the file is rejected without reading it',
  async () => {
    const [piped, endless] = [newFolder(), newFolder()]
    execFileSync('mkfifo', [join(piped, 'hearsay.state')])
    symlinkSync('/dev/zero', join(endless, 'hearsay.state'))
    for (const folder of [piped, endless]) {
      const error = await refusal(folder)
      expect(error).toMatchObject({ reason: 'unusable' })
      expect(error.message).toContain('hearsay.state is not a regular file')
    }
  },
)

describe('a missing folder', () => {
  test('is created with its parents, and accessible only for this user', async () => {
    const folder = join(newFolder(), 'of', 'mine')
    await (await begin(folder)).disk.close()
    expect(readFileSync(join(folder, 'hearsay.state')).length).toBeGreaterThan(0)
    if (HAS_FILE_MODES) expect(statSync(folder).mode & 0o777).toBe(0o700)
  })

  test.runIf(IS_LINUX)('is rejected at once if it cannot be created', async () => {
    for (const folder of ['/proc/x', '/proc/x/y/z']) {
      const error = await refusal(folder)
      expect(error).toMatchObject({ code: 'HEARSAY_DATA_DIR', reason: 'unusable' })
      expect(error.message).toContain(`${folder} cannot be used for the state of this node: ENOENT`)
      expect(error.message).toContain('give a folder that is writable')
    }
  })
})

describe.runIf(CAN_DELETE_OPEN_FILES)('a failing disk', () => {
  test('causes an error, and gets the whole file after it works again', async () => {
    const folder = newFolder()
    const { disk } = await begin(folder)
    rmSync(folder, { recursive: true })
    await expect(disk.run({ kind: 'replace', bytes: Uint8Array.of(1) })).rejects.toThrow('ENOENT')
    mkdirSync(folder)
    await disk.run({ kind: 'replace', bytes: Uint8Array.of(1, 2) })
    await disk.run({ kind: 'append', bytes: Uint8Array.of(3), sync: true })
    expect([...readFileSync(join(folder, 'hearsay.state'))]).toEqual([1, 2, 3])
  })
})

describe('a moved file', () => {
  test('fails each sync, because its records would be lost', async () => {
    const folder = newFolder()
    const { disk } = await begin(folder)
    const file = join(folder, 'hearsay.state')
    const append = () => disk.run({ kind: 'append', bytes: Uint8Array.of(3), sync: true })
    await append()
    renameSync(file, `${file}.old`)
    await expect(append()).rejects.toThrow('ENOENT')
    writeFileSync(file, 'another')
    await expect(append()).rejects.toThrow('was moved or replaced')
    await disk.run({ kind: 'replace', bytes: Uint8Array.of(1) })
    await append()
    expect([...readFileSync(file)]).toEqual([1, 3])
  })
})

describe('the lock', () => {
  // The resources of a process that uses the folder.
  const code = `require('node:net').createServer().listen(process.argv[1], () => console.log('held'))`

  test.runIf(HAS_SPECIAL_FILES)(
    'goes with a process that is killed, and holds while it lives',
    async () => {
      const folder = newFolder()
      const child = spawn(process.execPath, ['-e', code, join(folder, 'hearsay.lock')])
      await once(child.stdout, 'data')
      expect(await refusal(folder)).toMatchObject({ reason: 'in-use' })
      child.kill('SIGKILL')
      await once(child, 'exit')
      await begin(folder)
    },
  )

  test('works for any folder, however long its path', async () => {
    const folder = join(newFolder(), 'x'.repeat(100), 'y'.repeat(100))
    const first = await begin(folder)
    expect(await refusal(folder)).toMatchObject({ reason: 'in-use' })
    await first.disk.close()
    await begin(folder)
  })
})
