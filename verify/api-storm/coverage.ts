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
  'leave ends in time': 50,
  'kill is known in time': 5,
  'kill of several is known in time': 40,
  'lost host is known in time': 14,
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
  'singleton moves in time': 15,
  'count loses no hit': 300,
  'presence lists the connections': 140,
  'presence ends in time': 5,
  'ready process has the store': 35,
  'process becomes ready': 40,
  'failed start names the silent member': 3,
  'ready process has the writes before its start': 5,
  'ready process gets a free key in time': 28,
  'join stalls no member': 30,
  'work in progress finishes': 15,
  'work in progress takes effect': 6,
  'leaving process begins no job': 18,
  'key stays taken during its run': 8,
  'key is free after its run': 4,
  'key is free after the exit': 3,
  'finished run is not repeated': 1,
  'cut-off run is repeated': 5,
  'scheduled run happens once': 12,
  'lost runs are counted': 4,
  'held lock is shown': 100,
  'lock ends after its time': 4,
  'late extend rejects': 10,
  'holder is named': 10,
  'one try wins': 5,
  'calls of a process keep their order': 300,
  'lock error has the right reason': 80,
  'most hosts are known in time': 10,
  'member that was cut off alone fails nobody': 1,
  'flood of joins is known in time': 1,
  'half is no majority': 5,
  'side without a quorum gets no key': 12,
  'side with a quorum gets its key': 7,
  'event goes around a broken path': 30,
  'write goes around a broken path': 30,
  'message goes around a broken path': 30,
  'subscriber beyond a broken path is in failed': 30,
  'gap comes while a path is broken': 5,
  'request avoids a broken path': 40,
  'lock avoids a broken path': 12,
  'job avoids a broken path': 12,
  'broken path is named': 8,
  'topic goes on beside a lost relay': 200,
  'relayed write arrives in time': 18,
  'message keeps its time beside a slow member': 900,
  'write keeps its time beside a slow member': 180,
  'key keeps its time beside a slow member': 700,
  'hit keeps its time beside a slow member': 230,
  'spent limit holds beside a slow member': 230,
  'requests avoid a slow member': 2,
  'late packets cause no warning about UDP': 3,
  'storm uses write relays': 1,
  'storm uses the second level of the event tree': 1,
  'storm uses inner waiting lines': 1,
  'storm uses join batches': 1,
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
