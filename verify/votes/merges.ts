// The rule assumes that a voter keeps its claims. This plays the production table (src/host/coordination/leases/protocol/claims.ts) through
// all orders of the messages of several runs, beside a ledger that follows each run by itself.
//
// After each order, the voter must have exactly the runs that may use the key by the ledger, and refuse all others.
// A voter that receives the key from it must have the same runs.

import { readRow, writeRow } from '../../src/host/coordination/leases/protocol/claim-messages.ts'
import { type Claim, Claims } from '../../src/host/coordination/leases/protocol/claims.ts'

const KEY = 'key'
/** In ticks. A late copy has one tick left. */
const LEASE = 2

type Kind = 'lock' | 'job' | 'quorum' | 'claim'

interface Message {
  readonly by: 'acquire' | 'merge'
  readonly stage: Claim['stage']
  readonly isTentative?: true
  readonly ticks: number
}

const MESSAGES = {
  vote: { by: 'acquire', stage: 'asked', ticks: LEASE },
  confirmation: { by: 'acquire', stage: 'running', isTentative: true, ticks: LEASE },
  renewal: { by: 'merge', stage: 'running', ticks: LEASE },
  end: { by: 'merge', stage: 'done', ticks: LEASE },
  'late confirmation': { by: 'merge', stage: 'running', isTentative: true, ticks: 1 },
  'late renewal': { by: 'merge', stage: 'running', ticks: 1 },
  'late end': { by: 'merge', stage: 'done', ticks: 1 },
} satisfies Record<string, Message>

type Action = keyof typeof MESSAGES | 'withdrawal' | 'release' | 'failure'
type Step = { readonly run: string; readonly kind: Kind; readonly action: Action } | 'tick'

const COMMON = ['vote', 'confirmation', 'late confirmation', 'withdrawal', 'failure'] as const
const OF_LEASE = [...COMMON, 'renewal', 'late renewal', 'release'] as const
const ACTIONS: Readonly<Record<Kind, readonly Action[]>> = {
  lock: OF_LEASE,
  job: [...OF_LEASE, 'end', 'late end'],
  quorum: [...OF_LEASE, 'end', 'late end'],
  claim: [...COMMON, 'end', 'late end'],
}
const KINDS = Object.keys(ACTIONS) as readonly Kind[]

/** The kinds of runs that meet at one key, the earliest run first. */
export const CASTS: readonly (readonly Kind[])[] = [
  ...KINDS.flatMap((one) => KINDS.map((other) => [one, other])),
  ['lock', 'lock', 'lock'],
]

interface Entry {
  leaseUntil: number
  finishedUntil: number
  isOver: boolean
}

/** One voter and its ledger. */
class Play {
  readonly #failed = new Set<string>()
  readonly #parts = { fateOf: (name: string) => (this.#failed.has(name) ? 'silent' : 'alive') }
  readonly #entryByRun = new Map<string, Entry>()
  readonly #claims: Claims
  #now = 0
  fault: string | undefined

  constructor(Table: typeof Claims, steps: readonly Step[]) {
    this.#claims = new Table(this.#parts)
    for (const step of steps) this.#take(step)
  }

  /** Equal for two orders after which the voter and the ledger are the same. */
  get state(): string {
    const left = (until: number) => Math.max(0, until - this.#now)
    const claims = this.#claims
      .filter(({ untilMs }) => untilMs > this.#now, this.#now)
      .map(({ run, stage, isTentative, untilMs }) => [run, stage, isTentative, left(untilMs)])
    const entries = [...this.#entryByRun]
      .filter(([run, { isOver }]) => isOver || this.#inUse.includes(run))
      .map(([run, one]) => [
        ...[run, left(one.leaseUntil), left(one.finishedUntil), one.isOver],
        this.#claims.isReleased(run, this.#now),
      ])
    return `${claims} ${entries.sort()} ${[...this.#failed].sort()}`
  }

  check(): void {
    this.#compare(this.#claims, 'the voter')
    const next = new Claims(this.#parts)
    for (const key of this.#claims.keys(this.#now)) {
      const first = this.#claims.get(key, this.#now)
      const row = first && writeRow(first, this.#claims.all(key, this.#now), this.#now)
      for (const claim of row ? readRow(row, this.#now) : []) next.merge(claim, this.#now)
    }
    this.#compare(next, 'the next voter')
  }

  get #inUse(): readonly string[] {
    return [...this.#entryByRun]
      .filter(([, one]) => Math.max(one.leaseUntil, one.finishedUntil) > this.#now)
      .map(([run]) => run)
      .sort()
  }

  #compare(claims: Claims, who: string): void {
    const runs = claims
      .keys(this.#now)
      .flatMap((key) => claims.all(key, this.#now))
      .flatMap(({ run, stage }) => (stage === 'asked' ? [] : run))
    const inUse = this.#inUse
    if (`${runs.sort()}` !== `${inUse}`) this.fault ??= `${who} has [${runs}], not [${inUse}]`
    if (inUse.length > 0 && !inUse.includes(claims.get(KEY, this.#now)?.run ?? ''))
      this.fault ??= `${who} names none of [${inUse}]`
  }

  #take(step: Step): void {
    if (step === 'tick') return void this.#now++
    const { action, kind, run } = step
    const entry = this.#entryByRun.get(run) ?? { leaseUntil: 0, finishedUntil: 0, isOver: false }
    this.#entryByRun.set(run, entry)
    if (action === 'failure') this.#failed.add(run)
    else if (action === 'withdrawal') this.#claims.withdraw(KEY, run, this.#now)
    else if (action === 'release') this.#claims.release(KEY, run, this.#now)
    else this.#deliver(claimOf(run, kind, MESSAGES[action], this.#now), MESSAGES[action].by, entry)
    entry.isOver ||= action === 'release' || (action === 'failure' && kind === 'job')
    if (entry.isOver || action === 'withdrawal') entry.leaseUntil = 0
  }

  #deliver(claim: Claim, by: Message['by'], entry: Entry): void {
    const { run, stage, isTentative, untilMs } = claim
    const isAccepted = this.#claims[by](claim, this.#now)?.run === run
    if (by === 'acquire') {
      const inUse = this.#inUse
      if (isAccepted && inUse.length > 0 && !inUse.includes(run))
        this.fault ??= `the voter accepts ${run} beside [${inUse}]`
      if (!isAccepted || stage === 'asked') return
    }
    if (stage === 'done' && !isTentative) {
      entry.isOver = true
      const isKnown = entry.finishedUntil > this.#now
      entry.finishedUntil = isKnown ? Math.min(entry.finishedUntil, untilMs) : untilMs
    } else entry.leaseUntil = Math.max(entry.leaseUntil, untilMs)
  }
}

function claimOf(run: string, kind: Kind, message: Message, now: number): Claim {
  const { stage, isTentative, ticks } = message
  return {
    key: KEY,
    run,
    holder: run,
    address: run,
    stage: kind === 'claim' && stage === 'running' ? 'done' : stage,
    hasQuorum: kind === 'quorum',
    isFirm: kind === 'lock' || undefined,
    isTentative,
    sinceMs: run.charCodeAt(0),
    untilMs: now + ticks,
  }
}

/** Searches by breadth until no order leads to a new state, so a fault comes with its shortest order. */
export function searchMerges(cast: readonly Kind[], Table = Claims) {
  const steps = cast.flatMap((kind, at) =>
    ACTIONS[kind]
      // Pairs cover votes and failures, which would multiply the states of three runs.
      .filter((action) => cast.length < 3 || (action !== 'failure' && action !== 'vote'))
      .map((action): Step => ({ run: String.fromCharCode(65 + at), kind, action })),
  )
  const orderByState = new Map<string, readonly Step[]>([['', []]])
  for (const before of orderByState.values())
    for (const step of [...steps, 'tick' as const]) {
      const order = [...before, step]
      const play = new Play(Table, order)
      const { state } = play
      if (!orderByState.has(state)) {
        orderByState.set(state, order)
        play.check()
      }
      if (play.fault !== undefined)
        return {
          states: orderByState.size,
          fault: `${order.map(textOf).join(', ')}: ${play.fault}`,
        }
    }
  return { states: orderByState.size, fault: undefined }
}

function textOf(step: Step): string {
  return step === 'tick' ? step : `${step.action} of ${step.kind} ${step.run}`
}

/** A table that forgets these claims when another run goes before them. */
function dropping(drops: (claim: Claim) => boolean): typeof Claims {
  return class extends Claims {
    override merge(claim: Claim, now: number) {
      const first = super.merge(claim, now)
      for (const one of this.all(KEY, now))
        if (one !== first && drops(one)) this.withdraw(KEY, one.run, now)
      return first
    }
  }
}

export const UNSAFE_TABLES: Readonly<Record<string, typeof Claims>> = {
  'a tentative claim gives way': dropping(({ isTentative }) => isTentative === true),
  'the earlier of two leases gives way': dropping(({ isTentative }) => !isTentative),
}
