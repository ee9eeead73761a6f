// Checks `acquire` and `holder`: handles and sections exclude each other, a forgotten handle ends after its
// time, its late calls do no harm, and `holder` names a member that had the lock during the call.

import type { LockHandle } from 'hearsay'
import { pick } from '../plan.ts'
import { type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { isCalm, stopsIn } from './conditions.ts'
import { hasCouncil } from './council.ts'
import { Executions } from './executions.ts'

const TTL_MS = 400
const OPTIONS = { ttlMs: TTL_MS, leaseMs: 10_000, timeoutMs: 5000 }
const HABITS = ['releases', 'forgets', 'extends', 'section'] as const

type Habit = (typeof HABITS)[number]

export const handles: MakeWorkload = (world, random) => {
  const holds = new Executions(world, 'handle', undefined, OPTIONS.leaseMs)
  const questions: Call<string | undefined>[] = []
  const expiries: { run: Run; atMs: number; endedMs: number }[] = []

  async function use(run: Run, lock: LockHandle, habit: Habit): Promise<void> {
    const expiry = { run, atMs: world.nowMs + TTL_MS, endedMs: NEVER }
    const holding = holds.execute(run, lock, habit === 'releases' ? 100 : NEVER)
    if (habit === 'releases')
      return await holding.then(() => void world.call(run, 'release', lock.release))
    expiries.push(expiry)
    if (habit === 'extends') {
      expiry.atMs += TTL_MS
      lock.extend(2 * TTL_MS).catch(() => {})
    }
    await holding
    expiry.endedMs = world.nowMs
    await world.sleep(run, 100)
    if (lock.signal.reason.reason === 'lost') {
      const isRefused = await lock.extend(TTL_MS).catch(() => true)
      const late = { what: `a late extend of ${run.id}`, atMs: world.nowMs }
      world.checkThat('late extend rejects', 'duplicates', late, isRefused === true, 'resolves')
    }
    await lock.release()
  }

  async function take(run: Run, habit: Habit): Promise<void> {
    if (habit !== 'section') void use(run, await run.node.acquire(holds.key, OPTIONS), habit)
    else await run.node.lock(holds.key, (grant) => holds.execute(run, grant, 20), OPTIONS)
  }

  return {
    start() {},
    act(run) {
      if (random.chance(0.3)) world.call(run, 'acquire', () => take(run, pick(random, HABITS)))
      else if (random.chance(0.5))
        questions.push(world.call(run, 'holder', () => run.node.holder(holds.key)))
    },
    check() {
      for (const call of questions) checkAnswer(world, holds, call)
      for (const { run, atMs, endedMs } of expiries) {
        const untilMs = atMs + 1 + world.slackMs
        if (run.stopMs <= untilMs || !isCalm(world, atMs, untilMs)) continue
        const end = { what: `the expiry of a lock of ${run.id}`, atMs }
        const isOnTime = endedMs >= atMs - 1 && endedMs <= untilMs
        world.checkThat('lock ends after its time', 'time', end, isOnTime, `comes at ${endedMs} ms`)
      }
    },
  }
}

function checkAnswer(world: World, holds: Executions, call: Call<string | undefined>): void {
  const { atMs, error, run, settledMs, value } = call
  if (run.readyMs > atMs || run.stopMs <= settledMs || !isCalm(world, atMs, settledMs)) return
  if (!hasCouncil(world, atMs, settledMs)) return
  // A slow member is named on the word of the voters, from its request for the lock until its release has arrived.
  const marginMs = world.slackMs + 10 * world.plan.delayMs
  const [fromMs, toMs] = [atMs - marginMs, settledMs + marginMs]
  const steady = holds.all.find((one) => one.fromMs < fromMs && one.untilMs > toMs)
  const mayBeNamed = [
    ...holds.all.filter((one) => one.fromMs <= toMs && one.untilMs >= fromMs),
    ...world.calls.filter(
      (one) => one.what === 'acquire' && one.atMs <= toMs && one.settledMs >= fromMs,
    ),
    ...stopsIn(world, fromMs - OPTIONS.leaseMs, toMs).map((one) => ({ run: one })),
  ]
  const isPossible = value === undefined || mayBeNamed.some((one) => one.run.name === value)
  const isRight = !error && (steady ? value === steady.run.name : isPossible)
  const text = `gives ${error?.message ?? value} while ${steady?.run.id ?? 'nobody'} holds the lock`
  world.checkThat('holder is named', 'delivery', call, isRight, text)
}
