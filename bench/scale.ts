// A large cluster of real cores in virtual time: all join one member, agree, run idle for a minute,
// and must detect a crash. Fails if they do not, or if it takes more work or memory than allowed.
// Time depends on the machine, so it is only reported.
//
//   npm run bench scale -- [--members 1000] [--seconds 60] [--seed 1]

import { Core } from 'hearsay/core'
import { Cluster } from 'hearsay/sim'
import { readFlags } from './support/flags.ts'
import { collectGarbage, cpuMs, emit, progress, round, rssKib } from './support/lines.ts'

/** About a fifth above the counts of the default run, which are the same on every machine. */
const WORK_MAX = { steps: 510_000, packets: 270_000, exchanges: 18_500, bytes: 118_000_000 }
const RSS_KIB_MAX = 1.5 * 1024 * 1024
const DETECTED_MS_MAX = 120_000

const flags = readFlags('npm run bench scale -- [--members 1000] [--seconds 60] [--seed 1]')
const members = flags.number('members', 1000)
const idleMs = flags.number('seconds', 60) * 1000
const seed = flags.number('seed', 1)
const base = { wallMs: performance.now(), cpuMs: cpuMs(), rssKib: rssKib() }
const cluster = new Cluster({
  seed,
  toldMax: 0,
  // Checkers need the rows of transitions; here a million of them would only take time.
  options: { trace: false },
  make: (config, random) => new Core(config, { random }),
})
let peakKib = 0

const ids = Array.from({ length: members }, (_, index) => `m${index + 1}`)
const victim = ids.at(-1) ?? ''
phase('join', () => {
  cluster.form(ids)
  return cluster.settle()
})
phase('idle', () => {
  cluster.run(idleMs)
  return idleMs
})
const failed = phase('crash', () => {
  cluster.crash(victim)
  const alive = ids.slice(0, -1)
  return cluster.runUntil(() => cluster.believe({ alive, suspect: [] }), DETECTED_MS_MAX)
})
report()

/** Runs one part and prints its cost; returns the virtual time, or undefined if it failed. */
function phase(name: string, run: () => number | undefined): number | undefined {
  progress(`${name} …`)
  const before = { wallMs: performance.now(), cpuMs: cpuMs(), steps: steps() }
  const virtualMs = run()
  const wallMs = performance.now() - before.wallMs
  peakKib = Math.max(peakKib, rssKib())
  emit({
    peer: 'hearsay',
    measure: 'scale',
    phase: name,
    n: members,
    virtual_ms: round(virtualMs ?? -1),
    wall_s: round(wallMs / 1000),
    cpu_s: round((cpuMs() - before.cpuMs) / 1000),
    steps: steps() - before.steps,
    steps_per_s: Math.round(((steps() - before.steps) / wallMs) * 1000),
    rss_kib: rssKib(),
  })
  return virtualMs
}

function steps(): number {
  return cluster.population.members.reduce((sum, { process }) => sum + process.steps, 0)
}

function total(counter: string): number {
  return ids.reduce((sum, id) => sum + cluster.counter(id, counter), 0)
}

/** A hash over the final tables of all members: the same for a seed on every machine. */
function checksum(): string {
  let sum = 0
  for (const { process } of cluster.population.members) {
    sum = (Math.imul(sum, 31) + process.machine.viewChecksum()) >>> 0
  }
  return sum.toString(16).padStart(8, '0')
}

function report(): void {
  const wallMs = performance.now() - base.wallMs
  collectGarbage()
  const heldKib = rssKib() - base.rssKib
  const work = {
    steps: steps(),
    packets: cluster.network.tally.sent,
    exchanges: total('push_pulls_dialled_total'),
    bytes: total('packet_bytes_sent_total') + total('stream_bytes_sent_total'),
  }
  const names = Object.keys(work) as (keyof typeof work)[]
  const exceeded = names.filter((name) => work[name] > WORK_MAX[name])
  for (const name of exceeded) progress(`${work[name]} ${name}; the limit is ${WORK_MAX[name]}`)
  const held = failed !== undefined && exceeded.length === 0 && peakKib <= RSS_KIB_MAX
  emit({
    peer: 'hearsay',
    measure: 'scale',
    phase: 'all',
    n: members,
    wall_s: round(wallMs / 1000),
    cpu_s: round((cpuMs() - base.cpuMs) / 1000),
    ...work,
    steps_per_s: Math.round((steps() / wallMs) * 1000),
    rss_peak_kib: peakKib,
    rss_kib_max: RSS_KIB_MAX,
    bytes_per_member: Math.round((heldKib * 1024) / members),
    detected_ms: round(failed ?? -1),
    checksum: checksum(),
    held: held ? 'yes' : 'no',
  })
  process.exitCode = held ? 0 : 1
}
