// Recognizes a flood of crash reports, and keeps the list in which this node gossips them. State only;
// members/crash-reports.ts decides.

import { TokenBucket } from '../../base/token-bucket.ts'
import type { Millis } from '../../contract/io.ts'
import { type ListedCrash, listedBytes } from '../../wire/witness-messages.ts'
import type { Member } from '../swim/member.ts'
import type { Rumor } from './transmit-queue.ts'

/** More reports than this at once, or in the long run, are a flood. */
const BURST_REPORTS = 2
const REPORTS_PER_SECOND = 0.5
/** Reports are doubted for this long after a reported member has proved to be alive. */
const DOUBT_MS = 30_000

export class CrashFlood {
  /** The list that takes further crashes, by their positions on the ring. */
  readonly listed = new Map<number, ListedCrash>()
  bytes = 0
  /** The rumor that carries this list. */
  rumor: Rumor | undefined
  readonly #reports = new TokenBucket(BURST_REPORTS, REPORTS_PER_SECOND)
  readonly #reported = new WeakSet<Member>()
  #doubtedUntilMs = Number.NEGATIVE_INFINITY

  /** Counts a report, and returns whether it is part of a flood. */
  count(nowMs: Millis): boolean {
    return !this.#reports.spend(nowMs)
  }

  /** Later crashes go into a new list. The rumor of the present one stays as it is. */
  beginList(): void {
    this.listed.clear()
    this.bytes = 0
    this.rumor = undefined
  }

  add(member: Member, crash: ListedCrash): void {
    this.listed.set(crash.position, crash)
    this.bytes += listedBytes(crash)
    this.#reported.add(member)
  }

  /** Records an answer or a refutation. */
  noteAlive(member: Member, nowMs: Millis): void {
    if (this.#reported.delete(member)) this.#doubtedUntilMs = nowMs + DOUBT_MS
  }

  /** False reports come in numbers too, as after a partition by a firewall. */
  isDoubted(nowMs: Millis): boolean {
    return nowMs < this.#doubtedUntilMs
  }
}
