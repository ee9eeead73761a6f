// Plays each row of the table of faults: doctor names it at another member, and forgets it after its end.

import { expect, test } from 'vitest'
import { isHealthy } from '../../../src/agent/doctor/findings.ts'
import {
  countedFaults,
  type Fault,
  faultTable,
} from '../../../src/host/reports/faults/fault-table.ts'
import { RECENT_MS } from '../../../src/host/reports/faults/faults.ts'
import { healthyDay } from './healthy-day.ts'
import { SCENES } from './scenes.ts'
import { doctorOn, runSteps, stageOf } from './stage.ts'

/** No caller sees these, so doctor warns on every member. */
const LOSSES: readonly Fault[] = [
  'listener',
  'schema',
  'reader',
  'tick',
  'unawaited',
  'merge',
  'schedule',
]

test.each(Object.keys(SCENES) as Fault[])(
  'doctor on another member names the fault %s until it has ended',
  async (fault) => {
    const { begin, finding, options, steps = 2 } = SCENES[fault]
    const stage = await stageOf(options)
    const { cluster } = stage
    const complaints = async () =>
      (await doctorOn(cluster)).filter(({ severity }) => severity !== 'ok')
    const play = await begin(stage)
    await runSteps(stage, play, 0, steps)
    const found = (await complaints()).filter(({ check, page }) => check === fault && page)
    expect(found).toMatchObject([
      { message: expect.stringMatching(finding), page: `docs/${faultTable[fault].page}` },
    ])
    const isElsewhere = found.every(({ message }) => !message.includes(' on n1 '))
    const isLoss = LOSSES.includes(fault)
    if (isLoss || fault in countedFaults) expect(isHealthy(found)).toBe(isElsewhere && !isLoss)

    await cluster.complete(Promise.resolve(play.end?.()))
    await cluster.run(RECENT_MS + 90_000)
    expect(await complaints()).toEqual([])
  },
)

test('doctor has no warning at any step of a healthy day', async () => {
  const stage = await stageOf()
  const play = healthyDay(stage)
  for (let at = 0; at < 60; at++) {
    await runSteps(stage, play, at, 1)
    const problems = (await doctorOn(stage.cluster)).filter((one) => !isHealthy([one]))
    expect(problems, `step ${at}`).toEqual([])
  }
  const notes = await doctorOn(stage.cluster)
  expect(notes.map(({ check }) => check)).toEqual(expect.arrayContaining(['writes', 'lock-wait']))
})
