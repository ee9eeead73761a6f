// A virtual cluster of n1, n2 and n3 on which a scene causes its fault.

import { onTestFinished, vi } from 'vitest'
import { checkAgent } from '../../../src/agent/doctor/agent-checks.ts'
import { ipv4 } from '../../../src/core/base/address.ts'
import { Address, Core, Random } from '../../../src/core/index.ts'
import { parseIp } from '../../../src/host/base/ip-text.ts'
import { type Node, type NodeParts, startNode } from '../../../src/host/index.ts'
import { Network } from '../../../src/sim/network/index.ts'
import { type SimCluster, type SimNodeOptions, simCluster } from '../../../src/testing/index.ts'
import { configOf } from '../../../src/testing/sim-cluster/options.ts'
import { VirtualProcess } from '../../../src/testing/sim-cluster/virtual-process.ts'

export const STEP_MS = 10_000
const PORT = 7946
export const ignore = () => {}

export interface Stage {
  readonly cluster: SimCluster
  readonly n1: Node
  readonly n2: Node
  readonly n3: Node
  readonly sleep: (ms: number) => Promise<void>
  /** Sends a packet to n3 from a machine without a member. */
  readonly sendToN3: (bytes: Uint8Array) => void
  /** Starts a node that `simCluster` cannot: one with a taken name, or with a disk. It joins n3. */
  readonly startApart: (name: string, parts?: Partial<NodeParts>) => Node
  /** The running nodes of `startApart`. */
  readonly apart: ReadonlySet<Node>
}

/** `step` runs each `STEP_MS` while the fault lasts, and `end` removes its cause. */
export interface Play {
  readonly step?: (at: number) => unknown
  readonly end?: () => unknown
}

export interface Scene {
  /** The message of the finding on n1. */
  readonly finding: RegExp
  /** Alerts of other rows that the cause raises too, without their prefix. */
  readonly alsoFires?: readonly string[]
  /** The steps until doctor finds it. Default 2. */
  readonly steps?: number
  readonly options?: (name: string) => SimNodeOptions
  readonly begin: (stage: Stage) => Play | Promise<Play>
}

export async function stageOf(optionsOf?: Scene['options']): Promise<Stage> {
  const changes = vi.spyOn(Network.prototype, 'change')
  const options = (name: string) => ({ logger: false as const, ...optionsOf?.(name) })
  const cluster = await simCluster({ nodes: 3, options })
  const network = changes.mock.contexts[0] as Network
  changes.mockRestore()
  await cluster.run(5000)
  const [n1, n2, n3] = cluster.nodes as readonly [Node, Node, Node]
  const apart = new Set<Node>()
  const target = new Address(parseIp(n3.self().host) as Uint8Array, PORT)
  const startApart: Stage['startApart'] = (name, parts) => {
    const address = ipv4(10, 9, 0, 1, PORT)
    const { clock, transport } = new VirtualProcess({ network, address, seed: 9 })
    const config = configOf(name, address, {})
    const machine = new Core(config, { random: new Random(9) })
    const targets = [{ seed: 'n3', address: target }]
    const joining = { seeds: ['n3'], resolve: async () => ({ targets, failures: [] }) }
    const own = { clock, config, machine, transport, leaveTimeoutMs: 5000, runId: 9 }
    const node = startNode({ ...own, ...joining, ...parts })
    apart.add(node)
    void node.closed.then(() => apart.delete(node))
    return node
  }
  onTestFinished(async () => {
    await Promise.all([...apart].map((node) => node.close()))
    await cluster.close()
  })
  return {
    cluster,
    n1,
    n2,
    n3,
    apart,
    startApart,
    sleep: (ms) => new Promise((done) => cluster.after(ms, done)),
    sendToN3: (bytes) => network.send(ipv4(10, 9, 0, 2, PORT), target, bytes),
  }
}

/** Runs some steps of a play. Their calls may fail, which is often the fault. */
export async function runSteps({ cluster }: Stage, { step }: Play, from: number, count: number) {
  for (let at = from; at < from + count; at++) {
    void (async () => step?.(at))().catch(ignore)
    await cluster.run(STEP_MS)
  }
}

const CALM = { lag: { p99Ms: 1, maxMs: 1 }, isEncrypted: true, isExposed: true, label: 'shop' }

/** Leaves out the check `tcp`, since a virtual node joins by name only. */
export async function doctorOn(cluster: SimCluster, name = 'n1', seeds?: readonly string[]) {
  const checking = checkAgent({ ...CALM, node: cluster.node(name), seeds })
  return (await cluster.complete(checking)).filter(({ check }) => check !== 'tcp')
}
