// Names the members whose event loop blocks again and again.
//
// A member is watched once it has kept this node waiting twice, and slow once its own meter confirms that.
// Waits alone prove nothing: distance, lost packets and blocks of this process cause them too.

import type { Millis } from '../../core/index.ts'
import type { NodeMessages } from '../api/messages-api.ts'
import type { Logger } from '../api/node-api.ts'
import type { Clock } from '../base/clock.ts'
import { Deadline } from '../base/deadline.ts'
import type { MemberChange, Part } from '../base/part.ts'
import { SLOW_FIX, SLOWED_CALLS } from '../base/slow-texts.ts'
import type { Links } from '../network/links/links.ts'
import type { SlowMember } from '../reports/activity/sources.ts'
import { BlockMeter } from './block-meter.ts'

export interface SlowMembersParts extends Pick<NodeMessages, 'request' | 'onRequest'> {
  readonly clock: Clock
  readonly logger: Logger
  readonly links: Links
}

interface Row {
  readonly firstWaitMs: Millis
  lastWaitMs: Millis
  askedMs: Millis
  isAsked: boolean
  blockMs: Millis
}

const REQUEST = 'hearsay:blocks'
const ASK_EVERY_MS = 2000
/** Waits that end closer together may have one cause. */
const APART_MS = 1000
/** A member that is not slow is forgotten after this time without a wait. */
const KEPT_MS = 30_000
const ROWS_MAX = 16
/** Under a CPU quota, questions from all members to all others would cause the very blocks that they ask about. */
const QUESTIONS_PER_ROUND = 3

export class SlowMembers implements Part {
  readonly #parts: SlowMembersParts
  readonly #meter: BlockMeter
  readonly #alarm: Deadline
  readonly #rowByName = new Map<string, Row>()

  constructor(parts: SlowMembersParts) {
    this.#parts = parts
    this.#meter = new BlockMeter(parts.clock)
    this.#alarm = new Deadline(parts.clock, () => this.#look())
    parts.onRequest(REQUEST, () => this.#meter.read())
  }

  list(): readonly SlowMember[] {
    return [...this.#rowByName].flatMap(([name, { blockMs }]) =>
      blockMs > 0 ? { name, blockMs } : [],
    )
  }

  /** Notes that a member has answered after a long wait. */
  waited(name: string): void {
    const nowMs = this.#parts.clock.now()
    const row = this.#rowByName.get(name)
    if (row !== undefined) row.lastWaitMs = nowMs
    else if (this.#parts.links.isLivingPeer(name) && this.#makeRoom())
      this.#rowByName.set(name, {
        firstWaitMs: nowMs,
        lastWaitMs: nowMs,
        askedMs: 0,
        isAsked: false,
        blockMs: 0,
      })
    this.#alarm.by(nowMs + ASK_EVERY_MS)
  }

  memberChanged({ member: { name } }: MemberChange): void {
    if (this.#rowByName.has(name) && !this.#parts.links.isLivingPeer(name))
      this.#rowByName.delete(name)
  }

  counters(): Readonly<Record<string, number>> {
    return { slow_members: this.list().length }
  }

  /** A leaving node waits for its open requests, so it asks no more. */
  drain() {
    this.#alarm.stop()
    return {}
  }

  stop(): void {
    this.#alarm.stop()
    this.#meter.stop()
  }

  /** A member that has had enough time to prove slow gives way. */
  #makeRoom(): boolean {
    if (this.#rowByName.size < ROWS_MAX) return true
    const beforeMs = this.#parts.clock.now() - KEPT_MS
    for (const [name, { blockMs, firstWaitMs }] of this.#rowByName)
      if (blockMs === 0 && firstWaitMs < beforeMs) return this.#rowByName.delete(name)
    return false
  }

  #look(): void {
    const { clock, links } = this.#parts
    const due: [string, Row][] = []
    for (const [name, row] of this.#rowByName) {
      const isDue = !row.isAsked && row.lastWaitMs - row.firstWaitMs >= APART_MS
      if (row.blockMs === 0 && clock.now() - row.lastWaitMs >= KEPT_MS) this.#rowByName.delete(name)
      else if (isDue && !links.paths.isDoubted(name)) due.push([name, row])
    }
    due.sort(([, one], [, other]) => one.askedMs - other.askedMs)
    for (const [name, row] of due.slice(0, QUESTIONS_PER_ROUND)) void this.#ask(name, row)
    if (this.#rowByName.size > 0) this.#alarm.by(clock.now() + ASK_EVERY_MS)
  }

  async #ask(name: string, row: Row): Promise<void> {
    row.isAsked = true
    row.askedMs = this.#parts.clock.now()
    try {
      const blockMs = Number((await this.#parts.request(name, REQUEST)).text)
      if (Number.isSafeInteger(blockMs) && blockMs >= 0) this.#note(name, row, blockMs)
    } catch {
      // Other parts report a member that does not answer at all.
    }
    row.isAsked = false
  }

  #note(member: string, row: Row, blockMs: Millis): void {
    const { links, logger } = this.#parts
    if (blockMs > 0) links.paths.lateness.roundTrips.keep(member)
    // If the member has opened the link, only a dial shows the round trip without its blocks.
    // Among many slow ones, dials add to the load.
    if (blockMs > 0 && this.list().length === 0) links.paths.check(member)
    if (blockMs > 0 && row.blockMs === 0)
      logger.warn(
        { member, blockMs },
        `the event loop of a member blocks again and again, which delays ${SLOWED_CALLS}; ${SLOW_FIX}`,
      )
    if (blockMs === 0 && row.blockMs > 0) logger.info({ member }, 'a member is no longer slow')
    row.blockMs = blockMs
  }
}
