// The judge of the soak's operations finds each kind of harm.

import { expect, test } from 'vitest'
import { judge, type Run } from '../../verify/soak/operations/judge.ts'

const REPORT = `report ${new Date(2000).toISOString()}`
const MIGRATION = ['migration begins', 'migration is done']
const GOOD = [...MIGRATION, 'a serves port 3000', `${REPORT} begins`, `${REPORT} is done`]

function runOf(texts: readonly string[], differs: Partial<Run> = {}): Run {
  const { startMs = 0 } = differs
  const lines = texts.map((text, index) => ({ text, atMs: startMs + 1000 * index }))
  const ended = { signal: 'SIGTERM', atMs: 13_000 } as const
  return { name: 'a', startMs, lines, ended, status: 0, ...differs }
}

const problemsOf = (...runs: Run[]) => judge(runs).problems

test('a clean run has no problems', () => expect(problemsOf(runOf(GOOD))).toEqual([]))

test('a migration may follow another, but not overlap it', () => {
  const beside = (startMs: number) =>
    problemsOf(runOf(GOOD), runOf(MIGRATION, { name: 'b', startMs }))
  expect([beside(1000), beside(500)]).toEqual([[], ['b migrated beside a']])
})

test.each([
  ['served without its migration', ['starts', 'joins', ...GOOD.slice(2)], {}],
  ['repeated the report', [...GOOD, `${REPORT} begins`], {}],
  ['nobody finished', GOOD.slice(0, -1), {}],
  ['unfinished work', [...GOOD, 'leaves with unfinished work'], {}],
  ['SIGKILL after SIGTERM', GOOD, { status: 'SIGKILL' }],
])('it finds the problem "%s"', (problem, texts, differs) => {
  expect(problemsOf(runOf(texts, differs))).toEqual([expect.stringContaining(problem)])
})
