// Splits of applications with default options (N19): a lock, a singleton and a job have one holder throughout, one
// side goes on, and all work again afterwards. The leader is always the member that is cut off.

import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { type Figures, type Row, STRUCK } from '../row.ts'
import type { Deed } from '../support/contender.ts'
import { cut, type Net } from '../support/net.ts'
import { GOSSIP_PORT } from '../support/programs.ts'
import { pause, until } from '../support/time.ts'
import { WHOLE_MS } from './during.ts'

const CONTENDER = fileURLToPath(new URL('../support/contender.js', import.meta.url))
/** A member gets its seat after a minute. */
const SEATED_MS = 65_000
/** Longer than a lease, and than the 65 s after which a function in `join` can settle a lost host. */
const SPLIT_MS = 90_000
const LAST_PART_MS = 20_000

type Seeds = 'function' | 'fixed'
type Seen = Deed & { readonly host: number }

function start(net: Net, hosts: readonly number[], seeds: Seeds, deeds: Seen[]) {
  const addressOf = (host: number) => `${net.address(host)}:${GOSSIP_PORT}`
  return hosts.map((host) => {
    const line = [process.execPath, CONTENDER, seeds, addressOf(host), ...hosts.map(addressOf)]
    const child = spawn('ip', ['netns', 'exec', net.space(host), ...line], {
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    createInterface(child.stdout).on('line', (text) => deeds.push({ ...JSON.parse(text), host }))
    return child
  })
}

const startsOf = (deeds: readonly Seen[], kind: Deed['kind']) =>
  deeds.filter((one) => one.kind === kind && !one.isEnd).sort((a, b) => a.atMs - b.atMs)

const holdersOf = (deeds: readonly Seen[], kind: Deed['kind']) =>
  new Set(startsOf(deeds, kind).map(({ host }) => host))

/** Counts the grants that began before the end of the one before, or whose token is not higher. */
function wrongGrants(deeds: readonly Seen[], kind: Deed['kind']): number {
  const endMsOf = ({ host, id }: Seen) =>
    deeds.find((one) => one.isEnd && one.kind === kind && one.host === host && one.id === id)?.atMs
  return startsOf(deeds, kind).filter((grant, at, all) => {
    const before = all[at - 1]
    return before && (grant.atMs < (endMsOf(before) ?? Infinity) || grant.id <= before.id)
  }).length
}

async function play(net: Net, hosts: readonly number[], deeds: readonly Seen[]): Promise<Figures> {
  const allWorkFrom = (at: number) =>
    until(() => holdersOf(deeds.slice(at), 'lock').size === hosts.length, WHOLE_MS)
  if (!(await allWorkFrom(0))) throw new Error('a member got no lock before the split')
  await pause(SEATED_MS)
  const leader = startsOf(deeds, 'lead').at(-1)?.host
  if (leader === undefined) throw new Error('no member led before the split')
  const rest = hosts.filter((host) => host !== leader)
  await net.at(leader, [cut(rest.map((host) => net.address(host)))])
  await Promise.all(rest.map((host) => net.at(host, [cut([net.address(leader)])])))
  await pause(SPLIT_MS - LAST_PART_MS)
  const lastAt = deeds.length
  await pause(LAST_PART_MS)
  const working = [...holdersOf(deeds.slice(lastAt), 'lock')]
  const ends = deeds.filter(({ kind, isEnd }) => kind === 'lead' && isEnd)
  const leaders = startsOf(deeds, 'lead').length - ends.length
  const hit = await net.struck()
  await net.heal()
  const haveResumed = await allWorkFrom(deeds.length)
  const jobs = startsOf(deeds, 'job').map(({ id }) => id)
  return {
    'wrong grants': wrongGrants(deeds, 'lock') + wrongGrants(deeds, 'lead'),
    'jobs that ran twice': jobs.length - new Set(jobs).size,
    'jobs that ran': jobs.length,
    'sides at work in the split': new Set(working.map((host) => host === leader)).size,
    'leaders in the split': leaders,
    'all at work after it': Number(haveResumed),
    'packets hit': hit,
  }
}

const ONE = { min: 1, max: 1 }

function split(size: number, seeds: Seeds): Row {
  const hosts = Array.from({ length: size }, (_, at) => at + 1)
  return {
    id: `N19-${size}${seeds === 'fixed' ? 's' : 'f'}`,
    fault: `locks and jobs in a split ${size - 1}|1, with ${seeds === 'fixed' ? 'fixed seeds' : 'a function in join'}`,
    bounds: {
      'wrong grants': { max: 0 },
      'jobs that ran twice': { max: 0 },
      'jobs that ran': { min: 60 },
      'sides at work in the split': ONE,
      'leaders in the split': ONE,
      'all at work after it': ONE,
      ...STRUCK,
    },
    isShort: true,
    alsoSerf: false,
    hosts: size,
    run: async ({ net }) => {
      const deeds: Seen[] = []
      const children = start(net, hosts, seeds, deeds)
      try {
        return await play(net, hosts, deeds)
      } finally {
        for (const child of children) child.kill('SIGKILL')
      }
    },
  }
}

export const holderRows: readonly Row[] = [2, 3].flatMap((size) => [
  split(size, 'function'),
  split(size, 'fixed'),
])
