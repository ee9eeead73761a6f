// Tests the virtual transport with the rules for transports, and that a frozen process does
// nothing.

import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { ipv4, Random } from '../../src/core/index.ts'
import { Agenda, Network } from '../../src/sim/index.ts'
import { EPOCH_MS, VirtualProcess } from '../../src/testing/sim-cluster/virtual-process.ts'
import { transportContract } from '../host/transport-contract.ts'

const at = (last: number) => ipv4(10, 0, 0, last, 7946)

/** Two processes on their own network. */
function makePair() {
  const agenda = new Agenda()
  const network = new Network(agenda, new Random(1))
  const processAt = (last: number) => new VirtualProcess({ network, address: at(last), seed: last })
  return { agenda, network, a: processAt(1), b: processAt(2) }
}

describe('the contract of transports', () => {
  let agenda = new Agenda()
  let isOver = false
  // Time passes by itself here: one virtual second for each turn of the event loop.
  const pump = () => {
    agenda.runUntil(agenda.nowMs + 1000)
    if (!isOver) setImmediate(pump)
  }
  beforeEach(() => {
    isOver = false
    setImmediate(pump)
  })
  afterEach(() => {
    isOver = true
  })
  const make = async () => {
    const pair = makePair()
    agenda = pair.agenda
    // A machine that runs, without a listener.
    pair.network.attach(at(3), { receive: () => {} })
    pair.network.detach(at(3), 'refuses')
    return { a: pair.a.transport, b: pair.b.transport, nobody: at(3) }
  }
  for (const { name, run } of transportContract(make)) test(name, run)
})

test('a resumed process runs late timers first, then reads sockets, then runs callbacks', () => {
  const { agenda, a, b } = makePair()
  const log: string[] = []
  a.transport.listen(({ kind }) => log.push(kind))
  b.transport.listen(() => {})
  a.clock.alarm(() => log.push(`alarm at ${a.clock.now() - EPOCH_MS}`)).set(EPOCH_MS + 500)
  a.loop.freeze()
  b.transport.send(a.transport.bound, Uint8Array.of(1))
  a.clock.soon(() => log.push('turn'))
  agenda.runUntil(2000)
  expect([a.loop.isFrozen, log]).toEqual([true, []])
  a.loop.thaw()
  expect(log).toEqual(['alarm at 2000', 'packet', 'turn'])
})

test('a timer runs once, at the latest time set, and not if it was cleared', () => {
  const { agenda, a } = makePair()
  const rings: number[] = []
  const alarm = a.clock.alarm(() => rings.push(agenda.nowMs))
  alarm.set(EPOCH_MS + 100)
  alarm.set(EPOCH_MS + 300)
  agenda.runUntil(1000)
  alarm.set(EPOCH_MS + 1500)
  alarm.clear()
  alarm.set(Number.POSITIVE_INFINITY)
  agenda.runUntil(5000)
  expect(rings).toEqual([300])
})

test('a killed process runs no more callbacks', () => {
  const { agenda, a, b } = makePair()
  const log: string[] = []
  a.transport.listen(() => log.push('packet'))
  b.transport.listen(() => {})
  a.clock.alarm(() => log.push('alarm')).set(EPOCH_MS + 10)
  a.clock.soon(() => log.push('turn'))
  b.transport.send(a.transport.bound, Uint8Array.of(1))
  a.loop.kill()
  agenda.runUntil(1000)
  expect(log).toEqual([])
})

test('a busy process serves timers, 32 datagrams and immediates once a turn', () => {
  const { agenda, a, b } = makePair()
  const counts: Record<string, number> = {}
  const note = (what: string) => {
    const key = `${what} at ${Math.round(agenda.nowMs)}`
    counts[key] = (counts[key] ?? 0) + 1
  }
  a.transport.listen(({ kind }) => note(kind))
  b.transport.listen(() => {})
  a.loop.setTurn(100)
  a.clock.alarm(() => note('alarm')).set(EPOCH_MS + 110)
  a.clock.soon(() => a.clock.soon(() => note('second immediate')))
  for (let sent = 0; sent < 40; sent++) b.transport.send(a.transport.bound, Uint8Array.of(1))
  agenda.runUntil(1000)
  expect(counts).toEqual({
    'packet at 100': 32,
    'packet at 200': 8,
    'alarm at 200': 1,
    'second immediate at 200': 1,
  })
})
