// Notices calls that wait while nobody lets virtual time pass. For `ready` of a node that the cluster
// began with, it lets the time pass itself, since applications begin with that call. So it does for
// an awaited write or `broadcast`, for `extend`, and for a `publish` that only waits for the next iteration of
// its event loop. For any other call it prints one hint.
//
// Invariant: a test that calls `run`, `until` or `complete` in the same turn as its call sees no
// difference. The test gets a copy of the call's promise. Only the original gets a handler here, so a
// rejection that the test ignores stays unhandled.

import type { Millis } from '../../core/index.ts'
import { EffectPromise, isObject, loggerOf, type Node, realClock } from '../../host/index.ts'
import { realTurn } from './real-turn.ts'
import type { VirtualTime } from './virtual-time.ts'

/** Real time. Test runners give up after 2 to 5 s. */
const HINT_AFTER_MS = 1000
/** The most virtual time that passes for a call of `ready`. */
const READY_MS = 3000
/** The same for writes and broadcasts, which end by their own limits before that. */
const EFFECT_MS = 600_000
/** The same for other calls. `extend` gets the default lease. */
const MS_BY_CALL: Readonly<Record<string, Millis>> = {
  'lock.extend': 30_000,
  'node.topic(…).publish': 0,
}
const CALLS_MAX = 1000
/** Calls that return an object with further calls. */
const OPENS =
  /^node\.(?:channel|topic|presence|state\.(?:map|multi|custom|set|counter|flag|max|min))$/
const READY = /^node(?:\.state)?\.ready$/

interface Call {
  readonly name: string
  readonly promise: Promise<unknown>
  /** Virtual time passes for this call until then. */
  readonly drivesUntilMs: Millis
}

type Method = (this: unknown, ...given: unknown[]) => unknown

export class WaitingCalls {
  readonly #time: VirtualTime
  readonly #clock = realClock()
  readonly #hintAlarm = this.#clock.alarm(() => this.#hint())
  readonly #watched = new WeakSet<object>()
  /** A method that returns one promise twice also returns one copy. */
  readonly #copyByPromise = new WeakMap<object, Promise<unknown>>()
  #fresh: Call[] = []
  readonly #waiting = new Set<Call>()
  #isLooking = false
  #hasHinted = false

  constructor(time: VirtualTime) {
    this.#time = time
    time.onChange = () => {
      this.#fresh = []
      this.#hintAlarm.clear()
      for (const call of this.#waiting) if (!this.#drives(call)) this.#waiting.delete(call)
      if (this.#waiting.size > 0) void this.#look()
    }
  }

  /** Replaces the methods of the node in place, so that a test can still spy on them. */
  watch(node: Node, isFirstRun: boolean): void {
    // A test may check that a node which it has started is not ready, or lacks members or keys.
    const mayDrive = ([options]: readonly unknown[]) => {
      const { keys, atLeast = 0 } = Object(options)
      return isFirstRun && keys === undefined && atLeast <= node.members({ status: 'alive' }).length
    }
    const state = { ...node.state, own: this.#wrap({ ...node.state.own }, 'node.state.own') }
    Object.assign(this.#wrap(node, 'node', mayDrive), {
      state: Object.freeze(this.#wrap(state, 'node.state', mayDrive)),
      keys: this.#wrap({ ...node.keys }, 'node.keys'),
    })
  }

  #wrap<T extends object>(owner: T, path: string, mayDrive?: (given: unknown[]) => boolean): T {
    if (this.#watched.has(owner)) return owner
    this.#watched.add(owner)
    for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      if (typeof value !== 'function') continue
      const name = `${path}.${key}`
      Reflect.set(
        owner,
        key,
        this.#method(value as Method, name, READY.test(name) ? mayDrive : undefined),
      )
    }
    return owner
  }

  #method(method: Method, name: string, mayDrive?: (given: unknown[]) => boolean): Method {
    const calls = this
    const opens = OPENS.test(name)
    const usualMs = MS_BY_CALL[name] ?? -1
    return function (...given) {
      let result = method.apply(this, given)
      if (name === 'node.acquire' && result instanceof Promise)
        result = result.then((lock) => calls.#wrap(lock, 'lock'))
      if (opens && isObject(result)) return calls.#wrap(result, `${name}(…)`)
      if (result instanceof EffectPromise) return calls.#whenAwaited(name, result)
      if (!(result instanceof Promise)) return result
      if (!calls.#time.isRunning) {
        const drivesUntilMs = calls.#time.nowMs + (mayDrive?.(given) ? READY_MS : usualMs)
        calls.#note({ name, promise: result, drivesUntilMs })
        if (!calls.#copyByPromise.has(result)) calls.#copyByPromise.set(result, result.then())
      }
      return calls.#copyByPromise.get(result) ?? result
    }
  }

  /** No time passes for a call that the test leaves alone. */
  #whenAwaited(name: string, promise: EffectPromise<unknown>): Promise<unknown> {
    const { onAwait } = promise
    promise.onAwait = () => {
      onAwait?.()
      if (this.#time.isRunning) return
      this.#note({ name, promise, drivesUntilMs: this.#time.nowMs + EFFECT_MS })
    }
    return promise
  }

  #note(call: Call): void {
    // In a loop of awaited calls, the newest is the one that waits.
    if (this.#fresh.length + this.#waiting.size >= CALLS_MAX) this.#fresh.pop()
    if (this.#waiting.size < CALLS_MAX) this.#fresh.push(call)
    void this.#look()
  }

  #drives({ drivesUntilMs }: Call): boolean {
    return this.#time.agenda.nextMs <= drivesUntilMs
  }

  /** Takes one virtual moment in each real turn, so that the test can take over at any time. */
  async #look(): Promise<void> {
    if (this.#isLooking) return
    this.#isLooking = true
    const { agenda } = this.#time
    for (await realTurn(); !this.#time.isRunning; await realTurn()) {
      if (this.#fresh.length > 0) this.#follow(this.#fresh.splice(0))
      else if ([...this.#waiting].some((call) => this.#drives(call))) agenda.runUntil(agenda.nextMs)
      else break
    }
    this.#isLooking = false
    if (this.#waiting.size === 0 || this.#hasHinted || this.#time.isRunning) return
    this.#hintAlarm.set(this.#clock.now() + HINT_AFTER_MS)
  }

  #follow(calls: readonly Call[]): void {
    for (const call of calls) {
      const end = () => {
        this.#waiting.delete(call)
        if (this.#waiting.size === 0) this.#hintAlarm.clear()
      }
      this.#waiting.add(call)
      call.promise.then(end, end)
    }
    // A health check waits only this turn for a node that is ready. No virtual time passes.
    const { agenda } = this.#time
    if (calls.some((call) => READY.test(call.name) && this.#drives(call)))
      agenda.runUntil(agenda.nowMs)
  }

  #hint(): void {
    const name = [...this.#waiting].at(-1)?.name
    this.#hasHinted = true
    loggerOf(undefined, () => 'simCluster').warn(
      {},
      `${name}() waits for virtual time, which passes only in run(), until() and complete(); write await cluster.complete(${name}(…))`,
    )
  }
}
