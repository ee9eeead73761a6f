// Longer scenarios that random steps rarely produce: a member that is cut off while others collect
// tombstones, writes held back because of a fast clock, and a power failure of all members.

import { SHARED_KEYS } from '../shared-operation.ts'
import { FlawFound } from './flaw.ts'
import type { Member } from './member.ts'
import {
  deliverOne,
  passTime,
  put,
  putOf,
  type Schedule,
  SKEW_MS,
  shuffled,
  times,
  write,
} from './schedule.ts'

/**
 * Cuts off a member for so long that the others collect tombstones, perhaps after an operator has
 * removed it. Both sides write meanwhile. Then the member returns with its old data.
 */
export function cutOffAndReturn(schedule: Schedule): void {
  const { world, random } = schedule
  const [away, ...others] = shuffled(random, world.living)
  const [first] = others
  if (away === undefined || first === undefined) return
  times(schedule, 6, put)
  passTime(schedule)
  world.partition((member) => (member === away ? 1 : 0))
  for (const other of others) {
    world.reportDead(away, other)
    world.reportDead(other, away)
  }
  times(schedule, 12, put)
  if (random.chance(0.5)) world.command(first, { kind: 'remove', name: away.name })
  for (let left = 3 + random.below(4); left > 0; left--) {
    passTime(schedule)
    if (random.chance(0.3)) times(schedule, 3, put)
  }
  expectCounted(away, others)
  world.heal()
  for (const other of others) {
    world.reportAlive(away, other)
    world.reportAlive(other, away)
  }
}

/**
 * The smaller side of a partition never forgets the larger one: otherwise it would have a majority
 * of its own, and forget deletions that the others have not seen.
 */
function expectCounted(away: Member, others: readonly Member[]): void {
  const { streams, gone } = away.core.state.stats()
  // A member without state counts nobody.
  if (streams === 0 || gone === others.length) return
  const what = `${away.name} is cut off from ${others.length} members, but expects ${gone} to return`
  throw new FlawFound('lost', what)
}

/**
 * Other members hold back a write because the same feed has a stamp in the future. They learn that
 * its writer still holds a key that they have deleted, and must keep their tombstone.
 */
export function waitAtOthers(schedule: Schedule): void {
  const { world, random } = schedule
  const [ahead, other] = shuffled(random, world.living)
  if (ahead === undefined || other === undefined) return
  passTime(schedule)
  world.partition((member) => (member === ahead ? 1 : 0))
  const key = `k${random.below(SHARED_KEYS)}`
  putOf(schedule, ahead, { lattice: 'register', key, isLess: false, number: ++schedule.writes })
  world.setWall(ahead, SKEW_MS)
  putOf(schedule, ahead, {
    lattice: 'register',
    key: 'ahead',
    isLess: false,
    number: ++schedule.writes,
  })
  world.nowMs += 1000
  for (const isLess of [false, true]) {
    putOf(schedule, other, { lattice: 'register', key, isLess, number: ++schedule.writes })
  }
  world.heal()
  for (let left = 2 + random.below(4); left > 0; left--) passTime(schedule)
}

/**
 * A member writes a key, restarts, deletes the key, and writes it again after all have forgotten the deletion.
 * Its disk still has the first value when all members lose power.
 */
export function writeForgottenKey(schedule: Schedule): void {
  const { world, random } = schedule
  const index = world.members.findIndex(({ disk }) => disk !== undefined)
  const putThere = (isLess: boolean) => {
    const writer = world.members[index]
    if (writer === undefined) return
    const lattice = random.chance(0.5) ? 'multi' : 'element'
    for (const key of ['k0', 'k1', 'k2']) {
      putOf(schedule, writer, { lattice, key, isLess, number: ++schedule.writes })
    }
    for (let left = 2; left > 0; left--) passTime(schedule)
  }
  putThere(false)
  const writer = world.members[index]
  if (writer === undefined) return
  world.crash(writer)
  world.restart(writer)
  for (const isLess of [true, false, true]) putThere(isLess)
  loseAllPower(schedule)
}

/** Random writes, and then a power failure of all members. */
export function losePower(schedule: Schedule): void {
  const { random } = schedule
  times(schedule, 12, put)
  times(schedule, 4, write)
  if (random.chance(0.7)) passTime(schedule)
  times(schedule, 8, put)
  times(schedule, 4, write)
  times(schedule, 8, deliverOne)
  loseAllPower(schedule)
}

/** All members lose power at once and restart one after the other. */
function loseAllPower(schedule: Schedule): void {
  const { world, random } = schedule
  const all = shuffled(random, world.living)
  for (const member of all) world.crash(member)
  for (const member of all) {
    world.restart(member)
    if (random.chance(0.5)) times(schedule, 8, deliverOne)
    if (random.chance(0.3)) passTime(schedule)
  }
}
