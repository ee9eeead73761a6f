// Searches a world for two holders: a run that has taken or renewed the key, and a later one that takes it without
// meeting any copy. Each may reach any subset of the members, which covers all late members and broken paths.

import { NEAREST } from '../../src/host/coordination/leases/protocol/rule.ts'
import type { Rule } from './rules.ts'
import {
  type Change,
  knowledgeIn,
  membersOf,
  only,
  shared,
  subsetsOf,
  talliesOf,
  textOf,
  type World,
} from './world.ts'

interface Win {
  readonly voters: string
  /** The members that the caller knows. */
  readonly known: string
}

/** A holder that renews in contact counts on that no path has been broken for long enough to break a tie. */
const ROUNDS = {
  takes: { goal: 'takes', isInContact: false },
  renews: { goal: 'renews', isInContact: false },
  'takes in contact': { goal: 'takes', isInContact: true },
  'renews in contact': { goal: 'renews', isInContact: true },
} as const
type Round = keyof typeof ROUNDS

const MEETINGS: readonly (readonly [first: Round, second: Round])[] = [
  ['takes', 'takes'],
  ['renews', 'takes'],
  ['renews in contact', 'takes in contact'],
]
/** Contact matters only to a panel of two, which these worlds have beside panels of each other size. */
const CONTACT_MEMBERS_MAX = 5

export class Safety {
  rounds = 0
  readonly #rule: Rule
  readonly #winsByWorld = new Map<string, readonly Win[]>()

  constructor(rule: Rule) {
    this.#rule = rule
  }

  /** The first run wins after `won` changes, and the second after all. Some members have settled after `moved` changes. */
  counterexampleIn(world: World): string | undefined {
    const { changes } = world
    for (let won = 0; won <= changes.length; won++)
      for (let moved = 0; moved <= changes.length; moved++) {
        const before = { ...world, changes: changes.slice(0, won) }
        for (const [goal, rivalGoal] of MEETINGS) {
          if (ROUNDS[goal].isInContact && world.ranked.length > CONTACT_MEMBERS_MAX) continue
          const later = this.#winsAround(world, moved, rivalGoal)
          for (const first of this.#winsAround(before, moved <= won ? moved : 0, goal)) {
            const copies = copiesOf(world, first.voters, won, moved)
            const hasCrashed = changes
              .slice(won)
              .some(({ name, kind }) => kind !== 'leaves' && first.voters.includes(name))
            // The promise excuses groups that have not met, and a crash of every copy that the others know of.
            const isExcused = (win: Win) =>
              copies === '' ||
              ((hasCrashed || isAllNew(world, win)) && shared(copies, win.known) === '') ||
              (isAllNew(before, first) && first.voters === first.known)
            const second = later.find((win) => shared(copies, win.voters) === '' && !isExcused(win))
            if (second !== undefined)
              return `${textOf(world)}: a run ${goal} with ${first.voters} after ${won} changes, keys move after ${moved}, and another takes with ${second.voters}`
          }
        }
      }
    return undefined
  }

  #winsAround(world: World, moved: number, goal: Round): readonly Win[] {
    const settled = membersOf(world, world.changes.slice(0, moved))
    const afterMove = { ...world, settled, changes: world.changes.slice(moved) }
    return [...this.#wins(world, moved, goal), ...(moved > 0 ? this.#wins(afterMove, 0, goal) : [])]
  }

  /** The smallest sets of voters that reach the goal. */
  #wins(world: World, common: number, round: Round): readonly Win[] {
    const { goal, isInContact } = ROUNDS[round]
    const id = `${round} ${common} ${textOf(world)}`
    const kept = this.#winsByWorld.get(id)
    if (kept !== undefined) return kept
    const wins: Win[] = []
    const living = membersOf(world, world.changes)
    const isWithin = (set: Iterable<string>, other: string) =>
      [...set].every((name) => other.includes(name))
    for (const knowledge of [...knowledgeIn(world, common)].reverse()) {
      const tallyOf = talliesOf(world, knowledge)
      const known = shared(living, membersOf(world, knowledge.ofCaller))
      for (const names of subsetsOf(known)) {
        const voters = names.join('')
        if (wins.some((win) => isWithin(win.voters, voters) && isWithin(known, win.known))) continue
        this.rounds++
        if (this.#rule[goal](tallyOf(names, !isInContact, isInContact)))
          wins.push({ voters, known })
      }
    }
    this.#winsByWorld.set(id, wins)
    return wins
  }
}

function isAllNew({ changes }: World, { known }: Win): boolean {
  return [...known].every((name) => changes.some((change) => change.name === name))
}

/** The members that have the first run's claim at the end. A hand-over, also that of a leave, reaches the nearest three. */
function copiesOf(world: World, voters: string, won: number, moved: number): string {
  let copies = voters
  for (let at = won; at < world.changes.length; at++) {
    const { name, kind } = world.changes[at] as Change
    const isHandedOver = kind === 'leaves' && copies.includes(name)
    copies = only(copies, (one) => one !== name)
    if (isHandedOver || (at + 1 === moved && copies !== ''))
      copies += membersOf(world, world.changes.slice(0, at + 1)).slice(0, NEAREST)
  }
  return copies
}
