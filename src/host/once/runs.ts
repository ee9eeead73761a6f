// Lets a voter ask a holder about its run. A run reports its end only to the members that it knows to
// have its key. A member that got the key by a hand-over would otherwise keep it until the lease ends.

import type { Millis } from '../../core/index.ts'
import { ExpiringRows } from '../hand-over/expiring-rows.ts'
import { fieldsOf, textOf } from '../hand-over/fields.ts'
import type { TableHost } from '../hand-over/table.ts'
import { readClaim, writeClaim } from './claim-messages.ts'
import { type Claim, endsWithSuccessor } from './claims.ts'

const REQUEST = 'hearsay:once-run'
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
  readonly #openById = new Map<string, OwnRun>()
  readonly #ended = new ExpiringRows<{ untilMs: Millis; claim: Claim | undefined }>(ENDED_MAX)
  readonly #asked = new Set<string>()
  #count = 0

  constructor(host: TableHost) {
    this.#host = host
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
    if (this.#asked.has(run) || !roster.speaksV9(holder)) return undefined
    this.#asked.add(run)
    try {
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

  #answer(id: string, from: string): object {
    const { clock, roster, selfName } = this.#host
    if (!this.isOwn(id)) return { successor: String(roster.view(selfName)?.address) }
    const [open, ended] = [this.#openById.get(id), this.#ended.get(id, clock.now())]
    open?.keepers.add(from)
    const claim = (open ?? ended)?.claim
    return claim ? { claim: writeClaim(claim, clock.now()) } : { isOver: ended !== undefined }
  }
}
