// Sends requests about a key to one of its voters (voter/voter.ts), which may be this node. Callers use it for their
// own runs, and trustees for those of departed processes. It keeps no state, and counts no votes.

import { backOffMs } from '../../../../core/base/back-off.ts'
import type { Millis } from '../../../../core/index.ts'
import type { TableHost } from '../../hand-over/table.ts'
import type { ClaimBatches } from './claim-batches.ts'
import {
  type ClaimRequest,
  hashOfPanel,
  type KeyOfRun,
  NO_PANEL,
  type QueueState,
} from './claim-messages.ts'
import { type Claim, LEASE_MS } from './claims.ts'
import { NEAREST, type Panel, type View } from './rule.ts'

export interface AskOptions extends Pick<ClaimRequest, 'hasWon' | 'yields'> {
  readonly timeoutMs?: Millis | undefined
  /** The caller's panel, which the voter compares with its own. */
  readonly panel?: Panel | undefined
}

/** The answer of one member. */
export interface Vote extends View {
  /** The run that has the key there; null if the member has no room. */
  readonly claim: Claim | null
  /** The number of members in the cluster, as it counts. */
  readonly size: number
}

interface Waiter extends QueueState {
  readonly lostTurns: number
  /** The time that this node needs to use a turn. */
  readonly ownTurnMs: Millis
}

export class VoterClient {
  readonly #host: TableHost
  readonly #batches: ClaimBatches

  constructor(host: TableHost, batches: ClaimBatches) {
    this.#host = host
    this.#batches = batches
  }

  /** Asks a member, or this node itself, to note that a key is taken. */
  async ask(member: string, claim: Claim, asking: AskOptions): Promise<Vote> {
    const { hasWon, yields, timeoutMs, panel } = asking
    const request = { put: [claim], hasWon, yields, view: panel && hashOfPanel(panel) }
    const {
      size,
      isNew = false,
      claims,
      panels,
      processes,
    } = await this.#batches.send(member, request, timeoutMs)
    const [held] = claims
    if (held === undefined) throw new Error(`${member} did not answer for the key`)
    return {
      size,
      isNew,
      claim: held,
      panels: panel && panels?.length === 0 ? [panel] : panels,
      processes,
    }
  }

  /** Frees a key at a member, for a run that has not won. It waits there as the run's votes do, and so keeps their order. */
  withdraw(member: string, { key, run }: KeyOfRun, hasQuorum: boolean): void {
    const view = hasQuorum ? undefined : NO_PANEL
    this.#batches.send(member, { free: { key, run }, put: [], hasWon: false, view }).catch(() => {})
  }

  /** Frees a key at a member, for a run that has won. If this is lost, the member asks about the run later (blocking-runs.ts). */
  release(member: string, { key, run }: KeyOfRun): void {
    this.#batches.send(member, { free: { key, run }, put: [], hasWon: true }).catch(() => {})
  }

  /** Names this node to the deputy of a key. Each turn that won nothing doubles its idle limit. */
  awaitKey(key: string, { lostTurns, ownTurnMs, hasBacklog, isFailing }: Waiter): void {
    const { paths, roster } = this.#host
    const [root, deputy, third] = roster.nearest(key, NEAREST)
    if (!root || !deputy || !third || paths.isDoubted(deputy)) return
    const firstMs = Math.max(2 * paths.lateAfterMs(root), ownTurnMs)
    const awaits = {
      key,
      patienceMs: backOffMs(lostTurns, firstMs, LEASE_MS),
      hasBacklog: hasBacklog || undefined,
      isFailing: isFailing || undefined,
    }
    this.#batches.send(deputy, { awaits, put: [], hasWon: true }).catch(() => {})
  }
}
