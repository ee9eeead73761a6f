// The own keys of a node as applications use them: writes as promises, reads as copies, a watch as
// an iterator. Makes no decisions; the core keeps the state.

import {
  isLiving,
  type MemberView,
  type Millis,
  type Notice,
  type StateItem,
  type StateReads,
} from '../../core/index.ts'
import type { OwnWriteOptions, WriteOptions, Written } from '../api/shared-kinds-api.ts'
import type {
  KeysOf,
  OwnKeys,
  StateChange,
  StateKey,
  StateValue,
  StateWatchOptions,
} from '../api/state-api.ts'
import {
  checkKey,
  checkStateOptions,
  checkText,
  checkUnicode,
  checkWatchOptions,
  checkWriteOptions,
  readFlag,
} from '../base/arguments.ts'
import type { EffectCalls } from '../base/async/effect-calls.ts'
import { checkNames } from '../base/option-names.ts'
import type { MemberChange } from '../base/part.ts'
import { payloadText, valueBytes } from '../base/payload.ts'
import type { JoinGate } from '../messaging/messages/join-gate.ts'
import type { StateAsker } from './state-commands.ts'
import { Watchers, type WatchersParts } from './watchers.ts'

export interface OwnStateParts extends WatchersParts {
  readonly effects: EffectCalls
  readonly selfName: string
  readonly gate: Pick<JoinGate, 'checkRead'>
  readonly reads: StateReads
  readonly memberView: (name: string) => MemberView | undefined
  readonly write: StateAsker['write']
  /** Unix time minus machine time. */
  readonly wallOffsetMs: () => Millis
}

interface KeyChange {
  readonly kind: 'set' | 'delete' | 'expire'
  readonly node: string
  readonly key: string
}

/** The topic of the watches over one member, or over all living ones. */
const topicOf = (node: string | undefined) => (node === undefined ? 'all' : `member ${node}`)

export class OwnState {
  readonly #parts: OwnStateParts
  readonly watchers: Watchers<KeyChange>

  constructor(parts: OwnStateParts) {
    this.#parts = parts
    this.watchers = new Watchers(parts)
  }

  get own(): OwnKeys {
    const own = { ...this.of(this.#parts.selfName), set: this.#set, delete: this.#delete }
    return this.#parts.effects.followMethods('own keys', own, 'set', 'delete')
  }

  readonly of = (node: string): KeysOf => {
    checkText('node', node)
    const checkRead = () => node === this.#parts.selfName || this.#parts.gate.checkRead('state.of')
    return {
      get: (key) => {
        checkText('key', key)
        checkRead()
        const item = this.#parts.reads.get(node, key)
        return item && this.#keyOf(node, item)
      },
      entries: (prefix = '') => {
        checkText('prefix', prefix)
        checkRead()
        return this.#entries(node, prefix)
      },
      keys: (prefix = '') => {
        checkText('prefix', prefix)
        checkRead()
        return this.#keys(node, prefix)
      },
    }
  }

  #keys(node: string, prefix: string): readonly string[] {
    const items = this.#parts.reads.items(node, prefix)
    return items.map(({ key }) => key).sort()
  }

  readonly query = (prefix = ''): readonly StateKey[] => {
    checkText('prefix', prefix)
    this.#parts.gate.checkRead('state.query')
    return this.#living().flatMap((node) => this.#entries(node, prefix))
  }

  readonly watch = (options: StateWatchOptions = {}): AsyncIterableIterator<StateChange> => {
    checkWatchOptions(options)
    checkNames('ownWatch', options)
    const { prefix = '', node, signal } = options
    return this.watchers.open(topicOf(node), {
      prefix,
      signal,
      keyOf: ({ node, key }) => `${node}\n${key}`,
      initial: readFlag('initial', options) ? this.#initial(prefix, node) : [],
      read: (change) => this.#read(change, node === undefined),
    })
  }

  readonly stats = (): ReturnType<StateReads['stats']> => this.#parts.reads.stats()

  /** Passes the changes that the core reports to the watches. */
  hear({ node, changes }: Extract<Notice, { kind: 'state' }>): void {
    if (this.watchers.isEmpty) return
    const topics = [topicOf(undefined), topicOf(node)]
    for (const { kind, key } of changes) this.#push(topics, { kind, node, key })
  }

  /** A watch over all members agrees with `query`: their keys come and go with them. */
  memberChanged({ change, member: { name } }: MemberChange): void {
    const isGone = change === 'failed' || change === 'leave'
    if (this.watchers.isEmpty || !(isGone || change === 'join')) return
    for (const { key } of this.#parts.reads.items(name, ''))
      this.#push([topicOf(undefined)], { kind: isGone ? 'delete' : 'set', node: name, key })
  }

  #push(topics: readonly string[], change: KeyChange): void {
    for (const topic of topics)
      for (const watcher of this.watchers.of(topic, change.key)) watcher.push(change)
  }

  // ---- writing ------------------------------------------------------------------------

  readonly #set = async (
    key: string,
    value: StateValue,
    options: OwnWriteOptions = {},
  ): Promise<Written> => {
    checkKey(key)
    const { ttlMs } = checkStateOptions(options)
    checkWriteOptions(options)
    checkNames('ownSet', options)
    if (typeof value === 'string') checkUnicode('value', value)
    const bytes = valueBytes('value', value)
    const command = { kind: 'state-set', key, value: bytes, ttlMs } as const
    return await this.#parts.write(command, options)
  }

  readonly #delete = async (key: string, options: WriteOptions = {}): Promise<Written> => {
    checkKey(key)
    checkWriteOptions(options)
    checkNames('write', options)
    return await this.#parts.write({ kind: 'state-delete', key }, options)
  }

  // ---- reading ------------------------------------------------------------------------

  #entries(node: string, prefix: string): readonly StateKey[] {
    const items = this.#parts.reads.items(node, prefix)
    return items
      .map((item) => this.#keyOf(node, item))
      .sort((one, other) => (one.key < other.key ? -1 : 1))
  }

  #initial(prefix: string, named: string | undefined): readonly KeyChange[] {
    return (named === undefined ? this.#living() : [named]).flatMap((node) =>
      this.#keys(node, prefix).map((key) => ({ kind: 'set', node, key }) as const),
    )
  }

  /** The key or its member may have changed again by now; then that change follows. */
  #read({ kind, node, key }: KeyChange, isOfLiving: boolean) {
    if (kind !== 'set') return { kind, node, key }
    const item = isOfLiving && !this.#isLiving(node) ? undefined : this.#parts.reads.get(node, key)
    return item && { kind, ...this.#keyOf(node, item) }
  }

  #living(): readonly string[] {
    return this.#parts.reads.nodes().filter(this.#isLiving).sort()
  }

  readonly #isLiving = (name: string): boolean => isLiving(this.#parts.memberView(name))

  #keyOf(node: string, { key, value, version, expiresMs }: StateItem): StateKey {
    const isMortal = expiresMs !== Number.POSITIVE_INFINITY
    return Object.freeze({
      node,
      key,
      value: value.slice(),
      text: payloadText(value),
      version,
      expiresMs: isMortal ? expiresMs + this.#parts.wallOffsetMs() : undefined,
    })
  }
}
