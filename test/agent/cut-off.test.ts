// A member that the others go on without is unready in the agent's API and in doctor, as it is in `hearsay/health`.

import { expect, onTestFinished, test } from 'vitest'
import { serveAgent } from '../../src/agent/index.ts'
import { stored } from '../host/state/storage/store-rig.ts'
import { doctorOn } from './faults/stage.ts'

test('the probe of the agent and doctor report a member that is cut off, until the heal', async () => {
  const { cluster } = await stored(3)
  const agent = await serveAgent(cluster.node('n3'))
  onTestFinished(() => agent.close())
  const statusOf = async (path: string) => (await fetch(new URL(path, agent.url))).status
  const findings = async () =>
    (await doctorOn(cluster, 'n3')).filter(({ check }) => check === 'ready')
  await cluster.run(70_000)
  cluster.partition(['n3'])
  await cluster.run(30_000)
  expect([await statusOf('/v1/live'), await statusOf('/v1/ready')]).toEqual([200, 503])
  expect(await findings()).toMatchObject([
    {
      severity: 'error',
      message: 'this member is cut off, and the other members go on without it',
    },
  ])
  cluster.heal()
  await cluster.run(60_000)
  expect([await statusOf('/v1/ready'), await findings()]).toEqual([200, []])
})
