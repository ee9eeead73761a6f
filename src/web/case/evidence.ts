// Reads the evidence about a member: which of it belongs to the last case, and who accused first.

import type { WhyJson } from '../../agent/http/shapes.ts'

/** The parts of the answer to `why` that a card uses. */
export interface CaseFile extends Pick<WhyJson, 'at' | 'evidence' | 'advice'> {
  readonly member: Pick<WhyJson['member'], 'name' | 'status' | 'since' | 'seen' | 'suspicion'>
}

export type Evidence = WhyJson['evidence'][number]

const SICK_LAG_MS = 200

/**
 * Returns the evidence of the last case. A case ends when the member refutes or joins. The next one
 * needs a report about that new incarnation: slower members still add evidence about the old one.
 */
export function lastCase(evidence: readonly Evidence[]): readonly Evidence[] {
  const isReopened = (end: Evidence, at: number) =>
    isReturn(end) && evidence.slice(at + 1).some((later) => reopens(later, end))
  const last = evidence.slice(evidence.findLastIndex(isReopened) + 1)
  // If one member declared it failed, an answer that reached another in time is no false alarm.
  const hasFailed = last.some(({ kind }) => kind === 'dead' || kind === 'joined')
  return hasFailed ? last.filter(({ kind }) => kind !== 'refuted') : last
}

const isReturn = ({ kind }: Evidence) => kind === 'refuted' || kind === 'joined'

/** Probes and confirmations name no incarnation, so they never begin a case. */
const reopens = (later: Evidence, end: Evidence) =>
  !isReturn(later) && Number(later.incarnation) >= Number(end.incarnation)

export const isVerdict = ({ kind }: Evidence): boolean => kind === 'dead' || kind === 'told-dead'

/** Returns the member that suspected it first, by its own report. */
export function accuserOf(evidence: readonly Evidence[]): Accuser | undefined {
  const accusation = evidence.find(({ kind }) => kind === 'suspect')
  return accusation && { by: accusation.by, isSick: isSick(accusation), accusation }
}

export interface Accuser {
  readonly by: string
  /** The accuser's event loop was late, or its health score bad, when it accused. */
  readonly isSick: boolean
  readonly accusation: Evidence
}

function isSick({ health, lagMs }: Evidence): boolean {
  return Number(health) > 0 || Number(lagMs) > SICK_LAG_MS
}
