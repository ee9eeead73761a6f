// The workloads by name. Append new ones: the place of a row decides its random numbers.

import {
  drawCouncilPlan,
  drawDeployment,
  drawFailedStart,
  drawFlood,
  drawLargePlan,
  drawSlowPlan,
  drawSlowStart,
  drawSmallPlan,
  drawWidePlan,
  type Plan,
  WITHOUT_CALLS,
} from '../plan.ts'
import type { MakeWorkload } from '../world.ts'
import { causality } from './causality.ts'
import { channels } from './channels.ts'
import { contention } from './contention.ts'
import { copies } from './copies.ts'
import { cutOffHolders } from './cut-off-holders.ts'
import { effects } from './effects.ts'
import { events } from './events.ts'
import { handlers } from './handlers.ts'
import { handles } from './handles.ts'
import { handovers } from './handovers.ts'
import { drawHistoryPlan, histories } from './histories.ts'
import { jobs } from './jobs.ts'
import { limits } from './limits.ts'
import { locks } from './locks.ts'
import { longRuns } from './long-runs.ts'
import { members } from './members.ts'
import { missedRuns } from './missed-runs.ts'
import { owners } from './owners.ts'
import { paths } from './paths.ts'
import { presence } from './presence.ts'
import { quorums } from './quorums.ts'
import { drawQuotaPlan, quotas } from './quotas.ts'
import { relays } from './relays.ts'
import { requests } from './requests.ts'
import { rewrites } from './rewrites.ts'
import { routes } from './routes.ts'
import { schedules } from './schedules.ts'
import { shards } from './shards.ts'
import { singletons } from './singletons.ts'
import { drawSlowMember, slowMember } from './slow-member.ts'
import { starts } from './starts.ts'
import { drawLostCommits, drawStorePlan, stored } from './stored.ts'
import { drawTiePlan, ties } from './ties.ts'
import { topics } from './topics.ts'
import { transport } from './transport.ts'
import { warnings } from './warnings.ts'

export const WORKLOADS: Readonly<Record<string, MakeWorkload>> = {
  channels,
  requests,
  topics,
  events,
  jobs,
  singletons,
  owners,
  limits,
  copies,
  presence,
  members,
  transport,
  routes,
  locks,
  starts,
  handlers,
  'long-runs': longRuns,
  schedules,
  contention,
  quorums,
  paths,
  relays,
  warnings,
  handles,
  'slow-member': slowMember,
  histories,
  handovers,
  causality,
  shards,
  effects,
  stored,
  quotas,
  rewrites,
  'cut-off-holders': cutOffHolders,
  'missed-runs': missedRuns,
  ties,
}

const OF_JOBS = ['jobs', 'singletons', 'locks', 'owners', 'limits', 'quorums', 'handles', 'shards']
const OF_DEPLOYMENTS = ['starts', 'handlers', 'long-runs', 'schedules', 'contention']
const OF_WRITES = ['causality', 'rewrites', 'cut-off-holders']
const USUAL = Object.keys(WORKLOADS).filter(
  (name) =>
    ![
      ...OF_DEPLOYMENTS,
      'slow-member',
      'histories',
      'missed-runs',
      'handovers',
      ...OF_WRITES,
      'effects',
      'stored',
      'quotas',
      'ties',
    ].includes(name),
)

/** The smaller groups have storms of their own, because steady traffic hides faults of idle connections. */
const GROUPS = {
  all: [drawSmallPlan, USUAL],
  messages: [drawSmallPlan, USUAL.filter((name) => ![...OF_JOBS, 'presence'].includes(name))],
  jobs: [drawSmallPlan, [...OF_JOBS, 'paths']],
  council: [
    drawCouncilPlan,
    ['jobs', 'singletons', 'locks', 'quorums', 'handles', 'handovers', 'shards'],
  ],
  ties: [drawTiePlan, ['ties', 'singletons', 'locks', 'quorums', 'handovers', 'shards']],
  effects: [drawSmallPlan, ['effects']],
  large: [drawLargePlan, WITHOUT_CALLS],
  wide: [drawWidePlan, USUAL],
  flood: [drawFlood, ['members', 'relays']],
  slow: [drawSlowPlan, ['warnings']],
  'slow-member': [drawSlowMember, ['slow-member']],
  histories: [drawHistoryPlan, ['histories']],
  'mixed-histories': [
    drawHistoryPlan,
    ['histories', 'jobs', 'singletons', 'locks', 'channels', 'limits'],
  ],
  'missed-runs': [drawHistoryPlan, ['missed-runs']],
  causality: [drawSmallPlan, OF_WRITES],
  stored: [drawStorePlan, ['stored']],
  quotas: [drawQuotaPlan, ['quotas']],
  'lost-commits': [drawLostCommits, ['stored']],
  deployments: [drawDeployment, [...OF_DEPLOYMENTS, 'jobs', 'singletons', 'shards']],
  'slow-start': [drawSlowStart, ['starts']],
  'failed-start': [drawFailedStart, ['starts']],
} as const

type Group = keyof typeof GROUPS

/** `--only` plays these with their own plans. */
export const NAMED_GROUPS: readonly Group[] = [
  'council',
  'ties',
  'effects',
  'histories',
  'mixed-histories',
  'missed-runs',
  'slow-member',
  'slow-start',
  'failed-start',
  'stored',
  'quotas',
  'lost-commits',
]

/** The length is prime to 10, since the last digit of a seed decides its network. */
const IN_TURN: readonly Group[] = ['all', 'messages', 'all', 'jobs', 'all', 'messages', 'jobs']

/** Each seed is played with one group on a small cluster, on a larger one or with deployments, with changes of the council, with a store, and with scheduled jobs. */
export function groupsOf(seed: number): readonly Group[] {
  const first = IN_TURN[seed % IN_TURN.length] ?? 'all'
  const second = seed % 3 === 0 ? 'deployments' : seed % 13 === 0 ? 'wide' : 'large'
  const rare = seed % 40 === 20 ? 'flood' : seed % 10 === 5 ? 'slow' : undefined
  const beside = seed % 8 === 1 ? 'slow-member' : undefined
  const start = seed % 4 === 0 ? 'slow-start' : seed % 4 === 2 ? 'failed-start' : undefined
  const history = Math.floor(seed / 2) % 2 === 0 ? 'histories' : 'mixed-histories'
  return (
    [
      first,
      second,
      rare,
      beside,
      start,
      'council',
      'ties',
      'causality',
      'effects',
      'stored',
      'quotas',
      history,
      seed % 2 === 1 ? 'lost-commits' : 'missed-runs',
    ] as const
  ).filter((group) => group !== undefined)
}

export function planOf(seed: number, group: Group): Plan {
  const [draw, workloads] = GROUPS[group]
  return draw(seed, workloads)
}
