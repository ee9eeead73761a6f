// Tells a blocked server from one that has crashed or lost its host. The cluster suspects both, but the
// system of a blocked process still accepts connections. It keeps its clients even after the cluster has
// declared it failed, until they give up. All namespaces of a node share these checks.

import type { Node } from '../../host/api/node-api.ts'
import { nextIteration, pause, waitAtMost } from '../../host/base/async/waiting.ts'
import { ofNode } from '../../host/base/copies.ts'
import type { CoordinationHost } from '../../host/coordination/base/host.ts'
import { hostOf } from '../../host/coordination/base/host.ts'
import { filterOfTopics, namesTopic } from '../../host/messaging/topics/topic-hints.ts'

/** Each check takes a place in the blocked server's queue of connections, so they are rare. */
const CHECK_EVERY_MS = 1000
/** By default, a client gives up a silent server after `pingInterval` plus `pingTimeout`. */
const CLIENTS_STAY_MS = 45_000

/** `mayRun`: it is a worker, which cannot be checked. */
type OnGone = (name: string, mayRun: boolean) => void

interface Row {
  state: 'unknown' | 'blocked' | 'gone'
}

export class Suspects {
  readonly #host: CoordinationHost
  readonly #listeners = new Set<OnGone>()
  readonly #rowByName = new Map<string, Row>()
  readonly #closed = new AbortController()

  constructor(node: Node) {
    this.#host = hostOf(node)
    node.on('member-suspect', ({ member }) => void this.#follow(member.name))
    node.on('member-leave', ({ member }) => this.#announce(member.name, false))
    node.on(
      'member-failed',
      ({ member: { name } }) => this.isBlocked(name) || this.#announce(name, false),
    )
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

  /** The blocked members that have failed, and whose meta names this topic. */
  failedWith(topic: string): readonly string[] {
    return [...this.#rowByName.keys()].filter((name) => {
      const view = this.#host.roster.view(name)
      if (view?.status !== 'dead' || !this.isBlocked(name)) return false
      return namesTopic(filterOfTopics(view) ?? '', topic)
    })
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
    const untilMs = clock.now() + CLIENTS_STAY_MS
    const is = (status: string) =>
      isLatest() && !signal.aborted && roster.view(name)?.status === status
    const isSuspect = () => is('suspect')
    const hasClients = () => is('dead') && row.state === 'blocked' && clock.now() < untilMs
    this.#rowByName.set(name, row)
    while (isSuspect() || hasClients()) {
      row.state = (await this.#accepts(name, row.state === 'blocked')) ? 'blocked' : 'gone'
      if (row.state === 'gone' && isSuspect()) this.#announce(name, roster.leaves.has(name))
      await pause(clock, CHECK_EVERY_MS, signal)
    }
    if (is('dead')) this.#announce(name, false)
    if (isLatest()) this.#rowByName.delete(name)
  }

  /** The first check is short, since questions wait for it if the host is lost. */
  async #accepts(name: string, hasNoLimit: boolean): Promise<boolean> {
    const { clock, paths, roster } = this.#host
    const address = roster.leaves.has(name) ? undefined : roster.view(name)?.address
    let hasOpened = false
    const checking = new Promise<boolean>((resolve) => paths.check(name, resolve, address)).then(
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
