// Creates the handles of all shared values of a node, passes changes from the core to them, and
// passes their writes to the core.

import { HearsayError, type Millis, type Notice } from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { Codec, CustomOptions, MapOptions, SharedValues } from '../api/shared-api.ts'
import { checkFunction, checkMapName, checkStateOptions, isObject } from '../base/arguments.ts'
import type { EffectCalls } from '../base/async/effect-calls.ts'
import { checkedCodec, codecOf, isBuiltInCodec } from '../base/codecs.ts'
import { unreadableText } from '../base/failure.ts'
import { exactJson } from '../base/json.ts'
import { checkNames } from '../base/option-names.ts'
import { show } from '../base/texts.ts'
import { messageOf } from '../base/thrown.ts'
import { warnOnce } from '../base/warning-limit.ts'
import type { JoinGate } from '../messaging/messages/join-gate.ts'
import { cutText } from '../network/links/slab.ts'
import type { UnreadableValue } from '../reports/faults/faults.ts'
import { type LawTrial, type MergeFault, MergeRules } from './custom-merge.ts'
import { KeyedWrites, type KeyedWritesParts } from './keyed-writes.ts'
import { MapReaders } from './map-readers.ts'
import { MapSchema } from './map-schema.ts'
import { repeatedJsonDecoder } from './repeated-json.ts'
import {
  type CodedParts,
  type MapCodec,
  sharedCustom,
  sharedMap,
  sharedMulti,
} from './shared-maps.ts'
import { type KeyChange, PRESENCE_MAP, type SharedParts, topicOf } from './shared-space.ts'
import { sharedCounter, sharedExtreme, sharedFlag, sharedSet } from './shared-values.ts'
import type { StateAsker } from './state-commands.ts'
import { Watchers, type WatchersParts } from './watchers.ts'

export interface SharedStateParts
  extends Pick<StateAsker, 'tell'>,
    KeyedWritesParts,
    WatchersParts {
  readonly gate: Pick<JoinGate, 'checkRead' | 'isOpen' | 'pass'>
  readonly logger: Logger
  readonly unixMs: () => Millis
  readonly effects: EffectCalls
  /** Checks the application's merge functions with the values that they meet. */
  readonly isDevelopment: boolean
}

const LACKS_ROOM =
  'this node had no room for writes of other members, so its values may be old; delete keys to make room, for which keys() and delete() of a map still work'

export class SharedState implements SharedValues {
  readonly #parts: SharedStateParts
  readonly watchers: Watchers<KeyChange>
  readonly keyed: KeyedWrites
  readonly readers = new MapReaders()
  readonly #shared: SharedParts
  readonly #rulesByMap = new Map<string, LawTrial>()
  /** The default codec of maps. The core copies the encoded value into a slot, so it needs no buffer of its own. */
  readonly #ownJson: Codec<unknown> = {
    encode: (value) => cutText(exactJson('value', value)),
    decode: repeatedJsonDecoder(),
  }
  #unreadable = 0

  constructor(parts: SharedStateParts) {
    this.#parts = parts
    this.watchers = new Watchers(parts)
    const { gate, reads } = parts
    this.keyed = new KeyedWrites(parts)
    const { clear, update, write } = this.keyed
    const checkRead = (name: string) => {
      gate.checkRead(name)
      if (reads.lacksRoom?.() && name !== PRESENCE_MAP)
        throw new HearsayError('HEARSAY_NO_ROOM', `${name}: ${LACKS_ROOM}`)
    }
    this.#shared = {
      clear,
      checkRead,
      checkReady: gate.checkRead,
      reads,
      watchers: this.watchers,
      lastRead: {},
      update,
      write,
    }
  }

  readonly map: SharedValues['map'] = <In, T>(name: string, options: MapOptions<In, T> = {}) => {
    checkMapName(name)
    const { ttlMs } = checkStateOptions(options)
    checkNames('map', options)
    const codec = this.#mapCodecOf(name, options)
    this.readers.add(name, options.schema ?? codecOf(options.codec).decode, codec.decode)
    const { selfName, unixMs } = this.#parts
    const map = sharedMap(
      { selfName, ttlMs, unixMs, ...this.#coded('map', name, options.codec, codec) },
      name,
    )
    return this.#parts.effects.followMethods(name, map, 'set', 'delete', 'update')
  }

  readonly multi = <T>(name: string, options: Pick<MapOptions<T>, 'codec'> = {}) => {
    checkMapName(name)
    checkNames('multi', options)
    const multi = sharedMulti<T>(
      this.#coded('multi', name, options.codec, this.#checked(options.codec)),
      name,
    )
    return this.#parts.effects.followMethods(name, multi, 'set', 'delete')
  }

  readonly custom = <T>(name: string, options: CustomOptions<T>) => {
    checkMapName(name)
    checkFunction('merge', isObject(options) ? options.merge : options)
    checkNames('custom', options)
    const coded = this.#coded('custom', name, options.codec, this.#checked(options.codec))
    const rules = this.#rulesOf(name, options, coded.codec)
    const check = (bytes: Uint8Array, present: Uint8Array | undefined) => {
      rules.checkValue(bytes)
      rules.tryOn(present === undefined ? [bytes] : [bytes, present])
    }
    return this.#parts.effects.followMethods(
      name,
      sharedCustom<T>({ ...coded, check }, name),
      'merge',
    )
  }

  /**
   * Returns the rules of a map, which are created once. Values merged by two different functions
   * would fit neither.
   */
  #rulesOf<T>(map: string, options: CustomOptions<T>, codec: Codec<T>): LawTrial {
    const before = this.#rulesByMap.get(map)
    if (before !== undefined) {
      before.checkSame(options, codecOf(options.codec))
      before.tryOn((options.samples ?? []).map((one) => codec.encode(one)))
      return before
    }
    const { faults, isDevelopment, logger, tell } = this.#parts
    const onBroken = (fault: MergeFault, isFirst: boolean) => {
      faults.count('merge', map)
      if (isFirst)
        logger.error({ map, ...fault }, 'the merge of a shared map breaks a law; nodes may differ')
    }
    const rules = new MergeRules({ map, isChecking: isDevelopment, onBroken }, options, codec)
    this.#rulesByMap.set(map, rules)
    tell({ kind: 'state-define', map, rules })
    return rules
  }

  readonly set = (name: string) => {
    checkMapName(name)
    return this.#parts.effects.followMethods(
      name,
      sharedSet(this.#shared, name),
      'add',
      'remove',
      'clear',
    )
  }

  readonly counter = (name: string) => {
    checkMapName(name)
    return this.#parts.effects.followMethods(
      name,
      sharedCounter(this.#shared, name),
      'add',
      'delete',
    )
  }

  readonly flag = (name: string) => {
    checkMapName(name)
    return this.#parts.effects.followMethods(name, sharedFlag(this.#shared, name), 'raise')
  }

  readonly max = (name: string) => {
    checkMapName(name)
    return this.#parts.effects.followMethods(
      name,
      sharedExtreme(this.#shared, 'max', name),
      'offer',
    )
  }

  readonly min = (name: string) => {
    checkMapName(name)
    return this.#parts.effects.followMethods(
      name,
      sharedExtreme(this.#shared, 'min', name),
      'offer',
    )
  }

  /** Passes the changes that the core reports to the watches. */
  hear({ changes }: Extract<Notice, { kind: 'shared' }>): void {
    if (this.watchers.isEmpty) return
    for (const change of changes) {
      for (const watcher of this.watchers.of(topicOf(change), change.key)) watcher.push(change)
    }
  }

  /** How often a codec could not read a value. */
  get unreadable(): number {
    return this.#unreadable
  }

  #checked<T>(codec: Codec<T> | undefined): Codec<T> {
    return checkedCodec(codecOf(codec))
  }

  #mapCodecOf<In, T>(map: string, { codec, schema }: MapOptions<In, T>): MapCodec<In, T> {
    const { logger } = this.#parts
    if (schema === undefined && codec === undefined) return this.#ownJson as MapCodec<In, T>
    // Without a schema, `T` is `In`.
    if (schema === undefined) return this.#checked(codec) as unknown as MapCodec<In, T>
    const warn = (text: string) => warnOnce(logger, { map }, text, map)
    const given = codec as Codec<unknown> | undefined
    return new MapSchema(schema, given, warn) as MapCodec<In, T>
  }

  #coded<In, T>(
    type: UnreadableValue['type'],
    map: string,
    given: Pick<Codec<unknown>, 'decode'> | undefined,
    codec: MapCodec<In, T>,
  ): CodedParts<In, T> {
    const unreadable = (key: string, cause: unknown) => {
      this.#unreadable++
      this.#parts.faults.countUnreadable({ type, map, key, reason: messageOf(cause) })
      const text = `${type}(${show(map)}): its schema or codec cannot read ${show(key)} (${unreadableText(cause)}); let all versions accept that value, or overwrite it with set() or delete()`
      return new HearsayError('HEARSAY_CONFIG', text, { cause, problems: problemsOf(cause) })
    }
    const isBuiltIn = given === undefined || isBuiltInCodec(given)
    return { codec, isBuiltIn, unreadable, ...this.#shared }
  }
}

const problemsOf = (error: unknown) => (error instanceof HearsayError ? error.problems : [])
