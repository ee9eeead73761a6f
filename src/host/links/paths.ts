// Judges whether this node can connect to a living member. Links report their dials here.
//
// A path works, is doubted after one failed dial, and is broken once dials have failed for
// `BROKEN_AFTER_MS`. This file then repeats the dial, so no caller waits for a trial. Invariant: only a
// failed dial counts, never a late answer. The system of a busy or paused member still accepts
// connections, and a restart is over before the time has passed.

import { backOffMs } from '../../core/base/back-off.ts'
import type { Address, Millis, StreamId } from '../../core/index.ts'
import type { Clock } from '../base/clock.ts'
import { Deadline } from '../base/deadline.ts'
import type { Dialler, StreamInput } from '../base/transport.ts'
import { REASON_TEXT } from './errors.ts'

export interface PathsParts {
  readonly clock: Clock
  readonly transport: Dialler
  readonly nextStream: () => StreamId
  /** The address of a living member that has links. */
  readonly addressOf: (name: string) => Address | undefined
  /** Dials a member unless its link is connected or dials already. Returns whether it is connected. */
  readonly connect: (name: string) => boolean
  readonly onChange: (name: string) => void
}

/** Why dials to a member fail. */
export interface PathFault {
  readonly address: Address
  /** When the first of them began. */
  readonly sinceMs: Millis
  readonly reason: string
}

interface Doubt extends PathFault {
  reason: string
  failures: number
  isBroken: boolean
  retryAtMs: Millis
}

/** A dial that only tests the path, beside a connection whose receipts are late. */
interface Check {
  readonly name: string
  readonly untilMs: Millis
}

const BROKEN_AFTER_MS = 2000
/** The time that a first dial has for its answer. */
const DIAL_MS = 1000
const RETRY_MS_MIN = 500
const RETRY_MS_MAX = 4000

export class Paths {
  readonly #parts: PathsParts
  readonly #alarm: Deadline
  readonly #doubtByName = new Map<string, Doubt>()
  readonly #checkByStream = new Map<StreamId, Check>()

  constructor(parts: PathsParts) {
    this.#parts = parts
    this.#alarm = new Deadline(parts.clock, () => this.#look())
  }

  /** Undefined unless the path to the member is broken. */
  faultOf(name: string): PathFault | undefined {
    const doubt = this.#doubtByName.get(name)
    return doubt?.isBroken === true ? doubt : undefined
  }

  /** The members to which the path is broken. */
  broken(): readonly string[] {
    return [...this.#doubtByName].filter(([, doubt]) => doubt.isBroken).map(([name]) => name)
  }

  /** Notes a dial that has failed. */
  failed(name: string, reason: string): void {
    const { addressOf, clock, onChange } = this.#parts
    const address = addressOf(name)
    if (address === undefined) return
    const nowMs = clock.now()
    const sinceMs = reason === REASON_TEXT.timeout ? nowMs - DIAL_MS : nowMs
    const first = { address, sinceMs, reason, failures: 0, isBroken: false, retryAtMs: 0 }
    const doubt = this.#doubtByName.get(name) ?? first
    this.#doubtByName.set(name, doubt)
    doubt.reason = reason
    doubt.retryAtMs =
      nowMs + backOffMs(Math.floor(doubt.failures++ / 4), RETRY_MS_MIN, RETRY_MS_MAX)
    this.#alarm.by(doubt.retryAtMs)
    if (doubt.isBroken || nowMs - doubt.sinceMs < BROKEN_AFTER_MS) return
    doubt.isBroken = true
    onChange(name)
  }

  /** Forgets the failures, because bytes have arrived from the member, or it has gone. */
  clear(name: string): void {
    const doubt = this.#doubtByName.get(name)
    if (doubt === undefined) return
    this.#doubtByName.delete(name)
    if (doubt.isBroken) this.#parts.onChange(name)
  }

  /** Failures at one address say nothing about another. */
  memberChanged(name: string): void {
    const address = this.#doubtByName.get(name)?.address
    if (address && this.#parts.addressOf(name)?.equals(address) !== true) this.clear(name)
  }

  /** Opens a stream and closes it at once. That tells a broken path from a busy member. */
  check(name: string): void {
    const { addressOf, clock, nextStream, transport } = this.#parts
    const address = addressOf(name)
    if (address === undefined || this.#isChecking(name)) return
    const [stream, untilMs] = [nextStream(), clock.now() + DIAL_MS]
    this.#checkByStream.set(stream, { name, untilMs })
    this.#alarm.by(untilMs)
    transport.open(stream, address)
  }

  /** Handles an input of the transport if it belongs to a check; false if it does not. */
  take(input: StreamInput): boolean {
    const name = this.#endCheck(input.stream)
    if (name === undefined) return false
    if (input.kind === 'closed') this.failed(name, REASON_TEXT[input.reason])
    else this.clear(name)
    return true
  }

  stop(): void {
    this.#alarm.stop()
    for (const stream of this.#checkByStream.keys()) this.#endCheck(stream)
  }

  #isChecking(name: string): boolean {
    return [...this.#checkByStream.values()].some((check) => check.name === name)
  }

  #endCheck(stream: StreamId): string | undefined {
    const name = this.#checkByStream.get(stream)?.name
    if (this.#checkByStream.delete(stream)) this.#parts.transport.close(stream)
    return name
  }

  #look(): void {
    const nowMs = this.#parts.clock.now()
    for (const [stream, { name, untilMs }] of this.#checkByStream) {
      if (nowMs < untilMs) this.#alarm.by(untilMs)
      else if (this.#endCheck(stream)) this.failed(name, REASON_TEXT.timeout)
    }
    for (const [name, doubt] of this.#doubtByName) {
      if (nowMs >= doubt.retryAtMs) {
        doubt.retryAtMs = nowMs + RETRY_MS_MAX
        if (this.#parts.connect(name)) this.check(name)
      }
      this.#alarm.by(doubt.retryAtMs)
    }
  }
}
