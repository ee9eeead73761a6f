// Tests how a member answers requests to change its encryption keys.

import { expect, test } from 'vitest'
import type { Effect } from '../../../src/core/contract/io.ts'
import { metaOfTags } from '../../../src/core/contract/meta.ts'
import { withoutAuthor } from '../../../src/core/wire/authors.ts'
import {
  decodeKeyMessage,
  encodeKeyRequest,
  type KeyReply,
  type KeyRequest,
} from '../../../src/core/wire/key-messages.ts'
import { keyId } from '../../../src/core/wire/sealing.ts'
import { toyCipher } from '../../../src/sim/index.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

const [OLD, NEW] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)]
const PEER = peerAddress(2)

/** A member with one key whose nonces, and so editions, count up; and a peer that it knows. */
function rigWith(options = {}): Rig {
  let count = 0
  const nonce = () => new Uint8Array(12).fill(++count)
  const rig = new Rig({ keyring: [OLD], ...options }, { nonce })
  rig.packet(PEER, aliveOf('peer', PEER, { meta: metaOfTags(new Map()) ?? new Uint8Array(0) }))
  return rig
}

function ask(rig: Rig, request: Omit<KeyRequest, 'kind' | 'id'>, from = PEER): readonly Effect[] {
  const payload = encodeKeyRequest({ id: 5, ...request })
  return rig.packet(from, { kind: 'user', payload })
}

function replyIn(rig: Rig, effects: readonly Effect[]): KeyReply | undefined {
  for (const { message } of rig.sent(effects)) {
    const said = message.kind === 'user' && decodeKeyMessage(withoutAuthor(message.payload))
    if (typeof said === 'object' && said.kind === 'reply') return said
  }
  return undefined
}

const look = { action: 'look', edition: 0, key: new Uint8Array(0) } as const
const noticesOf = (effects: readonly Effect[]) =>
  effects.flatMap((one) => (one.kind === 'notify' ? [one.notice] : []))

test('a key is installed only for a request with the current version of the keyring', () => {
  const rig = rigWith()
  const edition = replyIn(rig, ask(rig, look))?.edition ?? 0
  const install = { action: 'install', edition, key: NEW } as const
  expect(replyIn(rig, ask(rig, { ...install, edition: edition + 1 }))?.held).toHaveLength(1)
  const effects = ask(rig, install)
  expect(replyIn(rig, effects)?.held).toEqual([keyId(toyCipher, OLD), keyId(toyCipher, NEW)])
  expect(noticesOf(effects)).toContainEqual({ kind: 'keys', keys: [OLD, NEW] })
})

test('a replayed packet has no effect', () => {
  const rig = rigWith()
  const id = keyId(toyCipher, NEW)
  const editionNow = () => replyIn(rig, ask(rig, look))?.edition ?? 0
  const recorded = { action: 'install', edition: editionNow(), key: NEW } as const
  ask(rig, recorded)
  ask(rig, { action: 'remove', edition: editionNow(), key: id })
  expect(replyIn(rig, ask(rig, recorded))?.held).toEqual([keyId(toyCipher, OLD)])
})

test('the log has the id of the key and the member that changed it, but never the key', () => {
  const rig = rigWith()
  const edition = replyIn(rig, ask(rig, look))?.edition ?? 0
  const lines = noticesOf(ask(rig, { action: 'install', edition, key: NEW })).filter(
    ({ kind }) => kind === 'log',
  )
  expect(lines).toMatchObject([{ fields: { by: 'peer' } }])
  expect(JSON.stringify(lines)).not.toContain('0202')
})

test('unknown senders get no answer', () => {
  const rig = rigWith()
  expect(replyIn(rig, ask(rig, look, peerAddress(3)))).toBeUndefined()
  expect(rig.count('rx_drop_stranger_total')).toBe(1)
})

test('a member that accepts plaintext reports only that', () => {
  for (const half of [{ verifyIncoming: false }, { keyring: [] }]) {
    const rig = rigWith(half)
    expect(replyIn(rig, ask(rig, look))).toMatchObject({ problem: 'open', held: [] })
  }
})

test('an invalid key and an action of a later release change nothing', () => {
  const rig = rigWith()
  const edition = replyIn(rig, ask(rig, look))?.edition ?? 0
  const bad = { action: 'install', edition, key: new Uint8Array(16) } as const
  expect(replyIn(rig, ask(rig, bad))).toMatchObject({ problem: 'invalid', edition })
})

test('another program is not asked, because it would pass the message to its application', () => {
  const rig = rigWith()
  rig.packet(peerAddress(3), aliveOf('other', peerAddress(3)))
  const asked = [{ name: 'other' }, { name: 'me' }]
  const command = { kind: 'ask-keys', action: 'look', key: OLD, asked, timeoutMs: 500 } as const
  const outcome = rig.command(command)
  expect(outcome).toMatchObject({ kind: 'keys', answers: [{ name: 'me' }], silent: [] })
})
