// The event loop of a virtual process whose work takes CPU time. It runs one callback at a time, and then
// waits until the quota has covered that callback's inputs and outputs.
//
// An iteration has the phases of libuv: timers, sockets, immediates. As in Node.js, it reads at most
// 32 datagrams and accepts one connection. So a process that is behind has queues, and its timers overtake them.

import type { Tallies } from './application.ts'
import { COSTS } from './costs.ts'
import type { TransportInput, VirtualProcess } from './processes.ts'
import type { Quota } from './quota.ts'

type Callback = () => void

const DATAGRAMS_PER_ITERATION = 32
/** The socket drops further datagrams. */
const WAITING_DATAGRAMS_MAX = 4096
/** Each callback gets a virtual moment of its own, so that its promises continue before the next. */
const CALLBACK_MS = 0.002

export class MeteredLoop {
  readonly quota: Quota
  readonly #process: VirtualProcess
  readonly #tallies: Tallies
  readonly #timers: Callback[] = []
  readonly #datagrams: Callback[] = []
  readonly #connections: Callback[] = []
  readonly #reads: Callback[] = []
  readonly #immediates: Callback[] = []
  /** The inputs of connections that the process has not accepted yet. */
  readonly #heldByStream = new Map<number, Callback[]>()
  /** One read takes all bytes that wait. The network splits writes, so only arrivals cost CPU time. */
  readonly #unreadByStream = new Map<number, { pieces: Uint8Array[]; arrivals: Set<number> }>()
  #running: Iterator<Callback> | undefined
  #owedMs = 0

  constructor(process: VirtualProcess, quota: Quota, tallies: Tallies) {
    this.#process = process
    this.quota = quota
    this.#tallies = tallies
    this.#takeClock()
    this.#takeTransport()
  }

  /** Runs a call of the application, which arrives as an HTTP request would. */
  call(run: Callback): void {
    this.#put(this.#reads, run, COSTS.calls)
  }

  #takeClock(): void {
    const { clock } = this.#process
    const { alarm } = clock
    clock.soon = (run) => this.#put(this.#immediates, run)
    clock.alarm = (ring) => {
      let changes = 0
      const plain = alarm(() => {
        const rung = changes
        this.#put(this.#timers, () => rung === changes && ring())
      })
      const set = (atMs: number) => {
        changes++
        plain.set(atMs)
      }
      return { set, clear: () => set(Number.POSITIVE_INFINITY) }
    }
  }

  #takeTransport(): void {
    const { agenda, transport } = this.#process
    const metered =
      <To, Value>(name: keyof typeof COSTS, output: (to: To, value: Value) => void) =>
      (to: To, value: Value) => {
        const tally = this.#tallies.at(agenda.nowMs)
        tally[name]++
        if (value instanceof Uint8Array) tally.bytes += value.length
        this.#owedMs += COSTS[name] / 2
        output.call(transport, to, value)
      }
    transport.send = metered('packets', transport.send)
    transport.write = metered('writes', transport.write)
    transport.open = metered('dials', transport.open)
    const receive = transport.receive.bind(transport)
    transport.receive = (input) => this.#arrive(input, receive)
  }

  #arrive(input: TransportInput, receive: (input: TransportInput) => void): void {
    const read = () => receive(input)
    if (!('stream' in input)) {
      if (this.#datagrams.length < WAITING_DATAGRAMS_MAX)
        this.#put(this.#datagrams, read, COSTS.packets / 2)
      return
    }
    const { kind, stream } = input
    if (kind === 'opened' && stream % 2 === 0) {
      const held: Callback[] = []
      this.#heldByStream.set(stream, held)
      const accept = () => {
        this.#heldByStream.delete(stream)
        this.#reads.push(...held)
        read()
      }
      return this.#put(this.#connections, accept, COSTS.dials / 2)
    }
    const queue = this.#heldByStream.get(stream) ?? this.#reads
    if (kind !== 'received') return this.#put(queue, read)
    const unread = this.#unreadByStream.get(stream) ?? { pieces: [], arrivals: new Set() }
    this.#unreadByStream.set(stream, unread)
    unread.arrivals.add(this.#process.agenda.nowMs)
    if (unread.pieces.push(input.bytes) > 1) return
    this.#put(queue, () => {
      this.#unreadByStream.delete(stream)
      this.#owedMs += (unread.arrivals.size * COSTS.writes) / 2
      receive({ kind, stream, bytes: new Uint8Array(Buffer.concat(unread.pieces)) })
    })
  }

  #put(queue: Callback[], run: Callback, costMs = 0): void {
    queue.push(() => {
      this.#owedMs += costMs
      run()
    })
    if (this.#running !== undefined) return
    this.#running = this.#iterations()
    this.#process.agenda.at(this.#process.agenda.nowMs, this.#step)
  }

  *#iterations(): Generator<Callback> {
    const queues = [this.#timers, this.#datagrams, this.#connections, this.#reads, this.#immediates]
    while (queues.some(({ length }) => length > 0)) {
      yield* this.#timers.splice(0)
      yield* this.#datagrams
        .splice(0, DATAGRAMS_PER_ITERATION)
        .concat(this.#connections.splice(0, 1), this.#reads.splice(0))
      yield* this.#immediates.splice(0)
    }
  }

  readonly #step = (): void => {
    const { agenda, loop } = this.#process
    // The promises of the last callback may have sent something.
    if (this.#owedMs === 0) {
      const next = this.#running?.next()
      if (next?.done !== false) {
        this.#running = undefined
        return
      }
      loop.enqueue('sockets', next.value)
    }
    const cpuMs = this.#owedMs + CALLBACK_MS
    this.#owedMs = 0
    this.#tallies.at(agenda.nowMs).cpuMs += cpuMs
    agenda.at(this.quota.spend(agenda.nowMs + cpuMs, cpuMs), this.#step)
  }
}
