// A virtual cluster, and the councils of its nodes, which no public call shows.

import { vi } from 'vitest'
import { Council } from '../../../../src/host/coordination/council/council.ts'
import type { SimClusterOptions } from '../../../../src/testing/index.ts'
import { settled } from '../rig.ts'

/** Only the nodes of the start have a council here. They start in the order of their names. */
export async function withCouncils({ options, ...more }: SimClusterOptions) {
  using start = vi.spyOn(Council.prototype, 'start')
  const cluster = await settled({ options: { logger: false, ...options }, ...more })
  const councils = [...start.mock.contexts] as Council[]
  const councilOf = (name: string) => councils[Number(name.slice(1)) - 1] as Council
  const kindsOf = (...names: string[]) => names.map((name) => councilOf(name).state.kind)
  return { cluster, councilOf, kindsOf, [Symbol.asyncDispose]: () => cluster.close() }
}
