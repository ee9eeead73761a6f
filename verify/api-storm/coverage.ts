// The least number of cases that each rule must judge in a sweep. A rule whose conditions never hold
// passes for ever, so too few cases fail the sweep.

/** Smaller sweeps vary too much to be judged. */
export const SWEEP_SEEDS = 40

/** Cases in 40 seeds: about half of the usual number. */
const CASES_MIN = {
  'message arrives': 1,
  'message arrives in time': 1,
  'send settles in time': 1,
  'request is answered': 1,
  'subscriber is reached': 1,
  'subscribe resolves in time': 1,
  'event arrives': 1,
  'event arrives in time': 1,
  'write arrives in time': 1,
  'copies are limited': 1,
  'ping takes the right protocol': 1,
  'leave ends in time': 1,
  'kill is known in time': 1,
  'kill of several is known in time': 1,
  'lost host is known in time': 1,
  'last member learns soon after the first': 1,
  'failure follows four seconds of silence': 1,
  'members meet again in time': 1,
  'owners agree in time': 1,
  'job runs': 1,
  'job does not run again': 1,
  'singleton moves in time': 1,
  'count loses no hit': 1,
  'presence lists the connections': 1,
  'presence ends in time': 1,
} as const

export type Check = keyof typeof CASES_MIN

/** One line for each check that has judged too few cases in this many seeds. */
export function shortfalls(counts: ReadonlyMap<string, number>, seeds: number): readonly string[] {
  if (seeds < SWEEP_SEEDS) return []
  return Object.entries(CASES_MIN).flatMap(([check, cases]) => {
    const needed = Math.floor((cases * seeds) / SWEEP_SEEDS)
    const judged = counts.get(`judged: ${check}`) ?? 0
    if (judged >= needed) return []
    return `"${check}" judged ${judged} cases, and needs ${needed}; narrow its excuses, or draw its situation more often`
  })
}
