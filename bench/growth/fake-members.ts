// Pretended members around one real core. They answer pings and exchanges of member tables inside
// the process, so a node can have thousands of neighbours without a socket for each.

import {
  type Address,
  type Effect,
  type Input,
  ipv4,
  type Machine,
  metaOfTags,
  type StreamId,
} from '#internal/core'
import {
  decodeOwnMessage,
  encodeMessage,
  encodeOwnMessage,
  type Message,
  type NodeState,
  PacketCodec,
  packStream,
  withoutAuthor,
} from '#internal/wire'

const VERSIONS = Uint8Array.of(1, 5, 2, 0, 0, 0)
const NOTHING = new Uint8Array(0)
/** Messages in one packet. */
const TOGETHER = 10
const WIRE = {
  label: '',
  keyring: undefined,
  cipher: undefined,
  verifyIncoming: true,
  verifyOutgoing: true,
  compression: false,
  cipherVersion: 1,
  packetBytesMax: 1400,
  nonce: () => new Uint8Array(12),
} as const

/** The state of a living member in an exchange of tables. */
const ALIVE = 0

export class Crowd {
  readonly #codec = new PacketCodec(WIRE)
  readonly #machine: Pick<Machine, 'step'>
  readonly #rowByName = new Map<string, NodeState>()
  readonly #nameByAddress = new Map<string, string>()
  readonly #waiting: Input[] = []

  constructor(machine: Pick<Machine, 'step'>) {
    this.#machine = machine
  }

  /** Adds members `first` to `first + count - 1`; the core does not know them yet. */
  grow(first: number, count: number, tags: ReadonlyMap<string, string> = new Map()): void {
    const meta = metaOfTags(tags)
    if (meta === undefined) throw new Error('the tags do not fit into 512 bytes')
    for (let index = first; index < first + count; index++) {
      const { ip: addr, port } = addressOf(index)
      const name = nameOf(index)
      const row = { name, addr, port, meta, incarnation: 1, state: ALIVE, vsn: VERSIONS }
      this.#rowByName.set(name, row)
      this.#nameByAddress.set(String(addressOf(index)), name)
    }
  }

  /** One member stops to answer. */
  remove(index: number): void {
    this.#rowByName.delete(nameOf(index))
    this.#nameByAddress.delete(String(addressOf(index)))
  }

  /** All members stop to answer. */
  clear(): void {
    this.#rowByName.clear()
    this.#nameByAddress.clear()
  }

  /** Lets a member say something; the core receives it with its next step. */
  say(from: number, messages: readonly Message[]): void {
    for (let at = 0; at < messages.length; at += TOGETHER) {
      const parts = messages.slice(at, at + TOGETHER).map(encodeMessage)
      const bytes = this.#codec.pack(parts, { crc: false })
      this.#waiting.push({ kind: 'packet', from: addressOf(from), bytes })
    }
  }

  /** Lets a member ask for the table, as it does when it joins. The core's next step answers. */
  askForTable(index: number): void {
    const nodes = [this.#rowByName.get(nameOf(index))].filter((row) => row !== undefined)
    const request = encodeMessage({ kind: 'pushPull', join: true, nodes, userState: NOTHING })
    const [stream, bytes] = [2 * index, packStream(request, WIRE, { dialled: true })]
    this.#waiting.push({ kind: 'opened', stream, peer: addressOf(index) })
    this.#waiting.push({ kind: 'received', stream, bytes })
  }

  /** A step of the core, and of all that members answer to it at once. */
  step(now: number, input: Input): readonly Effect[] {
    const outside: Effect[] = []
    this.#waiting.unshift(input)
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      for (const effect of this.#machine.step(now, next)) {
        if (!this.#takes(effect)) outside.push(effect)
      }
    }
    return outside
  }

  /** Answers an effect that concerns a member; false if it concerns others. */
  #takes(effect: Effect): boolean {
    switch (effect.kind) {
      case 'send':
        return isOfCrowd(effect.to) && this.#answer(effect.to, effect.bytes)
      case 'open':
        if (!isOfCrowd(effect.to)) return false
        this.#open(effect.stream, effect.to)
        return true
      case 'write':
      case 'close':
        return effect.stream % 2 === 1
      default:
        return false
    }
  }

  #answer(to: Address, bytes: Uint8Array): true {
    if (!this.#nameByAddress.has(String(to))) return true
    for (const message of this.#codec.unpack(bytes).messages) {
      const answer = answerTo(message)
      if (answer !== undefined) {
        this.#waiting.push({ kind: 'packet', from: to, bytes: encodeMessage(answer) })
      }
    }
    return true
  }

  /** Every stream gets the whole table: the core opens none for anything else here. */
  #open(stream: StreamId, peer: Address): void {
    if (!this.#nameByAddress.has(String(peer))) {
      this.#waiting.push({ kind: 'closed', stream, reason: 'refused' })
      return
    }
    const nodes = [...this.#rowByName.values()]
    const table = { kind: 'pushPull', join: false, nodes, userState: NOTHING } as const
    const bytes = packStream(encodeMessage(table), WIRE, { dialled: false })
    this.#waiting.push({ kind: 'opened', stream, peer })
    this.#waiting.push({ kind: 'received', stream, bytes })
    this.#waiting.push({ kind: 'closed', stream, reason: 'end' })
  }
}

/** Members are alive, and see the same cluster as the core. */
function answerTo(message: Message): Message | undefined {
  if (message.kind === 'ping') return { kind: 'ack', seqNo: message.seqNo, payload: NOTHING }
  const asked = message.kind === 'user' ? decodeOwnMessage(withoutAuthor(message.payload)) : ''
  if (typeof asked === 'string' || asked.kind !== 'viewRequest') return undefined
  const { id, checksum } = asked
  const counts = { alive: 1, suspect: 0, dead: 0, left: 0, eventLtime: 1n, rows: [] }
  return { kind: 'user', payload: encodeOwnMessage({ kind: 'viewReply', id, checksum, ...counts }) }
}

export function nameOf(index: number): string {
  return `m${String(index).padStart(6, '0')}`
}

/** 127.1.0.0 and up: nothing outside this process is meant, even by mistake. */
export function addressOf(index: number): Address {
  return ipv4(127, 1 + (index >> 16), (index >> 8) & 255, index & 255, 7946)
}

function isOfCrowd({ ip }: Address): boolean {
  return ip[0] === 127 && ip[1] !== 0
}
