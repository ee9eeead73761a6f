// The files for containers, run as the manual says: the image, Docker Compose and Kubernetes. Each has
// its own machine, with real engines, which change the host.

import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { root } from '../docs/pages.ts'
import { install } from '../examples/support/example.ts'
import { Compose } from './support/compose.ts'
import { requireDisposableMachine } from './support/disposable.ts'
import { Images } from './support/images.ts'
import { Kubernetes } from './support/kubernetes.ts'
import { Machine } from './support/machine.ts'
import { isImpossible, isMissing } from './support/tools.ts'
import { until } from './support/until.ts'

requireDisposableMachine()

const PODMAN = ['podman', 'runc', 'iptables']
const KUBERNETES = ['containerd', 'etcd', 'kube-apiserver', 'kubelet', 'kubectl', 'coredns']
const file = (path: string) => join(root, path)
const key = execFileSync(process.execPath, [file('dist/agent/main.js'), 'keygen'], {
  encoding: 'utf8',
}).trim()

interface MemberList {
  readonly members: readonly { readonly name: string; readonly status: string }[]
}

/** How many members an agent sees in each status, by the JSON of `hearsay members`. */
function statuses(json: string): Readonly<Record<string, number>> {
  const { members }: MemberList = JSON.parse(json)
  const counts: Record<string, number> = {}
  for (const { status } of members) counts[status] = (counts[status] ?? 0) + 1
  return counts
}

const MEMBERS = ['hearsay', 'members', '-o', 'json']

const isWithoutPodman = isImpossible(...PODMAN)

let images: Images
beforeAll(async () => {
  if (isWithoutPodman) return
  images = await Images.open()
  await images.build('hearsay:0.12.0', file('deploy/Dockerfile'), root)
})
afterAll(() => images?.[Symbol.asyncDispose]())

test.skipIf(isWithoutPodman || isMissing('docker-compose'))(
  'three agents of Docker Compose find each other by one name, and leave when stopped',
  async () => {
    const env = { HEARSAY_KEY: key }
    await using machine = await Machine.start()
    const compose = new Compose(machine, file('deploy/compose.yaml'), env)
    await compose.start(images)
    await compose.run('up', '--detach', '--no-build')
    const members = () => compose.run('exec', '-T', 'agent', ...MEMBERS)
    await until(members, (json) => statuses(json).alive === 3)
    await compose.run('stop')
    const ended = await compose.run('ps', '--all', '--format', '{{.ExitCode}}')
    expect(ended.trim().split('\n')).toEqual(['0', '0', '0'])
  },
)

describe.skipIf(isWithoutPodman || isMissing(...KUBERNETES))('Kubernetes', () => {
  let machine: Machine
  let kubernetes: Kubernetes
  const members = () => kubernetes.run('exec', 'deploy/hearsay', '--', ...MEMBERS)
  const apply = (name: string) => kubernetes.run('apply', '-f', file(`deploy/kubernetes/${name}`))
  const rollOut = (name: string) =>
    kubernetes.run('rollout', 'status', `deployment/${name}`, '--timeout=90s')

  beforeAll(async () => {
    await images.build(
      'pause:1',
      file('test/deploy/support/pause.Dockerfile'),
      file('test/deploy/support'),
    )
    await install('cache')
    await images.build(
      'shop:1',
      file('test/deploy/support/shop.Dockerfile'),
      file('examples/cache'),
    )
    machine = await Machine.start()
    kubernetes = new Kubernetes(machine)
    await kubernetes.start(images, 'hearsay:0.12.0', 'pause:1', 'shop:1')
    await kubernetes.run('create', 'secret', 'generic', 'gossip', `--from-literal=keys=${key}`)
    await apply('gossip.yaml')
  })
  afterAll(() => machine?.[Symbol.asyncDispose]())

  test('three agents find each other, and pass their probes', async () => {
    await apply('agent.yaml')
    await rollOut('hearsay')
    await until(members, (json) => statuses(json).alive === 3)
  })

  test('a restart of all agents loses no shared value, and none is called failed', async () => {
    const agent = ['exec', 'deploy/hearsay', '--', 'hearsay', 'kv']
    await kubernetes.run(...agent, 'set', 'sale', 'yes')
    await kubernetes.run('rollout', 'restart', 'deployment/hearsay')
    await rollOut('hearsay')
    const json = await until(members, (text) => statuses(text).left === 3)
    expect(statuses(json)).toEqual({ alive: 3, left: 3 })
    expect(await kubernetes.run(...agent, 'get', 'sale')).toBe('yes')
  })

  test('an application joins the agents, and leaves when it is deleted', async () => {
    await apply('application.yaml')
    await rollOut('shop')
    await until(members, (json) => statuses(json).alive === 6)
    await kubernetes.run('delete', 'deployment', 'shop')
    const json = await until(members, (text) => statuses(text).alive === 3)
    expect(statuses(json)).toEqual({ alive: 3, left: 6 })
  })
})
