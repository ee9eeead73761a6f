// Tests the reading of text files: encodings, and JSON with comments. Errors have the line.

import { describe, expect, test } from 'vitest'
import { decodeText } from '../../src/agent/settings/decode-text.ts'
import { parseJson } from '../../src/agent/settings/json-text.ts'

describe('text', () => {
  const text = 'a\nschlüssel 鍵 🔑\r\n'
  const wide = Buffer.from(`\ufeff${text}`, 'utf16le')

  test.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${text}`)],
    ['UTF-16, little end first', wide],
    ['UTF-16, big end first', Buffer.from(wide).swap16()],
  ])('is read from %s', (_, bytes) => {
    expect(decodeText(bytes)).toBe(text)
  })

  test('in UTF-8 may contain the replacement character', () => {
    expect(decodeText(Buffer.from('a\ufffd'))).toBe('a\ufffd')
  })

  test.each([
    [
      'a legacy code page',
      Buffer.from('a\nb\nschl\xfcssel\n', 'latin1'),
      /line 3 is not UTF-8.*Latin-1/,
    ],
    ['UTF-16 without a mark', Buffer.from('a\nb', 'utf16le'), /line 1 .* UTF-16 without a byte/],
    ['half a character of UTF-16', wide.subarray(0, -1), 'line 2 is not UTF-8, nor UTF-16'],
    [
      'half a pair of UTF-16',
      Buffer.from('\ufeffa\n\ud83d', 'utf16le'),
      'line 2 is not UTF-8, nor UTF-16',
    ],
    [
      'UTF-16 behind UTF-8, as >> of PowerShell writes it',
      Buffer.concat([Buffer.from('a\n'), Buffer.from('b\n', 'utf16le')]),
      'line 2 has a NUL character',
    ],
  ])('%s is rejected with the line number', (_, bytes, problem) => {
    expect(() => decodeText(bytes)).toThrow(problem)
    expect(() => decodeText(bytes)).toThrow('save the file as UTF-8')
  })
})

describe('JSON', () => {
  test('can have comments and a comma after the last entry', () => {
    const text = `// first
    { /* here */ "a": "x // y", "b": [1, -2.5e3, true, null,], "c": {}, }
    // last`
    expect(parseJson(text).value).toEqual({ a: 'x // y', b: [1, -2500, true, null], c: {} })
  })

  test('has the line of each entry', () => {
    const { lineByKey } = parseJson('{\n"a": {"x": 1},\n\n"b": 2, "c": 3\n}')
    expect([...lineByKey]).toEqual([
      ['a', 2],
      ['b', 4],
      ['c', 4],
    ])
  })

  test.each([
    ['', 'line 1, column 1: the file is empty'],
    ['{"a": 1', 'line 1, column 8: a comma or } expected'],
    ['{"a": 1\n"b": 2}', 'line 2, column 1: a comma expected'],
    ['{"a": 1,\n "a": 2}', 'line 2, column 2: "a" is given twice'],
    ["{'a': 1}", 'line 1, column 2: invalid JSON; names and texts need'],
    ['{a: 1}', 'line 1, column 2: invalid JSON; names and texts need'],
    [`{"a": 'x'}`, 'line 1, column 7: invalid JSON; names and texts need'],
    [String.raw`{"a": "C:\hearsay"}`, 'line 1, column 7: this text has a \\'],
    ['{"a": 01}', 'line 1, column 8: a comma expected'],
    ['{} {}', 'line 1, column 4: the end of the file expected'],
    ['label: shop', 'line 1, column 1: invalid JSON'],
    ['['.repeat(100_000), 'more than 256 levels'],
  ])('%j is rejected: %s', (text, problem) => {
    expect(() => parseJson(text)).toThrow(problem)
  })

  test('names of JavaScript properties are normal keys', () => {
    expect(Object.keys(parseJson('{"__proto__": 1}').value ?? {})).toEqual(['__proto__'])
  })
})
