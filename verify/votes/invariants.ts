// What must hold in each world of the model, and at each grant. A function returns the text of a fault, or undefined.

import type { Term } from '../../src/host/coordination/council/term.ts'
import { type Claim, isFinished } from '../../src/host/coordination/leases/protocol/claims.ts'
import { type Member, termText } from './member.ts'
import { among, type Model, setOf, type World } from './world.ts'

export function faultOfWorld(model: Model, world: World): string | undefined {
  return twoTerms(model, world) ?? missingClaim(model, world)
}

/** Whether the seats that vote in a term, or would on hearing of it, are a quorum. */
function mayGrant({ rule }: Model, { members }: World, term: Term): boolean {
  const mayVote = (member: Member | undefined) =>
    (member?.term === term ? member : member?.adopt(term))?.isVoting === true
  return rule.isQuorum(term, among(setOf(members, mayVote)))
}

function twoTerms(model: Model, world: World): string | undefined {
  if (world.chosen.length < 2) return undefined
  const terms = world.chosen.filter((term) => mayGrant(model, world, term))
  return terms.length > 1 ? `two terms can grant: ${terms.map(termText).join(' and ')}` : undefined
}

/** Each quorum of its own term, of a later one, and of any that can grant has the claim of a holder or a finished key. */
function missingClaim(model: Model, world: World): string | undefined {
  for (const { isRemembered, stage, won, wonIn } of world.runs) {
    if (!isRemembered || (stage !== 'holding' && stage !== 'finished')) continue
    const { run, untilMs } = won as Claim
    // The finished key of another run may replace a claim, and keeps the key taken as well.
    const isKept = (claim: Claim) => isFinished(claim) || (stage === 'holding' && claim.run === run)
    const covers = (claim: Claim) => isKept(claim) && claim.untilMs >= untilMs
    const lacks = (one: Member | undefined) => one !== undefined && !one.claims.some(covers)
    const term = world.chosen.find(
      (one) =>
        model.rule.isQuorum(one, among(setOf(world.members, lacks))) &&
        (one.id >= (wonIn as Term).id || mayGrant(model, world, one)),
    )
    const what = stage === 'holding' ? 'claim' : 'finished key'
    if (term) return `a quorum of ${termText(term)} lacks the ${what} of run ${run}`
  }
  return undefined
}

/** Judges the grant to the run at this place. */
export function faultOfGrant({ scenario }: Model, { runs }: World, at: number): string | undefined {
  const token = scenario.tokens[at] as number
  for (const [place, { isRemembered, stage }] of runs.entries()) {
    const earlier = scenario.tokens[place] as number
    if (stage === 'holding') return 'two runs hold the key'
    if (isRemembered && stage === 'finished') return 'a finished job runs again'
    if (isRemembered && earlier >= token) return `the token ${token} follows the token ${earlier}`
  }
  return undefined
}
