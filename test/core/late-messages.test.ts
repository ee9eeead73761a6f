// Verdicts and answers that arrive late, or never.

import { expect, test } from 'vitest'
import { aliveOf, peerAddress, Rig } from './rig.ts'

/** A core that knows n2 to n4, which run hearsay. */
function withPeers(): Rig {
  const rig = new Rig()
  const meta = rig.core.memberView('me')?.meta ?? new Uint8Array(0)
  for (const n of [2, 3, 4]) rig.packet(peerAddress(2), aliveOf(`n${n}`, peerAddress(n), { meta }))
  return rig
}

/** Answers each ping after `rttMs`. */
function answerPings(rig: Rig, rttMs: number, forMs: number): void {
  const untilMs = rig.now + forMs
  while (rig.now < untilMs) {
    for (const { message } of rig.sent(rig.run(10))) {
      if (message.kind !== 'ping') continue
      rig.run(rttMs)
      const ack = { kind: 'ack', seqNo: message.seqNo, payload: new Uint8Array(0) } as const
      rig.packet(peerAddress(Number(message.node.slice(1))), ack)
    }
  }
}

test('a verdict of an earlier process of our name only begins a suspicion', () => {
  const rig = withPeers()
  rig.packet(peerAddress(3), { kind: 'dead', incarnation: 1, node: 'n2', from: 'me' })
  expect(rig.core.memberView('n2')?.status).toBe('suspect')
})

test('a distant member has time to answer the report of its crash', () => {
  const rig = withPeers()
  answerPings(rig, 120, 5000)
  const report = { kind: 'dead', incarnation: 1, node: 'n2', from: 'n3', witness: 'n4' } as const
  rig.packet(peerAddress(3), report)
  rig.run(150)
  expect(rig.core.memberView('n2')?.status).toBe('alive')
  rig.run(150)
  expect(rig.core.memberView('n2')?.status).toBe('dead')
})

test('a node that has left opens no stream for an unanswered comparison', () => {
  const rig = withPeers()
  rig.run(200)
  rig.command({ kind: 'leave', timeoutMs: 5000 })
  rig.run(1000)
  expect(rig.count('push_pulls_dialled_total')).toBe(0)
})

test('verdicts from the other side of a partition leave a member time to refute', () => {
  const rig = withPeers()
  for (const n of [3, 4])
    rig.packet(peerAddress(n), { kind: 'dead', incarnation: 1, node: 'n2', from: `n${n}` })
  expect(rig.core.memberView('n2')?.status).toBe('suspect')
  rig.run(2100)
  expect(rig.core.memberView('n2')?.status).toBe('dead')
})
