// Waits until a node that has just started can answer reads: it has caught up with a member that vouches
// for the values (vouching.ts) and with a few others, and holds the keys that the application needs.

import { HearsayError } from '../../core/index.ts'
import type { Logger, Waiting } from '../api/node-api.ts'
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
import { isTimeout, pause, wait, waitAtMost } from '../base/async/waiting.ts'
import { checkNames } from '../base/option-names.ts'
import { messageOf } from '../base/thrown.ts'
import type { StateAsker } from './state-commands.ts'
import { Search, type SearchTerms, type Vouching, type VouchingParts } from './vouching.ts'

export interface StateReadyParts extends Pick<StateAsker, 'sync'>, VouchingParts {
  readonly vouching: Vouching
  readonly logger: Logger
  readonly selfName: string
  readonly aloneAfterMs?: number | undefined
  /** Resolves once this node has joined, or is alone by design. */
  readonly joined: (waiting: StateReadyOptions) => Promise<unknown>
  /** Why this node has ended; undefined while it runs. */
  readonly whyEnded: () => Error | undefined
  /** The other living members that hold state. */
  readonly peerNames: () => readonly string[]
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

const UNSETTLED =
  'state.ready() has timed out, so reads may miss shared values; pass { required: true } to reject instead'

/** After a timeout it warns and resolves with `settled: false`, or rejects if the values are `required`. */
export async function stateReady(
  parts: StateReadyParts,
  options: StateReadyOptions = {},
): Promise<StateReady> {
  checkWaiting(options)
  checkNames('ready', options)
  const isRequired = readFlag('required', options)
  // The first instance of a service waits for `aloneAfterMs`, and must not fail because of that.
  const defaultMs = READY_MS + (isRequired ? (parts.aloneAfterMs ?? 0) : 0)
  const { timeoutMs = defaultMs, keys = [], signal } = options
  checkListOfTexts('keys', keys)
  const wanted = keys.map(meaningsOf)
  const endMs = parts.clock.now() + timeoutMs
  const left = () => ({ signal, timeoutMs: Math.max(0, endMs - parts.clock.now()) })
  let peersSynced = 0
  let search: Search | undefined
  try {
    await parts.joined(left())
    if (isRequired) await awaitBeingFound(parts, left)
    if (reachablePeers(parts).length > 0) {
      const sync = new LivingSync(parts, left)
      // Both begin together, so that each comparison or pull counts for both.
      search = searchOf(parts, { left, onCompare: () => sync.begin() }, isRequired)
      await parts.vouching.catchUp(search)
      peersSynced = await sync.finish()
      search = undefined
    }
    for (const one of wanted) await present(parts, one, left())
    return { settled: true, peersSynced }
  } catch (error) {
    if (!isTimeout(error)) throw error
    const reason = `${messageOf(error)}${search?.silentText ?? ''}`
    const text = `state.ready: this node lacks the shared values after ${timeoutMs} ms: ${reason}`
    if (isRequired) throw new HearsayError('HEARSAY_TIMEOUT', text, { cause: error })
    parts.logger.warn({ timeoutMs, reason }, UNSETTLED)
    return { settled: false, peersSynced }
  }
}

/** A restarted seed is alone until its cluster finds it. The first instance is never found, and goes on. */
async function awaitBeingFound(parts: StateReadyParts, left: () => Waiting): Promise<void> {
  while (parts.mayBeSought() && reachablePeers(parts).length === 0) {
    const { signal, timeoutMs = 0 } = left()
    if (timeoutMs < RECOUNT_MS) return
    await pause(parts.clock, RECOUNT_MS, signal)
    // Rejects after an abort, or if the node has ended.
    await parts.joined(left())
  }
}

function searchOf(
  parts: StateReadyParts,
  { left, onCompare }: Pick<SearchTerms, 'left' | 'onCompare'>,
  isRequired: boolean,
): Search {
  const soughtMs = isRequired ? Math.min(SOUGHT_MS, (left().timeoutMs ?? 0) / 2) : 0
  return new Search(parts, {
    left,
    onCompare,
    peers: () => reachablePeers(parts),
    soughtUntilMs: parts.clock.now() + soughtMs,
    whyEnded: parts.whyEnded,
  })
}

/** Needs fewer members if some fail or leave meanwhile, but never none: the values may have ended with them. */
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
    const peers = Math.min(PEERS, Math.max(1, reachablePeers(this.#parts).length))
    const call = this.#callByPeers.get(peers) ?? this.#parts.sync({ ...this.#left(), peers })
    this.#callByPeers.set(peers, call)
    // `finish` reports the error, unless the search fails first.
    call.catch(() => {})
    return call
  }

  /** Resolves with the number of members that this node has caught up with. */
  async finish(): Promise<number> {
    const calls = new Set<Promise<Synced>>()
    for (;;) {
      const first = Promise.race(calls.add(this.begin()))
      const hasEnded = Promise.allSettled([first]).then(() => true)
      if ((await waitAtMost(this.#parts.clock, { timeoutMs: RECOUNT_MS }, hasEnded)) === true)
        return (await first).synced
    }
  }
}

/** Two workers that only dial out cannot reach each other. */
function reachablePeers({ peerNames, memberView, selfName }: StateReadyParts): readonly string[] {
  const isLeaf = (name: string) => memberView(name)?.isLeaf === true
  return peerNames().filter((name) => !(isLeaf(selfName) && isLeaf(name)))
}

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
  waiting: StateReadyOptions,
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
