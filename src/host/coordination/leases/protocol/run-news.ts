// Lets a voter ask a holder about its run. A run reports its end only to the members that it knows to
// have its key. A member that got the key by a hand-over would otherwise keep it until the lease ends.
// A holder that has left takes no questions, so the voter asks the other members near the key. Without
// a connection to a living holder, it lets these members ask for it.

import type { Millis } from '../../../../core/index.ts'
import { fieldsOf, textOf } from '../../../base/fields.ts'
import { ExpiringRows } from '../../hand-over/expiring-rows.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { readClaim, writeClaim } from './claim-messages.ts'
import { type Claim, DEPARTED, endsWithSuccessor, isFinished } from './claims.ts'

const REQUEST = 'hearsay:once-run'
const RELAY_REQUEST = 'hearsay:once-run-relay'
/** So many members nearest to a key include its voters, also while some of them are replaced. */
export const AROUND = 6
const AROUND_MS = 1000
const ENDED_MS = 600_000
const ENDED_MAX = 10_000

/** A run of this process that has not ended. */
export interface OpenRun {
  readonly id: string
  /** The members that may have a claim of it. */
  readonly recipients: Set<string>
  /** Its last lease, once it has begun. */
  claim: Claim | undefined
}

export type News = Claim | 'over' | 'open'

export class RunNews {
  readonly #host: TableHost
  readonly #isReleased: (run: string) => boolean
  readonly #openById = new Map<string, OpenRun>()
  readonly #ended = new ExpiringRows<{ untilMs: Millis; claim: Claim | undefined }>(ENDED_MAX)
  readonly #asked = new Set<string>()
  #count = 0

  constructor(host: TableHost, isReleased: (run: string) => boolean) {
    this.#host = host
    this.#isReleased = isReleased
    host.onRequest(REQUEST, ({ from, text }) => this.#answer(textOf(text), from))
    host.onRequest(RELAY_REQUEST, async ({ text }) => {
      const claim = readClaim(JSON.parse(text), host.clock.now())
      const news = await this.#askHolder(claim, AROUND_MS).catch(() => 'open' as const)
      if (typeof news === 'string') return { isOver: news === 'over' }
      return isFinished(news) ? { claim: writeClaim(news, host.clock.now()) } : {}
    })
  }

  begin(): OpenRun {
    const id = `${this.#host.processId}-${++this.#count}`
    const run = { id, recipients: new Set<string>(), claim: undefined }
    this.#openById.set(id, run)
    return run
  }

  /** `claim` is given if the key stays taken. */
  end({ id }: OpenRun, claim?: Claim): void {
    const nowMs = this.#host.clock.now()
    this.#openById.delete(id)
    this.#ended.setEvicting(id, { untilMs: nowMs + ENDED_MS, claim }, nowMs)
  }

  isOwn(id: string): boolean {
    return id.startsWith(`${this.#host.processId}-`)
  }

  /** Resolves with the present claim of the run, or `open` if it has none yet. Undefined without an answer. */
  async ask(claim: Claim): Promise<News | undefined> {
    const { clock, roster } = this.#host
    const { holder, run } = claim
    const isAskable = roster.view(holder)?.hearsay || claim.address === DEPARTED
    if (this.#asked.has(run) || !isAskable) return undefined
    this.#asked.add(run)
    try {
      if (claim.address === DEPARTED || roster.view(holder)?.status === 'left')
        return await this.#askAround(claim, REQUEST, run)
      return await this.#askHolder(claim).catch((error) => {
        if (!this.#host.paths.isDoubted(holder)) throw error
        return this.#askAround(claim, RELAY_REQUEST, writeClaim(claim, clock.now()))
      })
    } catch {
      // The key then stays taken until its time is over.
      return undefined
    } finally {
      this.#asked.delete(run)
    }
  }

  /** The same, but a successor under the holder's name ends no run: this node may have missed that the holder has left. */
  async askProcess({ holder, run }: Claim): Promise<News | undefined> {
    const { request, roster } = this.#host
    if (!roster.view(holder)?.hearsay) return undefined
    return await request(holder, REQUEST, run)
      .then(({ text }) => this.#read(text))
      .catch(() => undefined)
  }

  async #askHolder(claim: Claim, timeoutMs?: Millis): Promise<News> {
    const { paths, request } = this.#host
    const { holder, run } = claim
    const { text } = await paths.unlessDoubted(holder, request(holder, REQUEST, run, { timeoutMs }))
    return this.#read(text, claim)
  }

  /** Rejects unless a member knows of the end of the run. The holder would not report a later end to this node. */
  #askAround(claim: Claim, name: string, payload: string | object): Promise<News> {
    const { request, roster, selfName } = this.#host
    const isOther = (member: string) => member !== selfName
    return Promise.any(
      roster
        .nearest(claim.key, AROUND)
        .filter(isOther)
        .map(async (member) => {
          const { text } = await request(member, name, payload, { timeoutMs: AROUND_MS })
          const news = this.#read(text)
          return news === 'open' ? Promise.reject() : news
        }),
    )
  }

  /** `asked` is given if the answer is that of a process under the holder's name. */
  #read(text: string, asked?: Claim): News {
    const { claim, isOver, successor } = fieldsOf(JSON.parse(text))
    if (claim !== undefined) return readClaim(claim, this.#host.clock.now())
    const isReplaced = asked && typeof successor === 'string' && endsWithSuccessor(asked, successor)
    return isOver === true || isReplaced ? 'over' : 'open'
  }

  #answer(id: string, from: string): object {
    const { clock, roster, selfName } = this.#host
    if (!this.isOwn(id))
      return { successor: String(roster.view(selfName)?.address), isOver: this.#isReleased(id) }
    const [open, ended] = [this.#openById.get(id), this.#ended.get(id, clock.now())]
    open?.recipients.add(from)
    const claim = (open ?? ended)?.claim
    return claim ? { claim: writeClaim(claim, clock.now()) } : { isOver: ended !== undefined }
  }
}
