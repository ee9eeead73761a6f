// I3: a member that holds a feed up to a version shows each key as the owner last wrote it up to
// there, or later. The checker compares notices: those of the owner are the log of writes, those of
// other members are their replicas. It skips keys with a TTL, which each member expires by its own
// clock. Own keys and shared slots are in different feeds, checked in the same way.

import { equalBytes, type KeyChange, type Notice } from '../../core/index.ts'
import type { Observation } from '../observation.ts'
import type { Checker } from './checker.ts'
import { PerObserver } from './per-observer.ts'

type ChangesNotice = Extract<Notice, { kind: 'state' | 'slots' }>
type ReplicaNotice = Extract<Notice, { kind: 'replica' }>

/** The writes of one process run of an owner: by key, in the order of their versions. */
type Writes = Map<string, KeyChange[]>

interface Notes {
  name: string
  /** By feed, then by key: the latest change that this member has shown. */
  readonly shownByFeed: Map<string, Map<string, KeyChange>>
}

export class ReplicasMatchOwner implements Checker {
  readonly id = 'I3'
  readonly statement = 'a replica shows each key as its owner last wrote it'
  #notes = new PerObserver<Notes>(() => ({
    name: '',
    shownByFeed: new Map(),
  }))
  readonly #writesByRun = new Map<string, Writes>()
  readonly #expiring = new Set<string>()
  /** Writes that a member other than the writer has shown, by run, slot and version. */
  readonly #received = new Set<string>()
  /** By run and slot: the highest version that a member has forgotten, as no member needs it. */
  readonly #forgotten = new Map<string, number>()

  observe(observation: Observation): string | undefined {
    const notes = this.#notes.of(observation)
    if (observation.kind === 'started') notes.name = observation.config.name
    if (observation.kind === 'command') this.#noteExpiring(notes, observation)
    if (observation.kind !== 'notice') return undefined
    const { notice } = observation
    if (notice.kind === 'member' && notice.change === 'forget') {
      notes.shownByFeed.delete(notice.member.name)
    }
    if (notice.kind === 'dropped') {
      notes.shownByFeed.delete(`${notice.node} ${notice.generation} shared`)
    }
    if (notice.kind === 'state' || notice.kind === 'slots') this.#note(notes, notice)
    return notice.kind === 'replica' ? this.#judge(notes, notice) : undefined
  }

  #noteExpiring({ name }: Notes, { command }: Extract<Observation, { kind: 'command' }>): void {
    if (command.kind === 'state-set' && command.ttlMs !== undefined) {
      this.#expiring.add(`${name}/${command.key}`)
    }
  }

  #note(notes: Notes, notice: ChangesNotice): void {
    const feed = feedOf(notice)
    const shown = notes.shownByFeed.get(feed) ?? new Map<string, KeyChange>()
    notes.shownByFeed.set(feed, shown)
    for (const change of notice.changes) {
      shown.set(change.key, change)
      if (notice.node !== notes.name) {
        this.#received.add(`${runOf(notice)}/${change.key} ${change.version}`)
      }
      if (notice.kind === 'slots' && change.kind === 'expire') {
        const entryId = `${runOf(notice)}/${change.key}`
        this.#forgotten.set(entryId, Math.max(change.version, this.#forgotten.get(entryId) ?? 0))
      }
      if (notice.node === notes.name && change.kind !== 'expire') this.#write(notice, change)
    }
  }

  #write(notice: ChangesNotice, change: KeyChange): void {
    const writes = this.#writesByRun.get(runOf(notice)) ?? new Map<string, KeyChange[]>()
    this.#writesByRun.set(runOf(notice), writes)
    const ofKey = writes.get(change.key) ?? []
    // A restarted owner gets the writes of its earlier runs from others; the log has them already.
    if ((ofKey.at(-1)?.version ?? 0) < change.version || notice.kind === 'state') ofKey.push(change)
    writes.set(change.key, ofKey)
  }

  #judge(notes: Notes, notice: ReplicaNotice): string | undefined {
    // The owner's own notices are the log itself.
    if (notice.node === notes.name) return undefined
    const shown = notes.shownByFeed.get(feedOf(notice))
    for (const [key, writes] of this.#writesByRun.get(runOf(notice)) ?? []) {
      if (this.#expiring.has(`${notice.node}/${key}`)) continue
      const wanted = writes.findLast(({ version }) => version <= notice.base)
      const forgotten = this.#forgotten.get(`${runOf(notice)}/${key}`) ?? 0
      if (wanted !== undefined && wanted.version <= forgotten) continue
      // A deletion above `base` that arrived early hides the earlier versions of its key.
      const isHidden = writes.some(
        ({ kind, version }) => kind === 'delete' && version > notice.base,
      )
      if (isHidden && shown?.get(key)?.kind !== 'set') continue
      // The last writes of a crashed run may have reached no other member; then the gap is closed.
      const isLost =
        wanted !== undefined && !this.#received.has(`${runOf(notice)}/${key} ${wanted.version}`)
      if (isShared(notice) && isLost) continue
      // A member joins a write with the deletion before it, which the writer may have forgotten.
      const isJoined = isShared(notice) && (key.startsWith('e') || key.startsWith('m'))
      if (isJoined && wanted !== undefined && shown?.get(key)?.version === wanted.version) continue
      const problem = wanted && difference(wanted, shown?.get(key), notice.base)
      if (problem !== undefined) return `${notice.node}/${key}: ${problem}`
    }
    return undefined
  }
}

function runOf(notice: ChangesNotice | ReplicaNotice): string {
  const { node, generation } = notice
  return `${node} ${generation}${isShared(notice) ? ' shared' : ''}`
}

/** Own keys share one entry for all runs of a node; shared slots have one for each run. */
function feedOf(notice: ChangesNotice | ReplicaNotice): string {
  return isShared(notice) ? runOf(notice) : notice.node
}

function isShared(notice: ChangesNotice | ReplicaNotice): boolean {
  return notice.kind === 'replica' ? notice.channel === 1 : notice.kind === 'slots'
}

function difference(
  wanted: KeyChange,
  shown: KeyChange | undefined,
  base: number,
): string | undefined {
  if (shown !== undefined && shown.version > base) return undefined
  const text = `the replica is at ${base}, and the owner's last write was ${wanted.kind} at ${wanted.version}`
  if (wanted.kind === 'delete') {
    return shown === undefined || shown.kind === 'delete'
      ? undefined
      : `${text}, but the key is still shown`
  }
  if (shown?.kind !== 'set') return `${text}, but nothing is shown`
  const isSame = shown.version === wanted.version && equalBytes(shown.value, wanted.value)
  return isSame ? undefined : `${text}, but version ${shown.version} is shown`
}
