// The calls that wait in line for a taken key: locks, singletons, and `once` with `wait`.
//
// A call makes an attempt. If that misses, it takes a place in the line of the key (lines/lines.ts), names itself to
// the deputy (lines/deputy.ts), and makes the next attempt on its turn.

import { backOffMs } from '../../../../core/base/back-off.ts'
import { HearsayError, type Millis } from '../../../../core/index.ts'
import { type Budget, COST_BYTES } from '../../../base/budget.ts'
import { LEASE_MS } from '../../base/times.ts'
import { type Claim, hasBegun, isFinished } from '../protocol/claims.ts'
import { type AttemptOptions, type AttemptParts, DECIDE_MS_MIN } from './attempt.ts'
import { type Call, isCrowded, titleOf } from './call.ts'
import { CallWait } from './call-wait.ts'
import type { JoinWait } from './join-wait.ts'
import { Lease } from './lease.ts'
import { AWAITED, delayOf, errorOf, type Miss, queueFull, timedOut, withTitle } from './misses.ts'

const WAITING_CALLS_MAX = 100_000

/** The steps that leases.ts shares with the calls that wait in no line. */
interface LineCallsParts extends AttemptParts {
  readonly budget: Budget
  readonly join: JoinWait
  attempt(wait: CallWait, line: AttemptOptions['line'], withinMs: Millis): Promise<Lease | Miss>
  awaitEarlierWrites(wait: CallWait): Promise<unknown> | undefined
  checkBudget(call: Call): void
}

export class LineCalls {
  readonly #leases: LineCallsParts
  #waitingCalls = 0

  constructor(leases: LineCallsParts) {
    this.#leases = leases
  }

  /** Throws if too many calls wait. `queuedCalls` are those that wait outside this class. */
  checkRoom(call: Call, queuedCalls = 0): void {
    const calls = this.#waitingCalls + queuedCalls
    if (calls >= WAITING_CALLS_MAX)
      throw queueFull(call, this.#leases.faults, `${calls} calls wait for keys`, true)
    this.#leases.checkBudget(call)
  }

  /** Waits for the lease of a lock or singleton. Those release their keys, so a finished key is an error. */
  awaitLease(call: Call, wait = new CallWait(this.#leases, call)): Promise<Lease> {
    return this.#await<never>(wait, usedByJob)
  }

  /** Waits for the lease of a job, or until another run has finished it and this node has the writes of that run. */
  awaitEnd(call: Call): Promise<Lease | Claim> {
    this.checkRoom(call)
    return this.#await(new CallWait(this.#leases, call), async (finished, wait) => {
      const arrival = this.#leases.awaitEarlierWrites(wait)
      if (arrival && !(await arrival)) throw errorOf(call, { kind: 'behind' })
      return finished
    })
  }

  async #await<T>(
    wait: CallWait,
    onFinished: (finished: Claim, wait: CallWait) => Promise<T>,
  ): Promise<Lease | T> {
    const leases = this.#leases
    const { call } = wait
    this.#waitingCalls++
    leases.budget.add(COST_BYTES.keyCall)
    try {
      const joining = leases.join.await(wait)
      if (joining !== undefined) await joining
      const { roster } = leases.host
      let delay = isCrowded(call, roster) || this.#yieldsToWaiters(call) ? AWAITED : undefined
      let rival = this.#knownRival(call)
      if (rival !== undefined) delay = delayOf({ kind: 'lost', claim: rival })
      for (let turns = 0; ;) {
        if (delay !== undefined) {
          // A try takes no place in the line, since that place would keep the next try from a free lock.
          if (call.isTry) throw timedOut(call, delay)
          wait.noteDelay(delay)
          if (delay.reason === 'busy' && !isCrowded(call, roster))
            this.#callDeputy(wait, turns++, rival)
          await this.#awaitTurn(wait)
        }
        const taken = await leases.attempt(wait, delay ? 'turn' : 'arriving', DECIDE_MS_MIN)
        if (taken instanceof Lease) return taken
        rival = taken.kind === 'lost' ? taken.claim : undefined
        if (rival !== undefined && isFinished(rival)) return await onFinished(rival, wait)
        // The next turn may come before the timer of the wait, so the loop checks the time limit itself.
        const { timeoutMs, wholeMs } = wait.rest()
        if (delay !== undefined && timeoutMs === 0) throw timedOut(call, delayOf(taken), wholeMs)
        delay = delayOf(taken)
      }
    } catch (error) {
      throw withTitle(error, call)
    } finally {
      leases.budget.remove(COST_BYTES.keyCall)
      this.#waitingCalls--
    }
  }

  /** A lock needs no bid to learn that others wait at this node. A try bids anyway, since it gets no turn. */
  #yieldsToWaiters({ isTry, key, kind }: Call): boolean {
    return kind === 'lock' && !isTry && this.#leases.voter.lines.isAwaited(key)
  }

  /** A scheduled job waits right after it has lost a vote, so a further bid would lose too. */
  #knownRival({ isScheduled, key }: Call): Claim | undefined {
    const claim = isScheduled ? this.#leases.voter.claimOf(key) : undefined
    return claim?.stage === 'running' ? claim : undefined
  }

  /** Names this node to the deputy of a key. Each turn that won nothing doubles the time for which the key may stay idle. */
  #callDeputy(wait: CallWait, lostTurns: number, rival: Claim | undefined): void {
    const { client, council, host, voter } = this.#leases
    const { paths } = host
    const { ownTurnMs } = voter.lines
    const [root, deputy, third] = council.seatsFor(wait.call.key)
    if (!root || !deputy || !third || paths.isDoubted(deputy)) return
    // A turn takes two steps: the root receives the release, and sends the turn. A late root gets time for only one.
    const steps = paths.isLate(root) ? 1 : 2
    const firstMs = Math.max(steps * paths.lateAfterMs(root), ownTurnMs)
    const awaits = {
      key: wait.call.key,
      patienceMs: backOffMs(lostTurns, firstMs, LEASE_MS),
      hasBacklog: wait.hasBacklog || undefined,
      isFailing: wait.isFailing(ownTurnMs) || undefined,
    }
    client.send(deputy, { awaits, rival: rival && !hasBegun(rival) ? rival : undefined })
  }

  #awaitTurn(wait: CallWait): Promise<void> {
    const { lines } = this.#leases.voter
    const group = this.#leases.pausesOf(wait.call)
    return wait.until(({ resolve }) => lines.enter(wait.call.key, resolve), { group })
  }
}

function usedByJob({ holder }: Claim, { call }: CallWait): never {
  const text = `${titleOf(call)}: ${holder} has used the key '${call.key}' for a job; rename that job`
  throw new HearsayError('HEARSAY_CONFIG', text)
}
