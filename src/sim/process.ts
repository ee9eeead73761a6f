// One process of a virtual member: a core, and the work that a host does around it. Effects go to
// the virtual network; the core's timer is an entry in the agenda. A process can be paused (all
// inputs wait), stalled (messages wait in both directions, timers run) or slow (inputs cost time).

import {
  type Address,
  assert,
  type Effect,
  type Input,
  type KeptRecord,
  type Machine,
  type MemberView,
  type Millis,
  type Notice,
  type Reads,
} from '../core/index.ts'
import { InputQueue } from './input-queue.ts'
import { Gate, packetBytes } from './network/gate.ts'
import type { Network } from './network/network.ts'
import type { Receiver } from './network/streams.ts'
import type { Happening, Sizes } from './observation.ts'
import { OwnClock } from './process-clock.ts'

/** The parts of a virtual process. */
export interface ProcessParts {
  readonly id: string
  readonly machine: Machine & Reads
  readonly address: Address
  readonly network: Network
  /** Its monotonic clock at virtual time 0; different for each process. */
  readonly clockOffsetMs: Millis
  readonly observe: (process: Process, happening: Happening) => void
  /** Writes the core's records to the member's disk. */
  readonly keep?: (process: Process, records: readonly KeptRecord[]) => void
  /** Whether transitions include the row after the step; off where that takes too much memory. */
  readonly rows?: boolean
}

/** An assertion fails above this many ticks at one time: the core is then in an endless loop. */
const TICKS_AT_ONCE_MAX = 10_000

/** One process run of a virtual member, with clocks that can be wrong. */
export class Process implements Receiver {
  readonly id: string
  readonly machine: Machine & Reads
  readonly address: Address
  /** Number of timer ticks so far; an idle core has few. */
  ticks = 0
  /** Number of inputs that the core has handled. */
  steps = 0
  #network: Network
  readonly #clock: OwnClock
  #observe: ProcessParts['observe']
  readonly #keep: (records: readonly KeptRecord[]) => void
  #rows: boolean
  #isRunning = true
  readonly #paused = new Gate<Input>(packetBytes)
  readonly #inbox = new Gate<Input>(packetBytes)
  readonly #outgoing = new Gate<Effect>(() => 0)
  readonly #queue: InputQueue
  #sendFailure: { readonly reason: string; readonly share: number } | undefined
  #dialsFail = false
  #alarmMs = Number.POSITIVE_INFINITY
  #lastNowMs = Number.NEGATIVE_INFINITY
  #lastTickMs = Number.NEGATIVE_INFINITY
  #ticksAtOnce = 0
  /** A tick is queued or under way; no other is needed until the core has handled it. */
  #tickWaits = false

  constructor(parts: ProcessParts) {
    this.id = parts.id
    this.machine = parts.machine
    this.address = parts.address
    this.#network = parts.network
    this.#clock = new OwnClock(parts.clockOffsetMs)
    this.#observe = parts.observe
    this.#keep = (records) => parts.keep?.(this, records)
    this.#rows = parts.rows ?? false
    this.#queue = new InputQueue(parts.network.agenda, (input) => this.#stepLate(input))
    parts.network.attach(parts.address, this)
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  /** The present time on this process's monotonic clock. */
  get nowMs(): Millis {
    return this.#clock.at(this.#network.agenda.nowMs)
  }

  /** Difference between virtual time and this process's monotonic clock. */
  get trueOffsetMs(): Millis {
    return this.#network.agenda.nowMs - this.nowMs
  }

  /** Present sizes of its tables and queues, for the checker of limits. */
  sizes(): Sizes {
    const views = this.machine.memberViews()
    const queued = this.machine.queued()
    let evidence = 0
    for (const { name } of views) {
      evidence = Math.max(evidence, this.machine.evidence(name).length)
    }
    return {
      members: views.length,
      departed: views.filter(({ status }) => status === 'dead' || status === 'left').length,
      queuedMembership: queued.membership,
      queuedUser: queued.user,
      evidence,
      streams: this.#network.streams.count(this),
    }
  }

  /** Handles an input from the network or from a test. */
  receive(input: Input): void {
    if (!this.#isRunning) return
    if (this.#paused.holds(input)) return
    if (isMessage(input) && this.#inbox.holds(input)) return
    this.#queue.take(input)
  }

  pause(): void {
    this.#paused.shut()
  }

  /** Ends a pause: the process handles the waiting inputs first, then the late tick. */
  resume(): void {
    for (const input of this.#paused.open()) this.receive(input)
    this.#alarmMs = Number.POSITIVE_INFINITY
    this.#tickWaits = true
    this.receive({ kind: 'tick' })
  }

  /** Holds messages in both directions while timers run, as in Lifeguard's experiments. */
  stall(): void {
    this.#inbox.shut()
    this.#outgoing.shut()
  }

  /** Ends a stall: sends the waiting messages first, then handles the received ones. */
  unstall(): void {
    for (const effect of this.#outgoing.open()) if (this.#isRunning) this.#carryOut(effect)
    for (const input of this.#inbox.open()) this.receive(input)
  }

  /** Makes each input cost `costMs` of the process's time; 0 is normal. */
  slowDown(costMs: Millis): void {
    this.#queue.setCost(costMs)
  }

  /** Makes its monotonic clock advance `rate` ms per millisecond; 1 is correct. */
  drift(rate: number): void {
    this.#clock.setRate(this.#network.agenda.nowMs, rate)
    this.#setAlarmAnew()
  }

  /** Moves its monotonic clock ahead, so that due timers fire late. */
  leap(aheadMs: Millis): void {
    this.#clock.leap(this.#network.agenda.nowMs, aheadMs)
    this.#setAlarmAnew()
  }

  /** Makes this share of sends fail with `reason`; undefined ends the fault. */
  failSends(reason: string | undefined, share = 1): void {
    this.#sendFailure = reason === undefined ? undefined : { reason, share }
  }

  /** `fail`: dials fail at once, as without free file descriptors. `work`: they succeed again. */
  failDials(doFail: 'fail' | 'work'): void {
    this.#dialsFail = doFail === 'fail'
  }

  /** Kills the process; it sends no leave message. */
  stop(afterwards: 'refuses' | 'silent'): void {
    if (!this.#isRunning) return
    this.#isRunning = false
    this.#network.detach(this.address, afterwards)
    this.#observe(this, { kind: 'stopped' })
  }

  #stepLate(input: Input): void {
    if (!this.#isRunning) return
    if (!this.#paused.holds(input)) this.#step(input)
  }

  #step(input: Input): void {
    if (input.kind === 'packet') {
      this.#observe(this, { kind: 'heard', from: input.from, sizeBytes: input.bytes.length })
    }
    if (input.kind === 'tick') this.#countTick()
    const nowMs = Math.max(this.nowMs, this.#lastNowMs)
    this.#lastNowMs = nowMs
    this.steps++
    for (const effect of this.machine.step(nowMs, input)) this.#carryOut(effect)
    this.#setAlarm()
  }

  #countTick(): void {
    this.#tickWaits = false
    this.ticks++
    const byMs = this.nowMs - this.machine.deadline
    if (byMs >= 1) this.#observe(this, { kind: 'late', byMs })
    const { nowMs } = this.#network.agenda
    this.#ticksAtOnce = nowMs === this.#lastTickMs ? this.#ticksAtOnce + 1 : 0
    this.#lastTickMs = nowMs
    assert(this.#ticksAtOnce < TICKS_AT_ONCE_MAX, 'a deadline moves on when its tick has come')
  }

  #carryOut(effect: Effect): void {
    if (isMessageOut(effect) && this.#outgoing.holds(effect)) {
      if (effect.kind === 'send') this.#observe(this, { kind: 'held back', to: effect.to })
      return
    }
    switch (effect.kind) {
      case 'send':
        this.#send(effect.to, effect.bytes)
        break
      case 'open':
        this.#open(effect)
        break
      case 'write':
        this.#network.streams.write(this, effect.stream, effect.bytes)
        break
      case 'close':
        this.#network.streams.close(this, effect.stream)
        break
      case 'keep':
        this.#observe(this, { kind: 'kept', records: effect.records })
        this.#keep(effect.records)
        break
      case 'notify':
        this.#tell(effect.notice)
    }
  }

  #open(effect: Extract<Effect, { kind: 'open' }>): void {
    if (!this.#dialsFail) {
      this.#observe(this, { kind: 'dialled', to: effect.to })
      this.#network.streams.open(this, this.address, effect)
      return
    }
    const { agenda, tally } = this.#network
    tally.dialsFailed++
    const { stream } = effect
    agenda.at(agenda.nowMs, () => this.receive({ kind: 'closed', stream, reason: 'limit' }))
  }

  #send(to: Address, bytes: Uint8Array): void {
    const failure = this.#sendFailure
    const { agenda, random, tally } = this.#network
    if (failure === undefined || !random.chance(failure.share)) {
      this.#observe(this, { kind: 'sent', to, bytes })
      this.#network.send(this.address, to, bytes)
      return
    }
    tally.sendsFailed++
    this.#observe(this, { kind: 'held back', to })
    const { reason } = failure
    agenda.at(agenda.nowMs, () => this.receive({ kind: 'sendFailed', to, reason }))
  }

  #tell(notice: Notice): void {
    if (notice.kind === 'transition') {
      const row = this.#rows ? this.#rowOf(notice.subject, notice) : undefined
      this.#observe(this, { row, ...notice })
    } else {
      this.#observe(this, { kind: 'notice', notice })
    }
  }

  #rowOf(
    subject: string,
    after: { readonly to: string; readonly incarnation: number },
  ): MemberView | undefined {
    const row = this.machine.memberView(subject)
    return row?.status === after.to && row.incarnation === after.incarnation ? row : undefined
  }

  /** Replaces the planned tick after the clock has changed. */
  #setAlarmAnew(): void {
    this.#alarmMs = Number.POSITIVE_INFINITY
    this.#setAlarm()
  }

  // Only the latest planned tick counts; the agenda entries of earlier ones do nothing.
  #setAlarm(): void {
    const dueMs = this.#clock.virtualAt(this.machine.deadline)
    if (!this.#isRunning || dueMs >= this.#alarmMs) return
    this.#planTick(dueMs)
  }

  #planTick(dueMs: Millis): void {
    if (dueMs === Number.POSITIVE_INFINITY) {
      this.#alarmMs = dueMs
      return
    }
    const { agenda } = this.#network
    const alarmMs = Math.max(dueMs, agenda.nowMs)
    this.#alarmMs = alarmMs
    agenda.at(alarmMs, () => {
      if (this.#alarmMs === alarmMs) this.#ring()
    })
  }

  #ring(): void {
    this.#alarmMs = Number.POSITIVE_INFINITY
    if (!this.#isRunning || this.#paused.isShut || this.#tickWaits) return
    const dueMs = this.machine.deadline
    const atMs = this.#clock.virtualAt(dueMs)
    if (atMs > this.#network.agenda.nowMs) {
      this.#planTick(atMs)
      return
    }
    // Converting the deadline to virtual time and back may round it down by its last bit.
    this.#lastNowMs = Math.max(this.#lastNowMs, Math.min(dueMs, this.nowMs + 1e-6))
    this.#tickWaits = true
    this.receive({ kind: 'tick' })
  }
}

/** Whether an effect is a message to another process, not a call to the process's own host. */
function isMessageOut({ kind }: Effect): boolean {
  return kind !== 'notify' && kind !== 'keep'
}

/** Whether an input comes from the network, not from the process's own host. */
function isMessage({ kind }: Input): boolean {
  return kind !== 'tick' && kind !== 'command' && kind !== 'wall'
}
