// Holds back the shared values of a default folder that is older than the members' memory of deletions.
//
// Such a copy is right for a cluster that has stood still since, and brings deleted keys back to one that has gone on.
// The feeds cannot tell the two apart, since a forgotten feed looks like one that was never seen. So the node asks the
// first members that it meets until when their state is current:
//
//   no member, or none with a later state   it merges the copy, before those that start with it compare
//   one with a later state                  it catches up first, and then merges the copy only if it knows all its feeds
//
// Invariant: a copy that is not merged stays on the disk.

import { copyIdOf, DAY_MS, KEPT_DAYS, type KeptCopy, type Millis } from '../../../core/index.ts'
import type { NodeMessages } from '../../api/messages-api.ts'
import { pause } from '../../base/async/waiting.ts'
import { reasonOf } from '../../network/links/errors.ts'
import type { FoundFile, FoundState } from './disk.ts'
import { absorb, isPeer, type StorageParts } from './storage.ts'

export type OldCopyParts = StorageParts & Pick<NodeMessages, 'request' | 'onRequest'>

/** One day less than members remember a deletion, for clocks that differ. */
export const OLD_MS = (KEPT_DAYS - 1) * DAY_MS
/** A running node notes the time in its folder at most this often. */
export const NOTE_EVERY_MS = 3_600_000
const REQUEST = 'hearsay:current-until'
const ASKED_MAX = 16
const ASK_MS = 10_000
const AGAIN_MS = 250
const LEFT_OUT =
  'this folder is older than the memory of deletions in the cluster, which has gone on without it, so its shared values are left out; hearsay data backup --data-dir can save them, and the folder may be deleted'

export const wallMsOf = ({ clock }: StorageParts) => clock.now() + clock.wallOffset()

/** Whether this node still holds each feed that has entries in a copy. It then knows which of them are deleted. */
export function knowsFeeds({ machine }: StorageParts, copies: readonly KeptCopy[]): boolean {
  const held = new Set(machine.state.copies().map(copyIdOf))
  return copies.every((copy) => copy.entries.length === 0 || held.has(copyIdOf(copy)))
}

/** `storedMs` gives the time of the stored state from which this node has started; undefined if there was none. */
export function answerOldCopies(parts: OldCopyParts, storedMs: () => Millis | undefined): void {
  const startMs = wallMsOf(parts)
  parts.onRequest(REQUEST, () => {
    const nowMs = wallMsOf(parts)
    const isPast = (ms: Millis) => ms < nowMs - DAY_MS
    const hasPast = () => parts.machine.state.copies().some(({ generation }) => isPast(generation))
    const untilMs = isPast(startMs) ? nowMs : (storedMs() ?? (hasPast() ? nowMs : 0))
    return String(Math.min(untilMs, nowMs))
  })
}

export class OldCopy {
  /** The time of the latest state that this node or the asked members have started from. */
  latestMs: Millis
  readonly #parts: OldCopyParts
  readonly #state: FoundState
  #file: FoundFile | undefined
  #asking: Promise<void> | undefined

  constructor(parts: OldCopyParts, state: FoundState, file: FoundFile) {
    this.#parts = parts
    this.#state = state
    this.#file = file
    this.latestMs = state.currentMs
  }

  /** Whether the members that start with this node must wait for its values. */
  get isDue(): boolean {
    return this.#asking !== undefined
  }

  memberSeen(): void {
    if (this.#file === undefined || this.#isOvertaken || !this.#parts.hasPeers()) return
    this.#asking ??= this.#askMembers().finally(() => {
      this.#asking = undefined
    })
  }

  /** Merges the copy or leaves it out, once this node has caught up. Undefined if that is done at once. */
  settle(): Promise<void> | undefined {
    if (this.#asking !== undefined) return this.#asking.then(() => this.settle())
    if (!this.#isOvertaken || knowsFeeds(this.#parts, this.#file?.copies ?? [])) this.#merge()
    else this.#parts.logger.warn({ folder: this.#state.folder }, LEFT_OUT)
    this.#file = undefined
    return undefined
  }

  close(): void {
    this.#file = undefined
  }

  get #isOvertaken(): boolean {
    return this.latestMs > this.#state.currentMs + 2 * NOTE_EVERY_MS
  }

  #merge(): void {
    if (this.#file !== undefined) void absorb(this.#parts, this.#file)
    this.#file = undefined
  }

  async #askMembers(): Promise<void> {
    const { clock, config, hasPeers, machine } = this.#parts
    // The first member comes with the rest of its table.
    await pause(clock, 0)
    while (hasPeers() && this.#file !== undefined) {
      const peers = machine.memberViews().filter((member) => isPeer(member, config.name))
      const asked = await Promise.all(peers.slice(0, ASKED_MAX).map(({ name }) => this.#ask(name)))
      const times = asked.filter((one) => one !== undefined)
      this.latestMs = Math.max(this.latestMs, ...times)
      if (times.length > 0) return this.#isOvertaken ? undefined : this.#merge()
      await pause(clock, AGAIN_MS)
    }
  }

  async #ask(name: string): Promise<Millis | undefined> {
    try {
      return Number((await this.#parts.request(name, REQUEST, '', { timeoutMs: ASK_MS })).text)
    } catch (error) {
      return reasonOf(error) === 'no-listener' ? Number.POSITIVE_INFINITY : undefined
    }
  }
}
