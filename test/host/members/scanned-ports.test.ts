// Tests when a process that rejects the join counts as another project on the same machine.

import { expect, test } from 'vitest'
import { ipv4, makeConfig } from '../../../src/core/index.ts'
import type { SeedFinding } from '../../../src/host/members/seed-report.ts'
import { answering } from '../fake-machine.ts'
import { here, settled, start } from '../fake-node.ts'

async function startsAlone(seed: string, label: string, finding: SeedFinding): Promise<boolean> {
  const failures = [
    { seed, address: ipv4(127, 0, 0, 1, 7946), reason: 'self', detail: '' },
    { seed, address: ipv4(127, 0, 0, 1, 7947), reason: 'silent', detail: '' },
  ] as const
  const machine = answering(({ kind }) => {
    if (kind === 'check-seed') return { kind: 'seed-checked', finding }
    return kind === 'seeds' ? { kind: 'joined', reached: [], failures } : undefined
  })
  const config = makeConfig({ name: 'a', advertise: here, label })
  const { node, clock } = start(machine, { config, seeds: [seed] })
  const isReady = node.ready({ timeoutMs: 1000 }).then(
    () => true,
    () => false,
  )
  for (let step = 0; step < 20; step++) {
    await settled()
    clock.run(100)
  }
  await node.close()
  return await isReady
}

test.each([
  ['localhost', true],
  ['127.0.0.1', true],
  ['localhost:7947', false],
  ['srv:members.internal', false],
])('a node without label and key that is rejected at %s starts alone: %s', async (seed, does) => {
  expect(await startsAlone(seed, '', 'other-key')).toBe(does)
})

test.each([
  ['localhost', 'other-label', true],
  ['localhost', 'closed', true],
  ['localhost', 'other-key', false],
  ['localhost', 'silent', false],
  ['srv:members.internal', 'other-label', true],
  ['srv:members.internal', 'closed', false],
] as const)(
  'a node with a label at %s, beside %s, starts alone: %s',
  async (seed, finding, does) => {
    expect(await startsAlone(seed, 'shop', finding)).toBe(does)
  },
)
