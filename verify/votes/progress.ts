// The further duties of the rule: it goes on where that is safe, is no bolder than 0.5.0 beside its voters, and ends a
// change only after the hand-over. Each check yields its violations.

import {
  maySettle,
  NEAREST,
  nextVoters,
  type Progress,
  takes,
} from '../../src/host/coordination/leases/protocol/rule.ts'
import { PRODUCTION, takesBefore, withViews } from './rules.ts'
import { knowledgeIn, membersOf, subsetsOf, talliesOf, textOf, type World } from './world.ts'

/** Asks as a round does. Returns the number of members asked, and whether the run has won. */
function play(world: World, silent: readonly string[], isCutOff: boolean, isCallerNew = false) {
  const { changes } = world
  const tallyOf = talliesOf(world, {
    ofCaller: changes,
    ofVoters: changes,
    isCallerNew,
    haveMet: true,
  })
  const asked = [...membersOf(world, changes).slice(0, NEAREST)]
  for (;;) {
    const tally = tallyOf(
      asked.filter((name) => !silent.includes(name)),
      isCutOff,
    )
    const further = nextVoters(takes, tally, (name) => asked.includes(name)) ?? []
    const wins = PRODUCTION.takes(tally) && PRODUCTION.renews(tally)
    if (wins || further.length === 0) return { wins, asked: asked.length }
    asked.push(...further)
  }
}

function renewsInContact(world: World, agreed: readonly string[]): boolean {
  const knowledge = { ofCaller: [], ofVoters: [], isCallerNew: false, haveMet: true }
  return PRODUCTION.renews(talliesOf(world, knowledge)(agreed, false, true))
}

export function* standstillsIn(world: World): Generator<string> {
  const { changes, settled } = world
  const members = [...membersOf(world, changes)]
  const isCalm = changes.length === 0
  const isOrderly =
    changes.every(({ kind }) => kind === 'joins') ||
    (changes.length === 1 && changes[0]?.kind === 'leaves')
  const size = Math.min(settled.length, members.length)
  const tolerated = isCalm && size >= 5 ? 2 : isOrderly && size >= NEAREST ? 1 : 0
  for (const silent of subsetsOf(members)) {
    const others = members.filter((name) => !silent.includes(name))
    if (
      silent.length <= tolerated &&
      [false, true].some((isNew) => !play(world, silent, false, isNew).wins)
    )
      yield `${textOf(world)}: no run wins without [${silent}]`
    if (!isCalm) continue
    if (size === 2 && others.length === 1 && !renewsInContact(world, others))
      yield `${textOf(world)}: [${others}] cannot renew while its partner is late`
    if (play(world, silent, true).wins === play(world, others, true).wins)
      yield `${textOf(world)}: not exactly one of [${silent}] and [${others}] goes on`
    if (silent.length * others.length === 0 && play(world, silent, false).asked > NEAREST)
      yield `${textOf(world)}: the round widens with [${silent}] silent`
  }
}

/** With any members on 0.5.0, a run wins only where a run of 0.5.0 would have. Ties are left out, since 0.5.0 wins all of them. */
export function* risksBesideEarlier(world: World): Generator<string> {
  for (const knowledge of knowledgeIn(world)) {
    const tallyOf = talliesOf(world, knowledge)
    const members = membersOf(world, knowledge.ofCaller)
    for (const agreed of subsetsOf(members)) {
      const tally = { ...tallyOf(agreed, false), silent: new Set(members) }
      if (takesBefore(tally)) continue
      for (const earlier of subsetsOf(agreed)) {
        const mixed = withViews(tally, (view, name) =>
          earlier.includes(name) ? { isNew: false, panels: undefined } : view,
        )
        if (PRODUCTION.takes(mixed))
          yield `${textOf(world)}: a run takes with [${agreed}], of which [${earlier}] run 0.5.0`
      }
    }
  }
}

/** The model assumes that a member settles only after all have placed their keys among the present processes. */
export function* earlySettlements(): Generator<string> {
  const views = [
    { a: '1', b: '1', c: '2' },
    { a: '1', b: '1', c: '1' },
    { a: '1', b: '1' },
    { a: '1', b: '1', d: '1' },
    { a: '', b: '1', c: '2' },
  ]
  const reports = views.flatMap((view, at) =>
    (['moving', 'placed', 'settled'] as const).map((stage) => ({
      stage,
      processByName: new Map(Object.entries(view)) as Progress['processByName'],
      proves: at === 0 ? stage : 'nothing',
    })),
  )
  for (const own of reports.slice(0, 2))
    for (const b of [undefined, ...reports])
      for (const c of [undefined, ...reports]) {
        const proofs = [b?.proves, c?.proves]
        const isOver =
          own.stage === 'placed' &&
          (proofs.includes('settled') || proofs.every((one) => one === 'placed'))
        if (maySettle('a', own, (name) => (name === 'b' ? b : c)) !== isOver)
          yield `a member that is ${own.stage} misjudges the reports ${proofs}`
      }
}
