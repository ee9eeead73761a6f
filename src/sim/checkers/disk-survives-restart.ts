// I4 for disks: data reported as on disk is there after a restart, even after a power failure,
// unless the disk was replaced. At the end, each own key must show its last write that was on disk,
// or a later one. Feeds of shared data must be held as far as before.

import { type CommandId, equalBytes, type KeyChange, slotKey } from '../../core/index.ts'
import type { Observation } from '../observation.ts'
import type { Checker } from './checker.ts'
import { feedKeyOf, type Held, type Holding, Holdings, isAtLeast } from './held-versions.ts'
import { PerObserver } from './per-observer.ts'

/** A write to an own key; without a value it is a deletion. */
interface Write {
  readonly key: string
  readonly value: Uint8Array | undefined
  /** Whether it has a TTL. */
  readonly hasTtl: boolean
  isOnDisk: boolean
}

/** All that a member has written to one disk, over all its runs, in the order of its core. */
interface DiskLog {
  readonly writesByKey: Map<string, Write[]>
  /** Shared feeds: the highest version reported as on disk. */
  readonly sharedByFeed: Map<string, Held>
}

interface Notes {
  log: DiskLog
  name: string
  readonly writeById: Map<CommandId, Write>
  readonly slotById: Map<CommandId, { readonly slot: string; held: Held | undefined }>
  /** Its own keys, as its notices show them. */
  readonly shownByKey: Map<string, KeyChange>
}

type Command = Extract<Observation, { kind: 'command' }>

export class DiskSurvivesRestart implements Checker {
  readonly id = 'I4'
  readonly statement = 'data reported as on disk is there after a restart'
  readonly #holdings = new Holdings()
  readonly #logByMember = new Map<string, DiskLog>()
  readonly #notes = new PerObserver<Notes>(() => ({
    log: emptyLog(),
    name: '',
    writeById: new Map(),
    slotById: new Map(),
    shownByKey: new Map(),
  }))

  observe(observation: Observation): string | undefined {
    const notes = this.#notes.of(observation)
    const holding = this.#holdings.observe(observation)
    if (observation.kind === 'started') {
      notes.name = observation.config.name
      notes.log = this.#logOf(observation.observer, observation.disk === 'wiped')
    }
    if (observation.kind === 'command') noteCommand(notes, observation)
    if (observation.kind === 'notice') follow(notes, observation)
    if (observation.kind === 'on disk') settle(notes, observation.id)
    if (observation.kind !== 'agreed') return undefined
    return missingKey(notes) ?? this.#missingFeed(notes, holding)
  }

  #missingFeed({ name, log }: Notes, { byFeed }: Holding): string | undefined {
    for (const [feedKey, wanted] of log.sharedByFeed) {
      if (isAtLeast(byFeed.get(feedKey), wanted)) continue
      return `${name} lacks version ${wanted.base} of ${feedKey}, which was on its disk`
    }
    return undefined
  }

  /** A disk stays with its member over restarts: the observers `a` and `a#2` have the same disk. */
  #logOf(observer: string, isNew: boolean): DiskLog {
    const [member = observer] = observer.split('#')
    const log = (isNew ? undefined : this.#logByMember.get(member)) ?? emptyLog()
    this.#logByMember.set(member, log)
    return log
  }
}

function emptyLog(): DiskLog {
  return { writesByKey: new Map(), sharedByFeed: new Map() }
}

function noteCommand({ writeById, slotById }: Notes, { id, command }: Command): void {
  if (command.kind === 'state-put') {
    const { map, key, op } = command
    slotById.set(id, { slot: slotKey({ lattice: op.lattice, map, key }), held: undefined })
  }
  if (command.kind !== 'state-set' && command.kind !== 'state-delete') return
  const isSet = command.kind === 'state-set'
  writeById.set(id, {
    key: command.key,
    value: isSet ? command.value : undefined,
    hasTtl: isSet && command.ttlMs !== undefined,
    isOnDisk: false,
  })
}

function follow(notes: Notes, { notice }: Extract<Observation, { kind: 'notice' }>): void {
  const { name, slotById } = notes
  if (notice.kind === 'state' && notice.node === name) {
    for (const change of notice.changes) noteChange(notes, change)
  }
  if (notice.kind !== 'slots' || notice.node !== name) return
  const { node, generation } = notice
  for (const { key, version } of notice.changes) {
    for (const one of slotById.values()) {
      if (one.slot === key) one.held ??= { node, generation, channel: 1, base: version }
    }
  }
}

/** Adds a write when it is carried out: a slow process may do so much later than commanded. */
function noteChange({ log, writeById, shownByKey }: Notes, change: KeyChange): void {
  shownByKey.set(change.key, change)
  const writes = log.writesByKey.get(change.key) ?? []
  log.writesByKey.set(change.key, writes)
  const write = [...writeById.values()].find((one) => isThat(one, change) && !writes.includes(one))
  if (write !== undefined) writes.push(write)
}

function isThat({ key, value }: Write, change: KeyChange): boolean {
  if (key !== change.key) return false
  return value === undefined
    ? change.kind === 'delete'
    : change.kind === 'set' && equalBytes(value, change.value)
}

/** Marks the data of a command as on disk. */
function settle({ log, writeById, slotById }: Notes, id: CommandId): void {
  const write = writeById.get(id)
  if (write !== undefined) write.isOnDisk = true
  const held = slotById.get(id)?.held
  writeById.delete(id)
  slotById.delete(id)
  if (held === undefined) return
  const before = log.sharedByFeed.get(feedKeyOf(held))
  if (!isAtLeast(before, held)) log.sharedByFeed.set(feedKeyOf(held), held)
}

function missingKey({ name, log, shownByKey }: Notes): string | undefined {
  for (const [key, writes] of log.writesByKey) {
    const last = writes.findLastIndex(({ isOnDisk }) => isOnDisk)
    const shown = shownByKey.get(key)
    const value = shown?.kind === 'set' ? shown.value : undefined
    if (last < 0 || writes.slice(last).some((write) => isPossible(write, value))) continue
    const what = value === undefined ? 'nothing' : `${value.length} bytes`
    return `${name} shows ${what} for ${key}, but neither the last write on its disk nor a later one was that`
  }
  return undefined
}

function isPossible({ value, hasTtl }: Write, shown: Uint8Array | undefined): boolean {
  if (shown === undefined) return hasTtl || value === undefined
  return value !== undefined && equalBytes(value, shown)
}
