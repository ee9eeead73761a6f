// The event loop of a node: gives inputs to the core one at a time, carries out its effects, and
// keeps one alarm for its deadline. An input that arrives meanwhile waits, so the order is kept and
// the core is never re-entered. When the alarm rings, packets that have already arrived are read
// before the core may judge a timeout: a late event loop must never accuse a healthy member.

import {
  assert,
  type Effect,
  type Input,
  type KeptRecord,
  type Machine,
  type Millis,
  type Notice,
} from '../core/index.ts'
import type { Alarm, Clock } from './base/clock.ts'
import type { Part } from './base/part.ts'
import type { Transport, TransportInput } from './base/transport.ts'

export interface DriverParts {
  readonly machine: Machine
  readonly clock: Clock
  /** Alarms are delayed to a multiple of this, so that nodes in one process wake up together. */
  readonly gridMs: Millis
  /** Where in their interval the probes are due. */
  readonly phaseMs?: Millis
  /** Called after an internal error of the core or of `take`, when the driver has stopped. */
  readonly onFailure: (error: unknown) => void
  /** Receives every input with the time at which it is applied. */
  readonly record?: ((now: Millis, input: Input) => void) | undefined
}

/** Where the effects of the core go. These parts give commands, so they are built after the driver. */
export interface DriverOutputs {
  readonly transport: Transport
  /** Datagrams that still wait at a tick add to its lag. */
  readonly backlog?: { readonly readingMs: Millis } | undefined
  /** Receives every notice, inside the loop: it must not throw and should be quick. */
  readonly onNotice: (notice: Notice) => void
  readonly onTick?: ((nowMs: Millis) => void) | undefined
  /** Takes the records that must be kept on disk, if there is a disk. */
  readonly keep?: ((records: readonly KeptRecord[]) => void) | undefined
  /** Takes the inputs of streams that the host keeps; false for those of the core. */
  readonly take?: ((input: TransportInput) => boolean) | undefined
}

/** After a longer delay, more packets may wait than one event loop iteration reads. */
const LATE_MS = 20
/** The most iterations that a late tick waits while packets keep arriving. */
const LATE_ITERATIONS_MAX = 32
/** The longest such wait. In a busy process every tick is late, and every iteration brings packets. */
const LATE_WAIT_MS = 100
const WALL_CHECK_MS = 60_000
const WALL_STEP_MS = 10
const TICK: Input = { kind: 'tick' }

export class Driver implements Part {
  readonly #parts: DriverParts
  readonly #alarm: Alarm
  readonly #onIteration: () => void
  #outputs: DriverOutputs | undefined
  #waiting: Input[] = []
  #busy = false
  #stopped = false
  /** When the alarm rings; Infinity while it is not set. */
  #alarmAtMs = Number.POSITIVE_INFINITY
  /** An iteration that will tick is scheduled. */
  #isTickPending = false
  #lateIterationsLeft = 0
  #lateUntilMs = 0
  #fedInIteration = 0
  #wallOffsetMs = 0
  #wallCheckAtMs = Number.NEGATIVE_INFINITY
  #lateMs = 0
  #lateMsMax = 0
  #ticks = 0

  constructor(parts: DriverParts) {
    this.#parts = parts
    this.#alarm = parts.clock.alarm(() => this.#rung())
    this.#onIteration = () => this.#tickOrWait()
  }

  /**
   * Unix time minus machine time, as the core received it. It changes only when the wall clock is
   * moved, so that a moment has the same Unix time whenever it is read.
   */
  get wallOffsetMs(): Millis {
    const offsetMs = this.#parts.clock.wallOffset()
    return this.#isMoved(offsetMs) ? offsetMs : this.#wallOffsetMs
  }

  #isMoved(offsetMs: Millis): boolean {
    return Math.abs(offsetMs - this.#wallOffsetMs) > WALL_STEP_MS
  }

  /** Starts: gives the core the offset of the wall clock, and listens to the transport. */
  start(outputs: DriverOutputs): void {
    this.#outputs = outputs
    this.#checkWall(this.#parts.clock.now())
    const { take, transport } = outputs
    transport.listen((input) => {
      try {
        if (this.#stopped || take?.(input) !== true) this.feed(input)
      } catch (error) {
        this.#fail(error)
      }
    })
  }

  /** Applies one input, or queues it while another is being applied. */
  feed(input: Input): void {
    if (this.#stopped) return
    if (input.kind !== 'command') this.#fedInIteration++
    if (this.#busy) {
      this.#waiting.push(input)
      return
    }
    this.#busy = true
    try {
      this.#apply(input)
      while (this.#waiting.length > 0) this.#applyWaiting()
    } catch (error) {
      this.#fail(error)
    }
    this.#busy = false
    this.#rearm()
  }

  /** The time of a periodic timer's next turn, within `everyMs`. These turns meet the probes, and share their wake-up. */
  readonly nextTurn = (everyMs: Millis): Millis => {
    const { clock, gridMs, phaseMs = 0 } = this.#parts
    const firstMs = Math.ceil(phaseMs / gridMs) * gridMs
    return firstMs + (Math.floor((clock.now() - firstMs) / everyMs) + 1) * everyMs
  }

  /** Ends the loop; every later input is ignored. */
  stop(): void {
    this.#stopped = true
    this.#waiting = []
    this.#alarm.clear()
  }

  /** The delay of the last wake-up, the longest delay, and the number of ticks. */
  counters(): Readonly<Record<string, number>> {
    return {
      loop_lag_ms: this.#lateMs,
      loop_lag_ms_max: this.#lateMsMax,
      ticks_total: this.#ticks,
    }
  }

  #applyWaiting(): void {
    const inputs = this.#waiting
    this.#waiting = []
    for (const input of inputs) this.#apply(input)
  }

  #apply(input: Input): void {
    if (this.#stopped) return
    const now = this.#parts.clock.now()
    this.#parts.record?.(now, input)
    for (const effect of this.#parts.machine.step(now, input)) this.#carryOut(effect)
  }

  #carryOut(effect: Effect): void {
    assert(this.#outputs !== undefined, 'no part gives a command before the start')
    const { keep, onNotice, transport } = this.#outputs
    switch (effect.kind) {
      case 'send':
        transport.send(effect.to, effect.bytes)
        break
      case 'open':
        transport.open(effect.stream, effect.to)
        break
      case 'write':
        transport.write(effect.stream, effect.bytes)
        break
      case 'close':
        transport.close(effect.stream)
        break
      case 'notify':
        onNotice(effect.notice)
        break
      case 'keep':
        keep?.(effect.records)
    }
  }

  #fail(error: unknown): void {
    this.stop()
    this.#parts.onFailure(error)
  }

  /** Sets the alarm if the deadline has moved to another step of the grid. */
  #rearm(): void {
    if (this.#stopped || this.#isTickPending) return
    const { deadline } = this.#parts.machine
    const lateMs = this.#parts.clock.now() - deadline
    const atMs = Math.ceil(deadline / this.#parts.gridMs) * this.#parts.gridMs
    if (lateMs >= 0) this.#tickSoon(lateMs)
    else if (atMs !== this.#alarmAtMs) this.#setAlarm(atMs)
  }

  #setAlarm(atMs: Millis): void {
    this.#alarmAtMs = atMs
    this.#alarm.set(atMs)
  }

  #rung(): void {
    const lateMs = this.#parts.clock.now() - this.#alarmAtMs
    this.#alarmAtMs = Number.POSITIVE_INFINITY
    if (!this.#stopped && !this.#isTickPending) this.#tickSoon(lateMs)
  }

  /** Ticks in the next event loop iteration, after its sockets have been read. */
  #tickSoon(lateMs: Millis): void {
    this.#lateMs = lateMs
    this.#lateMsMax = Math.max(this.#lateMsMax, lateMs)
    if (lateMs > LATE_MS) {
      this.#lateIterationsLeft = LATE_ITERATIONS_MAX
      this.#lateUntilMs = this.#parts.clock.now() + LATE_WAIT_MS
    }
    this.#awaitIteration()
  }

  #awaitIteration(): void {
    this.#isTickPending = true
    this.#fedInIteration = 0
    this.#parts.clock.soon(this.#onIteration)
  }

  /**
   * Ticks, because the sockets have been read. After a delay, waits as long as more packets arrive.
   */
  #tickOrWait(): void {
    this.#isTickPending = false
    if (this.#stopped) return
    const now = this.#parts.clock.now()
    if (this.#lateIterationsLeft > 0 && this.#fedInIteration > 0 && now < this.#lateUntilMs) {
      this.#lateIterationsLeft--
      this.#awaitIteration()
      return
    }
    this.#lateIterationsLeft = 0
    this.#ticks++
    this.#checkWall(now)
    this.#outputs?.onTick?.(now)
    const backlogMs = this.#outputs?.backlog?.readingMs
    this.feed(backlogMs ? { kind: 'tick', backlogMs } : TICK)
  }

  /** Gives the core the offset of the wall clock, at the start and after it was moved. */
  #checkWall(now: Millis): void {
    if (now < this.#wallCheckAtMs) return
    const first = this.#wallCheckAtMs === Number.NEGATIVE_INFINITY
    const offsetMs = this.#parts.clock.wallOffset()
    this.#wallCheckAtMs = now + WALL_CHECK_MS
    if (!first && !this.#isMoved(offsetMs)) return
    this.#wallOffsetMs = offsetMs
    this.feed({ kind: 'wall', offsetMs })
  }
}
