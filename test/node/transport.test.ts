// Tests the sockets of Node.js with the rules for transports, the choice of ports, and errors for
// ports in use.

import dgram from 'node:dgram'
import { once } from 'node:events'
import net from 'node:net'
import { buffer } from 'node:stream/consumers'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { Address, HearsayError, ipv4 } from '../../src/core/index.ts'
import { realClock, type Transport, type TransportInput } from '../../src/host/index.ts'
import { bindNodeTransport } from '../../src/node/transport.ts'
import { transportContract } from '../host/transport-contract.ts'
import { parseAddress } from './parse-address.ts'

const { now } = realClock()
const open: (() => unknown)[] = []

afterEach(async () => {
  await Promise.all(open.splice(0).map((close) => close()))
})

async function bind(host: string, port?: number, clock = now): Promise<Transport> {
  const transport = await bindNodeTransport({ host, port, now: clock })
  open.push(() => transport.shutdown())
  return transport
}

function reach(transport: Transport, host: string): Address {
  const address = parseAddress(`${host}:${transport.bound.port}`)
  if (address === undefined) throw new Error(`no address: ${host}`)
  return address
}

function first(transport: Transport, kind: TransportInput['kind']): Promise<TransportInput> {
  return new Promise((resolve) => {
    transport.listen((input) => input.kind === kind && resolve(input))
  })
}

async function hasIpv6(): Promise<boolean> {
  return await bindNodeTransport({ host: '::1', port: 0, now }).then(
    async (transport) => {
      await transport.shutdown()
      return true
    },
    () => false,
  )
}

const ipv6 = await hasIpv6()

for (const host of ['127.0.0.1', ...(ipv6 ? ['::1'] : [])]) {
  describe(`the contract of transports on ${host}`, () => {
    const make = async () => {
      const [a, b, gone] = await Promise.all([bind(host, 0), bind(host, 0), bind(host, 0)])
      await gone.shutdown()
      return { a, b, nobody: gone.bound }
    }
    for (const { name, run } of transportContract(make)) test(name, run)
  })
}

test('both protocols share one port when the system chooses it', async () => {
  const transport = await bind('127.0.0.1', 0)
  expect(transport.bound.port).toBeGreaterThan(0)
  const error = await bind('127.0.0.1', transport.bound.port).catch((error: unknown) => error)
  expect(error).toBeInstanceOf(HearsayError)
  expect(error).toMatchObject({ code: 'HEARSAY_BIND_FAILED', reason: 'EADDRINUSE' })
  expect(String(error)).toContain('in use by another process')
})

test('the error names hot reload if an earlier node of this process has asked for the port', async () => {
  const probe = await bind('127.0.0.1', 0)
  const { port } = probe.bound
  await expect(bind('127.0.0.1', port)).rejects.not.toThrow('hot reload')
  await probe.shutdown()
  await bind('127.0.0.1', port)
  await expect(bind('127.0.0.1', port)).rejects.toThrow('hot reload')
})

test('a port in use only by UDP is rejected too, and its TCP socket is closed', async () => {
  // A port that the system offers for UDP may be in use by a TCP connection of another test.
  const probe = await bind('127.0.0.1', 0)
  const { port } = probe.bound
  await probe.shutdown()
  const udp = dgram.createSocket('udp4')
  open.push(() => udp.close())
  await once(udp.bind(port, '127.0.0.1'), 'listening')
  await expect(bind('127.0.0.1', port)).rejects.toMatchObject({ code: 'HEARSAY_BIND_FAILED' })
  const server = net.createServer()
  open.push(() => server.close())
  await once(server.listen(port, '127.0.0.1'), 'listening')
})

test('without a port two nodes of one machine use neighbouring ports from 7946 on', async () => {
  const a = await bind('127.0.0.1')
  const b = await bind('127.0.0.1')
  for (const { bound } of [a, b]) {
    expect(bound.port).toBeGreaterThanOrEqual(7946)
    expect(bound.port).toBeLessThanOrEqual(7965)
  }
  expect(b.bound.port).not.toBe(a.bound.port)
})

test('the error for an address of another machine names it', async () => {
  const error = await bind('192.0.2.1', 0).catch((error: unknown) => error)
  expect(error).toMatchObject({ code: 'HEARSAY_BIND_FAILED' })
  expect(String(error)).toContain('192.0.2.1 is not an address of this machine')
})

test('the name of this machine can be bound', async () => {
  const transport = await bind('localhost', 0)
  expect(['127.0.0.1', '::1']).toContain(transport.bound.host)
})

test.runIf(ipv6)('a dual-stack socket talks to IPv4 in both ways, by plain addresses', async () => {
  const dual = await bind('::', 0)
  const four = await bind('127.0.0.1', 0)
  const atDual = first(dual, 'packet')
  const atFour = first(four, 'packet')
  four.send(reach(dual, '127.0.0.1'), Uint8Array.of(1))
  dual.send(four.bound, Uint8Array.of(2))
  expect(await atDual).toMatchObject({ from: { host: '127.0.0.1' } })
  expect(await atFour).toMatchObject({ from: { host: '127.0.0.1', port: dual.bound.port } })
})

test('a datagram that cannot be sent is reported with its destination', async () => {
  const transport = await bind('127.0.0.1', 0)
  const failed = first(transport, 'sendFailed')
  const to = ipv4(127, 0, 0, 1, 9)
  transport.send(to, new Uint8Array(70_000))
  expect(await failed).toMatchObject({ kind: 'sendFailed', reason: 'EMSGSIZE' })
  transport.send(ipv4(127, 0, 0, 1, 0), new Uint8Array(1))
  expect(transport.counters().packets_send_failed_total).toBe(1)
})

test('at most 32 streams are accepted from one address', async () => {
  const transport = await bind('127.0.0.1', 0)
  const opened: TransportInput[] = []
  transport.listen((input) => opened.push(input))
  const sockets = Array.from({ length: 33 }, () =>
    net.connect(transport.bound.port, '127.0.0.1').on('error', () => {}),
  )
  open.push(() => sockets.map((socket) => socket.destroy()))
  await Promise.race(
    sockets.map((socket) => new Promise((resolve) => socket.once('close', resolve))),
  )
  const { streams_accepted_total, streams_refused_total } = transport.counters()
  expect({ streams_accepted_total, streams_refused_total }).toEqual({
    streams_accepted_total: 32,
    streams_refused_total: 1,
  })
})

test('callers that are slow to read their answers keep no further caller out, and lose no byte', async () => {
  const transport = await bind('127.0.0.1', 0)
  const answer = new Uint8Array(20_000)
  transport.listen((input) => {
    if (input.kind !== 'received') return
    transport.write(input.stream, answer)
    transport.close(input.stream)
  })
  const sockets: net.Socket[] = []
  open.push(() => sockets.map((socket) => socket.destroy()))
  while (sockets.length < 40) {
    const socket = net.connect({
      port: transport.bound.port,
      host: '127.0.0.1',
      allowHalfOpen: true,
    })
    sockets.push(socket)
    socket.write('request')
    await once(socket, 'readable')
  }
  const answers = await Promise.all(sockets.map((socket) => buffer(socket)))
  expect(answers.map(({ length }) => length)).toEqual(Array(40).fill(answer.length))
})

test('many datagrams are handled in batches of at most 256, with timers in between', async () => {
  // With the real clock, a slow machine would see no burst.
  const target = await bind('127.0.0.1', 0, () => 0)
  const source = await bind('127.0.0.1', 0)
  let inTurn = 0
  let most = 0
  let turns = 0
  const sawAll = new Promise<void>((resolve) => {
    const turn = () => {
      most = Math.max(most, inTurn)
      inTurn = 0
      if (++turns > 200) resolve()
      else setImmediate(turn)
    }
    setImmediate(turn)
  })
  target.listen(() => void inTurn++)
  for (let i = 0; i < 3000; i++) source.send(target.bound, new Uint8Array(100))
  await sawAll
  expect(most).toBeLessThanOrEqual(256)
  expect(most).toBeGreaterThan(0)
})

test.runIf(ipv6)('without an address both families are taken, on one port', async () => {
  const transport = await bindNodeTransport({ port: 0, now })
  open.push(() => transport.shutdown())
  expect(transport.families).toEqual({ ipv4: true, ipv6: true })
  const got: string[] = []
  const both = new Promise<void>((resolve) => {
    transport.listen((input) => {
      if (input.kind === 'packet' && got.push(input.from.host) === 2) resolve()
    })
  })
  for (const host of ['127.0.0.1', '::1']) {
    const other = await bind(host, 0)
    const at = host === '::1' ? '[::1]' : host
    other.send(reach(transport, at), Uint8Array.of(1))
  }
  await both
  expect(got.toSorted()).toEqual(['127.0.0.1', '::1'])
})

test('a packet to an address family that is not bound is reported as failed', async () => {
  const transport = await bind('127.0.0.1', 0)
  const failed = first(transport, 'sendFailed')
  const to = new Address(Uint8Array.of(0xfd, ...new Array(14).fill(0), 1), 7946)
  transport.send(to, Uint8Array.of(1))
  expect(await failed).toEqual({ kind: 'sendFailed', to, reason: 'EAFNOSUPPORT' })
})

test('port 0 finds a port although each one that the system chooses is reserved for UDP', async () => {
  const listen = vi.spyOn(net.Server.prototype, 'listen')
  const bindReally = dgram.Socket.prototype.bind
  vi.spyOn(dgram.Socket.prototype, 'bind').mockImplementation(function (
    this: dgram.Socket,
    ...words
  ) {
    if (listen.mock.lastCall?.[0].port !== 0) return bindReally.apply(this, words)
    this.emit('error', Object.assign(new Error('reserved'), { code: 'EADDRINUSE' }))
    return this
  })
  open.push(() => vi.restoreAllMocks())
  expect((await bind('127.0.0.1', 0)).bound.port).toBeGreaterThanOrEqual(49_152)
})
