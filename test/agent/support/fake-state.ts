// The state of a fake cluster: all members hold a write at once, without gossip. Replaces the core
// behind `node.state`.

import type {
  Command,
  Laggard,
  MemberView,
  StateItem,
  StateStats,
} from '../../../src/core/index.ts'
import { ipv4, makeConfig } from '../../../src/core/index.ts'
import type { KeyComparison } from '../../../src/host/api/shared-api.ts'
import type { NodeState } from '../../../src/host/api/state-api.ts'
import { EffectCalls } from '../../../src/host/base/async/effect-calls.ts'
import { realClock } from '../../../src/host/base/clock.ts'
import { MESSAGE_LIMITS } from '../../../src/host/network/links/limits.ts'
import { Faults } from '../../../src/host/reports/faults/faults.ts'
import { guardedLogger } from '../../../src/host/reports/log/logging.ts'
import { type NodeStateParts, StateOfNode } from '../../../src/host/state/node-state.ts'
import { HearsayError } from '../../../src/index.ts'
import { ManualClock } from '../../../src/testing/manual-clock.ts'
import { noState } from '../../host/no-state.ts'
import { FakeSlots } from './fake-slots.ts'

const VALUE_BYTES_MAX = 65_536
/** The number of members that acknowledge each write. */
const HOLDERS = 2

export class FakeState {
  readonly #itemsByNode = new Map<string, Map<string, StateItem>>()
  readonly #listeners = new Set<StateOfNode>()
  readonly #nowMs: () => number
  readonly #living: () => readonly string[]
  readonly #slots: FakeSlots
  #version = 0
  /** Absent members that hold up the deletion of tombstones. */
  waitingFor: readonly string[] = []
  /** Members that have not acknowledged all writes. */
  laggards: readonly Laggard[] = []
  /** What other members answer about their version of any key. */
  versions: Partial<KeyComparison> = {}
  /** Statistics that differ from those of an empty store. */
  figures: Partial<StateStats> = {}
  /** The writes that a member receives when it synchronizes. */
  onSync: () => void = () => {}

  constructor(nowMs: () => number, living: () => readonly string[]) {
    this.#living = living
    this.#nowMs = nowMs
    this.#slots = new FakeSlots(nowMs)
  }

  #reads() {
    return {
      ...noState,
      slot: this.#slots.slot,
      map: this.#slots.map,
      keys: this.#slots.keys,
      slots: this.#slots.slots,
      spaces: this.#slots.spaces,
      laggards: () => this.laggards,
      get: (node: string, key: string) => this.#itemsByNode.get(node)?.get(key),
      items: (node: string, prefix: string) =>
        [...(this.#itemsByNode.get(node)?.values() ?? [])].filter((one) =>
          one.key.startsWith(prefix),
        ),
      nodes: () => [...this.#itemsByNode.keys()],
      stats: () => {
        const { waitingFor } = this
        const gone = waitingFor.length
        const size = { streams: this.#itemsByNode.size, keys: this.#version }
        const laggards = this.laggards.length
        return { ...noState.stats(), ...size, ...this.figures, laggards, waitingFor, gone }
      },
    }
  }

  /** The state as the member of this name has it. */
  of(selfName: string): NodeState {
    const reads = this.#reads()
    const faults = new Faults(realClock(), () => ({}))
    const keys = new StateOfNode({
      faults,
      effects: new EffectCalls({ faults, clock: realClock(), logger: guardedLogger(undefined) }),
      mayBeSought: () => false,
      hasWaitedEnough: () => false,
      mayVouch: () => true,
      hasStore: false,
      caughtUpMs: () => 0,
      isBlocked: async () => false,
      gate: { checkRead: () => {}, isOpen: true, pass: (_, waiting, call) => call(waiting) },
      catchUp: async () => true,
      selfName,
      reads,
      limits: MESSAGE_LIMITS,
      memberView: (name) =>
        this.#living().includes(name) ? ({ status: 'alive' } as MemberView) : undefined,
      write: async (command, { acks = 1 }) => {
        this.perform(selfName, command)
        const needed = typeof acks === 'string' ? HOLDERS : acks
        if (needed <= HOLDERS) return { acked: needed, needed }
        throw new HearsayError('HEARSAY_TIMEOUT', `${HOLDERS} of ${needed} members hold it`)
      },
      tell: () => {},
      urgently: (writes) => writes,
      // Without other members, a delete asks nobody.
      ...({ links: {}, writes: {} } as Pick<NodeStateParts, 'links' | 'writes'>),
      config: makeConfig({ name: selfName, advertise: ipv4(127, 0, 0, 1, 7946) }),
      lock: () => Promise.reject(new Error('a fake state has no locks')),
      lockProblem: () => undefined,
      seesMajority: () => true,
      request: () => Promise.reject(new Error('a fake state has no other members')),
      onRequest: () => () => {},
      sync: async ({ peers = 'majority' } = {}) => {
        const needed = peers === 'majority' ? HOLDERS - 1 : peers
        this.onSync()
        if (needed < HOLDERS) return { synced: needed, needed }
        throw new HearsayError('HEARSAY_TIMEOUT', 'too few members answered')
      },
      joined: async () => ({ size: 1, alone: true }),
      ready: async () => {},
      syncNow: async () => ({ synced: 0, needed: 0 }),
      clock: new ManualClock(),
      peerNames: () => [],
      wallOffsetMs: () => 0,
      unixMs: this.#nowMs,
      logger: guardedLogger(undefined),
      isDevelopment: true,
    })
    this.#listeners.add(keys)
    const compare: NodeState['compare'] = async (...given) => {
      return { ...(await keys.state.compare(...given)), ...this.versions }
    }
    return { ...keys.state, compare }
  }

  /** A member sets or deletes one of its keys. */
  perform(node: string, command: Command): void {
    if (command.kind === 'state-set') this.#set(node, command)
    else if (command.kind === 'state-delete') this.#delete(node, command.key)
    else if (command.kind === 'state-put') {
      const notice = this.#slots.put(node, command)
      for (const one of this.#listeners) one.hear(notice)
    }
  }

  #set(node: string, { key, value, ttlMs }: Extract<Command, { kind: 'state-set' }>): void {
    if (value.length > VALUE_BYTES_MAX) {
      throw new HearsayError('HEARSAY_TOO_LARGE', `a value of ${value.length} bytes`)
    }
    this.#version += 1
    const items = this.#itemsByNode.get(node) ?? new Map<string, StateItem>()
    const expiresMs = ttlMs === undefined ? Number.POSITIVE_INFINITY : this.#nowMs() + ttlMs
    items.set(key, { key, value, version: this.#version, expiresMs })
    this.#itemsByNode.set(node, items)
    this.#tell(node, 'set', key)
  }

  #delete(node: string, key: string): void {
    this.#version += 1
    this.#itemsByNode.get(node)?.delete(key)
    this.#tell(node, 'delete', key)
  }

  #tell(node: string, kind: 'set' | 'delete', key: string): void {
    const changes = [{ kind, key, version: this.#version, value: new Uint8Array() }]
    for (const one of this.#listeners) one.hear({ kind: 'state', node, generation: 1, changes })
  }
}
