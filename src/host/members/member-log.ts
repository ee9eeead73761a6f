// Writes the log lines about changes of members: one for each change, but only a limited number a
// second. A flood of invented names must not fill a disk, so further changes are counted, and one
// line reports the counts.

import type { Notice } from '../../core/index.ts'
import type { NodeEvent } from '../api/event-api.ts'
import type { Logger } from '../api/node-api.ts'
import type { Alarm, Clock } from '../base/clock.ts'
import type { Part } from '../base/part.ts'
import { isCrash, wasRestarted } from './why.ts'

/** The most lines about single members in one window. The line with the counts comes on top. */
export const MEMBER_LINES_MAX = 20
const WINDOW_MS = 1_000
/** A process that starts is often too busy to answer, so a suspicion of it is no warning yet. */
const STARTING_MS = 30_000
const STARTING_MAX = 1000
const LEFT_OUT =
  'too many changes of members to log each one; the counts are those of the omitted lines'

export interface MemberLogParts {
  readonly clock: Clock
  /** Must not throw. */
  readonly logger: Logger
  readonly selfName: string
}

type Level = 'debug' | 'info' | 'warn' | 'error'
type Conflict = Extract<Notice, { kind: 'conflict' }>
type MemberEvent = Extract<NodeEvent, { member: unknown }>

interface Line {
  readonly kind: string
  readonly level: Level
  readonly fields: { readonly member: string }
  readonly message: string
}

const LEVELS: readonly Level[] = ['debug', 'info', 'warn', 'error']

export class MemberLog implements Part {
  readonly #parts: MemberLogParts
  readonly #windowEnd: Alarm
  readonly #leftOutByKind = new Map<string, number>()
  readonly #joinedMsByName = new Map<string, number>()
  #windowEndMs = Number.NEGATIVE_INFINITY
  #lines = 0
  #last: Line | undefined
  #worst: Level = 'debug'

  constructor(parts: MemberLogParts) {
    this.#parts = parts
    this.#windowEnd = parts.clock.alarm(() => this.#reportOmitted())
  }

  /** A change of a member; other events get no line. */
  event(event: NodeEvent): void {
    // The failure of a crashed member follows in the same moment.
    if (event.kind === 'member-suspect' && isCrash(event.why.member, event.why.evidence)) return
    if (!('member' in event)) return
    const line = eventLine(event)
    this.#write(this.#isStarting(event) ? { ...line, level: 'info' } : line)
  }

  /** Notes each join, and returns true for the first suspicion that follows one closely. */
  #isStarting({ kind, member: { name } }: MemberEvent): boolean {
    const now = this.#parts.clock.now()
    if (kind === 'member-join') {
      if (this.#joinedMsByName.size >= STARTING_MAX) this.#joinedMsByName.clear()
      this.#joinedMsByName.set(name, now)
    }
    const joinedMs = this.#joinedMsByName.get(name)
    if (kind !== 'member-suspect' || joinedMs === undefined) return false
    this.#joinedMsByName.delete(name)
    return now - joinedMs < STARTING_MS
  }

  /** Logs that two nodes use one name: a mistake in their configuration, or an attack. */
  conflict(conflict: Conflict): void {
    this.#write(conflictLine(conflict, this.#parts.selfName))
  }

  /** Reports the changes left out so far, and stops. */
  close(): void {
    this.#windowEnd.clear()
    this.#reportOmitted()
  }

  #write(line: Line): void {
    const now = this.#parts.clock.now()
    if (now >= this.#windowEndMs) {
      this.#reportOmitted()
      this.#windowEndMs = now + WINDOW_MS
      this.#lines = 0
    }
    if (this.#lines >= MEMBER_LINES_MAX) return this.#leaveOut(line)
    this.#lines++
    this.#parts.logger[line.level](line.fields, line.message)
  }

  #leaveOut(line: Line): void {
    if (this.#last === undefined) this.#windowEnd.set(this.#windowEndMs)
    this.#last = line
    this.#leftOutByKind.set(line.kind, (this.#leftOutByKind.get(line.kind) ?? 0) + 1)
    if (LEVELS.indexOf(line.level) > LEVELS.indexOf(this.#worst)) this.#worst = line.level
  }

  /** Uses the highest level of the lines that were left out. */
  #reportOmitted(): void {
    const last = this.#last
    if (last === undefined) return
    const fields = { ...Object.fromEntries(this.#leftOutByKind), member: last.fields.member }
    this.#parts.logger[this.#worst](fields, LEFT_OUT)
    this.#last = undefined
    this.#worst = 'debug'
    this.#leftOutByKind.clear()
  }
}

function eventLine(event: MemberEvent): Line {
  const { kind, member } = event
  const fields = {
    member: member.name,
    address: member.address,
    ...(member.self && { self: true }),
  }
  if (event.kind === 'member-failed' || event.kind === 'member-suspect') {
    const { advice, verdict } = event.why
    const withAdvice = { ...fields, advice }
    return { kind, level: 'warn', fields: withAdvice, message: verdict }
  }
  if (event.kind === 'member-refuted') {
    const cause = wasRestarted(event.why.evidence)
      ? 'a quick restart'
      : 'a false alarm, or a quick restart'
    const message = `${member.name} was suspected, but has answered: ${cause}`
    return { kind, level: 'info', fields, message }
  }
  return { kind, level: kind === 'member-update' ? 'debug' : 'info', fields, message: kind }
}

function conflictLine({ kind, name, holder, other }: Conflict, selfName: string): Line {
  const fields = { member: name, holder: holder.toString(), other: other.toString() }
  const step = 'give one of them another name'
  return name === selfName
    ? { kind, level: 'error', fields, message: `another node uses the name of this node; ${step}` }
    : {
        kind,
        level: 'warn',
        fields,
        message: `two nodes use the same name, and the first keeps it; ${step}`,
      }
}
