// The commands about state for the core: writes, which may wait for other members and for the disk,
// and catching up with other members before a read.

import { type Command, HearsayError } from '../../core/index.ts'
import type { Synced, SyncOptions } from '../api/shared-api.ts'
import type { WriteOptions, Written } from '../api/shared-kinds-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { checkCount, checkWaiting } from '../base/arguments.ts'
import type { Commands } from '../base/async/commands.ts'
import { isTimeout } from '../base/async/waiting.ts'
import { type CallLimits, CallTable } from '../base/call-table.ts'
import type { Clock } from '../base/clock.ts'
import { namedError } from '../base/named-error.ts'
import { checkNames } from '../base/option-names.ts'
import { show } from '../base/texts.ts'
import { codeOf } from '../base/thrown.ts'
import type { Faults } from '../reports/faults/faults.ts'

/** A command that writes. Its quorum comes from the options. */
export type StateWrite = Extract<Command, { kind: 'state-set' | 'state-delete' | 'state-put' }> & {
  readonly acks?: never
}

/** The functions by which the handles of state reach the core. */
export interface StateAsker {
  /** Writes, and waits as the options say; rejects if the write fails. */
  readonly write: (command: StateWrite, options: WriteOptions) => Promise<Written>
  readonly sync: (options?: SyncOptions) => Promise<Synced>
  /** Gives the core a command without waiting for the outcome. */
  readonly tell: (command: Command) => void
}

export interface StateCommandsParts {
  readonly faults: Faults
  readonly limits: CallLimits
  readonly commands: Commands
  readonly clock: Clock
  /** Until a node has joined, it does not know the cluster size: alone it would be a majority. */
  readonly isJoining: () => boolean
  readonly joined: (waiting: Waiting) => Promise<unknown>
  /** Resolves once earlier writes are as durable on disk as this node promises. */
  readonly settled: () => Promise<void>
  /** The other living members that hold state. */
  readonly peerNames: () => readonly string[]
}

/** The default time to wait for members. */
const WAIT_MS = 5000
/** Each deployment rejects some writes with these. */
const ENDS: readonly unknown[] = ['HEARSAY_LEFT', 'HEARSAY_CLOSED']
const REMOVE_HINT =
  '; failed members still count: remove one only if you have seen on its host that it has stopped for good'

export class StateCommands implements StateAsker {
  readonly #parts: StateCommandsParts
  readonly #plainWrites: CallTable
  readonly #awaitedWrites: CallTable

  constructor(parts: StateCommandsParts) {
    this.#parts = parts
    this.#plainWrites = new CallTable(parts.limits, 'write')
    this.#awaitedWrites = new CallTable(parts.limits, 'write with acks')
  }

  readonly write = async (command: StateWrite, options: WriteOptions): Promise<Written> => {
    const { acks, timeoutMs = WAIT_MS } = options
    let written = { acked: 1, needed: 1 }
    const calls = acks === undefined ? this.#plainWrites : this.#awaitedWrites
    calls.enter()
    try {
      if (acks === undefined) await this.#parts.commands.ask(command, 'ok')
      else written = await this.#acknowledged(command, acks, timeoutMs)
    } catch (error) {
      calls.leave()
      if (!ENDS.includes(codeOf(error))) this.#count('writes', command)
      throw namedError(error, ...callOf(command))
    }
    if (written.acked < written.needed) this.#count('acks', command)
    try {
      await this.#parts.settled()
    } finally {
      calls.leave()
    }
    return written
  }

  #count(fault: 'writes' | 'acks', write: StateWrite): void {
    this.#parts.faults.count(fault, write.kind === 'state-put' ? write.map : 'own keys')
  }

  readonly sync = async (options: SyncOptions = {}): Promise<Synced> => {
    checkWaiting(options)
    checkNames('sync', options)
    const { peers = 'majority', timeoutMs = WAIT_MS, signal } = options
    checkCount('peers', peers)
    const leftMs = this.#parts.isJoining() ? await this.#join(timeoutMs, signal) : timeoutMs
    const command = { kind: 'state-sync', peers, timeoutMs: leftMs } as const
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

  /** Waits until this node has joined. Returns what is left of the time. */
  async #join(timeoutMs: number, signal?: Waiting['signal']): Promise<number> {
    const { clock, joined } = this.#parts
    const endMs = clock.now() + timeoutMs
    await joined({ timeoutMs, signal })
    return Math.max(0, endMs - clock.now())
  }

  #whyFewer(needed: number): string {
    const peers = this.#parts.peerNames().length
    if (peers >= needed) return 'are the others reachable?'
    if (peers === 0) return 'no other member that holds state is there'
    const others = peers === 1 ? '1 other' : `${peers} others`
    return `only ${others} that can be asked, this node not counted`
  }

  readonly tell = (command: Command): void => this.#parts.commands.tell(command)

  async #acknowledged(
    command: StateWrite,
    acks: NonNullable<WriteOptions['acks']>,
    timeoutMs: number,
  ): Promise<Written> {
    if (typeof acks === 'string' && this.#parts.isJoining())
      return await this.#writtenEarly(command, acks, timeoutMs)
    const asking = { acks: { needed: acks, timeoutMs }, ...command }
    const { acked, needed } = await this.#parts.commands.ask(asking, 'acknowledged')
    return { acked, needed }
  }

  /** Writes at once, to keep the order of writes, and waits for the members after the join. */
  async #writtenEarly(
    command: StateWrite,
    quorum: 'majority' | 'all',
    timeoutMs: number,
  ): Promise<Written> {
    const { commands } = this.#parts
    await commands.ask({ ...command, acks: { needed: 1, timeoutMs } }, 'acknowledged')
    try {
      const acks = { needed: quorum, timeoutMs: await this.#join(timeoutMs) } as const
      const keys = command.kind === 'state-put' ? 'shared' : 'own'
      const { acked, needed } = await commands.ask(
        { kind: 'state-wait', keys, acks },
        'acknowledged',
      )
      return { acked, needed }
    } catch (error) {
      if (!isTimeout(error)) throw error
      // The seeds stand for at least one other member.
      return { acked: 1, needed: 2 }
    }
  }
}

function callOf(write: StateWrite): [call: string, name: string] {
  if (write.kind !== 'state-put')
    return [write.kind === 'state-set' ? 'set' : 'delete', show(write.key)]
  return ['write', write.key === '' ? show(write.map) : `${show(write.key)} in ${show(write.map)}`]
}
