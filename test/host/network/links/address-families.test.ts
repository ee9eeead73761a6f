// The error of a call to an unreachable member names the likely cause.

import { expect, onTestFinished, test, vi } from 'vitest'
import { Address, ipv4 } from '../../../../src/core/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'
import { Machines } from '../../../../src/testing/sim-cluster/machines.ts'

const IPV6 = new Address(Uint8Array.of(0xfd, ...new Array(14).fill(0), 1), 7946)

test.each([
  ['the same family', ipv4(10, 9, 9, 9, 7946), /check the firewall/, /IPv6/],
  ['another family', IPV6, /one address is IPv4 and the other IPv6/, /firewall/],
])('a failed call to a member of %s names the cure', async (_, address, right, wrong) => {
  const addresses = vi.spyOn(Machines.prototype, 'nextAddress').mockReturnValueOnce(address)
  onTestFinished(() => addresses.mockRestore())
  await using cluster = await simCluster({ nodes: 3, seed: 1 })
  cluster.node('n1').onRequest('price', () => 1)
  await cluster.run(5000)
  cluster.block('tcp', ['n1'])
  const call = cluster.node('n2').request('n1', 'price', '', { timeoutMs: 60_000 })
  const error = await cluster.complete(call.catch((thrown) => thrown))
  expect(error).toMatchObject({ code: 'HEARSAY_NOT_TAKEN', reason: 'unreachable' })
  expect(error.message).toMatch(right)
  expect(error.message).not.toMatch(wrong)
})
