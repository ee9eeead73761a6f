// Tests `hearsay doctor` with an agent of another release.

import { expect, test, vi } from 'vitest'
import { packageVersion } from '../../src/agent/version.ts'
import { startAgent } from './support/running-agent.ts'

vi.mock('../../src/agent/version.ts', { spy: true })

async function diagnose(agentVersion: string, ownVersion: string): Promise<string> {
  vi.mocked(packageVersion).mockReturnValue(agentVersion)
  await using agent = await startAgent()
  vi.mocked(packageVersion).mockReturnValue(ownVersion)
  return (await agent.ask('doctor')).out
}

test.each(['0.7.0', '0.10.0'])('doctor of %s says what an earlier agent misses', async (own) => {
  expect(await diagnose('0.6.0', own)).toContain(
    `runs release 0.6.0, so it cannot list what members before ${own} lack`,
  )
})

test.each(['0.7.0', '0.10.0'])('doctor of 0.7.0 trusts an agent of %s', async (version) => {
  expect(await diagnose(version, '0.7.0')).not.toContain('runs release')
})
