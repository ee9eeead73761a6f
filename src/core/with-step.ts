// Wraps a core with another `step` function, while reads still go to the core itself, and finds the
// status changes among the effects of a step. Used by recorders and by tools that check a core.

import type { Effect, Machine, Notice, Reads } from './contract/io.ts'

/** A status change of a member, as a core with `trace` on reports it. */
export type Turn = Extract<Notice, { readonly kind: 'transition' }>

/** The status changes among the effects of a step, in order. */
export function turnsOf(effects: readonly Effect[]): Turn[] {
  return effects.flatMap((effect) =>
    effect.kind === 'notify' && effect.notice.kind === 'transition' ? [effect.notice] : [],
  )
}

/**
 * Returns `machine` with `step` in place of its own. The new `step` is expected to call the old
 * one.
 */
export function withStep(machine: Machine & Reads, step: Machine['step']): Machine & Reads {
  return {
    step,
    get deadline() {
      return machine.deadline
    },
    get size() {
      return machine.size
    },
    get aliveCount() {
      return machine.aliveCount
    },
    get clusterSize() {
      return machine.clusterSize
    },
    get unsent() {
      return machine.unsent
    },
    get unconfirmedWrites() {
      return machine.unconfirmedWrites
    },
    get health() {
      return machine.health
    },
    get state() {
      return machine.state
    },
    get wire() {
      return machine.wire
    },
    memberViews: () => machine.memberViews(),
    memberView: (name) => machine.memberView(name),
    peerNames: (countMax) => machine.peerNames(countMax),
    evidence: (name) => machine.evidence(name),
    watched: () => machine.watched(),
    graceMs: (now) => machine.graceMs(now),
    patienceMs: () => machine.patienceMs(),
    dialled: () => machine.dialled(),
    viewChecksum: () => machine.viewChecksum(),
    queued: () => machine.queued(),
    counters: () => machine.counters(),
  }
}
