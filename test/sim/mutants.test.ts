// Checks the table of defects for `npm run verify mutants`: the text that each one replaces occurs in its
// file exactly once, and each invariant that storms can break has a defect.

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { allCheckers } from '../../src/sim/index.ts'
import { apiMutants } from '../../verify/mutants/api-table.ts'
import { causalityMutants } from '../../verify/mutants/causality-table.ts'
import { councilMutants } from '../../verify/mutants/council-table.ts'
import { deploymentMutants } from '../../verify/mutants/deployments-table.ts'
import { historyMutants } from '../../verify/mutants/histories-table.ts'
import { jobMutants } from '../../verify/mutants/jobs-table.ts'
import { limitMutants } from '../../verify/mutants/limits-table.ts'
import { stateMutants } from '../../verify/mutants/state-table.ts'
import { testedStateMutants } from '../../verify/mutants/state-tests-table.ts'
import { storeMutants } from '../../verify/mutants/store-table.ts'
import { mutants } from '../../verify/mutants/table.ts'
import { tieMutants } from '../../verify/mutants/ties-table.ts'
import { FLAWS } from '../../verify/sim/proof/flaw.ts'

const src = new URL('../../src/', import.meta.url)

const ofApi = [
  ...apiMutants,
  ...jobMutants,
  ...councilMutants,
  ...deploymentMutants,
  ...limitMutants,
  ...historyMutants,
  ...causalityMutants,
  ...storeMutants,
  ...tieMutants,
]
const all = [...ofApi, ...mutants, ...stateMutants, ...testedStateMutants]

for (const mutant of all) {
  const { name, patches } = mutant
  const folder = ofApi.includes(mutant) ? src : new URL('core/', src)
  test(`the text that ${name} replaces occurs in its file once`, () => {
    for (const { file, find, replace } of patches) {
      const text = readFileSync(new URL(file, folder), 'utf8')
      expect(text.split(find)).toHaveLength(2)
      expect(replace).not.toBe(find)
    }
  })
}

test('every invariant of membership has a defect that breaks it', () => {
  const aims = new Set(mutants.map(({ aim }) => aim))
  const safety = allCheckers().flatMap(({ id }) => (id.startsWith('S') ? [id] : []))
  const compared = ['S18', 'S21']
  const liveness = ['L1', 'L2', 'L3', 'L4', 'L5', 'L6', 'L7']
  const wanted = [...safety, ...compared, ...liveness]
  expect(wanted.filter((id) => !aims.has(id))).toEqual([])
})

test('every defect of replicated state breaks an invariant that its checks can find', () => {
  const byStorms = [...allCheckers().map(({ id }) => id), 'I1', 'I9', 'I10']
  for (const { aim, by } of stateMutants) {
    expect(by === 'storms of state' ? byStorms : FLAWS).toContain(aim)
  }
})

test('every invariant of state that only storms check has a defect', () => {
  const aims = new Set(stateMutants.map(({ aim }) => aim))
  for (const id of ['I4', 'I7', 'I11']) expect(aims).toContain(id)
})

test('names of defects are unique', () => {
  expect(new Set(all.map(({ name }) => name)).size).toBe(all.length)
})
