// The check of recovery grants the advised quota, waits as long as the manual says, and finds each broken promise.

import { expect, test } from 'vitest'
import { newTally, type Tally } from '../../verify/recovery/application.ts'
import { type Loss, play, type Scenario, type Service } from '../../verify/recovery/scenario.ts'

/** The calm need is measured before this time. */
const TRIGGER_MS = 10_000

interface Script {
  readonly trigger?: Scenario['trigger']
  /** The calm need of each member. */
  readonly millicores?: readonly number[]
  readonly loss?: Loss
  /** Changes the tally of each member and second from the trigger on, for `seconds`. */
  readonly harm?: Partial<Tally>
  readonly seconds?: number
}

/** Plays a service whose members each make 1,000 calls a second. */
async function played(script: Script) {
  const { trigger = 'none', millicores = [40, 40], harm, seconds: harmed = 1000 } = script
  const quotas: number[] = []
  let nowMs = 0
  const tallyOf = (cpuMs: number, fromMs: number, seconds: number): Tally => {
    const calm = { calls: 1000, succeeded: 1000, prompt: 1000, published: 1, cpuMs }
    const isHarmed = fromMs >= TRIGGER_MS && fromMs < TRIGGER_MS + harmed * 1000
    const each = { ...newTally(), ...calm, delivered: millicores.length, ...(isHarmed && harm) }
    return Object.fromEntries(
      Object.entries(each).map(([name, count]) => [name, count * seconds]),
    ) as Tally
  }
  const nothing = async () => {}
  const service: Service = {
    get nowMs() {
      return nowMs
    },
    size: millicores.length,
    warmUpSeconds: 0,
    ...{ add: nothing, leave: nothing, load: nothing, close: nothing },
    async run(ms) {
      nowMs += ms
    },
    lose: async () => script.loss ?? { voters: 5, lost: 0 },
    limit: async (quota) => void quotas.push(quota),
    tallies: async (...span) => millicores.map((cpuMs) => tallyOf(cpuMs, ...span)),
  }
  return { quotas, ...(await play(service, { members: service.size, trigger, load: 1 })) }
}

test.each([
  [2, 30, 100],
  [32, 90, 180],
  [33, 90, 270],
])('%i members whose busiest one needs %im get %im', async (members, busiest, quota) => {
  const millicores = Array.from({ length: members }, (_, at) => (at === 0 ? busiest : 20))
  expect(await played({ millicores })).toMatchObject({ quotas: [quota], holds: true })
})

test.each<[string, Partial<Tally>]>([
  ['failed calls', { succeeded: 999 }],
  ['late calls', { prompt: 970 }],
  ['late messages', { delivered: 1 }],
  ['repairs', { cpuMs: 70 }],
])('%s must end within 30 s', async (_, harm) => {
  expect((await played({ harm, seconds: 30 })).holds).toBe(true)
  expect((await played({ harm, seconds: 31 })).holds).toBe(false)
})

test.each([
  [2, 31, false],
  [3, 120, true],
  [3, 121, false],
])(
  'after the loss of %i of five voters, calls may fail for %i s: %s',
  async (lost, seconds, holds) => {
    const script = { loss: { voters: 5, lost }, harm: { succeeded: 900 }, seconds }
    expect((await played({ trigger: 'lost-host', ...script })).holds).toBe(holds)
  },
)

test.each<[Partial<Tally>, boolean]>([
  [{ succeeded: 995 }, true],
  [{ succeeded: 985 }, false],
  [{ failures: 1 }, false],
])('a deployment with %j keeps its promise: %s', async (harm, holds) => {
  expect((await played({ trigger: 'deployment', harm, seconds: 1 })).holds).toBe(holds)
})
