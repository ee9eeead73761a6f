// Finds out which of the writes that a delete has missed came before its call. It compares no clocks.
//
// The members that hold such a write measure its lead: how long they had it before the call. They cannot know the moment
// of the call, so they take the latest possible one. That is the time of the question less the time that the caller has
// counted, or the arrival of a later write of the caller, such as the delete itself.
//
// Invariant: a write that resolved before the call has a lead at its writer, and at the member that confirmed it. A write
// whose writer had the delete has none at its writer. The answer of the writer therefore decides, if it gives one.
// A member soon forgets a deletion that a write has replaced, and with it the arrival. A small lead then proves nothing.

import {
  HearsayError,
  type Millis,
  SHARED_CHANNEL,
  type StateReads,
  slotPlace,
  type WriteMark,
} from '../../core/index.ts'
import type { NodeMessages } from '../api/messages-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { RESOLVED, type WaitGroup } from '../base/async/waiting.ts'
import type { Clock } from '../base/clock.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../base/fields.ts'
import { codeOf } from '../base/thrown.ts'
import { readMark } from '../messaging/messages/earlier-writes.ts'
import type { Links } from '../network/links/links.ts'
import { KEY_LENGTH_MAX, KEYS_MAX } from './newest-slots.ts'

const REQUEST = 'hearsay:leads'
/** The delay of a question adds to a lead. So a lead within the round trip is measured again, up to so many times. */
const ROUNDS_MAX = 3
const RETRY_MS = 100
const ENDS: readonly unknown[] = ['HEARSAY_LEFT', 'HEARSAY_CLOSED']

export interface WriteTimesParts extends Pick<NodeMessages, 'request' | 'onRequest'> {
  readonly clock: Clock
  readonly links: Pick<Links, 'canReach' | 'isLivingPeer' | 'paths'>
  readonly reads: StateReads
}

/** The moment of a call, and how far this node had written its shared feed by then. */
export interface Moment {
  readonly atMs: Millis
  readonly written: WriteMark | undefined
}

export interface Question {
  readonly slotKey: string
  readonly write: WriteMark
  readonly call: Moment
}

interface Lead {
  readonly from: string
  /** Undefined if the member gives no answer. */
  readonly ms?: Millis
  /** It has had the delete, and no longer knows since when. */
  readonly hasForgotten?: boolean
  /** It knows such questions, so it may answer the next one. */
  readonly isSilent?: boolean
  readonly roundTripMs: Millis
}

interface Batch {
  readonly questions: Question[]
  readonly leads: Promise<readonly Lead[]>
}

export class WriteTimes {
  readonly #parts: WriteTimesParts
  readonly #waits: WaitGroup
  readonly #batchByMember = new Map<string, Batch>()

  constructor(parts: WriteTimesParts, waits: WaitGroup) {
    this.#parts = parts
    this.#waits = waits
    parts.onRequest(REQUEST, ({ text }) =>
      JSON.stringify(listOf(JSON.parse(text), KEYS_MAX).map((one) => this.#leadOf(one))),
    )
  }

  now(): Moment {
    return { atMs: this.#parts.clock.now(), written: this.#written() }
  }

  /** Rejects if the members that could tell give no answer. `holders` are those that have reported the write. */
  async isEarlier(question: Question, holders: readonly string[], rest: () => Waiting) {
    const { links } = this.#parts
    const writer = question.write.name
    for (let measured = 0; ;) {
      const isPrompt = links.canReach(writer) && !links.paths.isLate(writer)
      const members = new Set(
        isPrompt && links.isLivingPeer(writer) ? [writer, ...holders] : holders,
      )
      const leads = await Promise.all([...members].map((name) => this.#ask(name, question, rest)))
      if (leads.some(({ ms = 0, roundTripMs }) => ms > roundTripMs)) return true
      const deciding = decidingOf(leads, writer)
      if (deciding.length > 0 && deciding.every(({ ms }) => ms === 0)) return false
      const isClose = deciding.some(({ ms }) => ms)
      if (isClose && ++measured < ROUNDS_MAX) continue
      if (isClose && deciding[0]?.from === writer) {
        if (deciding[0].hasForgotten) throw unanswered([{ from: writer, roundTripMs: 0 }])
        return true
      }
      // At another member, a reaction to the delete can have such a small lead too.
      if (isClose && !members.has(writer))
        leads.push({ from: writer, isSilent: links.canReach(writer), roundTripMs: 0 })
      const mayAnswer = ({ from, isSilent }: Lead) => isSilent && links.isLivingPeer(from)
      if (!leads.some(mayAnswer) || rest().timeoutMs === 0) throw unanswered(leads)
      await this.#waits.pause(RETRY_MS, {})
    }
  }

  #written(): WriteMark | undefined {
    return this.#parts.reads.marks('written').find(({ channel }) => channel === SHARED_CHANNEL)
  }

  /** The questions of one moment share a request. */
  async #ask(from: string, question: Question, rest: () => Waiting): Promise<Lead> {
    let batch = this.#batchByMember.get(from)
    if (batch === undefined || batch.questions.length === KEYS_MAX) {
      const questions: Question[] = []
      batch = { questions, leads: RESOLVED.then(() => this.#send(from, questions, rest())) }
      this.#batchByMember.set(from, batch)
    }
    const at = batch.questions.push(question) - 1
    return (await batch.leads)[at] ?? { from, roundTripMs: 0 }
  }

  async #send(from: string, questions: readonly Question[], { timeoutMs }: Waiting) {
    const { clock, links, request } = this.#parts
    this.#batchByMember.delete(from)
    const [sentMs, own] = [clock.now(), this.#written()]
    const written = questions.map(({ call, slotKey, write }) => {
      const version = call.written?.generation === own?.generation ? call.written?.version : 0
      return { slotKey, write, agoMs: sentMs - call.atMs, before: own && { ...own, version } }
    })
    try {
      const asking = request(from, REQUEST, JSON.stringify(written), { timeoutMs })
      const { text } = await links.paths.unlessDoubted(from, asking)
      const roundTripMs = clock.now() - sentMs
      return listOf(JSON.parse(text), KEYS_MAX).map((one): Lead => {
        const [ms, hasForgotten] = listOf(one, 2)
        return { from, ms: numberOf(ms, 0), hasForgotten: hasForgotten === true, roundTripMs }
      })
    } catch (error) {
      if (ENDS.includes(codeOf(error))) throw error
      const isSilent = (error as HearsayError).reason !== 'no-listener'
      return questions.map((): Lead => ({ from, isSilent, roundTripMs: 0 }))
    }
  }

  #leadOf(question: unknown): readonly [ms: Millis, hasForgotten: boolean] {
    const { clock, reads } = this.#parts
    const { slotKey, write, agoMs, before } = fieldsOf(question)
    const key = textOf(slotKey, KEY_LENGTH_MAX)
    const mark = before === undefined ? undefined : readMark(before)
    const arrivedMs = reads.arrivalOf(key, readMark(write))
    const seenMs = mark === undefined ? [] : [reads.arrivalBehind(mark)]
    const calledMs = Math.min(clock.now() - numberOf(agoMs, 0), ...seenMs)
    const ms = Math.max(0, calledMs - (arrivedMs ?? calledMs))
    return [ms, mark !== undefined && this.#hasForgottenDelete(key, mark)]
  }

  /** `before` is the caller's last write before its delete. */
  #hasForgottenDelete(key: string, before: WriteMark): boolean {
    const { reads } = this.#parts
    const place = slotPlace(key)
    if (place === undefined) return false
    const isHere = reads
      .slots(place)
      .some(({ node, version }) => node === before.name && version > before.version)
    return !isHere && reads.holds({ ...before, version: before.version + 1 })
  }
}

/** Another member may receive a reaction to the delete before the delete. */
function decidingOf(leads: readonly Lead[], writer: string): readonly Lead[] {
  const own = leads.filter(({ from, ms }) => from === writer && ms !== undefined)
  return own.length > 0 ? own : leads.filter(({ from }) => from !== writer)
}

function unanswered(leads: readonly Lead[]): HearsayError {
  const silent = leads.filter(({ ms }) => ms === undefined).map(({ from }) => from)
  const text = `${silent.join(', ')} gave no answer on when it was made; check their load and the network`
  return new HearsayError('HEARSAY_TIMEOUT', text)
}
