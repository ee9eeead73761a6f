// Every adapter names a wrong argument when it is set up.

import { afterEach, expect, test, vi } from 'vitest'
import { runOnce } from '../../../src/adapters/once.ts'
import { ADAPTERS, NAME, pair } from './table.ts'

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

/** The warnings of the process, and the error. */
function complaintsOf(setUp: () => unknown): string {
  // In a build, the handler of Next.js takes no signals of this process.
  vi.stubEnv('NEXT_PHASE', 'phase-production-build')
  const texts: unknown[] = []
  vi.spyOn(process, 'emitWarning').mockImplementation((text) => void texts.push(text))
  try {
    setUp()
  } catch (error) {
    texts.push(error)
  }
  return texts.join('\n')
}

const allBut = (name: string) => Object.entries(ADAPTERS).filter(([one]) => one !== name)

test.each(allBut('nextCacheHandler'))(
  '%s names a node that was not awaited',
  async (_, [setUp]) => {
    await using rig = await pair()
    for (const node of [Promise.resolve(rig.node), undefined])
      expect(complaintsOf(() => setUp(node as never, {} as never))).toContain('await createNode()')
  },
)

// That limiter passes its options on to the class of another package.
test.each(allBut('flexibleLimiter'))('%s warns of a misspelled option', async (_, [setUp]) => {
  await using rig = await pair()
  const text = complaintsOf(() => setUp(rig.node, { qourum: 2 } as never)) + rig.lines
  expect(text).toMatch(/ignores.* qourum/)
})

test.each(Object.entries(ADAPTERS))(
  '%s names a wrong value, and no right one',
  async (_, [setUp, wrong = {}]) => {
    await using rig = await pair()
    expect(complaintsOf(() => setUp(rig.node, {} as never))).toBe('')
    for (const option of Object.keys(wrong))
      expect(complaintsOf(() => setUp(rig.node, wrong as never))).toContain(`${option}: `)
  },
)

test('runOnce warns of a job that was called instead of passed', async () => {
  await using rig = await pair()
  expect(complaintsOf(() => runOnce(rig.node, NAME, Promise.resolve() as never))).toBe(
    'hearsay: runOnce has a wrong argument: job: a function expected, got [object Promise]',
  )
})
