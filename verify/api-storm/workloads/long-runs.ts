// Checks when the key of a leaving process becomes free: once its run has ended or it has exited, and
// not before. The runs ignore their signals, and another member waits for each key.

import { pick } from '../plan.ts'
import { type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { isCalm } from './conditions.ts'
import { hasCouncil, type Quorum } from './council.ts'

const KINDS = ['lock', 'once', 'singleton'] as const
/** When a run ends, from the call of `leave()`: before it, during it, after it, or never. */
const ENDS_MS = [-5, 0, 2000, 6000, 9000, NEVER, NEVER]
/** As after a kill: the others know within a second, and a waiting member then has to win the vote. */
const FREE_MS = 3000
const LEASE_MS = 30_000
const WAIT_MS = 60_000

interface LongRun {
  readonly key: string
  readonly kind: (typeof KINDS)[number]
  readonly quorum: Quorum
  readonly holder: Run
  readonly rival: Run
  beganMs: number
  endedMs: number
  /** When the rival began a run of its own. */
  takenMs: number
  /** When the call of the rival resolved. */
  answeredMs: number
}

export const longRuns: MakeWorkload = (world, random) => {
  const all: LongRun[] = []

  async function hold(one: LongRun, untilMs: number): Promise<void> {
    if (one.beganMs < NEVER) return
    one.beganMs = world.nowMs
    if (world.active.includes(one.rival)) void compete(one)
    if (untilMs === NEVER) await new Promise(() => {})
    await world.sleep(one.holder, Math.max(0, untilMs - world.nowMs))
    one.endedMs = world.nowMs
  }

  async function compete(one: LongRun): Promise<void> {
    const hasResolved = await ask(one, one.rival, () => {
      one.takenMs = Math.min(one.takenMs, world.nowMs)
    })
    if (hasResolved) one.answeredMs = world.nowMs
  }

  return {
    start() {},
    act() {},
    beforeLeave(holder, inMs) {
      const rival = world.active.findLast((one) => one !== holder)
      if (rival === undefined || random.chance(0.3)) return
      const one: LongRun = {
        key: `long run ${all.length}`,
        kind: pick(random, KINDS),
        quorum: pick(random, [undefined, undefined, 'majority'] as const),
        ...{ holder, rival, beganMs: NEVER, endedMs: NEVER, takenMs: NEVER, answeredMs: NEVER },
      }
      const untilMs = world.nowMs + inMs + pick(random, ENDS_MS)
      all.push(one)
      void ask(one, holder, () => hold(one, untilMs))
    },
    check() {
      for (const one of all) if (one.beganMs <= one.holder.stopMs) checkRun(world, one)
    },
  }
}

/** Resolves with whether the call did. The call of a holder may never settle, since its process exits. */
async function ask({ key, kind, quorum }: LongRun, { node }: Run, job: () => unknown) {
  const options = { quorum, timeoutMs: WAIT_MS }
  try {
    if (kind === 'singleton') node.singleton(key, job, { quorum })
    else if (kind === 'lock') await node.lock(key, job, options)
    else await node.once(key, job, { ttlMs: 3_600_000, wait: true, ...options })
    return true
  } catch {
    return false
  }
}

/** An exit frees the same keys as a kill. With `tcpOnly`, a closed connection counts only as silence. */
function exitKnownMs({ plan }: World): number {
  return plan.network === 'tcp-only' ? LEASE_MS : 0
}

function checkRun(world: World, one: LongRun): void {
  const { beganMs, endedMs, holder, key, kind, quorum, rival, takenMs } = one
  // A singleton keeps its key after its task has returned.
  const overMs = kind === 'singleton' ? Math.max(endedMs, holder.stopMs) : endedMs
  const freeMs = Math.min(overMs, holder.exitMs)
  const hasEnded = overMs <= holder.exitMs
  const limitMs = FREE_MS + world.slackMs + (hasEnded ? 0 : exitKnownMs(world))
  if (holder.stopMs === NEVER || !isCalm(world, beganMs, freeMs + limitMs)) return
  const times = `leaves at ${Math.round(holder.stopMs)} ms and exits at ${Math.round(holder.exitMs)} ms`
  const what = `${kind} "${key}" with quorum ${quorum} of ${holder.id}, which ${times}; its ${hasEnded ? 'end' : 'exit'}`
  const free = { what, atMs: freeMs }
  const taken = `goes to ${rival.id} at ${Math.round(takenMs)} ms`
  world.checkThat('key stays taken during its run', 'duplicates', free, takenMs >= freeMs, taken)
  const isDone = kind === 'once' && hasEnded
  if (isDone)
    world.checkThat('finished run is not repeated', 'duplicates', free, takenMs === NEVER, taken)
  const nextMs = isDone ? one.answeredMs : takenMs
  if (rival.stopMs <= Math.min(nextMs, freeMs + limitMs)) return
  if (!hasCouncil(world, freeMs, freeMs + limitMs)) return
  world.checkTime(`key is free after ${hasEnded ? 'its run' : 'the exit'}`, free, nextMs, limitMs)
}
