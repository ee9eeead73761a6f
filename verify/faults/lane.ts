// One lane: a cluster, and a second one of Serf agents if they are compared, which run through
// several rows in order. A row is never repeated. Its times leave out the measured stalls of the
// machine, and the report says how long those were.

import type { Flags } from './flags.ts'
import { type Figures, holds, type Pace, type Row } from './row.ts'
import { WHOLE_MS } from './rows/during.ts'
import { Cluster } from './support/cluster.ts'
import { median } from './support/figures.ts'
import { Net } from './support/net.ts'
import { hearsay, type Program, serf } from './support/programs.ts'
import { now, type StallWatch } from './support/time.ts'

export const CLUSTER_SIZE = 9
/** Serf's clusters use the networks after those of the lanes. */
const SERF_LANE = 100

export interface Result {
  readonly row: Row
  readonly program: Program['name']
  /** Medians of the rounds; empty if the row could not run. */
  readonly figures: Figures
  /** Serf's figures in the same row. */
  readonly serf?: Figures
  readonly ok: boolean
  /** Remarks: the stalls during the row, or an error. */
  readonly note: string
}

export interface LaneParts {
  readonly index: number
  readonly rows: readonly Row[]
  readonly pace: Pace
  readonly flags: Flags
  readonly stalls: StallWatch
}

export class Lane {
  readonly #parts: LaneParts
  readonly #clusters: Cluster[] = []
  /** Why its clusters did not form. */
  #obstacle: string | undefined

  constructor(parts: LaneParts) {
    this.#parts = parts
  }

  /** Starts the clusters. If that fails, each row reports the cause. */
  async start(): Promise<void> {
    const programs = this.#parts.flags.isBeside ? [hearsay, serf] : [hearsay]
    try {
      for (const program of programs) this.#clusters.push(await this.#form(program))
    } catch (error) {
      this.#obstacle = textOf(error)
    }
  }

  async run(): Promise<readonly Result[]> {
    const { rows } = this.#parts
    const obstacle = this.#obstacle
    if (obstacle !== undefined) return rows.map((row) => failed(row, 'hearsay', obstacle))
    const results: Result[] = []
    for (const row of rows) results.push(...(await this.#runRow(row)))
    return results
  }

  async #form(program: Program): Promise<Cluster> {
    const { index, flags, rows, stalls } = this.#parts
    const hosts = rows[0]?.hosts
    const size = hosts === undefined ? CLUSTER_SIZE : 0
    const lane = program === serf ? SERF_LANE + index : index
    const net = await Net.build(lane, hosts ?? size)
    const cluster = new Cluster({ net, program, size, logs: flags.logs, stalls })
    if (size === 0) return cluster
    const startMs = now()
    await cluster.form()
    const seconds = ((now() - startMs) / 1000).toFixed(1)
    console.error(
      `lane ${index}: ${CLUSTER_SIZE} ${program.name} agents are one after ${seconds} s`,
    )
    return cluster
  }

  /** Runs all rounds of a row, alternating between the programs. */
  async #runRow(row: Row): Promise<readonly Result[]> {
    const wanted = this.#clusters.filter(({ program }) => program !== serf || row.alsoSerf)
    const triesByCluster = new Map<Cluster, Result[]>(wanted.map((one) => [one, []]))
    for (let round = 0; round < this.#parts.flags.rounds; round += 1) {
      for (const [cluster, tries] of triesByCluster) tries.push(await this.#try(row, cluster))
    }
    const results = [...triesByCluster.values()].map((tries) => together(row, tries))
    return beside(results)
  }

  async #try(row: Row, cluster: Cluster): Promise<Result> {
    const { index, stalls } = this.#parts
    const startMs = now()
    const played = await this.#play(row, cluster)
    const stallMs = Math.round(stalls.msWithin(startMs, now()))
    const stood = stallMs > 0 ? `the machine stood still for ${stallMs} ms in all` : ''
    const result = { ...played, note: [played.note, stood].filter(Boolean).join('; ') }
    const mark = result.ok ? 'held' : 'DID NOT HOLD'
    console.error(`lane ${index}: ${row.id} ${cluster.program.name}: ${mark} ${result.note}`)
    return result
  }

  async #play(row: Row, cluster: Cluster): Promise<Result> {
    const { name } = cluster.program
    try {
      if (row.hosts === undefined) await settle(cluster)
      const figures = await row.run(cluster, this.#parts.pace)
      return {
        row,
        program: name,
        figures,
        ok: holds(row, figures),
        note: '',
      }
    } catch (error) {
      // The next row needs a network without faults.
      await cluster.net.heal().catch(() => {})
      return failed(row, name, textOf(error))
    }
  }
}

/** Starts missing members and waits until all agree; throws if they do not. */
async function settle(cluster: Cluster): Promise<void> {
  for (const member of cluster.members) if (!member.isRunning) member.start()
  const wholeS = await cluster.wholeAfter(now(), WHOLE_MS)
  if (!Number.isFinite(wholeS)) throw new Error('the cluster was not whole before the row began')
  const missing = await cluster.missing()
  if (missing.length > 0) throw new Error(`before the row began, ${missing.join(', ')}`)
}

/** The median of each figure over all rounds. */
function together(row: Row, tries: readonly Result[]): Result {
  const [first = failed(row, 'hearsay', 'not run')] = tries
  const measured = tries.filter(({ figures }) => Object.keys(figures).length > 0)
  const names = Object.keys(measured[0]?.figures ?? {})
  const middle = (name: string) =>
    median(measured.map(({ figures }) => figures[name] ?? Number.NaN))
  const figures = Object.fromEntries(names.map((name) => [name, middle(name)]))
  const note = tries.map((one) => one.note).filter((one) => one !== '')
  const ok = measured.length === tries.length && holds(row, figures)
  return { ...first, figures, ok, note: note.join('; ') }
}

/** Judges hearsay's figures, with Serf's as the limit if it ran the same row. */
function beside(results: readonly Result[]): readonly Result[] {
  const serfs = results.find(({ program }) => program === 'serf')?.figures
  return results.map((one) => {
    if (one.program === 'serf' || serfs === undefined) return one
    return { ...one, serf: serfs, ok: one.ok && holds(one.row, one.figures, serfs) }
  })
}

function failed(row: Row, program: Program['name'], note: string): Result {
  return { row, program, figures: {}, ok: false, note }
}

function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
