// Checks locks that many calls want at once: of several tries one wins, and a burst of one process
// keeps its order.

import { pick } from '../plan.ts'
import { type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { isCalm } from './conditions.ts'
import { hasCouncil } from './council.ts'
import { Executions } from './executions.ts'
import { type LockCall, LockCalls } from './lock-calls.ts'

const TRIERS_MAX = 4
const BURST_CALLS = 5
/** The share of rounds of calls with tries, and with a burst. */
const SHARE = 0.15

export const contention: MakeWorkload = (world, random) => {
  const calls = new LockCalls(world)
  const rounds: (readonly LockCall[])[] = []
  const chat = new Executions(world, 'chat', undefined)

  function tryTogether(): void {
    const sections = new Executions(world, `try ${rounds.length}`, undefined)
    const triers = world.callers.filter(({ readyMs }) => readyMs < NEVER)
    random.shuffle(triers)
    rounds.push(
      triers.slice(0, TRIERS_MAX).map((run) => calls.ask(run, sections, 200, { timeoutMs: 0 })),
    )
  }

  async function burst(run: Run, apartMs: number): Promise<void> {
    for (let left = BURST_CALLS; left > 0 && run.stopMs === NEVER; left--) {
      calls.ask(run, chat, 10, { timeoutMs: 15_000 })
      if (apartMs > 0) await world.sleep(run, apartMs)
    }
  }

  return {
    start() {},
    act(run) {
      if (random.chance(SHARE)) tryTogether()
      if (random.chance(SHARE)) void burst(run, pick(random, [0, 1, 5]))
    },
    check() {
      calls.check()
      for (const round of rounds) checkTries(world, round)
    },
  }
}

function checkTries(world: World, round: readonly LockCall[]): void {
  const [first, second] = round
  if (first === undefined || second === undefined) return
  const untilMs = Math.max(...round.map(({ call }) => call.settledMs))
  const hasStop = round.some(({ call }) => call.run.stopMs <= untilMs)
  if (hasStop || !isCalm(world, first.call.atMs, untilMs)) return
  if (!hasCouncil(world, first.call.atMs, untilMs)) return
  const hasWinner = round.some(({ beganMs }) => beganMs < NEVER)
  const text = `and ${round.length - 1} other tries all fail: ${first.call.error?.message}`
  world.checkThat('one try wins', 'delivery', first.call, hasWinner, text)
}
