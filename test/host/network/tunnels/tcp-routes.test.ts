// Tests the advice in the log when the packets to a member change to TCP.

import { expect, test } from 'vitest'
import { Address, ipv4, makeConfig } from '../../../../src/core/index.ts'
import { TcpRoutes } from '../../../../src/host/network/tunnels/tcp-routes.ts'
import type { TunnelPeers } from '../../../../src/host/network/tunnels/tunnel-peers.ts'
import { ManualClock } from '../../../../src/testing/manual-clock.ts'
import { loggerInto } from '../../fake-node.ts'

const IPV6 = new Address(Uint8Array.of(0xfd, ...new Array(14).fill(0), 1), 7946)

test.each([
  ['the same family', ipv4(10, 0, 0, 2, 7946), /open the port for UDP/, /IPv6/],
  ['another family', IPV6, /one address is IPv4 and the other IPv6/, /open the port/],
])('the warning about a member of %s names the likely cause', (_, address, right, wrong) => {
  const lines: string[] = []
  const config = makeConfig({ name: 'a', advertise: ipv4(10, 0, 0, 1, 7946) })
  const peers = { at: () => undefined } as unknown as TunnelPeers
  const logger = loggerInto(lines)
  new TcpRoutes({ clock: new ManualClock(), config, logger, peers }).useTcp(address, 'blocked')
  expect(lines).toEqual([expect.stringMatching(right)])
  expect(lines[0]).not.toMatch(wrong)
})
