// S3: a name moves to another address only if its holder does not answer, has left, has given the
// name up, or has been dead for `deadReclaimMs`. The holder must have been asked often enough that
// packet loss does not explain the silence. In strict mode names move only from left or long dead
// holders, without any question, as in memberlist.

import type { AddressKey, Config, Millis, Status } from '../../core/index.ts'
import type { Observation, Transition } from '../observation.ts'
import type { Checker } from './checker.ts'
import { PerObserver } from './per-observer.ts'

interface Holder {
  readonly address: AddressKey
  readonly status: Status
  readonly sinceMs: Millis
}

interface Notes {
  config: Config | undefined
  readonly holderByName: Map<string, Holder>
  /** Recent sends by address. */
  readonly sendsByAddress: Map<AddressKey, readonly Send[]>
  /** The ticks that came more than a probe timeout late, and the sum of their delays. */
  pauses: number
  pausedMs: Millis
}

/** A packet, with the pauses of its sender until then. */
interface Send extends Readonly<Pick<Notes, 'pauses' | 'pausedMs'>> {
  /** In virtual time, because the sender's own clock may jump. */
  readonly atMs: Millis
}

/** The process at an address, and whether it has given up its name. */
interface Resident {
  readonly name: string
  hasGivenUp: boolean
  /** When it claimed its name again. */
  tookBackMs: Millis
}

/** Least number of packets to a holder, sent over at least this many probe timeouts. */
const ASKED_TIMES = 10
const ASKED_FOR = 1.5
/** How long an unanswered inquiry counts. */
const RECENT_MS = 10_000
/** An inquiry must begin anew after a pause, but only this often: a slow process needs a result too. */
const RESTARTS_MAX = 3
/** How late a slow process may handle a packet in which the holder gives up its name. */
const UNREAD_MS = 60_000

export class NameOwnership implements Checker {
  readonly id = 'S3'
  readonly statement = 'a name moves to another address only from a silent, dead or left holder'
  #notes = new PerObserver<Notes>(() => ({
    config: undefined,
    holderByName: new Map(),
    sendsByAddress: new Map(),
    pauses: 0,
    pausedMs: 0,
  }))
  readonly #residentByObserver = new Map<string, Resident>()
  /** By name too: a leave may arrive after a node of another name has taken the address. */
  readonly #residentByPlace = new Map<string, Resident>()
  readonly #nameByAddress = new Map<AddressKey, string>()

  observe(observation: Observation): string | undefined {
    const notes = this.#notes.of(observation)
    const { atMs, ownMs } = observation
    if (observation.kind === 'started') notes.config = observation.config
    this.#follow(observation)
    if (observation.kind === 'late' && observation.byMs > (notes.config?.probeTimeoutMs ?? 0)) {
      notes.pauses++
      notes.pausedMs += observation.byMs
    }
    if (observation.kind === 'sent' || observation.kind === 'held back') {
      const { key } = observation.to
      const { pauses, pausedMs } = notes
      notes.sendsByAddress.set(key, [...recentSends(notes, key, atMs), { atMs, pauses, pausedMs }])
    }
    if (observation.kind !== 'transition') return undefined
    const before = notes.holderByName.get(observation.subject)?.address
    const isGivenUp =
      before !== undefined && this.#isGivenUp(notes, observation.subject, before, atMs)
    return judge(notes, observation, { atMs, ownMs, isGivenUp })
  }

  /** Once another name has the address, a late leave can still end an inquiry, but does not replace it. */
  #isGivenUp(notes: Notes, name: string, address: AddressKey, atMs: Millis): boolean {
    const resident = this.#residentByPlace.get(`${name} ${address}`)
    if (resident === undefined || !saysSo(resident, atMs)) return false
    return this.#nameByAddress.get(address) === name || recentSends(notes, address, atMs).length > 0
  }

  #follow(observation: Observation): void {
    if (observation.kind === 'started') {
      const { name, advertise } = observation.config
      const tookBackMs = Number.NEGATIVE_INFINITY
      const resident = { name, hasGivenUp: false, tookBackMs }
      this.#residentByObserver.set(observation.observer, resident)
      this.#residentByPlace.set(`${name} ${advertise.key}`, resident)
      this.#nameByAddress.set(advertise.key, name)
    }
    const resident = this.#residentByObserver.get(observation.observer)
    if (resident === undefined) return
    if (observation.kind === 'notice' && observation.notice.kind === 'obstacle') {
      const hasGivenUp = observation.notice.obstacle?.kind === 'name-taken'
      if (resident.hasGivenUp && !hasGivenUp) resident.tookBackMs = observation.atMs
      resident.hasGivenUp = hasGivenUp
    }
    // The network may repeat its packet at any later time, and an ended process cannot object.
    if (observation.kind === 'stopped' && Number.isFinite(resident.tookBackMs))
      resident.hasGivenUp = true
    if (observation.kind !== 'transition' || observation.subject !== resident.name) return
    if (observation.to === 'left') resident.hasGivenUp = true
  }
}

/** Whether the resident has given up its name, or had when it sent a packet that is handled now. */
function saysSo({ hasGivenUp, tookBackMs }: Resident, atMs: Millis): boolean {
  return hasGivenUp || atMs - tookBackMs < UNREAD_MS
}

interface Circumstances {
  readonly atMs: Millis
  /** The observer's own clock. */
  readonly ownMs: Millis
  /** Whether the holder itself has given up the name. */
  readonly isGivenUp: boolean
}

function judge(
  notes: Notes,
  transition: Transition,
  { atMs, ownMs, isGivenUp }: Circumstances,
): string | undefined {
  const { subject, from, to, row } = transition
  const holder = from === 'unknown' ? undefined : notes.holderByName.get(subject)
  if (to === 'forgotten') {
    notes.holderByName.delete(subject)
    return undefined
  }
  const address = row?.address.key ?? holder?.address
  if (address === undefined) return undefined
  const sinceMs = holder?.status === to ? holder.sinceMs : ownMs
  notes.holderByName.set(subject, { address, status: to, sinceMs })
  if (holder === undefined || address === holder.address) return undefined
  if ((isGivenUp && !notes.config?.strict) || isLongDead(notes, holder, ownMs)) return undefined
  if (mayLose(notes, holder, atMs)) return undefined
  return `${subject} moved to ${row?.address} from a holder that was ${holder.status}`
}

function isLongDead({ config }: Notes, { status, sinceMs }: Holder, ownMs: Millis): boolean {
  const reclaimMs = config?.deadReclaimMs ?? 0
  // Two clocks with a constant offset may round differently.
  return status === 'dead' && reclaimMs > 0 && ownMs - sinceMs > reclaimMs - 0.001
}

/** The sends to an address that are recent if the pauses of the sender are left out. */
function recentSends(notes: Notes, address: AddressKey, atMs: Millis): readonly Send[] {
  const sends = notes.sendsByAddress.get(address) ?? []
  return sends.filter((one) => atMs - one.atMs - (notes.pausedMs - one.pausedMs) < RECENT_MS)
}

function mayLose(notes: Notes, { address, status }: Holder, atMs: Millis): boolean {
  const { config, pauses } = notes
  if (config === undefined || config.strict) return status === 'left'
  if (config.deadReclaimMs === 0 && status !== 'left') return false
  const sends = recentSends(notes, address, atMs)
  const isAlwaysLate = pauses - (sends[0]?.pauses ?? pauses) > RESTARTS_MAX
  const asked = sends.filter((one) => isAlwaysLate || atMs - one.atMs < RECENT_MS)
  const forMs = atMs - (asked[0]?.atMs ?? atMs)
  return asked.length >= ASKED_TIMES && forMs >= ASKED_FOR * config.probeTimeoutMs
}
