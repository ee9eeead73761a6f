// Tracks up to which version each member holds each feed of replicated state, as its notices say.
// The checkers of I4 and I11 use it.

import type { Notice } from '../../core/index.ts'
import type { Observation } from '../observation.ts'
import { PerObserver } from './per-observer.ts'

/** The version up to which a feed is held; versions count within a generation. */
export type Held = Pick<
  Extract<Notice, { kind: 'replica' }>,
  'node' | 'generation' | 'channel' | 'base'
>

/** The feeds that one member holds. */
export interface Holding {
  name: string
  /** By feed: own keys have one entry for a member, shared slots one for each of its runs. */
  readonly byFeed: Map<string, Held>
  /** Members that it has forgotten with all their data, because an operator removed them. */
  readonly forgotten: Set<string>
}

export class Holdings {
  readonly #notes = new PerObserver<Holding>(() => ({
    name: '',
    byFeed: new Map(),
    forgotten: new Set(),
  }))

  /** Handles an observation and returns what its observer then holds. */
  observe(observation: Observation): Holding {
    const holding = this.#notes.of(observation)
    if (observation.kind === 'started') holding.name = observation.config.name
    if (observation.kind === 'notice') follow(holding, observation.notice)
    return holding
  }
}

function follow({ byFeed, forgotten }: Holding, notice: Notice): void {
  if (notice.kind === 'replica') byFeed.set(feedKeyOf(notice), notice)
  if (notice.kind === 'member' && notice.change === 'forget') {
    byFeed.delete(notice.member.name)
    forgotten.add(notice.member.name)
  }
  // Version 0 means that the whole feed is dropped, not that a key was written. If a newer
  // generation has replaced it, a `replica` notice follows.
  const isDrop = notice.kind === 'state' && notice.changes.some(({ version }) => version === 0)
  if (isDrop) byFeed.delete(notice.node)
  if (notice.kind === 'dropped') byFeed.delete(feedKeyOf({ ...notice, channel: 1 }))
}

/** The map key of a feed: the owner for own keys, the owner and generation for shared slots. */
export function feedKeyOf(feed: Pick<Held, 'node' | 'generation' | 'channel'>): string {
  const { node, generation, channel } = feed
  return channel === 0 ? node : `${node} ${generation}`
}

/** Whether `held` covers `wanted`; any version of a newer generation does. */
export function isAtLeast(held: Held | undefined, wanted: Held): boolean {
  if (held === undefined || held.generation < wanted.generation) return false
  return held.generation > wanted.generation || held.base >= wanted.base
}
