// Judges the calls of a cell: one run for each key, and progress wherever that is safe.
//
// Nothing excuses two runs at one time. A finished job may run again only if its end could not reach a quorum of the
// seats before its lease or its process ended, or if crashes took every copy.

import type { Fault, Strike } from './faults.ts'
import { type Fleet, NEVER, type Process, REMOVAL_MS, timeOf } from './fleet.ts'
import { type Call, HANDLE_TTL_MS, type Haste, type Key } from './keys.ts'

export const RULES = {
  overlap: 'two runs of a key at one time',
  repeat: 'a finished job ran again',
  early: 'the key of a silent holder went on before its lease or ttlMs was over',
  token: 'a grant had no higher token than the one before',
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
/** A name in `join` settles the loss of half of the seats within this time. */
const DELISTING_MS = 120_000
const SEATS_MAX = 5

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
      this.#checkSilence(key, run, runs[at + 1])
    }
    this.#checkTokens(key, runs)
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
    const overlaps = rival.beganMs < Math.min(endMs, this.#staleMs(run))
    const rule = overlaps || !isFinished || rival.settledMs < endMs ? 'overlap' : 'repeat'
    if (rule === 'overlap' && rival.atMs >= endMs) return
    const isSecond = overlaps || (isFinished && rival.beganMs < NEVER)
    const excuse = rule === 'repeat' ? this.#excuseOf(run, rival) : undefined
    if (excuse !== undefined) return isSecond ? this.#count(`excused: ${excuse}`) : undefined
    const what = `${run.by.id} runs from ${timeOf(run.beganMs)} to ${timeOf(endMs)}, and ${rival.by.id} begins at ${timeOf(rival.beganMs)}`
    this.#expect(rule, key, !isSecond, what)
  }

  /** A process that is blocked beyond its lease learns of the abort only when it wakes. Its token protects that time. */
  #staleMs({ by, abortedMs }: Call): number {
    const blockMs = by.blockedUntilMs - by.blockedForMs
    const wokeAborted = abortedMs >= by.blockedUntilMs && abortedMs <= by.blockedUntilMs + LIMIT_MS
    return wokeAborted ? blockMs + this.#scene.leaseMs / 2 : NEVER
  }

  #excuseOf({ by, beganMs, endedMs }: Call, rival: Call): string | undefined {
    const { fleet, harm, leaseMs, strike } = this.#scene
    const toMs = Math.min(rival.beganMs, rival.settledMs)
    const mayBeUnsent = !this.#canGoOn(by, endedMs, endedMs + RECORD_MS)
    if (by.hasCrashed && by.exitMs <= toMs && (mayBeUnsent || endedMs + RECORD_MS > by.exitMs))
      return 'a crash of the holder'
    const freeMs = Math.min(by.exitMs, Math.max(beganMs, strike.fromMs - leaseMs / 3) + leaseMs)
    if (mayBeUnsent && harm !== 'paused' && freeMs <= Math.min(toMs, this.#overMs))
      return 'the holder had no quorum until its lease ended'
    return fleet.isWipedOut && by.stopMs <= toMs ? 'a crash of every copy' : undefined
  }

  /** A run renews after a third of its lease, so more than half remains when its host is lost. */
  #checkSilence(key: Key, run: Call, next: Call | undefined): void {
    const { by, beganMs, endedMs, keepsTtl } = run
    if (!by.isLost || next === undefined || beganMs > by.exitMs || endedMs < by.exitMs) return
    // A first seat of two is a quorum alone, so its last grants may be lost with it. The others then wait for a default lease.
    const hasSpread = !this.#lostInTie.includes(by) || beganMs + RECORD_MS < by.exitMs
    const isKnown = hasSpread && !this.#scene.fleet.isWipedOut
    const freeMs =
      keepsTtl && isKnown ? beganMs + HANDLE_TTL_MS : by.exitMs + this.#scene.leaseMs / 2
    const what = `${by.id} is lost at ${timeOf(by.exitMs)}, and ${next.by.id} begins at ${timeOf(next.beganMs)}`
    this.#expect('early', key, next.beganMs >= freeMs, what)
  }

  #checkTokens(key: Key, runs: readonly Call[]): void {
    const grants = runs.filter(({ token }) => token !== undefined)
    for (const [at, { by, beganMs, token = 0 }] of grants.slice(1).entries()) {
      const before = grants[at]?.token ?? 0
      const what = `${by.id} gets ${token} at ${timeOf(beganMs)}, after ${before}`
      this.#expect('token', key, token > before, what)
    }
  }

  // ---- progress -------------------------------------------------------------------------

  #checkKept(key: Key, { by, beganMs, abortedMs, endedMs }: Call): void {
    const { fleet, harm } = this.#scene
    if (endedMs >= by.stopMs) return
    // A pause excuses nothing, but a lost host may have been half of the seats.
    const isPause = harm === 'paused' && !fleet.all.some(({ isLost }) => isLost)
    if (!isPause && !this.#canGoOn(by, beganMs, endedMs)) return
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
    const dueMs = Math.max(fromMs, canGoOn ? 0 : this.#overMs) + GRANT_MS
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
    if (this.#lostInTie.length > 0) return
    const holds = calls.some(({ beganMs }) => beganMs <= fromMs + TIE_MS)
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
    if (this.#lostInTie.some(({ exitMs }) => exitMs <= toMs) && fromMs < this.#overMs) return false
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
      return 2 * names.filter((name) => silent.has(name)).length < Math.min(SEATS_MAX, names.length)
    })
  }

  /** The hosts whose loss may have taken half of the seats, also together with kills or leaves. */
  get #lostInTie(): readonly Process[] {
    const { all } = this.#scene.fleet
    const staying = all.filter(({ stopMs, isLost }) => stopMs === NEVER || isLost)
    return all.filter(({ isLost, exitMs: lossMs }) => {
      const counted = all.filter(({ isNew, exitMs }) => !isNew && exitMs + VERDICT_MS > lossMs)
      const crashed = all.filter(
        ({ hasCrashed, exitMs }) => hasCrashed && Math.abs(exitMs - lossMs) < VERDICT_MS,
      )
      return isLost && 2 * crashed.length >= Math.min(SEATS_MAX, counted.length, staying.length)
    })
  }

  /** Whether the members knew of its failure before the fault began. */
  #wasLostEarlier({ exitMs }: Process): boolean {
    return exitMs + VERDICT_MS < this.#scene.strike.fromMs
  }

  /** When the effects of the fault must have ended. */
  get #overMs(): number {
    const { fleet, strike } = this.#scene
    const crashesMs = fleet.all.flatMap(({ hasCrashed, exitMs }) =>
      hasCrashed ? exitMs + VERDICT_MS : [],
    )
    const settlesMs = fleet.seeds === 'name' ? DELISTING_MS : REMOVAL_MS
    const lossesMs = this.#lostInTie.map(({ exitMs }) => exitMs + settlesMs)
    const faultMs = strike.fromMs + strike.forMs + Math.min(strike.forMs, RETRY_MS)
    return Math.max(faultMs, ...crashesMs, ...lossesMs)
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
