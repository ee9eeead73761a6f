// Finds out when all members have moved their keys after a join or leave. One member, the collector, asks
// all others for their progress. The others ask only the collector, which answers once it has settled.
// So a change costs about four messages a member.
//
// The collector may be busy, lost or cut off. So each round turns to the next member, in an order that all
// share, and a member collects whenever another one waits for it. Invariant: this file only chooses whom
// to ask. `maySettle` judges the answers, and only those to questions from after the last change.

import { backOffMs } from '../../../../core/base/back-off.ts'
import { pauseMs } from '../../../../core/base/waits.ts'
import type { Millis } from '../../../../core/index.ts'
import { ENDED } from '../../../base/async/on-abort.ts'
import { WaitGroup } from '../../../base/async/waiting.ts'
import type { Alarm } from '../../../base/clock.ts'
import { fieldsOf, listOf, textOf } from '../../../base/fields.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { ASK_MS, PAUSE_MS_MAX, PROGRESS_MS } from '../../hand-over/times.ts'
import { HORIZON, type Progress, stageOf } from '../protocol/rule.ts'

const REQUEST = 'hearsay:once-progress'
/**
 * Up to this size, each member asks all others, which saves a round trip. A crash before the members have
 * settled delays the keys that lose two voters, and a small cluster has many of those.
 */
const DIRECT_MEMBERS_MAX = 8

/** The payload of a request. */
type Question = 'report' | 'collect'

/** The change of members, as panels.ts keeps it. */
interface Change {
  /** Settles if the answers allow it. True if this node needs no further ones. */
  isOver(): boolean
  progress(): Progress
  changedMs(): Millis
  /** Called before this node asks or answers. */
  prepare(): void
}

export class ProgressPoll {
  /** Replaced with each change, so that an earlier answer counts no more. */
  progressByName = new Map<string, Progress>()
  readonly #host: TableHost
  readonly #change: Change
  readonly #alarm: Alarm
  readonly #over: WaitGroup
  readonly #asked = { report: new Set<string>(), collect: new Set<string>() }
  readonly #closed = new AbortController()
  /** The members that wait for this collector. */
  #waiting = 0
  #rounds = 0

  constructor(host: TableHost, change: Change) {
    this.#host = host
    this.#change = change
    this.#alarm = host.clock.alarm(() => this.#runRound())
    this.#over = new WaitGroup(host.clock, () => change.isOver())
    host.onRequest(REQUEST, ({ text }) => {
      change.prepare()
      return text === 'collect' ? this.#answerWhenOver() : this.#answer()
    })
  }

  restart(): void {
    this.progressByName = new Map()
    this.#rounds = 0
    this.#plan()
  }

  /** Ends the questions in both directions, since `leave()` would wait for them. */
  close(): void {
    this.#closed.abort(ENDED)
    this.#alarm.clear()
    this.#over.check()
  }

  #plan(): void {
    const restMs = backOffMs(this.#rounds, PROGRESS_MS, pauseMs(this.#host.paths, PAUSE_MS_MAX))
    this.#alarm.set(this.#host.clock.now() + restMs)
  }

  #runRound(): void {
    const { roster, selfName } = this.#host
    if (this.#change.isOver() || roster.names.size < 2) return this.#over.check()
    const turn = this.#rounds++ % roster.names.size
    this.#plan()
    this.#change.prepare()
    if (roster.names.size <= DIRECT_MEMBERS_MAX) {
      for (const name of roster.names) void this.#ask(name, 'report')
      return
    }
    const collector = roster.nearest(REQUEST, turn + 1)[turn] ?? selfName
    if (collector === selfName || this.#waiting > 0) this.#collect()
    void this.#ask(collector, 'collect')
  }

  /** Asks each member that has not yet reported its keys as placed. */
  #collect(): void {
    const { roster, selfName } = this.#host
    const own = this.#change.progress()
    for (const name of roster.names)
      if (stageOf(selfName, own, this.progressByName.get(name)) === 'moving')
        void this.#ask(name, 'report')
  }

  async #ask(name: string, question: Question): Promise<void> {
    const { request, selfName } = this.#host
    const [asked, { progressByName }] = [this.#asked[question], this]
    if (name === selfName || asked.has(name)) return
    asked.add(name)
    try {
      const limits = { timeoutMs: ASK_MS, signal: this.#closed.signal }
      const { text } = await request(name, REQUEST, question, limits)
      progressByName.set(name, readProgress(fieldsOf(JSON.parse(text))))
    } catch {
      // The next poll asks again.
    }
    asked.delete(name)
    if (this.#change.isOver()) this.#over.check()
  }

  async #answerWhenOver(): Promise<object> {
    const over = this.#over.until(this.#host.clock.now() + PAUSE_MS_MAX)
    if (over !== undefined) {
      if (this.#waiting++ === 0) this.#collect()
      await over
      this.#waiting--
    }
    return this.#answer()
  }

  #answer(): object {
    const { processByName, stage } = this.#change.progress()
    // A member of 0.10.0 reads `collects`.
    return { stage, processes: [...processByName], collects: true }
  }
}

function readProgress({ processes, stage }: Readonly<Record<string, unknown>>): Progress {
  const pairs = listOf(processes, HORIZON).map((pair) => listOf(pair, 2))
  return {
    processByName: new Map(pairs.map(([name, id]) => [textOf(name), textOf(id)])),
    stage: stage === 'placed' || stage === 'settled' ? stage : 'moving',
  }
}
