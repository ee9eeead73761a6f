// Takes each change of a count to the owner of its key, and answers the changes of other members.
//
// The changes of one iteration of the event loop travel to each owner in one batch. Invariant: an owner applies a change when
// it arrives, or not at all. So a caller that has gone on to the next owner finds its hit counted once.
// A change that was not applied is sent again. Its owner holds such a batch for a moment, until the reason has ended.

import { HearsayError, type Millis } from '../../../core/index.ts'
import { type Settle, waitAtMost } from '../../base/async/waiting.ts'
import { listOf, textOf } from '../../base/fields.ts'
import { invariant } from '../../base/invariant.ts'
import type { CoordinationHost } from '../base/host.ts'
import {
  BATCH_CHANGES_MAX,
  type Change,
  type Count,
  type Outcome,
  readChange,
  readOutcome,
  writeChange,
  writeOutcome,
} from './changes.ts'
import { type Body, type Courier, HOLD_MS, LATE_WITHIN_MS, QUIET_MS } from './courier.ts'
import type { Keepers } from './keepers.ts'
import type { KeptCounts } from './kept-counts.ts'
import type { LastAnswers } from './last-answers.ts'

const GIVE_UP_MS = 15_000
const PASSED_OVER_MAX = 64
const STILL_MOVING =
  'rate limit: the count has not reached its new owner; look for a member that blocks or lacks CPU time'

export interface Call {
  readonly change: Change
  /** Undefined once the hit has passed. Only a covered hit has an estimate, with which it passes if its owner is late. */
  caller: (Settle<Count> & { readonly estimate?: Count }) | undefined
  readonly onEnd: ((isCounted: boolean) => void) | undefined
  /** When the change was first put off. */
  sinceMs: Millis | undefined
}

export interface RouterParts {
  readonly host: CoordinationHost
  readonly keepers: Keepers
  readonly courier: Courier
  readonly kept: KeptCounts
  readonly answers: LastAnswers
  readonly quietMs: (name: string) => Millis
  /** Why this node cannot know the count; undefined if it can. Hits that have passed must be counted in any case. */
  readonly refusalOf: (
    change: Change,
    owner: string | undefined,
    hasPassed: boolean,
  ) => Error | undefined
  /** Called before a change is applied here, with the time. */
  readonly onApply: (now: Millis) => void
  readonly onAnswer: (from: string, answer: Body) => void
  /** Another member takes this node for the owner of a key that it gives to this member. Resolves when the placement changes. */
  readonly onDispute: (owner: string) => Promise<unknown>
}

export class Router {
  readonly #parts: RouterParts
  /** Repeated changes have their own batches, so that holding those delays no other hit. */
  readonly #batches = { first: new Map<string, Call[]>(), repeated: new Map<string, Call[]>() }
  #isSendPlanned = false

  constructor(parts: RouterParts) {
    this.#parts = parts
  }

  // ---- asking -----------------------------------------------------------------------------

  /** The count at once, if this node is the owner and nothing is to wait for. */
  apply(change: Change, owner: string | undefined, now: Millis): Count | Promise<Count> {
    const { host, kept } = this.#parts
    const isHere = (owner ?? host.selfName) === host.selfName
    if (isHere && kept.waitOf(change, now) === undefined) return this.#applyHere(change, now)
    return new Promise((resolve, reject) =>
      this.send({ change, caller: { resolve, reject }, onEnd: undefined, sinceMs: undefined }),
    )
  }

  send(call: Call): void {
    const { host, keepers, kept, onApply, refusalOf } = this.#parts
    const [{ change }, now] = [call, host.clock.now()]
    onApply(now)
    const owner = keepers.placement.ownerOf(change.key)
    const refusal = refusalOf(change, owner, call.caller === undefined)
    if (refusal !== undefined) return fail(call, refusal)
    if (now > (call.sinceMs ?? now) + GIVE_UP_MS)
      return fail(call, new HearsayError('HEARSAY_TIMEOUT', STILL_MOVING))
    if (owner !== undefined && owner !== host.selfName) return this.#add(owner, call)
    const wait = kept.waitOf(change, now)
    if (wait === undefined) return succeed(call, this.#applyHere(change, now))
    call.sinceMs ??= now
    void waitAtMost(host.clock, { timeoutMs: HOLD_MS }, wait).then(() => this.send(call))
  }

  #applyHere(change: Change, now: Millis): Count {
    const { answers, kept } = this.#parts
    const count = kept.apply(change, now)
    return answers.mayBeAhead ? answers.note(change, count, now) : count
  }

  #add(owner: string, call: Call): void {
    const batches = this.#batches[call.sinceMs === undefined ? 'first' : 'repeated']
    const calls = batches.get(owner)
    if (calls === undefined) batches.set(owner, [call])
    else calls.push(call)
    if (this.#isSendPlanned) return
    this.#isSendPlanned = true
    this.#parts.host.clock.soon(() => this.flush())
  }

  flush(): void {
    this.#isSendPlanned = false
    for (const batches of [this.#batches.repeated, this.#batches.first]) {
      const all = [...batches]
      batches.clear()
      for (const [owner, calls] of all)
        for (let at = 0; at < calls.length; at += BATCH_CHANGES_MAX)
          this.#sendBatch(owner, calls.slice(at, at + BATCH_CHANGES_MAX))
    }
  }

  #sendBatch(owner: string, calls: readonly Call[]): void {
    const { answers, courier, host, keepers, kept, onAnswer } = this.#parts
    const body = {
      changes: calls.map(({ change }) => writeChange(change)),
      isRepeat: calls[0]?.sinceMs !== undefined || undefined,
      passedOver:
        keepers.passedOver.size > 0 ? [...keepers.passedOver].slice(-PASSED_OVER_MAX) : undefined,
    }
    const mayPass = calls.some(({ caller }) => caller?.estimate !== undefined)
    const stop = mayPass ? host.paths.whenLate(owner, () => calls.forEach(pass)) : undefined
    const end = (outcomes: readonly Outcome[]) => {
      const now = host.clock.now()
      stop?.()
      for (const [at, call] of calls.entries()) {
        const count = outcomes[at]
        if (count === undefined) call.sinceMs ??= now
        if (count === undefined) this.send(call)
        else succeed(call, answers.note(call.change, count, now))
      }
    }
    const sentMs = host.clock.now()
    const read = (answer: Body, isLate: boolean) => {
      const outcomes = listOf(answer.counts, calls.length).map(readOutcome)
      onAnswer(owner, answer)
      if (answer.copies !== undefined && keepers.self.role !== 'none')
        for (const row of listOf(answer.copies, calls.length)) kept.receive(row, owner)
      if (isLate) this.#undo(owner, calls, outcomes, host.clock.now() - sentMs)
      else end(outcomes)
    }
    courier.send(owner, 'changes', body, read, () => end([]))
  }

  /** An owner that has answered too late has applied changes that the next one applies too. */
  #undo(owner: string, calls: readonly Call[], outcomes: readonly Outcome[], ageMs: Millis): void {
    const changes = calls
      .filter(({ change }, at) => canUndo(change, outcomes[at], ageMs))
      .map(({ change }) =>
        writeChange({ ...change, hits: -change.hits, over: undefined, isCovered: true }),
      )
    if (changes.length > 0) void this.#parts.courier.ask(owner, 'undo', { changes }, () => {})
  }

  // ---- answering --------------------------------------------------------------------------

  /**
   * Takes back changes that this node has applied, also if it is no longer their owner. The next one may not have them
   * yet, and would count too few. It has them if this node has dropped their row.
   */
  answerUndo(body: Body): object {
    const { host, kept } = this.#parts
    for (const change of listOf(body.changes, BATCH_CHANGES_MAX).map(readChange))
      if (!kept.undo(change, host.clock.now()))
        this.send({ change, caller: undefined, onEnd: undefined, sinceMs: undefined })
    return {}
  }

  /** `others` has the statuses of the owners that the sender has not chosen. */
  answer(from: string, body: Body, news: object): object | Promise<object> {
    const { host, keepers, kept, onApply, onDispute, quietMs, refusalOf } = this.#parts
    const changes = listOf(body.changes, BATCH_CHANGES_MAX).map(readChange)
    const now = host.clock.now()
    onApply(now)
    // The sender has tried a detour too. But its word is old if the member has spoken since.
    for (const name of listOf(body.passedOver ?? [], PASSED_OVER_MAX).map((one) => textOf(one)))
      if (keepers.placement.lifeByName.has(name) && quietMs(name) >= 0.75 * QUIET_MS)
        keepers.passOver(name)
    const [waits, disputed] = [new Set<Promise<unknown>>(), new Set<string>()]
    const isFromWorker = host.roster.leaves.has(from)
    const counts = changes.map((change) => {
      const owner = keepers.placement.ownerOf(change.key)
      // A worker learns later than its members that their side is cut off.
      const isRefused = isFromWorker && refusalOf(change, owner, change.isCovered === true)
      const ownWait = owner === host.selfName ? kept.waitOf(change, now) : undefined
      const wait = isRefused ? new Promise(() => {}) : ownWait
      if (wait !== undefined) waits.add(wait)
      else if (owner === host.selfName) return writeOutcome(kept.apply(change, now))
      else if (owner !== undefined) disputed.add(owner)
      return writeOutcome(undefined)
    })
    const copies = kept.copiesFor(from, changes)
    if (waits.size + disputed.size === 0) return { counts, copies, ...news }
    for (const owner of disputed) waits.add(onDispute(owner))
    const answer = () => ({
      counts,
      copies,
      others: [...disputed].map((name) => keepers.statusOf(name)),
      ...news,
    })
    const isHeld = (body.isRepeat === true || disputed.size === 0) && !counts.some(Boolean)
    if (!isHeld) return answer()
    return waitAtMost(host.clock, { timeoutMs: HOLD_MS }, Promise.race(waits)).then(answer)
  }
}

/** The window must outlast the undo. A count that has stopped at zero does not show how much a refund has taken. */
function canUndo(
  { how, hits, isCovered, isSigned }: Change,
  count: Outcome,
  ageMs: Millis,
): boolean {
  if (count === undefined || how !== 'add' || hits === 0) return false
  if (count.leftMs !== -1 && count.leftMs <= ageMs + LATE_WITHIN_MS) return false
  return isSigned === true || count.hits > 0 || isCovered === true
}

function pass(call: Call): void {
  const { caller, change } = call
  if (caller?.estimate === undefined) return
  invariant(change.isCovered === true, 'only a covered hit passes without its owner')
  call.caller = undefined
  caller.resolve(caller.estimate)
}

function succeed({ caller, onEnd }: Call, count: Count): void {
  onEnd?.(true)
  caller?.resolve(count)
}

function fail({ caller, onEnd }: Call, error: Error): void {
  onEnd?.(false)
  caller?.reject(error)
}
