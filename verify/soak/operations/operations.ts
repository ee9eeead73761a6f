// The operations, by the steps of the manual. Each begins and ends with three ready pods of both kinds.

import { renameSync, rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Cluster, newKey } from './cluster.ts'
import { cpuMsOf, limitCpu } from './cpu-limit.ts'

/** After this much CPU time, Node.js itself has started. */
const LOADING_MS = 200

export const OPERATIONS: Readonly<Record<string, (cluster: Cluster) => Promise<void>>> = {
  restart: rollOut,

  async 'restart-agents'(cluster) {
    for (const _ of cluster.all('store')) await replaceAgent(cluster)
  },

  /** A release with a wrong key is undone while its first pod still starts. */
  async undo(cluster) {
    const bad = await cluster.create('shop', { secret: newKey() })
    await sleep(15_000)
    if (await bad.isReady()) cluster.problems.push(`${bad.name} is ready with a wrong key`)
    await cluster.end([bad], 'SIGTERM')
  },

  /** The signal reaches process 1 while it still loads its modules. */
  async 'early-stop'(cluster) {
    const pod = await cluster.create('shop')
    limitCpu(pod, 0.1)
    while ((cpuMsOf(pod.pid) ?? LOADING_MS) < LOADING_MS) await sleep(10)
    await cluster.end([pod], 'SIGTERM')
  },

  async 'scale-to-zero'(cluster) {
    await cluster.end(cluster.all('shop'), 'SIGTERM')
    await cluster.ready(...(await cluster.createShops()))
  },

  async 'replace-all'(cluster) {
    await cluster.end(cluster.pods, 'SIGTERM')
    await cluster.startAll()
  },

  async 'kill-all'(cluster) {
    await cluster.end(cluster.pods, 'SIGKILL')
    await cluster.startAll()
  },

  /** A container keeps its name and address, and crashes at several stages of its start. */
  async 'crash-loop'(cluster) {
    const pod = cluster.oldest('shop')
    for (const afterMs of [0, 500, 1000, 2000, 4000, 8000]) {
      await sleep(afterMs)
      await pod.end('SIGKILL')
      await cluster.start(pod)
    }
    await cluster.ready(pod)
  },

  /** A pod starts after each step. */
  async rotation(cluster) {
    const [old, fresh] = [cluster.secret, newKey()]
    const store = (secret: string) => () => Object.assign(cluster, { secret })
    const keys = (verb: string) => () => cluster.oldest('shop').hearsay(['keys', verb, '-'], fresh)
    const steps = [
      store(`${old},${fresh}`),
      keys('install'),
      store(`${fresh}\n${old}\n`),
      keys('rotate'),
      store(fresh),
      keys('rotate'),
    ]
    for (const step of steps) {
      await step()
      await replaceShop(cluster)
    }
    await replaceAgent(cluster)
  },

  async 'dns-outage'(cluster) {
    cluster.setDns(false)
    await Promise.all([rollOut(cluster), sleep(40_000).then(() => cluster.setDns(true))])
  },

  /** Three pods start under a CPU limit of 100m, and the old ones leave beside them. */
  async 'slow-start'(cluster) {
    const old = cluster.all('shop')
    const slow = await cluster.createShops()
    for (const pod of slow) limitCpu(pod, 0.1)
    const leaves = old.map(async (pod, index) => {
      await sleep(5000 + 2000 * index)
      await cluster.end([pod], 'SIGTERM')
    })
    await Promise.all([cluster.ready(...slow), ...leaves])
    await rollOut(cluster)
  },

  /** The flag is cleared after the backup, and must be back after the restore. */
  async restore(cluster) {
    const first = cluster.oldest('store')
    const backup = `${first.dataDir}/backup`
    const others = cluster.all('store').slice(1)
    await first.hearsay(['data', 'backup', backup])
    await cluster.oldest('shop').ask('3000/sale', 'DELETE')
    await sleep(2000)
    await cluster.end(cluster.pods, 'SIGTERM')
    renameSync(backup, `${first.dataDir}/hearsay.state`)
    for (const { dataDir } of others) rmSync(dataDir, { recursive: true })
    await cluster.startAgents()
    await cluster.ready(...(await cluster.createShops()))
  },
}

async function rollOut(cluster: Cluster): Promise<void> {
  for (const _ of cluster.all('shop')) await replaceShop(cluster)
}

async function replaceShop(cluster: Cluster): Promise<void> {
  await cluster.ready(await cluster.create('shop'))
  await cluster.end([cluster.oldest('shop')], 'SIGTERM')
}

/** An agent keeps its name and folder, and gets a new address. */
async function replaceAgent(cluster: Cluster): Promise<void> {
  const old = cluster.oldest('store')
  await cluster.end([old], 'SIGTERM')
  await cluster.ready(await cluster.create('store', { name: old.name }))
}
