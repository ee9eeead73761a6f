// The state of the model: members, proposals, runs and the store. A set of members is a number with one bit for each.

import type { RankedRow } from '../../src/host/api/store-api.ts'
import { openTerms, type Standing, tieFor } from '../../src/host/coordination/council/acceptor.ts'
import { idOf, type Seat, type Term } from '../../src/host/coordination/council/term.ts'
import type { Claim } from '../../src/host/coordination/leases/protocol/claims.ts'
import { claimOf, describe, Member, termText } from './member.ts'
import type { Rule } from './rules.ts'
import type { Scenario } from './scenarios.ts'

export interface Proposal {
  readonly ballot: number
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
  /** `finished`: a quorum has confirmed its end. */
  readonly stage: 'bidding' | 'holding' | 'finishing' | 'finished' | 'over'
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

export interface Store {
  /** By the origin of their terms. */
  readonly rows: Readonly<Record<string, RankedRow>>
  /** Each winner that it has named for a tie. */
  readonly wins: readonly string[]
}

/** The one object for all parts that are equal. */
export type Unique<T> = T & { readonly id: number }

export interface World {
  /** Undefined after its end. */
  readonly members: readonly (Member | undefined)[]
  readonly proposals: readonly (Unique<Proposal> | undefined)[]
  readonly runs: readonly Unique<Run>[]
  readonly store: Unique<Store>
  /** The terms that have been chosen, in the order of their ids. */
  readonly chosen: readonly Term[]
  readonly now: number
}

/** Receives each world that one step leads to. The text of the step is made only for a counterexample. */
export type Visit = (world: World, step: () => string, fault?: string) => void

const NAMES = 'abcdefghijklmnopqrstuvwxyz'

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
  /** The id of each proposal. */
  readonly ballots: readonly string[]
  readonly #terms = new Map<string, Term>()
  readonly #stores = new Map<string, Unique<Store>>()
  readonly #claims = new Map<string, Claim>()
  readonly #proposals = new Map<string, Unique<Proposal>>()
  readonly #runs = new Map<string, Unique<Run>>()

  constructor(rule: Rule, scenario: Scenario) {
    this.rule = rule
    this.scenario = scenario
    this.fresh = new Member(rule)
    this.ballots = Array.from({ length: scenario.changes }, (_, at) => idOf(at + 1, 'proposer'))
  }

  /** All terms that a proposal may propose. Their origin matters only beside a store. */
  termsOf({ ballot, standings }: Proposal, isRollCall: boolean): readonly Term[] {
    const { hasStore, members, sizes } = this.scenario
    const id = this.ballots[ballot] as string
    const origin = hasStore && !isRollCall ? (openTerms(standings)[0] as Term).origin : id
    const seatings = seatingsOf(members).filter(({ length }) => sizes?.includes(length) ?? true)
    const terms = seatings.flatMap((places) => {
      const term = { ...termOf(id, places), origin }
      const isSorted = places.every((place, at) => place >= (places[at - 1] ?? 0))
      if (!hasStore || places.length % 2 === 1 || !isSorted) return [term]
      return [term, { ...termOf(id, places), origin, tie: tieFor(term, standings) }]
    })
    return terms.map((term) => this.#terms.getOrInsert(describe(term), term))
  }

  store(store: Store): Unique<Store> {
    return unique(this.#stores, JSON.stringify(store), store)
  }

  claim(run: number, stage: Claim['stage'], untilMs: number): Claim {
    const text = `${run} ${stage} ${untilMs}`
    if (!this.#claims.has(text))
      this.#claims.set(text, claimOf(run, this.scenario.tokens[run - 1] ?? 0, stage, untilMs))
    return this.#claims.get(text) as Claim
  }

  proposal(proposal: Proposal): Unique<Proposal> {
    return unique(this.#proposals, proposalText(proposal), proposal)
  }

  run(run: Run): Unique<Run> {
    return unique(this.#runs, runText(run), run)
  }

  /** Members are interchangeable, so the first term has the first ones as seats. All members know it. */
  *firstWorlds(): Iterable<[World, string]> {
    const { ends, hasStore, members, starts, tokens } = this.scenario
    const places = Array.from({ length: members }, (_, at) => at)
    const terms = starts.map((seats) => {
      const tie = hasStore && seats % 2 === 0 ? 0 : undefined
      return seats === 0
        ? undefined
        : { ...termOf(idOf(0, 'founder'), places.slice(0, seats)), tie }
    })
    const holders = ends > 0 && tokens.length > 0 ? places : [undefined]
    for (const term of terms)
      for (const holder of holders) {
        const runOf = (run: number) =>
          this.run({
            stage: 'bidding',
            holder: run === tokens.length ? holder : undefined,
            votes: 0,
            isRemembered: false,
          })
        const world = {
          members: places.map(() => (term ? this.fresh.adopt(term) : this.fresh)),
          proposals: this.ballots.map(() => undefined),
          runs: tokens.map((_, at) => runOf(at + 1)),
          store: this.store({ rows: {}, wins: [] }),
          chosen: term ? [term] : [],
          now: 0,
        }
        const where = holder === undefined ? '' : `, run ${tokens.length} on ${nameOf(holder)}`
        yield [world, `start in ${termText(term)}${where}`]
      }
  }
}

/** Equal for worlds that began alike and have the same future. It has two characters for each part. */
export function keyOf({ members, now, proposals, runs, store }: World): string {
  const codes = [now, store.id]
  for (const parts of [members, proposals, runs])
    for (const part of parts) codes.push((part?.id ?? 0) >> 16, (part?.id ?? 0) & 0xffff)
  return String.fromCharCode(...codes)
}

function unique<T>(partByText: Map<string, Unique<T>>, text: string, part: T): Unique<T> {
  const known = partByText.get(text) ?? { ...part, id: partByText.size + 1 }
  partByText.set(text, known)
  return known
}

function proposalText(proposal: Proposal): string {
  const { agreed, ballot, ended, isChosen, next, roll, standings, table } = proposal
  if (isChosen) return termText(next)
  const reported = standings.flatMap(({ term, attempts }) => [
    termText(term),
    ...attempts.map((attempt) => `?${termText(attempt)}`),
  ])
  const phase = `${termText(next)} ${roll} ${agreed}`
  return `${ballot} ${phase} ${ended} ${table.id} ${[...new Set(reported)].sort()}`
}

function runText({ holder, isRemembered, sent, stage, votes, votesIn, won, wonIn }: Run): string {
  const asked = `${sent?.run} ${sent?.stage} ${sent?.untilMs} ${termText(votesIn)} ${votes}`
  return `${stage} ${holder} ${isRemembered} ${asked} ${won?.untilMs} ${termText(wonIn)}`
}

function termOf(id: string, places: readonly number[]): Term {
  const seats = places.map(nameOf).map((name) => ({ name, process: name, address: name }))
  return { id, origin: id, seats, tie: undefined }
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
