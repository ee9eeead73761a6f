// Draws and plays a scenario: a small service, and what happens to its processes on an ordinary day.

import { Random } from 'hearsay/core'
import { pick } from '../api-storm/plan.ts'
import { CALL_EVERY_MS } from './calls.ts'
import type { Figures } from './figures.ts'
import type { Library } from './library.ts'
import { nameOf, Service } from './service.ts'

const SETTLE_MS = 4000
const AFTERMATH_MS = 12_000

export interface Scenario {
  readonly seed: number
  readonly servers: number
  readonly network: 'lan' | 'lossy' | 'zones' | 'tcp only'
  /** The time between the steps of the event. */
  readonly gapMs: number
  readonly event: keyof typeof EVENTS
}

type Event = (service: Service, gapMs: number) => unknown

const rolling =
  (how: Parameters<Service['end']>[1]): Event =>
  async (service, gapMs) => {
    for (const name of service.cluster.names) {
      service.start()
      await service.sleep(gapMs)
      await service.end(name, how)
    }
  }

const EVENTS = {
  calm: () => {},
  'rolling deployment': rolling('leave'),
  'deployment without leave': rolling('kill'),
  'deployment that removes machines': rolling('crash'),
  async 'blue-green deployment'(service, gapMs) {
    const { names } = service.cluster
    for (const _ of names) service.start()
    await service.sleep(gapMs)
    await Promise.all(names.map((name) => service.end(name, 'leave')))
  },
  'scale-up': (service) => service.cluster.names.map(() => service.start()),
  'scale-down': (service) =>
    Promise.all(service.cluster.names.slice(1).map((name) => service.end(name, 'leave'))),
  async restart(service, gapMs) {
    const name = service.anyName()
    await service.end(name, 'kill')
    await service.sleep(gapMs)
    service.start(name)
  },
  'lost machine': (service) => service.end(service.anyName(), 'crash'),
  block: (service, gapMs) => service.freeze(service.anyName(), gapMs),
  'long pause': (service) => service.freeze(service.anyName(), 20_000),
  async 'busy process'(service) {
    // The releases take different times to start, and the phase of the turns decides how long each call waits.
    await service.sleep(CALL_EVERY_MS - (service.cluster.nowMs % CALL_EVERY_MS))
    service.cluster.busy(service.anyName(), 200)
  },
  'short partition': (service) => service.cluster.partition([service.anyName()], { healMs: 3000 }),
  'reset connections': (service) => service.cluster.disconnect(service.anyName()),
} satisfies Record<string, Event>

export function drawScenario(seed: number): Scenario {
  const random = new Random(seed)
  const events = Object.keys(EVENTS) as Scenario['event'][]
  return {
    seed,
    event: events[seed % events.length] ?? 'calm',
    servers: pick(random, [2, 2, 3, 3, 4, 5]),
    network: pick(random, ['lan', 'lan', 'lan', 'lossy', 'zones', 'tcp only']),
    gapMs: pick(random, [500, 2000, 5000]),
  }
}

export async function playScenario(
  library: Library,
  scenario: Scenario,
  round: number,
): Promise<Figures> {
  const { event, gapMs, network, servers } = scenario
  const seed = 1000 * scenario.seed + round
  const cluster = await library.simCluster({
    seed,
    nodes: Array.from({ length: servers }, (_, at) => nameOf(seed, at)),
    loss: network === 'lossy' ? 0.01 : 0,
    options: { logger: false, tcpOnly: network === 'tcp only' },
  })
  await cluster.run(SETTLE_MS)
  const service = new Service(cluster, library, network === 'zones')
  await cluster.run(SETTLE_MS)
  await cluster.complete(Promise.resolve(EVENTS[event](service, gapMs)), { withinMs: 300_000 })
  await cluster.run(AFTERMATH_MS)
  const figures = await service.finish()
  await cluster.close()
  return figures
}
