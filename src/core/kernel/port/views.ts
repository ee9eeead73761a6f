// The forms in which a member leaves the core: frozen views, messages, and the checksum that shows
// whether two nodes see the same cluster.

import type { Address } from '../../base/address.ts'
import { EMPTY, equalBytes } from '../../base/bytes.ts'
import { encodeUtf8, utf8Length } from '../../base/text.ts'
import type { MemberView, Status } from '../../contract/io.ts'
import { crc32 } from '../../wire/crc32.ts'
import { META_BYTES_MAX } from '../../wire/limits.ts'
import type { Alive, NodeState, Ping } from '../../wire/messages.ts'
import { decodeTags, encodeTags } from '../../wire/tags.ts'
import type { Member } from '../swim/member.ts'
import type { Members } from '../swim/members.ts'

/** The reserved tag by which a member announces hearsay's protocol version. */
export const HEARSAY_TAG = 'hs'
export const HEARSAY_VERSION = '9'
/** Follows the version of a leaf. Earlier releases read only the digits. */
const LEAF_MARK = 'L'
/** Further letters behind the version. They say what this run of the process has done with topics. */
export const MARK = { publishes: 'P', subscribes: 'S', wantsLists: 'W' } as const
const MARKS = Object.values(MARK)
/** Random small letters behind the marks tell one run of a process from the next. */
const STAMP = /[a-z]+/
/** A longer meta may have had no room for its marks, so it counts as having them all. */
const MARKED_BYTES_MAX = META_BYTES_MAX - MARKS.length
/** Precedes the filter of a member's handlers, which ends the announcement. */
const OFFERS_MARK = ':'
/** A meta and its filter have at most this size together. The rest is for the mark, and a longer length. */
const OFFERED_BYTES_MAX = MARKED_BYTES_MAX - 3

const STATE_NUMBER = { alive: 0, suspect: 1, dead: 2, left: 3 } as const

/**
 * The last meta and its version. Decoders reuse equal bytes, so the same object often comes again.
 */
const last = { meta: EMPTY as Uint8Array, version: 0, isLeaf: false, marks: '', offers: '' }

/** True if the meta carries the announcement. */
export function announcesHearsay(meta: Uint8Array): boolean {
  return hearsayVersion(meta) > 0
}

/** The version of hearsay's own messages that a meta announces; 0 if it announces none. */
export function hearsayVersion(meta: Uint8Array): number {
  if (meta[0] !== 0xff) return 0
  if (meta !== last.meta) {
    const [announced, offers = ''] = decodeTags(meta).get(HEARSAY_TAG)?.split(OFFERS_MARK) ?? []
    last.offers = offers
    // Any text counts as an announcement, because the first release checked no more.
    last.version = announced === undefined ? 0 : Math.max(1, Number.parseInt(announced, 10) || 1)
    last.isLeaf = announced?.includes(LEAF_MARK) === true
    const letters = announced?.match(/^\d+([A-Za-z]*)/)?.[1] ?? ''
    last.marks = MARKS.filter((mark) => letters.includes(mark)).join('')
    last.marks += letters.match(STAMP)?.[0] ?? ''
    last.meta = meta
  }
  return last.version
}

/** True if the meta announces a member that accepts no connections. */
export function announcesLeaf(meta: Uint8Array): boolean {
  return hearsayVersion(meta) > 0 && last.isLeaf
}

/** The letters of `MARK` that a meta announces, and its stamp. */
export function marksOf(meta: Uint8Array): string {
  if (hearsayVersion(meta) < 9) return ''
  return meta.length > MARKED_BYTES_MAX ? MARKS.join('') : last.marks
}

/** The filter of handlers in a meta; undefined for an earlier release, or if the tags leave no room. */
export function offersOf(meta: Uint8Array): string | undefined {
  if (hearsayVersion(meta) < 9) return undefined
  return last.offers === '' && meta.length >= OFFERED_BYTES_MAX ? undefined : last.offers
}

/** The same meta with as much of this filter as the tags leave room for. */
export function withOffers(meta: Uint8Array, offers = ''): Uint8Array {
  if (!announcesHearsay(meta) || offers === last.offers) return meta
  const tags = new Map(decodeTags(meta))
  const [announced = ''] = tags.get(HEARSAY_TAG)?.split(OFFERS_MARK) ?? []
  const bare = encodeTags(tags.set(HEARSAY_TAG, announced)) ?? meta
  const fitting = offers.slice(0, Math.max(0, OFFERED_BYTES_MAX - bare.length))
  if (fitting === '') return bare
  return encodeTags(tags.set(HEARSAY_TAG, announced + OFFERS_MARK + fitting)) ?? bare
}

/** Whether two metas have the same tags, version and reach, so that applications see no difference. */
export function looksAlike(one: Uint8Array, other: Uint8Array): boolean {
  if (!announcesHearsay(one) || hearsayVersion(one) !== hearsayVersion(other)) return false
  const plain = (meta: Uint8Array) => metaOfTags(publicTags(meta), announcesLeaf(meta)) ?? meta
  return equalBytes(plain(one), plain(other))
}

/**
 * Tags on the wire, with the one that announces hearsay; undefined beyond 512 bytes. Tags that fill
 * the last byte stay valid, and go without marks.
 */
export function metaOfTags(
  tags: ReadonlyMap<string, string>,
  isLeaf = false,
  marks = '',
): Uint8Array | undefined {
  const announced = HEARSAY_VERSION + (isLeaf ? LEAF_MARK : '') + marks
  const meta = encodeTags(new Map([...tags, [HEARSAY_TAG, announced]]))
  const isTight = meta === undefined || meta.length > MARKED_BYTES_MAX
  if (isTight && STAMP.test(marks)) return metaOfTags(tags, isLeaf, marks.replace(STAMP, ''))
  if (meta === undefined && marks !== '') return metaOfTags(tags, isLeaf)
  return meta === undefined && isLeaf ? metaOfTags(tags) : meta
}

/** About how many bytes of meta tags take, the announcement included. */
export function sizeOfTags(tags: ReadonlyMap<string, string>): number {
  let sizeBytes = 2 + HEARSAY_TAG.length + HEARSAY_VERSION.length + 2
  for (const [name, value] of tags) sizeBytes += utf8Length(name) + utf8Length(value) + 2
  return sizeBytes
}

/** A copy of a row as it is now. */
export function viewOf(member: Member): MemberView {
  return new View(member)
}

/** Tags are decoded only when they are read: most views are used for their status alone. */
class View implements MemberView {
  readonly name: string
  readonly address: Address
  readonly status: Status
  readonly incarnation: number
  readonly meta: Uint8Array
  readonly versions: Uint8Array
  readonly sinceMs: number
  readonly hearsay: boolean
  readonly speaksV8: boolean
  readonly speaksV9: boolean
  readonly isLeaf: boolean
  readonly linkable: boolean
  readonly hasCrashed: boolean
  readonly rttMs: number | undefined
  readonly seenMs: number | undefined
  readonly phi: number | undefined
  readonly suspicion: MemberView['suspicion']
  #tags: ReadonlyMap<string, string> | undefined

  constructor(member: Member) {
    this.name = member.name
    this.address = member.address
    this.status = member.status === 'dead' && member.hasLeftSerf ? 'left' : member.status
    this.incarnation = member.incarnation
    this.meta = member.meta
    this.versions = member.vsn
    this.sinceMs = member.sinceMs
    this.hearsay = member.hearsay
    this.linkable = member.speaksV7
    this.speaksV8 = member.speaksV8
    this.speaksV9 = member.speaksV9
    this.isLeaf = member.isLeaf
    this.hasCrashed = member.hasCrashed
    this.rttMs = member.rttMs
    this.seenMs = member.seenMs
    this.phi = member.phi
    this.suspicion = suspicionOf(member)
  }

  get marks(): string {
    return marksOf(this.meta)
  }

  get offers(): string | undefined {
    return offersOf(this.meta)
  }

  get tags(): ReadonlyMap<string, string> {
    this.#tags ??= publicTags(this.meta)
    return this.#tags
  }
}

function suspicionOf({ suspicion }: Member): MemberView['suspicion'] {
  if (suspicion === undefined) return undefined
  const { deadlineMs: untilMs, confirmations, needed } = suspicion
  return { untilMs, confirmations, needed }
}

function publicTags(meta: Uint8Array): ReadonlyMap<string, string> {
  if (meta[0] !== 0xff) return NO_TAGS
  const tags = new Map(decodeTags(meta))
  tags.delete(HEARSAY_TAG)
  return tags
}

const NO_TAGS: ReadonlyMap<string, string> = new Map()

/** The alive message about a member, sent by itself or passed on by us. */
export function aliveMessage(member: Member): Alive {
  return {
    kind: 'alive',
    incarnation: member.incarnation,
    node: member.name,
    addr: member.address.ip,
    port: member.address.port,
    meta: member.meta,
    vsn: member.vsn,
  }
}

/** A ping to `node`, with our own address for the answer. */
export function pingMessage({ name, address }: Member, node: string, seqNo: number): Ping {
  return {
    kind: 'ping',
    seqNo,
    node,
    sourceAddr: address.ip,
    sourcePort: address.port,
    sourceNode: name,
  }
}

/** A row in the form of a push/pull. */
export function nodeState(member: Member): NodeState {
  return {
    name: member.name,
    addr: member.address.ip,
    port: member.address.port,
    meta: member.meta,
    incarnation: member.incarnation,
    state: STATE_NUMBER[member.status],
    vsn: member.vsn,
  }
}

/**
 * The 32-bit sum of the CRC-32 of (name, address, port, incarnation) of all living members, with
 * suspects counted as alive. A sum does not depend on the order, and a change costs one row. Dead
 * and left members are excluded, because nodes forget them at different times. Computed only when
 * it is read, since the table changes all the time in a flood of joins.
 */
export class ViewChecksum {
  readonly #members: Members
  #revision = -1
  #value = 0

  constructor(members: Members) {
    this.#members = members
  }

  get value(): number {
    if (this.#revision !== this.#members.revision) {
      this.#value = checksumOf(this.#members)
      this.#revision = this.#members.revision
    }
    return this.#value
  }
}

function checksumOf(members: Members): number {
  let sum = 0
  for (const row of members.rows) {
    if (!row.isGone) sum = (sum + rowChecksum(row)) | 0
  }
  return sum >>> 0
}

/** A signed number, because those fit into a row without an object of their own. */
export function rowChecksum(row: Member): number {
  row.checksum ??= crc32(encodeUtf8(`${row.name}\t${row.address}\t${row.incarnation}\talive\n`)) | 0
  return row.checksum
}

/** How many members of each status a table holds. */
export function countByStatus(members: Members): Record<Status, number> {
  const count = { alive: 0, suspect: 0, dead: 0, left: 0 }
  for (const row of members.rows) count[row.status]++
  return count
}
