// The state of the model: members, proposals and runs. A set of members is a number with one bit for each.

import type { Standing } from '../../src/host/coordination/council/acceptor.ts'
import { idOf, type Seat, type Term } from '../../src/host/coordination/council/term.ts'
import type { Claim } from '../../src/host/coordination/leases/protocol/claims.ts'
import { claimOf, Member, RUNS, termText } from './member.ts'
import type { Rule } from './rules.ts'
import type { Scenario } from './scenarios.ts'

export interface Proposal {
  /** The members that had ended before the first promise. Only these are known to a roll call. */
  readonly ended: number
  /** The members that have agreed in the present phase. */
  readonly agreed: number
  readonly standings: readonly Standing[]
  /** The claims and the token that the proposer has pulled. */
  readonly table: Member
  /** Set from the first accept on. */
  readonly next?: Term
  /** The members of its roll call, all of which must accept. */
  readonly roll?: number
  readonly isChosen?: boolean
}

export interface Run {
  /** `slow`: its grant has taken so long that a renewal must confirm it. `finished`: a quorum has confirmed its end. */
  readonly stage: 'bidding' | 'slow' | 'holding' | 'finishing' | 'finished' | 'over'
  /** Its member; undefined for a caller that takes no other part. */
  readonly holder: number | undefined
  /** The last claim that it has sent, and the votes for that. */
  readonly sent?: Claim | undefined
  readonly votesIn?: Term | undefined
  readonly votes: number
  /** The last claim that a quorum has confirmed, and the term of that quorum. */
  readonly won?: Claim | undefined
  readonly wonIn?: Term | undefined
  /** It has been granted the key, and later grants must respect its token and its end. */
  readonly isRemembered: boolean
}

export interface World {
  /** Undefined after its end. */
  readonly members: readonly (Member | undefined)[]
  readonly proposals: readonly (Proposal | undefined)[]
  readonly runs: readonly Run[]
  /** The terms that have been chosen, in the order of their ids. */
  readonly chosen: readonly Term[]
  readonly now: number
}

/** Receives each world that one step leads to. The text of the step is made only for a counterexample. */
export type Visit = (world: World, step: () => string, fault?: string) => void

const NAMES = 'abcde'
export const MEMBERS_MAX = NAMES.length

export const nameOf = (at: number): string => NAMES.charAt(at)
export const placeOf = ({ name }: Seat): number => NAMES.indexOf(name)
export const bit = (at: number): number => 1 << at
export const among = (set: number) => (seat: Seat) => (set & bit(placeOf(seat))) !== 0

export function setOf<T>(list: readonly T[], has: (one: T) => boolean): number {
  return list.reduce((set, one, at) => (has(one) ? set | bit(at) : set), 0)
}

export const endedIn = ({ members }: World): number => setOf(members, (one) => one === undefined)

/** What all worlds of one search share. It has one object for each term, claim, proposal and run. */
export class Model {
  readonly rule: Rule
  readonly scenario: Scenario
  readonly fresh: Member
  /** For each proposal: its id, and all terms that it may propose. */
  readonly ballots: readonly { readonly id: string; readonly terms: readonly Term[] }[]
  readonly #claims = new Map<string, Claim>()
  readonly #idByPart = new WeakMap<object, number>()
  readonly #idByText = new Map<string, number>()

  constructor(rule: Rule, scenario: Scenario) {
    this.rule = rule
    this.scenario = scenario
    this.fresh = new Member(rule)
    this.ballots = Array.from({ length: scenario.changes }, (_, at) => {
      const id = idOf(at + 1, 'proposer')
      return { id, terms: seatingsOf(scenario.members).map((seats) => termOf(id, seats)) }
    })
  }

  claim(run: number, stage: Claim['stage'], untilMs: number): Claim {
    const text = `${run} ${stage} ${untilMs}`
    if (!this.#claims.has(text)) this.#claims.set(text, claimOf(run, stage, untilMs))
    return this.#claims.get(text) as Claim
  }

  /** Members are interchangeable, so the first term has the first ones as seats. All members know it. */
  *firstWorlds(): Iterable<[World, string]> {
    const { ends, members, runsEnd, starts } = this.scenario
    const places = Array.from({ length: members }, (_, at) => at)
    const warm = places.map((last) => termOf(idOf(0, 'founder'), places.slice(0, last + 1)))
    const terms = starts.flatMap((start) => (start === 'warm' ? warm : [undefined]))
    const holders = ends > 0 && runsEnd.length > 0 ? places : [undefined]
    for (const term of terms)
      for (const holder of holders) {
        // The run with the higher token is the one that a roll call must not forget.
        const runOf = (run: number): Run => ({
          stage: 'bidding',
          holder: run === RUNS.length ? holder : undefined,
          votes: 0,
          isRemembered: false,
        })
        const world = {
          members: places.map(() => (term ? this.fresh.adopt(term) : this.fresh)),
          proposals: this.ballots.map(() => undefined),
          runs: runsEnd.length > 0 ? RUNS.map(runOf) : [],
          chosen: term ? [term] : [],
          now: 0,
        }
        const where = holder === undefined ? '' : `, run ${RUNS.length} on ${nameOf(holder)}`
        yield [world, `${term ? `term ${termText(term)}` : 'no term'}${where}`]
      }
  }

  /** Equal for worlds that have the same future. */
  keyOf({ chosen, members, now, proposals, runs }: World): string {
    const ids = [now, this.#idOf(chosen, () => chosen.map(termText).join())]
    for (const member of members) ids.push(member?.id ?? 0)
    for (const one of proposals) ids.push(one ? this.#idOf(one, proposalText) : 0)
    for (const run of runs) ids.push(this.#idOf(run, runText))
    // Two characters for each id.
    const codes: number[] = []
    for (const id of ids) codes.push(id >> 16, id & 0xffff)
    return String.fromCharCode(...codes)
  }

  #idOf<T extends object>(part: T & { id?: number }, textOf: (part: T) => string): number {
    let id = this.#idByPart.get(part)
    if (id === undefined) {
      const text = textOf(part)
      id = this.#idByText.get(text) ?? this.#idByText.size + 1
      this.#idByText.set(text, id)
      this.#idByPart.set(part, id)
    }
    return id
  }
}

function proposalText({ agreed, ended, isChosen, next, roll, standings, table }: Proposal): string {
  if (isChosen) return 'chosen'
  const reported = standings.flatMap(({ term, attempts }) => [
    termText(term),
    ...attempts.map((attempt) => `?${termText(attempt)}`),
  ])
  return `${ended} ${agreed} ${table.id} ${termText(next)} ${roll} ${[...new Set(reported)].sort()}`
}

function runText({ holder, isRemembered, sent, stage, votes, votesIn, won, wonIn }: Run): string {
  const asked = `${sent?.stage} ${sent?.untilMs} ${termText(votesIn)} ${votes}`
  return `${stage} ${holder} ${isRemembered} ${asked} ${won?.untilMs} ${termText(wonIn)}`
}

function termOf(id: string, places: readonly number[]): Term {
  const seats = places.map(nameOf).map((name) => ({ name, process: name, address: name }))
  return { id, origin: id, seats }
}

/** All sets of members. In an even set, each member comes first once, since that seat breaks a tie. */
function seatingsOf(members: number): readonly (readonly number[])[] {
  const places = Array.from({ length: members }, (_, at) => at)
  return Array.from({ length: bit(members) - 1 }, (_, at) => at + 1).flatMap((set) => {
    const seats = places.filter((at) => set & bit(at))
    const firsts = seats.length % 2 === 0 ? seats : seats.slice(0, 1)
    return firsts.map((first) => [first, ...seats.filter((at) => at !== first)])
  })
}
