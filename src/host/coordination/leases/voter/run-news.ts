// Lets a seat ask a holder about its run. A run reports its end only to the members that it knows to have its key,
// so a seat that got a copy would otherwise keep it until the lease ends. If the holder has left or is unknown, the seat
// asks the other seats. Without a path to a living holder, it lets them ask for it.

import type { Millis } from '../../../../core/index.ts'
import { fieldsOf } from '../../../base/fields.ts'
import type { EarlierWrites } from '../../../messaging/messages/earlier-writes.ts'
import type { CoordinationHost } from '../../base/host.ts'
import type { Council } from '../../council/council.ts'
import { readClaim, writeClaim } from '../protocol/claim-messages.ts'
import { type Claim, type Claims, DEPARTED, isFinished } from '../protocol/claims.ts'
import type { Runs } from '../protocol/runs.ts'
import { readTraces, type Trace, type Traces } from '../protocol/traces.ts'
import type { UnreportedRuns } from './unreported-runs.ts'

const REQUEST = 'hearsay:run'
const AROUND_MS = 1000

/** The present claim of a run, or its end. Undefined if the member does not know. */
export type News = Claim | 'over' | undefined

interface Answer {
  readonly news: News
  /** They stand for the release that the asking seat has missed. Without them, it notes a loss. */
  readonly traces?: readonly Trace[] | undefined
}

const NO_ANSWER: Answer = { news: undefined }

export interface RunNewsParts {
  readonly host: CoordinationHost
  readonly claims: Claims
  readonly council: Council
  readonly runs: Runs
  readonly traces: Traces
  readonly unreported: UnreportedRuns
  readonly writes: EarlierWrites
}

export class RunNews {
  readonly #parts: RunNewsParts
  readonly #asked = new Set<string>()

  constructor(parts: RunNewsParts) {
    const { clock, onRequest } = parts.host
    this.#parts = parts
    onRequest(REQUEST, async ({ from, text }) => {
      const { about, relays } = fieldsOf(JSON.parse(text))
      const claim = readClaim(about, clock.now())
      const own = this.#answerOf(claim, from)
      const { news, traces } =
        own.news === undefined && relays === true ? await this.#relay(claim) : own
      if (typeof news === 'object') return { claim: writeClaim(news, clock.now()) }
      return { isOver: news === 'over', traces }
    })
  }

  /** Never rejects. */
  async ask(claim: Claim): Promise<News> {
    const { paths, roster, selfName } = this.#parts.host
    const { address, holder, run } = claim
    const isMember = address !== DEPARTED && (roster.lives(holder) || roster.leaves.has(holder))
    if (holder === selfName && address !== DEPARTED) return this.#newsOf(claim, selfName)
    if (this.#asked.has(run)) return undefined
    this.#asked.add(run)
    const { news } = isMember ? await this.#request(holder, claim) : NO_ANSWER
    const asksSeats = news === undefined && (!isMember || paths.isDoubted(holder))
    const found = asksSeats ? await this.#askSeats(claim, isMember) : news
    this.#asked.delete(run)
    return found
  }

  /** Only an end counts, since the holder would not report a later one to this node. */
  #askSeats(claim: Claim, relays: boolean): Promise<News> {
    const { council, host } = this.#parts
    const others = council.seatsFor(claim.key).filter((name) => name !== host.selfName)
    const ask = async (seat: string) => {
      const { news } = await this.#request(seat, claim, { relays, timeoutMs: AROUND_MS })
      return isEnd(news) ? news : Promise.reject()
    }
    return Promise.any(others.map(ask)).catch(() => undefined)
  }

  async #relay(claim: Claim): Promise<Answer> {
    const answer = await this.#request(claim.holder, claim, { timeoutMs: AROUND_MS })
    return isEnd(answer.news) ? answer : NO_ANSWER
  }

  async #request(
    member: string,
    claim: Claim,
    options: { relays?: boolean; timeoutMs?: Millis } = {},
  ): Promise<Answer> {
    const { clock, paths, request } = this.#parts.host
    const payload = { about: writeClaim(claim, clock.now()), relays: options.relays }
    try {
      const asking = request(member, REQUEST, payload, { timeoutMs: options.timeoutMs })
      const fields = fieldsOf(JSON.parse((await paths.unlessDoubted(member, asking)).text))
      if (fields.claim !== undefined) return { news: readClaim(fields.claim, clock.now()) }
      const traces = readTraces(fields.traces)
      if (traces !== undefined) this.#parts.unreported.report({ ...claim, traces })
      return { news: fields.isOver === true ? 'over' : undefined, traces }
    } catch {
      return NO_ANSWER
    }
  }

  /** A seat that has freed the key has the traces of that run, or a loss in their place. */
  #answerOf(claim: Claim, asker: string): Answer {
    const { claims, host, runs, traces, unreported, writes } = this.#parts
    const news = this.#newsOf(claim, asker)
    if (news !== 'over') return { news }
    if (runs.isOwn(claim.run)) return { news, traces: writes.ownMarks('written') }
    if (!claims.hasReported(claim, host.clock.now())) return { news }
    unreported.check(claim.key)
    return { news, traces: traces.rowsOf(claim.key).map(({ trace }) => trace) }
  }

  /** A successor at the same address proves that the holder has ended. One at another address shows only silence. */
  #newsOf(claim: Claim, asker: string): News {
    const { claims, host, runs } = this.#parts
    const { clock, roster, selfName } = host
    if (runs.isOwn(claim.run)) return runs.follow(claim.run, asker, clock.now()) ?? 'over'
    const kept = claims.get(claim.key, clock.now())
    if (kept?.run === claim.run && (isFinished(kept) || kept.address === DEPARTED)) return kept
    const isReplaced = claim.holder === selfName && claim.address === roster.addressOf(selfName)
    return isReplaced || claims.isOver(claim, clock.now()) ? 'over' : undefined
  }
}

const isEnd = (news: News): boolean => news === 'over' || isFinished(news)
