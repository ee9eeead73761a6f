// The five scenes of `hearsay up`, each a step with a measured time and its limit: members join, a
// rumor spreads, one member is killed, its accuser gives the evidence, and it comes back.

import { setTimeout as sleep } from 'node:timers/promises'
import type { CommandContext } from '../command.ts'
import type { DetectionTimes } from '../detection.ts'
import type { AnswerOf } from '../http/routes.ts'
import type { CoverageJson, WhyJson } from '../http/shapes.ts'
import { originOf } from '../terminal/coverage-table.ts'
import { plural } from '../terminal/text.ts'
import { ageText } from '../terminal/time.ts'
import type { EventObserver, Sighting } from './event-observer.ts'
import type { Actor, DemoMembers } from './members.ts'
import { until, type Wait } from './until.ts'

export interface Step {
  readonly step:
    | 'join'
    | 'rumor'
    | 'topic'
    | 'failure'
    | 'why'
    | 'return'
    | 'source-ends'
    | 'tenth-ends'
  readonly ok: boolean
  /** Undefined if it did not happen before the wait ended. */
  readonly measuredMs: number | undefined
  readonly boundMs: number
  /** `boundMs` limits the time without progress, not the whole step. */
  readonly boundsStall?: true
  /** Further measurements, for JSON. */
  readonly figures?: Readonly<Record<string, number>>
}

/** The longest time without progress: ten seconds, and above ten members one second for each. */
const joinBoundMs = (count: number) => Math.max(10, count) * 1000
const RUMOR_MS = 1000
/** Members connect to their ring neighbours a moment after the last join. */
const WATCH_MS_PER_MEMBER = 30
const WHY_MS = 1000
const RETURN_MS = 10_000

export interface Stage {
  readonly context: CommandContext
  readonly agents: DemoMembers
  /** Ends the demonstration with this error. */
  readonly fail: (error: unknown) => void
}

/** Scene 1: starts the members and waits until each knows all others. */
export async function theyMeet(stage: Stage, count: number) {
  const { agents, context } = stage
  const startMs = context.io.nowMs()
  const boundMs = joinBoundMs(count)
  context.print.progress(`starting ${plural(count, 'member')}…`)
  await agents.open(count)
  let rows = 0
  const wait: Wait = { text: 'waiting for the members to join', boundMs, context }
  const isDone = await until({ ...wait, progress: () => rows }, async () => {
    rows = await aliveRows(agents)
    return rows === count ** 2
  })
  const measuredMs = isDone ? context.io.nowMs() - startMs : undefined
  const [first] = agents.actors
  const list = await first?.client.ask('members')
  return { ...judgedByProgress('join', measuredMs, boundMs), members: list }
}

/** The number of agents that each agent sees alive, added up. */
async function aliveRows({ actors }: DemoMembers): Promise<number> {
  const lists = await Promise.all(actors.map((actor) => actor.client.ask('members')))
  // There may be more members, such as an agent from another terminal.
  const seenIn = (list: AnswerOf<'members'>) =>
    actors.filter(({ name }) => list.members.some((one) => isAlive(one, name)))
  return lists.flatMap(seenIn).length
}

function isAlive(member: AnswerOf<'members'>['members'][number], name: string): boolean {
  return member.name === name && member.status === 'alive'
}

/** Scene 2: one member sends a rumor; the others report when they received it. */
export async function rumorSpreads(stage: Stage, teller: Actor) {
  const { context, agents } = stage
  const body = { name: 'hello', payload: `from ${teller.name}` }
  const { id } = await teller.client.ask('sendEvent', { body })
  let report: CoverageJson | undefined
  const wait: Wait = { text: 'waiting for the event to spread', boundMs: RUMOR_MS, context }
  await until(wait, async () => {
    report = await teller.client.ask('coverage', { param: id, query: { timeoutMs: '500' } })
    return haveHeard(report, agents)
  })
  const measuredMs =
    report !== undefined && haveHeard(report, agents) ? spreadMs(report) : undefined
  return { ...judged('rumor', measuredMs, RUMOR_MS), report }
}

function haveHeard({ heard }: CoverageJson, { actors }: DemoMembers): boolean {
  return actors.every(({ name }) => heard.some((one) => one.name === name))
}

function spreadMs(report: CoverageJson): number {
  const originMs = originOf(report)
  return Math.max(0, ...report.heard.map((one) => one.atMs - originMs))
}

/** Asks a member how long a crash may go unnoticed, before there is one. */
export async function detectionFor(actor: Actor): Promise<DetectionTimes> {
  const { detection } = await actor.client.ask('info')
  return detection
}

/** The first reports of a failure. */
export interface Noticing {
  readonly firstSuspect: Sighting | undefined
  readonly firstFailed: Sighting | undefined
}

/** Scene 3: kills a member before it can leave, and waits until all others report its failure. */
export async function oneDies(
  stage: Stage,
  options: {
    readonly victim: Actor
    readonly observer: EventObserver
    readonly times: DetectionTimes
  },
) {
  const { context, agents } = stage
  const { victim, observer, times } = options
  await sleep(agents.actors.length * WATCH_MS_PER_MEMBER, undefined, { signal: context.signal })
  const killedMs = context.io.nowMs()
  await agents.kill(victim)
  const usual = ageText(times.killedMs ?? times.usualMs)
  const text = `waiting for the other members to detect it, usually after ${usual}`
  const failed = () => observer.sightings('member-failed', victim.name, killedMs)
  const wait: Wait = { text, boundMs: times.worstMs, context, changed: observer.changed }
  await until(wait, async () => failed().length >= agents.actors.length)
  const sightings = failed()
  const isAll = sightings.length >= agents.actors.length
  const lastFailed = sightings.at(-1)
  const measuredMs = isAll && lastFailed !== undefined ? lastFailed.atMs - killedMs : undefined
  const noticing: Noticing = {
    firstSuspect: observer.sightings('member-suspect', victim.name, killedMs)[0],
    firstFailed: sightings[0],
  }
  return { ...judged('failure', measuredMs, times.worstMs), killedMs, noticing }
}

/** Finds the member with most evidence: the first to suspect, else the first to declare failed. */
export function accuserOf({ agents }: Stage, noticing: Noticing): Actor | undefined {
  const by = noticing.firstSuspect?.by ?? noticing.firstFailed?.by
  return agents.actors.find((actor) => actor.name === by) ?? agents.actors[0]
}

/** Scene 4: asks that member for its evidence. */
export async function whyIsThat(stage: Stage, victim: Actor, asked: Actor | undefined) {
  const { context } = stage
  const startMs = context.io.nowMs()
  const report = await asked?.client.ask('why', { param: victim.name })
  const measuredMs = context.io.nowMs() - startMs
  const isExplained = report !== undefined && hasCase(report)
  return { ...judged('why', isExplained ? measuredMs : undefined, WHY_MS), report }
}

/** A verdict needs both: an observation against the member, and the decision that it has failed. */
function hasCase({ member, evidence }: WhyJson): boolean {
  const kinds = new Set(evidence.map((one) => one.kind))
  const isHeld = kinds.has('dead') || kinds.has('told-dead')
  return member.status === 'failed' && isHeld && evidence.length >= 2
}

/** Scene 5: restarts the member and waits until all members see each other alive. */
export async function oneReturns(stage: Stage, victim: Actor) {
  const { context, agents } = stage
  const startMs = context.io.nowMs()
  await agents.restart(victim)
  const wait: Wait = { text: `restarting ${victim.name}`, boundMs: RETURN_MS, context }
  const isDone = await until(
    wait,
    async () => (await aliveRows(agents)) === agents.actors.length ** 2,
  )
  return judged('return', isDone ? context.io.nowMs() - startMs : undefined, RETURN_MS)
}

/** A step whose wait ends only when progress stops. It may take any time. */
export function judgedByProgress(
  step: Step['step'],
  measuredMs: number | undefined,
  boundMs: number,
): Step {
  return { step, ok: measuredMs !== undefined, measuredMs, boundMs, boundsStall: true }
}

export function judged(step: Step['step'], measuredMs: number | undefined, boundMs: number): Step {
  return { step, ok: measuredMs !== undefined && measuredMs <= boundMs, measuredMs, boundMs }
}
