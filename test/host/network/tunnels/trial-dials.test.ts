// A member that is busy or distant during a trial must not make a leaf of a node that accepts connections.

import { expect, test, vi } from 'vitest'
import { ipv4 } from '../../../../src/core/index.ts'
import { TrialDials } from '../../../../src/host/network/tunnels/trial-dials.ts'
import { ManualClock } from '../../../../src/testing/index.ts'

test.each([
  [true, [['ping']]],
  [false, [['ping'], ['dial-failed']]],
])('an overdue dial has until the answer to a ping; connected: %s', (isOpen, sent) => {
  const clock = new ManualClock()
  const alarm = vi.spyOn(clock, 'alarm')
  const transport = { open() {}, close() {} } as never
  const trials = new TrialDials({ clock, transport, tickMs: 1000, takeStreamId: () => 1 })
  const tunnel = { address: ipv4(10, 0, 0, 1, 7946), send: vi.fn() }
  trials.start(tunnel as never)
  const [ring] = alarm.mock.calls[0] ?? []
  ring?.()
  clock.turn()
  if (isOpen) trials.take({ kind: 'opened', stream: 1, peer: tunnel.address })
  trials.onMessage(tunnel as never, { kind: 'pong', number: 0, body: new Uint8Array() })
  expect(tunnel.send.mock.calls).toEqual(sent)
})
