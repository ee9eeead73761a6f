// The outages of a storm, and what each one excuses.
//
// An outage touches some pairs of processes, and excuses nothing between the others. It lasts until its
// fault has ended, those pairs hold each other alive, and TCP had time to send again. A short outage
// excuses a delay, but no failure.

import type { FaultKind } from './plan.ts'

interface Process {
  readonly name: string
  readonly startMs: number
}

export interface Outage {
  readonly kind: FaultKind
  readonly fromMs: number
  /** When its fault ends. */
  readonly toMs: number
  /** When its effects must have ended; Infinity until that is known. */
  overMs: number
  /** Whether it strikes the traffic between these two names. */
  readonly separates: (one: string, other: string) => boolean
}

/** In a healthy network, all members know a new process after this time. */
export const KNOWN_MS = 5000
const SHORT_MS = 1000

/** An outage also touches a process that joins meanwhile, since it may strike its seeds. */
export function touches(outage: Outage, one: Process, other: Process): boolean {
  return (
    outage.separates(one.name, other.name) || meetsJoin(outage, one) || meetsJoin(outage, other)
  )
}

export function meetsJoin({ fromMs, overMs }: Outage, { startMs }: Process): boolean {
  return startMs + KNOWN_MS > fromMs && startMs < overMs
}

/** Whether it refuses connections, which ends sessions at once. */
export function isRefusing({ kind }: Outage): boolean {
  return kind === 'reject' || kind === 'firewall'
}

/** Whether all calls must outlast it. */
export function isShort(outage: Outage): boolean {
  const { kind, fromMs, toMs } = outage
  return kind === 'disconnect' || (Math.round(toMs - fromMs) <= SHORT_MS && !isRefusing(outage))
}

/** Retries double their distance, so the next one comes as late as the outage was long, and within a dial's 10 s. */
export function retryMsAfter({ fromMs, toMs }: Outage): number {
  return Math.min(toMs - fromMs, 10_000) + 1500
}
