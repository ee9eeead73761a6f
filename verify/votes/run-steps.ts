// The steps of two runs that want one key, after ballot.ts and lease.ts: votes for bids, renewals and ends, releases,
// and the passing of time. A run asks in any term, also in one that has long been replaced.
//
// Time passes in ticks of half a lease. A round within one tick stands for one that is shorter than the margin of a lease.
// Left out are messages that only add obstacles: claims at members whose votes do not count, and releases that are lost.

import type { Claim } from '../../src/host/coordination/leases/protocol/claims.ts'
import { faultOfGrant } from './invariants.ts'
import { termText } from './member.ts'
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
    if (run.stage !== 'holding') continue
    if (runsEnd.includes('release')) visit(endRun(world, at), () => `run ${at + 1} releases`)
    if (runsEnd.includes('finish')) visit(finish(model, world, at), () => `run ${at + 1} finishes`)
  }
  if (world.now < ticks) visit(tick(world), () => 'half a lease passes')
}

/** The claim of its present round, and that of a round that it may begin. */
function claimsToSend(model: Model, { now, runs }: World, at: number): readonly Claim[] {
  const { sent, stage, won } = runs[at] as Run
  if (stage === 'bidding') return [sent ?? model.claim(at + 1, 'tentative', now + LEASE_TICKS)]
  if (stage === 'finishing') return [sent as Claim]
  if (stage !== 'slow' && stage !== 'holding') return []
  const renewal = model.claim(at + 1, 'running', now + LEASE_TICKS)
  return [...new Set([sent as Claim, renewal])].filter(
    ({ untilMs }) => untilMs > (won as Claim).untilMs,
  )
}

function votes(model: Model, world: World, at: number, sent: Claim, visit: Visit): void {
  const before = world.runs[at] as Run
  for (const [place, member] of world.members.entries()) {
    const term = member?.isVoting ? member.term : undefined
    if (!term?.seats.some((seat) => placeOf(seat) === place)) continue
    const earlier = before.sent === sent && before.votesIn === term ? before.votes : 0
    const after = earlier & bit(place) ? undefined : member?.vote(sent)
    if (after === undefined) continue
    const asked = { ...before, sent, votesIn: term, votes: earlier | bit(place) }
    const isWon = model.rule.isQuorum(term, among(asked.votes))
    const run = isWon ? win(model, world, asked) : asked
    const next = {
      ...world,
      members: world.members.with(place, after),
      runs: world.runs.with(at, run),
    }
    const step = () =>
      `${nameOf(place)} votes in ${termText(term)} for the ${REQUESTS[sent.stage]} of run ${at + 1}${isWon ? ', which has its quorum' : ''}`
    const isGranted = run.stage === 'holding' && before.stage !== 'holding'
    visit(next, step, isGranted ? faultOfGrant(world, at) : undefined)
  }
}

function win({ rule }: Model, { now }: World, run: Run): Run {
  const won = run.sent as Claim
  const confirmed = { ...run, won, wonIn: run.votesIn, votes: 0, votesIn: undefined }
  if (won.stage === 'done') return { ...confirmed, stage: 'finished' }
  const isSlow = won.stage === 'tentative' && won.untilMs < now + LEASE_TICKS
  return isSlow && rule.confirmsSlowGrants
    ? { ...confirmed, stage: 'slow' }
    : { ...confirmed, stage: 'holding', isRemembered: true }
}

/** The holder keeps a copy of its finished key. */
function finish(model: Model, world: World, at: number): World {
  const run = world.runs[at] as Run
  const sent = model.claim(at + 1, 'done', FINISHED_TICKS)
  const members = world.members.map((one, place) =>
    place === run.holder ? one?.keepOwn(sent) : one,
  )
  const runs = world.runs.with(at, {
    ...run,
    stage: 'finishing',
    sent,
    votes: 0,
    votesIn: undefined,
  })
  return { ...world, members, runs }
}

const over = ({ holder, isRemembered }: Run): Run => ({
  stage: 'over',
  holder,
  isRemembered,
  votes: 0,
})

/** Frees the key of a run at all members. */
export function endRun(world: World, at: number): World {
  const run = world.runs[at] as Run
  const members = world.members.map((one, place) =>
    (place === run.holder && run.sent ? one?.keepOwn(run.sent) : one)?.release(at + 1),
  )
  return { ...world, members, runs: world.runs.with(at, over(run)) }
}

/** A holder stops when its confirmed lease ends, and its claims expire at the seats no earlier. */
function tick(world: World): World {
  const now = world.now + 1
  const hasExpired = ({ sent, won }: Run) =>
    ((won ?? sent)?.untilMs ?? Number.POSITIVE_INFINITY) <= now
  const runs = world.runs.map((run) => (hasExpired(run) ? over(run) : run))
  return { ...world, now, runs, members: world.members.map((member) => member?.tick()) }
}
