// Tells a blocked server from one that has crashed or lost its host. The cluster suspects both, but the
// system of a blocked process still accepts connections. All namespaces of a node share these checks.

import type { Node } from '../../host/api/node-api.ts'
import { nextIteration, pause, waitAtMost } from '../../host/base/async/waiting.ts'
import { ofNode } from '../../host/base/copies.ts'
import type { TableHost } from '../../host/coordination/hand-over/table.ts'
import { tablesOf } from '../../host/coordination/hand-over/tables.ts'

/** Each check takes a place in the blocked server's queue of connections, so they are rare. */
const CHECK_EVERY_MS = 1000

/** `mayRun`: its process was blocked until it failed, or it is a worker, which cannot be checked. */
type OnGone = (name: string, mayRun: boolean) => void

interface Row {
  state: 'unknown' | 'blocked' | 'gone'
}

export class Suspects {
  readonly #host: TableHost
  readonly #listeners = new Set<OnGone>()
  readonly #rowByName = new Map<string, Row>()
  readonly #closed = new AbortController()

  constructor(node: Node) {
    this.#host = tablesOf(node).host
    node.on('member-suspect', ({ member }) => void this.#follow(member.name))
    node.on('member-leave', ({ member }) => this.#announce(member.name, false))
    node.on('member-failed', ({ member: { name } }) => this.#announce(name, this.isBlocked(name)))
    for (const { name } of node.members({ status: 'suspect' })) void this.#follow(name)
    void node.closed.then(() => this.#closed.abort())
  }

  static of(node: Node): Suspects {
    return ofNode(node, 'suspects of Socket.IO', () => new Suspects(node))
  }

  /** Whether a question should wait for this member. */
  mayAnswer(name: string): boolean {
    const status = this.#host.roster.view(name)?.status
    return status === 'suspect' ? this.#rowByName.get(name)?.state !== 'gone' : status === 'alive'
  }

  isBlocked(name: string): boolean {
    const isAlive = this.#host.roster.view(name)?.status === 'alive'
    return !isAlive && this.#rowByName.get(name)?.state === 'blocked'
  }

  /** Returns a function that removes the listener. */
  onGone(listener: OnGone): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  async #follow(name: string): Promise<void> {
    const { clock, roster } = this.#host
    const { signal } = this.#closed
    const row: Row = { state: 'unknown' }
    const isLatest = () => this.#rowByName.get(name) === row
    const isSuspect = () => isLatest() && !signal.aborted && roster.view(name)?.status === 'suspect'
    this.#rowByName.set(name, row)
    while (isSuspect()) {
      row.state = (await this.#accepts(name, row.state === 'blocked')) ? 'blocked' : 'gone'
      if (row.state === 'gone' && isSuspect()) this.#announce(name, roster.leaves.has(name))
      await pause(clock, CHECK_EVERY_MS, signal)
    }
    if (isLatest()) this.#rowByName.delete(name)
  }

  /** The first check is short, since questions wait for it if the host is lost. */
  async #accepts(name: string, hasNoLimit: boolean): Promise<boolean> {
    const { clock, paths } = this.#host
    let hasOpened = false
    const checking = new Promise<boolean>((resolve) => paths.check(name, resolve)).then(
      (accepts) => (hasOpened = accepts),
    )
    await waitAtMost(clock, hasNoLimit ? {} : { timeoutMs: paths.lateAfterMs(name) }, checking)
    // After a block of this process, the timer rings before the answer is read.
    await nextIteration(clock)
    return hasOpened
  }

  #announce(name: string, mayRun: boolean): void {
    for (const listener of this.#listeners) listener(name, mayRun)
  }
}
