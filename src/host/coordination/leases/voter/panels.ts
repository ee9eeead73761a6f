// Remembers who voted on a key before the latest changes of members, until the keys have reached their new voters.
// A panel is the five members nearest to a key. A step is one join, leave, failure or restart. This file keeps the
// steps, and rule.ts derives the earlier panels from them.
//
// Example: among a, b and c, a run has a lock with the votes of a and b. Then d and e join. Together with c they are a
// majority of five, although none of them has the claim yet. But c also reports the panels [a b c d] and [a b c], and a
// rival needs a majority of each. So it must ask a or b, which refuse. Once the keys have moved, c drops both steps.
//
// Invariant: a step stays until the keys have moved. Among up to `HORIZON` members, progress-poll.ts finds that out,
// usually in a few round trips. Otherwise a step lasts for `HAND_OVER_MS`. A step that stays too long only costs votes.
// A node such as d cannot name the earlier panels. It is "new" for as long as its own join would stay, and then "settled".

import type { Millis } from '../../../../core/index.ts'
import { Rendezvous } from '../../../base/rendezvous.ts'
import type { TableHandOver } from '../../hand-over/hand-over.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { GOSSIP_MS, HAND_OVER_MS } from '../../hand-over/times.ts'
import {
  HORIZON,
  type MemberStep,
  maySettle,
  PANEL_SIZE,
  type Panel,
  type Progress,
  panelsOf,
  type View,
} from '../protocol/rule.ts'
import { ProgressPoll } from './progress-poll.ts'

/** How far this node is with its start. caller/settling.ts decides that. */
export interface NodeStart {
  readonly isStarting: boolean
  readonly hasRunAlone: boolean
}

export class Panels {
  readonly #host: TableHost
  readonly #handOver: TableHandOver
  readonly #start: NodeStart
  readonly #poll: ProgressPoll
  readonly #steps: (MemberStep & { readonly atMs: Millis })[] = []
  readonly #processByName = new Map<string, string>()
  /** Ranks the present members together with those of the steps. */
  #rendezvous: Rendezvous | undefined
  #phase: 'unused' | 'open' | 'closed' = 'unused'
  #hasSettled = false

  constructor(host: TableHost, handOver: TableHandOver, start: NodeStart) {
    this.#host = host
    this.#handOver = handOver
    this.#start = start
    this.#processByName.set(host.selfName, host.processId)
    this.#poll = new ProgressPoll(host, {
      isOver: () => !this.#mayPoll || this.#settle(),
      progress: () => this.#progress(),
      changedMs: () => this.#steps.at(-1)?.atMs ?? host.roster.metMs,
      prepare: () => {
        this.open()
        if (this.#isWithinHorizon) handOver.membership.askPresumed()
      },
    })
    host.roster.onChange = (name, change) => {
      const hasLeft =
        host.roster.view(name)?.status === 'left' &&
        handOver.membership.keeperOf(name)?.state === 'leaving'
      if (change === 'removed') this.#processByName.delete(name)
      this.#add(name, change === 'added' ? 'joined' : hasLeft ? 'left' : 'lost')
    }
  }

  /** A node that has not met any key sends nothing. */
  open(): void {
    if (this.#phase !== 'unused') return
    this.#phase = 'open'
    this.#handOver.open()
    if (this.#isNew || this.#hasSteps()) this.#poll.restart()
  }

  close(): void {
    this.#phase = 'closed'
    this.#poll.close()
  }

  /** The hand-over notices a restart before gossip brings the news. */
  noteProcess(name: string, id: string): void {
    if (!this.#host.roster.names.has(name)) return
    if ((this.#processByName.get(name) ?? id) !== id) this.#add(name, 'lost')
    this.#processByName.set(name, id)
  }

  viewOf(key: string): View & { readonly panels: readonly Panel[] } {
    const { roster } = this.#host
    const isNew = this.#isNew
    const present = roster.voters(key, PANEL_SIZE)
    const earlier = isNew || !this.#hasSteps() ? [] : this.#earlierPanels(key, present)
    const processes =
      isNew || earlier.length > 0
        ? present.map((name) => this.#processByName.get(name) ?? '')
        : undefined
    return { isNew, panels: [present, ...earlier], processes }
  }

  #earlierPanels(key: string, present: Panel): readonly Panel[] {
    const { roster } = this.#host
    this.#rendezvous ??= new Rendezvous(
      new Set([...roster.names, ...this.#steps.map(({ name }) => name)]),
    )
    const ranked = this.#rendezvous.nearest(key, Math.min(HORIZON, PANEL_SIZE + this.#steps.length))
    return panelsOf([...new Set([...ranked, ...present])], roster.names, this.#steps).slice(1)
  }

  /** A worker takes no part in the hand-over, and so relies on the views of its voters. */
  get #isNew(): boolean {
    const { roster } = this.#host
    if (roster.isLeafAmongOthers) return true
    if (this.#hasSettled || this.#start.hasRunAlone) return false
    return !Number.isFinite(roster.metMs) || this.#lasts(roster.metMs)
  }

  /** Whether a step at this time still counts. It moves no keys if the first key was taken clearly later. */
  #lasts(atMs: Millis): boolean {
    const { clock, roster } = this.#host
    const nowMs = clock.now()
    return nowMs < atMs + HAND_OVER_MS && Math.min(nowMs, roster.usedMs) < atMs + GOSSIP_MS
  }

  /** Drops the steps that are over. */
  #hasSteps(): boolean {
    const first = this.#steps.findIndex(({ atMs }) => this.#lasts(atMs))
    if (first !== 0) this.#rendezvous = undefined
    if (first > 0) this.#steps.splice(0, first)
    else if (first < 0) this.#steps.length = 0
    return first >= 0
  }

  #add(name: string, kind: MemberStep['kind']): void {
    const atMs = this.#host.clock.now()
    this.#hasSteps()
    // The first table of members arrives in one step, which lasts as long as this node is new.
    if (atMs > this.#host.roster.metMs || !this.#isNew) this.#steps.push({ name, kind, atMs })
    this.#rendezvous = undefined
    if (this.#phase === 'open') this.#poll.restart()
  }

  get #isWithinHorizon(): boolean {
    return this.#host.roster.names.size <= HORIZON
  }

  get #mayPoll(): boolean {
    return this.#phase === 'open' && this.#isWithinHorizon && !this.#host.roster.isLeafAmongOthers
  }

  /** Returns whether no change is under way any more. */
  #settle(): boolean {
    if (!this.#isNew && !this.#hasSteps()) return true
    const { progressByName } = this.#poll
    // Newcomers that know only each other must not settle among themselves.
    const isVouched = [...progressByName.values()].some(({ stage }) => stage === 'settled')
    if (this.#isNew && this.#start.isStarting && !isVouched) return false
    if (!maySettle(this.#host.selfName, this.#progress(), (name) => progressByName.get(name)))
      return false
    this.#hasSettled = true
    this.#steps.length = 0
    return true
  }

  #progress(): Progress {
    const { processId, roster, selfName } = this.#host
    const idOf = (name: string) =>
      name === selfName ? processId : (this.#handOver.membership.keeperOf(name)?.processId ?? '')
    const processByName = new Map(
      (this.#isWithinHorizon ? [...roster.names] : []).map((name) => [name, idOf(name)]),
    )
    if (!this.#isWithinHorizon || !this.#handOver.isAtRest)
      return { processByName, stage: 'moving' }
    return { processByName, stage: this.#isNew || this.#hasSteps() ? 'placed' : 'settled' }
  }
}
