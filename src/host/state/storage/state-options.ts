// Checks the option `state`, for real and virtual nodes.

import type { Durability } from '../../../core/index.ts'
import type { NodeOptions } from '../../api/node-api.ts'
import type { StateStore } from '../../api/store-api.ts'
import { isObject } from '../../base/arguments.ts'
import { show } from '../../base/texts.ts'

/** Where and how a node stores its state. Without `dataDir` and `store`, a real node uses the default folder. */
export interface StatePlan {
  readonly dataDir?: string | undefined
  readonly store?: StateStore | undefined
  readonly durability: Durability
}

const DURABILITIES: readonly Durability[] = ['none', 'async', 'fsync']

export function readStateOptions(
  { state = {}, name }: Pick<NodeOptions, 'state' | 'name'>,
  report: (problem: string) => void,
): StatePlan {
  if (!isObject(state)) {
    report(`state: an object expected, got ${show(state)}`)
    return { durability: 'none' }
  }
  const {
    dataDir,
    store,
    durability = 'async',
    ...rest
  } = state as NonNullable<NodeOptions['state']>
  for (const key of Object.keys(rest)) report(`state.${key}: unknown option`)
  if (!DURABILITIES.includes(durability))
    report(`state.durability: one of ${DURABILITIES.join(', ')} expected, got ${show(durability)}`)
  // An undefined value may come from a variable that is not set.
  if ('dataDir' in state) {
    if (typeof dataDir !== 'string' || dataDir === '' || dataDir.includes('\0'))
      report(`state.dataDir: the path of a folder expected, got ${show(dataDir)}`)
    // The folder belongs to one member, but a default name depends on which port is free.
    if (name === undefined) report('name: needed with state.dataDir, which belongs to one member')
  }
  if ('store' in state) {
    if (typeof store?.append !== 'function')
      report(`state.store: the result of postgresStore(pool) expected, got ${show(store)}`)
    if ('dataDir' in state || durability === 'none')
      report(
        "state.store: it replaces the data folder, so leave out dataDir and durability: 'none'",
      )
  }
  return { dataDir, store, durability }
}
