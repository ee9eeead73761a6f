// Plays each row of the table of faults for a quarter of an hour, and a healthy day, and asks promtool which alerts fire.

import { test } from 'vitest'
import { type Fault, faultTable, LASTING } from '../../src/host/reports/faults/fault-table.ts'
import { healthyDay } from '../agent/faults/healthy-day.ts'
import { SCENES } from '../agent/faults/scenes.ts'
import { type Play, runSteps, type Stage, stageOf } from '../agent/faults/stage.ts'
import { Scrapes } from './support/alerts.ts'
import { describeWith } from './support/missing.ts'

const STEPS_PER_SCRAPE = 3
/** Most scenes run without a key, so that they can send packets. */
const IGNORED = ['hearsay_exposed']

async function scrape(stage: Stage, scrapes: Scrapes, play: Play, minutes: number) {
  for (let at = 0; at < 2 * minutes; at++) {
    await runSteps(stage, play, at * STEPS_PER_SCRAPE, STEPS_PER_SCRAPE)
    await scrapes.add([...stage.cluster.nodes, ...stage.apart])
  }
}

function alertsOf(fault: Fault): readonly string[] {
  const { alerts } = faultTable[fault]
  const own = 'noneBecause' in alerts ? [] : alerts
  return own.map((name) => `${name.replace('Hearsay', '')}${name === LASTING ? ` ${fault}` : ''}`)
}

describeWith('promtool', 'apt-get install prometheus', 'the shipped alerts', (promtool) => {
  test.each(Object.keys(SCENES) as Fault[])('fire for the fault %s, and end', async (fault) => {
    const { begin, options, alsoFires = [] } = SCENES[fault]
    const stage = await stageOf(options)
    const scrapes = new Scrapes(IGNORED)
    await scrape(stage, scrapes, {}, 1)
    const play = await begin(stage)
    await scrape(stage, scrapes, play, 15)
    await stage.cluster.complete(Promise.resolve(play.end?.()))
    await scrape(stage, scrapes, {}, 12)
    const fires = [...alertsOf(fault), ...alsoFires]
    await scrapes.expect(promtool, { within: '1h', fires }, { within: '1m', fires: [] })
  })

  test('stay silent for a burst of errors, and for one error in three minutes', async () => {
    const stage = await stageOf()
    const scrapes = new Scrapes(IGNORED)
    const { step } = await SCENES.listener.begin(stage)
    await scrape(stage, scrapes, { step: (at) => at % 18 === 0 && step?.(at) }, 20)
    await scrape(stage, scrapes, { step: (at) => step?.(at) }, 3)
    await scrape(stage, scrapes, {}, 15)
    await scrapes.expect(promtool, { within: '1h', fires: [] })
  })

  test('stay silent through a healthy day', async () => {
    const stage = await stageOf()
    const scrapes = new Scrapes(IGNORED)
    await scrape(stage, scrapes, healthyDay(stage), 60)
    await scrapes.expect(promtool, { within: '2h', fires: [] })
  })
})
