// Checks that a lock or an update that has resolved loses no change, although a fault meets its holder between its read and its write.
//
// Each process keeps a section open on a list of its own, and writes when a fault strikes it. Another member then appends
// to the same list. An update cannot wait like that, so it only begins just before each fault.

import type { Node } from 'hearsay'
import { type Call, isReady, type MakeWorkload, NEVER, type Run } from '../world.ts'
import { mayEnd } from './causality.ts'
import { maySplit } from './council.ts'

const NAME = 'cut-off holders'
/** A section writes after this time if no fault comes. */
const OPEN_MS = 20_000
/** The lists of further processes would only make wide storms slow. */
const HOLDERS_MAX = 8

const lists = ({ state }: Node) => state.map<readonly number[]>(NAME)

export const cutOffHolders: MakeWorkload = (world) => {
  const appends: { readonly key: string; readonly call: Call<unknown> }[] = []
  /** Lets the open section of a process write. */
  const wakeByRun = new Map<Run, () => void>()

  function lock(run: Run, owner: Run, between?: Promise<void>, onAbort?: () => void) {
    const key = `lock ${owner.id}`
    const section = async (id: number, signal: AbortSignal) => {
      const ids = lists(run.node).get(key) ?? []
      if (onAbort) signal.addEventListener('abort', onAbort)
      await between
      if (run.pausedUntilMs >= world.nowMs) await world.sleep(run, 0)
      signal.throwIfAborted()
      return await lists(run.node).set(key, [...ids, id])
    }
    const call = world.call(run, 'lock that a fault may meet', (id) =>
      run.node.lock(key, ({ signal }) => section(id, signal)),
    )
    appends.push({ key, call })
  }

  function update(run: Run, owner: Run): void {
    const key = `update ${owner.id}`
    const call = world.call(run, 'update that a fault may meet', (id) =>
      lists(run.node).update(key, (ids = []) => [...ids, id]),
    )
    appends.push({ key, call })
  }

  function open(run: Run): void {
    const { promise, resolve } = Promise.withResolvers<void>()
    const wake = () => {
      if (wakeByRun.get(run) === wake) wakeByRun.delete(run)
      resolve()
    }
    wakeByRun.set(run, wake)
    world.cluster.after(OPEN_MS, wake)
    lock(run, run, promise, wake)
  }

  return {
    start() {},
    act(run) {
      if (isReady(run)) update(run, run)
      if (world.recoveredMs < NEVER) return
      for (const one of world.callers.filter(isReady).slice(0, HOLDERS_MAX))
        if (!wakeByRun.has(one)) open(one)
    },
    afterFault({ other, victim, victims }) {
      if (!isReady(other) || !world.callers.includes(other)) return
      update(other, victim)
      for (const run of new Set([victim, ...victims])) {
        if (!wakeByRun.has(run)) continue
        wakeByRun.get(run)?.()
        lock(other, run)
      }
    },
    check() {
      const reader = world.callers.find(isReady)?.node
      if (reader === undefined || world.plan.splitBrain !== undefined) return
      for (const { call, key } of appends) {
        if (call.value === undefined || mayEnd(world, call)) continue
        if (maySplit(world, undefined, call.atMs, world.nowMs)) continue
        const isKept = lists(reader).get(key)?.includes(call.id) === true
        world.checkThat('change of a cut-off holder is kept', 'delivery', call, isKept, 'is lost')
      }
    },
  }
}
