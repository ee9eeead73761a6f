// Reads the plan of a storm from a file. It checks the whole plan before the run, and rejects an
// invalid value with its place in the file. `plan-params.ts` has the rules for the parameters of
// faults.

import * as v from 'valibot'
import type { StormPlan } from '../sim/storm/plan.ts'
import {
  faultFields,
  flag,
  integer,
  MEMBER_PARAMS,
  nameOrNone,
  names,
  object,
  oneOf,
  time,
  trialFields,
} from './plan-params.ts'

/** A shortened plan may name members whose start it has left out. */
const DRAWN_NAME = /^(heir|impostor|stranger|mute)-\d+$/

const strike = v.variant(
  'kind',
  variantsOf(faultFields).map((entries) => v.object({ atMs: time, ...entries })),
  ({ received }) => `a known fault expected, got ${received}`,
)
const trial = v.variant(
  'kind',
  variantsOf(trialFields).map((entries) => v.object(entries)),
  ({ received }) => `a known trial expected, got ${received}`,
)
const PLAN = v.object(
  {
    seed: integer(0, Number.MAX_SAFE_INTEGER),
    members: names,
    traits: object({
      label: nameOrNone,
      application: oneOf('memberlist', 'serf'),
      keyByte: integer(0, 255),
      joining: oneOf('seeds', 'once'),
      forger: flag,
      packetBytesMax: v.optional(integer(512, 65_507)),
      membersMax: v.optional(integer(2, 100_000)),
      state: v.optional(flag),
      watching: v.optional(flag),
      durability: v.optional(oneOf('none', 'async', 'fsync')),
    }),
    chaosMs: time,
    revive: flag,
    strikes: v.array(strike),
    trials: v.array(trial),
  },
  ({ expected }) => (expected === 'Object' ? 'an object expected' : 'missing'),
)

type Plan = v.InferOutput<typeof PLAN>

/** Parses a plan; throws an error that describes the first invalid value. */
export function planOf(text: string): StormPlan {
  const plan: unknown = JSON.parse(text)
  const { success, output, issues } = v.safeParse(PLAN, plan, { abortEarly: true })
  if (!success) throw new Error(`${v.getDotPath(issues[0]) ?? 'plan'}: ${issues[0].message}`)
  checkTimes(output)
  checkNames(output)
  return plan as StormPlan
}

function variantsOf(table: Readonly<Record<string, v.ObjectEntries>>) {
  return Object.entries(table).map(([kind, entries]) => ({
    kind: v.literal(kind),
    params: object(entries),
  }))
}

function checkTimes({ strikes, chaosMs }: Plan): void {
  for (const [index, { atMs }] of strikes.entries()) {
    const lastMs = strikes[index - 1]?.atMs ?? 0
    if (atMs >= lastMs && atMs <= chaosMs) continue
    throw new Error(`strikes.${index}.atMs: a time from ${lastMs} to ${chaosMs} expected, in order`)
  }
}

function checkNames(plan: Plan): void {
  const known = [...plan.members, ...[...plan.strikes, ...plan.trials].flatMap(startedBy)]
  const twice = known.find((name, index) => known.indexOf(name) !== index)
  if (twice !== undefined) throw new Error(`members: two are called "${twice}"`)
  for (const list of ['strikes', 'trials'] as const) {
    for (const [index, { params }] of plan[list].entries()) {
      const used = MEMBER_PARAMS.map((key) => params[key] || []).flat(3)
      const unknown = used.find((name) => !known.includes(name) && !DRAWN_NAME.test(`${name}`))
      if (unknown) throw new Error(`${list}.${index}.params: no member is called "${unknown}"`)
    }
  }
}

/** The member that a fault or trial starts, or an empty list. */
function startedBy({ kind, params }: v.InferOutput<typeof trial>): unknown {
  if (kind === 'stranger') return params.name
  if (kind === 'mute') return params.who
  return params.newcomer ?? params.as ?? params.heir ?? []
}
