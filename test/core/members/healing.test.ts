// Tests how a member searches failed ones: first with a ping that has the name, then with a
// push/pull to one that answers.

import { expect, test } from 'vitest'
import type { Effect } from '../../../src/core/contract/io.ts'
import { encodeMessage } from '../../../src/core/wire/messages.ts'
import { aliveOf, noticesOf, peerAddress, Rig, rowOf } from '../rig.ts'

const TELLER = peerAddress(2)
const ROUND = 33_000

/** A rig that has lost members `lost-3`, `lost-4`… at the addresses of these numbers. */
function rigWithout(count: number): Rig {
  const rig = new Rig({ probeIntervalMs: 0, pushPullIntervalMs: 0, healIntervalMs: 30_000 })
  rig.packet(TELLER, aliveOf('teller', TELLER))
  for (let n = 3; n < 3 + count; n++) {
    rig.packet(TELLER, aliveOf(`lost-${n}`, peerAddress(n)))
    rig.packet(TELLER, { kind: 'dead', incarnation: 1, node: `lost-${n}`, from: 'teller' })
  }
  return rig
}

function pings(rig: Rig, effects: readonly Effect[]) {
  return rig
    .sent(effects)
    .flatMap(({ to, message }) => (message.kind === 'ping' ? [{ to, ...message }] : []))
}

function dialled(effects: readonly Effect[]): readonly string[] {
  return effects.flatMap((one) => (one.kind === 'open' ? [String(one.to)] : []))
}

/** Runs until the round of pings has gone out; answers them. */
function nextRound(rig: Rig): ReturnType<typeof pings> {
  for (let ms = 0; ms < ROUND; ms += 100) {
    const sent = pings(rig, rig.run(100))
    if (sent.length > 0) return sent
  }
  throw new Error('no ping in a whole round')
}

function answer(rig: Rig, { to, seqNo }: { readonly to: string; readonly seqNo: number }) {
  const n = Number(to.split(':')[0]?.split('.').at(-1))
  return rig.packet(peerAddress(n), { kind: 'ack', seqNo, payload: new Uint8Array(0) })
}

test('a failed member is pinged by its name, and joined after it has answered', () => {
  const rig = rigWithout(1)
  const [ping] = nextRound(rig)
  expect(ping).toMatchObject({ to: String(peerAddress(3)), node: 'lost-3' })
  expect(ping && dialled(answer(rig, ping))).toEqual([String(peerAddress(3))])
})

test('seeds are looked up in each round although all are members, and a new one is dialled', () => {
  const rig = rigWithout(0)
  const resolveTo = (...addresses: (typeof TELLER)[]) => {
    const seeds = addresses.map((address) => ({ address, seed: 'name' }))
    return dialled(rig.step({ kind: 'command', id: 1, command: { kind: 'seeds', seeds } }))
  }
  for (const _ of [1, 2, 3]) {
    expect(resolveTo(TELLER)).toEqual([])
    expect(noticesOf(rig.run(ROUND))).toContainEqual({ kind: 'seeds-wanted' })
  }
  expect(resolveTo(TELLER, peerAddress(9))).toEqual([String(peerAddress(9))])
})

test('several failed members are pinged at the same time, and three that answer are joined', () => {
  const rig = rigWithout(12)
  const round = nextRound(rig)
  expect(new Set(round.map(({ node }) => node)).size).toBe(12)
  expect(round.flatMap((ping) => dialled(answer(rig, ping)))).toHaveLength(3)
})

test('if no packet is answered, two members are pinged over a stream, without sending a table', () => {
  const rig = rigWithout(12)
  nextRound(rig)
  const opened = rig.run(1000).flatMap((one) => (one.kind === 'open' ? [one] : []))
  expect(opened).toHaveLength(2)
  const written = opened
    .flatMap(({ stream, to }) => rig.step({ kind: 'opened', stream, peer: to }))
    .flatMap((one) => (one.kind === 'write' ? [one.bytes.length] : []))
  // Fourteen members make a table of more than a thousand bytes.
  expect(Math.max(...written)).toBeLessThan(100)
})

test('the log names a failed member that answers pings but refuses connections', () => {
  const rig = rigWithout(1)
  const [ping] = nextRound(rig)
  const [open] = (ping ? answer(rig, ping) : []).filter((one) => one.kind === 'open')
  const stream = open?.kind === 'open' ? open.stream : 0
  const notices = noticesOf(rig.step({ kind: 'closed', stream, reason: 'refused' }))
  expect(notices).toMatchObject([{ kind: 'log', level: 'warn', fields: { name: 'lost-3' } }])
})

test('a late answer to an earlier process run is ignored', () => {
  const rig = rigWithout(1)
  const [ping] = nextRound(rig)
  rig.packet(TELLER, aliveOf('lost-3', peerAddress(3), { incarnation: 2 }))
  expect(ping && dialled(answer(rig, ping))).toEqual([])
})

test('an address that an alive member uses is not searched for a dead one', () => {
  const rig = rigWithout(1)
  rig.packet(TELLER, aliveOf('heir', peerAddress(3)))
  expect(pings(rig, rig.run(2 * ROUND))).toEqual([])
})

test('a member without failed members searches none', () => {
  const rig = rigWithout(0)
  const effects = rig.run(10 * ROUND)
  expect([...pings(rig, effects), ...dialled(effects)]).toEqual([])
  expect(rig.count('heal_tries_total')).toBe(0)
})

test('a member that never answered is pinged twice, one that exchanged tables until it is back', () => {
  const rig = rigWithout(1)
  const targets = [{ address: peerAddress(9), seed: 'friend' }]
  const [open] = rig
    .step({ kind: 'command', id: 1, command: { kind: 'join', targets } })
    .filter((one) => one.kind === 'open')
  if (open === undefined) throw new Error('nobody was dialled')
  const nodes = [rowOf('friend', peerAddress(9))]
  const table = { kind: 'pushPull', join: true, nodes, userState: new Uint8Array(0) } as const
  rig.step({ kind: 'opened', stream: open.stream, peer: open.to })
  rig.step({
    kind: 'received',
    stream: open.stream,
    bytes: rig.packed(encodeMessage(table)),
  })
  rig.packet(TELLER, { kind: 'dead', incarnation: 1, node: 'friend', from: 'teller' })

  const asked = Array.from({ length: 10 }, () => pings(rig, rig.run(ROUND))).flat()
  const timesOf = (name: string) => asked.filter(({ node }) => node === name).length
  expect(timesOf('lost-3')).toBe(2)
  expect(timesOf('friend')).toBeGreaterThan(5)
})
