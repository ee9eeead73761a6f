// A quorum read: fetches the writes to some keys that other members have, and this node has missed. A delete or an
// update that is based on an old value would otherwise lose against them, or overwrite them.
//
// The members answer with the write marks of their slots of those keys. The read needs a majority of the members that it
// asks, this node included, and awaits the others unless they are late. A resolved write is at two members, so in a
// cluster of up to four, no late member can hide one. The keys of one moment share a question.

import type { Millis, SlotPlace, StateReads, WriteMark } from '../../core/index.ts'
import { HearsayError, slotKey, slotPlace } from '../../core/index.ts'
import type { NodeMessages } from '../api/messages-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { remaining, type Settle, type WaitGroup, wait } from '../base/async/waiting.ts'
import type { Clock } from '../base/clock.ts'
import { listOf, textOf } from '../base/fields.ts'
import { type EarlierWrites, readMark } from '../messaging/messages/earlier-writes.ts'
import { feedOf } from '../messaging/messages/overdue-writes.ts'
import type { Links } from '../network/links/links.ts'

const REQUEST = 'hearsay:slots'
const ASKED_MAX = 16
export const KEYS_MAX = 500
export const KEY_LENGTH_MAX = 2048
const MARKS_MAX = 20_000

export interface NewestSlotsParts extends Pick<NodeMessages, 'request' | 'onRequest'> {
  readonly clock: Clock
  readonly selfName: string
  readonly links: Pick<Links, 'canReach' | 'isLivingPeer' | 'paths'>
  readonly reads: StateReads
  readonly writes: EarlierWrites
  readonly peerNames: (countMax?: number) => readonly string[]
  readonly catchUp: (from: string | undefined, waiting: Waiting) => Promise<boolean>
}

interface Batch {
  readonly places: SlotPlace[]
  readonly timeoutMs: Millis
  readonly answers: Promise<readonly Answer[]>
}

/** The marks of one member. */
export type Answer = { readonly from: string; readonly marks: readonly WriteMark[] }

export class NewestSlots {
  readonly #parts: NewestSlotsParts
  readonly #waits: WaitGroup
  /** Each judges an open question again. */
  readonly #judges = new Set<() => void>()
  #batch: Batch | undefined

  constructor(parts: NewestSlotsParts, waits: WaitGroup) {
    this.#parts = parts
    this.#waits = waits
    parts.onRequest(REQUEST, ({ text }) => {
      const keys = listOf(JSON.parse(text), KEYS_MAX).map((key) => textOf(key, KEY_LENGTH_MAX))
      return JSON.stringify(this.#marksOf(keys.flatMap((key) => slotPlace(key) ?? [])))
    })
  }

  /** Resolves, when they are here, with the marks of the writes that the members had at the time of the question. */
  fetch(place: SlotPlace, timeoutMs: Millis): Promise<readonly Answer[]> {
    if (this.#batch?.timeoutMs !== timeoutMs || this.#batch.places.length === KEYS_MAX) {
      const places: SlotPlace[] = []
      const answers = Promise.resolve().then(() => {
        if (this.#batch?.places === places) this.#batch = undefined
        return this.#fetchAll(places, timeoutMs)
      })
      this.#batch = { places, timeoutMs, answers }
    }
    this.#batch.places.push(place)
    return this.#batch.answers
  }

  /** A member that has failed or left counts no more. */
  membersChanged(): void {
    for (const judge of [...this.#judges]) judge()
  }

  /** A slot above a gap has not resolved, and its feed may never become complete. */
  #marksOf(places: readonly SlotPlace[]): readonly WriteMark[] {
    const { reads } = this.#parts
    const markByFeed = new Map<string, WriteMark>()
    for (const { node: name, generation, version } of places.flatMap(reads.slots)) {
      const mark = { name, channel: 1, generation, version }
      const isLater = version > (markByFeed.get(feedOf(mark))?.version ?? 0)
      if (isLater && reads.holds(mark)) markByFeed.set(feedOf(mark), mark)
    }
    return [...markByFeed.values()]
  }

  async #fetchAll(places: readonly SlotPlace[], timeoutMs: Millis): Promise<readonly Answer[]> {
    const { clock, reads, writes } = this.#parts
    const rest = remaining(clock, { timeoutMs })
    const answers = await this.#askMembers(places, rest)
    const fetch = async (mark: WriteMark, from: string) => {
      if ((await writes.arrival(mark, from, timeoutMs)) === 'here') return
      const text = `${from} has an earlier write of ${mark.name} to the key, which has not arrived here; check the load and the network of both`
      throw new HearsayError('HEARSAY_TIMEOUT', text)
    }
    const lacking = answers.flatMap(({ from, marks }) =>
      marks.filter((mark) => !reads.holds(mark)).map((mark) => fetch(mark, from)),
    )
    if (lacking.length > 0) await Promise.all(lacking)
    return answers
  }

  #askMembers(places: readonly SlotPlace[], rest: () => Waiting): Promise<readonly Answer[]> {
    const { clock, links } = this.#parts
    const silent = new Set(this.#membersToAsk())
    const prompt = new Set(silent)
    const answers: Answer[] = []
    const begin = ({ resolve, reject }: Settle<readonly Answer[]>) => {
      const judge = () => {
        for (const name of silent) if (!links.isLivingPeer(name)) silent.delete(name)
        const hasMajority = answers.length + 1 > silent.size
        if (hasMajority && ![...silent].some((name) => prompt.has(name))) resolve(answers)
      }
      const passOver = (name: string) => prompt.delete(name) && judge()
      const cancels = [...silent].map((from) => {
        this.#ask(from, places, rest, () => passOver(from)).then((marks) => {
          if (marks !== undefined && silent.delete(from)) answers.push({ from, marks })
          judge()
        }, reject)
        return links.paths.whenLate(from, () => passOver(from))
      })
      this.#judges.add(judge)
      judge()
      return () => {
        this.#judges.delete(judge)
        for (const cancel of cancels) cancel()
      }
    }
    const late = () => `${[...silent].join(', ')} gave no answer; check their load and the network`
    const what = 'asking for earlier writes'
    return wait({ clock, waiting: rest(), what, late, begin, group: this.#waits })
  }

  /** In a large cluster, each node asks the names that follow its own. */
  #membersToAsk(): readonly string[] {
    const { links, peerNames, selfName } = this.#parts
    const names = peerNames().filter((name) => links.canReach(name))
    if (names.length <= ASKED_MAX) return names
    const after = names.sort().filter((name) => name > selfName)
    return [...after, ...names].slice(0, ASKED_MAX)
  }

  /** A member without a link can still compare its whole store. */
  async #ask(name: string, places: readonly SlotPlace[], rest: () => Waiting, onSlow: () => void) {
    const { catchUp, links, request } = this.#parts
    try {
      const { timeoutMs } = rest()
      const asking = request(name, REQUEST, JSON.stringify(places.map(slotKey)), { timeoutMs })
      const { text } = await links.paths.unlessDoubted(name, asking)
      return listOf(JSON.parse(text), MARKS_MAX).map(readMark)
    } catch {
      onSlow()
      const hasCaughtUp = links.isLivingPeer(name) && (await catchUp(name, rest()))
      return hasCaughtUp ? this.#marksOf(places) : undefined
    }
  }
}
