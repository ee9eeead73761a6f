// `holder`: names the member that has a lock or runs a singleton. It only reads.
//
// The seats name a member, and that member has the last word: a seat may still have a claim
// that was released, or that never won. Some seats lack the claim, so a key counts as free only when
// a quorum has answered. So no single late member delays the call.
//
// A try can lose at one voter before the winner has its other votes. So just after `busy`, a search that finds no
// holder awaits all voters, and is repeated while a run that it saw at first still asks for the key.

import { backOffMs } from '../../core/base/back-off.ts'
import { HearsayError, type Millis } from '../../core/index.ts'
import type { NodeOnce } from '../api/once-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { isTimeout, type Limits, type Settle, wait } from '../base/async/waiting.ts'
import { fieldsOf, listOf, textOf } from '../base/fields.ts'
import { namedError } from '../base/named-error.ts'
import { JOIN_MS } from '../messaging/messages/join-gate.ts'
import { PAUSE_MS_MAX, PAUSE_MS_MIN } from './base/times.ts'
import { checkHolder } from './checks.ts'
import { readOptionalTerm } from './council/messages.ts'
import { problemOf } from './council/state.ts'
import { isQuorum } from './council/term.ts'
import { type Call, keyOf } from './leases/caller/call.ts'
import { CallWait } from './leases/caller/call-wait.ts'
import type { Leases } from './leases/caller/leases.ts'
import { UNANSWERED, withReason } from './leases/caller/misses.ts'
import { KEY_LENGTH_MAX, readClaim, writeClaim } from './leases/protocol/claim-messages.ts'
import { type Claim, DEPARTED, hasBegun } from './leases/protocol/claims.ts'

const REQUEST = 'hearsay:holder'
/** The word of the voters counts if the named member takes longer to answer. */
const CONFIRM_MS = 50
/** After `busy`, the winner gets this time to end its vote. */
const UNDECIDED_MS = 2000
/** Meanwhile, each search waits this long for late members, beyond their usual time. */
const LATE_VOTERS_MS = 500

interface Finding {
  readonly holder?: string
  /** The runs that have a vote, but not the key. */
  readonly asking: readonly string[]
}

interface Answer {
  /** Whether the member holds the key itself. */
  readonly isHolder?: boolean
  /** The id of the term in which it votes. */
  readonly votesIn: unknown
  readonly claims: readonly Claim[]
}

export class Holders {
  readonly #leases: Leases
  readonly #holds: (name: string) => boolean
  readonly #busyMsOf: (name: string) => Millis

  constructor(
    leases: Leases,
    holds: (name: string) => boolean,
    busyMsOf: (name: string) => Millis,
  ) {
    const { host, voter } = leases
    this.#leases = leases
    this.#holds = holds
    this.#busyMsOf = busyMsOf
    host.onRequest(REQUEST, ({ text }) => {
      const { name: given, termId } = fieldsOf(JSON.parse(text))
      const [name, { isVoting, term }] = [textOf(given, KEY_LENGTH_MAX), leases.council]
      const claims = keysOf(name).flatMap((key) => voter.claimOf(key) ?? [])
      return {
        isHolder: holds(name),
        votesIn: isVoting ? term?.id : undefined,
        term: term?.id === termId ? undefined : term,
        claims: claims.map((one) => writeClaim(one, host.clock.now())),
      }
    })
  }

  readonly holder: NodeOnce['holder'] = async (name, options = {}) => {
    checkHolder(name, options)
    return await this.#holder(name, options).catch((error) =>
      Promise.reject(namedError(error, 'holder', name, options)),
    )
  }

  async #holder(name: string, options: Waiting): Promise<string | undefined> {
    const { clock, selfName } = this.#leases.host
    const { signal, timeoutMs = JOIN_MS } = options
    const [key, isTry] = [keyOf('lock', name), timeoutMs === 0]
    const call: Call = { kind: 'lock', name, key, signal, timeoutMs, isTry }
    const joining = new CallWait(this.#leases, call)
    await this.#leases.join.await(joining)
    const { rest } = joining
    if (this.#holds(name)) return selfName
    const halfMs = (rest().timeoutMs ?? timeoutMs) / 2
    const untilMs = Math.min(this.#busyMsOf(name) + UNDECIDED_MS, clock.now() + halfMs)
    const search = () => this.#search(call, rest, untilMs)
    let found = await search().catch((error) => Promise.reject(withReason(error, call, UNANSWERED)))
    const first = new Set(found.asking)
    for (let retries = 0; found.asking.some((run) => first.has(run)); retries++) {
      const pauseMs = backOffMs(retries, PAUSE_MS_MIN, CONFIRM_MS)
      if (clock.now() + pauseMs >= untilMs) break
      await this.#leases.pausesOf(call).pause(pauseMs, { signal })
      // Without a further answer, the first one stands.
      found = await search().catch((error) =>
        isTimeout(error) && !signal?.aborted ? { asking: [] } : Promise.reject(error),
      )
    }
    return found.holder
  }

  /** Repeats a search that has found no quorum, since the term may just be changing. */
  async #search(call: Call, rest: () => Limits, untilMs: Millis): Promise<Finding> {
    const { council, host } = this.#leases
    const group = this.#leases.pausesOf(call)
    for (let retries = 0; ; retries++) {
      const found = await wait<Finding | undefined>({
        clock: host.clock,
        waiting: rest(),
        what: `holder ${call.name}`,
        late: () => problemOf(council.state) ?? UNANSWERED.text,
        begin: (settle) => this.#find(call, untilMs, settle),
      })
      if (found !== undefined) return found
      council.doubt()
      const { timeoutMs = 0 } = rest()
      if (timeoutMs === 0) throw group.ended ?? unanswered(call, problemOf(council.state))
      await group.pause(Math.min(timeoutMs, backOffMs(retries, PAUSE_MS_MIN, PAUSE_MS_MAX)), call)
    }
  }

  /** Undefined without a quorum. While it waits for late seats, a key counts as free only when all voters have answered, and their word only if most have, and agree. */
  #find(call: Call, latestMs: Millis, settle: Settle<Finding | undefined>): () => void {
    const { clock, paths } = this.#leases.host
    const { council } = this.#leases
    const [{ term }, seats] = [council, council.seatsFor(call.key)]
    const usualMs = Math.max(0, ...seats.map((member) => paths.lateAfterMs(member)))
    // A signal may be a time limit that `latestMs` does not cover.
    const untilMs = Math.min(latestMs, clock.now() + (call.signal ? 0 : usualMs) + LATE_VOTERS_MS)
    const [asked, answers] = [new Set<string>(), new Map<string, Answer>()]
    let [open, dueMs, isOver] = [0, Number.POSITIVE_INFINITY, false]
    const isHeard = () =>
      term !== undefined && isQuorum(term, ({ name }) => answers.get(name)?.votesIn === term.id)
    const judge = () => {
      const named = namedBy(answers)
      if (named !== undefined) {
        ask(named)
        dueMs = Math.min(dueMs, clock.now() + CONFIRM_MS)
        const isClear = (open === 1 || isHeard()) && !hasRival(named, answers)
        const endMs = isClear ? dueMs : Math.max(dueMs, untilMs)
        if (answers.get(named)?.isHolder || clock.now() >= endMs || open === 0)
          settle.resolve({ holder: named, asking: [] })
        else alarm.set(endMs)
      } else if (isHeard()) {
        if (open > 0 && clock.now() < untilMs) alarm.set(untilMs)
        else settle.resolve({ asking: askingIn(answers) })
      } else if (open === 0 || council.term !== term) settle.resolve(undefined)
    }
    const alarm = clock.alarm(judge)
    const ask = (member: string): void => {
      if (asked.has(member)) return
      asked.add(member)
      open++
      const note = (answer?: Answer) => {
        open--
        if (answer !== undefined) answers.set(member, answer)
        if (!isOver) judge()
      }
      this.#ask(member, call).then(note, () => note())
    }
    for (const member of seats) ask(member)
    if (open === 0) judge()
    return () => {
      isOver = true
      alarm.clear()
    }
  }

  async #ask(member: string, { name, timeoutMs }: Call): Promise<Answer> {
    const { council, host } = this.#leases
    const { text } = await host.request(
      member,
      REQUEST,
      { name, termId: council.term?.id },
      { timeoutMs },
    )
    const { isHolder, votesIn, term, claims } = fieldsOf(JSON.parse(text))
    council.hear(readOptionalTerm(term))
    const read = listOf(claims, 2).map((one) => readClaim(one, host.clock.now()))
    return { isHolder: isHolder === true, votesIn, claims: read }
  }
}

const keysOf = (name: string) => [keyOf('lock', name), keyOf('singleton', name)]
const unanswered = ({ name }: Call, why = UNANSWERED.text) =>
  new HearsayError('HEARSAY_TIMEOUT', `holder ${name}: ${why}`)

function hasRival(member: string, answers: ReadonlyMap<string, Answer>): boolean {
  return [...answers.values()].some(({ claims }) => claims.some((one) => one.holder !== member))
}

function askingIn(answers: ReadonlyMap<string, Answer>): readonly string[] {
  const claims = [...answers.values()].flatMap((answer) => answer.claims)
  return claims.flatMap((claim) => (hasBegun(claim) ? [] : claim.run))
}

/** The member that says so itself, or else the one that most voters name and that has not denied it. */
function namedBy(answers: ReadonlyMap<string, Answer>): string | undefined {
  const votesByName = new Map<string, number>()
  for (const [member, { claims, isHolder }] of answers) {
    if (isHolder) return member
    for (const claim of claims) {
      if (claim.stage === 'done') continue
      // A successor may answer under the name of a departed process.
      const isDenied = answers.get(claim.holder)?.isHolder === false && claim.address !== DEPARTED
      if (!isDenied) votesByName.set(claim.holder, (votesByName.get(claim.holder) ?? 0) + 1)
    }
  }
  return [...votesByName].sort(([, one], [, other]) => other - one)[0]?.[0]
}
