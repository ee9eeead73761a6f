// The workloads by name. Append new ones: the place of a row decides its random numbers.

import { drawDeployment, drawLargePlan, drawPlan, type Plan } from '../plan.ts'
import type { MakeWorkload } from '../world.ts'
import { channels } from './channels.ts'
import { contention } from './contention.ts'
import { copies } from './copies.ts'
import { events } from './events.ts'
import { handlers } from './handlers.ts'
import { jobs } from './jobs.ts'
import { limits } from './limits.ts'
import { locks } from './locks.ts'
import { longRuns } from './long-runs.ts'
import { members } from './members.ts'
import { owners } from './owners.ts'
import { presence } from './presence.ts'
import { requests } from './requests.ts'
import { routes } from './routes.ts'
import { schedules } from './schedules.ts'
import { singletons } from './singletons.ts'
import { starts } from './starts.ts'
import { topics } from './topics.ts'
import { transport } from './transport.ts'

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
}

const OF_JOBS = ['jobs', 'singletons', 'locks', 'owners', 'limits']
const OF_DEPLOYMENTS = ['starts', 'handlers', 'long-runs', 'schedules', 'contention']
const USUAL = Object.keys(WORKLOADS).filter((name) => !OF_DEPLOYMENTS.includes(name))

/** The smaller groups have storms of their own, because steady traffic hides faults of idle connections. */
const GROUPS = {
  all: USUAL,
  messages: USUAL.filter((name) => ![...OF_JOBS, 'presence'].includes(name)),
  jobs: OF_JOBS,
  large: ['members', 'owners'],
  deployments: [...OF_DEPLOYMENTS, 'jobs', 'singletons'],
}

type Group = keyof typeof GROUPS

/** The length is prime to 10, since the last digit of a seed decides its network. */
const IN_TURN: readonly Group[] = ['all', 'messages', 'all', 'jobs', 'all', 'messages', 'jobs']

/** Each seed is played with one group on a small cluster, and then on a large one or with deployments. */
export function groupsOf(seed: number): readonly Group[] {
  const group = IN_TURN[seed % IN_TURN.length] ?? 'all'
  return [group, seed % 3 === 0 ? 'deployments' : 'large']
}

export function planOf(seed: number, group: Group): Plan {
  if (group === 'deployments') return drawDeployment(seed, GROUPS[group])
  return (group === 'large' ? drawLargePlan : drawPlan)(seed, GROUPS[group])
}
