// The commands about state for the core: writes, which wait for other members and for the disk,
// and catching up with other members before a read.

import {
  type Command,
  type Config,
  HearsayError,
  type Outcome,
  type Quorum,
} from '../../core/index.ts'
import type { Synced, SyncOptions } from '../api/shared-api.ts'
import type { WriteOptions, Written } from '../api/shared-kinds-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { checkCount, checkWaiting } from '../base/arguments.ts'
import { type Commands, errorFor } from '../base/async/commands.ts'
import { type EffectCalls, livingWaitMs, unconfirmed } from '../base/async/effect-calls.ts'
import type { Sections } from '../base/async/sections.ts'
import { type CallLimits, CallTable } from '../base/call-table.ts'
import type { Clock } from '../base/clock.ts'
import { namedError } from '../base/named-error.ts'
import { checkNames } from '../base/option-names.ts'
import { show } from '../base/texts.ts'
import { codeOf } from '../base/thrown.ts'
import type { JoinGate } from '../messaging/messages/join-gate.ts'
import type { Faults } from '../reports/faults/faults.ts'
import { PRESENCE_MAP } from './shared-space.ts'
import type { Storage } from './storage/storage.ts'

/** A command that writes. Its quorum comes from the options. */
export type StateWrite = Extract<Command, { kind: 'state-set' | 'state-delete' | 'state-put' }> & {
  readonly acks?: never
}

/** The functions by which the handles of state reach the core. */
export interface StateAsker {
  /** Writes, and waits as the options say; rejects if the write fails. */
  readonly write: (command: StateWrite, options: WriteOptions) => Promise<Written>
  /** Awaits writes that hold up others, so that they wait for no group of the store. */
  readonly urgently: (writes: Promise<unknown>) => Promise<unknown>
  readonly sync: (options?: SyncOptions) => Promise<Synced>
  /** Gives the core a command without waiting for the outcome. */
  readonly tell: (command: Command) => void
}

export interface StateCommandsParts {
  readonly clock: Clock
  readonly faults: Faults
  readonly limits: CallLimits
  readonly commands: Commands
  readonly config: Config
  readonly effects: EffectCalls
  readonly gate: JoinGate
  readonly sections: Sections
  readonly storage: Pick<Storage, 'confirmed' | 'keepsOwnKeys' | 'refusal' | 'settled'>
  /** The other living members that hold state. */
  readonly peerNames: (countMax?: number) => readonly string[]
}

/** The default time to wait for a number of members. */
const WAIT_MS = 5000
/** The core names so many members that lack a write. */
const NAMED_MAX = 5
/** Each deployment rejects some writes with these. */
const ENDS: readonly unknown[] = ['HEARSAY_LEFT', 'HEARSAY_CLOSED']
const REMOVE_HINT =
  '; failed members still count: remove one only if you have seen on its host that it has stopped for good'

export class StateCommands implements StateAsker {
  readonly #parts: StateCommandsParts
  readonly #plainWrites: CallTable
  readonly #awaitedWrites: CallTable
  /** A write has gone to the core since that last learned of a caller that waits. */
  #isUnsent = false
  /** The same for a write that waits for the next group of the store. */
  #isUnstored = false
  #urgentCount = 0

  constructor(parts: StateCommandsParts) {
    this.#parts = parts
    this.#plainWrites = new CallTable(parts.limits, 'write')
    this.#awaitedWrites = new CallTable(parts.limits, 'write with acks')
    parts.effects.awaited.on(() => this.#hurry(parts.effects.isAlone))
  }

  readonly write = (command: StateWrite, options: WriteOptions): Promise<Written> => {
    const { config, gate, sections } = this.#parts
    const needed = options.acks ?? 'second'
    const isForLiving = needed === 'second' || needed === 'all'
    const timeoutMs = options.timeoutMs ?? (isForLiving ? livingWaitMs(config) : WAIT_MS)
    const calls = needed === 1 ? this.#plainWrites : this.#awaitedWrites
    calls.enter()
    if (command.kind !== 'state-put' || command.map !== PRESENCE_MAP) sections.noteWrite()
    const outcome = gate.isOpen
      ? this.#put(command, { needed, timeoutMs })
      : gate.pass(bytesOf(command), { timeoutMs: options.timeoutMs }, (rest) =>
          this.#put(command, { needed, timeoutMs: rest.timeoutMs ?? timeoutMs }),
        )
    return outcome.then(
      (ended) => this.#ended(calls, command, ended, timeoutMs),
      (error) => this.#fail(calls, command, error),
    )
  }

  #put(command: StateWrite, quorum: Quorum): Promise<Outcome> {
    const { commands, effects, storage } = this.#parts
    const { refusal } = storage
    if (refusal !== undefined && isLasting(command)) return Promise.reject(refusal)
    const acks = quorum.needed === 1 ? undefined : quorum
    const outcome = commands.outcome({ acks, ...command })
    this.#isUnsent = acks !== undefined || this.#isUnsent
    if (effects.isAwaited) this.#hurry(false)
    return outcome
  }

  readonly urgently = (writes: Promise<unknown>): Promise<unknown> => {
    this.#urgentCount++
    return writes.finally(() => this.#urgentCount--)
  }

  #hurry(isAlone: boolean): void {
    if (this.#isUnstored) void this.#parts.storage.confirmed?.(true)
    this.#isUnstored = false
    if (!this.#isUnsent) return
    this.#isUnsent = false
    this.tell({ kind: 'state-hurry', isInTurn: this.#parts.effects.isInTurn, isAlone })
  }

  #ended(calls: CallTable, command: StateWrite, outcome: Outcome, timeoutMs: number) {
    if (outcome.kind === 'ok') return this.#stored(calls, command, { acked: 1, needed: 1 })
    if (outcome.kind !== 'acknowledged')
      return this.#fail(calls, command, errorFor(outcome, command))
    const { acked, needed, lacking = [] } = outcome
    if (acked >= needed) return this.#stored(calls, command, { acked, needed })
    const why =
      lacking.length >= Math.min(needed - acked, NAMED_MAX)
        ? `check the load and the network of ${lacking.join(', ')}`
        : 'too few members are alive'
    const held = `${acked} of ${needed} members hold it after ${Math.round(timeoutMs)} ms`
    return this.#fail(calls, command, unconfirmed(`${held}, and it goes on spreading; ${why}`))
  }

  #stored(calls: CallTable, command: StateWrite, written: Written): Written | Promise<Written> {
    const { effects, storage } = this.#parts
    const isKept = command.kind === 'state-put' ? !isEphemeral(command) : storage.keepsOwnKeys
    const settled = isKept ? storage.settled() : undefined
    if (settled !== undefined) return settled.then(() => written).finally(() => calls.leave())
    calls.leave()
    const mayWait = storage.confirmed !== undefined && isKept && calls === this.#awaitedWrites
    if (!mayWait) return written
    const isUrgent = effects.isAwaited || this.#urgentCount > 0
    this.#isUnstored = !isUrgent
    return storage.confirmed?.(isUrgent)?.then(() => written) ?? written
  }

  #fail(calls: CallTable, command: StateWrite, error: unknown): never {
    calls.leave()
    const isUnconfirmed = error instanceof HearsayError && error.reason === 'unconfirmed'
    if (!ENDS.includes(codeOf(error))) this.#count(isUnconfirmed ? 'acks' : 'writes', command)
    throw namedError(error, ...callOf(command))
  }

  #count(fault: 'writes' | 'acks', write: StateWrite): void {
    this.#parts.faults.count(fault, write.kind === 'state-put' ? write.map : 'own keys')
  }

  readonly sync = async (options: SyncOptions = {}): Promise<Synced> => {
    checkWaiting(options)
    checkNames('sync', options)
    const { peers = 'majority', timeoutMs = WAIT_MS, signal } = options
    checkCount('peers', peers)
    const sync = (rest: Waiting) => this.syncNow({ peers, ...rest })
    return await this.#parts.gate.pass(0, { timeoutMs, signal }, sync)
  }

  /** The same without the wait for the join. */
  readonly syncNow = async (options: SyncOptions = {}): Promise<Synced> => {
    const { peers = 'majority', timeoutMs = WAIT_MS, signal } = options
    const command = { kind: 'state-sync', peers, timeoutMs } as const
    const { synced, needed } = await this.#parts.commands.ask(command, 'synced', { signal })
    if (synced >= needed) return { synced, needed }
    const text = `sync: caught up with ${synced} of ${needed} members in ${Math.round(timeoutMs)} ms`
    const hint = peers === 'majority' && this.#parts.peerNames().length < needed ? REMOVE_HINT : ''
    throw new HearsayError('HEARSAY_TIMEOUT', `${text}; ${this.#whyFewer(needed)}${hint}`)
  }

  /** Resolves with whether this node has caught up in time: with this member, or else with all. */
  readonly catchUp = async (from: string | undefined, waiting: Waiting): Promise<boolean> => {
    const { timeoutMs = WAIT_MS, signal } = waiting
    const peers = from === undefined ? 'all' : { name: from }
    const command = { kind: 'state-sync', peers, timeoutMs } as const
    const { synced, needed } = await this.#parts.commands.ask(command, 'synced', { signal })
    return synced >= needed
  }

  #whyFewer(needed: number): string {
    const peers = this.#parts.peerNames().length
    if (peers >= needed) return 'are the others reachable?'
    if (peers === 0) return 'no other member that holds state is there'
    const others = peers === 1 ? '1 other' : `${peers} others`
    return `only ${others} that can be asked, this node not counted`
  }

  readonly tell = (command: Command): void => this.#parts.commands.tell(command)
}

/** Whether a write makes a value that should outlast a full stop. */
function isLasting(write: StateWrite): boolean {
  if (write.kind !== 'state-put' || write.op.kind === 'delete' || write.op.kind === 'remove')
    return false
  return !isEphemeral(write)
}

function isEphemeral({ map, op }: Extract<StateWrite, { kind: 'state-put' }>): boolean {
  return map === PRESENCE_MAP || ('lease' in op && op.lease === true)
}

/** The size of a write that waits for the join. */
function bytesOf(write: StateWrite): number {
  const { value }: { readonly kind: string; readonly value?: unknown } =
    write.kind === 'state-put' ? write.op : write
  return write.key.length + (value instanceof Uint8Array ? value.length : 0)
}

function callOf(write: StateWrite): [call: string, name: string] {
  if (write.kind !== 'state-put')
    return [write.kind === 'state-set' ? 'set' : 'delete', show(write.key)]
  return ['write', write.key === '' ? show(write.map) : `${show(write.key)} in ${show(write.map)}`]
}
