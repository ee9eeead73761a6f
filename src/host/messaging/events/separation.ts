// Emits a `gap` for the events and messages of members from which this node is, or was, separated. No digest and
// no position can reveal those.
//
// Cut off: at least half of the members are silent, or all. The gap comes 30 s after the last contact, and again every
// 30 s, until they return, are replaced or removed, or the table forgets them. A member that has left or crashed sends
// nothing that could be missed. The larger side gets no gap, or each lost host would clear all caches for a day.
//
// Two clusters meet: repairs bring only the last events of an author that was unknown. So in a cluster that has had
// events, one member carries a mark. A newcomer never has it, since it is set with a delay. A node that first sees
// such a member after its own join has met another cluster.

import {
  type Config,
  isLiving,
  MARK,
  type MemberView,
  type Millis,
  type Reads,
} from '../../../core/index.ts'
import type { Commands } from '../../base/async/commands.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline } from '../../base/deadline.ts'
import type { MemberChange, Part } from '../../base/part.ts'

const CUT_OFF_MS = 30_000
/** While members fail, the table is read at most at this interval, which grows with its size. */
const lookMs = (size: number) => Math.min(CUT_OFF_MS / 2, Math.max(5000, 15 * size))
/** By then all members know a newcomer. Repairs bring the events of this time. */
const MARK_AFTER_MS = 10_000
/** The table of the seed arrives within this time. */
const JOIN_SLACK_MS = 1000
const DIALS_MAX = 64
const CONNECT_MS = 3000

export interface SeparationParts {
  readonly selfName: string
  readonly clock: Clock
  readonly commands: Commands
  readonly config: Pick<Config, 'fastCrashDetection' | 'tcpOnly'>
  readonly machine: Pick<Reads, 'clusterSize' | 'memberViews' | 'size'>
  /** Infinity before the join. */
  readonly joinedMs: () => Millis
  readonly onGap: () => void
}

export class Separation implements Part {
  readonly #parts: SeparationParts
  readonly #cutCheck: Deadline
  readonly #markCheck: Deadline
  /** The failed members that were dialled, until their next change. */
  readonly #hasExitedByName = new Map<string, boolean>()
  #reportedMs = Number.NEGATIVE_INFINITY
  #hasHistory = false

  constructor(parts: SeparationParts) {
    this.#parts = parts
    this.#cutCheck = new Deadline(parts.clock, () => this.#reportIfCutOff())
    this.#markCheck = new Deadline(parts.clock, () => this.#markIfFirst())
  }

  /** The cluster has had an event or a relayed message. */
  noteHistory(): void {
    if (!this.#hasHistory) this.#markCheck.by(this.#parts.clock.now() + MARK_AFTER_MS)
    this.#hasHistory = true
  }

  memberChanged({ change, member, rejoin }: MemberChange): void {
    const { clock, joinedMs, machine, onGap } = this.#parts
    const nowMs = clock.now()
    this.#hasExitedByName.delete(member.name)
    const isGone = change === 'failed' || change === 'leave'
    if (isGone || change === 'suspect') this.#cutCheck.by(nowMs + lookMs(machine.size))
    // The member that should have set the mark may go before it has done so.
    if (isGone && this.#hasHistory) this.#markCheck.by(nowMs + MARK_AFTER_MS)
    if (!hasMark(member)) return
    this.noteHistory()
    if (change === 'join' && !rejoin && nowMs > joinedMs() + JOIN_SLACK_MS) onGap()
  }

  stop(): void {
    this.#cutCheck.stop()
    this.#markCheck.stop()
  }

  #reportIfCutOff(): void {
    const { clock, machine, onGap } = this.#parts
    const others = this.#others()
    const silent = silentAmong(others, machine.clusterSize).filter(
      ({ name }) => !this.#hasExitedByName.get(name),
    )
    if (silent.length === 0) return
    const alive = others.filter(({ status }) => status === 'alive')
    // A lone node of a large cluster needs minutes to suspect half of it.
    const awaited = silent.length > alive.length ? silent : [...silent, ...alive]
    // Only the end of the node rejects it.
    if (awaited === silent) this.#findExits(silent).catch(() => {})
    const contactMs = lastContactMs(awaited, silent)
    const dueMs = Math.max(contactMs, this.#reportedMs) + CUT_OFF_MS
    if (dueMs > clock.now() + 1) {
      const isCut = awaited === silent || contactMs < (silent[0]?.sinceMs ?? 0)
      return isCut ? this.#cutCheck.by(dueMs) : undefined
    }
    this.#reportedMs = clock.now()
    this.#cutCheck.by(this.#reportedMs + CUT_OFF_MS)
    onGap()
  }

  /** Processes that end together leave no witness for a crash check, so they fail like silent ones. Their ports tell. */
  async #findExits(silent: readonly MemberView[]): Promise<void> {
    const { clock, commands, config } = this.#parts
    const isOpen = ({ isLeaf, name, status }: MemberView) =>
      status === 'dead' && !isLeaf && !this.#hasExitedByName.has(name)
    const targets = silent
      .filter(isOpen)
      .slice(0, DIALS_MAX)
      .map(({ address, name }) => ({ address, seed: name }))
    if (targets.length === 0 || config.tcpOnly || !config.fastCrashDetection) return
    for (const { seed } of targets) this.#hasExitedByName.set(seed, false)
    const { failures } = await commands.ask(
      { kind: 'join', targets, connectMs: CONNECT_MS },
      'joined',
    )
    for (const { reason, seed } of failures)
      if (reason === 'refused' && this.#hasExitedByName.has(seed))
        this.#hasExitedByName.set(seed, true)
    this.#cutCheck.by(clock.now())
  }

  #markIfFirst(): void {
    const { commands, machine, selfName } = this.#parts
    const living = machine.memberViews().filter(isLiving)
    const isBefore = (view: MemberView) => view.hearsay && view.name < selfName
    if (!living.some((view) => hasMark(view) || isBefore(view)))
      commands.tell({ kind: 'add-marks', marks: MARK.history })
  }

  #others(): readonly MemberView[] {
    const { machine, selfName } = this.#parts
    return machine.memberViews().filter(({ hearsay, name }) => hearsay && name !== selfName)
  }
}

const hasMark = ({ marks }: MemberView) => marks?.includes(MARK.history) === true

/** The suspects, and the failed members that may still run and that no new one has replaced; the latest first. */
function silentAmong(others: readonly MemberView[], clusterSize: number): readonly MemberView[] {
  const latestFirst = others
    .filter(({ status }) => status !== 'alive')
    .sort((one, other) => other.sinceMs - one.sinceMs)
  let missing = clusterSize - 1 - others.filter(isLiving).length
  return latestFirst.filter(({ status, hasCrashed }) =>
    status === 'dead' ? missing-- > 0 && !hasCrashed : status === 'suspect',
  )
}

/** When one of these members was last heard. If none ever was, when the first of the silent ones fell silent. */
function lastContactMs(members: readonly MemberView[], silent: readonly MemberView[]): Millis {
  const seen = members.flatMap(({ seenMs }) => seenMs ?? [])
  return seen.length > 0
    ? seen.reduce((one, other) => Math.max(one, other))
    : (silent.at(-1)?.sinceMs ?? 0)
}
