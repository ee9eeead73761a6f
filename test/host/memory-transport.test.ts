// Tests the transport within one process with the rules for transports, and its cut links.

import { describe, expect, test } from 'vitest'
import { type Address, ipv4 } from '../../src/core/index.ts'
import type { TransportInput } from '../../src/host/base/transport.ts'
import { MemoryNetwork } from './memory-transport.ts'
import { transportContract } from './transport-contract.ts'

const at = (port: number) => ipv4(127, 0, 0, 1, port)

describe('the contract of transports', () => {
  const make = async () => {
    const network = new MemoryNetwork()
    return { a: network.bind(at(1)), b: network.bind(at(2)), nobody: at(3) }
  }
  for (const { name, run } of transportContract(make)) test(name, run)
})

test('a cut link loses packets in one direction and refuses connections', () => {
  const rounds: (() => void)[] = []
  const network = new MemoryNetwork({ later: (run) => rounds.push(run) })
  const heard: { readonly by: number; readonly input: TransportInput }[] = []
  const listening = (address: Address) => {
    const transport = network.bind(address)
    transport.listen((input) => heard.push({ by: address.port, input }))
    return transport
  }
  const a = listening(at(1))
  const b = listening(at(2))
  network.cut((from) => from.equals(at(1)))
  a.send(b.bound, Uint8Array.of(1))
  a.open(1, b.bound)
  b.send(a.bound, Uint8Array.of(2))
  for (const round of rounds) round()
  expect(heard.map(({ by, input }) => [by, input.kind])).toEqual([
    [1, 'closed'],
    [1, 'packet'],
  ])
})
