// The steps that change the term, after term-change.ts and review.ts: promises, accepts, news of a term, and ends.
//
// A step delivers one message. A message that is lost, a silent member and a proposer that stops are steps that are
// never taken. Proposers have more freedom than in production: they begin at any time, with any seats.
// Left out are messages that only add obstacles: the early copy of claims, and accepts after a term has been chosen.

import { openTerms } from '../../src/host/coordination/council/acceptor.ts'
import type { RollCallFacts } from '../../src/host/coordination/council/roll-call-rule.ts'
import { epochOf, type Term } from '../../src/host/coordination/council/term.ts'
import { type Member, termText } from './member.ts'
import { endRun } from './run-steps.ts'
import {
  among,
  bit,
  endedIn,
  type Model,
  nameOf,
  type Proposal,
  placeOf,
  type Visit,
  type World,
} from './world.ts'

export function termSteps(model: Model, world: World, visit: Visit): void {
  for (const [ballot, proposal] of world.proposals.entries()) {
    if (proposal?.isChosen) continue
    if (proposal?.next === undefined) promises(model, world, ballot, visit)
    for (const one of proposal ? readyToAccept(model, proposal, ballot) : [])
      accepts(model, world, ballot, one, visit)
  }
  const mayEnd = world.members.filter((one) => one === undefined).length < model.scenario.ends
  for (const [at, member] of world.members.entries()) {
    if (member === undefined) continue
    for (const term of world.chosen) {
      const after = member.adopt(term)
      const step = () => `${nameOf(at)} learns of ${termText(term)}`
      if (after) visit({ ...world, members: world.members.with(at, after) }, step)
    }
    if (mayEnd) visit(endMember(world, at), () => `${nameOf(at)} ends`)
  }
}

/** All members learn at once that its runs are over, which frees their key as early as possible. */
function endMember(world: World, at: number): World {
  const ended = { ...world, members: world.members.with(at, undefined) }
  const run = world.runs.findIndex(({ holder, stage }) => holder === at && stage !== 'finished')
  return run < 0 ? ended : endRun(ended, run)
}

function promises(model: Model, world: World, ballot: number, visit: Visit): void {
  const { id } = model.ballots[ballot] as Model['ballots'][number]
  const before = world.proposals[ballot] ?? {
    ended: endedIn(world),
    agreed: 0,
    standings: [],
    table: model.fresh,
  }
  for (const [at, member] of world.members.entries()) {
    const after = promise(model, world, at, member?.promise(id))
    if (after === undefined) continue
    const proposal = {
      ended: before.ended,
      agreed: before.agreed | bit(at),
      standings: [...before.standings, after],
      table: before.table.pull(after),
    }
    const members = world.members.with(at, after)
    const proposals = world.proposals.with(ballot, proposal)
    visit({ ...world, members, proposals }, () => `${nameOf(at)} promises ${epochOf(id)}`)
  }
}

/** A member that has promised adds the claims of its open runs to its table. */
function promise({ rule }: Model, { runs }: World, at: number, member: Member | undefined) {
  const own = runs.find(({ holder }) => holder === at)?.sent
  return own && rule.keepsOwnRuns ? member?.keepOwn(own) : member
}

/** The proposal in its accept phase. Before the first accept, one for each term that its promises allow. */
function readyToAccept(model: Model, proposal: Proposal, ballot: number): readonly Proposal[] {
  if (proposal.next !== undefined) return [proposal]
  const { agreed, ended, standings } = proposal
  const { rule } = model
  const hasQuorum = rule.hasConsent(standings, among(agreed), among(ended))
  if (!hasQuorum && !rollCallsOf(model, proposal).some(rule.passesRollCall)) return []
  return (model.ballots[ballot]?.terms ?? [])
    .filter((next) => rule.isQuorum(next, among(agreed)))
    .map((next) => ({ ...proposal, agreed: 0, next, roll: hasQuorum ? 0 : agreed }))
}

/**
 * The facts that a proposer may have collected. A member that has neither answered nor ended may be silent, alive in
 * the table, or only listed by the seeds. With fixed seeds, the proposer has met all members once there is a term.
 */
function rollCallsOf({ scenario }: Model, proposal: Proposal): readonly RollCallFacts[] {
  const { agreed, ended, standings } = proposal
  const hasTerm = standings.some(({ term }) => term !== undefined)
  const places = Array.from({ length: scenario.members }, (_, at) => at)
  const missing = places.filter((at) => !((agreed | ended) & bit(at))).map(nameOf)
  const seats = openTerms(standings).flatMap((term) => term.seats.map(({ name }) => name))
  const others = missing.filter((name) => !seats.includes(name))
  const isComplete = scenario.seeds === 'name'
  const factsOf = (silent: string[], unheard: string[], listed: string[]): RollCallFacts => ({
    allowsSplit: false,
    hasTerm,
    unheard,
    outdated: [],
    absent: [...missing.filter((name) => seats.includes(name)), ...silent].map((name) => ({
      name,
      address: name,
    })),
    seeds: { isComplete, reached: standings.length, silent: listed },
    isSought: false,
    mayLackLeases: false,
  })
  const known = [factsOf(others, [], []), factsOf([], others, [])]
  return isComplete || !hasTerm ? [...known, factsOf([], [], missing)] : known
}

function accepts(model: Model, world: World, ballot: number, before: Proposal, visit: Visit): void {
  const { rule } = model
  const { roll, table } = before
  const next = before.next as Term
  for (const [at, member] of world.members.entries()) {
    if (member === undefined || before.agreed & bit(at)) continue
    // Its promise may have come too late to count.
    const promised = promise(model, world, at, member.promise(next.id)) ?? member
    const pushed = next.seats.some((seat) => placeOf(seat) === at) ? promised.pull(table) : promised
    const after = (rule.inheritsTokens ? pushed.raise(table.token) : pushed).accept(next)
    if (after === undefined) continue
    const agreed = before.agreed | bit(at)
    const consents = roll
      ? (agreed & roll) === roll
      : rule.hasConsent(before.standings, among(agreed), among(before.ended))
    const isChosen = consents && rule.isQuorum(next, among(agreed))
    const members = world.members.with(at, after)
    const proposals = world.proposals.with(ballot, { ...before, agreed, isChosen })
    const accepted = { ...world, members, proposals }
    const how = roll ? ' by a roll call' : ''
    const step = () =>
      `${nameOf(at)} accepts ${termText(next)}${isChosen ? `, which is chosen${how}` : ''}`
    visit(isChosen ? choose(accepted, next, roll) : accepted, step)
  }
}

/** A roll call cannot know a run that has ended together with a quorum. The guarantees name that exception. */
function choose(world: World, next: Term, roll = 0): World {
  const chosen = [...world.chosen, next].sort((one, other) => epochOf(one.id) - epochOf(other.id))
  const runs = world.runs.map((run) =>
    roll && (run.holder === undefined || !(roll & bit(run.holder))) && run.stage !== 'holding'
      ? { ...run, isRemembered: false }
      : run,
  )
  return { ...world, chosen, runs }
}
