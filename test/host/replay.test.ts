// Tests two real cores on the memory transport with a manual clock: the replay of a recording has
// the same effects.

import { expect, test } from 'vitest'
import { Core, type Effect, ipv4, makeConfig, Random } from '../../src/core/index.ts'
import { startNode } from '../../src/host/hearsay.ts'
import { parseJson, type Recorded, recordedLine } from '../../src/host/recorder.ts'
import { ManualClock } from '../../src/testing/manual-clock.ts'
import { settled } from './fake-node.ts'
import { MemoryNetwork } from './memory-transport.ts'

const at = (last: number) => ipv4(127, 0, 0, last, 7946)

/** A core whose effects are kept. */
function listening(name: string, last: number) {
  const core = new Core(makeConfig({ name, advertise: at(last) }), { random: new Random(last) })
  const effects: (readonly Effect[])[] = []
  const step = core.step.bind(core)
  core.step = (now, input) => {
    const out = step(now, input)
    effects.push([...out])
    return out
  }
  return { core, effects }
}

function cluster() {
  const clock = new ManualClock()
  const network = new MemoryNetwork({ later: (run) => clock.soon(run) })
  const start = (name: string, last: number, lines?: string[]) => {
    const { core, effects } = listening(name, last)
    const node = startNode({
      machine: core,
      config: core.config,
      transport: network.bind(at(last)),
      clock,
      resolve: async (seeds) => ({
        targets: seeds.map((seed) => ({ seed, address: at(1) })),
        failures: [],
      }),
      seeds: last === 1 ? [] : ['a'],
      leaveTimeoutMs: 5_000,
      record: (now, input) => lines?.push(recordedLine({ now, input })),
    })
    return { node, effects }
  }
  return { clock, start }
}

test('the replay of a recording has the same effects', async () => {
  const { clock, start } = cluster()
  const lines: string[] = []
  const a = start('a', 1, lines)
  const b = start('b', 2)
  await settled()
  clock.run(1_000)
  expect(a.node.members().map(({ name }) => name)).toEqual(['a', 'b'])
  void b.node.broadcast('deploy', 'now')
  clock.run(3_000)
  await b.node.close()
  clock.run(15_000)
  expect(a.node.members().map(({ status }) => status)).toEqual(['alive', 'failed'])

  const again = listening('a', 1)
  for (const line of lines) {
    const { now, input } = parseJson(line) as Recorded
    again.core.step(now, input)
  }
  expect(again.effects).toEqual(a.effects)
  expect(a.effects.flat().some((effect) => effect.kind === 'send')).toBe(true)
})

test('writes of shared values are recorded and replayed; merges of the application are not', async () => {
  const { clock, start } = cluster()
  const lines: string[] = []
  const a = start('a', 1, lines)
  const b = start('b', 2)
  for (let step = 0; step < 20; step++) {
    await settled()
    clock.run(50)
  }
  const { state } = a.node
  void state.map('m').set('k', 1)
  void state.max('x').offer(0.1)
  void state.custom<number>('u', { merge: Math.max }).merge('k', 1)
  void b.node.state.custom<number>('u', { merge: Math.max }).merge('k', 2)
  await settled()
  clock.run(3_000)

  const again = listening('a', 1)
  for (const line of lines) {
    const { now, input } = parseJson(line) as Recorded
    again.core.step(now, input)
  }
  expect(again.effects.flat().filter(isSend)).toEqual(a.effects.flat().filter(isSend))
  expect(again.core.state.slot('register', 'm', 'k')).toEqual(
    expect.objectContaining({ slots: 1, key: 'k' }),
  )
  // Functions are in no recording: the values are all there, but unmerged.
  expect(again.core.state.slot('custom', 'u', 'k')).toBeUndefined()
  expect(state.custom<number>('u', { merge: Math.max }).get('k')).toBe(2)
})

const isSend = ({ kind }: Effect) => kind === 'send'
