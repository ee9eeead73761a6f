// The CPU time that work takes in the model, and its calibration against real processes.

import { RATES, sumOf, type Tally } from './application.ts'
import type { Mix } from './real-member.ts'
import type { RealService } from './real-service.ts'
import { nextSecond } from './scenario.ts'

/** In ms, for sender and receiver together. From `--only calibration` on two shared Xeon cores with Node.js 20. */
export const COSTS = { packets: 1, writes: 0.81, dials: 5.24, calls: 0.81 }

type Costs = typeof COSTS
const NAMES = Object.keys(COSTS) as readonly (keyof Costs)[]
const MEMBERS = 8
const SECONDS = 10
/** Each mix has another share of packets, TCP writes, connections and calls. */
const MIXES: readonly Mix[] = [
  { write: 4 },
  { publish: 4 },
  { request: 20 },
  { hit: 20 },
  { lock: 6 },
  { dial: 3 },
  RATES,
]

/** Prints the costs that explain the CPU time of all mixes best, and how well they do. */
export async function calibrate(service: RealService): Promise<void> {
  await service.add(MEMBERS)
  await service.load(Object.assign({}, ...MIXES.toReversed()))
  await service.run(service.warmUpSeconds * 1000)
  const tallies: Tally[] = []
  for (const rates of MIXES) {
    await service.load(rates)
    const fromMs = await nextSecond(service)
    await service.run(SECONDS * 1000)
    tallies.push(sumOf(await service.tallies(fromMs, SECONDS)))
  }
  await service.close()
  const costs = bestCosts(tallies)
  for (const [at, tally] of tallies.entries()) {
    const figures = `${tally.cpuMs.toFixed()} ms, ${predictMs(tally, costs).toFixed()} by the costs`
    console.log(`${JSON.stringify(MIXES[at])}: ${figures}`)
  }
  console.log(NAMES.map((name) => `${name}: ${costs[name].toFixed(2)}`).join(', '))
}

function predictMs(tally: Tally, costs: Costs): number {
  return NAMES.reduce((ms, name) => ms + tally[name] * costs[name], 0)
}

/** Non-negative least squares of the relative errors, by coordinate descent. */
function bestCosts(tallies: readonly Tally[]): Costs {
  const costs = { ...COSTS }
  const sum = (term: (one: Tally) => number) =>
    tallies.reduce((all, one) => all + term(one) / one.cpuMs ** 2, 0)
  for (let round = 0; round < 1000; round++)
    for (const name of NAMES) {
      const slope = sum((one) => one[name] * (one.cpuMs - predictMs(one, costs)))
      costs[name] = Math.max(0, costs[name] + slope / sum((one) => one[name] ** 2))
    }
  return costs
}
