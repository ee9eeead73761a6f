// Sends events to all members, and passes received ones on to the application. Events that fit no
// packet are announced by a small one, and fetched.

import type { Command, Config, Notice, Outcome } from '../../../core/index.ts'
import { TOPIC_EVENT } from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import { type Commands, errorFor } from '../../base/async/commands.ts'
import { type EffectCalls, livingWaitMs, unconfirmed } from '../../base/async/effect-calls.ts'
import { WaitGroup } from '../../base/async/waiting.ts'
import { CallTable } from '../../base/call-table.ts'
import type { Clock } from '../../base/clock.ts'
import type { Part } from '../../base/part.ts'
import { eventIdText } from '../../base/payload.ts'
import { TRACE_EVENT } from '../../base/trace-event.ts'
import type { Reader } from '../../members/member-reads.ts'
import type { NodeLimits } from '../../network/links/limits.ts'
import { PAYLOAD_BYTES_MAX } from '../../network/links/parcel.ts'
import { LARGE_EVENT, type LargeEvents } from '../large-events/large-events.ts'
import type { JoinGate } from '../messages/join-gate.ts'
import type { Hub } from './hub.ts'
import { userEvent } from './node-events.ts'

/** Listeners receive no event with one of these names. */
export const INTERNAL_EVENTS: readonly string[] = [LARGE_EVENT, TOPIC_EVENT, TRACE_EVENT]

const CUT_OFF =
  'this member is cut off, so no other has the event; they get it, or a gap, when they meet again; check the network'

type Heard = Extract<Notice, { kind: 'event' }>

export interface BroadcastingParts {
  readonly clock: Clock
  readonly large: LargeEvents
  readonly commands: Commands
  readonly gate: JoinGate
  readonly config: Config
  readonly effects: EffectCalls
  readonly hub: Hub
  readonly limits: NodeLimits
  readonly reader: Reader
  readonly logger: Logger
  /** Beside Serf agents there are only small events: they could not fetch a large one. */
  readonly isBesideSerf: boolean
  /** The wait for the subscriptions that are under way. */
  readonly headStart: () => Promise<unknown> | undefined
}

export interface Told {
  readonly name: string
  readonly payload: Uint8Array
  readonly coalesce: boolean
  /** Whether the call waits for a second member. */
  readonly waits: boolean
}

export class Broadcasting implements Part {
  /** The verdict of the council, which is built later. The group ends the wait for it. */
  isCutOff = async (_: WaitGroup) => false
  readonly #parts: BroadcastingParts
  readonly #waits: WaitGroup
  /** Each sends an event that waits for subscriptions. */
  readonly #delayed = new Set<() => void>()
  /** Events without a payload that are not reported yet. */
  #missed = 0
  /** Calls whose events may be on this node alone. */
  #calls = 0
  readonly #open: CallTable
  /** A burst shares one error, as in `CallTable`. */
  #refusal: Error | undefined

  constructor(parts: BroadcastingParts) {
    this.#parts = parts
    this.#waits = new WaitGroup(parts.clock)
    this.#open = new CallTable(parts.limits, 'broadcast')
    parts.large.missed.on((count) => this.#noteMissed(count))
  }

  /** Resolves when a second member holds the event, or when this node has no other member and is not cut off. */
  async broadcast(event: Told): Promise<{ readonly id: string }> {
    this.#open.enter()
    this.#calls++
    try {
      const sent = await this.#parts.gate.pass(event.payload.length, {}, () => {
        const headStart = this.#parts.headStart()
        return headStart === undefined ? this.#send(event) : this.#sendAfter(headStart, event)
      })
      if (event.waits && this.#parts.large.copies.isAlone && (await this.isCutOff(this.#waits)))
        throw unconfirmed(CUT_OFF)
      return sent
    } finally {
      this.#calls--
      this.#open.leave()
    }
  }

  /** Ends the wait for subscriptions, so that the close of the node rejects no earlier call. */
  flush(): void {
    for (const send of this.#delayed) send()
  }

  get unconfirmed(): number {
    return this.#calls
  }

  /** Drives the hand-over of a leaving node on. Returns how many events still depend on this node. */
  drain(): { readonly events: number } {
    return { events: this.#calls + this.#parts.large.drain() }
  }

  memberChanged(): void {
    this.#parts.large.copies.memberChanged()
  }

  close(why: Error): void {
    this.#parts.large.close(why)
    this.#waits.end(why)
  }

  #sendAfter(headStart: Promise<unknown>, event: Told): Promise<{ readonly id: string }> {
    return new Promise((resolve) => {
      const send = () => {
        if (this.#delayed.delete(send)) resolve(this.#send(event))
      }
      this.#delayed.add(send)
      void headStart.then(send)
    })
  }

  async #send(event: Told): Promise<{ readonly id: string }> {
    const command = this.#commandOf(event)
    const outcome = await this.#parts.commands.outcome(command)
    this.#refusal =
      outcome.kind === 'full' ? (this.#refusal ?? errorFor(outcome, command)) : undefined
    if (this.#refusal !== undefined) {
      this.#parts.limits.faults?.count('queue', 'events')
      throw this.#refusal
    }
    if (outcome.kind !== 'too-large' || this.#parts.isBesideSerf)
      return this.#resultOf(outcome, command)
    const sizeBytes = event.payload.length
    if (sizeBytes <= PAYLOAD_BYTES_MAX) return await this.#announce(event)
    throw errorFor({ kind: 'too-large', sizeBytes, maxBytes: PAYLOAD_BYTES_MAX }, command)
  }

  async #announce(event: Told): Promise<{ readonly id: string }> {
    const { commands, config, large } = this.#parts
    const payload = await large.announce(event)
    const command = this.#commandOf({ ...event, name: LARGE_EVENT, payload, coalesce: false })
    const [isHeld, result] = await Promise.all([
      !event.waits || large.awaitCopy(payload, livingWaitMs(config)),
      commands.outcome(command).then((outcome) => this.#resultOf(outcome, command)),
    ])
    if (!isHeld) throw this.#unconfirmed('fetched its payload', 'TCP between the members')
    return result
  }

  #commandOf({ name, payload, coalesce, waits }: Told): Command {
    const { config, effects } = this.#parts
    const acks = waits ? { timeoutMs: livingWaitMs(config), isInTurn: effects.isInTurn } : undefined
    return { kind: 'broadcast', name, payload, coalesce, acks }
  }

  #resultOf(outcome: Outcome, command: Command): { readonly id: string } {
    if (outcome.kind === 'event') return { id: eventIdText(outcome.event) }
    if (outcome.kind === 'timeout')
      throw this.#unconfirmed('confirmed it', 'their load and the network')
    throw errorFor(outcome, command)
  }

  #unconfirmed(what: string, where: string): Error {
    const ms = livingWaitMs(this.#parts.config)
    return unconfirmed(
      `no member has ${what} within ${ms} ms, but it may still arrive; check ${where}`,
    )
  }

  /** Passes an event on to the application. */
  hear(notice: Heard): void {
    const { hub, reader } = this.#parts
    if (notice.event.name === TRACE_EVENT) return
    if (notice.event.name === LARGE_EVENT) this.#fetch(notice)
    else hub.emit(userEvent(notice, reader.unixMs()))
  }

  #fetch(notice: Heard): void {
    const { hub, reader } = this.#parts
    const from = [notice.from, notice.author ?? ''].filter((name) => name !== '')
    this.#parts.large.receive(notice.payload, [...new Set(from)], (event) => {
      hub.emit(userEvent({ ...notice, ...event }, reader.unixMs()))
    })
  }

  /** Reports the missed events of one event loop iteration together. */
  #noteMissed(count: number): void {
    const { clock, hub, logger, reader } = this.#parts
    this.#missed += count
    if (this.#missed > count) return
    clock.soon(() => {
      const missed = this.#missed
      this.#missed = 0
      logger.warn(
        { missed },
        'missed large events: no member has sent their payloads; check TCP between members',
      )
      hub.emit({ kind: 'gap', atMs: reader.unixMs(), missed })
    })
  }
}
