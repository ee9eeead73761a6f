// Checks the check: plants one change at a time in a copy of today's package, and expects a test of an
// earlier release to report it as a break.

import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { linkTests } from './entry-points.ts'
import type { Release } from './list.ts'
import { tryTests } from './tests.ts'
import { unpack } from './unpack.ts'

interface Plant {
  readonly change: string
  /** The ending of the built files in which `from` becomes `to`. */
  readonly ending: '.js' | '.d.ts'
  readonly from: string
  readonly to: string
}

/** It holds without a plant, and notices each of them. */
const WITNESS = 'test/host/messaging/messages/messages.test.ts'

const PLANTS: readonly Plant[] = [
  {
    change: 'behaviour: a message without a listener fails for another reason',
    ending: '.js',
    from: '"no-listener"',
    to: '"gone"',
  },
  {
    change: 'types: the result of sendAll may lack a field',
    ending: '.d.ts',
    from: 'readonly failed: readonly Refusal[]',
    to: 'readonly failed?: readonly Refusal[]',
  },
]

/** Whether every plant is caught. */
export function checkPlants(release: Release): boolean {
  const folder = unpack(release, 'build/planted')
  linkTests(folder)
  const breaksOf = () => tryTests(release, folder, [WITNESS], 1).breaks
  const [early] = breaksOf()
  if (early !== undefined) {
    console.log(`planted changes: ${WITNESS} FAILS without any; fix that first: ${early.what}`)
    return false
  }
  const caught = PLANTS.filter((plant) => {
    cpSync('dist', join(folder, 'dist'), { recursive: true })
    apply(plant, join(folder, 'dist'))
    const [first] = breaksOf()
    console.log(`planted ${plant.change}: ${first ? `caught by "${first.what}"` : 'NOT CAUGHT'}`)
    return first !== undefined
  })
  return caught.length === PLANTS.length
}

function apply({ ending, from, to }: Plant, dist: string): void {
  const paths = readdirSync(dist, { recursive: true, encoding: 'utf8' })
    .map((name) => join(dist, name))
    .filter((path) => path.endsWith(ending) && readFileSync(path, 'utf8').includes(from))
  if (paths.length === 0)
    throw new Error(`the package lacks ${from}; update that row of verify/releases/planted.ts`)
  for (const path of paths) writeFileSync(path, readFileSync(path, 'utf8').replaceAll(from, to))
}
