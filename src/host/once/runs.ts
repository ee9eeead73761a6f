// Lets a voter ask a holder about its run. A run reports its end only to the members that it knows to
// have its key. A member that got the key by a hand-over would otherwise keep it until the lease ends.
// A holder that has left takes no questions, so the voter asks the other members near the key.

import type { Millis } from '../../core/index.ts'
import { ExpiringRows } from '../hand-over/expiring-rows.ts'
import { fieldsOf, textOf } from '../hand-over/fields.ts'
import type { TableHost } from '../hand-over/table.ts'
import { readClaim, writeClaim } from './claim-messages.ts'
import { type Claim, DEPARTED, endsWithSuccessor } from './claims.ts'

const REQUEST = 'hearsay:once-run'
/** So many members nearest to a key include its voters, also while some of them are replaced. */
export const AROUND = 6
const AROUND_MS = 1000
const ENDED_MS = 600_000
const ENDED_MAX = 10_000

/** A run of this process. */
export interface OwnRun {
  readonly id: string
  /** The members that may have its key. */
  readonly keepers: Set<string>
  /** Its last lease, once it has begun. */
  claim: Claim | undefined
}

export class Runs {
  readonly #host: TableHost
  readonly #isReleased: (run: string) => boolean
  readonly #openById = new Map<string, OwnRun>()
  readonly #ended = new ExpiringRows<{ untilMs: Millis; claim: Claim | undefined }>(ENDED_MAX)
  readonly #asked = new Set<string>()
  #count = 0

  constructor(host: TableHost, isReleased: (run: string) => boolean) {
    this.#host = host
    this.#isReleased = isReleased
    host.onRequest(REQUEST, ({ from, text }) => this.#answer(textOf(text), from))
  }

  begin(): OwnRun {
    const id = `${this.#host.processId}-${++this.#count}`
    const run = { id, keepers: new Set<string>(), claim: undefined }
    this.#openById.set(id, run)
    return run
  }

  /** `claim` is given if the key stays taken. */
  end({ id }: OwnRun, claim?: Claim): void {
    const nowMs = this.#host.clock.now()
    this.#openById.delete(id)
    this.#ended.setEvicting(id, { untilMs: nowMs + ENDED_MS, claim }, nowMs)
  }

  isOwn(id: string): boolean {
    return id.startsWith(`${this.#host.processId}-`)
  }

  /** Resolves with the present claim of the run, or `open` if it has none yet. Undefined without an answer. */
  async ask(claim: Claim): Promise<Claim | 'over' | 'open' | undefined> {
    const { clock, request, roster } = this.#host
    const { holder, run } = claim
    const isAskable = roster.speaksV9(holder) || claim.address === DEPARTED
    if (this.#asked.has(run) || !isAskable) return undefined
    this.#asked.add(run)
    try {
      if (claim.address === DEPARTED || roster.view(holder)?.status === 'left')
        return await this.#askAround(claim)
      const news = fieldsOf(JSON.parse((await request(holder, REQUEST, run)).text))
      if (news.claim !== undefined) return readClaim(news.claim, clock.now())
      const isReplaced =
        typeof news.successor === 'string' && endsWithSuccessor(claim, news.successor)
      return news.isOver === true || isReplaced ? 'over' : 'open'
    } catch {
      // The key then stays taken until its time is over.
      return undefined
    } finally {
      this.#asked.delete(run)
    }
  }

  /** Rejects unless a member knows that the run was released. */
  #askAround({ key, run }: Claim): Promise<'over'> {
    const { request, roster, selfName } = this.#host
    const members = roster.nearest(key, AROUND)
    const others = members.filter((name) => name !== selfName && roster.speaksV9(name))
    return Promise.any(
      others.map(async (member): Promise<'over'> => {
        const { text } = await request(member, REQUEST, run, { timeoutMs: AROUND_MS })
        return fieldsOf(JSON.parse(text)).isOver === true ? 'over' : Promise.reject()
      }),
    )
  }

  #answer(id: string, from: string): object {
    const { clock, roster, selfName } = this.#host
    if (!this.isOwn(id))
      return { successor: String(roster.view(selfName)?.address), isOver: this.#isReleased(id) }
    const [open, ended] = [this.#openById.get(id), this.#ended.get(id, clock.now())]
    open?.keepers.add(from)
    const claim = (open ?? ended)?.claim
    return claim ? { claim: writeClaim(claim, clock.now()) } : { isOver: ended !== undefined }
  }
}
