// Keeps the keys of runs that outlast `leave()`. The node has no port and no member table then, so two
// members act for it as trustees (trustee.ts). They pass renewals and the ends of runs on to the voters,
// and name further members for the time when they are replaced themselves.
//
// The lifeline connects while the node still waits for its runs, and gets them when the node announces its
// leave. The last half second is too short to connect among busy members, or to replace trustees that leave too.
//
// A connection to a trustee closes only when the process exits or its last run has ended,
// because the trustee frees the keys then. A trustee that is slow or leaves therefore keeps its
// connection, and another one is added. No socket or timer here keeps the process alive.

import { departedName } from '../../../../core/base/departed-name.ts'
import { streamIds } from '../../../../core/base/stream-ids.ts'
import type { Address, Millis } from '../../../../core/index.ts'
import type { WireSettings } from '../../../../core/wire/index.ts'
import type { Alarm, Clock } from '../../../base/clock.ts'
import { invariant } from '../../../base/invariant.ts'
import type { Dialler } from '../../../base/transport.ts'
import { DepartedLink } from '../../../network/links/departed-link.ts'
import { LEASE_MS, RENEW_SHARE } from '../../base/times.ts'
import { type Claim, DEPARTED } from '../protocol/claims.ts'
import { CANDIDATES_MAX, readAnswer, writeReport } from './trustee-messages.ts'

/** One trustee may end together with this process. */
const TRUSTEES = 2
/** How often trustees are asked for their members. */
const ASK_EVERY_MS = 500
/** A trustee that takes longer to answer does not count. After a failure, a member is left out for as long. */
const ANSWER_MS = 2000
/** A dial keeps the process alive. So the one after a failure waits, and the process can exit in between. */
const REDIAL_MS = 10

/** The sockets and timers that a process has after its node has ended. They do not keep it alive. */
export interface Remains {
  readonly clock: Clock
  readonly dialler: Dialler
  /** Calls the listener as the last step of the process. Returns a function that removes it. */
  readonly onExit?: (listener: () => void) => () => void
}

export interface LifelineParts extends Remains {
  readonly wire: WireSettings
  readonly processId: string
  readonly members: ReadonlyMap<string, Address>
  /** The records of the scheduled runs of this process: of those that have ended, and with a renewal of all others. */
  readonly records: (endedKeys: readonly string[], isRenewal: boolean) => readonly object[]
}

interface Contact {
  readonly link: DepartedLink
  /** The reports without an answer, the oldest first. */
  readonly reports: {
    readonly sentMs: Millis
    readonly ends: readonly Claim[]
    readonly hasRuns: boolean
  }[]
  renewMs: Millis
  isLeaving: boolean
}

export class Lifeline {
  /** The lifeline has begun, and no member has confirmed its runs yet. */
  lacksTrustee = false
  readonly #parts: LifelineParts
  readonly #alarm: Alarm
  readonly #offExit: (() => void) | undefined
  readonly #nextStream = streamIds('link')
  readonly #runningByRun = new Map<string, { readonly claim: Claim; readonly leaseMs: Millis }>()
  /** The ends that no trustee has confirmed. A claim that is not done stands for a release. */
  readonly #ends = new Set<Claim>()
  readonly #contactByName = new Map<string, Contact>()
  readonly #failedMsByName = new Map<string, Millis>()
  #members: ReadonlyMap<string, Address>
  #renewEveryMs = Number.POSITIVE_INFINITY
  #hasBegun = false

  constructor(parts: LifelineParts) {
    const { clock, dialler, members } = parts
    this.#parts = parts
    this.#members = members
    this.#alarm = clock.alarm(() => this.#update())
    this.#alarm.set(clock.now())
    this.#offExit = parts.onExit?.(() => this.#reportExit())
    dialler.listen((input) => {
      if ('stream' in input) for (const { link } of this.#contactByName.values()) link.take(input)
    })
  }

  get clock(): Clock {
    return this.#parts.clock
  }

  add(claim: Claim, leaseMs: Millis): void {
    this.#runningByRun.set(claim.run, { claim: { ...claim, address: DEPARTED }, leaseMs })
    this.#renewEveryMs = Math.min(this.#renewEveryMs, Math.min(leaseMs, LEASE_MS) * RENEW_SHARE)
  }

  /** Sends the added runs to the trustees. From here on, the lifeline ends with its last run. */
  begin(members: ReadonlyMap<string, Address>): void {
    this.#hasBegun = true
    this.lacksTrustee = true
    this.#members = members
    for (const contact of this.#contactByName.values()) this.#report(contact, [])
    this.#alarm.set(this.clock.now())
  }

  /** Ends the lifeline, unless it has begun. */
  cancel(): void {
    if (!this.#hasBegun) this.#close()
  }

  /** Reports the end of a run at once, since the process may exit next. */
  end(claim: Claim): void {
    if (!this.#runningByRun.delete(claim.run)) return
    this.#ends.add(claim)
    for (const contact of this.#contactByName.values()) this.#report(contact, [claim])
  }

  /** Spares the trustees their wait for a new connection.  */
  #reportExit(): void {
    for (const { claim } of this.#runningByRun.values()) this.end(claim)
  }

  #update(): void {
    const nowMs = this.clock.now()
    for (const claim of this.#ends) if (claim.untilMs + ANSWER_MS < nowMs) this.#ends.delete(claim)
    if (this.#hasBegun && this.#runningByRun.size + this.#ends.size === 0) return this.#close()
    this.#alarm.set(nowMs + Math.min(ASK_EVERY_MS, this.#renewEveryMs / 2))
    const contacts = [...this.#contactByName.values()]
    const isLate = ({ reports: [oldest] }: Contact) =>
      nowMs >= (oldest?.sentMs ?? nowMs) + ANSWER_MS
    const unopened = contacts.filter((contact) => isLate(contact) && !contact.link.isConnected)
    for (const { link } of unopened) link.close()
    for (const contact of contacts) if (contact.reports.length === 0) this.#report(contact, [])
    if (unopened.length > 0) return
    this.#addTrustees(TRUSTEES - contacts.filter((one) => !one.isLeaving && !isLate(one)).length)
  }

  #close(): void {
    const hasRuns = this.#hasBegun && this.#runningByRun.size > 0
    invariant(!hasRuns, 'the connections to trustees stay open until the last run has ended')
    this.#alarm.clear()
    this.#offExit?.()
    void this.#parts.dialler.shutdown()
  }

  #addTrustees(count: number): void {
    const nowMs = this.#parts.clock.now()
    for (const [name, failedMs] of this.#failedMsByName)
      if (nowMs >= failedMs + ANSWER_MS) this.#failedMsByName.delete(name)
    const room = Math.max(0, Math.min(count, CANDIDATES_MAX - this.#contactByName.size))
    const untried = [...this.#members].filter(
      ([name]) => !this.#contactByName.has(name) && !this.#failedMsByName.has(name),
    )
    for (const [name, address] of untried.slice(0, room)) this.#dial(name, address)
  }

  #dial(name: string, address: Address): void {
    const link = new DepartedLink({
      name,
      address,
      selfName: departedName(this.#parts.processId),
      stream: this.#nextStream(),
      onMessage: (message) => this.#answered(name, contact, message),
      onClosed: () => this.#closed(name, link.isConnected ? address : undefined),
      ...this.#parts,
    })
    const contact: Contact = { link, reports: [], renewMs: 0, isLeaving: false }
    this.#contactByName.set(name, contact)
    this.#report(contact, [...this.#ends])
  }

  /** A trustee that runs on takes a closed connection for the exit, unless another one follows at once. */
  #closed(name: string, connectedTo: Address | undefined): void {
    const nowMs = this.#parts.clock.now()
    const wasRecent = this.#failedMsByName.has(name)
    this.#contactByName.delete(name)
    this.#failedMsByName.set(name, nowMs)
    if (connectedTo !== undefined && !wasRecent) this.#dial(name, connectedTo)
    else this.#alarm.set(nowMs + REDIAL_MS)
  }

  #report(contact: Contact, ends: readonly Claim[]): void {
    const nowMs = this.#parts.clock.now()
    const isDue = this.#hasBegun && nowMs >= contact.renewMs
    if (isDue) contact.renewMs = nowMs + this.#renewEveryMs
    const renewals = (isDue ? [...this.#runningByRun.values()] : []).map(({ claim, leaseMs }) => ({
      ...claim,
      untilMs: nowMs + leaseMs,
    }))
    contact.reports.push({ sentMs: nowMs, ends, hasRuns: isDue })
    const records = this.#parts.records(
      ends.map(({ key }) => key),
      isDue,
    )
    contact.link.send(writeReport(renewals, ends, records, nowMs))
  }

  #answered(name: string, contact: Contact, message: Uint8Array): void {
    const answer = readAnswer(message)
    if (answer === undefined) return
    const report = contact.reports.shift()
    for (const claim of report?.ends ?? []) this.#ends.delete(claim)
    if (report?.hasRuns === true) this.lacksTrustee = false
    this.#members = answer.members
    this.#failedMsByName.delete(name)
    if (!answer.isLeaving || contact.isLeaving) return
    contact.isLeaving = true
    this.#addTrustees(1)
  }
}
