// The workloads by name. Append new ones: the place of a row decides its random numbers.

import type { MakeWorkload } from '../world.ts'
import { channels } from './channels.ts'
import { events } from './events.ts'
import { requests } from './requests.ts'
import { topics } from './topics.ts'

export const WORKLOADS: Readonly<Record<string, MakeWorkload>> = {
  channels,
  requests,
  topics,
  events,
}
