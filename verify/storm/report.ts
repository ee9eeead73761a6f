// The report of a sweep: each failure with the commands that repeat it, then the figures, and a
// summary in one line.

import { writeFileSync } from 'node:fs'
import type { StormPlan } from '../sim/storm/plan.ts'
import { runPlan, type StormOutcome } from '../sim/storm/run.ts'
import { shrinkPlan } from '../sim/storm/shrink.ts'
import type { Sweep } from './sweep.ts'

/** The result of a sweep, for the last line. */
export interface Verdict {
  readonly held: boolean
  readonly line: string
}

/** From this number of storms on, a sweep must contain all faults and transitions. */
const FULL_SWEEP = 300
/** From this number of storms on, a sweep must contain all events of replicated state. */
const FULL_STATE_SWEEP = 40
/** One storm with state can take seconds, and shortening its plan plays it hundreds of times. */
const SHORTEN_MAX_MS = 60_000

/** Required events that are missing in this sweep. */
function missed(sweep: Sweep): readonly string[] {
  const { storms, hasState } = sweep
  return [
    ...(hasState && storms >= FULL_STATE_SWEEP ? sweep.missing('state') : []),
    ...(storms >= FULL_SWEEP ? [...sweep.missing('faults'), ...sweep.missing('turns')] : []),
  ]
}

export function verdictOf(sweep: Sweep, seconds: number): Verdict {
  const part = (kind: 'faults' | 'turns' | 'state'): string => {
    const all = sweep.required(kind).length
    return `${all - sweep.missing(kind).length} of ${all}`
  }
  const line = [
    plural(sweep.storms, 'storm'),
    plural(sweep.failures.length, 'failure'),
    `${part('faults')} faults fired`,
    `${part('turns')} transitions covered`,
    ...(sweep.hasState ? [`${part('state')} of state covered`] : []),
    `${seconds.toFixed(1)} s`,
  ].join(', ')
  return { held: sweep.failures.length === 0 && missed(sweep).length === 0, line }
}

function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

/** All faults of a plan with their times. */
export function tellPlan({ seed, members, traits, chaosMs, strikes, revive, trials }: StormPlan) {
  console.log(`storm ${seed}: ${JSON.stringify(traits)}`)
  console.log(`  ${plural(members.length, 'member')}: ${members.join(' ')}`)
  console.log(`  ${plural(strikes.length, 'strike')} in ${(chaosMs / 1000).toFixed(1)} s:`)
  tellActs({ strikes, trials })
  console.log(`  who is down ${revive ? 'is started again' : 'stays down'} when the calm begins`)
  console.log()
}

function tellActs({ strikes, trials }: Pick<StormPlan, 'strikes' | 'trials'>): void {
  for (const { atMs, kind, params } of strikes) {
    console.log(`    ${String(atMs).padStart(7)} ms  ${kind} ${JSON.stringify(params)}`)
  }
  for (const { kind, params } of trials) {
    console.log(`    in the calm ${kind} ${JSON.stringify(params)}`)
  }
}

/** Number of faults without effect: their members did not run, or had never started. */
export function tellVoid({ plan, counts, failure }: StormOutcome): void {
  // A storm that failed may have ended before its last fault.
  if (failure !== undefined) return
  const struck = Object.entries(counts).filter(([what]) => what.startsWith('fault '))
  const times = struck.reduce((sum, [, one]) => sum + one, 0)
  const none = plan.strikes.length - times
  if (none > 0) console.log(`  ${plural(none, 'strike')} found nobody to befall\n`)
}

/** The failure of one storm: the broken invariant, commands to repeat it, and the shortest plan. */
export function tellFailure(outcome: StormOutcome, again: string, planFile: string): void {
  const { plan, failure, tail } = outcome
  if (failure === undefined) return
  console.log(`storm ${plan.seed}: ${failure.id} at ${(failure.atMs / 1000).toFixed(3)} s`)
  console.log(`  ${failure.what}`)
  console.log(`  again:      ${again}`)
  const short = shortened(plan, failure.id)
  writeFileSync(planFile, `${JSON.stringify(short, undefined, 2)}\n`)
  console.log(`  shortened:  npm run verify storm -- --plan ${planFile}`)
  const kept = `${short.strikes.length} of ${plan.strikes.length}`
  console.log(`  it needs ${kept} strikes in ${plan.members.length} members:`)
  tellActs(short)
  console.log(`  the last ${tail.length} transitions:`)
  for (const line of tail) console.log(`    ${line}`)
}

/** The shortest plan found in time that breaks the same invariant. */
function shortened(plan: StormPlan, id: string): StormPlan {
  console.error(`  shortening the plan, for about ${SHORTEN_MAX_MS / 1000} s at most`)
  const endMs = performance.now() + SHORTEN_MAX_MS
  // Only S18 and S21 need the second run.
  const twice = id === 'S18' || id === 'S21'
  return shrinkPlan(
    plan,
    (one) => performance.now() < endMs && runPlan(one, { twice }).failure?.id === id,
  )
}

/** The figures of a sweep, as text. */
export function tellFigures(sweep: Sweep): void {
  for (const [what, times] of sweep.counts) console.log(`${what.padEnd(44)}${times}`)
  console.log(`\n${'bound'.padEnd(8)}${'cases'.padStart(7)}  slowest, of its bound`)
  for (const [id, { cases, worst, worstMs, worstSeed }] of sweep.margins) {
    const share = `${(worst * 100).toFixed(0)} %`
    const slowest = `${share.padStart(5)}  ${(worstMs / 1000).toFixed(1)} s in storm ${worstSeed}`
    console.log(`${id.padEnd(8)}${String(cases).padStart(7)}  ${slowest}`)
  }
  console.log(`\n${(sweep.virtualMs / 3_600_000).toFixed(1)} hours of virtual time`)
  for (const what of missed(sweep)) console.log(`never seen: ${what}`)
}

/** The same data as one value for `-o json`. */
export function jsonReport(sweep: Sweep, { held, line }: Verdict): object {
  return {
    storms: sweep.storms,
    held,
    failures: sweep.failures.map(({ seed, failure }) => ({ seed, ...failure })),
    missing: [...sweep.missing('faults'), ...sweep.missing('turns')],
    ...(sweep.hasState ? { missingOfState: sweep.missing('state') } : {}),
    counts: Object.fromEntries(sweep.counts),
    bounds: Object.fromEntries(sweep.margins),
    virtualMs: sweep.virtualMs,
    summary: line,
  }
}
