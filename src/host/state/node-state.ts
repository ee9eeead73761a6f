// Builds `node.state` from the keys of this node (own-keys.ts), the shared values (shared.ts), and the
// functions that both need.

import {
  type MemberView,
  type Millis,
  type Notice,
  type StateReads,
  stateMetrics,
} from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { SharedKind } from '../api/shared-api.ts'
import type { NodeState } from '../api/state-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import type { EffectCalls } from '../base/async/effect-calls.ts'
import { CallTable } from '../base/call-table.ts'
import type { Clock } from '../base/clock.ts'
import { codecs } from '../base/codecs.ts'
import type { MemberChange, Part } from '../base/part.ts'
import type { JoinGate } from '../messaging/messages/join-gate.ts'
import type { KeyedWritesParts } from './keyed-writes.ts'
import { MAP_READERS, READABLE_REQUEST } from './map-readers.ts'
import { OwnState } from './own-keys.ts'
import { SharedState } from './shared.ts'
import type { StateAsker } from './state-commands.ts'
import { answerComparisons, type CompareParts, compareKey } from './state-compare.ts'
import { explainKey } from './state-explain.ts'
import { laggardsOf, listShared } from './state-listing.ts'
import { CatchingUp, type StateReadyParts } from './state-ready.ts'
import type { WatchersParts } from './watchers.ts'

export interface NodeStateParts
  extends StateAsker,
    CompareParts,
    KeyedWritesParts,
    WatchersParts,
    Omit<StateReadyParts, 'isFetching' | 'lacksRoom' | 'rawMap' | 'whyEnded'> {
  readonly clock: Clock
  readonly effects: EffectCalls
  readonly selfName: string
  readonly gate: Pick<JoinGate, 'checkRead' | 'isOpen' | 'pass'>
  readonly logger: Logger
  readonly reads: StateReads
  readonly memberView: (name: string) => MemberView | undefined
  /** Unix time minus machine time. */
  readonly wallOffsetMs: () => Millis
  readonly unixMs: () => Millis
  /** Checks the application's merge functions with the values that they meet. */
  readonly isDevelopment: boolean
}

/** The notices of the core about state. */
export type StateNotice = Extract<Notice, { kind: 'state' | 'shared' }>

export class StateOfNode implements Part {
  readonly #own: OwnState
  readonly #shared: SharedState
  /** The object that applications use. */
  readonly state: NodeState
  readonly catchingUp: CatchingUp
  #whyEnded: Error | undefined

  constructor(parts: NodeStateParts) {
    this.#own = new OwnState(parts)
    this.#shared = new SharedState(parts)
    this.catchingUp = new CatchingUp({
      ...parts,
      isFetching: () => parts.reads.isFetching?.() === true,
      lacksRoom: () => parts.reads.lacksRoom?.() === true,
      rawMap: (name) => this.#shared.map(name, { codec: codecs.bytes() }),
      whyEnded: () => this.#whyEnded,
    })
    this.state = stateOf(parts, this.#own, this.#shared, this.catchingUp)
    answerComparisons(parts)
    parts.onRequest(READABLE_REQUEST, ({ payload }) => this.#shared.readers.answer(payload))
  }

  /** Undefined while the node runs. */
  get whyEnded(): Error | undefined {
    return this.#whyEnded
  }

  hear(notice: StateNotice): void {
    if (notice.kind === 'state') this.#own.hear(notice)
    else this.#shared.hear(notice)
  }

  memberChanged(notice: MemberChange): void {
    this.#own.memberChanged(notice)
    this.catchingUp.memberChanged()
    this.#shared.keyed.newest.membersChanged()
  }

  /** Ends all watches. Calls that wait for a key or for other members reject with `why`. */
  close(why: Error): void {
    this.#whyEnded = why
    this.#own.watchers.close()
    this.#shared.watchers.close()
    this.#shared.keyed.waits.end(why)
  }

  counters(): Readonly<Record<string, number>> {
    const [own, shared] = [this.#own.watchers, this.#shared.watchers]
    return {
      ...stateMetrics(this.state.stats()),
      state_watch_dropped_total: own.dropped + shared.dropped,
      state_watch_gaps_total: own.gaps + shared.gaps,
      state_unreadable_total: this.#shared.unreadable,
    }
  }
}

function stateOf(
  parts: NodeStateParts,
  own: OwnState,
  shared: SharedState,
  catchingUp: CatchingUp,
): NodeState {
  const { own: keys, of, query, watch, stats } = own
  const { map, multi, custom, set, counter, flag, max, min } = shared
  return Object.freeze({
    own: keys,
    of,
    query,
    watch,
    stats,
    sync: new CallTable(parts.limits, 'state.sync').counted(parts.sync),
    map,
    multi,
    custom,
    set,
    counter,
    flag,
    max,
    min,
    [MAP_READERS]: shared.readers,
    list: () => listShared(parts.reads),
    laggards: () => laggardsOf(parts.reads),
    explain: (name: string, key = '', kind: SharedKind = 'map') =>
      explainKey(parts, kind, { name, key }),
    compare: new CallTable(parts.limits, 'state.compare').counted(
      (name: string, key: string = '', kind: SharedKind = 'map', options?: Waiting) =>
        compareKey(parts, { kind, name, key }, options),
    ),
    ready: new CallTable(parts.limits, 'state.ready').counted(catchingUp.ready),
  })
}
