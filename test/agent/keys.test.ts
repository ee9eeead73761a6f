// Tests `hearsay keys` and the key file of an agent, with a fake node.

import {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { storeKeys } from '../../src/agent/lifecycle/key-file.ts'
import { HAS_FILE_MODES, HAS_SYMLINKS } from '../systems.ts'
import { startAgent } from './support/running-agent.ts'
import { inFolder } from './support/terminal.ts'

const keyOf = (fill: number) => Buffer.alloc(32, fill).toString('base64')
const [OLD, NEW, OTHER] = [keyOf(1), keyOf(2), keyOf(3)] as const

describe('hearsay keys', () => {
  test('lists each key by its id, with the members that hold and use it', async () => {
    await using agent = await startAgent()
    const { exit, out } = await agent.ask('keys')
    expect(exit).toBe(0)
    expect(out).toBe('KEY\tUSED BY\tHELD BY\tMESSAGES\n00000000000000a1\tall 1\tall 1\t1234\n')
    expect((await agent.ask('keys list -o name')).out).toBe('00000000000000a1\n')
  })

  test('reads a key from standard input, and never prints keys', async () => {
    await using agent = await startAgent()
    const { exit, out, err } = await agent.ask('keys install -', { input: `${NEW}\n` })
    expect([exit, out]).toEqual([0, '0000000000000002 is installed at 1 member\n'])
    expect(out + err).not.toContain(NEW.slice(0, 8))
    expect((await agent.ask('keys use 0000000000000002')).exit).toBe(0)
    expect((await agent.ask('keys remove 00000000000000a1')).exit).toBe(0)
    expect(agent.world.keys.ids).toEqual(['0000000000000002'])
  })

  test('rejects a key as an argument, several keys and an empty file, without printing them', async () => {
    await using agent = await startAgent()
    for (const [words, input] of [
      [['keys', 'install', NEW], ''],
      [['keys', 'install', '-'], `${NEW}\n${OTHER}\n`],
      [['keys', 'install', '-'], ''],
      [['keys', 'use', NEW], ''],
    ] as const) {
      const { exit, err } = await agent.ask(words, { input })
      expect(exit).toBe(2)
      expect(err).not.toContain(NEW.slice(0, 8))
    }
    expect(agent.world.keys.ids).toEqual(['00000000000000a1'])
  })

  test('exits with 4 and names the members that did not answer', async () => {
    await using agent = await startAgent()
    agent.world.keys.silent = ['bob']
    const { exit, err } = await agent.ask('keys install -', { input: NEW })
    expect(exit).toBe(4)
    expect(err).toContain('no answer from bob')
  })

  test('an agent that cannot store new keys warns that a restart would load the old ones', async () => {
    await using agent = await startAgent([], undefined, { HEARSAY_KEY: OLD })
    agent.world.keys.tell([Buffer.from(NEW, 'base64')])
    expect(agent.terminal.log).toContain('a restart would load the old ones')
    expect(agent.terminal.log).toContain('"keysFrom":"HEARSAY_KEY"')
    expect(agent.terminal.log).not.toContain(NEW.slice(0, 8))
    expect((await agent.ask('doctor')).out).toContain(
      'HEARSAY_KEY does not hold the encryption keys',
    )
  })
})

describe('the key file', () => {
  const inFile = (text: string, then: (file: string) => void) =>
    inFolder(async (folder) => {
      const file = join(folder, 'keys')
      writeFileSync(file, text, { mode: 0o600 })
      then(file)
      expect(readdirSync(folder).filter((name) => /^keys\./.test(name))).toEqual([])
    })

  test('keeps its format, and keys that were added meanwhile', async () => {
    await inFile(`${OLD}\n${OTHER}\n`, (file) => {
      expect(storeKeys(file, [OLD], [NEW, OLD])).toBeUndefined()
      expect(readFileSync(file, 'utf8')).toBe(`${NEW}\n${OLD}\n${OTHER}\n`)
    })
    await inFile(JSON.stringify([OLD]), (file) => {
      expect(storeKeys(file, [OLD], [NEW])).toBeUndefined()
      expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual([NEW])
    })
  })

  test.each(['utf8', 'utf16le'] as const)(
    'is read as at the start: %s with a mark',
    async (form) => {
      await inFile('', (file) => {
        writeFileSync(file, Buffer.from(`\ufeff# shop\r\n${OLD}\r\n`, form))
        expect(storeKeys(file, [OLD], [NEW, OLD])).toBeUndefined()
        expect(readFileSync(file, 'utf8')).toBe(`# shop\r\n${NEW}\n${OLD}\n`)
      })
    },
  )

  test.runIf(HAS_FILE_MODES)('takes no key from a file that other users can change', async () => {
    await inFile(`${OLD}\n${OTHER}\n`, (file) => {
      chmodSync(file, 0o666)
      expect(storeKeys(file, [OLD], [NEW])).toContain('other users can change')
    })
  })

  test.runIf(HAS_SYMLINKS)('is written through a symbolic link', async () => {
    await inFile(`${OLD}\n`, (file) => {
      const link = `${file}-link`
      symlinkSync(file, link)
      expect(storeKeys(link, [OLD], [NEW])).toBeUndefined()
      expect(readFileSync(file, 'utf8')).toBe(`${NEW}\n`)
    })
  })

  test('is not changed if it is read-only', async () => {
    await inFile(`${OLD}\n`, (file) => {
      chmodSync(file, 0o400)
      expect(storeKeys(file, [OLD], [NEW])).toBeDefined()
      expect(readFileSync(file, 'utf8')).toBe(`${OLD}\n`)
    })
  })

  test('is not created again after it was deleted', async () => {
    await inFolder(async (folder) => {
      const file = join(folder, 'keys')
      expect(storeKeys(file, [OLD], [NEW])).toContain('ENOENT')
      expect(existsSync(file)).toBe(false)
    })
  })
})
