// Gets the shared values at the start of a node, and for `state.ready()`: catches up with a member that vouches
// for them (vouching.ts) and with a few others.

import { HearsayError } from '../../core/index.ts'
import type { Ready, Waiting } from '../api/node-api.ts'
import type { StateReady, StateReadyOptions, Synced } from '../api/shared-api.ts'
import type { SharedMap } from '../api/shared-kinds-api.ts'
import {
  checkListOfTexts,
  checkWaiting,
  configError,
  isMapName,
  readFlag,
  show,
} from '../base/arguments.ts'
import { ENDED } from '../base/async/on-abort.ts'
import { isTimeout, pause, remaining, wait, waitAtMost } from '../base/async/waiting.ts'
import { checkNames } from '../base/option-names.ts'
import { messageOf } from '../base/thrown.ts'
import type { StateAsker } from './state-commands.ts'
import { Search, STEP_MS, Vouching, type VouchingParts } from './vouching.ts'

export interface StateReadyParts extends VouchingParts {
  /** Does not wait for the join. */
  readonly syncNow: StateAsker['sync']
  readonly lacksRoom: () => boolean
  readonly aloneAfterMs?: number | undefined
  /** Resolves once this node has joined, or is alone by design. */
  readonly joined: (waiting: Waiting) => Promise<Ready>
  /** Resolves once `atStart` has ended, too. */
  readonly ready: (waiting: Waiting) => Promise<unknown>
  /** Why this node has ended; undefined while it runs. */
  readonly whyEnded: () => Error | undefined
  /** The other living members that hold state. */
  readonly peerNames: (countMax?: number) => readonly string[]
  /** A shared map with any codec, since only the existence of a key is checked. */
  readonly rawMap: (name: string) => Pick<SharedMap<Uint8Array>, 'has' | 'watch'>
}

const READY_MS = 10_000
/**
 * The member that we joined through and two more, so that a single outdated one does not decide.
 */
const PEERS = 3
const RECOUNT_MS = 250
/** A cluster that starts waits at most this long for one that may be searching for its seeds. */
const SOUGHT_MS = 2500
const SOUGHT_LOOK_MS = 50
/** Once a member has vouched, the start waits this long for the others. One of them may be paused. */
const OTHERS_MS = 1000

export class CatchingUp {
  readonly #parts: StateReadyParts
  readonly #vouching: Vouching
  /** The search that runs, or the last one that has failed. */
  #search: Search | undefined
  /** What `ready` has reached among the present members. Each change of a member replaces this object. */
  #reached: { peersSynced?: number } = {}
  /** The members that this node has met first. They may fall silent with the values before its search begins. */
  #firstPeers: readonly string[] = []

  constructor(parts: StateReadyParts) {
    this.#parts = parts
    this.#vouching = new Vouching(parts)
  }

  /** Why the values have not arrived; undefined unless this node searches for them. */
  get lateText(): string | undefined {
    if (this.#search && this.#parts.lacksRoom())
      return 'the shared values exceed the room of a member; delete keys'
    return this.#search && `no member could vouch for the shared values${this.#search.silentText}`
  }

  /** Resolves when this node has joined and has the values. Only the end of the node rejects it. */
  async atStart(): Promise<void> {
    const parts = this.#parts
    // A restarted seed is alone until its cluster finds it. The first instance is never found, and goes on.
    while ((await parts.joined({})).alone && parts.mayBeSought())
      await pause(parts.clock, SOUGHT_LOOK_MS)
    if (peersToAsk(parts) + this.#firstPeers.length === 0) return
    const ended = new AbortController()
    const sync = new LivingSync(parts, () => ({ timeoutMs: STEP_MS, signal: ended.signal }))
    this.#search = this.#searchOf(() => ({}), sync)
    await this.#vouching.catchUp(this.#search)
    this.#search = undefined
    this.#firstPeers = []
    await waitAtMost(parts.clock, { timeoutMs: OTHERS_MS }, sync.finish())
    ended.abort(ENDED)
  }

  /** A member that joins or returns may bring values, so the next `ready` compares again. */
  memberChanged(): void {
    this.#reached = {}
    const isStarting = this.#parts.caughtUpMs() === Number.POSITIVE_INFINITY
    if (isStarting && this.#firstPeers.length === 0) this.#firstPeers = reachablePeers(this.#parts)
  }

  /** Rejects after a timeout, unless the values are not `required`. */
  readonly ready = async (options: StateReadyOptions = {}): Promise<StateReady> => {
    const parts = this.#parts
    checkWaiting(options)
    checkNames('ready', options)
    const isRequired = readFlag('required', options) || options.required === undefined
    // The first instance of a service waits for `aloneAfterMs`, and must not fail because of that.
    const { timeoutMs = READY_MS + (parts.aloneAfterMs ?? 0), keys = [], signal } = options
    checkListOfTexts('keys', keys)
    const wanted = keys.map(meaningsOf)
    const left = remaining(parts.clock, { signal, timeoutMs })
    const sync = new LivingSync(parts, left)
    let peersSynced = 0
    let search: Search | undefined
    const known = () => (parts.lacksRoom() ? undefined : this.#reached.peersSynced)
    try {
      if (known() === undefined) await parts.joined(left())
      const reached = this.#reached
      if (known() === undefined && peersToAsk(parts) > 0) sync.begin()
      await parts.ready(left())
      peersSynced = known() ?? 0
      if (peersSynced === 0 && peersToAsk(parts) > 0) {
        // This node may have begun alone, and met these members later.
        search = this.#searchOf(left, sync)
        await this.#vouching.catchUp(search)
        peersSynced = await sync.finish()
        reached.peersSynced = peersSynced
        search = undefined
      }
      for (const one of wanted) await present(parts, one, left())
      return { settled: true, peersSynced }
    } catch (error) {
      if (!isTimeout(error)) throw error
      if (!isRequired) return { settled: false, peersSynced }
      const reason = `${messageOf(error)}${search?.silentText ?? ''}`
      const text = `state.ready: this node lacks the shared values after ${timeoutMs} ms: ${reason}`
      throw new HearsayError('HEARSAY_TIMEOUT', text, { cause: error })
    }
  }

  /** The search and the sync begin together, so that each comparison or pull counts for both. */
  #searchOf(left: () => Waiting, sync: LivingSync): Search {
    const parts = this.#parts
    const soughtMs = Math.min(SOUGHT_MS, (left().timeoutMs ?? STEP_MS) / 2)
    return new Search(parts, {
      left,
      onCompare: () => sync.begin(),
      peers: () => reachablePeers(parts),
      earlierPeers: this.#firstPeers,
      soughtUntilMs: parts.clock.now() + soughtMs,
      whyEnded: parts.whyEnded,
    })
  }
}

/** Needs fewer members if some fail or leave meanwhile. */
class LivingSync {
  readonly #parts: StateReadyParts
  readonly #left: () => Waiting
  /** The calls that have begun, by the number of members that each needs. */
  readonly #callByPeers = new Map<number, Promise<Synced>>()

  constructor(parts: StateReadyParts, left: () => Waiting) {
    this.#parts = parts
    this.#left = left
  }

  /** Begins to catch up with as many members as are needed now, unless it has already. */
  begin(): Promise<Synced> {
    const peers = Math.max(1, peersToAsk(this.#parts))
    const { signal, timeoutMs } = this.#left()
    const call = this.#callByPeers.get(peers) ?? this.#parts.syncNow({ signal, timeoutMs, peers })
    this.#callByPeers.set(peers, call)
    // `finish` reports the error, unless the search fails first.
    call.catch(() => {})
    return call
  }

  /** Resolves with the number of members that this node has caught up with. */
  async finish(): Promise<number> {
    const calls = new Set<Promise<Synced>>()
    while (peersToAsk(this.#parts) > 0) {
      const first = Promise.race(calls.add(this.begin()))
      const hasEnded = Promise.allSettled([first]).then(() => true)
      if ((await waitAtMost(this.#parts.clock, { timeoutMs: RECOUNT_MS }, hasEnded)) === true)
        return (await first).synced
    }
    return 0
  }
}

/** Two workers that only dial out cannot reach each other. A node that acts as plain memberlist gets no values. */
function reachablePeers(parts: StateReadyParts, countMax?: number): readonly string[] {
  const { peerNames, memberView, selfName } = parts
  const self = memberView(selfName)
  if (self?.hearsay === false) return []
  if (!self?.isLeaf) return peerNames(countMax)
  return peerNames()
    .filter((name) => !memberView(name)?.isLeaf)
    .slice(0, countMax)
}

const peersToAsk = (parts: StateReadyParts) => reachablePeers(parts, PEERS).length

interface Wanted {
  readonly map: string
  readonly key: string
}

/** The keys that `map/key` can mean, since both parts may contain slashes. Neither part may be empty. */
function meaningsOf(path: string): readonly Wanted[] {
  const meanings: Wanted[] = []
  for (
    let at = path.indexOf('/', 1);
    at > 0 && at < path.length - 1;
    at = path.indexOf('/', at + 1)
  ) {
    const map = path.slice(0, at)
    if (!isMapName(map)) break
    meanings.push({ map, key: path.slice(at + 1) })
  }
  if (meanings.length > 0) return meanings
  throw configError(`keys: a key of a shared map expected, as map/key, got ${show(path)}`)
}

/** Waits until one of these keys exists. */
async function present(
  { clock, rawMap, whyEnded }: StateReadyParts,
  meanings: readonly Wanted[],
  waiting: Waiting,
): Promise<void> {
  const isThere = () => meanings.some(({ map, key }) => rawMap(map).has(key))
  if (isThere()) return
  const follow = async (changes: AsyncIterable<unknown>) => {
    // Looks at the map, since the change of this key may be lost in a gap.
    for await (const _ of changes) if (isThere()) return
    const why = whyEnded()
    if (why !== undefined) throw why
  }
  await wait<void>({
    clock,
    waiting,
    what: `key ${meanings[0]?.map}/${meanings[0]?.key}`,
    begin: ({ resolve, reject }) => {
      const watches = meanings.map(({ map, key }) => rawMap(map).watch({ prefix: key }))
      Promise.race(watches.map(follow)).then(resolve, reject)
      return () => {
        for (const changes of watches) void changes.return?.()
      }
    },
  })
}
