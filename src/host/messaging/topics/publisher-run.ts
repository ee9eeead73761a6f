// One run of a publishing process, as a subscriber sees it. A later message reveals a lost one (sequencer.ts),
// but nothing reveals the loss of the last ones. This file decides when those may be lost, and reports a gap.
//
//   open         It may send more on some route: from the first contact until its flag `last` on that route.
//   interrupted  Contact broke while it was open. It is open again once it is back, and has stated its
//                positions if a session had ended.
//   ended        It has restarted, was forgotten, or stayed interrupted for `INTERRUPTED_MS`.
//
// Invariant: a run that has published and ends while open causes a gap in all topics, not only in those
// that it has used. Its last message may have been the first of a further topic.

import type { Change, Millis } from '../../../core/index.ts'
import { NEVER } from '../../base/deadline.ts'
import type { Links } from '../../network/links/links.ts'
import type { EndReason } from '../../network/links/session.ts'
import type { Verdict } from '../../network/links/verdict.ts'
import { type Arrival, Sequencer, type SequencerParts } from './sequencer.ts'
import type { Update } from './update.ts'

const INTERRUPTED_MS = 30_000

export interface PublisherRunParts extends SequencerParts {
  readonly selfName: string
  readonly links: Links
}

interface Interruption {
  /** When the run counts as ended. */
  readonly untilMs: Millis
  /** When it stopped publishing at the latest, or `NEVER` if it may go on. A later subscription has missed nothing. */
  publishedUntilMs: Millis
  /** The topics that have had their gap. */
  readonly reported: Set<string>
}

export class PublisherRun {
  readonly id: number
  readonly sequencer: Sequencer
  /** A member may want lists without ever publishing. Its end is no gap. */
  hasPublished = false
  /** Direct messages have arrived since this was last cleared. */
  isActive = false
  /** The run cannot connect to this node, so it reports along the tree which messages this node has missed (detour.ts). */
  takesDetour = false
  /** Whether it was ever open. Only then does its end cause a gap here. */
  wasOpen = false
  readonly #parts: PublisherRunParts
  readonly #member: string
  readonly #openRoutes = new Set<'direct' | 'tree'>()
  /** A session has ended, and no later one has stated the positions that show what was lost with it. */
  #owesPositions = false
  #interruption: Interruption | undefined

  constructor(parts: PublisherRunParts, member: string, id: number) {
    this.#parts = parts
    this.#member = member
    this.id = id
    this.sequencer = new Sequencer(parts)
  }

  get hasIntactSession(): boolean {
    return this.#openRoutes.has('direct') && !this.#owesPositions
  }

  // ---- what the run sends -----------------------------------------------------------------

  receive(arrival: Arrival): Verdict {
    const { topic, sequence, byTree } = arrival
    this.hasPublished = true
    if (!byTree && !this.isActive) {
      this.isActive = true
      this.#open('direct')
    }
    // Two leaves cannot connect, so the direct predecessor will never come. The publisher reports that only to the leaves that it knows.
    if (sequence.isSwitch && byTree && !this.#parts.links.canReach(this.#member))
      this.sequencer.reportIfMissing([topic, sequence.previous, 0, false])
    return this.sequencer.receive(arrival)
  }

  batchArrived(isLast: boolean): void {
    this.hasPublished = true
    this.#open('tree')
    if (isLast) return void this.#openRoutes.delete('tree')
    // A repair can bring a batch after its author has gone. No change of the member would end the run then.
    if (!this.#isMemberLiving) this.#interrupt()
  }

  /** Handles an update that came in a session. */
  receiveUpdate({ wants, answers, positions, last }: Update): void {
    // It wants lists and has received ours, so it may send direct messages from now on.
    if (answers && wants) this.#open('direct')
    // `last` says nothing about the messages of an earlier session.
    if (last && !this.#owesPositions) this.#openRoutes.delete('direct')
    for (const position of positions) {
      this.hasPublished = true
      if (this.#parts.channels.hasListener(position[0])) this.sequencer.reportIfMissing(position)
    }
  }

  /** Handles an update that the detour sent along the tree, `ageMs` ago. */
  receiveTreeUpdate({ positions, cutOff, lacking }: Update, ageMs: Millis): void {
    const { channels, links, selfName } = this.#parts
    // A repair can bring the update after the path has healed. So the link must have been silent since it was sent.
    if (cutOff?.includes(selfName) && this.#isMemberLiving && links.silentMs(this.#member) > ageMs)
      this.#beginDetour()
    // Direct messages are lost if the update says so, or between two leaves. Otherwise they may still come.
    const lacksDirectMessages = lacking?.includes(selfName) || !links.canReach(this.#member)
    for (const [topic, serial, sentAgeMs, byTree] of positions) {
      if (!channels.hasListener(topic)) continue
      const position = [topic, serial, sentAgeMs + ageMs, byTree] as const
      if (lacksDirectMessages && !byTree) this.sequencer.reportIfMissing(position)
      else this.sequencer.skipIfBeforeSubscription(position)
    }
  }

  /** The run has answered our whole list, so the sequencer has reported each direct message that it lacks. */
  positionsStated(hasSentLast: boolean): void {
    this.#owesPositions = false
    this.takesDetour = false
    if (hasSentLast) this.#openRoutes.delete('direct')
    if (this.#isMemberLiving) this.#interruption = undefined
  }

  // ---- interruptions ----------------------------------------------------------------------

  sessionEnded(reason: EndReason): void {
    if (!this.#openRoutes.has('direct') || reason === 'closed') return
    this.#owesPositions = true
    this.#interrupt()
    // After `restarted` there is a new session already, which will bring either positions or another run.
    if (reason !== 'restarted') this.#reportGap(this.sequencer.topics())
  }

  memberChanged(change: Change, hasCrashed: boolean): void {
    const { channels, clock } = this.#parts
    if (this.#openRoutes.size === 0) return
    if (change === 'join' && !this.#owesPositions) this.#interruption = undefined
    // The news of a leave can overtake the flag `last`, so it is no gap yet.
    if (change === 'leave') this.#interrupt().publishedUntilMs = clock.now()
    if (change !== 'failed') return
    // A crashed run cannot come back. One that is only silent may go on publishing behind a partition.
    this.#interrupt().publishedUntilMs = hasCrashed ? clock.now() : NEVER
    this.#reportGap(this.sequencer.topics())
    if (hasCrashed && this.hasPublished) this.#reportGap(channels.names())
  }

  /** Ends the waits that are over by this time: for missing messages, and for the run to come back. */
  expire(nowMs: Millis): void {
    const interruption = this.#interruption
    this.sequencer.expire(nowMs)
    if (interruption === undefined) return
    if (interruption.untilMs > nowMs) return this.#parts.deadline.by(interruption.untilMs)
    // No connection works, but the member may still publish.
    if (this.#isMemberLiving) interruption.publishedUntilMs = NEVER
    this.end()
  }

  end(): void {
    if (this.#openRoutes.size > 0 && this.hasPublished) {
      const { publishedUntilMs } = this.#interrupt()
      this.#reportGap(this.sequencer.topics())
      this.#reportGap(this.#parts.channels.names(), publishedUntilMs)
    }
    this.#openRoutes.clear()
    this.#interruption = undefined
  }

  #open(route: 'direct' | 'tree'): void {
    this.wasOpen = true
    this.#openRoutes.add(route)
  }

  get #isMemberLiving(): boolean {
    return this.#parts.links.isLivingPeer(this.#member)
  }

  /** The direct route closes without a gap, since the run names each loss from now on. */
  #beginDetour(): void {
    this.takesDetour = true
    this.#openRoutes.delete('direct')
    this.isActive = false
    this.#interruption = undefined
  }

  /** Begins an interruption, or returns the present one. */
  #interrupt(): Interruption {
    const { clock, deadline } = this.#parts
    const nowMs = clock.now()
    const untilMs = nowMs + INTERRUPTED_MS
    this.#interruption ??= { untilMs, publishedUntilMs: nowMs, reported: new Set() }
    deadline.by(this.#interruption.untilMs)
    return this.#interruption
  }

  /** Reports each topic once in an interruption. */
  #reportGap(topics: Iterable<string>, publishedUntilMs: Millis = NEVER): void {
    const { reported } = this.#interrupt()
    const due = [...topics].filter((topic) => !reported.has(topic))
    for (const topic of due) reported.add(topic)
    this.#parts.gaps.report(due, publishedUntilMs)
  }
}
