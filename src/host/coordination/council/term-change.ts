// Proposes one term, and carries the claims over to its seats. acceptor.ts has the rule of consent.
//
//   1. copy      claims move to the new seats while the old ones still vote, so a large table delays no call
//   2. promise   the members stop voting, and this node pulls the claims that have changed meanwhile
//   3. accept    it pushes those to the new seats, and all record the attempt
//
// Invariant: a quorum of the new seats has each claim that a quorum of the old ones had voted for. Such a grant and the
// promises share a seat, which gave its vote before its promise.

import { invariant } from '../../base/invariant.ts'
import { tieFor } from './acceptor.ts'
import { type Answers, type Envoy, gather, isIn, type Records } from './envoy.ts'
import type { Answer, Question } from './messages.ts'
import { epochOf, idOf, isQuorum, type Seat, type Term, type Win, withWireForm } from './term.ts'
import type { Tokens } from './tokens.ts'

export interface Proposal {
  readonly seats: readonly Seat[]
  /** The answers of the members whose claims and consent count, and of the new seats. */
  readonly polled: Answers
  /** Undefined for a roll call, which begins a new line of terms. */
  readonly origin: string | undefined
  /** The store breaks a tie of the new term. */
  readonly hasWitness: boolean
  readonly won?: Win | undefined
  /** Whether the members that have agreed may end all terms that the standings show as open. */
  readonly consents: (standings: Answers, agreed: Answers) => boolean
}

export interface ProposerParts {
  readonly envoy: Envoy
  readonly records: Records
  readonly tokens: Tokens
  readonly processId: string
}

type Task = (name: string, polled: Answer) => Promise<Answer | undefined>

/** Resolves with the term if it has been chosen. The caller then spreads it. */
export async function changeTerm(
  parts: ProposerParts,
  proposal: Proposal,
): Promise<Term | undefined> {
  const { envoy, tokens } = parts
  const { polled, consents, seats, won } = proposal
  const id = idOf(epochAfter(polled), parts.processId)
  const origin = proposal.origin ?? id
  const tie = proposal.hasWitness ? tieFor({ id, origin, seats }, polled.values()) : undefined
  const next = withWireForm({ id, origin, seats, tie, won })
  invariant(tie === undefined || seats.length % 2 === 0, 'only an even term has a witness')
  /** Undefined unless enough members have completed the task. Without `standings`, their own answers name the terms. */
  const phase = async (task: Task, standings?: Answers) => {
    const isEnough = (done: Answers) =>
      consents(standings ?? done, done) && isQuorum(next, isIn(done))
    const answers = await gather(
      polled.keys(),
      (name) => task(name, polled.get(name) as Answer),
      isEnough,
    )
    return isEnough(answers) ? answers : undefined
  }
  const pull: Task = async (name, answer) => ((await envoy.pull(name, answer)) ? answer : undefined)
  /** For each new seat, the version of the claims of this node that it has confirmed. */
  const copied = new Map<string, number>()
  const push: Task = async (name, answer) => {
    if (!seats.some((seat) => seat.name === name)) return answer
    const { version } = parts.records
    if (!(await envoy.push(name, answer.process))) return undefined
    copied.set(name, Math.max(version, copied.get(name) ?? 0))
    return answer
  }
  const agreed = async (name: string, question: Question) => {
    const answer = await envoy.ask(name, question)
    return answer?.agrees ? answer : undefined
  }

  if (!(await phase(pull, polled)) || !(await phase(push, polled))) return undefined
  const promises = await phase(async (name) => {
    const answer = await agreed(name, { op: 'promise', id })
    return answer && pull(name, answer)
  })
  if (promises === undefined) return undefined
  const { version } = parts.records
  const question = { op: 'accept', next, token: tokens.highest } as const
  const accept: Task = async (name, answer) => (await push(name, answer)) && agreed(name, question)
  const accepts = await phase(accept, promises)
  if (accepts === undefined) return undefined
  invariant(consents(promises, accepts), 'a term is chosen only with the consent of each open term')
  invariant(
    isQuorum(next, (seat) => isIn(accepts)(seat) && (copied.get(seat.name) ?? -1) >= version),
    'a quorum of the new seats has all claims that the promises have brought',
  )
  return next
}

/** The first term of a lone process has the lowest epoch, so it yields to any council that it meets. */
function epochAfter(polled: Answers): number {
  const ids = [...polled.values()].flatMap(({ promised, term }) => [promised, term?.id ?? ''])
  const latest = ids.sort().at(-1) ?? ''
  return latest === '' && polled.size === 1 ? 0 : epochOf(latest) + 1
}
