// Socket.IO's adapter for several servers. Each call is sent to the other servers, and the base class
// carries it out here before the call returns. Socket.IO's `ClusterAdapter` would do that later.

import type { BroadcastOptions, LocalSocket } from 'socket.io-adapter'
// Versions before 2.5 have no `SessionAwareAdapter`, so an import by name would fail.
import * as adapters from 'socket.io-adapter'
import { type Data, optionsOf, type ServerMessage, selectionOf, TYPE } from './messages.ts'
import { OtherServers, type Reply, type Settings } from './other-servers.ts'

export class HearsayAdapter extends adapters.Adapter {
  /** Identifies this server, as in the Redis adapter. */
  readonly uid: string
  readonly #others: OtherServers
  /** With `connectionStateRecovery`: keeps sessions and recent packets. It has no sockets. */
  readonly #sessions: adapters.Adapter | undefined

  constructor(namespace: unknown, settings: Settings) {
    super(namespace)
    this.uid = settings.node.name
    const { server } = this.nsp
    this.#others = new OtherServers(settings, this.nsp, (...words) => this.#receive(...words))
    if (server.opts?.connectionStateRecovery) {
      this.#sessions = new adapters.SessionAwareAdapter(namespace)
    }
  }

  override async serverCount(): Promise<number> {
    return 1 + (await this.#others.count())
  }

  override broadcast(packet: unknown, options: BroadcastOptions): void {
    this.#send(TYPE.broadcast, options, { packet })
    this.#deliver(packet, options)
  }

  override broadcastWithAck(
    packet: unknown,
    options: BroadcastOptions,
    onCount: (clients: number) => void,
    onAck: (value: unknown) => void,
  ): void {
    if (options.flags?.local) {
      // Socket.IO waits for a count from every server, also after a local broadcast.
      void this.#others.count().then((servers) => report(onCount, servers, 0))
    } else {
      this.#askClients({ packet, opts: selectionOf(options) }, onCount, onAck)
    }
    super.broadcastWithAck(packet, options, onCount, onAck)
  }

  override addSockets(options: BroadcastOptions, rooms: readonly string[]): void {
    this.#send(TYPE.join, options, { rooms })
    super.addSockets(options, rooms)
  }

  override delSockets(options: BroadcastOptions, rooms: readonly string[]): void {
    this.#send(TYPE.leave, options, { rooms })
    super.delSockets(options, rooms)
  }

  override disconnectSockets(options: BroadcastOptions, close: boolean): void {
    this.#send(TYPE.disconnect, options, { close })
    super.disconnectSockets(options, close)
  }

  override async fetchSockets(options: BroadcastOptions): Promise<unknown[]> {
    const others = options.flags?.local ? [] : this.#fetch({ opts: selectionOf(options) })
    return (await Promise.all([super.fetchSockets(options), others])).flat()
  }

  /** The rooms of all servers. */
  async allRooms(): Promise<Set<string>> {
    const others = await this.#fetch({ opts: selectionOf({ rooms: new Set() }), roomsOnly: true })
    return new Set([...this.rooms.keys(), ...others.flatMap(({ rooms }) => rooms)])
  }

  override serverSideEmit(packet: unknown[]): void {
    const done = packet.at(-1)
    if (typeof done !== 'function') return this.#others.send(TYPE.serverSideEmit, { packet })
    const asked = this.#others.ask(TYPE.serverSideEmit, { packet: packet.slice(0, -1) })
    void asked.then(({ error, answerByName }) => {
      const values = Array.from(answerByName.values(), (answer) => answer.packet)
      done(error, values)
    })
  }

  override persistSession(session: unknown): void {
    this.#sessions?.persistSession(session)
  }

  override restoreSession(id: string, offset: string): unknown {
    return this.#sessions?.restoreSession(id, offset) ?? null
  }

  override close(): void {
    this.#others.close()
  }

  #send(type: number, options: BroadcastOptions, data: Data): void {
    if (!options.flags?.local) this.#others.send(type, { opts: selectionOf(options), ...data })
  }

  #deliver(packet: unknown, options: BroadcastOptions): void {
    this.#sessions?.broadcast(packet, options)
    super.broadcast(packet, options)
  }

  async #fetch(data: Data): Promise<NonNullable<Data['sockets']>> {
    const timeoutMs = data.opts?.flags.timeout
    const { answerByName, error } = await this.#others.ask(TYPE.fetchSockets, data, { timeoutMs })
    if (error !== null) throw error
    return [...answerByName.values()].flatMap(({ sockets = [] }) => sockets)
  }

  /** Socket.IO compares numbers, so it must not get acknowledgements of clients that were not counted. */
  #askClients(data: Data, onCount: (clients: number) => void, onAck: (value: unknown) => void) {
    let counted: ReadonlyMap<string, Data> | undefined
    const outcome = this.#others.ask(TYPE.broadcast, data, {
      timeoutMs: data.opts?.flags.timeout,
      onClientAck: (value, from) => counted?.has(from) !== false && onAck(value),
    })
    void outcome.then(({ answerByName, asked, error }) => {
      counted = answerByName
      const clients = [...counted.values()].reduce((sum, one) => sum + (one.clientCount ?? 0), 0)
      // Otherwise Socket.IO reports its own timeout.
      if (error === null) report(onCount, asked, clients)
    })
  }

  #receive({ type, data }: ServerMessage, reply: Reply): void | Promise<void> {
    const { packet, requestId, rooms = [], close = false } = data
    const options = optionsOf(data)
    switch (type) {
      case TYPE.broadcast:
        if (requestId === undefined) return this.#deliver(packet, options)
        return super.broadcastWithAck(
          packet,
          options,
          (clientCount) => reply(TYPE.clientCount, { clientCount }),
          (value) => reply(TYPE.clientAck, { packet: value }),
        )
      case TYPE.join:
        return super.addSockets(options, rooms)
      case TYPE.leave:
        return super.delSockets(options, rooms)
      case TYPE.disconnect:
        return super.disconnectSockets(options, close)
      case TYPE.fetchSockets:
        if (data.roomsOnly)
          return reply(TYPE.sockets, { sockets: [{ rooms: [...this.rooms.keys()] }] })
        return super
          .fetchSockets(options)
          .then((all) => reply(TYPE.sockets, { sockets: (all as LocalSocket[]).map(detailsOf) }))
      case TYPE.serverSideEmit: {
        const words = packet as unknown[]
        const answer = (value: unknown) => reply(TYPE.serverAck, { packet: value })
        return this.nsp._onServerSideEmit(requestId === undefined ? words : [...words, answer])
      }
    }
  }
}

/** Socket.IO expects one count for each server, and uses only their sum. */
function report(onCount: (clients: number) => void, servers: number, clients: number): void {
  for (let i = 0; i < servers; i++) onCount(i === 0 ? clients : 0)
}

/** The store that express-session adds to a handshake has cycles. */
function detailsOf({ id, handshake, rooms, data }: LocalSocket) {
  return { id, handshake: { ...handshake, sessionStore: undefined }, rooms: [...rooms], data }
}
