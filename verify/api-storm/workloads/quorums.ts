// Checks what the council promises in a partition. Both sides ask for new keys, before and after they have failed each
// other. Exactly one side gets them, also of equal halves. With `splitBrain: 'allow'` both do after the verdicts.

import type { Outage } from '../outages.ts'
import { pick } from '../plan.ts'
import { type Call, type MakeWorkload, type Run, votes, type World } from '../world.ts'
import { isOnlyFault } from './conditions.ts'
import { hasCouncil, minimumOf, type Quorum, quorumsOf, seatsMinAt } from './council.ts'

/** By the second time, each side has declared the other one failed. */
const ASK_AT_MS = [0, 22_000]
/** Leaves room for seats that have just fallen silent. */
const WAIT_MS = 12_000

interface Asked {
  readonly call: Call<boolean>
  readonly quorum: Quorum
  readonly outage: Outage
}

export const quorums: MakeWorkload = (world, random) => {
  const asked: Asked[] = []

  function ask(outage: Outage, side: readonly Run[]): void {
    const callers = side.filter((run) => world.callers.includes(run))
    if (callers.length === 0) return
    for (const quorum of quorumsOf(world)) {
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
      const judged = asked.filter(
        ({ call: { atMs, settledMs }, outage }) =>
          settledMs <= outage.toMs &&
          isOnlyFault(world, outage, settledMs) &&
          hasCouncil(world, atMs, settledMs),
      )
      for (const one of judged) checkSide(world, one)
      for (const one of judged) checkBothSides(world, one, judged)
    },
  }
}

function checkSide(world: World, { call, quorum, outage }: Asked): void {
  const { atMs, run, settledMs, value } = call
  const { hasTinyLimits, splitBrain } = world.plan
  const earlier = world.runs.filter((one) => votes(one) && one.startMs < settledMs)
  const voters = earlier.filter(({ stopMs }) => stopMs > settledMs)
  const near = voters.filter(({ name }) => !outage.separates(name, run.name)).length
  const seatsMin = seatsMinAt(world, outage.fromMs)
  const text = `with ${near} of ${voters.length} voters and the quorum ${quorum}`
  const hasSeats = 2 * (voters.length - near) < seatsMin
  const goesAlone = splitBrain === 'allow' && atMs > outage.fromMs
  if ((hasSeats || goesAlone) && near >= minimumOf(world, quorum, earlier.length) && !hasTinyLimits)
    world.checkThat(
      hasSeats ? 'side with a quorum gets its key' : 'each side goes on if that is allowed',
      'partition',
      call,
      value === true,
      `gets no key ${text}: ${call.error?.message}`,
    )
  const lacksSeats = splitBrain === undefined && 2 * near < seatsMin
  if (!lacksSeats && near >= minimumOf(world, quorum, voters.length)) return
  const check = 'side without a quorum gets no key'
  world.checkThat(check, 'partition', call, value === undefined, `is decided ${text}`)
}

/** Needs no knowledge of the seats. */
function checkBothSides(world: World, { call, quorum, outage }: Asked, all: readonly Asked[]) {
  const { hasTinyLimits, splitBrain } = world.plan
  if (quorum !== undefined || splitBrain === 'allow') return
  const other = all.find(
    (one) => one.quorum === undefined && one.call.atMs === call.atMs && one.call.id > call.id,
  )?.call
  if (other === undefined) return
  const winners = [call, other].filter(({ value }) => value === true).length
  const text = `and ${other.run.id} get ${winners} keys: ${(call.error ?? other.error)?.message}`
  const check = outage.kind === 'halves' ? 'one of two halves goes on' : 'one side goes on'
  // Equal halves that share a database need it for their tie.
  const troubles = world.database?.troublesIn(outage.fromMs, call.settledMs) ?? []
  const mayStall = hasTinyLimits || troubles.some(({ isCut }) => !isCut)
  world.checkThat(check, 'partition', call, winners === 1 || (winners === 0 && mayStall), text)
}
