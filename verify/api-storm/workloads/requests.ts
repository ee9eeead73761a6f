// Checks the rows of `request` and `query`.

import type { Message, QueryResult } from 'hearsay'
import { pick } from '../plan.ts'
import {
  areWorkers,
  type Call,
  errorAt,
  type MakeWorkload,
  NEVER,
  type Run,
  serves,
  type World,
} from '../world.ts'
import { Arrivals, drawSizes, textOf } from './arrivals.ts'
import { checkRefusals, echo, optionsOf, TYPE } from './types.ts'

/** The handlers by name, with the time that each one works. */
const WORK_MS: Readonly<Record<string, number>> = { quick: 0, short: 300, long: 8000 }
const TIMEOUT_MS = 30_000
/** An open request fails this long after the next run of its member has joined, at the latest. */
const NOTICED_MS = 6000
/** `leaveTimeoutMs`. A handler that starts late in a leave may not end before it. */
const LEAVE_MS = 5000

interface Asked {
  readonly call: Call<QueryResult>
  readonly name: string
  /** Undefined for a query. */
  readonly to: string | undefined
}

export const requests: MakeWorkload = (world, random) => {
  const arrivals = new Arrivals(world)
  const asked: Asked[] = []
  return {
    start(run) {
      if (!serves(run)) return
      for (const [name, workMs] of Object.entries(WORK_MS)) {
        run.node.onRequest(
          name,
          async (message) => {
            arrivals.noteTyped(run, name, message)
            if (workMs > 0) await world.sleep(run, workMs)
            return echo(message.text)
          },
          TYPE,
        )
      }
    },
    act(run) {
      const to = random.chance(0.2) ? undefined : pick(random, world.runs).name
      for (const size of drawSizes(world, random)) {
        const name = pick(random, Object.keys(WORK_MS))
        const call = world.call(run, to ? 'request' : 'query', (id) =>
          ask(run, to, name, textOf(id, size)),
        )
        asked.push({ call, name, to })
      }
    },
    check() {
      for (const one of asked) {
        checkAnswers(world, arrivals, one.call)
        const answered = one.call.value?.answers.map(({ from }) => from) ?? []
        answered.push(...checkRefusals(world, one.call, one.to))
        for (const run of world.runs) {
          const isMeant = (one.to ?? run.name) === run.name
          if (!isMeant || !serves(run) || areWorkers(one.call.run, run)) continue
          world.mustReach(one.call, run, 'request is answered')
          if (!answered.includes(run.name)) checkSilence(world, arrivals, one, run)
        }
      }
    },
  }
}

function ask(
  { node }: Run,
  to: string | undefined,
  name: string,
  text: string,
): PromiseLike<QueryResult> {
  const options = { timeoutMs: TIMEOUT_MS, ...optionsOf(Number.parseInt(text, 10)) }
  if (to === undefined) return node.query(name, text, options)
  const asResult = (answer: Message) => ({ answers: [answer], failed: [], missing: [] })
  return node.request(to, name, text, options).then(asResult)
}

function checkAnswers(world: World, arrivals: Arrivals, call: Call<QueryResult>): void {
  if (call.value === undefined) return
  const { answers, failed, missing } = call.value
  for (const { text } of answers) {
    const id = Number.parseInt(text, 10)
    if (id !== call.id) world.report('restart', call, `receives the answer to ${id}`)
  }
  const answered = answers.map(({ from }) => from)
  arrivals.checkTaken(call, answered)
  const names = [...answered, ...failed.map(({ name }) => name), ...missing]
  if (new Set(names).size < names.length) world.report('duplicates', call, `lists ${names}`)
}

/** Checks that a process had a reason not to answer, and that the caller did not wait in vain. */
function checkSilence(world: World, arrivals: Arrivals, { call, name, to }: Asked, run: Run): void {
  const hasCallerStopped = call.run.stopMs <= call.settledMs
  if (hasCallerStopped && name === 'long') return
  if (world.mustReach(call, run)) {
    world.report('recovers', call, `has no answer of ${run.id}: ${errorAt(call, run)?.message}`)
  }
  const hasBegun = arrivals.of(call).includes(run)
  if (!hasBegun || hasCallerStopped || !world.isHealthy(call.atMs, call.settledMs, call.run, run))
    return
  const hasLeft = run.stopMs < NEVER && !run.isKilled
  const doneMs = arrivals.timeOf(call, run) + (WORK_MS[name] ?? 0)
  const endsInTime = name !== 'long' && doneMs < run.stopMs + LEAVE_MS
  if (hasLeft && endsInTime && !world.plan.hasTinyLimits) {
    world.report('leave', call, `had begun at ${run.id}, which left without an answer`)
  }
  const next = world.runs.find((other) => other.name === to && other.startMs >= run.stopMs)
  if (
    next !== undefined &&
    call.settledMs > next.readyMs + NOTICED_MS &&
    next.stopMs > call.settledMs
  ) {
    world.report('restart', call, `still waits long after the start of ${next.id}`)
  }
}
