// The calls of one node to its database. Each has a time limit, ends with the node, and fails with one code.
// They see only what this cluster has stored: the logs and posts of its label that share a key with this node.

import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, concatBytes, utf8ToBytes } from '@noble/hashes/utils.js'
import { withoutPasswords } from '../../../core/base/passwords.ts'
import { HearsayError, type Millis, type RowRecord } from '../../../core/index.ts'
import type { LogEnd, StateStore, StoredLog } from '../../api/store-api.ts'
import { WaitGroup, wait, waitAtMost } from '../../base/async/waiting.ts'
import { codeOf, messageOf } from '../../base/thrown.ts'
import { STORE_FAILED } from './disk.ts'
import type { StorageParts } from './storage.ts'

/** A call that takes effect after this time does no harm. */
const CALL_MS = 20_000
const RELEASE_MS = 1000
/** Takes the place of a digest for a node that admits members without a key of the application. */
const NO_KEY = 'none'
const PROBE_ID = 0
/** The limit of the database's columns for the id of a post, and for the parts of a log. */
export const INTEGER_MAX = 2 ** 31 - 1

export interface PostContent {
  /** The ends of jobs (store-posts.ts). */
  readonly records: readonly RowRecord[]
  /** A question whether another side goes on, with the time on the clock of its author (other-side.ts). */
  readonly askedMs?: Millis
  /** The answer: the time of each question, by the id of its post. */
  readonly answered?: Readonly<Record<number, Millis>>
}

export type ReadPost = PostContent & { readonly id: number }

export interface StoreCallsParts extends Pick<StorageParts, 'clock' | 'config'> {
  readonly store: StateStore
  /** That key differs between machines, so it does not identify a cluster. */
  readonly hasAutomaticKey?: boolean | undefined
}

export class StoreCalls {
  readonly #parts: StoreCallsParts
  readonly #open: WaitGroup
  /** Removed keys stay, since logs from before a rotation name only those. */
  readonly #keys = new Set<string>()
  #idCount = 0

  constructor(parts: StoreCallsParts) {
    const { clock, config, hasAutomaticKey } = parts
    this.#parts = parts
    this.#open = new WaitGroup(clock)
    if (!hasAutomaticKey) this.addKeys(config.keyring)
    if (this.#keys.size === 0 || !config.verifyIncoming) this.#keys.add(NO_KEY)
  }

  /** Returns whether one of them is new. */
  addKeys(keyring: readonly Uint8Array[]): boolean {
    const { size } = this.#keys
    for (const key of keyring) this.#keys.add(digestOf(key))
    return this.#keys.size > size
  }

  /** `ends` also has the logs under other keys. */
  async read(known: readonly LogEnd[]): Promise<{ logs: readonly StoredLog[]; ends: LogEnd[] }> {
    const all = await this.#call((store, label, signal) => store.read(label, known, signal))
    return { logs: all.filter(this.#isOwn), ends: all.map(({ id, parts }) => ({ id, parts })) }
  }

  /** Resolves with the end of the new log. */
  async begin(bytes: Uint8Array, merged: readonly LogEnd[]): Promise<LogEnd> {
    const end = { id: this.#newId().toString(36), parts: 1 }
    const log = { ...end, bytes, keys: [...this.#keys] }
    await this.#call((store, label, signal) => store.begin(label, log, merged, signal))
    return end
  }

  /** Resolves with the new end of the log, or with nothing if the database no longer has all of it. */
  async append({ id, parts }: LogEnd, bytes: Uint8Array): Promise<LogEnd | undefined> {
    const end = { id, parts: parts + 1 }
    const part = { ...end, bytes }
    const isAdded = await this.#call((store, label, signal) => store.append(label, part, signal))
    return isAdded ? end : undefined
  }

  has(end: LogEnd): Promise<boolean> {
    return this.#call((store, label, signal) => store.has(label, end, signal))
  }

  newPostId(): number {
    return 1 + (this.#newId() % INTEGER_MAX)
  }

  post(content: Partial<PostContent>, id = this.newPostId()): Promise<void> {
    const post = { id, text: JSON.stringify({ keys: [...this.#keys], records: [], ...content }) }
    return this.#call((store, label, signal) => store.post(label, post, signal))
  }

  async posts(): Promise<readonly ReadPost[]> {
    const posts = await this.#call((store, label, signal) => store.posts(label, signal))
    return posts.map(({ id, text }) => ({ id, ...JSON.parse(text) })).filter(this.#isOwn)
  }

  /** Commits one small row, to find out whether this node can write. */
  probe(): Promise<void> {
    return this.post({}, PROBE_ID)
  }

  /** Gives up the calls that are left, and refuses later ones. */
  async close(): Promise<void> {
    const { clock, store } = this.#parts
    this.#open.end(new HearsayError('HEARSAY_CLOSED', 'this node has ended'))
    if (store.release) await waitAtMost(clock, { timeoutMs: RELEASE_MS }, store.release())
  }

  readonly #isOwn = ({ keys }: Pick<StoredLog, 'keys'>) =>
    keys?.some((key) => this.#keys.has(key)) ?? true

  /** The id of a log or a post must never repeat, and a virtual clock gives one seed for a whole process. */
  #newId(): number {
    return this.#parts.clock.seed() + this.#idCount++
  }

  async #call<T>(run: (store: StateStore, label: string, signal: AbortSignal) => Promise<T>) {
    const { clock, config, store } = this.#parts
    const givenUp = new AbortController()
    try {
      return await wait<T>({
        ...{ clock, group: this.#open, waiting: { timeoutMs: CALL_MS } },
        what: 'the answer of the database',
        begin: ({ resolve, reject }) => {
          run(store, config.label, givenUp.signal).then(resolve, reject)
          return undefined
        },
      })
    } catch (error) {
      givenUp.abort()
      // The text and the fields of a driver's error may contain the URL of the database, with its password.
      const options = codeOf(error) === 'HEARSAY_DATA_DIR' ? { cause: error } : {}
      const text = withoutPasswords(messageOf(error))
      throw Object.assign(new Error(text, options), { code: STORE_FAILED })
    }
  }
}

/** The error for the start, if a call has failed in a way that only an operator can repair. */
export function refusalOf(failure: unknown): Error | undefined {
  return Object(failure).cause
}

const digestOf = (key: Uint8Array) =>
  bytesToHex(sha256(concatBytes(utf8ToBytes('hearsay store'), key)).subarray(0, 8))
