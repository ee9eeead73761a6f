// Tests when a process that rejects the join counts as another project on the same machine.

import { expect, test } from 'vitest'
import { ipv4 } from '../../../src/core/index.ts'
import { answering } from '../fake-machine.ts'
import { settled, start } from '../fake-node.ts'

test.each([
  ['localhost', true],
  ['127.0.0.1', true],
  ['localhost:7947', false],
  ['srv:members.internal', false],
])('a node without a key that is rejected at %s starts alone: %s', async (seed, startsAlone) => {
  const failures = [
    { seed, address: ipv4(127, 0, 0, 1, 7947), reason: 'silent', detail: '' },
  ] as const
  const machine = answering(({ kind }) =>
    kind === 'seeds' ? { kind: 'joined', reached: [], failures } : undefined,
  )
  const { node, clock } = start(machine, { seeds: [seed] })
  const isReady = node.ready({ timeoutMs: 1000 }).then(
    () => true,
    () => false,
  )
  await settled()
  clock.run(2000)
  expect(await isReady).toBe(startsAlone)
  await node.close()
})

test.each([
  ['other-key', 1],
  ['closed', 0],
  ['silent', 0],
] as const)(
  'a node without a key starts beside two local processes with the finding %s, and logs %i warnings',
  async (finding, count) => {
    const failures = [7947, 7948].map(
      (port) =>
        ({
          seed: 'localhost',
          address: ipv4(127, 0, 0, 1, port),
          reason: 'silent',
          detail: '',
        }) as const,
    )
    const machine = answering(({ kind }) => {
      if (kind === 'check-seed') return { kind: 'seed-checked', finding }
      return kind === 'seeds' ? { kind: 'joined', reached: [], failures } : undefined
    })
    const { node, clock, lines } = start(machine, { seeds: ['localhost'] })
    const ready = node.ready()
    await settled()
    clock.run(1000)
    await ready
    await settled()
    expect(lines.filter((line) => line.includes('and another key'))).toHaveLength(count)
    await node.close()
  },
)
