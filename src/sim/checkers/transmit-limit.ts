// S12, second part: a member sends each message about another member at most
// retransmitMult · ⌈log10(n + 1)⌉ times, until the next change of that member's row. Messages that
// answer a ping do not count: they tell the sender about itself or about a name. Its own leave intent
// for Serf goes once more to each member. Among more than 32 members, joins along the tree and the
// introduction of a newcomer are no gossip, and count for each receiver. Encrypted clusters are skipped,
// because a checker has no keys.

import type { Address, AddressKey, Config, Millis } from '../../core/index.ts'
import { decodeSerfMessage, Keyring, type Message, PacketCodec } from '../../core/wire/index.ts'
import type { Observation, Transition } from '../observation.ts'
import type { Checker } from './checker.ts'
import { PerObserver } from './per-observer.ts'

/** First byte of hearsay's own messages, which go from one member to another and do not spread. */
const OWN_MESSAGE = 0xe7
/** The second byte of the head of a packet of joins. */
const BATCH = 0x0f
const GOSSIP_ROWS_MAX = 32

interface Notes {
  config: Config | undefined
  codec: PacketCodec | undefined
  /** Number of rows, with the observer's own. */
  rows: number
  rowsMost: number
  /** The address and time of the last received packet. */
  heard: { readonly from: Address; readonly atMs: Millis } | undefined
  /** The receivers of replies that a stall holds back, once for each packet. */
  readonly heldReplies: AddressKey[]
  readonly addressByName: Map<string, AddressKey>
  readonly nameByAddress: Map<AddressKey, string>
  /** Copies of each message about a member since its row last changed. */
  readonly copiesBySubject: Map<string, Map<string, number>>
  readonly copiesByPayload: Map<string, number>
  /** How often the application asked this member to gossip a payload. */
  readonly wantedByPayload: Map<string, number>
}

export class TransmitLimit implements Checker {
  readonly id = 'S12'
  readonly statement = 'no message is sent more often than the transmit limit'
  #notes = new PerObserver<Notes>(() => ({
    config: undefined,
    codec: undefined,
    rows: 1,
    rowsMost: 1,
    heard: undefined,
    heldReplies: [],
    addressByName: new Map(),
    nameByAddress: new Map(),
    copiesBySubject: new Map(),
    copiesByPayload: new Map(),
    wantedByPayload: new Map(),
  }))

  observe(observation: Observation): string | undefined {
    const notes = this.#notes.of(observation)
    if (observation.kind === 'started') open(notes, observation.config)
    if (observation.kind === 'transition') note(notes, observation)
    if (observation.kind === 'heard') notes.heard = observation
    if (observation.kind === 'held back' && isReply(notes, observation))
      notes.heldReplies.push(observation.to.key)
    if (observation.kind === 'command' && observation.command.kind === 'gossip') {
      count(notes.wantedByPayload, text(observation.command.payload))
    }
    if (observation.kind !== 'sent' || notes.codec === undefined) return undefined
    const { messages } = notes.codec.unpack(observation.bytes)
    // The answer to an accuser, or to a node whose name is held at another address, may be a packet of its own.
    const isLoneAlive = messages.length === 1 && messages[0]?.kind === 'alive'
    if (isLoneAlive && (isReply(notes, observation) || takeHeldReply(notes, observation.to)))
      return undefined
    // Messages before an ack were added as an answer to the ping.
    const answered = messages.findLastIndex(({ kind }) => kind === 'ack')
    const [first] = messages
    const isTree =
      first?.kind === 'user' && first.payload[0] === OWN_MESSAGE && first.payload[1] === BATCH
    for (const message of messages.slice(answered + 1)) {
      const isOwnRow = message.kind === 'alive' && message.node === notes.config?.name
      // The row of the sender names it in each packet of the tree.
      if (isTree && isOwnRow) continue
      const isDirect = isTree || (isOwnRow && isLoneAlive && notes.rowsMost > GOSSIP_ROWS_MAX)
      const problem = judge(notes, message, observation.to.key, isDirect)
      if (problem !== undefined) return problem
    }
    return undefined
  }
}

function isReply({ heard }: Notes, sent: { readonly to: Address; readonly atMs: Millis }): boolean {
  return heard?.atMs === sent.atMs && heard.from.key === sent.to.key
}

function takeHeldReply({ heldReplies }: Notes, { key }: Address): boolean {
  const at = heldReplies.indexOf(key)
  if (at >= 0) heldReplies.splice(at, 1)
  return at >= 0
}

function open(notes: Notes, config: Config): void {
  notes.config = config
  if (config.keyring.length > 0) return
  notes.codec = new PacketCodec({
    label: config.label,
    keyring: new Keyring(),
    cipher: undefined,
    verifyIncoming: false,
    verifyOutgoing: false,
    compression: false,
    cipherVersion: 1,
    packetBytesMax: config.packetBytesMax,
    nonce: () => new Uint8Array(12),
  })
}

function note(notes: Notes, { subject, from, to, row }: Transition): void {
  if (from === 'unknown') notes.rows++
  if (to === 'forgotten') notes.rows--
  notes.rowsMost = Math.max(notes.rowsMost, notes.rows)
  if (row !== undefined) {
    notes.addressByName.set(subject, row.address.key)
    notes.nameByAddress.set(row.address.key, subject)
  }
  notes.copiesBySubject.delete(subject)
}

function judge(
  notes: Notes,
  message: Message,
  to: AddressKey,
  isDirect: boolean,
): string | undefined {
  const limit = (notes.config?.retransmitMult ?? 0) * Math.ceil(Math.log10(notes.rowsMost + 1))
  if (message.kind === 'user') return judgePayload(notes, message.payload, limit, to)
  if (message.kind !== 'alive' && message.kind !== 'suspect' && message.kind !== 'dead') {
    return undefined
  }
  const isReminder = message.kind !== 'alive' && notes.addressByName.get(message.node) === to
  if (isReminder || !isMember(notes, to)) return undefined
  const from =
    message.kind === 'alive' ? ` at ${message.addr}:${message.port}` : ` from ${message.from}`
  const id = `${message.kind} ${message.node} ${message.incarnation}${from}${isDirect ? ` to ${to}` : ''}`
  const counts = notes.copiesBySubject.get(message.node) ?? new Map<string, number>()
  notes.copiesBySubject.set(message.node, counts)
  const copies = count(counts, id)
  return copies > limit ? `${copies} copies, at most ${limit}, of ${id}` : undefined
}

/** Whether a member is known at this address; only members receive gossip. */
function isMember({ addressByName, nameByAddress }: Notes, to: AddressKey): boolean {
  const name = nameByAddress.get(to)
  return name !== undefined && addressByName.get(name) === to
}

function judgePayload(
  notes: Notes,
  payload: Uint8Array,
  limit: number,
  to: AddressKey,
): string | undefined {
  if (payload[0] === OWN_MESSAGE) return undefined
  const leaver = leaverIn(notes, payload)
  const id = text(payload)
  // One further copy of a leave intent goes to its subject, so that it can refute.
  const isToLeaver = leaver !== undefined && notes.addressByName.get(leaver) === to
  if (isToLeaver && count(notes.copiesByPayload, `${id} to its subject`) === 1) return undefined
  const copies = count(notes.copiesByPayload, id)
  const direct = leaver === notes.config?.name ? notes.rowsMost - 1 : 0
  const allowed = limit * Math.max(1, notes.wantedByPayload.get(id) ?? 0) + direct
  return copies > allowed
    ? `${copies} copies, at most ${allowed}, of user message ${id}`
    : undefined
}

/** The subject of a leave intent; undefined for another message. */
function leaverIn({ config }: Notes, payload: Uint8Array): string | undefined {
  if (config?.application !== 'serf') return undefined
  const message = decodeSerfMessage(payload)
  return typeof message === 'object' && message.kind === 'leave' ? message.node : undefined
}

function count(counts: Map<string, number>, what: string): number {
  const sum = (counts.get(what) ?? 0) + 1
  counts.set(what, sum)
  return sum
}

function text(bytes: Uint8Array): string {
  let result = ''
  for (const byte of bytes) result += String.fromCharCode(byte)
  return result
}
