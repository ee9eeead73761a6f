// The workloads by name. Append new ones: the place of a row decides its random numbers.

import { drawLargePlan, drawPlan, type Plan } from '../plan.ts'
import type { MakeWorkload } from '../world.ts'
import { channels } from './channels.ts'
import { copies } from './copies.ts'
import { events } from './events.ts'
import { jobs } from './jobs.ts'
import { limits } from './limits.ts'
import { locks } from './locks.ts'
import { members } from './members.ts'
import { owners } from './owners.ts'
import { presence } from './presence.ts'
import { requests } from './requests.ts'
import { routes } from './routes.ts'
import { singletons } from './singletons.ts'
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
}

const OF_JOBS = ['jobs', 'singletons', 'locks', 'owners', 'limits']

/** The smaller groups have storms of their own, because steady traffic hides faults of idle connections. */
const GROUPS = {
  all: Object.keys(WORKLOADS),
  messages: Object.keys(WORKLOADS).filter((name) => ![...OF_JOBS, 'presence'].includes(name)),
  jobs: OF_JOBS,
  large: ['members', 'owners'],
}

type Group = keyof typeof GROUPS

/** The length is prime to 10, since the last digit of a seed decides its network. */
const IN_TURN: readonly Group[] = ['all', 'messages', 'all', 'jobs', 'all', 'messages', 'jobs']

/** Each seed is played with one group on a small cluster, and two seeds of three on a large one too. */
export function groupsOf(seed: number): readonly Group[] {
  const group = IN_TURN[seed % IN_TURN.length] ?? 'all'
  return seed % 3 === 0 ? [group] : [group, 'large']
}

export function planOf(seed: number, group: Group): Plan {
  return (group === 'large' ? drawLargePlan : drawPlan)(seed, GROUPS[group])
}
