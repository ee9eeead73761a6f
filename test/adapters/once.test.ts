// Four schedulers with a job each second, in three processes of which one is killed on the way.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { realClock } from '../../src/host/base/clock.ts'
import { Servers } from './support/servers.ts'

const SECONDS = Number(process.env.RUN_SECONDS ?? 12)
const SECOND_MS = 1000
const clock = realClock()
const unixMs = () => clock.now() + clock.wallOffset()

/** The Unix times of all runs, by scheduler. */
function readRuns(file: string): ReadonlyMap<string, readonly number[]> {
  const runs = new Map<string, number[]>()
  for (const line of readFileSync(file, 'utf8').trimEnd().split('\n')) {
    const [, scheduler = '', time = ''] = /^\d+ ([\w-]+).*?(\d{4}-.*Z)$/.exec(line) ?? []
    runs.set(scheduler, [...(runs.get(scheduler) ?? []), Date.parse(time)])
  }
  return runs
}

test('no second runs twice, and only the second in which a process is killed may be missed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-once-'))
  // Only after the processes have ended, since they would create the file again.
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'runs')
  await using servers = await Servers.start('scheduled', file)
  const startMs = unixMs()
  await pause((SECONDS / 2) * SECOND_MS)
  const killedMs = unixMs()
  await servers.all[1].kill()
  const deadMs = unixMs()
  await pause((SECONDS / 2) * SECOND_MS)
  const runs = readRuns(file)

  expect([...runs.keys()].sort()).toEqual(['cron', 'croner', 'nest', 'node-cron'])
  const planned = (ms: number) => Math.floor(ms / SECOND_MS) * SECOND_MS
  for (const times of runs.values()) {
    expect(times).toHaveLength(new Set(times).size)
    // The job of the last second may still wait for its turn.
    const missed: number[] = []
    for (
      let at = planned(startMs) + SECOND_MS;
      at < startMs + (SECONDS - 2) * SECOND_MS;
      at += SECOND_MS
    ) {
      if (!times.includes(at)) missed.push(at)
    }
    expect([[], [planned(killedMs)], [planned(deadMs)]]).toContainEqual(missed)
  }
})
