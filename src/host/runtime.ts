// Takes the parts of a node through their life cycle (`base/part.ts`): start, leave and close.
// `assembly.ts` builds them, `notices.ts` passes them the notices of the core, and `hearsay.ts` has the
// methods for applications.

import { HearsayError, type Millis } from '../core/index.ts'
import type { Assembly } from './assembly.ts'
import { ENDED, onAbort } from './base/async/on-abort.ts'
import { OpenListeners } from './base/async/open-listeners.ts'
import { Deadlines } from './base/deadline.ts'
import { watchInvariants } from './base/invariant.ts'
import { codeOf, isError, messageOf } from './base/thrown.ts'
import { type LeavingParts, type Leftover, leaveCluster } from './leaving.ts'
import { passNotice, repeatJoins } from './notices.ts'

export class Runtime {
  readonly #parts: Assembly
  readonly #ended = new AbortController()
  /** Resolves when the node has ended: with undefined if that was requested, else with the error. */
  readonly closed: Promise<Error | undefined>
  #resolveClosed: (error: Error | undefined) => void = () => {}
  #ignoreSignal: (() => void) | undefined
  readonly #ignoreInvariants = watchInvariants(this)
  #leaving: Promise<Leftover | undefined> | undefined
  #closing: Promise<void> | undefined
  /** Why the last member could not store its last changes. */
  #unstored: Error | undefined

  constructor(parts: Assembly) {
    this.#parts = parts
    this.closed = new Promise((resolve) => {
      this.#resolveClosed = resolve
    })
    parts.failed.on((error) => this.fail(error))
  }

  start(): void {
    const parts = this.#parts
    const { commands, driver, faults, gate, links, storage, runId, signal, tunnels } = parts
    Deadlines.of(parts.clock).isKept = true
    driver.start({
      transport: tunnels,
      backlog: tunnels.backlog,
      onNotice: (notice) => passNotice(parts, notice),
      onTick: (nowMs) => faults.tick(nowMs),
      keep: (records) => storage.keep(records),
      take: (input) => links.take(input),
    })
    storage.begin()
    commands.tell({ kind: 'start', runId })
    storage.started()
    if (parts.readiness.hasValues) {
      void storage.complete()
      gate.open()
    } else void this.#openGateWhenCaughtUp()
    // Only the end of the node rejects this.
    if (parts.waitUntilReady && parts.seeds.length > 0) repeatJoins(parts).catch(() => {})
    parts.joining.run()
    parts.coordination.start()
    parts.told?.start((address) => tunnels.move(address))
    this.#ignoreSignal = signal && onAbort(signal, () => void this.close())
  }

  async #openGateWhenCaughtUp(): Promise<void> {
    const { coordination, gate, logger, readiness, state, storage } = this.#parts
    readiness.expectValues(() => state.catchingUp.lateText ?? storage.lateText)
    try {
      await state.catchingUp.atStart()
      await storage.complete()
      await coordination.inheritClaims()
      await coordination.council.settled()
      if (this.#closing !== undefined) return
      gate.open()
      readiness.valuesArrived()
    } catch (error) {
      if (this.#closing !== undefined) return
      if (codeOf(error) !== 'HEARSAY_DATA_DIR') return this.fail(error)
      if (!this.#parts.waitUntilReady)
        logger.error({}, `this node has stopped: ${messageOf(error)}`)
      void this.#end(error as Error)
    }
  }

  counters(): Readonly<Record<string, number>> {
    const { inOrder, machine, messenger, storage } = this.#parts
    const { membership, user } = machine.queued()
    return {
      ...machine.counters(),
      ...Object.assign({}, ...inOrder.map((part) => part.counters?.())),
      ...storage.counters(),
      invalid_messages_total: messenger.warnings.invalidCount,
      health_score: machine.health,
      members_alive: machine.size,
      leaving: Number(this.isLeaving),
      queue_membership: membership,
      queue_user: user,
    }
  }

  // ---- ending -------------------------------------------------------------------------

  /** Leaves the cluster once, even if called again, then closes the node. */
  leave(timeoutMs: Millis = this.#parts.leaveTimeoutMs): Promise<Leftover | undefined> {
    OpenListeners.of(this.#parts.clock).leaveCalls++
    this.#leaving ??= this.#leaveAndClose(timeoutMs)
    return this.#leaving
  }

  get isLeaving(): boolean {
    return this.#leaving !== undefined
  }

  close(): Promise<void> {
    this.#parts.broadcasting.flush()
    return this.#end(undefined)
  }

  async #leaveAndClose(timeoutMs: Millis): Promise<Leftover | undefined> {
    const { inOrder, tunnels } = this.#parts
    const parts: LeavingParts = {
      ...this.#parts,
      signal: this.#ended.signal,
      endTunnels: () => tunnels.endTunnels(),
      needsJoin: () => this.#needsJoin(),
      drain: () => Object.assign({}, ...inOrder.map((part) => part.drain?.())),
    }
    const unfinished =
      this.#closing === undefined ? await leaveCluster(parts, timeoutMs) : undefined
    await this.close()
    if (this.#unstored !== undefined) throw this.#unstored
    return unfinished
  }

  /** Whether this node has made calls before it was ready, or holds values from its disk. */
  #needsJoin(): boolean {
    const { contact, gate, machine } = this.#parts
    // Packets that were sent before any member has answered may have to be sent again by TCP.
    if (contact.problem !== undefined && machine.counters().user_copies_sent_total) return true
    if (gate.isOpen) return false
    if (gate.waiting.messages > 0) return true
    return machine.state.stats().shared !== undefined || machine.queued().user > 0
  }

  #end(error: Error | undefined): Promise<void> {
    this.#closing ??= this.#shutdown(error)
    return this.#closing
  }

  async #shutdown(error: Error | undefined): Promise<void> {
    const { clock, inOrder, storage, told, tunnels } = this.#parts
    this.#ignoreInvariants()
    this.#ignoreSignal?.()
    this.#ended.abort(ENDED)
    told?.stop()
    for (const part of inOrder) part.stop?.()
    const why =
      this.#leaving === undefined
        ? new HearsayError('HEARSAY_CLOSED', 'this node has been closed', { cause: error })
        : new HearsayError('HEARSAY_LEFT', 'this node has left the cluster')
    for (const part of inOrder) part.close?.(why)
    this.#unstored = await storage.close()
    await tunnels.shutdown()
    Deadlines.release(clock)
    this.#resolveClosed(error)
  }

  /** Ends the node after an internal error. */
  fail(cause: unknown): void {
    const error = isError(cause) ? cause : new Error(String(cause))
    this.#parts.logger.error({ err: error }, 'internal error; this node has stopped')
    void this.#end(error)
  }
}
