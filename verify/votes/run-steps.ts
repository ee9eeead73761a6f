// The steps of runs that want one key, after ballot.ts and lease.ts: votes for bids, renewals and ends, releases,
// and the passing of time. A run asks in any term, also in one that has long been replaced.
//
// Time passes in ticks of half a lease. A round may last for any number of them.
// Left out are messages that only add obstacles: claims at members whose votes do not count, and releases that are lost.

import type { Claim } from '../../src/host/coordination/leases/protocol/claims.ts'
import { faultOfGrant } from './invariants.ts'
import { termText } from './member.ts'
import type { End } from './rules.ts'
import {
  among,
  bit,
  type Model,
  nameOf,
  placeOf,
  type Run,
  type Visit,
  type World,
} from './world.ts'

const LEASE_TICKS = 2
/** Longer than a member remembers a released run. */
const FINISHED_TICKS = 1_000_000
const REQUESTS = { tentative: 'bid', running: 'renewal', done: 'end' }

export function runSteps(model: Model, world: World, visit: Visit): void {
  const { runsEnd, ticks } = model.scenario
  for (const [at, run] of world.runs.entries()) {
    for (const claim of claimsToSend(model, world, at)) votes(model, world, at, claim, visit)
    const ends = (how: string) => () => `run ${at + 1} ${how}`
    if (run.stage === 'bidding' && run.sent && runsEnd.includes('withdraw'))
      visit(endRun(model, world, at, 'withdrawn'), ends('withdraws'))
    if (run.stage !== 'holding') continue
    if (runsEnd.includes('release')) visit(endRun(model, world, at, 'released'), ends('releases'))
    if (runsEnd.includes('finish')) visit(finish(model, world, at), ends('finishes'))
  }
  if (world.now < ticks) visit(tick(model, world), () => 'half a lease passes')
}

/** The claim of its present round, and that of a round that it may begin. */
function claimsToSend(model: Model, { now, runs }: World, at: number): readonly Claim[] {
  const { sent, stage, won } = runs[at] as Run
  if (stage === 'bidding') return [sent ?? model.claim(at + 1, 'tentative', now + LEASE_TICKS)]
  if (stage === 'finishing') return [sent as Claim]
  if (stage !== 'holding') return []
  const renewal = model.claim(at + 1, 'running', now + LEASE_TICKS)
  return [...new Set([sent as Claim, renewal])].filter(
    ({ untilMs }) => untilMs > (won as Claim).untilMs,
  )
}

function votes(model: Model, world: World, at: number, sent: Claim, visit: Visit): void {
  const before = world.runs[at] as Run
  for (const [place, member] of world.members.entries())
    for (const seat of member?.informedOf(world.chosen) ?? []) {
      const { term } = seat
      if (!seat.isVoting || !term?.seats.some((one) => placeOf(one) === place)) continue
      const earlier = before.sent === sent && before.votesIn === term ? before.votes : 0
      const after = earlier & bit(place) ? undefined : seat.vote(sent)
      if (after === undefined) continue
      const asked = { ...before, sent, votesIn: term, votes: earlier | bit(place) }
      const isWon = model.rule.isQuorum(term, among(asked.votes))
      const run = model.run(isWon ? win(asked) : asked)
      const members = world.members.with(place, after)
      const step = () =>
        `${nameOf(place)} in ${termText(term)} ${isWon ? 'completes' : 'votes for'} the ${REQUESTS[sent.stage]} of run ${at + 1}`
      const isGranted = run.stage === 'holding' && before.stage !== 'holding'
      const fault = isGranted ? faultOfGrant(model, world, at) : undefined
      visit({ ...world, members, runs: world.runs.with(at, run) }, step, fault)
    }
}

function win(run: Run): Run {
  const stage = run.sent?.stage === 'done' ? 'finished' : 'holding'
  const isRemembered = stage === 'holding' || run.isRemembered
  const round = { votes: 0, votesIn: undefined }
  return { ...run, ...round, stage, isRemembered, won: run.sent, wonIn: run.votesIn }
}

/** The holder keeps a copy of its finished key. */
function finish(model: Model, world: World, at: number): World {
  const run = world.runs[at] as Run
  const sent = model.claim(at + 1, 'done', FINISHED_TICKS)
  const members = world.members.map((one, place) =>
    place === run.holder ? one?.keepOwn(sent) : one,
  )
  const finishing = model.run({ ...run, stage: 'finishing', sent, votes: 0, votesIn: undefined })
  return { ...world, members, runs: world.runs.with(at, finishing) }
}

const over = (model: Model, { holder, isRemembered }: Run) =>
  model.run({ stage: 'over', holder, isRemembered, votes: 0 })

/** Frees the key of a run at all members. */
export function endRun(model: Model, world: World, at: number, end: End): World {
  const run = world.runs[at] as Run
  const { holder, sent } = run
  const members = world.members.map((one, place) =>
    sent ? (place === holder ? one?.keepOwn(sent) : one)?.free(sent, end) : one,
  )
  return { ...world, members, runs: world.runs.with(at, over(model, run)) }
}

/** A holder stops when its confirmed lease ends, and its claims expire at the seats no earlier. */
function tick(model: Model, world: World): World {
  const now = world.now + 1
  const hasExpired = ({ sent, won }: Run) =>
    ((won ?? sent)?.untilMs ?? Number.POSITIVE_INFINITY) <= now
  const runs = world.runs.map((run) => (hasExpired(run) ? over(model, run) : run))
  return { ...world, now, runs, members: world.members.map((member) => member?.tick()) }
}
