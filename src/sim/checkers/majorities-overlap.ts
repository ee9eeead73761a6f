// I11: a member that catches up with a majority reads every write that a majority had acknowledged
// before, because two majorities have a member in common. Members are counted by name: all that
// ever ran and have not left. Each start, leave or removal begins a new epoch, and only writes and
// reads of one epoch are compared, since a restarted member may have lost what it had acknowledged.
// So does the end of one of two processes with the same name: the other lacks what it acknowledged.
// The checker also verifies that a reported majority really is one: more than half of the members, or half
// of four or more after a wait for the others. Such a half lacks the oldest writer, and overlaps every other.

import {
  type CommandId,
  type Notice,
  type Outcome,
  type Quorum,
  slotKey,
} from '../../core/index.ts'
import type { Observation } from '../observation.ts'
import type { Checker } from './checker.ts'
import { feedKeyOf, type Held, type Holding, Holdings, isAtLeast } from './held-versions.ts'
import { PerObserver } from './per-observer.ts'

/** The core waits half a second, by a clock that may run fast. */
const HALF_AFTER_MS = 400

interface Waiting {
  readonly kind: 'write' | 'fetch'
  /** The key that is written, with its map if it is a shared one. */
  readonly key: string
  readonly isMajority: boolean
  readonly sinceMs: number
  /** The smallest number of known other members since the command was given. */
  knownMin: number
  /** Number of writes that had been acknowledged when the command was given. */
  readonly acknowledgedBefore: number
  /** The epoch in which the command was given. */
  readonly epoch: number
  /** Feeds that had a value for the key then; one of them covers a write that changes nothing. */
  readonly said: readonly Held[]
  /** The version of the write in the writer's own feed. */
  wrote: Held | undefined
}

interface Notes {
  name: string
  /** Other members that share state and are alive here. */
  readonly known: Set<string>
  readonly waitingById: Map<CommandId, Waiting>
  /** By shared slot: the feeds with a value for it, and the version of that value. */
  readonly sayingBySlot: Map<string, Map<string, Held>>
}

interface Acknowledged {
  /** A member that holds one of these versions has the write. */
  readonly anyOf: readonly Held[]
  readonly acked: number
  /** The writer knew all members, and reported a majority of them. */
  readonly isMajorityOfAll: boolean
}

type Command = Extract<Observation, { kind: 'command' }>['command']

export class MajoritiesOverlap implements Checker {
  readonly id = 'I11'
  readonly statement = 'a majority reads what a majority has acknowledged'
  readonly #holdings = new Holdings()
  readonly #notes = new PerObserver<Notes>(() => ({
    name: '',
    known: new Set(),
    waitingById: new Map(),
    sayingBySlot: new Map(),
  }))
  /** Names of all members that share state, and of those that run now, by observer. */
  readonly #names = new Set<string>()
  readonly #nameByObserver = new Map<string, string>()
  readonly #leaving = new Set<string>()
  /** Writes acknowledged in this epoch, oldest first. */
  #acknowledged: Acknowledged[] = []
  #epoch = 0

  observe(observation: Observation): string | undefined {
    const notes = this.#notes.of(observation)
    const holding = this.#holdings.observe(observation)
    const { observer, kind } = observation
    if (kind === 'started') {
      notes.name = observation.config.name
      if (observation.config.meta === undefined) this.#begin(observer, notes.name)
    }
    if (kind === 'stopped') this.#end(observer)
    if (kind === 'command') this.#noteCommand(notes, observation)
    if (kind !== 'notice') return undefined
    const { notice, atMs } = observation
    follow(notes, notice)
    return notice.kind === 'done' ? this.#judge(notes, holding, { ...notice, atMs }) : undefined
  }

  #begin(observer: string, name: string): void {
    this.#beginEpoch()
    this.#names.add(name)
    this.#nameByObserver.set(observer, name)
  }

  #end(observer: string): void {
    const name = this.#nameByObserver.get(observer)
    this.#nameByObserver.delete(observer)
    const hasLeft = this.#leaving.delete(observer)
    if (name === undefined) return
    if ([...this.#nameByObserver.values()].includes(name)) return this.#beginEpoch()
    // A member that has left no longer counts for a majority; a crashed one may come back.
    if (!hasLeft) return
    this.#names.delete(name)
    this.#beginEpoch()
  }

  #beginEpoch(): void {
    this.#epoch++
    this.#acknowledged = []
  }

  #noteCommand(
    { known, waitingById, sayingBySlot }: Notes,
    { id, command, observer, atMs }: Extract<Observation, { kind: 'command' }>,
  ): void {
    if (command.kind === 'leave') this.#leaving.add(observer)
    // A removal makes the cluster smaller, but members learn of it at different times.
    if (command.kind === 'remove') this.#beginEpoch()
    const what = waitOf(command)
    if (what === undefined) return
    const [acknowledgedBefore, epoch] = [this.#acknowledged.length, this.#epoch]
    const said =
      command.kind === 'state-put' ? [...(sayingBySlot.get(what.key)?.values() ?? [])] : []
    waitingById.set(id, {
      ...what,
      sinceMs: atMs,
      knownMin: known.size,
      acknowledgedBefore,
      epoch,
      said,
      wrote: undefined,
    })
  }

  #judge(
    { name, known, waitingById }: Notes,
    holding: Holding,
    { id, outcome, atMs }: Extract<Notice, { kind: 'done' }> & { readonly atMs: number },
  ): string | undefined {
    const waiting = waitingById.get(id)
    waitingById.delete(id)
    const held = waiting && countOf(outcome)
    if (waiting === undefined || held === undefined) return undefined
    const { isMajority, knownMin, said, wrote, epoch } = waiting
    const members = 1 + Math.min(knownMin, known.size)
    const mayBeHalf = members >= 4 && atMs - waiting.sinceMs >= HALF_AFTER_MS
    if (isMajority && 2 * held.needed < (mayBeHalf ? members : members + 1)) {
      return `${name} calls ${held.needed} of ${members} a majority`
    }
    if (isMajority && 2 * held.needed === members && !knowsOlderWriter(holding)) {
      return `${name} calls half of ${members} a majority, although no member wrote before it`
    }
    if (epoch !== this.#epoch || this.#hasDouble()) return undefined
    const isMajorityOfAll = isMajority && held.count >= held.needed && members === this.#names.size
    if (waiting.kind === 'fetch') return this.#missed(waiting, holding, held.count, isMajorityOfAll)
    const anyOf = wrote === undefined ? said : [wrote]
    if (anyOf.length > 0) this.#acknowledged.push({ anyOf, acked: held.count, isMajorityOfAll })
    return undefined
  }

  /** The first write that was acknowledged before this command and is missing here. */
  #missed(
    { acknowledgedBefore }: Waiting,
    { name, byFeed }: Holding,
    count: number,
    isMajority: boolean,
  ) {
    const isHere = (held: Held): boolean => isAtLeast(byFeed.get(feedKeyOf(held)), held)
    for (const { anyOf, acked, isMajorityOfAll } of this.#acknowledged.slice(
      0,
      acknowledgedBefore,
    )) {
      const mustOverlap = acked + count > this.#names.size || (isMajority && isMajorityOfAll)
      if (!mustOverlap || anyOf.some(isHere)) continue
      const what = anyOf.map((held) => `version ${held.base} of ${feedKeyOf(held)}`).join(' or ')
      const text = `${what} was acknowledged by ${acked} of ${this.#names.size} members`
      return `${text}; ${name} has caught up with ${count}, itself included, but lacks it`
    }
    return undefined
  }

  /** Whether two running processes have the same name, so that votes cannot be counted by name. */
  #hasDouble(): boolean {
    return new Set(this.#nameByObserver.values()).size < this.#nameByObserver.size
  }
}

/** Whether a member holds a feed of another one that began before the present feeds of its own. */
function knowsOlderWriter({ name, byFeed }: Holding): boolean {
  const feeds = [...byFeed.values()]
  const newestOn = (channel: number) =>
    feeds
      .filter((feed) => feed.node === name && feed.channel === channel)
      .reduce((newest, feed) => Math.max(newest, feed.generation), 0) || Number.POSITIVE_INFINITY
  const first = Math.min(newestOn(0), newestOn(1))
  return feeds.some(({ node, generation }) => node !== name && generation < first)
}

function waitOf(command: Command): Pick<Waiting, 'kind' | 'key' | 'isMajority'> | undefined {
  switch (command.kind) {
    case 'state-sync':
      return { kind: 'fetch', key: '', isMajority: command.peers === 'majority' }
    case 'state-set':
      return writeOf(command.key, command.acks)
    case 'state-put':
      return writeOf(slotKey({ ...command, lattice: command.op.lattice }), command.acks)
    default:
      return undefined
  }
}

function writeOf(key: string, acks: Quorum | undefined) {
  if (acks === undefined) return undefined
  return { kind: 'write', key, isMajority: acks.needed === 'majority' } as const
}

/** The number of members, including this one, that hold a write or took part in catching up. */
function countOf(
  outcome: Outcome,
): { readonly count: number; readonly needed: number } | undefined {
  if (outcome.kind === 'acknowledged') return { count: outcome.acked, needed: outcome.needed }
  if (outcome.kind !== 'synced') return undefined
  return { count: outcome.synced + 1, needed: outcome.needed + 1 }
}

function follow(notes: Notes, notice: Notice): void {
  const { name, known, waitingById } = notes
  if (notice.kind === 'member') {
    const { member, change } = notice
    const isHere = member.status === 'alive' || member.status === 'suspect'
    const counts = member.hearsay && isHere && change !== 'leave' && change !== 'forget'
    if (counts && member.name !== name) known.add(member.name)
    else known.delete(member.name)
    for (const one of waitingById.values()) one.knownMin = Math.min(one.knownMin, known.size)
  }
  if (notice.kind === 'slots') followSlots(notes, notice)
  const isOwn = notice.kind === 'state' || notice.kind === 'slots'
  if (!isOwn || notice.node !== name) return
  const channel = notice.kind === 'slots' ? 1 : 0
  for (const { key, version } of notice.changes) {
    for (const one of waitingById.values()) {
      if (one.kind !== 'write' || one.key !== key) continue
      one.wrote ??= { node: name, generation: notice.generation, channel, base: version }
    }
  }
}

function followSlots(
  { sayingBySlot }: Notes,
  { node, generation, changes }: Extract<Notice, { kind: 'slots' }>,
): void {
  for (const { kind, key, version } of changes) {
    const saying = sayingBySlot.get(key) ?? new Map<string, Held>()
    sayingBySlot.set(key, saying)
    const held = { node, generation, channel: 1, base: version }
    if (kind === 'set') saying.set(feedKeyOf(held), held)
    else saying.delete(feedKeyOf(held))
  }
}
