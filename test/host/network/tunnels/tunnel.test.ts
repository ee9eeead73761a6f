// One tunnel, with its bytes carried by the test.

import { expect, test } from 'vitest'
import { ipv4, makeConfig, wireSettings } from '../../../../src/core/index.ts'
import { decodeTunnelHello, encodeTunnelHello } from '../../../../src/core/wire/tunnel-hello.ts'
import type { Transport } from '../../../../src/host/base/transport.ts'
import { Tunnel } from '../../../../src/host/network/tunnels/tunnel.ts'
import { NodeCipher, nonceSource } from '../../../../src/node/cipher.ts'
import { ManualClock } from '../../../../src/testing/manual-clock.ts'

const from = ipv4(10, 0, 0, 1, 7946)
const config = makeConfig({ name: 'a', advertise: from, keyring: [new Uint8Array(16).fill(1)] })

function side(nonce?: Uint8Array) {
  const written: number[] = []
  const packets: Uint8Array[] = []
  const transport: Partial<Transport> = { write: (_, bytes) => written.push(...bytes), close() {} }
  const parts: ConstructorParameters<typeof Tunnel>[0] = {
    clock: new ManualClock(),
    transport: transport as Transport,
    wire: wireSettings(config, new NodeCipher(), nonceSource()),
    isTcpOnly: () => false,
    hasBacklog: () => false,
    onOpen() {},
    onClose() {},
    onMessage: (_, { kind, body }) => kind === 'packet' && packets.push(body),
  }
  const tunnel = new Tunnel(parts, 1, from, nonce)
  if (nonce === undefined) tunnel.state = 'greeting'
  else tunnel.answerHello()
  return { tunnel, written, packets }
}

test('a packet arrives byte by byte, but not on another connection that repeats these bytes', () => {
  const dialler = side()
  const [first, second] = [side(dialler.tunnel.nonce), side(dialler.tunnel.nonce)]
  dialler.tunnel.sendPacket(Uint8Array.of(1, 2, 3))
  for (const byte of first.written) dialler.tunnel.received(Uint8Array.of(byte))
  for (const byte of dialler.written)
    for (const { tunnel } of [first, second]) tunnel.received(Uint8Array.of(byte))
  expect([first.packets, first.tunnel.state]).toEqual([[Uint8Array.of(1, 2, 3)], 'open'])
  expect([second.packets, second.tunnel.state]).toEqual([[], 'closed'])
})

test.each([0, 11, 13, 40])('a hello with a nonce of %i bytes is dropped', (length) => {
  const hello = encodeTunnelHello({ from, nonce: new Uint8Array(length).fill(1) })
  expect(decodeTunnelHello(hello)).toBe('msgpack')
})

test.each([
  ['the present code has ended', () => Promise.resolve()],
  ['another message follows', (tunnel: Tunnel) => tunnel.ping()],
  ['the tunnel closes', (tunnel: Tunnel) => tunnel.close()],
])('full packets leave in order, in one frame, when %s', async (_, act) => {
  const dialler = side()
  const other = side(dialler.tunnel.nonce)
  dialler.tunnel.received(Uint8Array.from(other.written))
  other.tunnel.received(Uint8Array.from(dialler.written.splice(0)))
  const packets = Array.from({ length: 10 }, (_, at) => new Uint8Array(1000).fill(at))
  for (const packet of packets) dialler.tunnel.sendPacket(packet)
  const acting = act(dialler.tunnel)
  if (acting !== undefined) await acting
  other.tunnel.received(Uint8Array.from(dialler.written))
  expect(other.packets).toEqual(packets)
  // Each packet has a head of 9 bytes, and each encrypted frame takes over 30 more.
  expect(dialler.written.length).toBeLessThan(10 * 1009 + 60)
})
