// `hearsay kv set --file` reads JSON as the configuration does, and changes no file that a map can read as it is.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { codecs } from '../../src/index.ts'
import { FakeWorld } from './support/fake-world.ts'
import { startAgent } from './support/running-agent.ts'
import { inFolder } from './support/terminal.ts'

const LOOSE = '// limits\n{ "url": "http://a/* ,]", /* large */ "ids": [9007199254740993, 1,], }\n'
const STRICT = '\n{ "url": "http://a/* ,]",  "ids": [9007199254740993, 1] }\n'

/** The application reads the map `json` as JSON, and `text` as text. */
async function set(content: string | Uint8Array, map: string, ...flags: string[]) {
  const world = new FakeWorld()
  const state = world.state.of('ann')
  world.state.of = () => state
  await using agent = await startAgent([], world)
  state.map('json')
  state.map('text', { codec: codecs.text() })
  const { exit, err } = await inFolder((folder) => {
    const path = join(folder, 'flags.json')
    writeFileSync(path, content)
    return agent.ask(['kv', 'set', 'k', '--map', map, '--file', path, ...flags])
  })
  const bytes = state.map(map, { codec: codecs.bytes() }).get('k')
  return { exit, err, stored: bytes && Buffer.from(bytes).toString() }
}

test.each([
  ['a map that reads JSON', 'json', []],
  ['--as json', 'unread', ['--as', 'json']],
])(
  'with %s, a file loses its comments and last commas, and nothing else',
  async (_, map, flags) => {
    expect(await set(LOOSE, map, ...flags)).toEqual({ exit: 0, err: 'set k\n', stored: STRICT })
  },
)

test('with --as json, a file may be UTF-16', async () => {
  const bytes = Buffer.from(`\ufeff${LOOSE}`, 'utf16le')
  expect(await set(bytes, 'json', '--as', 'json')).toMatchObject({ exit: 0, stored: STRICT })
})

test('strict JSON, and a file for a text codec, keep their bytes', async () => {
  expect((await set('{ "a": 1 }\n', 'json', '--as', 'json')).stored).toBe('{ "a": 1 }\n')
  expect(await set(LOOSE, 'text')).toEqual({ exit: 0, err: 'set k\n', stored: LOOSE })
  expect(await set('', 'text')).toMatchObject({ exit: 0, stored: '' })
})

test('with --as json, a repeated key is refused in strict JSON too', async () => {
  const err = expect.stringContaining('"a" is given twice')
  expect(await set('{"a":1,"a":2}', 'json', '--as', 'json')).toMatchObject({ exit: 2, err })
})

test('without a reader, the file keeps its bytes, and a note names --as json', async () => {
  const err = expect.stringContaining('add --as json')
  expect(await set(LOOSE, 'unread')).toEqual({ exit: 0, err, stored: LOOSE })
})

test.each([
  ['', 'flags.json is empty'],
  [' \n', 'flags.json is empty'],
  ['{\n"a": 1 "b": 2 }', 'line 2, column 8'],
])('the file %j is reported as: %s', async (content, problem) => {
  const results = [
    await set(content, 'unread', '--as', 'json'),
    await set(content, 'json'),
    await set(content, 'unread'),
  ]
  expect(results.map(({ exit }) => exit)).toEqual([2, 2, 0])
  for (const { err } of results) {
    expect(err).toContain(problem)
    expect(err).not.toContain('quotes')
  }
})
