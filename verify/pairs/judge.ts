// Judges the calls of a cell: one run for each key, and progress wherever that is safe.
//
// Two runs need a split that the members have shown, a holder that blocked for over half of its lease, or a crash
// that took the run or every copy. The guarantees name one more case that cells meet: every copy is cut off after a change.

import { BLOCK_SHARE } from '../support/splits.ts'
import type { Fault, Strike } from './faults.ts'
import { type Fleet, NEVER, type Process, timeOf } from './fleet.ts'
import type { Call, Haste, Key } from './keys.ts'

export const RULES = {
  overlap: 'two runs of a key at one time',
  repeat: 'a finished job ran again',
  lost: 'a holder lost a key that it could have kept',
  late: 'a free key came late to a member that could go on',
  tie: 'neither side of a tie went on',
  stuck: 'a call failed or never ended, or no member ran its job',
  limit: 'a call outlasted its limit or signal, or ran after its end',
} as const

export type Rule = keyof typeof RULES

export interface Finding {
  readonly rule: Rule
  readonly key: string
  readonly what: string
}

export interface Scene {
  readonly fleet: Fleet
  readonly strike: Strike
  readonly harm: Fault['harm']
  readonly leaseMs: number
}

/** Leaves room for a newcomer that settles, and for a voter that has just fallen silent. */
const GRANT_MS = 5000
/** A call ends this soon after its limit. The time in which a newcomer settles does not count. */
const LIMIT_MS = 2
const START_MS = 2100
const TIE_MS = 20_000
/** The end of a job reaches the other members within this time. */
const RECORD_MS = 1000
/** After a fault, TCP sends again and new connections open within this time. */
const RETRY_MS = 11_500
/** Members know of a lost host within this time, if it leaves them in a tie. */
const VERDICT_MS = 15_000
/** For this time, calls wait for a cut-off member that may have the only copy of their key. */
const HAND_OVER_MS = 30_000

export class Judge {
  readonly findings: Finding[] = []
  /** The cases that each rule has judged, and the second runs by their excuse. */
  readonly counts: Record<string, number> = {}
  readonly #scene: Scene

  constructor(scene: Scene) {
    this.#scene = scene
  }

  check(key: Key): void {
    const runs = key.calls.filter(({ beganMs }) => beganMs < NEVER)
    runs.sort((one, other) => one.beganMs - other.beganMs)
    for (const [at, run] of runs.entries()) {
      const rivals = key.calls.filter((call) => !runs.slice(0, at + 1).includes(call))
      for (const rival of rivals) this.#checkExcluded(key, run, rival)
      this.#checkKept(key, run)
    }
    for (const call of key.calls) {
      if (call.haste === undefined) this.#checkSettled(key, call)
      else this.#checkLimit(key, call, call.haste)
    }
    this.#checkGrant(key)
    this.#checkTie(key)
  }

  // ---- one holder -----------------------------------------------------------------------

  #checkExcluded(key: Key, run: Call, rival: Call): void {
    const endMs = Math.min(run.endedMs, run.by.exitMs)
    const isFinished = key.kind === 'job' && run.abortedMs === NEVER && run.endedMs <= endMs
    const overlaps = rival.beganMs < endMs
    const rule = overlaps || !isFinished || rival.settledMs < endMs ? 'overlap' : 'repeat'
    if (rule === 'overlap' && rival.atMs >= endMs) return
    const isSecond = overlaps || (isFinished && rival.beganMs < NEVER)
    const excuse = this.#excuseOf(run, rival, rule)
    if (excuse !== undefined) return isSecond ? this.#count(`excused: ${excuse}`) : undefined
    const what = `${run.by.id} runs from ${timeOf(run.beganMs)} to ${timeOf(endMs)}, and ${rival.by.id} begins at ${timeOf(rival.beganMs)}`
    this.#expect(rule, key, !isSecond, what)
  }

  #excuseOf({ by, atMs, beganMs, endedMs }: Call, rival: Call, rule: Rule): string | undefined {
    const { fleet, leaseMs, strike } = this.#scene
    const toMs = Math.min(rival.beganMs, rival.settledMs)
    const split = fleet.splits.within(Math.min(atMs, rival.atMs), toMs)
    if (split !== undefined) return split.cause
    const blockMs = by.blockedUntilMs - by.blockedForMs
    const wasHolding = blockMs >= beganMs && blockMs <= endedMs + RECORD_MS
    if (wasHolding && Math.min(by.blockedForMs, toMs - blockMs) > leaseMs * BLOCK_SHARE)
      return 'a long block of the holder'
    if (rule === 'overlap') return undefined
    const mayBeUnsent =
      endedMs + RECORD_MS > Math.min(by.exitMs, this.#isStruck(by) ? strike.fromMs : NEVER)
    if (by.hasCrashed && by.exitMs <= toMs && mayBeUnsent) return 'a crash of the holder'
    const isApart = (by === strike.victim) !== (rival.by === strike.victim) && toMs < this.#overMs
    if (
      isApart &&
      fleet.running.length === 2 &&
      toMs >= (this.#cutOffAtLeaveMs ?? NEVER) + HAND_OVER_MS
    )
      return 'the only copy was cut off for 30 s after a change'
    return fleet.isWipedOut && by.stopMs <= toMs ? 'a crash of every copy' : undefined
  }

  // ---- progress -------------------------------------------------------------------------

  #checkKept(key: Key, { by, atMs, beganMs, abortedMs, endedMs }: Call): void {
    const { fleet, harm } = this.#scene
    if (endedMs >= by.stopMs || fleet.splits.within(atMs, endedMs) !== undefined) return
    // A pause excuses nothing, but a host that was lost before it may have been half of the voters.
    const endsInLoss = fleet.all.some(
      (one) => this.#wasLostEarlier(one) && endedMs < one.exitMs + VERDICT_MS,
    )
    if ((harm !== 'paused' || endsInLoss) && !this.#canGoOn(by, beganMs, endedMs)) return
    this.#expect('lost', key, abortedMs === NEVER, `${by.id} loses it at ${timeOf(abortedMs)}`)
  }

  #checkGrant(key: Key): void {
    // Calls that have given up leave their key free.
    const isLeft =
      key.use === 'hasty' &&
      key.calls.every(({ by, beganMs, haste }) => !by.hasCrashed && (!haste || beganMs === NEVER))
    const call = key.calls.find(({ haste }) => haste === undefined)
    if ((key.use !== 'free' && !isLeft) || call === undefined) return
    const { by, atMs, beganMs } = call
    const fromMs = Math.max(atMs, by.readyMs)
    const canGoOn = this.#canGoOn(by, atMs, fromMs + GRANT_MS)
    if (!canGoOn && call.error !== undefined) return
    const dueMs = Math.max(fromMs, canGoOn ? this.#handedOverMs(by) : this.#overMs) + GRANT_MS
    if (by.stopMs <= dueMs) return
    const what = `${by.id} asks at ${timeOf(atMs)}, and ${outcomeOf(call)}; it was due at ${timeOf(dueMs)}`
    this.#expect('late', key, beganMs <= dueMs, what)
  }

  /** When the only two members cannot talk and both ask for a key, one of them gets it. */
  #checkTie(key: Key): void {
    const { fleet, harm, strike } = this.#scene
    const calls = key.calls.slice(0, 2)
    const fromMs = Math.max(...calls.flatMap(({ atMs, by }) => [atMs, by.readyMs]))
    const isCut = harm === 'cut off' || harm === 'detour'
    const areBoth =
      fleet.running.length === 2 && fleet.running.every((one) => calls.some(({ by }) => by === one))
    const isDuring = fromMs >= strike.fromMs && fromMs + TIE_MS <= strike.fromMs + strike.forMs
    if (key.use !== 'contended' || !isCut || !areBoth || !isDuring) return
    const holds = calls.some(
      ({ by, beganMs }) => beganMs <= Math.max(fromMs + TIE_MS, this.#handedOverMs(by) + GRANT_MS),
    )
    const outcomes = calls.map((call) => `${call.by.id} ${outcomeOf(call)}`).join(', and ')
    this.#expect('tie', key, holds, `both ask by ${timeOf(fromMs)}; ${outcomes}`)
  }

  #checkSettled(key: Key, call: Call): void {
    const { by, atMs, abortedMs, settledMs, error } = call
    const hasNoSeeds = by.readyMs === NEVER && this.#scene.fleet.isWipedOut
    if (by.stopMs < NEVER || abortedMs < NEVER || hasNoSeeds) return
    // A lock keeps waiting where a job rejects.
    const mayReject = key.kind === 'job' && !this.#canGoOn(by, atMs, settledMs)
    // A process may stop between its win and the first step of its job.
    const hasRun = key.calls.some((one) => one.beganMs < NEVER || one.by.hasCrashed)
    const holds = settledMs < NEVER && (error === undefined ? hasRun : mayReject)
    this.#expect('stuck', key, holds, `${by.id} asks at ${timeOf(atMs)}, and ${outcomeOf(call)}`)
  }

  #checkLimit(key: Key, call: Call, haste: Haste): void {
    const { harm, strike } = this.#scene
    const { by, atMs, beganMs, settledMs } = call
    if (by.hasCrashed) return
    const isTimed = haste.by === 'timeoutMs'
    // A try awaits its vote, and a process that stands still ends no call.
    const mayBeLate =
      (isTimed && haste.ms === 0) ||
      (by === strike.victim && harm !== 'detour' && harm !== 'cut off')
    const dueMs = mayBeLate
      ? NEVER
      : atMs + haste.ms + LIMIT_MS + (isTimed && by.isNew ? START_MS : 0)
    const holds =
      Math.min(beganMs, settledMs) < dueMs && (beganMs === NEVER || beganMs <= settledMs)
    const what = `${by.id} asks at ${timeOf(atMs)} with a ${haste.by} of ${haste.ms} ms, and ${outcomeOf(call)}`
    this.#expect('limit', key, holds, what)
  }

  /** Whether the process reached most members throughout this period, before and after the change. */
  #canGoOn(process: Process, fromMs: number, toMs: number): boolean {
    const { fleet, harm, strike } = this.#scene
    const crashes = fleet.all.filter(
      ({ hasCrashed, exitMs }) => hasCrashed && exitMs <= toMs && exitMs + VERDICT_MS > fromMs,
    )
    const isMet = harm !== 'slow' && toMs >= strike.fromMs && fromMs < this.#overMs
    const isVictim = process.node.name === strike.name
    if (isMet && isVictim && harm !== 'detour') return false
    const silent = new Set(crashes.map(({ node }) => node.name))
    if (isMet)
      for (const { node } of isVictim ? strike.peers : [strike.victim]) silent.add(node.name)
    const staying = fleet.all.filter(({ stopMs, hasCrashed }) => stopMs === NEVER || hasCrashed)
    const earlier = fleet.all.filter(({ isNew }) => !isNew)
    return [earlier, staying].every((all) => {
      const members = all.filter((one) => crashes.includes(one) || !this.#wasLostEarlier(one))
      const names = [...new Set(members.map(({ node }) => node.name))]
      return 2 * names.filter((name) => silent.has(name)).length < names.length
    })
  }

  /** The members from before the change. */
  get #earlier(): Process[] {
    return this.#scene.fleet.all.filter((one) => !one.isNew && !this.#wasLostEarlier(one))
  }

  /** Whether the members knew of its failure before the fault began. */
  #wasLostEarlier({ exitMs }: Process): boolean {
    return exitMs + VERDICT_MS < this.#scene.strike.fromMs
  }

  /** The earlier members that have exited since the fault began. */
  get #gone(): Process[] {
    const { fromMs } = this.#scene.strike
    return this.#earlier.filter(({ exitMs }) => exitMs < NEVER && exitMs >= fromMs)
  }

  /** When half of the earlier members or more began to leave, if a member was cut off before they had gone. */
  get #cutOffAtLeaveMs(): number | undefined {
    const gone = this.#gone
    if (this.#scene.harm !== 'cut off' || 2 * gone.length < this.#earlier.length) return undefined
    return Math.max(...gone.map(({ stopMs }) => stopMs))
  }

  /** Until then, a caller may wait for a silent member, because at most half of the earlier members remain beside it. */
  #handedOverMs(by: Process): number {
    const { fleet, harm, strike } = this.#scene
    const { victim, peers } = strike
    if (harm !== 'cut off' && !victim.hasCrashed && !(harm === 'detour' && this.#isStruck(by)))
      return 0
    const silent = by === victim ? peers : [victim]
    const gone = this.#gone
    const remaining = this.#earlier.filter((one) => !gone.includes(one) && !silent.includes(one))
    if (gone.length === 0 || 2 * remaining.length > this.#earlier.length) return 0
    const leftMs = Math.max(...gone.map(({ stopMs }) => stopMs))
    // A fault that names no peers cuts its victim off from all others.
    const awaited = silent.length > 0 ? silent : fleet.running.filter((one) => one !== by)
    const failedMs = Math.max(
      ...awaited.map(({ node }) => by.verdictMsByName.get(node.name) ?? NEVER),
    )
    // A leave takes up to `GRANT_MS`.
    return Math.min(leftMs + GRANT_MS + HAND_OVER_MS, failedMs, this.#overMs)
  }

  /** When the effects of the fault must have ended. */
  get #overMs(): number {
    const { fleet, strike } = this.#scene
    const crashesMs = fleet.all.flatMap(({ hasCrashed, exitMs }) =>
      hasCrashed ? exitMs + VERDICT_MS : [],
    )
    return Math.max(strike.fromMs + strike.forMs + Math.min(strike.forMs, RETRY_MS), ...crashesMs)
  }

  #isStruck(process: Process): boolean {
    const { victim, peers } = this.#scene.strike
    return process === victim || peers.includes(process)
  }

  #expect(rule: Rule, { name }: Key, holds: boolean, what: string): void {
    this.#count(rule)
    if (!holds) this.findings.push({ rule, key: name, what })
  }

  #count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1
  }
}

export function outcomeOf({ beganMs, abortedMs, endedMs, settledMs, error }: Call): string {
  const end = `${abortedMs < NEVER ? 'its signal at ' : ''}${timeOf(endedMs)}`
  const steps = [
    ...(beganMs < NEVER ? [`runs from ${timeOf(beganMs)} to ${end}`] : []),
    ...(error === undefined ? [] : [`fails at ${timeOf(settledMs)} (${error.message})`]),
    ...(settledMs === NEVER ? ['waits for ever'] : []),
  ]
  return steps.join(' and ') || `gives way at ${timeOf(settledMs)}`
}
