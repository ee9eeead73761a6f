// Tests that the node counts the use of an encryption key, and warns before its limit.

import { expect, test } from 'vitest'
import { Random } from '../../src/core/base/random.ts'
import { makeConfig } from '../../src/core/contract/config.ts'
import { assemble } from '../../src/core/kernel/assemble.ts'
import { keyUse, warnOfKeyUse } from '../../src/core/kernel/key-use.ts'
import { toyCipher } from '../../src/sim/index.ts'
import { ME, Rig } from './rig.ts'

const [OLD, NEW] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)]

function partsWith(keyring: readonly Uint8Array[]) {
  const given = { random: new Random(1), cipher: toyCipher, nonce: () => new Uint8Array(12) }
  return assemble(makeConfig({ name: 'me', advertise: ME, keyring }), given)
}

test('above half of 2³² messages the log has one warning with a hint per day', () => {
  const parts = partsWith([OLD, NEW])
  const { keyring } = parts.wire
  keyring?.countSealed(2 ** 31 - 1)
  warnOfKeyUse(parts)
  expect(parts.effects).toEqual([])
  keyring?.countSealed()
  for (const hours of [0, 1, 23, 25]) {
    parts.now = hours * 3_600_000
    warnOfKeyUse(parts)
  }
  expect(parts.effects).toHaveLength(2)
  expect(JSON.stringify(parts.effects[0])).toContain('50 % of the messages')
  expect(JSON.stringify(parts.effects[0])).toContain('hearsay keys rotate')
})

test('a new key starts at 0, and an old one continues with its count', () => {
  const parts = partsWith([OLD, NEW])
  const { keyring } = parts.wire
  keyring?.countSealed(5)
  keyring?.use(NEW)
  expect(keyUse(parts).sealed_messages).toBe(0)
  keyring?.use(OLD)
  expect(keyUse(parts).sealed_messages).toBe(5)
})

test('every encrypted packet and stream is counted, and none without a key', () => {
  const rig = new Rig({ keyring: [OLD] })
  const sent = rig.run(5000).filter(({ kind }) => kind === 'send')
  expect(rig.count('sealed_messages')).toBe(sent.length)
  rig.command({ kind: 'ping', name: 'me', timeoutMs: 100 })
  expect(rig.count('sealed_messages')).toBe(sent.length + 1)
  expect(new Rig().count('sealed_messages')).toBe(0)
})
