// Checks what a quorum promises in a partition. Both sides ask for new keys, before and after they have
// failed each other. A side with too few voters must get none, and a side with enough must get each.

import type { Outage } from '../outages.ts'
import { pick } from '../plan.ts'
import { type Call, type MakeWorkload, type Run, votes, type World } from '../world.ts'
import { isOnlyFault, type Quorum, quorumsOf } from './conditions.ts'

const ASK_AT_MS = [0, 20_000]
/** Each of the three nearest voters may be silent for 2 s, and so may the further ones. */
const WAIT_MS = 12_000

interface Asked {
  readonly call: Call<boolean>
  readonly quorum: NonNullable<Quorum>
  readonly outage: Outage
}

export const quorums: MakeWorkload = (world, random) => {
  const asked: Asked[] = []

  function ask(outage: Outage, side: readonly Run[]): void {
    const callers = side.filter((run) => world.callers.includes(run))
    if (callers.length === 0) return
    for (const quorum of quorumsOf(world).filter((one) => one !== undefined)) {
      const run = pick(random, callers)
      const call = world.call(run, 'claim in a partition', (id) =>
        run.node.claim(`partition ${id}`, { quorum, ttlMs: 60_000, timeoutMs: WAIT_MS }),
      )
      asked.push({ call, quorum, outage })
    }
  }

  return {
    start() {},
    act() {},
    afterFault({ kind, forMs, victims }) {
      if (kind !== 'partition' && kind !== 'halves') return
      const outage = world.outages.at(-1) as Outage
      const others = world.active.filter((run) => !victims.includes(run))
      for (const atMs of ASK_AT_MS.filter((ms) => ms + WAIT_MS < forMs))
        for (const side of [victims, others]) world.cluster.after(atMs, () => ask(outage, side))
    },
    check() {
      for (const one of asked) checkSide(world, one)
    },
  }
}

function checkSide(world: World, { call, quorum, outage }: Asked): void {
  const { run, settledMs, value } = call
  if (settledMs > outage.toMs || !isOnlyFault(world, outage, settledMs)) return
  const earlier = world.runs.filter((one) => votes(one) && one.startMs < settledMs)
  const voters = earlier.filter(({ stopMs }) => stopMs > settledMs)
  const near = voters.filter(({ name }) => !outage.separates(name, run.name)).length
  const neededOf = (size: number) => (quorum === 'majority' ? Math.floor(size / 2) + 1 : quorum)
  const text = `with ${near} of ${voters.length} voters and the quorum ${quorum}`
  if (near >= neededOf(earlier.length) && !world.plan.hasTinyLimits) {
    const failure = `gets no key ${text}: ${call.error?.message}`
    world.checkThat('side with a quorum gets its key', 'partition', call, value === true, failure)
  }
  if (near >= neededOf(voters.length)) return
  const isHalf = quorum === 'majority' && 2 * near === voters.length
  // Of two equal halves, a clearly newer one wins.
  if (isHalf && voters.some(({ startMs }) => startMs > 0)) return
  const check = isHalf ? 'half is no majority' : 'side without a quorum gets no key'
  world.checkThat(check, 'partition', call, value === undefined, `is decided ${text}`)
}
