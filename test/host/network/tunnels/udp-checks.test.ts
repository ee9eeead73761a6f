// The verdicts of a check of UDP, with its answers given by the test.

import { expect, test } from 'vitest'
import { UdpChecks } from '../../../../src/host/network/tunnels/udp-checks.ts'
import { ManualClock } from '../../../../src/testing/index.ts'

const WAIT_MS = 100

/** Answers the pings of a check whose datagrams do not return. Each says whether the member has a backlog. */
function verdictsAfter(pongs: readonly boolean[], hasBroughtPackets: boolean) {
  const clock = new ManualClock()
  const verdicts: string[] = []
  const nonce = new Uint8Array(12)
  const tunnel = { isDialled: true, isUsable: true, hasBroughtPackets, nonce, send() {} } as never
  const checks = new UdpChecks({
    clock,
    transport: { send() {} } as never,
    waitMs: WAIT_MS,
    hasBacklog: () => false,
    isUdpSilent: () => true,
    tunnels: () => [tunnel],
    onVerdict: (_, verdict) => verdicts.push(verdict),
  })
  checks.start(tunnel)
  for (const hasBacklog of pongs) {
    clock.run(WAIT_MS)
    checks.pongReceived(tunnel, hasBacklog)
  }
  return verdicts
}

test('one lost attempt is enough for a node that receives no packets at all', () => {
  expect(verdictsAfter([false], false)).toEqual(['blocked'])
})

test('beside a tunnel that carries the packets, UDP is blocked only after two lost attempts', () => {
  expect(verdictsAfter([false], true)).toEqual([])
  expect(verdictsAfter([false, false], true)).toEqual(['blocked'])
})

test('attempts do not count while the member has a backlog, which ends the round after 2 s', () => {
  expect(verdictsAfter([true, false], false)).toEqual([])
  expect(verdictsAfter(Array(20).fill(true), false)).toEqual(['overrun'])
})
