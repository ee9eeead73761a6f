// Tests that keys, tokens and allowed networks are never empty by accident, and never printed.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { FakeWorld } from './support/fake-world.ts'
import { inFolder, runWords } from './support/terminal.ts'

const key = Buffer.alloc(32, 77).toString('base64')
const random = '9SYcgb7rS1hN0eZ2VqPzT4mW8xLk3uDjF6aRtY5oKQI='
const other = Buffer.alloc(16, 99).toString('base64')

async function check(words: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const argv = ['agent', '--check-config', '--json', ...words]
  const { exit, out, err } = await runWords(argv, new FakeWorld(), { env })
  expect(out + err).not.toContain(key.slice(0, 8))
  return { exit, err, ...(exit === 0 ? JSON.parse(out) : {}) }
}

async function checkFile(flag: string, text: string | Uint8Array) {
  return await inFolder(async (folder) => {
    const file = join(folder, 'secret')
    writeFileSync(file, text, { mode: 0o600 })
    return await check([flag, file])
  })
}

const EMPTY = ['', ' ', '\n', '\ufeff\r\n', '[]', '[""]', '""', '# no key yet\n']

test.each(EMPTY)('a key file with %j is refused', async (text) => {
  expect((await checkFile('--keyring-file', text)).exit).toBe(2)
})

test.each([...EMPTY, ','])('HEARSAY_KEY=%j is rejected', async (text) => {
  expect((await check([], { HEARSAY_KEY: text })).exit).toBe(2)
})

test.each([...EMPTY, ','])('a token file with %j is rejected', async (text) => {
  expect((await checkFile('--http-token-file', text)).exit).toBe(2)
})

test.each(['', ' ', ',', '[]', '""'])(
  '--allow and HEARSAY_ALLOW with %j are rejected',
  async (text) => {
    expect((await check(['--allow', text])).exit).toBe(2)
    expect((await check([], { HEARSAY_ALLOW: text })).exit).toBe(2)
  },
)

test.each(['HEARSAY_KEYRING_FILE', 'HEARSAY_HTTP_TOKEN_FILE', 'HEARSAY_CONFIG'])(
  'an empty %s is rejected',
  async (name) => {
    expect((await check([], { [name]: '' })).exit).toBe(2)
  },
)

test.each(['{"keyring":[""]}', '{"keyring":null}', '{"keyringFile":""}', '{"allow":[]}'])(
  'a configuration file with %s is rejected',
  async (text) => {
    expect((await checkFile('--config', text)).exit).toBe(2)
  },
)

test.each([[['--key', key]], [[`--key=${key}`]]])(
  'a key in the command line is refused, and not printed',
  async (words) => {
    const { exit, err } = await runWords(['agent', ...words], new FakeWorld())
    expect([exit, err]).toEqual([2, expect.stringMatching(/--key is refused.*HEARSAY_KEY/s)])
    expect(err).not.toContain(key)
  },
)

test('the error for a configuration file in Latin-1 does not blame its path', async () => {
  await inFolder(async (folder) => {
    const file = join(folder, 'agent.json')
    writeFileSync(file, Buffer.from('{"label":"caf\u00e9"}', 'latin1'))
    const { err } = await runWords(['agent', '--config', file], new FakeWorld())
    expect(err).toContain('save the file as UTF-8')
    expect(err).not.toContain('check the path')
  })
})

test('an empty variable does not hide the key of another source', async () => {
  await inFolder(async (folder) => {
    const file = join(folder, 'keys')
    writeFileSync(file, key, { mode: 0o600 })
    expect(await check(['--keyring-file', file], { HEARSAY_KEY: '' })).toMatchObject({ keys: 1 })
  })
})

describe('a key file can have', () => {
  test.each([
    ['comments', `# shop\n${key} # new\n\n// old\n${other}\n`],
    ['names and quotes', `export HEARSAY_KEY="${key}"\nOLD=${other}\r\n`],
    ['two keys in one line', `${key}, ${other}`],
    ['a JSON list with a comma too many', `[\n "${key}",\n "${other}",\n]`],
    ['a JSON list below a comment', `// shop\n["${key}", "${other}"]`],
    ['UTF-16, as > of PowerShell writes it', Buffer.from(`\ufeff${key}\r\n${other}`, 'utf16le')],
  ])('%s', async (_, text) => {
    expect((await checkFile('--keyring-file', text)).keys).toBe(2)
  })

  test('the JSON output of keygen', async () => {
    const printed = await runWords('keygen --json', new FakeWorld())
    expect((await checkFile('--keyring-file', printed.out)).keys).toBe(1)
  })
})

test.each([
  ['a short key, with its line', `# shop\n\n${key.slice(0, 20)}`, /, line 3: .* bytes, not 15/],
  [
    'another encoding, with its line',
    Buffer.from(`${key}\n#\xfc`, 'latin1'),
    /line 2 is not UTF-8/,
  ],
  ['an empty key before a good one', `, ${key}`, /key 1 of 2: it is empty|line 1: it is empty/],
])('the error for a key file says: %s', async (_, text, said) => {
  const { exit, err } = await checkFile('--keyring-file', text)
  expect([exit, err]).toEqual([2, expect.stringMatching(said)])
})

test('a key given as a file name is not printed, and a file name is rejected as a key', async () => {
  for (const words of [
    ['--keyring-file', key],
    ['--config', key],
    ['--join', key],
  ]) {
    expect((await check(words)).exit).toBe(2)
  }
  expect((await checkFile('--config', key)).exit).toBe(2)
  await inFolder(async (folder) => {
    // Only a path with slashes can look like base64.
    const file = `${folder}/key`
    writeFileSync(file, key, { mode: 0o600 })
    const { exit, err } = await check([], { HEARSAY_KEY: file })
    expect([exit, err]).toEqual([2, expect.stringContaining('path of a file')])
  })
})

describe('a key or token in the wrong option is not printed', () => {
  const token = 'nEbhb3d4cGrcM9_J8RTbfvJLkPqPpcCW5dT0GylU-xo'
  const flags = ['--bind', '--advertise', '--http', '--http-token-file', '--join', '--allow']
  const others = ['--config', '--probe-interval', '--tag', '--log-level', '--profile', '--data-dir']

  test.each([...flags, ...others])('in %s', async (flag) => {
    for (const secret of [random, random.slice(0, -1), token]) {
      const { err } = await runWords(['agent', '--check-config', flag, secret], new FakeWorld(), {})
      expect(err).not.toContain(secret.slice(0, 12))
    }
  })
})
