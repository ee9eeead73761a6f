// S8: no member is declared dead before the shortest suspicion is over (two probe intervals if
// another member reports the death), or because of a push/pull alone. The checker counts only rows
// it has seen, so its bound may be a little short, never too long. A crash needs no suspicion time, but
// a refused connection and an unanswered ping of the observer itself. Among more than 32 members, half a
// probe interval without a refutation may replace that ping. A suspicion does not grow with the cluster
// if the observer has itself pinged the member for that long.

import type { Config, Evidence, Millis } from '../../core/index.ts'
import type { Observation, Transition } from '../observation.ts'
import type { Checker } from './checker.ts'
import { PerObserver } from './per-observer.ts'

interface Notes {
  config: Config | undefined
  readonly rows: Set<string>
  readonly suspectByName: Map<string, { readonly sinceMs: Millis; readonly minMs: Millis }>
}

export class SuspectBeforeDead implements Checker {
  readonly id = 'S8'
  readonly statement = 'no member is declared dead before the shortest suspicion is over'
  #notes = new PerObserver<Notes>(() => ({
    config: undefined,
    rows: new Set(),
    suspectByName: new Map(),
  }))

  observe(observation: Observation): string | undefined {
    const notes = this.#notes.of(observation)
    if (observation.kind === 'started') notes.config = observation.config
    if (observation.kind === 'transition') {
      note(notes, observation, observation.ownMs)
      if (isHearsay(observation))
        return `${observation.subject} was declared dead because of a push/pull alone`
    }
    if (observation.kind !== 'notice' || observation.notice.kind !== 'member') return undefined
    const { change, member, evidence } = observation.notice
    if (change === 'failed' && member.hasCrashed === true)
      return judgeCrash(member.name, evidence, notes, observation.ownMs)
    if (change !== 'failed' || lastVerdict(evidence) !== 'dead') return undefined
    const suspicion = notes.suspectByName.get(member.name)
    if (suspicion === undefined) return `${member.name} failed without a suspicion`
    const heldMs = observation.ownMs - suspicion.sinceMs
    const isTold = evidence.some(
      ({ kind, atMs }) => kind === 'told-dead' && atMs >= suspicion.sinceMs - 1,
    )
    const hearingMs = 2 * (notes.config?.probeIntervalMs ?? 0)
    const checkMs = (notes.config?.suspicionMult ?? 0) * (notes.config?.probeIntervalMs ?? 0)
    const isChecked = evidence.some(
      (one) =>
        one.kind === 'no-ack' && one.timeoutMs >= checkMs - 1 && one.atMs >= suspicion.sinceMs - 1,
    )
    const minMs = Math.min(
      suspicion.minMs,
      isTold ? hearingMs : Infinity,
      isChecked ? checkMs : Infinity,
    )
    // The core rounds to whole milliseconds.
    if (heldMs >= minMs - 1) return undefined
    return `${member.name} was suspect for ${heldMs} ms, less than ${minMs} ms`
  }
}

function judgeCrash(name: string, all: readonly Evidence[], notes: Notes, ownMs: Millis) {
  const { config, suspectByName } = notes
  const evidence = all.filter(({ atMs }) => atMs === all.at(-1)?.atMs)
  const minMs = (lastVerdict(evidence) === 'dead' ? 0.15 : 0.05) * (config?.probeIntervalMs ?? 0)
  const isSilent = evidence.some((one) => one.kind === 'no-ack' && one.timeoutMs >= minMs - 1)
  const isRefused = evidence.some((one) => one.kind === 'stream' && one.outcome === 'refused')
  const heldMs = ownMs - (suspectByName.get(name)?.sinceMs ?? ownMs)
  const isUnrefuted = notes.rows.size > 32 && heldMs >= 0.5 * (config?.probeIntervalMs ?? 0) - 1
  if (isRefused && (isSilent || isUnrefuted)) return undefined
  return `${name} counts as crashed without a refusal and ${minMs} ms of silence`
}

/** A push/pull may only cause a suspicion, so that the accused member can still refute it. */
function isHearsay({ to, cause }: Transition): boolean {
  return to === 'dead' && cause === 'push-pull'
}

function lastVerdict(evidence: readonly Evidence[]): Evidence['kind'] | undefined {
  return evidence.findLast(({ kind }) => kind === 'dead' || kind === 'told-dead')?.kind
}

function note(notes: Notes, transition: Transition, ownMs: Millis): void {
  const { subject, from, to, cause } = transition
  if (to === 'forgotten') notes.rows.delete(subject)
  else notes.rows.add(subject)
  if (to === 'alive' || to === 'forgotten') notes.suspectByName.delete(subject)
  if (to !== 'suspect' || from === 'suspect' || notes.config === undefined) return
  const { suspicionMult, probeIntervalMs } = notes.config
  // Rounds down to thousandths, as memberlist does.
  const scale = Math.floor(Math.max(1, Math.log10(notes.rows.size)) * 1000) / 1000
  const shortestMs = suspicionMult * scale * probeIntervalMs
  // The packet may have reported a death: then the suspicion lasts only two probe intervals.
  const minMs = cause === 'packet' ? Math.min(shortestMs, 2 * probeIntervalMs) : shortestMs
  notes.suspectByName.set(subject, { sinceMs: ownMs, minMs })
}
