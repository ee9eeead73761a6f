// Carries the requests about counts, and the status of their members. A request is answered, or its member is passed over.
//
// A request takes a detour through a third member if the council calls its member silent, or if no byte has come for half
// a second. So one broken path moves no count. A member is passed over if the detour fails too, or brings nothing either.
// A suspicion takes up to four seconds, so hits do not wait for one.
//
// Invariant: a request that arrives on both ways runs once. And a member that is passed over learns that from each
// message to it, so that it collects the hits that others have counted in its place.
//
// A partition may swallow the answer to hits, which the next owner then counts too. So such a *lost* answer is fetched
// when its member speaks again.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import { silenceMs } from '../../../core/base/waits.ts'
import type { Millis } from '../../../core/index.ts'
import { pause } from '../../base/async/waiting.ts'
import { Deadline } from '../../base/deadline.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import { isUnsupported, reasonOf } from '../../network/links/errors.ts'
import type { CoordinationHost } from '../base/host.ts'
import { ASK_MS } from '../base/times.ts'
import { type Keepers, readStatus } from './keepers.ts'

const REQUEST = 'hearsay:counts'
const DETOUR_REQUEST = 'hearsay:counts-detour'
const NO_ANSWER = ''
/** A member is passed over after this time without a byte. */
export const QUIET_MS = 1000
/** An answer may wait this long for an event, so that its request takes no detour. */
export const HOLD_MS = 400
/** An answer to hits is read for this long, although their callers may have gone on. */
export const LATE_WITHIN_MS = 5000
const RETRY_MS = 50
const ATTEMPTS_MAX = 100
/** An alarm that rings this much too late shows a block of this process, for which no other member is to blame. */
const BLOCK_MS = 50
/** The members that have gone and may return, and the lost answers of each. */
const GONE_MAX = 16
const LOST_MAX = 64

type Op = 'changes' | 'undo' | 'rows' | 'meet' | 'grant' | 'recall' | 'lost'
export type Body = Readonly<Record<string, unknown>>
type Answer = string | Promise<string>
type Handler = (from: string, body: Body) => object | Promise<object>

/** Reads the answer. If it throws, its member is passed over. `isLate`: `onSilence` has been called before. */
type OnAnswer = (body: Body, isLate: boolean) => void

interface Letter {
  readonly to: string
  readonly op: Op
  readonly number: number
  readonly text: string
  readonly timeoutMs: Millis
  readonly onAnswer: OnAnswer
  readonly onSilence: () => void
  state: 'open' | 'given-up' | 'answered'
  attempts: number
  running: number
  hasDetour: boolean
}

interface Peer {
  /** The oldest comes first. */
  readonly open: Set<Letter>
  /** The changes that it may have applied without an answer, and whether it is being asked about them. */
  lost: readonly Letter[]
  isAsked?: boolean
  /** The member owes an answer since this time. */
  sinceMs: Millis
  /** The member through which it was last reached. */
  via?: string | undefined
  /** The answers to the requests that this process of the member may still repeat. */
  answers?: { readonly process: string; oldest: number; readonly byNumber: Map<number, Answer> }
}

export interface CourierParts {
  readonly host: CoordinationHost
  readonly keepers: Keepers
  /** The council's verdict. */
  readonly isSilent: (name: string) => boolean
  /** The time since the last byte from a member. */
  readonly quietMs: (name: string) => Millis
  /** Called when a member says that it has passed this node over. */
  readonly onPassedOver: (by: string) => void
}

export class Courier {
  readonly #parts: CourierParts
  readonly #handlerByOp = new Map<unknown, Handler>()
  readonly #peerByName = new Map<string, Peer>()
  readonly #goneByName = new BoundedMap<string, Peer>(GONE_MAX)
  readonly #alarm: Deadline
  #numbers = 0
  #isClosed = false

  constructor(parts: CourierParts) {
    const { clock, onRequest, request } = parts.host
    this.#parts = parts
    this.#alarm = new Deadline(clock, (dueMs) => clock.soon(() => this.#look(dueMs)))
    onRequest(REQUEST, ({ text }) => this.#answer(fieldsOf(JSON.parse(text))))
    onRequest(DETOUR_REQUEST, async (message) => {
      const { to, text } = fieldsOf(JSON.parse(message.text))
      const asking = request(textOf(to), REQUEST, String(text), { timeoutMs: ASK_MS })
      // A rejection would be logged as an error of the application.
      return (await asking.catch(() => undefined))?.text ?? NO_ANSWER
    })
    this.handle('lost', async (from, { numbers }) => {
      const answerTo = (number: unknown) =>
        this.#peerOf(from).answers?.byNumber.get(numberOf(number))
      const texts = await Promise.all(listOf(numbers, LOST_MAX).map(answerTo))
      return { counts: texts.map((text) => text && JSON.parse(text).body.counts) }
    })
  }

  handle(op: Op, handler: Handler): void {
    this.#handlerByOp.set(op, handler)
  }

  /** Resolves with what `read` makes of the answer; undefined if the member has given none. */
  ask<T>(to: string, op: Op, body: object, read: (answer: Body) => T): Promise<T | undefined> {
    return new Promise((resolve) => {
      const onAnswer: OnAnswer = (answer, isLate) => isLate || resolve(read(answer))
      this.send(to, op, body, onAnswer, () => resolve(undefined))
    })
  }

  send(to: string, op: Op, body: object, onAnswer: OnAnswer, onSilence: () => void): void {
    if (this.#isClosed) return onSilence()
    const { host, isSilent } = this.#parts
    const [peer, number] = [this.#peerOf(to), ++this.#numbers]
    const oldest = peer.open.values().next().value?.number ?? number
    const lost = peer.lost[0]?.number
    const text = this.#wrap(
      { op, number, oldest, lost, body },
      this.#parts.keepers.passedOver.has(to),
    )
    const timeoutMs = silenceMs(host.paths, op === 'changes' ? LATE_WITHIN_MS : ASK_MS)
    const letter: Letter = {
      to,
      op,
      number,
      text,
      timeoutMs,
      onAnswer,
      onSilence,
      state: 'open',
      attempts: 0,
      running: 0,
      hasDetour: false,
    }
    if (peer.open.add(letter).size === 1) peer.sinceMs = host.clock.now()
    this.#alarm.by(peer.sinceMs + QUIET_MS / 2)
    this.#attempt(letter, undefined)
    if (isSilent(to)) this.#detour(letter)
  }

  /** Notes a member that reaches another one. */
  suggestDetour(to: string, via: string): void {
    this.#peerOf(to).via = via
  }

  /** Ends the requests to a member that has failed or left. */
  memberGone(name: string, mayReturn: boolean): void {
    this.#giveUp(name)
    const peer = this.#peerByName.get(name)
    if (peer !== undefined && mayReturn) this.#goneByName.setNewest(name, peer)
    this.#peerByName.delete(name)
  }

  close(): void {
    this.#isClosed = true
    this.#alarm.stop()
    for (const name of this.#peerByName.keys()) this.#giveUp(name)
  }

  #peerOf(name: string): Peer {
    return this.#peerByName.getOrInsertComputed(name, this.#newPeer)
  }

  readonly #newPeer = (name: string): Peer => {
    const { answers, lost = [] } = this.#goneByName.get(name) ?? {}
    this.#goneByName.delete(name)
    return { open: new Set(), sinceMs: 0, lost, ...(answers && { answers }) }
  }

  #wrap(content: object, wasPassedOver: boolean): string {
    const status = this.#parts.keepers.statusOf(this.#parts.host.selfName)
    return JSON.stringify({ status, wasPassedOver: wasPassedOver || undefined, ...content })
  }

  /** Takes the status in a message, and returns it. */
  #unwrap(message: Body) {
    const status = readStatus(message.status)
    const wasPassedOver = this.#parts.keepers.passedOver.has(status[0])
    this.#parts.keepers.noteStatus(status)
    if (message.wasPassedOver === true) this.#parts.onPassedOver(status[0])
    const peer = this.#peerByName.get(status[0]) ?? this.#goneByName.get(status[0])
    if (peer !== undefined && peer.lost.length > 0) void this.#fetchLost(status[0])
    return { from: status[0], process: status[1], wasPassedOver }
  }

  async #fetchLost(from: string): Promise<void> {
    const peer = this.#peerOf(from)
    const letters = peer.lost
    if (peer.isAsked) return
    peer.isAsked = true
    await this.ask(from, 'lost', { numbers: letters.map(({ number }) => number) }, (answer) => {
      const all = listOf(answer.counts, letters.length)
      peer.lost = peer.lost.filter((letter) => !letters.includes(letter))
      for (const [at, letter] of letters.entries()) {
        if (letter.state === 'answered' || !all[at]) continue
        letter.state = 'answered'
        letter.onAnswer({ counts: all[at] }, true)
      }
    })
    peer.isAsked = false
  }

  // ---- answering --------------------------------------------------------------------------

  #answer(message: Body): Answer {
    const { from, process, wasPassedOver } = this.#unwrap(message)
    const [peer, number] = [this.#peerOf(from), numberOf(message.number)]
    if (peer.answers?.process !== process)
      peer.answers = { process, oldest: 0, byNumber: new Map() }
    const { answers } = peer
    answers.oldest = Math.max(answers.oldest, numberOf(message.oldest))
    const kept = Math.min(answers.oldest, numberOf(message.lost ?? answers.oldest))
    for (const old of answers.byNumber.keys()) if (old < kept) answers.byNumber.delete(old)
    const handler = this.#handlerByOp.get(message.op)
    // The sender has given this request up.
    if (number < answers.oldest || handler === undefined) return this.#wrap({}, wasPassedOver)
    return answers.byNumber.getOrInsertComputed(number, () => {
      const wrap = (body: object) =>
        this.#wrap({ body }, wasPassedOver || this.#parts.keepers.passedOver.has(from))
      const body = handler(from, fieldsOf(message.body))
      return body instanceof Promise ? body.then(wrap) : wrap(body)
    })
  }

  // ---- asking -----------------------------------------------------------------------------

  #attempt(letter: Letter, via: string | undefined): void {
    const { to, text, timeoutMs } = letter
    const [name, payload] = via ? [DETOUR_REQUEST, JSON.stringify({ to, text })] : [REQUEST, text]
    letter.attempts++
    letter.running++
    const reject = (error?: unknown) =>
      this.#parts.host.clock.soon(() => this.#onFailure(letter, error, via))
    this.#parts.host.beginRequest(via ?? to, name, payload, timeoutMs, {
      resolve: ({ text }) => (text === NO_ANSWER ? reject() : this.#onAnswer(letter, text, via)),
      reject,
    })
  }

  #onAnswer(letter: Letter, text: string, via: string | undefined): void {
    const { state, to } = letter
    const peer = this.#peerByName.get(to)
    if (state === 'answered' || this.#isClosed) return
    letter.state = 'answered'
    peer?.open.delete(letter)
    if (peer) peer.sinceMs = this.#parts.host.clock.now()
    if (peer && via) peer.via = via
    try {
      const message = fieldsOf(JSON.parse(text))
      this.#unwrap(message)
      if (state === 'open' || message.body)
        letter.onAnswer(fieldsOf(message.body), state !== 'open')
    } catch {
      this.#passOver(to)
      if (state === 'open') letter.onSilence()
    }
  }

  #onFailure(letter: Letter, error: unknown, via: string | undefined): void {
    const { host, isSilent, keepers } = this.#parts
    const { to } = letter
    letter.running--
    if (letter.state !== 'open') return
    if (!via && isUnsupported(error)) {
      keepers.exclude(to)
      return this.#giveUp(to)
    }
    if (letter.running > 0 || (!letter.hasDetour && this.#detour(letter))) return
    const isBroken = (!via && hasThrown(error)) || letter.attempts >= ATTEMPTS_MAX
    if (isBroken || isSilent(to) || host.roster.isGone(to)) return this.#passOver(to)
    letter.hasDetour = false
    void pause(host.clock, RETRY_MS).then(() => {
      if (letter.state === 'open') this.#attempt(letter, undefined)
    })
  }

  /** Returns whether a member can try. */
  #detour(letter: Letter): boolean {
    const { host, isSilent, keepers } = this.#parts
    const mayHelp = (name: string) =>
      name !== letter.to && host.roster.names.has(name) && !host.roster.isSelf(name)
    const answers = (name: string) => !isSilent(name) && !keepers.passedOver.has(name)
    const names = keepers.acquaintances().filter(mayHelp).filter(answers)
    const { via: last } = this.#peerOf(letter.to)
    const timely = names.filter((name) => !host.paths.isLate(name))
    const choice = timely.length > 0 ? timely : names
    const via = last && choice.includes(last) ? last : choice[host.clock.seed() % choice.length]
    letter.hasDetour = true
    if (via !== undefined && letter.state === 'open') this.#attempt(letter, via)
    return via !== undefined
  }

  /** Runs after the bytes that have arrived were read. */
  #look(dueMs: Millis): void {
    const { host, quietMs } = this.#parts
    const nowMs = host.clock.now()
    for (const [name, peer] of this.#peerByName) {
      if (peer.open.size === 0) continue
      if (nowMs > dueMs + BLOCK_MS) peer.sinceMs = Math.min(nowMs, peer.sinceMs + nowMs - dueMs)
      const sinceMs = Math.max(peer.sinceMs, nowMs - quietMs(name))
      const endMs = sinceMs + silenceMs(host.paths, QUIET_MS + host.paths.lateAfterMs(name))
      const detourMs = endMs - QUIET_MS / 2 - host.paths.lateAfterMs(name)
      if (nowMs >= endMs) this.#passOver(name)
      else this.#alarm.by(nowMs < detourMs ? detourMs : endMs)
      if (nowMs >= detourMs) for (const one of peer.open) if (!one.hasDetour) this.#detour(one)
    }
  }

  #passOver(name: string): void {
    this.#peerOf(name).via = undefined
    this.#parts.keepers.passOver(name)
    this.#giveUp(name)
  }

  #giveUp(name: string): void {
    const peer = this.#peerByName.get(name)
    if (peer === undefined) return
    const letters = [...peer.open]
    peer.open.clear()
    peer.lost = [...peer.lost, ...letters.filter(({ op }) => op === 'changes')].slice(0, LOST_MAX)
    for (const letter of letters) letter.state = 'given-up'
    for (const letter of letters) letter.onSilence()
  }
}

/** A member whose answer has found no room in its queue works, and gives the same answer to the next attempt. */
function hasThrown(error: unknown): boolean {
  if (reasonOf(error) !== 'failed') return false
  return (error as { cause?: { code?: unknown } }).cause?.code !== 'HEARSAY_QUEUE_FULL'
}
