// Checks the row of `owner` and `onOwner`: members that agree on who is alive agree on the owners a second
// later, and listeners receive each change in order.

import type { MakeWorkload, Rule, Run } from '../world.ts'
import { stopsIn } from './conditions.ts'

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f']
/** A second, and the delay of a timer. */
const AGREED_MS = 1020

const livingOf = ({ node }: Run) =>
  node
    .members()
    .filter(({ status }) => status === 'alive' || status === 'suspect')
    .map(({ name }) => name)
    .sort()
    .join()

export const owners: MakeWorkload = (world) => {
  const reported = new Map<string, string | undefined>()
  const report = (rule: Rule, run: Run, text: string) =>
    world.violations.push({ rule, what: `${run.id} at ${Math.round(world.nowMs)} ms ${text}` })
  const changedMsByRun = new Map<Run, number>()
  const waitMs = AGREED_MS + world.slackMs
  const isSteady = (run: Run) =>
    Math.max(changedMsByRun.get(run) ?? 0, run.pausedUntilMs) + waitMs <= world.nowMs

  function checkAgreement(run: Run): void {
    const steady = world.readers.filter(isSteady)
    // A member that leaves gives its keys away before the tables show it.
    if (!steady.includes(run) || stopsIn(world, world.nowMs, world.nowMs).length > 0) return
    const living = livingOf(run)
    const other = steady.find((one) => one !== run && livingOf(one) === living)
    if (other === undefined) return
    world.judge('owners agree in time')
    const key = KEYS.find((one) => run.node.owner(one) !== other.node.owner(one))
    if (key === undefined) return
    // A busy process emits the event of a change some turns after `owner` shows it. And an owner that has lost its lease
    // shows its listeners for a moment that the key is elsewhere.
    world.cluster.after(world.slackMs, () => {
      if (isSteady(run) && isSteady(other) && run.node.owner(key) !== other.node.owner(key))
        report('time', run, `and ${other.id} have different owners for ${key}`)
    })
  }

  return {
    includesAgents: true,
    start(run) {
      for (const kind of ['member-join', 'member-failed', 'member-leave'] as const) {
        run.node.on(kind, () => {
          changedMsByRun.set(run, world.nowMs)
          world.cluster.after(waitMs, () => checkAgreement(run))
        })
      }
      for (const key of KEYS) {
        const id = `${run.id} ${key}`
        reported.set(id, run.startMs < 0 ? run.node.owner(key) : run.name)
        run.node.onOwner(key, ({ owner, previous }) => {
          if (previous !== reported.get(id) || owner === previous)
            report('order', run, `sees ${key} move from ${previous} to ${owner}`)
          reported.set(id, owner)
          world.count('owner changed')
        })
      }
    },
    act() {},
    check() {
      const names = world.active.map(({ name }) => name).sort()
      for (const run of world.active) {
        for (const key of KEYS) {
          const order = run.node.owners(key, world.runs.length)
          const isAgreed = world.active.every(({ node }) => node.owner(key) === order[0])
          if (!isAgreed || `${order.toSorted()}` !== `${names}`)
            report('recovers', run, `has the owners ${order} for ${key}`)
          if (reported.get(`${run.id} ${key}`) !== order[0])
            report('delivery', run, `has missed the last owner of ${key}`)
        }
      }
    },
  }
}
