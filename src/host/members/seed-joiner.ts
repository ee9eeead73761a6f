// Joins the configured seeds in the background. Resolves their names at the start and whenever the
// core asks, without end, so that a cluster that started with outdated names recovers. The core
// dials and retries. If no name has an address, this file resolves them again with a back-off.

import { isLoopbackHost } from '../../core/base/address.ts'
import { backOffMs } from '../../core/base/back-off.ts'
import type { JoinFailure, JoinTarget, Outcome } from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { Commands } from '../base/async/commands.ts'
import { ENDED } from '../base/async/on-abort.ts'
import { SteppedWait } from '../base/async/stepped-wait.ts'
import type { Alarm, Clock } from '../base/clock.ts'
import { Emitter } from '../base/emitter.ts'
import type { MemberChange, Part } from '../base/part.ts'
import { withAdvice } from './join-call.ts'
import type { ResolveSeeds, UnresolvedSeed } from './resolver.ts'
import {
  checkSeed,
  FIRST_INSTANCE_HINT,
  isScanned,
  isVacant,
  lateText,
  type SeedRound,
  showsProcess,
} from './seed-report.ts'

export interface JoiningParts {
  readonly seeds: readonly string[]
  readonly aloneAfterMs?: number | undefined
  readonly resolve: ResolveSeeds
  readonly commands: Commands
  readonly clock: Clock
  readonly logger: Logger
  /** Whether any other member is alive. */
  readonly hasOthers: () => boolean
  /** The addresses that have neither answered nor failed yet. */
  readonly dialled?: () => readonly JoinTarget[]
  readonly hasLabel?: boolean
  readonly hasAutomaticKey?: boolean | undefined
  readonly isAnonymous?: boolean
  /** Whether only processes of this machine can reach this node. */
  readonly isLocal?: boolean
  readonly portAdvice?: string | undefined
  /** Whether the resolved seeds name this node. */
  readonly isSeed?: () => boolean
}

/** On a port of this machine, these findings show another project or program, or one that has just ended. */
const NOT_OURS: readonly unknown[] = ['other-label', 'closed', 'refused']
const REJECTIONS_MAX = 1024
const NO_ANSWER =
  'no other member answers yet; this is normal for the first member, and this node keeps trying'
const CUT_OFF = 'no other member answers any more; this node keeps trying; check the network'
const BLOCKED =
  'a seed accepts connections but does not answer, so this node begins no second cluster; resume or stop that process'
const REJECTED =
  'a seed runs, but cannot be joined; this node keeps trying; if that lasts, compare label and keyring'
const AUTOMATIC_KEY =
  'this node has the automatic key, so give it the keyring of that process, plaintext: true (--plaintext) if that has none, or another label'
const OTHER_CLUSTER =
  'a seed runs, but cannot be joined, so there may be two clusters; compare label and keyring, or remove the seed'
const BESIDE_OTHERS =
  'this node starts alone although its seeds listed others, so it lacks their shared values and may repeat their jobs; if they still run, check the network, and remove aloneAfterMs or set it a minute above the time of the DNS cache'

/** For this long, a running cluster may still find a seed that has just started. seed-search.ts is the other side. */
const SOUGHT_MS = 2000
/** Members on the same machine need only their first try. */
const SOUGHT_LOCALLY_MS = 750
/** A busy seed also needs several turns to be found, so no step counts for more than its time. */
const SOUGHT_STEPS = { stepMs: 250, blocksMax: Number.POSITIVE_INFINITY }

export class Joining implements Part {
  /** The addresses of seeds: some while others are still being resolved, and then all. */
  readonly resolved = new Emitter<[targets: readonly JoinTarget[], { readonly isWhole: boolean }]>()
  /** `alone` if no other node was there to be joined. */
  readonly roundEnded = new Emitter<[{ readonly joined: boolean; readonly alone: boolean }]>()
  readonly #parts: JoiningParts
  readonly #retry: Alarm
  readonly #stop = new AbortController()
  readonly #aloneAlarm: Alarm
  readonly #seedWait: SteppedWait
  /** The wait runs at most once. */
  #isSeedWaitUsed = false
  #isAloneDue = false
  #hasStartedAlone = false
  /** Whether this node has met a member, or has started alone. */
  #hasBegun = false
  #hasMetOthers = false
  /** Every seed of a round has answered or failed. */
  #hasTriedAll = false
  /** The last seeds before that which may have been other members. */
  #unreached: readonly JoinFailure[] = []
  #retries = 0
  /** The present round. Aborted by the next one, and by `stop`. */
  #round = new AbortController()
  readonly #loggedByMessage = new Map<string, string>()
  /** How often a running seed could not be joined, by its address. */
  readonly #rejections = new Map<string, number>()
  #last: SeedRound | undefined

  constructor(parts: JoiningParts) {
    this.#parts = parts
    this.#seedWait = new SteppedWait(parts.clock, SOUGHT_STEPS)
    this.#retry = parts.clock.alarm(() => this.run())
    this.#aloneAlarm = parts.clock.alarm(() => {
      this.#isAloneDue = true
      this.#startAloneIfVacant()
    })
    if (parts.aloneAfterMs !== undefined)
      this.#aloneAlarm.set(parts.clock.now() + parts.aloneAfterMs)
  }

  /** A member has found this node, so names without an address may have one now. */
  memberChanged({ change }: MemberChange): void {
    if (change === 'join') this.#hasMetOthers ||= this.#parts.hasOthers()
    this.#hasBegun ||= this.#hasMetOthers
    if (change !== 'join' || this.#retries === 0 || !this.#parts.hasOthers()) return
    this.#retries = 0
    this.run()
  }

  /** Resolves all seeds and hands each to the core as soon as it has an address. */
  run(): void {
    if (this.#stop.signal.aborted || this.#parts.seeds.length === 0) return
    this.#retry.clear()
    this.#round.abort(ENDED)
    this.#round = new AbortController()
    // A round is aborted only by the next one or by closing, so its rejection needs no handling.
    this.#hold(this.#round.signal).catch(() => {})
  }

  /** Why no other member, or not all of them, could be joined; for an error. */
  get lateText(): string {
    const { dialled, hasOthers, portAdvice, seeds } = this.#parts
    const text = lateText(seeds, this.#last, dialled?.())
    return hasOthers() ? text : withAdvice(text, portAdvice)
  }

  /** Whether the last round has found no process at this port of the machine. */
  isUnusedPort(address: string): boolean {
    const isIt = (failure: JoinFailure) => String(failure.address) === address
    return this.#last?.failures.some((one) => isIt(one) && isUnusedLocalPort(one)) === true
  }

  /** Whether members that the seeds do not name may be about to find this node. */
  get mayBeSought(): boolean {
    return this.#seedWait.isRunning
  }

  /** Whether a running cluster may still turn up, by a seed that has not answered or by its own search. */
  get mayMissMembers(): boolean {
    const isOver = this.#parts.isLocal === true && this.#seedWait.usedMs >= SOUGHT_LOCALLY_MS
    return (this.mayBeSought && !isOver) || (this.#parts.seeds.length > 0 && !this.#hasTriedAll)
  }

  /** Whether `aloneAfterMs` has passed, and the seeds show no cluster that this node has yet to join. */
  get hasWaitedEnough(): boolean {
    if (!this.#isAloneDue || this.#last === undefined) return false
    return isVacant(this.#last) || this.#parts.hasOthers()
  }

  stop(): void {
    this.#endSeedWait()
    this.#stop.abort(ENDED)
    this.#aloneAlarm.clear()
    this.#round.abort(ENDED)
    this.#retry.clear()
  }

  #beginSeedWait(): void {
    if (!this.#isSeedWaitUsed) this.#seedWait.begin(SOUGHT_MS)
    this.#isSeedWaitUsed = true
  }

  #endSeedWait(): void {
    this.#isSeedWaitUsed = true
    this.#seedWait.stop()
  }

  async #hold(signal: AbortSignal): Promise<void> {
    const { seeds, resolve, commands } = this.#parts
    const early = new Set<JoinTarget>()
    const dials: Promise<Dialled>[] = []
    const onTargets = (targets: readonly JoinTarget[]) => {
      for (const target of targets) early.add(target)
      this.resolved.emit(targets, { isWhole: false })
      dials.push(this.#dialEarly(targets))
    }
    const resolved = await resolve(seeds, { onTargets, signal: this.#stop.signal })
    if (this.#stop.signal.aborted) return
    this.#logUnresolved(resolved.failures)
    this.resolved.emit(resolved.targets, { isWhole: true })
    // A name may list this node only once it is healthy, long after it has joined.
    const isNew = this.#last === undefined || !this.#parts.hasOthers()
    if (isNew && this.#parts.isSeed?.()) this.#beginSeedWait()
    if (signal.aborted) return
    if (resolved.targets.length === 0) {
      this.#last = { ...NOBODY, unresolved: resolved.failures }
      this.#hasTriedAll = true
      this.#retryLater()
      this.#startAloneIfVacant()
      return
    }
    this.#retries = 0
    const rest = resolved.targets.filter((target) => !early.has(target))
    const unresolved = resolved.failures.map(({ seed }) => seed)
    const last = commands.outcome({ kind: 'seeds', seeds: rest, unresolved }, { signal })
    const dialled = await Promise.all([...dials, last.then(dialledBy)])
    const reached = dialled.flatMap((one) => one.reached)
    const all = dialled.flatMap((one) => one.failures).map((one) => this.#explained(one))
    // A rejection on the ports of this machine is worth a warning only if it comes from no other project.
    const isLocal = all.some(isScanned)
    if (reached.length === 0 && !isLocal) this.#logMissed(all)
    const foreign = await this.#foreignOf(all)
    if (this.#stop.signal.aborted) return
    const failures = all.filter((failure) => !foreign.includes(failure))
    if (reached.length === 0 && isLocal) this.#logMissed(failures)
    this.#judge({ reached, failures, foreign, unresolved: resolved.failures })
  }

  /** Joins seeds while others are still being resolved. The first answer makes the node ready. */
  async #dialEarly(seeds: readonly JoinTarget[]): Promise<Dialled> {
    const { commands } = this.#parts
    const command = { kind: 'seeds', seeds, more: true } as const
    const outcome = commands.outcome(command, { signal: this.#stop.signal })
    const dialled = await outcome.then(dialledBy, () => NOBODY)
    if (dialled.reached.length > 0) this.roundEnded.emit({ joined: true, alone: false })
    return dialled
  }

  /** The rejections that come from other clusters. They must not keep this node from starting. */
  async #foreignOf(failures: readonly JoinFailure[]): Promise<readonly JoinFailure[]> {
    const { commands, hasLabel, hasOthers, isAnonymous } = this.#parts
    const rejections = failures.filter(isRejection)
    // Other projects share the ports of this machine, so a running member does not report them.
    if (this.#hasBegun || hasOthers()) return rejections.filter(isScanned)
    const isForeign = async (failure: JoinFailure) => {
      if (isScanned(failure) ? isAnonymous : !hasLabel) return isScanned(failure)
      const finding = await checkSeed(commands, failure.address, true)
      return isScanned(failure) ? NOT_OURS.includes(finding) : finding === 'other-label'
    }
    const verdicts = await Promise.all(rejections.map(isForeign))
    return rejections.filter((_, at) => verdicts[at])
  }

  /** The user of the automatic key has chosen no key, so a rejection needs its own next step. */
  #explained(failure: JoinFailure): JoinFailure {
    if (this.#parts.hasAutomaticKey !== true || failure.reason !== 'silent') return failure
    return { ...failure, detail: `${failure.detail}; ${AUTOMATIC_KEY}` }
  }

  #judge(round: SeedRound): void {
    const { reached, failures, foreign = [], unresolved } = round
    const joined = reached.length > 0
    const hasOthers = this.#parts.hasOthers()
    // A regular look-up that has found only members says nothing new.
    if (joined || failures.length > 0 || !hasOthers || this.#last === undefined) this.#last = round
    // Seeds that all have another label name no cluster of ours, so the label may be wrong.
    const isMisled = failures.length === 0 && foreign.length > 0 && !this.#parts.isSeed?.()
    const alone = unresolved.length === 0 && failures.every(isNobody) && !isMisled
    this.#hasTriedAll = true
    // The ports of `localhost` name every member, so none can be missing.
    if (failures.some(isUnusedLocalPort)) this.#endSeedWait()
    this.roundEnded.emit({ joined, alone })
    this.#hasBegun ||= joined
    if (alone) this.#beginAlone()
    else if (!this.#hasBegun && !failures.every(isNobody))
      this.#unreached = failures.filter((failure) => !isNobody(failure))
    this.#startAloneIfVacant()
  }

  #startAloneIfVacant(): void {
    const { aloneAfterMs, hasOthers, logger } = this.#parts
    if (this.#hasStartedAlone || !this.hasWaitedEnough || hasOthers()) return
    this.#hasStartedAlone = true
    logger.info(
      { aloneAfterMs },
      'no member was found, so this node starts alone and keeps searching',
    )
    this.#beginAlone()
    this.roundEnded.emit({ joined: false, alone: true })
  }

  #beginAlone(): void {
    const [first] = this.#unreached
    if (!this.#hasBegun && first !== undefined) {
      const example = `${first.address}: ${first.detail}`
      this.#parts.logger.warn({ seeds: this.#unreached.length, example }, BESIDE_OTHERS)
    }
    this.#hasBegun = true
  }

  #retryLater(): void {
    this.#retry.set(this.#parts.clock.now() + backOffMs(this.#retries++))
  }

  #logUnresolved(failures: readonly UnresolvedSeed[]): void {
    const { aloneAfterMs, hasOthers } = this.#parts
    const mayBeFirst =
      aloneAfterMs === undefined && !hasOthers() && failures.some(({ isAbsent }) => isAbsent)
    this.#log(
      failures.map(({ seed, detail }) => `${seed}: ${detail}`),
      `seeds without an address; they will be resolved again${mayBeFirst ? `; ${FIRST_INSTANCE_HINT}` : ''}`,
    )
  }

  /** A seed may have left for good, which is no problem while other members are alive. */
  #logMissed(failures: readonly JoinFailure[]): void {
    // The last other member closes connections while it ends.
    const mayBeEnding = this.#hasMetOthers && failures.some(isRejection)
    if (this.#parts.hasOthers() || mayBeEnding) this.#logOtherCluster(failures)
    else this.#logFailed(failures)
  }

  #logFailed(failures: readonly JoinFailure[]): void {
    const telling = failures.filter((failure) => !isNobody(failure) || namesPort(failure))
    this.#log(
      telling.map(({ address, detail }) => `${address}: ${detail}`),
      this.#failureText(failures),
    )
  }

  #failureText(failures: readonly JoinFailure[]): string {
    if (failures.some(isRejection)) return withAdvice(REJECTED, this.#parts.portAdvice)
    if (this.#hasMetOthers) return CUT_OFF
    return failures.some(showsProcess) && !this.#hasBegun ? BLOCKED : NO_ANSWER
  }

  /** A seed that runs and cannot be joined is a second cluster, unless it was just starting or ending. */
  #logOtherCluster(failures: readonly JoinFailure[]): void {
    for (const { address, detail } of failures.filter(isRejection)) {
      const seed = String(address)
      const count = (this.#rejections.get(seed) ?? 0) + 1
      if (this.#rejections.size >= REJECTIONS_MAX) this.#rejections.clear()
      this.#rejections.set(seed, count)
      if (count === 2) this.#parts.logger.warn({ seed, detail }, OTHER_CLUSTER)
    }
  }

  /** Logs a line when the reasons change, not in each round. */
  #log(reasons: readonly string[], message: string): void {
    const text = reasons.join('; ')
    if (reasons.length > 0 && text !== this.#loggedByMessage.get(message)) {
      this.#parts.logger.warn({ reasons: text }, message)
    }
    this.#loggedByMessage.set(message, text)
  }
}

type Dialled = Pick<Extract<Outcome, { kind: 'joined' }>, 'reached' | 'failures'>

const NOBODY: Dialled = { reached: [], failures: [] }
const isRejection = (failure: JoinFailure) => showsProcess(failure) && !failure.isBlocked
const dialledBy = (outcome: Outcome): Dialled => (outcome.kind === 'joined' ? outcome : NOBODY)

/**
 * Whether the user named this port. Then its silence is reported, even if this may be the first
 * node.
 */
function namesPort({ seed, reason }: JoinFailure): boolean {
  return reason !== 'self' && /:\d+$/.test(seed)
}

function isUnusedLocalPort(failure: JoinFailure): boolean {
  return failure.reason !== 'self' && isNobody(failure) && !namesPort(failure)
}

/**
 * Whether no node is there: it is our own address, or a free port of this machine. That is no
 * failure for the first node.
 */
function isNobody({ reason, address }: JoinFailure): boolean {
  if (reason === 'self') return true
  return reason === 'refused' && isLoopbackHost(address.host)
}
