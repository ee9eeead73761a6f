// An overloaded handler whose caller runs release 0.5.0.

import { expect, onTestFinished, test, vi } from 'vitest'
import { LoadShedder } from '../../src/host/messaging/requests/load-shedder.ts'
import { createNode } from '../../src/index.ts'
import { distOf } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const FAMILY = 171

test('an earlier release gets a timeout from an overloaded handler, and no failure', async () => {
  using _ = vi.spyOn(LoadShedder.prototype, 'refuses').mockReturnValue(true)
  const [join, bind] = [`${loopback(FAMILY, 1)}:7946`, `${loopback(FAMILY, 2)}:7946`]
  await using node = await createNode({ name: 'new', label: 'load', bind: join, logger: false })
  node.onRequest('work', () => 'done')
  const old = new ReleaseMember(distOf('0.5.0'), { name: 'old', label: 'load', bind, join })
  onTestFinished(async () => void (await old.kill()))
  await until('they meet', async () => ((await old.ask('alive')) as string[]).length === 2, 20_000)
  expect(await old.ask('requestCode', 'new', 'work', { timeoutMs: 3000 })).toBe('HEARSAY_TIMEOUT')
  expect(node.metrics().handler_refusals_total).toBe(1)
})
