// Tests recordings: inputs are unchanged after writing and reading, and hold no encryption key.

import { expect, test } from 'vitest'
import { type Command, type Input, ipv4 } from '../../src/core/index.ts'
import { parseJson, type Recorded, recordedLine } from '../../src/host/recorder.ts'

const here = ipv4(127, 0, 0, 1, 7946)

test.each<Input>([
  { kind: 'tick' },
  { kind: 'wall', offsetMs: -0.5 },
  { kind: 'packet', from: here, bytes: Uint8Array.of(0, 10, 255) },
  { kind: 'opened', stream: 2, peer: here },
  { kind: 'closed', stream: 1, reason: 'end' },
  { kind: 'command', id: 1, command: { kind: 'set-tags', tags: new Map([['a', 'b']]) } },
  {
    kind: 'command',
    id: 2,
    command: { kind: 'ask-event', event: { ltime: 2n ** 60n, name: 'x' }, timeoutMs: 5 },
  },
  {
    kind: 'command',
    id: 3,
    command: { kind: 'join', targets: [{ address: here, seed: 'localhost' }] },
  },
])('an input is unchanged after writing and reading: %o', (input) => {
  const back = parseJson(recordedLine({ now: 1.5, input }))
  expect(back).toEqual({ now: 1.5, input })
})

test('an address is still an address after reading', () => {
  const { input } = parseJson(
    recordedLine({ now: 1, input: { kind: 'sendFailed', to: here, reason: '' } }),
  ) as Recorded
  expect(input.kind === 'sendFailed' && input.to.equals(here)).toBe(true)
})

test('the recording has ids of encryption keys, but no keys', () => {
  const ask = { kind: 'ask-keys', asked: [{ name: 'b' }], timeoutMs: 500 } as const
  const lineOf = (command: Command) =>
    recordedLine({ now: 1, input: { kind: 'command', id: 7, command } })
  const key = new Uint8Array(32).fill(0xab)
  expect(lineOf({ ...ask, action: 'install', key })).not.toContain('abab')
  expect(lineOf({ ...ask, action: 'look', key })).not.toContain('abab')
  expect(lineOf({ ...ask, action: 'use', key: key.subarray(0, 8) })).toContain('abab')
})
