// The faults that defaults.test.ts plays. Each ends with as many pods as it began with.

import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { vi } from 'vitest'
import { type Database, msToNextNight, PATIENTLY, type Pod } from './billing.ts'
import { repeatsTo, separate } from './hosts.ts'
import type { Fault, Stage } from './trial.ts'

/** The longest lease, and the time to repeat a run after it. */
const PARTITION_MS = 40_000
/** How long the platform still lists a pod that has fallen silent. It is well above the wait for a lock. */
const NOTICE_MS = 15_000
const OUTAGE_MS = 8000

const eventually = (check: () => Promise<void>) => vi.waitFor(check, PATIENTLY)

/** The pods must end by themselves, although they have open connections to the database. */
async function shutDown({ service }: Stage, pods: readonly Pod[]): Promise<void> {
  for (const status of await service.signal(pods, 'SIGTERM')) assert.equal(status, 0)
  await service.unlist(pods)
}

async function kill({ service }: Stage, pods = service.serving): Promise<void> {
  await service.signal(pods, 'SIGKILL')
  await service.unlist(pods)
}

async function restartAll(stage: Stage): Promise<void> {
  await kill(stage)
  await Promise.all([stage.service.releaseBilling(), stage.service.start(stage.size)])
}

// ---- deployments ----------------------------------------------------------------------------

export const rollingDeployment: Fault = async (stage) => {
  for (const old of stage.service.serving) {
    await stage.service.start(1)
    await shutDown(stage, [old])
  }
  await stage.changePrice()
  await stage.clients.drain()
  assert.deepEqual(stage.judge.failures(stage.fromMs), [])
}

/** The old pods get their signal too late to leave. One of them is in the middle of a run. */
export const deploymentWithoutNetwork: Fault = async (stage) => {
  const { service, clients, size } = stage
  const old = service.serving
  await service.holdBilling()
  await service.start(size)
  service.withdraw(old)
  await clients.drain(old)
  await Promise.all(old.map(({ host }) => host.ip('link delete eth0')))
  void service.signal(old, 'SIGTERM')
  await Promise.all([service.releaseBilling(), stage.changePrice(), sleep(NOTICE_MS)])
  await kill(stage, old)
}

export const restartBySignal: Fault = async (stage) => {
  await shutDown(stage, stage.service.serving)
  await stage.service.start(stage.size)
}

// ---- one pod --------------------------------------------------------------------------------

/** The run outlasts `leave()`, and has a statement open when its pod closes the pool. */
export const shutdownOfRunner: Fault = async (stage) => {
  const { service } = stage
  await shutDown(stage, [await service.holdBilling()])
  await Promise.all([service.releaseBilling(), stage.changePrice(), service.start(1)])
}

export const killOfRunner: Fault = async (stage) => {
  const { service } = stage
  await kill(stage, [await service.holdBilling()])
  await Promise.all([service.releaseBilling(), stage.changePrice(), service.start(1)])
}

export const pauseOfRunner: Fault = async ({ service, away, changePrice }) => {
  const pod = await service.holdBilling()
  const other = service.serving.find((one) => one !== pod)
  away.add(pod)
  pod.process.signal('SIGSTOP')
  const changed = changePrice(other)
  await Promise.all([service.releaseBilling(), sleep(10_000)])
  pod.process.signal('SIGCONT')
  await changed
}

export const lossOfHost =
  (at: number): Fault =>
  async ({ service, changePrice }) => {
    const lost = service.serving[at] as Pod
    await service.holdBilling()
    await lost.host.cut()
    await service.signal([lost], 'SIGKILL')
    await Promise.all([service.releaseBilling(), changePrice(), sleep(NOTICE_MS)])
    await service.unlist([lost])
    await service.start(1)
  }

// ---- partitions -----------------------------------------------------------------------------

/** Both sides reach the database. A run ends behind the partition, within half of its lease. */
export const partition: Fault = async ({ service, clients, away, size, changePrice }) => {
  const runner = await service.holdBilling()
  const others = service.serving.filter((pod) => pod !== runner)
  const hosts = others.map(({ host }) => host)
  const heal = await separate(runner.host, hosts)
  const unready = async () => {
    const answers = await Promise.all(service.serving.map((pod) => clients.ask('/ready', pod)))
    return answers.flatMap((one) => (one?.status === 503 ? one.pod : []))
  }
  async function checkSides() {
    await eventually(async () => assert.equal((await unready()).length, 1))
    const [loser] = (await unready()) as [Pod]
    const winner = service.serving.find((pod) => pod !== loser)
    assert(size === 2 || loser === runner, 'the larger side goes on')
    away.add(loser)
    await clients.ask('/flags/of-the-loser', loser)
    await eventually(async () =>
      assert.match((await clients.ask('/flags', winner))?.body ?? '', /of-the-loser/),
    )
    assert.match((await changePrice(loser))?.body ?? '', /cut off/)
  }
  const release = sleep(10_000).then(() => service.releaseBilling())
  await Promise.all([checkSides(), release, sleep(PARTITION_MS)]).finally(heal)
  await eventually(async () => assert.equal((await unready()).length, 0))
}

/** The host reaches neither the others, nor the database, nor the name server. No run is open when that begins. */
export const isolation: Fault = async ({ service, away, size, changePrice }) => {
  const [pod, other] = service.serving as [Pod, Pod?]
  await service.nextCharge()
  await sleep(1000)
  if (size > 1) away.add(pod)
  await pod.host.cut()
  await Promise.all([other && changePrice(other), sleep(PARTITION_MS)])
  await pod.host.heal()
  // A statement of the application hangs until its connection tries again, and holds up the edits of its document.
  while (await repeatsTo(pod.host, service.primary.host)) await sleep(250)
}

// ---- kills of all ---------------------------------------------------------------------------

/** The kill comes 0.1 s after a charge, and the start after the time of the next run. */
export const killAcrossNight: Fault = async (stage) => {
  await stage.service.nextCharge()
  await sleep(100)
  await kill(stage)
  await sleep(msToNextNight() + 100)
  await stage.service.start(stage.size)
}

export const killAsRunBegins: Fault = async (stage) => {
  await stage.service.holdBilling()
  await restartAll(stage)
}

export const killAfterAnswers: Fault = async (stage) => {
  const { service, clients } = stage
  await service.holdBilling()
  await clients.useUp('/quota/last-second')
  await Promise.all([clients.useUp('/login/last-second'), clients.round()])
  await restartAll(stage)
}

// ---- the database ---------------------------------------------------------------------------

/** Resolves when the store has written to the new primary. It tries once a second. */
async function switchTo({ service }: Stage, replica: Database): Promise<void> {
  const size = () =>
    replica.server.query("SELECT sum(length(bytes)) FROM hearsay_store.state WHERE label = 'shop'")
  const before = await size()
  await service.switchTo(replica)
  await eventually(async () => assert.notDeepEqual(await size(), before))
}

/** The primary crashes in the middle of a run, and its synchronous replica is promoted. */
export const failover: Fault = async (stage) => {
  const { service, changePrice } = stage
  const { server } = service.primary
  const replica = await service.addReplica()
  await server.query("ALTER SYSTEM SET synchronous_standby_names = '*'")
  await server.query('SELECT pg_reload_conf()')
  await eventually(async () =>
    assert.deepEqual(await server.query('SELECT sync_state FROM pg_stat_replication'), ['sync']),
  )
  await service.holdBilling()
  await server.crash()
  await sleep(OUTAGE_MS)
  await replica.server.promote()
  await switchTo(stage, replica)
  await Promise.all([service.releaseBilling(), changePrice()])
}

/** The replica lacks a charge, a refusal, flags, and the first edit of a document. */
export const lossyFailover: Fault = async (stage) => {
  const { service, clients, judge, changePrice } = stage
  const old = service.primary
  const replica = await service.addReplica()
  await replica.host.cut()
  await Promise.all([clients.ask('/edit/new/before'), clients.useUp('/quota/in-the-lag')])
  await service.nextCharge()
  await sleep(1000)
  await old.server.crash()
  await sleep(OUTAGE_MS)
  await replica.server.promote()
  await replica.host.heal()
  assert.deepEqual(await replica.server.query("SELECT id FROM documents WHERE id = 'new'"), [])
  await switchTo(stage, replica)
  await old.host.cut()
  await old.server.start()
  judge.formerServers.push(old.server)
  await changePrice()
  assert.equal((await clients.ask('/edit/new/after'))?.body, '2')
}
