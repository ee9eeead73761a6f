// What stored state costs real nodes in this process: writes and a start with the default folder and without,
// and a cold start from PostgreSQL.

import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { createNode, type Node, type NodeOptions } from 'hearsay'
import { postgresStore } from 'hearsay/postgres'
import { requireIn } from '../support/earlier.ts'
import { KEYRING } from '../support/key.ts'
import { median, progress, round } from '../support/lines.ts'
import { report, skip } from './report.ts'

const RATIO_MIN = 0.8
const COLD_START_MS_MAX = 3000
const STARTS_A_ROUND = 10
/** The most keys that one process may write. */
const KEYS_A_NODE = 10_000
const PG = fileURLToPath(new URL('../../../bench/state/pg/', import.meta.url))

type Pool = Parameters<typeof postgresStore>[0] & {
  query(text: string, values: unknown[]): Promise<unknown>
  end(): Promise<void>
}
type State = NonNullable<NodeOptions['state']>

const start = (state: State, label = 'bench', seeds: readonly Node[] = []) =>
  createNode({
    label,
    state,
    bind: '127.0.0.1:0',
    keyring: KEYRING,
    join: seeds.map(({ bound }) => bound),
  })

/** The medians without a folder and with the default one, measured in turn after a round that warms up. */
async function compare(rounds: number, measure: (state: State) => Promise<number>) {
  const [without, withFolder]: [number[], number[]] = [[], []]
  for (let at = 0; at <= rounds; at++) {
    // Not in the temporary folder, which may be in memory.
    const folder = mkdtempSync(join(resolve('build'), 'bench-state-'))
    Object.assign(process.env, { XDG_STATE_HOME: folder, LOCALAPPDATA: folder })
    without.push(await measure({ durability: 'none' }))
    withFolder.push(await measure({}))
    rmSync(folder, { recursive: true })
  }
  return { without: median(without.slice(1)), withFolder: median(withFolder.slice(1)) }
}

/** Each caller awaits its write before it makes the next. */
async function fill({ state }: Node, keys: number, callers: number, prefix = 'key'): Promise<void> {
  const map = state.map('values')
  let next = 0
  const call = async () => {
    while (next < keys) await map.set(`${prefix}-${next++}`, { count: next })
  }
  await Promise.all(Array.from({ length: callers }, call))
}

export async function measureFolderWrites(rounds: number, keys: number): Promise<void> {
  for (const members of [1, 3])
    for (const callers of [1, 100]) {
      progress(`writes of ${callers} callers among ${members} members`)
      const writes = Math.min(KEYS_A_NODE, Math.ceil(keys / (callers === 1 ? 50 : 5)))
      const { without, withFolder } = await compare(rounds, async (state) => {
        const first = await start(state)
        const nodes = [first]
        while (nodes.length < members) nodes.push(await start(state, 'bench', nodes))
        const fromMs = performance.now()
        await fill(first, writes, callers)
        const perSecond = (1000 * writes) / (performance.now() - fromMs)
        await Promise.all(nodes.map((node) => node.close()))
        return perSecond
      })
      const ratio = round(withFolder / without, 2)
      const rates = { per_s: Math.round(withFolder), without_per_s: Math.round(without) }
      const fields = { members, callers, ...rates, ratio, wanted_min: RATIO_MIN }
      report('writes_with_default_folder', fields, ratio >= RATIO_MIN)
    }
}

export async function measureFolderStart(rounds: number): Promise<void> {
  progress('starts')
  const { without, withFolder } = await compare(rounds * STARTS_A_ROUND, async (state) => {
    const earlier = await start(state)
    await fill(earlier, 10, 1)
    await earlier.leave()
    const fromMs = performance.now()
    const node = await start(state)
    const ms = performance.now() - fromMs
    await node.close()
    return ms
  })
  report('start_with_default_folder', { ms: round(withFolder, 2), without_ms: round(without, 2) })
}

async function fillStore(pool: Pool, label: string, keys: number): Promise<void> {
  const open = () => start({ store: postgresStore(pool) }, label)
  const nodes = await Promise.all(Array.from({ length: Math.ceil(keys / KEYS_A_NODE) }, open))
  for (const [at, node] of nodes.entries())
    await fill(node, Math.min(KEYS_A_NODE, keys - at * KEYS_A_NODE), KEYS_A_NODE, `key-${at}`)
  await Promise.all(nodes.map((node) => node.leave()))
  await pool.end()
}

/** Uses the database that the variables of `psql` name, and deletes its rows there afterwards. */
export async function measureColdStart(rounds: number, keys: number): Promise<void> {
  const name = 'cold_start_from_postgres'
  if (!process.env.PGHOST) return skip(name, 'set PGHOST, or run this under pg_virtualenv')
  progress(`a cold start with ${keys} keys`)
  execFileSync('npm', ['ci', '--ignore-scripts', '--loglevel=error'], { cwd: PG })
  const { Pool } = requireIn(PG, 'pg')
  const label = `bench ${randomUUID()}`
  const times: number[] = []
  await fillStore(new Pool(), label, keys)
  for (let at = 1; at <= rounds; at++) {
    const pool = new Pool()
    const fromMs = performance.now()
    const node = await start({ store: postgresStore(pool) }, label)
    times.push(performance.now() - fromMs)
    const found = node.state.map('values').keys().length
    await node.leave()
    if (at === rounds) await pool.query('DELETE FROM hearsay_store.state WHERE label = $1', [label])
    await pool.end()
    if (found !== keys) throw new Error(`the node has ${found} of ${keys} keys`)
  }
  const ms = Math.round(median(times))
  report(name, { keys, ms, wanted_max_ms: COLD_START_MS_MAX }, ms < COLD_START_MS_MAX)
}
