// Every adapter refuses a wrong argument when it is set up.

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
      expect(() => setUp(node as never, {} as never)).toThrow('await createNode()')
  },
)

test.each(Object.entries(ADAPTERS))('%s refuses a misspelled option', async (_, [setUp]) => {
  await using rig = await pair()
  expect(() => setUp(rig.node, { qourum: 2 } as never)).toThrow('qourum: unknown option')
})

test.each(Object.entries(ADAPTERS))(
  '%s names a wrong value, and no right one',
  async (_, [setUp, wrong = {}]) => {
    await using rig = await pair()
    expect(complaintsOf(() => setUp(rig.node, {} as never))).toBe('')
    for (const option of Object.keys(wrong))
      expect(() => setUp(rig.node, wrong as never)).toThrow(`${option}: `)
  },
)

test('runOnce refuses a job that was called instead of passed', async () => {
  await using rig = await pair()
  expect(() => runOnce(rig.node, NAME, Promise.resolve() as never)).toThrow(
    'job: a function expected, got [object Promise]',
  )
})
