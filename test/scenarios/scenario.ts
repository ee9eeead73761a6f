// Registers scenarios: tests that run a cluster with faults and check what its members hold at the
// end. All checkers and a naive model of the rules check each step. A failure prints the seed and
// the last transitions.

import { expect, test } from 'vitest'
import { type Config, Core, type Durability, type Random } from '../../src/core/index.ts'
import { NONCE_BYTES } from '../../src/core/wire/index.ts'
import {
  allCheckers,
  type CheckerId,
  Cluster,
  type MemberOptions,
  type Observation,
  toyCipher,
  type VirtualMember,
} from '../../src/sim/index.ts'
import { withSecondOpinion } from '../../verify/sim/model-comparison.ts'

export interface Setup {
  /** Number of members (a, b, c…, above 26 m1, m2…), or their ids. */
  readonly members: number | readonly string[]
  readonly seed: number
  /** Options of every member. */
  readonly options?: MemberOptions
  /** If present, members keep their own state on virtual disks, with this durability. */
  readonly durability?: Durability
  /** Called with each observation. */
  readonly onObservation?: (observation: Observation) => void
  /** False: the members start, but do not join, and no time passes. */
  readonly joined?: boolean
  /** Invariants that do not apply, for example because a forger in the scenario breaks them. */
  readonly exempt?: readonly CheckerId[]
  /** False: without the naive model, which has no size limit and no allowed networks. */
  readonly doubted?: boolean
}

export interface Stage {
  /** Starts a cluster; by default its members have joined and agree. */
  readonly start: (setup: Setup) => Cluster
}

const TRANSITIONS_SHOWN = 50
const DAY_MS = 86_400_000

/**
 * Registers a test with the name `sentence`. Unless members write replicated state, whose stamps
 * come from wall clocks, it runs twice: the second time wall clocks jump by days. Every decision
 * about members must then be the same to the millisecond (S18).
 */
export function scenario(sentence: string, body: (stage: Stage) => void): void {
  test(sentence, () => {
    const { hashes, writesState } = run(body, 'steady')
    if (writesState) return
    const again = run(body, 'jumping')
    expect(again.hashes, 'S18: wall clocks that jump change nothing').toEqual(hashes)
  })
}

type Walls = 'steady' | 'jumping'

interface RunResult {
  /** For each cluster, a hash of all status transitions. */
  readonly hashes: readonly string[]
  readonly writesState: boolean
}

function run(body: (stage: Stage) => void, walls: Walls): RunResult {
  const clusters: Cluster[] = []
  let writesState = false
  const start = (setup: Setup): Cluster => {
    const onObservation = (one: Observation) => {
      writesState ||= one.kind === 'command' && one.command.kind.startsWith('state-')
      // Old members begin an empty feed when half of the cluster is newer.
      writesState ||= one.kind === 'notice' && one.notice.kind === 'replica'
      setup.onObservation?.(one)
    }
    const cluster = newCluster({ ...setup, onObservation })
    clusters.push(cluster)
    setWallsNowAndThen(cluster, walls)
    open(cluster, setup)
    return cluster
  }
  try {
    body({ start })
    for (const cluster of clusters) cluster.population.sample()
  } catch (error) {
    throw new Error(clusters.map(describeRun).join('\n'), { cause: error })
  }
  const hashes = clusters.map(({ journal }) => `${journal.count} ${journal.hash}`)
  return { hashes, writesState }
}

/**
 * Sets all wall clocks, less and less often: to the time they already show, or up to two days off.
 * Both runs get these inputs, because an input costs a slow member time.
 */
function setWallsNowAndThen(cluster: Cluster, walls: Walls): void {
  cluster.agenda.at(cluster.nowMs * 1.5 + 2500, () => {
    for (const [i, { process, wallAheadMs }] of cluster.population.members.entries()) {
      const days = ((i * 7 + Math.round(cluster.nowMs)) % 5) - 2
      const aheadMs = walls === 'jumping' ? days * DAY_MS : wallAheadMs
      if (process.isRunning) cluster.population.jumpWall(process, aheadMs)
    }
    setWallsNowAndThen(cluster, walls)
  })
}

/** A cluster of real cores with all checkers, without members. */
export function newCluster(setup: Setup): Cluster {
  const { seed, options = {}, exempt = [], doubted = true, ...rest } = setup
  return new Cluster({
    seed,
    durability: rest.durability,
    ...(rest.onObservation && { onObservation: rest.onObservation }),
    options,
    checkers: allCheckers(exempt),
    make: (config, random) => {
      const core = makeCore(config, random)
      return doubted ? withSecondOpinion(core, config, toyCipher) : core
    },
  })
}

function makeCore(config: Config, random: Random): Core {
  return config.keyring.length === 0
    ? new Core(config, { random })
    : new Core(config, { random, cipher: toyCipher, nonce: () => nonceFrom(random) })
}

function nonceFrom(random: Random): Uint8Array {
  return Uint8Array.from({ length: NONCE_BYTES }, () => random.below(256))
}

/** `count` seconds in ms. */
export function seconds(count: number): number {
  return count * 1000
}

/** `count` minutes in ms. */
export function minutes(count: number): number {
  return count * 60_000
}

/** The ids of `count` members. */
export function idsOf(count: number): readonly string[] {
  return Array.from({ length: count }, (_, i) =>
    count <= 26 ? String.fromCharCode(97 + i) : `m${i + 1}`,
  )
}

/** Starts the members of a new cluster. */
export function open(cluster: Cluster, { members, joined = true }: Setup): void {
  const ids = typeof members === 'number' ? idsOf(members) : members
  if (joined) {
    cluster.form(ids)
    cluster.settle()
  } else {
    for (const id of ids) cluster.start(id)
  }
}

function describeRun(cluster: Cluster): string {
  const members = cluster.population.members.map(
    (member: VirtualMember) =>
      `${member.process.id}${member.process.isRunning ? '' : ' (stopped)'}`,
  )
  return [
    `seed ${cluster.seed}, at ${cluster.nowMs} ms, members ${members.join(' ')}`,
    ...cluster.journal.tail(TRANSITIONS_SHOWN),
  ].join('\n')
}
