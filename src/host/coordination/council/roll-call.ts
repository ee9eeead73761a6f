// Collects the facts of a roll call: it asks every member, and dials every address that lacks one.
// roll-call-rule.ts judges them.

import { isLoopbackHost } from '../../../core/base/address.ts'
import {
  Address,
  type Config,
  isLiving,
  type JoinFailure,
  type JoinTarget,
  type Reads,
} from '../../../core/index.ts'
import type { Commands } from '../../base/async/commands.ts'
import { parseIp } from '../../base/ip-text.ts'
import type { CoordinationHost } from '../base/host.ts'
import { LEASE_MS, SETTLE_MS } from '../base/times.ts'
import { openTerms } from './acceptor.ts'
import type { Attendance } from './attendance.ts'
import { type Answers, type Envoy, isIn } from './envoy.ts'
import { DELISTED_MS, type Listed, type Listing } from './listing.ts'
import type { Absentee } from './messages.ts'
import type { ReleaseCheck } from './release-check.ts'
import {
  judgeRollCall,
  type Obstacle,
  type RollCallFacts,
  type SeedFacts,
} from './roll-call-rule.ts'
import type { Seat } from './term.ts'

/** The most addresses that are dialled at once. */
const DIALS_MAX = 32
/** Windows needs 2 s to report a refusal. */
const CONNECT_MS_MAX = 2500

export interface RollCallParts {
  readonly host: CoordinationHost
  readonly attendance: Attendance
  readonly commands: Commands
  readonly config: Config
  readonly envoy: Envoy
  readonly listing: Listing
  readonly machine: Reads
  readonly releases: Pick<ReleaseCheck, 'others'>
  readonly allowsSplit: boolean
  /** Whether `aloneAfterMs` is over: silent seeds then hold up no cold start. */
  readonly mayStartAlone: () => boolean
  /** Whether the join has found this port of the machine unused. A later process there joins this one. */
  readonly isUnusedPort: (address: string) => boolean
}

export type RollCallResult =
  | { readonly obstacle: Obstacle }
  | {
      readonly obstacle?: undefined
      readonly answers: Answers
      readonly listed: Listed | undefined
    }

/** `vacant`: no member of this cluster runs there. */
type Finding = 'reached' | 'vacant' | 'silent'

/** `known` has the answers of the seats. Among many, a roll call that they show to be in vain asks no further member. */
export async function callRoll(parts: RollCallParts, known: Answers): Promise<RollCallResult> {
  const { envoy, host, listing } = parts
  const isCold = openTerms(known.values()).length === 0
  const isSought = [...known.values()].some((answer) => answer.isSought)
  if (isCold && isSought) return { obstacle: { kind: 'starting' } }
  const listed = await listing.lookUp()
  const call = new RollCall(parts, listed)
  await call.dial(known)
  call.noteStrangers(known)
  const early = judgeRollCall(call.facts(known, []))
  const isInVain = early !== undefined && !isCold && !host.roster.isFew
  if (isInVain || early?.kind === 'outdated') return { obstacle: early as Obstacle }
  const asked = new Set([host.selfName, ...host.roster.names, ...host.roster.leaves])
  if (!host.roster.isFew)
    for (const name of asked) if (name !== host.selfName) host.borrowLink(name)
  const answers = await envoy.poll(asked)
  const hasDialled = await call.dial(answers)
  // A cold start would never end while members keep joining. One that has come by itself, and that the
  // seeds do not list, is like one that joins just after the roll call.
  const excusesNewcomers = !hasDialled && openTerms(answers.values()).length === 0
  const isExcused = (name: string) =>
    excusesNewcomers &&
    !asked.has(name) &&
    !listed?.targetByAddress.has(host.roster.addressOf(name))
  const unheard = [...host.roster.names].filter((name) => !answers.has(name) && !isExcused(name))
  const obstacle = judgeRollCall(call.facts(answers, unheard))
  return obstacle ? { obstacle } : { answers, listed }
}

class RollCall {
  readonly #parts: RollCallParts
  readonly #listed: Listed | undefined
  readonly #findingByAddress = new Map<string, Finding>()

  constructor(parts: RollCallParts, listed: Listed | undefined) {
    this.#parts = parts
    this.#listed = listed
  }

  /**
   * Resolves with whether there was an address to dial. A process that answers has merged its table with
   * this one, and so is asked as a member.
   */
  async dial(answers: Answers): Promise<boolean> {
    const present = this.#present()
    const missing = this.#missing(answers).map(({ address }) => address)
    // An excuse only makes the silence of an address harmless. It may have been given a seat, and answer again.
    const excused = this.#parts.attendance.silent
      .slice(-DIALS_MAX / 2)
      .map(({ address }) => address)
    const cachedMs = this.#parts.host.clock.now() - DELISTED_MS
    const listed = [...(this.#listed?.targetByAddress.keys() ?? [])].filter(
      (address) => !this.#parts.attendance.hasEndedAt(address, cachedMs),
    )
    const open = [...new Set([...missing, ...excused, ...listed])].filter(
      (address) => !present.has(address) && !this.#findingByAddress.has(address),
    )
    if (open.length === 0) return false
    while (open.length > 0) {
      const findings = await Promise.all(open.splice(0, DIALS_MAX).map((one) => this.#dial(one)))
      if (findings.filter((finding) => finding === 'silent').length > DIALS_MAX / 2) break
    }
    return true
  }

  async #dial(address: string): Promise<Finding> {
    const { commands, envoy, isUnusedPort } = this.#parts
    const listed = this.#listed?.targetByAddress.get(address)
    const target = listed ?? targetOf(address)
    let finding: Finding = listed && isUnusedPort(address) ? 'vacant' : 'silent'
    if (finding === 'silent' && target !== undefined) {
      const join = {
        kind: 'join',
        targets: [target],
        connectMs: Math.min(envoy.answerMs, CONNECT_MS_MAX),
      } as const
      const [failure] = (await commands.ask(join, 'joined')).failures
      finding = failure === undefined ? 'reached' : this.#findingOf(failure)
      if (failure?.reason === 'refused' && finding === 'vacant') this.#refused.add(address)
    }
    this.#findingByAddress.set(address, finding)
    return finding
  }

  readonly #refused = new Set<string>()

  /** Behind a proxy, a refused or closed connection says nothing about the process. */
  #findingOf({ address, reason }: JoinFailure): Finding {
    const { fastCrashDetection, tcpOnly } = this.#parts.config
    if (reason === 'self') return 'reached'
    if (reason === 'timeout' || reason === 'unreachable' || reason === 'limit') return 'silent'
    if (isLoopbackHost(address.host) || reason === 'key') return 'vacant'
    return tcpOnly || (reason === 'refused' && !fastCrashDetection) ? 'silent' : 'vacant'
  }

  facts(answers: Answers, unheard: readonly string[]): RollCallFacts {
    const { allowsSplit, attendance, host, releases } = this.#parts
    const all = [...answers.values()]
    const hasTerm = all.some(({ term }) => term !== undefined)
    const absent = this.#missing(answers).filter((one) => !this.#hasGone(one, answers))
    const isLate = ({ name }: Absentee) => host.roster.names.has(name) && !answers.has(name)
    const present = this.#present()
    const returning = attendance.silent.filter(
      ({ address }) => this.#findingByAddress.get(address) === 'reached' && !present.has(address),
    )
    return {
      allowsSplit,
      hasTerm,
      unheard: [
        ...new Set([
          ...unheard,
          ...[...absent.filter(isLate), ...returning].map(({ name }) => name),
        ]),
      ],
      outdated: [...releases.others],
      absent: absent.filter((one) => !isLate(one)),
      seeds: this.#seedFacts(answers, hasTerm),
      isSought: all.some(({ isSought }) => isSought) || this.#mayMeetOthers(),
      mayLackLeases: hasTerm && this.#mayLackLeases(answers),
    }
  }

  /** The missing seats are a quorum, so a lease may be known only to its holder. */
  #mayLackLeases(answers: Answers): boolean {
    const { attendance, host } = this.#parts
    const silent = attendance.silent.filter(({ address }) => !this.#refused.has(address))
    const lacksLeaf = [...host.roster.leaves].some((name) => !answers.has(name))
    const sinceMs = [attendance.leafSilentMs, ...silent.map((one) => one.sinceMs)]
    if (lacksLeaf && Number.isFinite(attendance.quorumLostMs)) sinceMs.push(attendance.quorumLostMs)
    return sinceMs.some((atMs) => host.clock.now() < atMs + LEASE_MS)
  }

  /** A listed instance that gives no answer may have been given a seat. It gets the time of a seat to fence itself. */
  noteStrangers(answers: Answers): void {
    const { attendance, listing } = this.#parts
    if (listing.source === '' || seatsOf(answers).length === 0) return
    for (const address of this.#seedFacts(answers, true)?.silent ?? [])
      if (this.#findingByAddress.has(address)) attendance.noteSilence({ name: address, address })
  }

  /** The seats that have not answered, and the silent members that may have got a seat. */
  #missing(answers: Answers): readonly (Seat | Absentee)[] {
    const { attendance } = this.#parts
    const hasTerm = [...answers.values()].some(({ term }) => term !== undefined)
    const seats = seatsOf(answers).filter(
      (seat) => !isIn(answers)(seat) && !attendance.hasEnded(seat),
    )
    const reports = [...answers.values()].filter(({ hasLostTie }) => !hasTerm || hasLostTie)
    const reported = reports.flatMap(({ absent }) => absent)
    const silent = [...attendance.silent.filter((one) => !attendance.isExcused(one)), ...reported]
    return [
      ...seats,
      ...silent.filter(({ address }) => !seats.some((seat) => seat.address === address)),
    ]
  }

  #hasGone(missing: Seat | Absentee, answers: Answers): boolean {
    const { roster } = this.#parts.host
    const { address } = missing
    const isReplaced = [...answers.keys()].some((name) => roster.addressOf(name) === address)
    return isReplaced || this.#refused.has(address) || this.#isDelisted(missing)
  }

  /** A seat fences itself only if these seeds have listed it. Both sides may be dropped, so they must list one of ours. */
  #isDelisted(missing: Seat | Absentee): boolean {
    const { listing } = this.#parts
    if ('process' in missing && missing.listedBy !== listing.source) return false
    const isOurs = (address: string) => this.#listed?.targetByAddress.has(address)
    return listing.isDelisted(missing.address) && [...this.#present()].some(isOurs)
  }

  /** Listed addresses that need no answer. After a take-over that may have happened, a silent one is no longer excused. */
  #excuses(answers: Answers): (address: string) => boolean {
    const { attendance, host } = this.#parts
    const isFenced = [...answers.values()].some((answer) => answer.isFenced)
    const mayBeCutOff = isFenced || this.#missing(answers).some((one) => this.#isDelisted(one))
    const excused = mayBeCutOff ? [] : attendance.silent.filter((one) => attendance.isExcused(one))
    const addresses = new Set(excused.map(({ address }) => address))
    const cachedMs = host.clock.now() - DELISTED_MS
    return (address) => addresses.has(address) || attendance.hasEndedAt(address, cachedMs)
  }

  #seedFacts(answers: Answers, hasTerm: boolean): SeedFacts | undefined {
    const { listing, mayStartAlone } = this.#parts
    if (this.#listed === undefined) return undefined
    const [present, isExcused] = [this.#present(), this.#excuses(answers)]
    const findingOf = (address: string) => {
      if (present.has(address)) return 'reached'
      return isExcused(address) ? 'vacant' : (this.#findingByAddress.get(address) ?? 'silent')
    }
    const addresses = [...this.#listed.targetByAddress.keys()]
    const silent = [
      ...addresses.filter((one) => findingOf(one) === 'silent'),
      ...this.#listed.unresolved,
    ]
    return {
      isComplete: listing.source !== '',
      reached: addresses.filter((one) => findingOf(one) === 'reached').length,
      silent: !hasTerm && mayStartAlone() ? [] : silent,
    }
  }

  /** A seed of another program, or a load balancer, passes no roll call on. Members that join together meet by gossip. */
  #mayMeetOthers(): boolean {
    const { clock, roster } = this.#parts.host
    if (clock.now() >= roster.metMs + SETTLE_MS) return false
    const listed = this.#listed?.targetByAddress
    return (
      ![...roster.names].some((name) => listed?.has(roster.addressOf(name))) &&
      (listed?.size ?? 0) > 0
    )
  }

  /** The addresses of the living members, also of other programs. */
  #present(): ReadonlySet<string> {
    const living = this.#parts.machine.memberViews().filter(isLiving)
    return new Set(living.map(({ address }) => String(address)))
  }
}

const seatsOf = (answers: Answers) => openTerms(answers.values()).flatMap(({ seats }) => seats)

function targetOf(address: string): JoinTarget | undefined {
  const at = address.lastIndexOf(':')
  const [ip, port] = [
    parseIp(address.slice(0, at).replace(/^\[|\]$/g, '')),
    Number(address.slice(at + 1)),
  ]
  return ip && port > 0 && port < 65_536
    ? { seed: address, address: new Address(ip, port) }
    : undefined
}
