// The pods of a CronJob beside the other manifests, under a real API server and controller manager.
// The test reports the status of pods in place of a kubelet. Its cases build on each other.

import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { LAST_RELEASE } from '../../verify/releases/last-release.ts'
import { page, programOf, root, writeScratch } from '../docs/pages.ts'
import { Kubernetes } from './support/kubernetes.ts'
import { Machine } from './support/machine.ts'
import { isImpossible } from './support/tools.ts'
import { until } from './support/until.ts'

const PROGRAMS = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl']
const MANIFESTS = [
  'deploy/kubernetes/gossip.yaml',
  'deploy/kubernetes/store.yaml',
  'examples/service/kubernetes.yaml',
]
const READY = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
const UNREADY = { phase: 'Running', conditions: [{ type: 'Ready', status: 'False' }] }
const FINISHED = { phase: 'Succeeded', conditions: [{ type: 'Ready', status: 'False' }] }

let machine: Machine
let kubernetes: Kubernetes

const apply = (path: string) => kubernetes.run('apply', '-f', path)

async function podsOf(selector: string): Promise<string[]> {
  const names = '--output=jsonpath={.items[*].metadata.name}'
  return (await kubernetes.run('get', 'pods', '-l', selector, names)).match(/\S+/g) ?? []
}

/** Waits until the controllers have created so many pods, and gives them the status. */
async function report(selector: string, count: number, status: object): Promise<string[]> {
  const pods = await until(
    () => podsOf(selector),
    ({ length }) => length === count,
  )
  const patch = `--patch=${JSON.stringify({ status })}`
  for (const pod of pods) await kubernetes.run('patch', 'pod', pod, '--subresource=status', patch)
  return pods
}

async function startJob(name: string, status: object): Promise<string> {
  await kubernetes.run('create', 'job', name, '--from=cronjob/shop-cron')
  const [pod = ''] = await report(`job-name=${name}`, 1, status)
  return pod
}

/** Waits until a trial eviction gets this status: 201 if it is allowed, and 429 if a budget refuses it. */
async function expectEviction(pod: string, code: 201 | 429): Promise<void> {
  const evict = async () => JSON.parse(await kubernetes.evict(pod, { dryRun: ['All'] }))
  await expect.poll(evict).toMatchObject({ code })
}

/** Runs the lines of a shell block of the page, from the one with `first` to the one with `last`. */
async function runSteps(first: string, last: string): Promise<void> {
  const block = page('deploy/README.md').blocks.find(({ code }) => code.includes(first))
  const lines = block?.code.split(/(?: &&)?\n */) ?? []
  const lineOf = (start: string) => lines.findIndex((line) => line.startsWith(start))
  const steps = lines.slice(lineOf(first), lineOf(last) + 1)
  expect(steps).not.toEqual([])
  const env = { KUBECONFIG: 'kubeconfig', KUBECACHEDIR: 'cache' }
  await machine.run('sh', ['-ec', steps.join('\n')], env)
}

describe.skipIf(isImpossible(...PROGRAMS))('cron pods', () => {
  let servers: string[]
  let server: string

  beforeAll(async () => {
    machine = await Machine.start()
    kubernetes = new Kubernetes(machine)
    await kubernetes.startControllers()
    for (const path of MANIFESTS) {
      const text = execFileSync('git', ['show', `${LAST_RELEASE.commit}:${path}`], { cwd: root })
      writeFileSync(join(machine.folder, 'released.yaml'), text)
      await apply('released.yaml')
    }
    await apply(join(root, 'deploy/kubernetes-cron.yaml'))
    await report('app=hearsay-store', 3, READY)
    servers = await report('app=shop', 3, READY)
    server = servers[0] ?? ''
  })
  afterAll(() => machine?.[Symbol.asyncDispose]())

  test('a finished one does not block the eviction of a server', async () => {
    await apply(join(root, 'deploy/kubernetes/gossip.yaml'))
    await expectEviction(server, 201)
    await startJob('finished', FINISHED)
    await expectEviction(server, 201)
  })

  test('beside a running one, a drain evicts it, one agent, and only one server', async () => {
    const running = await startJob('running', READY)
    for (const pod of [running, 'hearsay-store-0', server]) await expectEviction(pod, 201)
    expect(JSON.parse(await kubernetes.evict(server))).toMatchObject({ code: 201 })
    await expectEviction(servers[1] ?? '', 429)
    await expectEviction(running, 201)
  })

  test('all present manifests apply over those of the last release', async () => {
    for (const path of MANIFESTS) expect(await apply(join(root, path))).not.toContain('created')
  })

  test('a drain evicts a server and an agent that are not ready, although no other one is', async () => {
    for (const budget of ['gossip', 'hearsay-store']) {
      const selector = budget === 'gossip' ? 'app=shop' : 'app=hearsay-store'
      // The new manifests may have begun a rollout, which replaces some of the pods.
      const pods = await until(async () =>
        report(selector, (await podsOf(selector)).length, UNREADY),
      )
      await kubernetes.run('wait', '--for=jsonpath={.status.currentHealthy}=0', `pdb/${budget}`)
      await expectEviction(pods[0] ?? '', 201)
    }
  })

  test('the restore waits for the servers and agents, and not for the pods of Jobs', async () => {
    await runSteps('kubectl scale', 'kubectl wait')
    expect(await podsOf('gossip=shop')).toEqual([
      expect.stringMatching(/^finished-/),
      expect.stringMatching(/^running-/),
    ])
  })

  test('the steps before a restore end the running one, and keep the finished one', async () => {
    await runSteps('kubectl patch cronjob', 'kubectl delete')
    expect(await podsOf('gossip=shop')).toEqual([expect.stringMatching(/^finished-/)])
    const suspend = '--output=jsonpath={.spec.suspend}'
    expect(await kubernetes.run('get', 'cronjob/shop-cron', suspend)).toBe('true')
  })
})

test.skipIf(isImpossible())('the script of the page does its work, and leaves', async () => {
  await using host = await Machine.start()
  const hearsay = join(root, 'dist/agent/main.js')
  const key = (await host.run('node', [hearsay, 'keygen'])).stdout.trim()
  const env = { HEARSAY_KEY: key, HEARSAY_JOIN: Machine.address, HOME: host.folder }
  const members = () => host.run('node', [hearsay, 'members', '-o', 'json'], env)
  host.serve('node', [hearsay, 'agent', '--label', 'shop', '--name', 'store'], env)
  await until(members)
  const script = writeScratch('deploy/cron.mjs', programOf('deploy/README.md', 'cron.mjs').code)

  expect(await host.run('node', [script], env)).toEqual({
    stdout: 'your work runs here\n',
    stderr: '',
  })
  const rows: { status: string }[] = JSON.parse((await members()).stdout).members
  expect(rows.map(({ status }) => status).sort()).toEqual(['alive', 'left'])
})
