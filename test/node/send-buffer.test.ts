// The send buffer of a UDP socket while neighbours are lost, against a model of Linux in virtual time.

import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { SendBuffer } from '../../src/node/send-buffer.ts'

/** The usual net.core.wmem_default and wmem_max. */
const STOCK_BYTES = 212_992
const CHARGE_BYTES = 1280
const ARP_MS = 3000
const LOST = Array.from({ length: 8 }, (_, at) => `lost-${at}`)

const now = () => vi.getMockedSystemTime()?.getTime() ?? 0

/** Holds datagrams for lost hosts for 3 s. A full socket wakes when half of its buffer is free. */
class LinuxSocket {
  readonly buffer: SendBuffer
  readonly delaysMs: number[] = []
  readonly #queue: { readonly host: string; readonly atMs: number }[] = []
  #sizeBytes = STOCK_BYTES
  #heldBytes = 0

  constructor() {
    this.buffer = new SendBuffer(this, now)
  }

  getSendBufferSize = () => this.#sizeBytes
  getSendQueueCount = () => this.#queue.length

  setSendBufferSize(bytes: number): void {
    this.#sizeBytes = 2 * Math.min(bytes, STOCK_BYTES)
    this.#wake()
  }

  send(host: string): void {
    if (!this.buffer.admits(host)) return
    if (this.#queue.push({ host, atMs: now() }) === 1) this.#flush()
    this.buffer.watch()
  }

  #wake(): void {
    if (this.#heldBytes < this.#sizeBytes / 2) this.#flush()
  }

  #flush(): void {
    while (this.#heldBytes < this.#sizeBytes) {
      const next = this.#queue.shift()
      if (next === undefined) return
      this.buffer.progressed()
      if (LOST.includes(next.host)) this.#hold()
      else this.delaysMs.push(now() - next.atMs)
    }
  }

  #hold(): void {
    this.#heldBytes += CHARGE_BYTES
    setTimeout(() => {
      this.#heldBytes -= CHARGE_BYTES
      this.#wake()
    }, ARP_MS)
  }
}

/** Sends 25 datagrams a second to each lost host, and to one that answers each second. */
function sendFor(socket: LinuxSocket, seconds: number): void {
  for (let round = 0; round < 25 * seconds; round++) {
    if (round % 25 === 0) socket.buffer.heard('living')
    for (const host of [...LOST, 'living']) socket.send(host)
    vi.advanceTimersByTime(40)
  }
}

const admitted = (buffer: SendBuffer, host: string) =>
  Array.from({ length: 100 }).filter(() => buffer.admits(host)).length

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

test('a living host gets every datagram within 0.3 s while eight neighbours are lost', () => {
  const socket = new LinuxSocket()
  sendFor(socket, 150)
  expect(socket.delaysMs).toHaveLength(25 * 150)
  expect(Math.max(...socket.delaysMs)).toBeLessThan(300)
})

test('after a stall, a silent host gets a few datagrams, and all once it has sent one', () => {
  const socket = new LinuxSocket()
  sendFor(socket, 2)
  expect(admitted(socket.buffer, 'quiet')).toBe(4)
  socket.buffer.heard('quiet')
  expect(admitted(socket.buffer, 'quiet')).toBe(100)
})

test('a minute after the stall, silent hosts get every datagram again', () => {
  const socket = new LinuxSocket()
  sendFor(socket, 2)
  vi.advanceTimersByTime(60_000)
  expect(admitted(socket.buffer, 'quiet')).toBe(100)
})

test('a socket that is slow but moves drops nothing', () => {
  const socket = {
    getSendBufferSize: () => STOCK_BYTES,
    setSendBufferSize: () => {},
    getSendQueueCount: () => 1000,
  }
  const buffer = new SendBuffer(socket, now)
  buffer.watch()
  for (let step = 0; step < 100; step++) {
    vi.advanceTimersByTime(90)
    buffer.progressed()
  }
  expect(admitted(buffer, 'quiet')).toBe(100)
})
