// Damages the messages between whole virtual nodes, so that they reach the code behind the decoders too.
// No node may stop, send without end or leave a rejection unhandled, and no call may fail without a code.

import { inspect } from 'node:util'
import { Random } from 'hearsay/core'
import { type SimCluster, type SimNodeOptions, simCluster, virtualStore } from 'hearsay/testing'
import { type Act, startApplication } from './application.ts'
import { pick } from './damage.ts'
import { RARE_MESSAGES } from './rare-messages.ts'
import { damageAs, installTaps, type Tap } from './taps.ts'

/** Undamaged messages by kind. */
export type Samples = ReadonlyMap<string, readonly Uint8Array[]>

export interface ClusterFigures {
  readonly damagedByKind: ReadonlyMap<string, number>
  readonly problems: readonly string[]
}

/** Longer than a request may take. */
const REST_MS = 11_000
const OF_ONE_KIND_MAX = 5000
const SAMPLES_MAX = 20
/** The share of all kinds that one run damages. The others must work, or most exchanges would never begin. */
const KINDS_SHARE = 0.25
/** The chance of damage falls with each message of a kind, so rare kinds get their share. */
const FIRST_MESSAGES = 10

/** Runs a cluster without damage, and returns some messages of each kind. */
export async function collectSamples(): Promise<Samples> {
  const samples = new Map(RARE_MESSAGES.map(([kind, bytes]) => [kind, [bytes]]))
  const problems = await runCluster(0, (kind, bytes) => {
    const kept = samples.get(kind) ?? []
    if (kept.length < SAMPLES_MAX && !kept.some(({ length }) => length === bytes.length))
      samples.set(kind, [...kept, Uint8Array.from(bytes)])
    return bytes
  })
  if (problems.length > 0) throw new Error(`the cluster fails without damage: ${problems[0]}`)
  return samples
}

export async function fuzzCluster(seed: number, samples: Samples): Promise<ClusterFigures> {
  const random = new Random(seed)
  const chosen = [...samples.keys()].filter(() => random.chance(KINDS_SHARE))
  const damagedByKind = new Map(chosen.map((kind) => [kind, 0]))
  const damaged: Tap = (kind, bytes) => {
    damagedByKind.set(kind, (damagedByKind.get(kind) ?? 0) + 1)
    return damageAs(kind, bytes, random)
  }
  const problems = await runCluster(seed, (kind, bytes) => {
    const count = damagedByKind.get(kind)
    if (count !== undefined && random.chance(FIRST_MESSAGES / (FIRST_MESSAGES + count) / 2))
      return damaged(kind, bytes)
    // A message of another kind of this layer, at a moment when no node expects it.
    const other = pick(random, chosen)
    const isSwapped = random.chance(0.1) && other.split(' ')[0] === kind.split(' ')[0]
    return isSwapped ? damaged(other, pick(random, samples.get(other) ?? [])) : bytes
  })
  return { damagedByKind, problems }
}

async function runCluster(seed: number, tap: Tap): Promise<readonly string[]> {
  const problems: string[] = []
  const report = (problem: unknown) => void problems.push(inspect(problem))
  const state = { store: virtualStore() }
  const options = (name: string) => ({ ...optionsOf(name, report), state })
  const cluster = await simCluster({ nodes: 4, seed, options })
  const removeTaps = installTaps(withLimit(tap))
  process.on('unhandledRejection', report)
  await playRounds(cluster, report).catch(report)
  removeTaps()
  await cluster.close()
  process.off('unhandledRejection', report)
  return problems
}

/** Throws if nodes keep each other busy without end. */
function withLimit(tap: Tap): Tap {
  const counts = new Map<string, number>()
  return (kind, bytes) => {
    const count = (counts.get(kind) ?? 0) + 1
    if (kind !== 'frame') counts.set(kind, count)
    if (count <= OF_ONE_KIND_MAX) return tap(kind, bytes)
    const most = [...counts].sort(([, one], [, other]) => other - one).slice(0, 3)
    throw new Error(`messages do not end: ${inspect(Object.fromEntries(most))}`)
  }
}

function optionsOf(name: string, report: (problem: unknown) => void): SimNodeOptions {
  // Handlers, adapters and merge functions refuse a message by throwing; the node logs that and continues.
  const error = (fields: object, text: string) =>
    'listener' in fields || 'map' in fields || isRefusedSingleton(fields) || report([text, fields])
  return {
    logger: { debug() {}, info() {}, warn() {}, error },
    keyring: [new Uint8Array(16).fill(1)],
    limits: { payloadCopies: 1, relayedBytes: 1 },
    outboundOnly: name === 'worker',
    stateBeat: true,
  }
}

/** A damaged vote can say that its voter has no room. A singleton has no caller for that error, so it logs it and asks again. */
function isRefusedSingleton(fields: { readonly err?: { readonly code?: string } }): boolean {
  return 'singleton' in fields && fields.err?.code === 'HEARSAY_NO_ROOM'
}

async function playRounds(cluster: SimCluster, report: (problem: unknown) => void): Promise<void> {
  const random = new Random(cluster.seed)
  const acts = new Map<object, Act>()
  const check = (error: Error) => 'code' in error || report(error)
  const changes = [
    () => cluster.start('worker'),
    () => cluster.partition(['n3'], { healMs: 1000 }),
    () => cluster.kill('n4'),
    () => cluster.node('n2').leave().catch(check),
  ]
  for (const change of changes) {
    const nodes = [...cluster.nodes]
    for (const node of nodes) {
      if (!acts.has(node)) acts.set(node, startApplication(node, cluster))
    }
    await cluster.run(500)
    random.shuffle(nodes)
    const peer = nodes.pop()?.name ?? ''
    for (const node of nodes.slice(0, 2)) {
      for (const call of acts.get(node)?.(peer) ?? []) call.catch(check)
    }
    change()
    await cluster.run(2000)
  }
  await cluster.run(REST_MS)
}
