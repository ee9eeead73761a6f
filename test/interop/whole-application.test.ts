// One application with a rate limit, an interval job, a wide topic and data folders, under steady calls.
// Today's build replaces each of its processes, and then the last release does.

import { afterAll, beforeAll, expect, test } from 'vitest'
import { LAST, TODAY } from './support/builds.ts'
import { Deployment, PLACES, testThatNothingIsLost } from './support/deployment.ts'

/** A topic is wide with more than 16 subscribers, so each replacement changes its route twice. */
const deployment = new Deployment({ family: 233, nodesEach: 6 })

beforeAll(async () => {
  await deployment.begin()
  for (const dist of [TODAY, LAST])
    for (const place of PLACES) await deployment.replace(place, dist)
  await deployment.finish()
})

afterAll(() => deployment.kill())

test('the topic is wide', () => {
  for (const { metrics } of deployment.lives)
    expect(metrics.user_copies_sent_total).toBeGreaterThan(0)
})

testThatNothingIsLost(deployment)
