// Checks the table of failure detection: how soon all members know of a killed process and of a lost host,
// that a suspicion precedes each failure, and that no member fails unless an outage has silenced it.

import { isShort, KNOWN_MS, meetsJoin, type Outage } from '../outages.ts'
import { type MakeWorkload, NEVER, type Rule, type Run, type World } from '../world.ts'
import { hasDetour } from './conditions.ts'
import {
  hasEvidence,
  KILL_KNOWN_MS,
  lossAround,
  observersOf,
  silenceKnownMs,
  WATCHED_MS,
} from './detection.ts'

const SILENCE_MS_MIN = 4000
const FIRST_TO_LAST_MS = 3000
const OF_TCP: readonly Outage['kind'][] = [
  'tcp',
  'no-tcp',
  'resets',
  'disconnect',
  'reject',
  'backlog',
]

interface Failure {
  readonly by: Run
  readonly name: string
  readonly address: string
  readonly atMs: number
}

export const members: MakeWorkload = (world) => {
  const failures: Failure[] = []
  const unsuspected = new Set<Failure>()
  return {
    includesAgents: true,
    start(run) {
      if (run.turnMs > 0) void callInEachTurn(world, run)
      const suspects = new Set<string>()
      run.node.on('member-suspect', ({ member }) => suspects.add(member.name))
      run.node.on('member-refuted', ({ member }) => suspects.delete(member.name))
      const living = new Set(run.node.members({ status: 'alive' }).map(({ name }) => name))
      const noteFailure = ({ name, address }: Pick<Failure, 'name' | 'address'>) => {
        const failure = { by: run, name, address, atMs: world.nowMs }
        living.delete(name)
        failures.push(failure)
        return failure
      }
      run.node.on('member-join', ({ member }) => living.add(member.name))
      run.node.on('member-failed', ({ member }) => {
        const failure = noteFailure(member)
        if (!suspects.delete(member.name)) unsuspected.add(failure)
      })
      // Tiny limits hold fewer events than one step may bring. After that gap, an application reads the table.
      run.node.on('gap', ({ missed }) => {
        if (!world.plan.hasTinyLimits || !missed) return
        // The gap comes behind the events of its turn that were kept.
        for (const one of unsuspected)
          if (one.by === run && one.atMs === world.nowMs) unsuspected.delete(one)
        for (const member of run.node.members()) {
          const { name, status } = member
          // A crash brings the suspicion and the failure in one step, so the gap may hide both.
          const isNew = status === 'failed' && living.has(name)
          if (isNew) noteFailure(member)
          if (isNew || status === 'suspect') suspects.add(name)
          if (status === 'alive' || status === 'suspect') living.add(name)
        }
      })
    },
    act() {},
    afterFault({ kind, forMs, victims }) {
      // `checkCause` judges these: the outage touches no pair of the other members.
      if (kind === 'partition' && victims.length === 1 && forMs > SILENCE_MS_MIN)
        world.judge('member that was cut off alone fails nobody')
      if (kind === 'flood') checkFlood(world)
    },
    check() {
      for (const failure of unsuspected) report(world, 'order', failure, 'without a suspicion')
      for (const failure of failures) checkCause(world, failure)
      for (const run of world.runs.filter(({ isKilled }) => isKilled)) {
        const own = failures.filter(({ name, atMs }) => name === run.name && atMs >= run.stopMs)
        checkDetection(world, run, own)
      }
    },
  }
}

function checkFlood(world: World): void {
  const cause = { what: 'the flood of joins', atMs: world.nowMs }
  world.cluster.after(KNOWN_MS, () => {
    const isKnown = world.cluster.viewsAgree()
    world.checkThat('flood of joins is known in time', 'time', cause, isKnown, 'is still spreading')
  })
}

/** A busy application gives the core an input in each turn. This one causes no traffic. */
async function callInEachTurn(world: World, run: Run): Promise<void> {
  while (run.stopMs === NEVER && world.recoveredMs === NEVER) {
    run.node.state.own.delete('absent').catch(() => {})
    await world.sleep(run, run.turnMs)
  }
}

/** A running member fails only where an outage has silenced it. */
function checkCause(world: World, failure: Failure): void {
  const { by, name, atMs } = failure
  const run = world.runs.findLast((one) => one.name === name && one.startMs <= atMs)
  // The verdict may be about its predecessor.
  if (run === undefined || run.stopMs <= atMs || run.startMs + KNOWN_MS > atMs) return
  const isOfOldAddress = failure.address !== run.node.address
  if (isOfOldAddress && run.startMs + KNOWN_MS + world.slackMs > atMs) return
  const outages = world.outagesIn(atMs, atMs, by, run)
  // A join needs TCP. While an outage prevents it, the verdict is still about the predecessor.
  if (run.readyMs > atMs && outages.some((one) => !isShort(one) && meetsJoin(one, run))) return
  const hasUdp = world.plan.network === undefined && ![by.role, run.role].includes('worker')
  const isHarmless = (one: Outage) =>
    (hasUdp && OF_TCP.includes(one.kind)) || hasDetour(world, one, atMs)
  if (outages.every(isHarmless) || outages.every(isShort))
    report(world, 'partition', failure, 'while it runs and can be reached')
}

function checkDetection(world: World, victim: Run, failures: readonly Failure[]): void {
  const { id, name, stopMs, endMs, readyMs, isRefusing } = victim
  world.count(isRefusing === true ? 'process killed' : 'process lost with its host')
  if (stopMs < endMs || readyMs + WATCHED_MS + world.slackMs > stopMs) return
  const nextMs =
    world.runs.find((run) => run.name === name && run.startMs >= stopMs)?.startMs ?? NEVER
  const knownMsOf = (run: Run) => failures.find(({ by }) => by === run)?.atMs ?? NEVER
  const checkAllKnow = (
    check: Parameters<World['checkTime']>[0],
    atMs: number,
    withinMs: number,
  ) => {
    const limitMs = withinMs + world.slackMs
    const [last] = observersOf(world, stopMs, atMs + limitMs).toSorted(
      (one, other) => knownMsOf(other) - knownMsOf(one),
    )
    if (last === undefined) return
    const untilMs = Math.min(knownMsOf(last), atMs + limitMs)
    if (nextMs <= untilMs || !world.isHealthy(stopMs, untilMs)) return
    world.checkTime(
      check,
      { what: `the end of ${id}, for ${last.id},`, atMs },
      knownMsOf(last),
      limitMs,
    )
  }
  if (hasEvidence(world, victim)) {
    const isAlone = world.runs.every((run) => run === victim || run.stopMs !== stopMs)
    return checkAllKnow(
      isAlone ? 'kill is known in time' : 'kill of several is known in time',
      stopMs,
      KILL_KNOWN_MS,
    )
  }
  checkAllKnow(
    lossAround(world, victim).isMost
      ? 'most hosts are known in time'
      : 'lost host is known in time',
    stopMs,
    silenceKnownMs(world, victim),
  )
  const [first] = failures
  if (first === undefined || first.atMs >= nextMs || !world.isHealthy(stopMs, first.atMs)) return
  checkAllKnow('last member learns soon after the first', first.atMs, FIRST_TO_LAST_MS)
  if (isRefusing === true) return
  world.judge('failure follows four seconds of silence')
  if (first.atMs < stopMs + SILENCE_MS_MIN)
    report(world, 'time', first, 'too soon after its host was lost')
}

function report(world: World, rule: Rule, { by, name, atMs }: Failure, text: string): void {
  world.violations.push({ rule, what: `${by.id} fails ${name} at ${Math.round(atMs)} ms ${text}` })
}
