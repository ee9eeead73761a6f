// The event loop of a virtual process. An idle loop runs each callback when it is due. A frozen loop
// holds all callbacks. A busy loop runs them in the phases of libuv: timers, sockets, then the work
// of the application, then immediates. So packets may arrive unread before an immediate runs.

import type { Millis } from '../../core/index.ts'
import { type Agenda, Gate } from '../../sim/network/index.ts'

const PHASES = ['timers', 'sockets', 'immediates'] as const
type Phase = (typeof PHASES)[number]

interface Callback {
  readonly run: () => void
  /** The size of its datagram in the socket's buffer; 0 for other callbacks. */
  readonly sizeBytes: number
}

/** libuv reads this many datagrams from a socket in one turn. */
const DATAGRAMS_PER_TURN = 32
/** Each phase has a virtual moment of its own, so that promises continue before the next phase. */
const PHASE_MS = 0.001

const newGate = () => new Gate<Callback>(({ sizeBytes }) => sizeBytes)

export class EventLoop {
  readonly #agenda: Agenda
  readonly #gates = { timers: newGate(), sockets: newGate(), immediates: newGate() }
  #isAlive = true
  #isFrozen = false
  #turnMs: Millis = 0
  /** Agenda entries cannot be cancelled: a phase runs only if this has not changed meanwhile. */
  #changes = 0

  constructor(agenda: Agenda) {
    this.#agenda = agenda
  }

  get isFrozen(): boolean {
    return this.#isFrozen
  }

  /** Runs a callback that is due, as soon as the loop can. */
  enqueue(phase: Phase, run: () => void, sizeBytes = 0): void {
    if (this.#isAlive && !this.#gates[phase].holds({ run, sizeBytes })) run()
  }

  freeze(): void {
    this.#isFrozen = true
    this.#restart()
  }

  thaw(): void {
    this.#isFrozen = false
    this.#restart()
  }

  /** Sets the duration of each turn; 0 makes the loop idle. */
  setTurn(turnMs: Millis): void {
    this.#turnMs = turnMs
    this.#restart()
  }

  /** Stops all callbacks for good. */
  kill(): void {
    this.#isAlive = false
  }

  #restart(): void {
    this.#changes++
    if (this.#isFrozen || this.#turnMs > 0) {
      for (const phase of PHASES) this.#gates[phase].shut()
      if (!this.#isFrozen) this.#schedule('timers', 0)
      return
    }
    for (const phase of PHASES) {
      for (const { run } of this.#gates[phase].open()) if (this.#isAlive) run()
    }
  }

  #schedule(phase: Phase, afterMs: Millis): void {
    const changes = this.#changes
    this.#agenda.at(this.#agenda.nowMs + afterMs, () => {
      if (!this.#isAlive || changes !== this.#changes) return
      if (phase === 'sockets') this.#schedule('immediates', this.#turnMs)
      else this.#schedule(phase === 'timers' ? 'sockets' : 'timers', PHASE_MS)
      this.#runPhase(phase)
    })
  }

  #runPhase(phase: Phase): void {
    const due = this.#gates[phase].open()
    this.#gates[phase].shut()
    let datagrams = 0
    for (const { run, sizeBytes } of due) {
      const mustWait = this.#isFrozen || (sizeBytes > 0 && ++datagrams > DATAGRAMS_PER_TURN)
      if (mustWait) this.enqueue(phase, run, sizeBytes)
      else if (this.#isAlive) run()
    }
  }
}
