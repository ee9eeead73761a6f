// Gives commands to the core, and returns their outcomes as promises. Outcomes that mean failure
// become errors with a code and the next step.

import { type Command, type CommandId, HearsayError, type Outcome } from '../../../core/index.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import type { Clock } from '../clock.ts'
import type { Part } from '../part.ts'
import { type Settle, wait } from './waiting.ts'

export type OutcomeKind = Outcome['kind']
export type OutcomeOf<K extends OutcomeKind> = Extract<Outcome, { kind: K }>

export interface CommandsParts {
  readonly clock: Clock
  readonly feed: (id: CommandId, command: Command) => void
}

export class Commands implements Part {
  readonly #parts: CommandsParts
  readonly #settleById = new Map<CommandId, Settle<Outcome>>()
  #lastId = 0
  #closed: HearsayError | undefined

  constructor(parts: CommandsParts) {
    this.#parts = parts
  }

  /** Gives a command to the core; resolves with an outcome of the wanted kind, else rejects. */
  async ask<K extends OutcomeKind>(
    command: Command,
    wanted: K,
    waiting?: Waiting,
  ): Promise<OutcomeOf<K>> {
    const outcome = await this.outcome(command, waiting)
    if (isOutcome(outcome, wanted)) return outcome
    throw errorFor(outcome, command)
  }

  /** Gives a command to the core; resolves with any outcome. */
  outcome(command: Command, waiting?: Waiting): Promise<Outcome> {
    if (this.#closed !== undefined) return Promise.reject(this.#closed)
    if (waiting === undefined)
      return new Promise((resolve, reject) => void this.#give(command, { resolve, reject }))
    return wait({
      clock: this.#parts.clock,
      waiting,
      what: command.kind,
      begin: (settle) => {
        const id = this.#give(command, settle)
        return () => this.#settleById.delete(id)
      },
    })
  }

  #give(command: Command, settle: Settle<Outcome>): CommandId {
    const id = ++this.#lastId
    this.#settleById.set(id, settle)
    this.#parts.feed(id, command)
    return id
  }

  /** Gives a command to the core without waiting for the outcome. */
  readonly tell = (command: Command): void => {
    if (this.#closed === undefined) this.#parts.feed(++this.#lastId, command)
  }

  /** Handles the outcome of a command. Ignored if the wait for it has ended. */
  done(id: CommandId, outcome: Outcome): void {
    this.#settleById.get(id)?.resolve(outcome)
    this.#settleById.delete(id)
  }

  /** Rejects all waiting commands, and all later ones. */
  close(error: HearsayError): void {
    this.#closed ??= error
    for (const settle of [...this.#settleById.values()]) settle.reject(error)
    this.#settleById.clear()
  }
}

function isOutcome<K extends OutcomeKind>(outcome: Outcome, kind: K): outcome is OutcomeOf<K> {
  return outcome.kind === kind
}

/** The names of commands for users, if the core has other ones. */
const WORD_BY_KIND: ReadonlyMap<Command['kind'], string> = new Map([
  ['state-set', 'set'],
  ['state-delete', 'delete'],
  ['state-put', 'write'],
  ['state-sync', 'sync'],
])

/** Converts an unwanted outcome to an error. */
export function errorFor(outcome: Outcome, command: Command): HearsayError {
  const what = `${WORD_BY_KIND.get(command.kind) ?? command.kind}${'name' in command ? ` ${command.name}` : ''}`
  switch (outcome.kind) {
    case 'too-large':
      return new HearsayError('HEARSAY_TOO_LARGE', tooLargeText(outcome, command))
    case 'full':
      return new HearsayError('HEARSAY_QUEUE_FULL', `${what}: ${fullText(outcome)}`)
    case 'no-room':
      return new HearsayError('HEARSAY_NO_ROOM', `${what}: ${roomText(outcome, command)}`)
    case 'too-many':
      return new HearsayError('HEARSAY_NO_ROOM', `${what}: ${tooManyText(command)}`)
    case 'clock-ahead':
      return new HearsayError('HEARSAY_CLOCK_AHEAD', `${what}: ${clockText(outcome)}`)
    case 'unheard':
      return new HearsayError('HEARSAY_CLOCK_AHEAD', `${what}: ${rejectedText(outcome)}`)
    case 'unannounced':
      return new HearsayError(
        'HEARSAY_NOT_SHARING',
        `${what}: a node with the option meta cannot share state, because it does not announce that it runs hearsay; use tags instead of meta`,
      )
    case 'alive':
      return new HearsayError(
        'HEARSAY_MEMBER_ALIVE',
        `${what}: the member is alive; stop it or make it leave first`,
      )
    case 'unknown':
      return new HearsayError(
        'HEARSAY_NO_SUCH_MEMBER',
        `${what}: no member has this name; members() lists all members`,
      )
    case 'timeout':
      return new HearsayError('HEARSAY_TIMEOUT', `${what}: no answer before the timeout`)
    case 'unencrypted':
      return new HearsayError('HEARSAY_KEYS', UNENCRYPTED_TEXT)
    case 'leaving':
      return new HearsayError('HEARSAY_LEFT', `${what}: this node is leaving the cluster`)
    default:
      return new HearsayError('HEARSAY_CLOSED', `${what}: ended with ${outcome.kind}`)
  }
}

const UNENCRYPTED_TEXT =
  'keys can only be changed if all gossip is encrypted: set keyring (hearsay keygen), and keep verifyIncoming and verifyOutgoing on'

function fullText({ maxWaiting }: OutcomeOf<'full'>): string {
  const limit = maxWaiting === undefined ? '' : ` (limit: ${maxWaiting})`
  return `too many messages are waiting to be sent${limit}; try again in a second`
}

const ROOM_TEXT: Readonly<Record<OutcomeOf<'no-room'>['what'], string>> = {
  'stream-keys':
    'this node has 10 000 keys, tombstones included, which is the limit; delete some and try again later',
  'stream-bytes':
    'this node has 8 MiB of keys and values, which is the limit; store references instead of large values',
  streams:
    'the cluster holds the values of 20 000 process runs, which is the limit; delete values of former members (their parts of counters stay), or write from a process that has written before',
  keys: 'the cluster has 100 000 keys, which is the limit of each node; delete some',
  bytes: 'the cluster has 64 MiB of keys and values, which is the limit of each node; delete some',
}

function roomText({ what }: OutcomeOf<'no-room'>, command: Command): string {
  const isMapSet =
    command.kind === 'state-put' && command.op.lattice === 'register' && command.op.kind === 'set'
  if (!isMapSet || (what !== 'bytes' && what !== 'stream-bytes')) return ROOM_TEXT[what]
  return `${ROOM_TEXT[what]}; a map with a schema also stores its defaults, which take room: make such fields optional`
}

function tooManyText(command: Command): string {
  const isCounter = command.kind === 'state-put' && command.op.lattice === 'counter'
  if (!isCounter)
    return '4 096 members have written to this key, which is the limit; use another key'
  const most = Number.MAX_SAFE_INTEGER
  return (
    `a node can add at most ${most} to a counter between two restarts, and subtract as much, ` +
    'and at most 4 096 members can write to it; use another counter'
  )
}

function clockText({ aheadMs }: OutcomeOf<'clock-ahead'>): string {
  const seconds = Math.round(aheadMs / 1000)
  return `the clock that orders writes is ${seconds} s ahead of the clock of this machine; synchronize the clocks of all machines, or wait`
}

function rejectedText({ members, aheadMs }: OutcomeOf<'unheard'>): string {
  const isLife = aheadMs > DAY_MS
  const much = isLife ? `${Math.round(aheadMs / DAY_MS)} d` : `${Math.round(aheadMs / 1000)} s`
  const who = members === 1 ? 'the other member rejects' : `${members} other members reject`
  const anew = ', and restart this node, with another data folder if it has one'
  return (
    `${who} the writes of this node, because its clock is ${much} ahead of theirs; ` +
    `correct its clock${isLife ? anew : ''}`
  )
}

/** Other members refuse a process run that started this far ahead of their clocks. */
const DAY_MS = 24 * 3_600_000

const SMALLER_TEXT = {
  key: 'use a shorter one',
  element: 'use a shorter one',
  value: 'store the data elsewhere and a reference to it here',
} as const

function tooLargeText(
  { what, sizeBytes, maxBytes, packetBytesMax }: OutcomeOf<'too-large'>,
  command: Command,
): string {
  if (what !== undefined) {
    const size = `the ${what} has ${sizeBytes} bytes`
    return `${size}, but the limit is ${maxBytes}; ${SMALLER_TEXT[what]}`
  }
  const size = `${command.kind}: ${sizeBytes} bytes, but at most ${maxBytes} fit`
  if (packetBytesMax !== undefined) {
    return `${size} into a packet of ${packetBytesMax}; raise packetBytesMax, or send a reference to it instead`
  }
  if (command.kind !== 'set-tags') return `${size}; send a reference to it instead`
  const largest = [...command.tags]
    .map(([key, value]) => ({ key, size: key.length + value.length }))
    .sort((a, b) => b.size - a.size)
    .slice(0, 3)
    .map(({ key, size }) => `${key} (${size})`)
  return `${size}; the largest tags are ${largest.join(', ')}`
}
