// Numbers the messages that this node publishes, and remembers the last one of each recent topic.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import type { Outbound } from '../messages/backlogs.ts'
import type { BodyCopy } from './body-copy.ts'
import type { Linked } from './chain.ts'
import type { Sequence } from './sequence.ts'
import { MISSING_MS } from './sequencer.ts'
import type { Position } from './update.ts'

/** The last message of a topic on each route. Serial 0 stands for none. */
export interface Progress {
  readonly direct: number
  readonly directMs: Millis
  readonly tree: number
  readonly treeMs: Millis
}

/** A message on the direct route. All its receivers share this object. */
export interface Publication extends Linked<Publication> {
  readonly topic: string
  /** Of a burst, that of its last message. */
  readonly serial: number
  readonly atMs: Millis
  /** The progress of its topic without it. */
  readonly before: Progress
  readonly message: Outbound
  /** The memory of its body, if that can be used again. */
  readonly copy: BodyCopy | undefined
  /** Counts the members that may still need it from the detour. */
  holders: number
  /** Counts the open receipts that no caller waits for; undefined once a member has confirmed it. */
  unawaited: number | undefined
}

const NOTHING: Progress = { direct: 0, directMs: 0, tree: 0, treeMs: 0 }
/** The log has two tables of this size. When the newer one is full, the older one goes. */
const TOPICS_MAX = 25_000

export class PublishLog {
  readonly #clock: Clock
  #run: number | undefined
  #serial = 0
  #newer = new Map<string, Progress>()
  #older = new Map<string, Progress>()
  /** Upper bounds for the topics of the older table, and for those that are in neither. */
  #olderBound = NOTHING
  #forgottenBound = NOTHING

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get run(): number {
    this.#run ??= this.#clock.seed() >>> 0
    return this.#run
  }

  get hasPublished(): boolean {
    return this.#serial > 0
  }

  /** Numbers so many messages in a row, and returns the sequence of the first. */
  add(
    topic: string,
    byTree: boolean,
    nowMs: Millis,
    count = 1,
  ): Sequence & Pick<Publication, 'before'> {
    const known = this.#find(topic)
    const before = known ?? this.#forgottenBound
    const { direct, directMs, tree, treeMs } = known ?? NOTHING
    const first = this.#serial + 1
    this.#serial += count
    const serial = this.#serial
    const progress = byTree
      ? { direct, directMs, tree: serial, treeMs: nowMs }
      : { direct: serial, directMs: nowMs, tree, treeMs }
    if (this.#newer.set(topic, progress).size === TOPICS_MAX) this.#rotate(nowMs)
    // Subscribers have given up an older message of the tree, and must not wait for it again.
    const isSwitch = byTree ? direct > tree : tree > direct && nowMs - treeMs < MISSING_MS
    return { run: this.run, serial: first, previous: Math.max(direct, tree), isSwitch, before }
  }

  /** A direct message was sent again along the tree. Call this for the newest one first. */
  moveToTree({ topic, serial, atMs, before }: Publication): void {
    const progress = this.#find(topic)
    if (progress?.direct !== serial) return
    const { tree, treeMs } = progress.tree > serial ? progress : { tree: serial, treeMs: atMs }
    const table = this.#newer.has(topic) ? this.#newer : this.#older
    table.set(topic, { ...before, tree, treeMs })
  }

  directPosition(topic: string): Position {
    const { direct, directMs } = this.#progressOf(topic)
    return [topic, direct, Math.floor(this.#clock.now() - directMs), false]
  }

  directPositionsSince(sinceMs: Millis): readonly Position[] {
    const topics = new Set<string>()
    for (const table of [this.#older, this.#newer])
      for (const [topic, { direct, directMs }] of table)
        if (direct > 0 && directMs >= sinceMs) topics.add(topic)
    return [...topics].map((topic) => this.directPosition(topic))
  }

  /** `before` replaces the progress while messages of the topic are held. The result then names the topic in any case. */
  positions(topic: string, before: Progress | undefined): readonly Position[] {
    const progress = before ?? this.#progressOf(topic)
    const nowMs = this.#clock.now()
    const both: Position[] = [
      [topic, progress.direct, Math.floor(nowMs - progress.directMs), false],
      [topic, progress.tree, Math.floor(nowMs - progress.treeMs), true],
    ]
    return both.filter(([, serial]) => serial > 0 || before !== undefined)
  }

  #progressOf(topic: string): Progress {
    return this.#find(topic) ?? this.#forgottenBound
  }

  #find(topic: string): Progress | undefined {
    return this.#newer.get(topic) ?? this.#older.get(topic)
  }

  #rotate(nowMs: Millis): void {
    this.#forgottenBound = this.#olderBound
    this.#olderBound = { ...NOTHING, direct: this.#serial, directMs: nowMs }
    this.#older = this.#newer
    this.#newer = new Map()
  }
}
