// Tests the watch of replicated state that the readers of the HTTP API share.

import { expect, test } from 'vitest'
import { StateLogs } from '../../src/agent/http/state-log.ts'
import type { NodeState } from '../../src/host/api/state-api.ts'

test('a key with the latest expiry that a member can send does not end the process', async () => {
  const key = { node: 'b', key: 'k', version: 1, value: new Uint8Array() }
  async function* watch() {
    yield { kind: 'set', ...key, expiresMs: Number.MAX_SAFE_INTEGER }
  }
  const state = { watch } as unknown as NodeState
  const cursor = new StateLogs({ state, name: 'a', nowMs: () => 0 })
    .own(undefined)
    .cursor(undefined)
  await new Promise(setImmediate)
  expect(cursor.take().map(({ json }) => JSON.parse(json).expires)).toEqual([
    '+275760-09-13T00:00:00.000Z',
  ])
})
