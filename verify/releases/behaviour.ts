// Plays the same seeded applications and faults on two releases, and prints what the later one does worse:
// more failed calls, longer waits, or other results. Each seed draws a scenario and an application of workers.

import { drawApplication } from '../estimates/application.ts'
import { goodAnswers, ORDERS } from '../estimates/play.ts'
import { Figures, findWorse } from './figures.ts'
import { type Library, loadLibrary } from './library.ts'
import { drawScenario, playScenario } from './scenario.ts'

export interface BehaviourOptions {
  readonly earlier: string
  /** Undefined stands for today's package. */
  readonly later: string | undefined
  readonly firstSeed: number
  readonly seeds: number
}

/** Whether nothing has become worse. */
export async function checkBehaviour({
  earlier,
  later,
  firstSeed,
  seeds,
}: BehaviourOptions): Promise<boolean> {
  const [before, now] = [await loadLibrary(earlier), await loadLibrary(later)]
  let breaks = 0
  const compare = async <Plan>(
    plan: Plan,
    play: (library: Library, plan: Plan, round: number) => Promise<Figures>,
  ) => {
    const worse = await findWorse(
      (round) => play(before, plan, round),
      (round) => play(now, plan, round),
    )
    if (worse.length === 0) return
    breaks++
    console.log([`  BREAK ${JSON.stringify(plan)}`, ...worse].join('\n      '))
  }
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    await compare(drawScenario(seed), playScenario)
    await compare(drawApplication(seed), playOrders)
  }
  console.log(
    `behaviour of ${later ?? 'today'} against ${earlier}: ${breaks} of ${2 * seeds} runs are worse`,
  )
  if (breaks > 0) console.log('Add --seed N to play one seed again.')
  return breaks === 0
}

/** Whole percents, since a few orders more or less depend on the turn in which a trouble begins. */
async function playOrders(...run: Parameters<typeof goodAnswers>): Promise<Figures> {
  const failed = ORDERS - (await goodAnswers(...run))
  return new Figures([['percent of orders that fail', Math.floor((100 * failed) / ORDERS)]])
}
