// The least number of cases that each rule must judge in a sweep. A rule whose conditions never hold
// passes for ever, so too few cases fail the sweep.

/** Smaller sweeps vary too much to be judged. */
export const SWEEP_SEEDS = 40

/** Cases in 40 seeds: at most half of the usual number. */
const CASES_MIN = {
  'message arrives': 1000,
  'message arrives in time': 250,
  'send settles in time': 300,
  'request is answered': 1200,
  'request finds a handler in time': 120,
  'request reaches its owner': 60,
  'requests are spread': 20,
  'late request does not start': 12,
  'subscriber is reached': 400,
  'published message arrives in time': 50,
  'publish without receipts waits for nobody': 300,
  'loss has a gap': 10,
  'gap has a cause': 30,
  'gap comes in time': 1,
  'subscribe resolves in time': 170,
  'event arrives': 2400,
  'event arrives in time': 2000,
  'write arrives in time': 1100,
  'write for all is readable when it resolves': 200,
  'write for all resolves in time': 40,
  'copies are limited': 20,
  'ping takes the right protocol': 140,
  'leave ends in time': 20,
  'kill is known in time': 5,
  'kill of several is known in time': 40,
  'lost host is known in time': 20,
  'last member learns soon after the first': 20,
  'failure follows four seconds of silence': 20,
  'members meet again in time': 25,
  'owners agree in time': 1200,
  'job runs': 50,
  'job does not run again': 350,
  'call gives up only for a run that began': 400,
  'call waits for a run that succeeded': 50,
  'free lock is taken in time': 50,
  'singleton runs or says why': 30,
  'singleton moves in time': 3,
  'count loses no hit': 300,
  'presence lists the connections': 140,
  'presence ends in time': 5,
  'ready process has the store': 1,
  'process becomes ready': 1,
  'failed start names the silent member': 1,
  'ready process gets a free key in time': 1,
  'join stalls no member': 1,
  'work in progress finishes': 1,
  'work in progress takes effect': 1,
  'leaving process begins no job': 1,
  'key stays taken during its run': 1,
  'key is free after its run': 1,
  'key is free after the exit': 1,
  'finished run is not repeated': 1,
  'cut-off run is repeated': 1,
  'scheduled run happens once': 1,
  'lost runs are counted': 1,
  'held lock is shown': 1,
  'one try wins': 1,
  'calls of a process keep their order': 1,
  'lock error has the right reason': 1,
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
