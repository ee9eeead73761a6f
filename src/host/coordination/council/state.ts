// The state of the council as one member sees it. Locks, limits, readiness and `doctor` all follow from it.
// `stateOf` is the only place that derives it, without clock or I/O. contact.ts collects the facts.
//
// The state decides no vote: a member in `works` may be wrong, and its calls then find no quorum.

import { obstacleText } from './obstacle-text.ts'
import type { Obstacle } from './roll-call-rule.ts'

export type CouncilState =
  /** Nothing shows that a call would lack its quorum. */
  | { readonly kind: 'works'; readonly obstacle?: undefined }
  /** This member knows no term yet. Among many members, only a call makes it look for one. */
  | { readonly kind: 'forming'; readonly obstacle: Obstacle | undefined }
  /** Something other than the network of this member stops the grants. */
  | { readonly kind: 'blocked'; readonly obstacle: Obstacle }
  /** Too many voters are silent, but their systems accept connections. They may only be paused. */
  | ({ readonly kind: 'unsure' } & Silence)
  /** Too many voters are unreachable, but half of the members are not. Either side may be the one that goes on. */
  | ({ readonly kind: 'split' } & Silence)
  /** This member has lost the tie, or reaches neither a quorum of voters nor half of the members. */
  | ({ readonly kind: 'cut-off'; readonly hasLostTie: boolean } & Silence)

interface Silence {
  /** The silent voters, never this member. */
  readonly silent: readonly string[]
  /** A review finds it only seconds after the silence has begun. */
  readonly obstacle: Obstacle | undefined
}

/** Whom this member reaches. A process that has ended is neither reached nor silent. */
export interface Reach {
  /** The silent voters. */
  readonly silent: readonly string[]
  /** What the voters that this member misses could do without it. `unreachable` needs failed dials. */
  readonly quorumElsewhere: 'none' | 'silent' | 'unreachable'
  /** It reaches neither a quorum of voters nor half of the members. */
  readonly isOutnumbered: boolean
}

export interface CouncilFacts extends Reach {
  readonly hasTerm: boolean
  readonly hasLostTie: boolean
  readonly obstacle: Obstacle | undefined
}

const WORKS: CouncilState = { kind: 'works' }

export function stateOf(facts: CouncilFacts): CouncilState {
  const { hasLostTie, obstacle, quorumElsewhere, silent } = facts
  if (hasLostTie || facts.isOutnumbered) return { kind: 'cut-off', hasLostTie, silent, obstacle }
  if (quorumElsewhere === 'unreachable') return { kind: 'split', silent, obstacle }
  if (quorumElsewhere === 'silent') return { kind: 'unsure', silent, obstacle }
  if (!facts.hasTerm) return { kind: 'forming', obstacle }
  return obstacle === undefined ? WORKS : { kind: 'blocked', obstacle }
}

/** Why calls find no quorum, with the next step; undefined if that is unknown. */
export function problemOf({ obstacle }: CouncilState): string | undefined {
  return obstacle && obstacleText(obstacle)
}

/** Whether the voters that this member misses may decide without it, even if they are only paused. */
export const lacksVoters = (state: CouncilState): boolean => 'silent' in state

/** Whether the network separates this member from voters that may decide without it. */
export const isApart = ({ kind }: CouncilState): boolean => kind === 'split' || kind === 'cut-off'

/** Whether the obstacle is likely to outlast a vote. */
export function isLasting({ obstacle }: CouncilState): boolean {
  return ['absent', 'fenced', 'leases', 'outdated', 'overruled'].includes(obstacle?.kind ?? '')
}

/** Whether other members may grant keys without this council, so that its holders must stop. */
export const isFenced = ({ obstacle }: CouncilState): boolean =>
  obstacle?.kind === 'fenced' || obstacle?.kind === 'overruled'
