// The steps that change the term, after term-change.ts and review.ts: promises, accepts, and ends of members.
//
// A step delivers one message. A message that is lost, a silent member and a proposer that stops are steps that are
// never taken. Proposers have more freedom than in production: they begin at any time, with any seats.
// The news of a term matters only to the next promise or vote of a member, so it is part of that step.
// An ended member acts like a silent one until a proposer counts it as ended. So it ends just before a first promise.
// Left out are messages that only add obstacles: the early copy of claims, and accepts after a term has been chosen.

import { openTerms } from '../../src/host/coordination/council/acceptor.ts'
import type { RollCallFacts } from '../../src/host/coordination/council/roll-call-rule.ts'
import { epochOf, type Term } from '../../src/host/coordination/council/term.ts'
import { type Member, termText } from './member.ts'
import { endRun } from './run-steps.ts'
import { winnerAmong } from './tie-steps.ts'
import {
  among,
  bit,
  endedIn,
  type Model,
  nameOf,
  type Proposal,
  placeOf,
  type Store,
  type Unique,
  type Visit,
  type World,
} from './world.ts'

/** What follows from a proposal is the same in all worlds with one store, so it is computed once. */
const readyByProposal = new WeakMap<Proposal, (readonly Proposal[])[]>()
const acceptedByProposal = new WeakMap<Proposal, Unique<Proposal>[]>()
const newList = () => []

export function termSteps(model: Model, world: World, visit: Visit): void {
  for (const [ballot, proposal] of world.proposals.entries()) {
    if (proposal === undefined) begin(model, world, ballot, visit)
    else if (proposal.next === undefined) promises(model, world, ballot, visit)
    if (proposal === undefined || proposal.isChosen) continue
    const known = readyByProposal.getOrInsertComputed(proposal, newList)
    const ready = known[world.store.id] ?? readyToAccept(model, proposal, world.store)
    known[world.store.id] = ready
    for (const one of ready) accepts(model, world, one, visit)
  }
}

/** The first promises of a proposal, after the end of any members from this place on. */
function begin(model: Model, world: World, ballot: number, visit: Visit, from = 0): void {
  promises(model, world, ballot, visit)
  if (world.members.filter((one) => one === undefined).length === model.scenario.ends) return
  for (const [at, member] of world.members.entries()) {
    if (at < from || member === undefined) continue
    const afterEnd: Visit = (next, step) => visit(next, () => `${nameOf(at)} ends; ${step()}`)
    begin(model, endMember(model, world, at), ballot, afterEnd, at + 1)
  }
}

/** All members learn at once that its runs are over, which frees their key as early as possible. */
function endMember(model: Model, world: World, at: number): World {
  const ended = { ...world, members: world.members.with(at, undefined) }
  const run = world.runs.findIndex(({ holder, stage }) => holder === at && stage !== 'finished')
  return run < 0 ? ended : endRun(model, ended, run, 'exited')
}

function promises(model: Model, world: World, ballot: number, visit: Visit): void {
  const id = model.ballots[ballot] as string
  const before = world.proposals[ballot]
  for (const [at, member] of world.members.entries())
    for (const informed of member?.informedOf(world.chosen) ?? []) {
      const after = promise(model, world, at, informed.promise(id))
      if (after === undefined) continue
      const proposal = model.proposal({
        ballot,
        ended: before?.ended ?? endedIn(world),
        agreed: (before?.agreed ?? 0) | bit(at),
        standings: [...(before?.standings ?? []), after],
        table: (before?.table ?? model.fresh).pull(after),
      })
      const members = world.members.with(at, after)
      const proposals = world.proposals.with(ballot, proposal)
      const step = () => `${nameOf(at)} in ${termText(after.term)} promises ${epochOf(id)}`
      visit({ ...world, members, proposals }, step)
    }
}

/** A member that has promised adds the claims of its open runs to its table. */
function promise({ rule }: Model, { runs }: World, at: number, member: Member | undefined) {
  const own = runs.find(({ holder }) => holder === at)?.sent
  return own && rule.keepsOwnRuns ? member?.keepOwn(own) : member
}

/** The proposal in its accept phase. Before the first accept, one for each term that its promises allow. */
function readyToAccept(model: Model, proposal: Proposal, store: Store): readonly Proposal[] {
  if (proposal.next !== undefined) return [proposal]
  const { agreed } = proposal
  const { rule } = model
  const hasQuorum = hasConsent(model, proposal, store)
  if (!hasQuorum && !rollCallsOf(model, proposal).some(rule.passesRollCall)) return []
  return model
    .termsOf(proposal, !hasQuorum)
    .filter((next) => rule.isQuorum(next, among(agreed)))
    .map((next) => ({ ...proposal, agreed: 0, next, roll: hasQuorum ? 0 : agreed }))
}

function hasConsent({ rule }: Model, { agreed, ended, standings }: Proposal, store: Store) {
  return rule.hasConsent(standings, among(agreed), among(ended), winnerAmong(store, agreed))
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

function accepts(model: Model, world: World, before: Proposal, visit: Visit): void {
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
    const proposal = acceptedBy(model, before, at, world.store)
    const { isChosen } = proposal
    const members = world.members.with(at, after)
    const accepted = { ...world, members, proposals: world.proposals.with(before.ballot, proposal) }
    const how = roll ? ' by a roll call' : ''
    const step = () =>
      `${nameOf(at)} accepts ${termText(next)}${isChosen ? `, which is chosen${how}` : ''}`
    visit(isChosen ? choose(model, accepted, next, roll) : accepted, step)
  }
}

function acceptedBy(model: Model, before: Proposal, at: number, store: Unique<Store>) {
  const known = acceptedByProposal.getOrInsertComputed(before, newList)
  const place = store.id * model.scenario.members + at
  if (known[place] !== undefined) return known[place]
  const { next, roll } = before
  const agreed = before.agreed | bit(at)
  const consents = roll ? (agreed & roll) === roll : hasConsent(model, { ...before, agreed }, store)
  const isChosen = consents && model.rule.isQuorum(next as Term, among(agreed))
  known[place] = model.proposal({ ...before, agreed, isChosen })
  return known[place]
}

/**
 * A run whose member is missing from a roll call has ended. If it has done so together with a quorum, its token and its
 * finished key may be lost. The guarantees name that exception.
 */
function choose(model: Model, before: World, next: Term, roll = 0): World {
  const chosen = [...before.chosen, next].sort((one, other) => epochOf(one.id) - epochOf(other.id))
  let world = { ...before, chosen } as World
  for (const [at, run] of before.runs.entries()) {
    const hasAnswered = run.holder !== undefined && roll & bit(run.holder)
    if (!roll || hasAnswered || (run.stage === 'bidding' && run.sent === undefined)) continue
    const runs = world.runs.with(at, model.run({ ...run, isRemembered: false }))
    world = endRun(model, { ...world, runs }, at, 'exited')
  }
  return world
}
