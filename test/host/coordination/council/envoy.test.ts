// How long a member waits for the answers of the council.

import { expect, test } from 'vitest'
import { Envoy, type EnvoyParts } from '../../../../src/host/coordination/council/envoy.ts'

/** Polls a seat that is late at once, and returns the time limit of that question if the poll still waits for it. */
async function waitOfPoll(graceMs: number): Promise<number | 'left out'> {
  const asked = Promise.withResolvers<number>()
  const request = (...[, , , { timeoutMs }]: [string, string, string, { timeoutMs: number }]) => {
    asked.resolve(timeoutMs)
    return new Promise(() => {})
  }
  const paths = {
    graceMs,
    patienceMs: 0,
    unlessDoubted: (_: string, asking: unknown) => asking,
    whenLate: (_: string, listener: () => void) => listener(),
  }
  const envoy = new Envoy({ host: { paths, request }, acceptor: {} } as unknown as EnvoyParts)
  const ended = envoy.pollQuickly(['seat']).then(() => 'left out' as const)
  await new Promise(setImmediate)
  return await Promise.race([ended, asked.promise])
}

test('a calm member leaves a late seat out of its first poll', async () => {
  expect(await waitOfPoll(0)).toBe('left out')
})

test('a member that is behind waits for a late seat as long as its own lag explains', async () => {
  expect(await waitOfPoll(6000)).toBe(6000)
})
