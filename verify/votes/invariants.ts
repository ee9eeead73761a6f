// What must hold in each world of the model, and at each grant. A function returns the text of a fault, or undefined.

import type { Term } from '../../src/host/coordination/council/term.ts'
import type { Claim } from '../../src/host/coordination/leases/protocol/claims.ts'
import { type Member, termText } from './member.ts'
import { among, type Model, setOf, type World } from './world.ts'

export function faultOfWorld(model: Model, world: World): string | undefined {
  return twoTerms(model, world) ?? missingClaim(model, world)
}

/** Once a term is chosen, the seats that vote in an earlier one, or would on hearing of it, are no quorum. */
function twoTerms({ rule }: Model, { chosen, members }: World): string | undefined {
  const mayGrant = (term: Term) => {
    const mayVote = (member: Member | undefined) =>
      (member?.term === term ? member : member?.adopt(term))?.isVoting === true
    return rule.isQuorum(term, among(setOf(members, mayVote)))
  }
  const earlier = chosen.slice(0, -1).find(mayGrant)
  return earlier && `two terms can grant: ${termText(earlier)} and ${termText(chosen.at(-1))}`
}

/** Each quorum of its own or a later term has a seat with the claim of a holder, or with a finished key. */
function missingClaim({ rule }: Model, { chosen, members, runs }: World): string | undefined {
  for (const { isRemembered, stage, won, wonIn } of runs) {
    if (!isRemembered || (stage !== 'holding' && stage !== 'finished')) continue
    const { run, untilMs } = won as Claim
    const covers = (claim: Claim) => claim.run === run && claim.untilMs >= untilMs
    const lacking = among(setOf(members, (one) => one !== undefined && !one.claims.some(covers)))
    const term = chosen.find((one) => one.id >= (wonIn as Term).id && rule.isQuorum(one, lacking))
    const what = stage === 'holding' ? 'claim' : 'finished key'
    if (term) return `a quorum of ${termText(term)} lacks the ${what} of run ${run}`
  }
  return undefined
}

/** Judges the grant to the run at this place. A later place has a higher token. */
export function faultOfGrant({ runs }: World, at: number): string | undefined {
  for (const [place, { isRemembered, stage }] of runs.entries()) {
    if (place === at) continue
    if (stage === 'holding') return 'two runs hold the key'
    if (isRemembered && stage === 'finished') return 'a finished job runs again'
    if (isRemembered && place > at) return `the token falls from ${place + 1} to ${at + 1}`
  }
  return undefined
}
