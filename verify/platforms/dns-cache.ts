// Starts three instances with the options of docs/platforms.md, behind a name server whose cache has just
// stored the addresses of ended instances. Each asks for a migration as soon as it is ready.

import { Resolver } from 'node:dns/promises'
import { createNode, type HearsayNode } from 'hearsay'
import { shell } from '../faults/support/shell.ts'
import { type NameServer, startNameServer } from '../support/name-server.ts'
import { HOSTS } from './shapes.ts'

interface Start {
  readonly cacheMs: number
  readonly aloneAfterMs?: number
  readonly listsOnlyHealthy?: true
  /** The first instance runs already, but the cache does not list it yet. */
  readonly hasSurvivor?: true
  readonly quorum?: number
  /** A risk that the page names. It also shows that this check can fail. */
  readonly splits?: true
}

const HEALTHY_ONLY = { cacheMs: 30_000, aloneAfterMs: 90_000, listsOnlyHealthy: true } as const
const STARTS: Readonly<Record<string, Start>> = {
  kubernetes: { cacheMs: 30_000 },
  'all-listed': { cacheMs: 30_000, aloneAfterMs: 90_000 },
  'short-wait': { cacheMs: 30_000, aloneAfterMs: 10_000, splits: true },
  ecs: { ...HEALTHY_ONLY, cacheMs: 60_000, aloneAfterMs: 120_000, hasSurvivor: true },
  'healthy-only': { ...HEALTHY_ONLY, hasSurvivor: true },
  'cold-start': { ...HEALTHY_ONLY, splits: true },
  'cold-start-with-quorum': { ...HEALTHY_ONLY, quorum: 2 },
}
const START_MS = 150_000
/** Silent addresses are the worst case, since each try takes its whole time limit. */
const ENDED = HOSTS.map((host) => `10.9.255.${host}`)

/** Resolves with the problems. */
export async function playCachedStarts(): Promise<readonly string[]> {
  const network = `ip link set lo up; ip addr add 10.9.0.1/16 dev lo
    nft 'add table ip t; add chain ip t c { type filter hook input priority 0; }; add rule ip t c ip daddr 10.9.255.0/24 drop'`
  await shell('bash', ['-ec', network])
  const cacheMs = (name: string) => STARTS[name.replace('.internal', '')]?.cacheMs ?? 0
  await using dns = await startNameServer({}, 53, { cacheMs })
  const verdicts = Object.entries(STARTS).map(async ([name, start], index) => {
    const sinceMs = performance.now()
    const runs = await countRuns(dns, `${name}.internal`, `10.9.${index + 1}`, start)
    const seconds = Math.round((performance.now() - sinceMs) / 1000)
    console.log(`  ${name}: ${runs} of 3 migrated, and all had started after ${seconds} s`)
    return (start.splits ? runs > 1 : runs === 1) ? [] : `${name}: ${runs} runs of the migration`
  })
  return (await Promise.all(verdicts)).flat()
}

async function countRuns(dns: NameServer, name: string, network: string, start: Start) {
  const { aloneAfterMs, hasSurvivor, listsOnlyHealthy, quorum } = start
  dns.entries.set(name, { a: ENDED })
  const resolver = new Resolver()
  resolver.setServers([dns.place])
  await resolver.resolve4(name)
  dns.entries.delete(name)
  const listed = new Set<string>()
  const list = (address: string) => dns.entries.set(name, { a: [...listed.add(address)] })
  const nodes: HearsayNode[] = []
  let runs = 0
  const startInstance = async (host: number) => {
    const bind = `${network}.${host}`
    if (!listsOnlyHealthy) list(bind)
    const seeds = hasSurvivor && host === 1 ? {} : { join: `dns:${name}`, aloneAfterMs }
    const node = await createNode({
      name: `app-${host}`,
      label: 'shop',
      plaintext: true,
      bind,
      logger: false,
      state: { durability: 'none' },
      ...seeds,
    })
    nodes.push(node)
    if (quorum !== undefined) list(bind)
    await node.once('migrate', () => runs++, {
      ttlMs: 3_600_000,
      wait: true,
      quorum,
      timeoutMs: START_MS,
    })
    list(bind)
  }
  await Promise.all(HOSTS.map(startInstance))
  await Promise.all(nodes.map((node) => node.close()))
  return runs
}
