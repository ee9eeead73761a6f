// Tests recordings: inputs are unchanged after writing and reading, and the size is limited.

import { expect, test } from 'vitest'
import { type Command, type Input, ipv4 } from '../../src/core/index.ts'
import { parseRecorded, Recorder, recordedLine } from '../../src/host/recorder.ts'
import { isFreed } from '../v8.ts'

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
  const back = parseRecorded(recordedLine({ now: 1.5, input }))
  expect(back).toEqual({ now: 1.5, input })
})

test('an address is still an address after reading', () => {
  const { input } = parseRecorded(
    recordedLine({ now: 1, input: { kind: 'sendFailed', to: here, reason: '' } }),
  )
  expect(input.kind === 'sendFailed' && input.to.equals(here)).toBe(true)
})

test('the oldest entries are deleted first, by number and by bytes', () => {
  const few = new Recorder({ inputsMax: 3 })
  for (let now = 1; now <= 10; now++) few.record(now, { kind: 'tick' })
  expect(few.recorded().map(({ now }) => now)).toEqual([8, 9, 10])
  expect(few.dropped).toBe(7)
  const small = new Recorder({ bytesMax: 10 })
  for (let now = 1; now <= 4; now++)
    small.record(now, { kind: 'packet', from: here, bytes: new Uint8Array(4) })
  expect([...small.lines()]).toHaveLength(2)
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

test('an input beyond the limit of bytes is freed at once', async () => {
  const recorder = new Recorder({ bytesMax: 10 })
  const record = (bytes = new Uint8Array(4)) => {
    recorder.record(1, { kind: 'packet', from: here, bytes })
    return new WeakRef(bytes)
  }
  const [first] = [record(), record(), record()]
  expect([await isFreed(first), recorder.dropped]).toEqual([true, 1])
})

const value = new Uint8Array(4)

test.each<Command>([
  { kind: 'gossip', payload: value },
  { kind: 'state-set', key: 'k', value },
  { kind: 'state-put', map: 'm', key: 'k', op: { lattice: 'register', kind: 'set', value } },
])('the bytes of the command $kind count for the limit', (command) => {
  const recorder = new Recorder({ bytesMax: 10 })
  for (let id = 1; id <= 3; id++) recorder.record(1, { kind: 'command', id, command })
  expect(recorder.dropped).toBe(1)
})
