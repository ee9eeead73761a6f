// `npm run verify gossip-load`: bounds the packets of each member while much news about members
// spreads. A cluster of cores in virtual time grows tenfold, loses a tenth of its hosts, and then a
// third of the rest. All members must know of each change in time, and no running one may fail.

import { Core } from 'hearsay/core'
import { Cluster } from 'hearsay/sim'
import { readFlags } from '../bench/support/flags.ts'

/** The bound of docs/gossip.md, for every member and every span of whole seconds. */
const BURST_PACKETS = 250
const PACKETS_PER_SECOND = 25
const KNOWN_SECONDS_MAX = 60
/** Rumors still travel after all members know them. */
const AFTER_SECONDS = 10
const JOINS_MS = 2000

const flags = readFlags('npm run verify gossip-load -- [--members 1000] [--seed 1]')
const members = flags.number('members', 0)
const seed = flags.number('seed', 1)
for (const count of members > 0 ? [Math.max(20, members)] : [20, 200, 1000]) play(count)

function play(count: number): void {
  const cluster = new Cluster({
    seed,
    toldMax: 0,
    // Packets are filled before compression, which would only take time here.
    options: { trace: false, compression: false },
    make: (config, random) => new Core(config, { random }),
  })
  const ids = Array.from({ length: count }, (_, at) => `api-${at}`)
  cluster.form(ids.slice(0, count / 10))
  cluster.run(10_000)
  for (const [at, id] of ids.slice(count / 10).entries()) {
    cluster.start(id)
    cluster.agenda.at(cluster.nowMs + (at * JOINS_MS) / count, () => cluster.seeds(id, 'api-0'))
  }
  judge(cluster, count, 'mass join')
  loseEvery(cluster, 10)
  judge(cluster, count, 'lost hosts')
  loseEvery(cluster, 3)
  judge(cluster, count, 'lost zone')
}

function loseEvery(cluster: Cluster, step: number): void {
  for (const [at, id] of cluster.living().entries())
    if (at % step === 2) cluster.crash(id, 'silent')
}

/** Runs the cluster until its news has spread, and prints the verdict. */
function judge(cluster: Cluster, count: number, change: string): void {
  const living = cluster.living()
  const sentBy = (id: string) => cluster.counter(id, 'packets_sent_total')
  const knows = (id: string) => cluster.population.member(id).process.machine.size === living.length
  const meters = living.map((id) => ({ id, before: sentBy(id), sent: sentBy(id), excess: 0 }))
  let knownAt = Number.POSITIVE_INFINITY
  let burst = 0
  for (let second = 1; second <= Math.min(knownAt, KNOWN_SECONDS_MAX) + AFTER_SECONDS; second++) {
    cluster.run(1000)
    for (const meter of meters) {
      const sent = sentBy(meter.id)
      meter.excess = Math.max(0, meter.excess + sent - meter.sent - PACKETS_PER_SECOND)
      meter.sent = sent
      burst = Math.max(burst, meter.excess)
    }
    if (living.every(knows)) knownAt = Math.min(knownAt, second)
  }
  const most = Math.max(...meters.map(({ sent, before }) => sent - before))
  const wrong = living.filter((id) => cluster.counter(id, 'failures_total') > count - living.length)
  const holds = burst <= BURST_PACKETS && knownAt <= KNOWN_SECONDS_MAX && wrong.length === 0
  if (!holds) process.exitCode = 1
  console.log(
    `${holds ? 'ok' : 'FAILED'}: ${count} members, ${change}: all know within ${knownAt} s; ` +
      `a member sends up to ${most} packets, and ${burst} beyond ${PACKETS_PER_SECOND} a second ` +
      `(limit ${BURST_PACKETS}); ${wrong.length} members saw false failures`,
  )
}
