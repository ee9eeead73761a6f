// The production rule, and the unsafe ones that the enumeration must reject.

import {
  isReached,
  NEAREST,
  renews,
  type Tally,
  takes,
  type View,
} from '../../src/host/coordination/leases/protocol/rule.ts'
import { CALLER } from './world.ts'

export interface Rule {
  readonly takes: (tally: Tally) => boolean
  readonly renews: (tally: Tally) => boolean
}

export const PRODUCTION: Rule = {
  takes: (tally) => isReached(takes, tally),
  renews: (tally) => isReached(renews, tally),
}

/** Release 0.5.0 asks until three agree, and wins if fewer were silent. */
export function takesBefore({ agreed, horizon }: Tally): boolean {
  let [votes, silent] = [0, 0]
  for (const name of horizon()) {
    if (!agreed.has(name)) silent++
    else if (++votes === NEAREST) break
  }
  return votes > silent
}

const ofNearest =
  (count: number) =>
  ({ agreed, horizon }: Tally) =>
    horizon()
      .slice(0, NEAREST)
      .filter((name) => agreed.has(name)).length >= count

export function withViews(tally: Tally, change: (view: View, name: string) => View): Tally {
  return {
    ...tally,
    viewByName: new Map([...tally.viewByName].map(([name, view]) => [name, change(view, name)])),
  }
}

const taking = (rule: Rule['takes']): Rule => ({ takes: rule, renews: rule })
const reading = (change: Parameters<typeof withViews>[1]) =>
  taking((tally) => PRODUCTION.takes(withViews(tally, change)))

/** Unsafe only where newcomers fill a panel. */
export const WITHOUT_PAST = taking((tally) => PRODUCTION.takes({ ...tally, horizon: () => [] }))

export const UNSAFE: Readonly<Record<string, Rule>> = {
  'the vote of 0.5.0': taking(takesBefore),
  'the renewal of 0.5.0': { ...PRODUCTION, renews: ofNearest(1) },
  'two of three take': taking(ofNearest(2)),
  'two of three renew': { ...PRODUCTION, renews: ofNearest(2) },
  'one of a pair renews without contact': {
    ...PRODUCTION,
    renews: (tally) => PRODUCTION.renews({ ...tally, isInContact: () => true }),
  },
  'one of any panel renews in contact': {
    ...PRODUCTION,
    renews: (tally) =>
      ofNearest(1)(tally) && tally.horizon().length > 2 && tally.horizon().every(tally.isInContact),
  },
  'a tie is broken in contact': {
    ...PRODUCTION,
    takes: (tally) => PRODUCTION.takes({ ...tally, isCutOff: () => true }),
  },
  'voters report no panels': reading((view, name) =>
    name === CALLER ? view : { ...view, panels: [] },
  ),
  'earlier panels are dropped': reading((view) => ({ ...view, panels: view.panels?.slice(0, 1) })),
  'newcomers count as settled': reading((view) => ({ ...view, isNew: false })),
}
